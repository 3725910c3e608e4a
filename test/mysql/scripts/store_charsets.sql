CREATE TABLE g (w VARCHAR(9) UNIQUE) COLLATE utf8mb4_general_ci;
INSERT IGNORE INTO g VALUES ('Maße'), ('Masse'), ('mase'), ('ø'), ('o'), ('Ö '), ('_'), ('й'), ('и'), ('z');
SELECT w FROM g ORDER BY w;
SELECT w FROM g WHERE w LIKE 'mas%' ORDER BY w;
CREATE TABLE l (s VARCHAR(9), c VARCHAR(9) COLLATE latin1_general_cs, m VARCHAR(9) CHARSET utf8, KEY (s)) CHARSET latin1;
INSERT INTO l VALUES ('ä', 'a', 'O'), ('a', 'B', 'x'), ('ü', 'A', 'x'), ('Z', 'b', 'x'), ('É', 'é', 'x');
SELECT s FROM l ORDER BY s;
SELECT c FROM l ORDER BY c;
SELECT s FROM l WHERE s IN ('y', 'e ') OR s LIKE 'Ä%' OR c LIKE 'b';
SELECT w FROM g JOIN l ON w = m OR w = s;
CREATE TABLE b (v VARCHAR(9) DEFAULT 'a', t TEXT, c CHAR(2)) CHARSET binary;
ALTER TABLE b ADD later VARCHAR(3), MODIFY t MEDIUMTEXT;
INSERT INTO b VALUES (0xff00, 0xff, 'a', 0xfe);
SELECT * FROM b;

-- Zero bytes.
CREATE TABLE z (v VARCHAR(20), t MEDIUMTEXT, c CHAR(5), KEY (v));
INSERT INTO z VALUES ('a\0b', '\0*\0x', 'c\0'), ('a', '', '');
UPDATE z SET t = CONCAT(t, v);
ANALYZE TABLE z;
ALTER TABLE z MODIFY t BLOB, MODIFY v VARCHAR(30);
ALTER TABLE z MODIFY t TEXT;
SELECT v, t, c, CHAR_LENGTH(t), UPPER(v), JSON_QUOTE(v) FROM z WHERE v = 'a\0b';
SELECT COUNT(*) FROM z WHERE v > 'a';
