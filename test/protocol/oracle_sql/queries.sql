CREATE TABLE dept (id NUMBER(4) PRIMARY KEY, name VARCHAR2(10))
CREATE TABLE staff (id NUMBER(4) PRIMARY KEY, name VARCHAR2(10), boss NUMBER(4), dept NUMBER(4), salary NUMBER(7, 2))
INSERT INTO dept VALUES (10, 'board'), (20, 'sales'), (30, 'empty')
INSERT INTO staff VALUES (1, 'king', NULL, 10, 900), (2, 'jones', 1, 20, 500), (3, 'blake', 1, 20, 500), (4, 'scott', 2, 20, 300),
    (5, 'adams', 4, NULL, 100), (6, 'ford', 2, 20, NULL), (7, 'allen', 3, 10, 200)
-- ROWNUM
SELECT ROWNUM, name FROM (SELECT name FROM staff ORDER BY name) WHERE ROWNUM < 3
> 1|adams
> 2|allen
SELECT * FROM (SELECT a.*, ROWNUM rn FROM (SELECT id FROM staff ORDER BY id DESC) a WHERE ROWNUM <= 4) WHERE rn > 2
> 5|3
> 4|4
SELECT * FROM (SELECT a.*, ROWNUM rn FROM (SELECT name FROM staff ORDER BY name DESC) a) WHERE rn BETWEEN 2 AND 3
> king|2
> jones|3
SELECT name FROM (SELECT name FROM staff ORDER BY id) WHERE ROWNUM <= 3 ORDER BY name
> blake
> jones
> king
SELECT (SELECT COUNT(*) FROM staff WHERE ROWNUM <= 2.5), (SELECT COUNT(*) FROM staff WHERE ROWNUM = 2), (SELECT COUNT(*) FROM staff WHERE ROWNUM > 1),
    (SELECT COUNT(*) FROM staff WHERE ROWNUM >= 1), (SELECT COUNT(*) FROM staff WHERE ROWNUM <> 4), (SELECT COUNT(*) FROM staff WHERE 3 > ROWNUM AND dept = 20),
    (SELECT COUNT(*) FROM staff WHERE ROWNUM BETWEEN 2 AND 5), (SELECT COUNT(*) FROM staff WHERE ROWNUM <= NULL), (SELECT MAX(ROWNUM) FROM staff) FROM dual
> 2|0|0|7|3|2|0|0|7
SELECT COUNT(*), MAX(d.name) FROM staff s, dept d WHERE s.dept = d.id AND d.id = 20 AND ROWNUM <= 3
> 3|sales
SELECT name, (SELECT COUNT(*) FROM staff s WHERE s.dept = d.id AND ROWNUM <= 3) FROM dept d ORDER BY id
> board|2
> sales|3
> empty|0
SELECT id FROM staff WHERE ROWNUM = 1 OR id = 2
> refused: ROWNUM in a condition that is more than a comparison
SELECT id FROM staff ORDER BY salary DESC, id OFFSET 1 ROW FETCH NEXT 2 ROWS ONLY
> 1
> 2
SELECT salary FROM staff ORDER BY salary DESC NULLS LAST FETCH FIRST 2 ROWS WITH TIES
> 900
> 500
> 500
-- (+)
SELECT d.name, COUNT(s.id) FROM staff s, dept d WHERE s.dept(+) = d.id AND s.salary(+) > 400 GROUP BY d.name ORDER BY 1
> board|1
> empty|0
> sales|2
SELECT * FROM staff s, dept d WHERE s.dept(+) = d.id AND s.id IS NULL
> NULL|NULL|NULL|NULL|NULL|30|empty
SELECT s.name, b.name, d.name FROM dept d, staff b, staff s WHERE d.id(+) = b.dept AND s.boss = b.id(+) AND s.id IN (1, 5) ORDER BY s.id
> king|NULL|NULL
> adams|scott|sales
SELECT 1 FROM staff s, dept d WHERE s.dept(+) = d.id AND s.id = d.id(+)
> error 1416
SELECT 1 FROM staff s, dept d WHERE s.dept(+) = d.id OR s.id = 1
> error 1719
SELECT 1 FROM staff s, dept d WHERE dept(+) = d.id
> refused: (+) behind a column without its table
-- CONNECT BY
SELECT LEVEL, SYS_CONNECT_BY_PATH(name, '/'), CONNECT_BY_ISLEAF, PRIOR name, CONNECT_BY_ROOT name FROM staff
    START WITH boss IS NULL CONNECT BY PRIOR id = boss ORDER SIBLINGS BY name
> 1|/king|0|NULL|king
> 2|/king/blake|0|king|king
> 3|/king/blake/allen|1|blake|king
> 2|/king/jones|0|king|king
> 3|/king/jones/ford|1|jones|king
> 3|/king/jones/scott|0|jones|king
> 4|/king/jones/scott/adams|1|scott|king
SELECT * FROM staff CONNECT BY id = PRIOR boss START WITH name = 'scott'
> 4|scott|2|20|300
> 2|jones|1|20|500
> 1|king|NULL|10|900
SELECT name who FROM staff WHERE name <> 'jones' START WITH id = 1 CONNECT BY PRIOR id = boss AND name <> 'blake' AND LEVEL <= 3 ORDER SIBLINGS BY who DESC
> king
> scott
> ford
SELECT ROWNUM, s.name, d.name FROM staff s LEFT JOIN dept d ON d.id = s.dept START WITH s.id = 4 CONNECT BY PRIOR s.id = s.boss
> 1|scott|sales
> 2|adams|NULL
SELECT LEVEL, COUNT(*) FROM staff CONNECT BY PRIOR id = boss GROUP BY LEVEL ORDER BY LEVEL
> 1|7
> 2|6
> 3|4
> 4|1
SELECT COUNT(*), SUM(n) FROM (SELECT LEVEL n FROM dual CONNECT BY LEVEL <= 100000)
> 100000|5000050000
SELECT ROWNUM FROM dual CONNECT BY ROWNUM < 1
> 1
SELECT REGEXP_SUBSTR('a,b', '[^,]+', 1, LEVEL) FROM dual CONNECT BY REGEXP_SUBSTR('a,b', '[^,]+', 1, LEVEL) IS NOT NULL
> a
> b
SELECT id, REGEXP_SUBSTR(list, '[^,]+', 1, LEVEL) FROM (SELECT 1 id, 'a,b' list FROM dual UNION ALL SELECT 2, 'c' FROM dual)
    CONNECT BY LEVEL <= REGEXP_COUNT(list, ',') + 1 AND PRIOR id = id AND PRIOR SYS_GUID() IS NOT NULL ORDER BY 1, 2
> 1|a
> 1|b
> 2|c
UPDATE staff SET boss = 5 WHERE id = 2
SELECT name FROM staff START WITH id = 2 CONNECT BY PRIOR id = boss
> error 1436
SELECT name, CONNECT_BY_ISCYCLE, CONNECT_BY_ISLEAF FROM staff START WITH id = 2 CONNECT BY NOCYCLE PRIOR id = boss ORDER SIBLINGS BY id
> jones|0|0
> scott|0|0
> adams|1|1
> ford|0|1
UPDATE staff SET boss = 1 WHERE id = 2
SELECT LEVEL FROM staff
> refused: LEVEL in this place
SELECT (SELECT 1 FROM pg_oracle._path()) FROM dual CONNECT BY LEVEL < 2
> refused: a call in the schema pg_oracle
WITH chain (id, depth, path) AS (SELECT id, 1, name FROM staff WHERE id = 4 UNION ALL SELECT s.id, depth + 1, path || '>' || s.name FROM chain c, staff s WHERE s.boss = c.id)
    SELECT depth, path FROM chain ORDER BY 1
> 1|scott
> 2|scott>adams
-- Sets: all operators bind alike
SELECT id FROM dept MINUS SELECT dept FROM staff
> 30
SELECT 1 FROM dual UNION SELECT 2 FROM dual INTERSECT SELECT 2 FROM dual
> 2
SELECT d - DATE '2024-01-01' FROM (SELECT DATE '2024-01-03' d FROM dual UNION ALL SELECT NULL FROM dual) ORDER BY 1
> 2
> NULL
-- Only ORDER BY sees the aliases of a select list
SELECT (SELECT 0 salary FROM dual WHERE salary > 800) top FROM staff WHERE id < 3 ORDER BY NVL(top, -1)
> NULL
> 0
SELECT -id id FROM dept ORDER BY id + 0
> -30
> -20
> -10
SELECT SUM(id) id FROM staff GROUP BY dept ORDER BY SUM(id) + 0 DESC FETCH FIRST ROW ONLY
> 15
-- Aggregates and windows
SELECT dept, LISTAGG(name, ', ') WITHIN GROUP (ORDER BY name DESC), AVG(salary), MEDIAN(salary), MAX(name) KEEP (DENSE_RANK FIRST ORDER BY salary DESC NULLS LAST),
    MIN(name) KEEP (DENSE_RANK LAST ORDER BY salary) FROM staff WHERE id <> 4 GROUP BY dept ORDER BY dept
> 10|king, allen|550|550|king|king
> 20|jones, ford, blake|500|500|jones|ford
> NULL|adams|100|100|adams|adams
SELECT LISTAGG(DISTINCT dept, '+') WITHIN GROUP (ORDER BY dept), TO_CHAR(AVG(id / 3)), STDDEV(CASE id WHEN 1 THEN 5 END), SUM(TO_CHAR(id)) FROM staff
> 10+20|1.33333333333333333333333333333333333333|0|28
SELECT id, LAG(salary, 1, 0) OVER (ORDER BY id), LAST_VALUE(salary) IGNORE NULLS OVER (ORDER BY id), LAST_VALUE(id) OVER (ORDER BY id),
    COUNT(DISTINCT dept) OVER (), ROUND(RATIO_TO_REPORT(salary) OVER (), 2), LISTAGG(id) WITHIN GROUP (ORDER BY id) OVER () FROM staff WHERE id > 4 ORDER BY id
> 5|0|100|5|2|0.33|567
> 6|100|100|6|2|NULL|567
> 7|NULL|200|7|2|0.67|567
SELECT dept, GROUPING(dept), COUNT(*) FROM staff WHERE dept = 10 GROUP BY ROLLUP (dept) ORDER BY 2
> 10|0|2
> NULL|1|2
SELECT * FROM (SELECT dept, salary FROM staff) PIVOT (SUM(salary) FOR dept IN (10 AS board, 20 AS sales))
> 1100|1300
SELECT * FROM (SELECT id, boss, dept FROM staff WHERE id < 3) UNPIVOT (n FOR what IN (boss, dept)) ORDER BY 1, 2
> 1|DEPT|10
> 2|BOSS|1
> 2|DEPT|20
SELECT d.name, t.name FROM dept d OUTER APPLY (SELECT name FROM staff s WHERE s.dept = d.id ORDER BY name FETCH FIRST ROW ONLY) t ORDER BY d.id
> board|allen
> sales|blake
> empty|NULL
SELECT name FROM staff WHERE (dept, salary) IN ((10, 200), (20, 300)) ORDER BY id FOR UPDATE OF salary SKIP LOCKED
> scott
> allen
-- A view keeps Oracle's meaning
CREATE VIEW report (depth, line, half) AS SELECT LEVEL, LPAD('.', LEVEL, '.') || name || NULL, id / 2 FROM staff WHERE id > '3' START WITH id = 2 CONNECT BY PRIOR id = boss ORDER SIBLINGS BY id
SELECT * FROM report
> 2|..scott|2
> 3|...adams|2.5
> 2|..ford|3
CREATE OR REPLACE VIEW report AS SELECT s.name, ROWNUM n FROM staff s, dept d WHERE s.dept = d.id(+) AND d.id IS NULL AND ROWNUM < 5
SELECT * FROM report
> adams|1
