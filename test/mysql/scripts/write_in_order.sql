-- Later assignments see what the earlier ones have stored.
CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a CHAR(36), b CHAR(36), n INT, d DECIMAL(5, 2), note TEXT);
INSERT INTO t (n, note) VALUES (1, 'x'), (2, 'y');
UPDATE t SET a = UUID(), b = a, n = 1.6, d = n;
SELECT a = b, n, d FROM t;
UPDATE t SET n = n + 1, n = n * 10, note = 'z', a = note WHERE id = 1;
UPDATE t SET n = 1, d = (SELECT MAX(k) FROM (SELECT 1 AS k UNION SELECT 2) q WHERE k = t.n) WHERE id = 2;
INSERT INTO t (id, n) VALUES (1, 5) ON DUPLICATE KEY UPDATE n = n + VALUES(n), d = n / 2;
SELECT id, n, d, a = note FROM t;
UPDATE t SET id = 50 WHERE id = 1;
UPDATE t SET id = NULL WHERE id = 2;
INSERT INTO t () VALUES ();

-- AFTER triggers fire behind each row.
CREATE TABLE seen (n INT);
CREATE TRIGGER added AFTER INSERT ON t FOR EACH ROW INSERT INTO seen SELECT COUNT(*) FROM t;
CREATE TRIGGER removed AFTER DELETE ON t FOR EACH ROW INSERT INTO seen SELECT -COUNT(*) FROM t;
INSERT INTO t (n) VALUES (1), (2), (3);
DELETE FROM t WHERE id > 50;
SELECT n FROM seen;

-- IGNORE leaves out the rows that violate a constraint.
CREATE TABLE parent (id INT PRIMARY KEY, code INT UNIQUE, CHECK (code < 100));
CREATE TABLE child (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parent (id));
INSERT IGNORE INTO parent VALUES (1, 1), (2, 200), (3, 3), (4, 3), (5, 5);
INSERT IGNORE INTO child VALUES (1, 1), (2, 2), (3, 5);
UPDATE IGNORE parent SET code = 7 ORDER BY id;
UPDATE IGNORE parent SET id = 5 WHERE id = 3;
UPDATE IGNORE child SET parent = parent + 2;
SELECT * FROM parent;
DELETE IGNORE FROM parent;
SELECT code FROM parent WHERE code > 0;
SELECT * FROM child;
