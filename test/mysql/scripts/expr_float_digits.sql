-- FLOAT(M,D) and DOUBLE(M,D) show their digits in texts, and pass them on to what is computed of them.
CREATE TABLE t (d DOUBLE(8,2), f FLOAT(5,1), g DOUBLE(10,4), x DOUBLE, p DECIMAL(6,3), i INT);
INSERT INTO t VALUES (1.1, 2.1, 0.3, 0.1, 1.005, 3);
SELECT d + d, d - g, d * d, d * g, d / 3, d / g, d % g, -d, d + 1, d + 1.5, d + p, d * i FROM t;
SELECT f + f, f * 3, f + d, -f FROM t;
SELECT d + x, d + 1e0, d + '1', CAST(d * 3 AS DOUBLE), d / 3 + 0e0, d / 3 * 3 FROM t;
SELECT ABS(d), MOD(d, g), GREATEST(d, g), LEAST(d, 1), CEIL(d), SQRT(d) FROM t;
SELECT IFNULL(d, 0), IFNULL(d, g), IF(i, d, 1.12345), COALESCE(f, d), IFNULL(d, ''), IFNULL(d, x), IFNULL(d, NULL) FROM t;
SELECT SUM(d), AVG(d), MIN(d), SUM(f), SUM(d * 3), AVG(f), GROUP_CONCAT(d) FROM t;
SELECT SUM(d) OVER (), AVG(d) OVER () FROM t;
SELECT CONCAT(d), CONCAT(f), CONCAT(d * 3), CONCAT(d / 3), CAST(d AS CHAR), LENGTH(d), d LIKE '%0' FROM t;
SELECT d * 3 = 3.3, d + g = 1.4, d * 3 > 3.3, d / 3 = 0.366667, d * 3 = 3.3e0 FROM t;
SELECT COUNT(*) FROM t HAVING SUM(d * 3) = 3.3;
SELECT a, a + 0e0, CONCAT(a) FROM (SELECT d / 3 AS a FROM t) q;
-- A column gets all bits of the result.
CREATE TABLE w (a DOUBLE, c DECIMAL(20,12), k DOUBLE(20,10), r DOUBLE(8,2));
INSERT INTO w SELECT d / 3, d / 3, d / 3, d * 3 FROM t;
SELECT a, c, k, r, r + 0e0 FROM w;
CREATE TABLE u AS SELECT d * 3 AS a, d / 3 AS b FROM t;
SELECT * FROM u;
ALTER TABLE t MODIFY d VARCHAR(9);
SELECT d FROM t;
