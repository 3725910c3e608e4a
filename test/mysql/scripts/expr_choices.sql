-- A result of IF, CASE or a sub-select keeps what its declared type gives it.
CREATE TABLE t (z INT(4) ZEROFILL, y INT(6) ZEROFILL, n INT(4) ZEROFILL, e ENUM('z','a'), s SET('x','y'), i INT);
INSERT INTO t VALUES (7, 8, NULL, 'a', 'y', 1);
SELECT IFNULL(z, ''), IFNULL(n, ''), COALESCE(z, 'x'), IF(i, z, 'x'), CASE WHEN i THEN z ELSE 'x' END FROM t;
SELECT IFNULL(z, 0), IFNULL(z, y), IF(i, z, y), CONCAT(IFNULL(z, 0)) FROM t;
-- mysql: (0007, 0007, 0007)
SELECT CONCAT(IF(i, z, y)), CONCAT(CASE WHEN i THEN z END), CONCAT((SELECT z)) FROM t;
-- mysql: (2, 2, 5, 2, 2, 2)
SELECT IF(i, e, e) + 0e0, IF(i, e, '5') + 0, IF(NOT i, e, '5') + 0, IF(i, e, 5) + 0, NULLIF(e, 'z') + 0e0, (SELECT e) + 0e0 FROM t;
-- mysql: (2, 2, 2, 2, 0)
SELECT IF(i, s, s) + 0, IF(i, IF(i, s, e), '') + 0, NULLIF(s, 'x') + 0, (SELECT s) + 0, COALESCE(s) + 0 FROM t;
CREATE PROCEDURE chosen(v ENUM('z','a'), w SET('x','y')) SELECT IF(1, v, v) + 0 a, NULLIF(v, 'z') + 0 b, (SELECT v) + 0 c, IFNULL(v, v) + 0 d, IF(1, w, NULL) + 0 e;
-- mysql: (2, 2, 2, 0, 2)
CALL chosen('a', 'y');
CREATE TABLE m (a INT(4) ZEROFILL, b INT(4) ZEROFILL, c INT(4) ZEROFILL, d INT(4) ZEROFILL, note TEXT);
CREATE TRIGGER noted BEFORE INSERT ON m FOR EACH ROW SET NEW.note = CONCAT('no. ', NEW.a);
INSERT INTO m VALUES (7, 7, 7, 7, NULL);
ALTER TABLE m MODIFY a TEXT, MODIFY b VARCHAR(9), MODIFY c VARBINARY(9), MODIFY d INT;
SELECT *, CONCAT(d) FROM m;
