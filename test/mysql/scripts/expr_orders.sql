-- Values whose order is not that of their texts.
CREATE TABLE t (id INT PRIMARY KEY, e ENUM('Zoe','apple','mid'), s SET('z','a','m'), j JSON, b VARBINARY(4), f BIT(8), y YEAR, d DATE, c CHAR(4), v VARCHAR(4), u BIGINT UNSIGNED);
INSERT INTO t VALUES (1, 'Zoe', 'z', '{"n": 9.5}', x'ff00', 65, 2007, '2024-01-31', 'a', 'a ', 7), (2, 'apple', 'a,m', '{"n": 10}', 'a', 97, 1999, '2023-12-01', 'b', 'B', 8), (3, 'mid', 'a', '{}', 'B', 0, 2024, NULL, NULL, NULL, NULL);
SELECT MIN(e), MAX(e) FROM t;
SELECT id FROM t ORDER BY CONCAT(e);
SELECT id FROM t ORDER BY CAST(e AS CHAR);
SELECT id FROM t ORDER BY s;
SELECT DISTINCT s FROM t ORDER BY s DESC;
SELECT s, COUNT(*) FROM t GROUP BY s ORDER BY s;
SELECT id, RANK() OVER (ORDER BY s) FROM t;
-- mysql: (9.5, 10, NULL)
SELECT MIN(j->'$.n'), MAX(j->'$.n'), MAX(j->'$.none') FROM t;
-- mysql: (1, 9.5) (2, 10) (3, 10)
SELECT id, MAX(j->'$.n') OVER (ORDER BY id) FROM t;
SELECT MIN(b), MAX(b) FROM t;
SELECT CAST(GROUP_CONCAT(DISTINCT f) AS CHAR) FROM t;
SELECT id, y = 7, y > 99, y BETWEEN 1 AND 9 FROM t;
-- mysql: (1, 2024-01-31, 2024-01-05) (2, 2024-01-05, 2023-12-01) (3, NULL, NULL)
SELECT id, GREATEST(d, '2024-1-5'), LEAST(d, '2024-1-5') FROM t;
SELECT id, c = v, v > c, HEX(COALESCE(c, b)), ROUND(u, 1) FROM t;
-- mysql: ok 0
CREATE VIEW extremes AS SELECT MAX(e) AS e, MAX(j->'$.n') AS n, GROUP_CONCAT(id ORDER BY s) AS ids FROM t;
-- mysql: (Zoe, 10, 1,3,2)
SELECT * FROM extremes;
