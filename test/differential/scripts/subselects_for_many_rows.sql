-- Sub-selects and lateral functions for so many outer rows that they run as joins, by hash indexes in
-- memory, or a chunk at a time. No table has an index that helps.
CREATE TABLE o (id int PRIMARY KEY, k int, v int, n numeric, f float8, c text, b char(4), a int[], j jsonb);
CREATE TABLE s (id int PRIMARY KEY, k bigint, h smallint, v int, n numeric, f float8, c varchar(40), b char(6));
INSERT INTO o SELECT g, CASE WHEN g % 11 <> 0 THEN g * 7 % 83 END, CASE WHEN g % 7 <> 0 THEN g % 6 END, CASE WHEN g % 13 = 0 THEN 'NaN' WHEN g % 2 = 0 THEN 1.0 * (g % 50) ELSE 1.000 * (g % 50) END, CASE g % 17 WHEN 0 THEN 'NaN' WHEN 1 THEN '-0' WHEN 2 THEN NULL ELSE g % 40 / 2.0::float8 END, CASE WHEN g % 9 <> 0 THEN 'a text that is not short ' || g % 45 END, 'b' || g % 60, CASE g % 5 WHEN 0 THEN NULL WHEN 1 THEN '{}' ELSE ARRAY[g, NULL, g % 4] END, CASE g % 6 WHEN 0 THEN NULL WHEN 1 THEN '{}' ELSE jsonb_build_object('a', g, 'b "c"', jsonb_build_array(g % 3, NULL, 'x'), 'geo', jsonb_build_object('city', 'city ' || g % 4, 'zip', NULL)) END FROM generate_series(1, 150) g;
INSERT INTO s SELECT g, CASE WHEN g % 8 <> 0 THEN g * 5 % 71 END, g % 64, CASE WHEN g % 5 <> 0 THEN g % 10 END, CASE WHEN g % 31 = 0 THEN 'NaN' ELSE g % 37 END, CASE g % 29 WHEN 0 THEN 'NaN' WHEN 1 THEN NULL ELSE g % 25 / 2.0::float8 END, 'a text that is not short ' || g % 33, 'b' || g % 41 FROM generate_series(1, 400) g;

-- Rows by outer values, with keys of each kind.
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.k = o.k ORDER BY s.id) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE o.k = s.h AND s.v > o.v AND s.id % 2 = 0 ORDER BY s.id DESC) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.c FROM s WHERE s.n = o.n ORDER BY s.id LIMIT 2) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.f = o.f ORDER BY s.id LIMIT 3 OFFSET 1) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.c = o.c AND s.v = o.v ORDER BY s.id) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.b = o.b ORDER BY s.id) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.k % 50 = o.id * 100000000000 ORDER BY s.id) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.v FROM s WHERE s.k = o.k GROUP BY s.v HAVING count(*) > 0 ORDER BY 1) FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.k = o.k AND s.id < 0) FROM o ORDER BY id;
WITH w AS MATERIALIZED (SELECT k, v, id FROM s) SELECT id, ARRAY(SELECT w.id FROM w WHERE w.k = o.k AND w.v > 2 ORDER BY 1) FROM o ORDER BY id;
SELECT v, (WITH w AS MATERIALIZED (SELECT k FROM s WHERE s.v = p.v) SELECT sum(cardinality(ARRAY(SELECT 1 FROM w WHERE w.k = o.k))) FROM o) FROM generate_series(1, 4) p(v) ORDER BY 1;
-- A condition fails for rows that no outer value leads to; an outer value fails where no row asks.
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.h = o.id AND 100 / s.h > 3 ORDER BY 1) FROM o ORDER BY id;
SELECT id, CASE WHEN v > 0 THEN ARRAY(SELECT s.id FROM s WHERE s.k = o.id / o.v ORDER BY 1) END FROM o ORDER BY id;
SELECT id, ARRAY(SELECT s.id FROM s WHERE s.k = 500 / (o.id - 100) ORDER BY 1) FROM o ORDER BY id;

-- IN that is no join.
SELECT id, CASE WHEN v <> 0 THEN 120 / v + id IN (SELECT h FROM s) END FROM o ORDER BY id;
SELECT id, CASE WHEN v <> 0 THEN id / v NOT IN (SELECT k FROM s) END FROM o ORDER BY id;
SELECT id, CASE WHEN id > 0 THEN k + 1 IN (SELECT k FROM s WHERE id < 0) END FROM o ORDER BY id;
SELECT id, CASE WHEN id > 0 THEN n + 0 IN (SELECT n FROM s) END, CASE WHEN id > 0 THEN f * 1 IN (SELECT f FROM s WHERE f IS NOT NULL) END FROM o ORDER BY id;
SELECT id, CASE WHEN id > 0 THEN k + 0 IN (SELECT n FROM s) END, CASE WHEN id > 0 THEN lower(c) IN (SELECT c FROM s) END FROM o ORDER BY id;
SELECT id, (k, v) IN (SELECT k, v FROM s), (k, v) NOT IN (SELECT h, id % 3 FROM s), (b, v) IN (SELECT b, v FROM s WHERE id < 90) FROM o ORDER BY id;
SELECT id FROM o WHERE (k, v) NOT IN (SELECT k, v FROM s WHERE k IS NOT NULL AND id < 200) ORDER BY id;
SELECT count(*) FILTER (WHERE v <> 0), count(60 / v IN (SELECT h FROM s)) FILTER (WHERE v <> 0) FROM o;

-- In aggregates and windows.
SELECT sum((SELECT sum(v) FROM s WHERE s.k = o.k)), max((SELECT count(*) FROM s WHERE s.k = o.k)), count((SELECT c FROM s WHERE s.k = o.k ORDER BY id LIMIT 1)) FROM o;
SELECT v, count(*) FILTER (WHERE EXISTS (SELECT FROM s WHERE s.k = o.k AND s.v = o.v)), count(*) FILTER (WHERE k NOT IN (SELECT h FROM s)), count(*) FILTER (WHERE NOT k IN (SELECT k FROM s)) FROM o GROUP BY v ORDER BY v;
SELECT (SELECT count(*) FROM s WHERE s.k = o.k) AS c, count(*) FROM o GROUP BY 1 ORDER BY 1;
SELECT (SELECT count(*) FROM s WHERE s.k = o.k) AS c, v, count(*), grouping((SELECT count(*) FROM s WHERE s.k = o.k)) FROM o GROUP BY ROLLUP (1, 2) ORDER BY 1, 2, 3, 4;
SELECT (SELECT count(*) FROM s WHERE s.k = o.k) AS c, count(*) FROM o GROUP BY 1 HAVING count(*) > 5 ORDER BY 1;
SELECT sum((SELECT v FROM s WHERE s.k = o.k)) FROM o;
SELECT sum((SELECT v FROM s WHERE s.k = o.k)) FILTER (WHERE k > 70) FROM o;
SELECT sum(DISTINCT (SELECT max(id) FROM s WHERE s.k = o.k)), array_agg(id ORDER BY (SELECT max(id) FROM s WHERE s.k = o.k), id) FROM o;
SELECT array_agg((SELECT max(id) FROM s WHERE s.k = p.k)) FROM (SELECT k FROM o ORDER BY id DESC) p;
SELECT percentile_cont((SELECT 0.5::float8)) WITHIN GROUP (ORDER BY (SELECT max(id) FROM s WHERE s.k = o.k)), mode() WITHIN GROUP (ORDER BY (SELECT count(*) FROM s WHERE s.k = o.k)) FROM o;
SELECT sum(CASE WHEN (SELECT count(*) FROM s WHERE s.k = o.k) BETWEEN 1 AND 4 THEN 1 END) FROM o;
SELECT id, rank() OVER (PARTITION BY k IN (SELECT h FROM s) ORDER BY (SELECT sum(v) FROM s WHERE s.k = o.k)), sum((SELECT count(*) FROM s WHERE s.k = o.k)) OVER (ORDER BY id) FROM o ORDER BY id;
SELECT v, rank() OVER (ORDER BY (SELECT count(*) FROM s WHERE s.v = o.v), sum(id)) FROM o GROUP BY v ORDER BY v;

-- Below CASE and COALESCE.
SELECT id, coalesce((SELECT max(v) FROM s WHERE s.k = o.k), (SELECT count(*) FROM s WHERE s.h = o.id), -1) FROM o ORDER BY id;
SELECT id, CASE WHEN v > 2 THEN (SELECT count(*) FROM s WHERE s.k = o.k) WHEN EXISTS (SELECT FROM s WHERE s.h = o.k AND s.v = 1) THEN -1 END FROM o ORDER BY id;
SELECT id, CASE WHEN k > 70 THEN (SELECT v FROM s WHERE s.k = o.k) END, CASE WHEN v > 0 THEN (SELECT sum(s.v / o.v) FROM s WHERE s.k = o.k) END FROM o ORDER BY id;
SELECT id, CASE WHEN v > 2 THEN (SELECT c FROM s WHERE s.k = o.k ORDER BY id DESC LIMIT 1) END FROM o ORDER BY id;
PREPARE guarded(int) AS SELECT count(CASE WHEN $1 <> 0 THEN (SELECT count(*) FROM s WHERE s.k = o.k AND s.v > 10 / $1) END) FROM o;
EXECUTE guarded(5);

-- In the conditions of joins.
SELECT o.id, s.id FROM o JOIN s ON s.k = o.k AND s.id = (SELECT min(id) FROM s p WHERE p.k = o.k) ORDER BY 1, 2;
SELECT o.id, s.id FROM o LEFT JOIN s ON s.k = o.k AND s.id = (SELECT max(id) FROM s p WHERE p.k = s.k) ORDER BY 1, 2;
SELECT o.id, s.id FROM o LEFT JOIN s ON s.id = (SELECT id FROM s p WHERE p.k = o.k ORDER BY v, id LIMIT 1) ORDER BY 1, 2;
SELECT o.id, s.id FROM o FULL JOIN s ON s.id = o.id AND EXISTS (SELECT FROM s p WHERE p.h = o.k) AND s.v IN (SELECT v FROM o) ORDER BY 1, 2;
SELECT o.id, s.id FROM o RIGHT JOIN s ON s.id = o.id AND (SELECT count(*) FROM s p WHERE p.k = o.k AND p.v = s.v) > 0 ORDER BY 1, 2;
SELECT o.id, s.id FROM o JOIN s ON s.id = o.id AND o.v IN (SELECT p.v FROM s p WHERE p.k = s.k) ORDER BY 1, 2;
SELECT o.id FROM o WHERE EXISTS (SELECT FROM s WHERE s.k = o.k AND s.v >= (SELECT max(v) FROM s p WHERE p.h = o.id)) ORDER BY 1;

-- LATERAL without FROM.
SELECT id, x, y FROM o, LATERAL (SELECT k * 2 AS x) p, LATERAL (SELECT x + v AS y) q WHERE y > 20 ORDER BY id;
SELECT id, x FROM o LEFT JOIN LATERAL (SELECT coalesce(k, 0) AS x) p ON x > 40 ORDER BY id;
SELECT id, x FROM o JOIN LATERAL (SELECT 100 / v AS x) p ON v > 0 ORDER BY id;
SELECT id, x FROM o, LATERAL (SELECT 100 / v AS x) p WHERE v > 0 ORDER BY id;
SELECT id, x, p FROM o LEFT JOIN LATERAL (SELECT (SELECT count(*) FROM s WHERE s.k = o.k) AS x, 1 AS one) p ON true ORDER BY id;
SELECT s.id, x FROM s LEFT JOIN (o CROSS JOIN LATERAL (SELECT coalesce(o.v, 7) AS x) p) ON o.id = s.id * 2 WHERE s.id > 60 AND s.id < 90 ORDER BY 1;
SELECT id, x FROM o, LATERAL (SELECT k + 1 AS x) p WHERE id < 4 ORDER BY id FOR UPDATE OF o;

-- Set-returning functions.
SELECT id, e.* FROM o, jsonb_each_text(j) WITH ORDINALITY e ORDER BY id, ordinality;
SELECT id, e.* FROM o LEFT JOIN LATERAL jsonb_each(j) WITH ORDINALITY e ON true ORDER BY id, ordinality;
SELECT id, u.* FROM o LEFT JOIN LATERAL unnest(a) WITH ORDINALITY u(x, n) ON true ORDER BY id, u.n;
SELECT id, x FROM o, unnest(a) x WHERE x > v AND x < 100 ORDER BY 1, 2;
SELECT id, x FROM o LEFT JOIN LATERAL generate_series(1, v) x ON x % 2 = 0 ORDER BY 1, 2;
SELECT id, count(x), sum(x), max(i) FROM o LEFT JOIN LATERAL generate_series(1, v * 1024) WITH ORDINALITY g(x, i) ON true GROUP BY id ORDER BY id;
SELECT id, w FROM o, regexp_split_to_table(c, CASE WHEN id % 4 = 0 THEN 't' ELSE '\s+' END) w ORDER BY id, w COLLATE "C";
SELECT id, regexp_matches(c, 'T(.)', CASE WHEN id % 2 = 0 THEN 'gi' ELSE 'g' END), v FROM o ORDER BY 1, 2;
SELECT id, string_to_table(c, CASE WHEN id < 100 THEN ' ' END, 'not') COLLATE "C" FROM o WHERE id % 10 = 0 ORDER BY 1, 2;
SELECT id, x FROM o, jsonb_array_elements(j) x;
SELECT x FROM (VALUES ('[1]'::jsonb), ('2')) p(j), jsonb_array_elements(j) x LIMIT 1;

-- In statements that write.
UPDATE o SET v = (SELECT count(*) FROM o p WHERE p.k = o.k AND p.id < o.id), c = (k IN (SELECT h FROM s))::text, n = (SELECT n FROM s WHERE s.k = o.k ORDER BY v DESC, id LIMIT 1);
UPDATE o SET f = x FROM s, LATERAL (SELECT s.v * 2 AS x) p WHERE s.id = o.id + 1;
DELETE FROM o WHERE cardinality(ARRAY(SELECT 1 FROM o p WHERE p.v = o.v AND p.k = o.id)) > 0;
SELECT id, v, c, f, n FROM o ORDER BY id;

-- Totals beside each of many rows, and a small table for each of them.
CREATE TABLE many AS SELECT g AS id, CASE WHEN g % 9 <> 0 THEN g % 1000 END AS v, (g % 77 / 4.0)::numeric(6, 2) AS n FROM generate_series(1, 60000) g;
ANALYZE many;
SELECT id, n / sum(n) OVER (), count(*) OVER (), avg(v) FILTER (WHERE id % 2 = 0) OVER (), max(v) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) FROM many WHERE id > 10 ORDER BY id LIMIT 5;
SELECT count(*), min(total), max(total) FROM (SELECT id, sum(v) OVER () AS total FROM many) p WHERE id < 100;
SELECT count(*), sum(total) FROM (SELECT sum(v) OVER () AS total FROM many WHERE id + 0 < 0 OR v IS NULL) p;
SELECT sum((SELECT max(h) FROM s WHERE s.id <= many.v)), sum((SELECT count(*) FROM s WHERE s.n > many.n)) FROM many WHERE id % 2 = 0 OR v < 900;
