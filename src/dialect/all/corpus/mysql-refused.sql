-- refused: 42601
SELECT a::int FROM t
;
-- refused: 42601
SELECT * FROM t WHERE a ILIKE 'x'
;
-- refused: 42601
INSERT INTO t (a) VALUES (1) ON CONFLICT DO NOTHING
;
-- refused: 42601
SELECT * FROM t FULL OUTER JOIN u ON t.a = u.a
;
-- refused: 42601
SELECT TOP 5 * FROM t
;
-- refused: 42601
SELECT * FROM t QUALIFY ROW_NUMBER() OVER (ORDER BY a) = 1
;
-- refused: 42601
SELECT ARRAY[1,2]
;
-- refused: 42601
UPDATE t SET a = 1 FROM u WHERE t.a = u.a
;
-- The types are looked up later, when the statement runs.
CREATE TABLE t (a serial8, b foo)
;
-- refused: 42601
CREATE TABLE t (a int, b)
;
-- refused: 42601
SELECT a FROM t ORDER BY a NULLS LAST
;
-- refused: 42601
SELECT DISTINCT ON (a) a, b FROM t
;
-- refused: 42601
CREATE MATERIALIZED VIEW v AS SELECT 1
;
-- refused: 42601
SELECT SUM(a) FILTER (WHERE b) FROM t
;
-- refused: 42601
SELECT a b c FROM t
;
-- refused: 42601
SELECT FROM t
;
-- refused: 42601
SELECT a, FROM t
;
-- refused: 42601
SELECT * FROM t WHERE
;
-- refused: 42601
SELECT * FROM t LIMIT 5 OFFSET
;
-- refused: 42601
SELECT (1 + 2 FROM t
;
-- refused: 42601
INSERT INTO t VALUES 1, 2
;
-- refused: 42601
UPDATE t SET WHERE a = 1
;
-- refused: 42601
DELETE t WHERE a = 1
;
-- refused: 42601
SELECT 'abc
;
-- refused: 42601
CREATE TABLE (a int)
;
-- refused: 42601
SELECT select FROM t
;
-- refused: 42601
SELECT a FROM t GROUP BY
;
-- refused: 42601
SELEC 1
;
-- refused: 42601
DROP TABEL t
