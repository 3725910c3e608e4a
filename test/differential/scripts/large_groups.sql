-- Groups, joins and first rows of tables that are large enough for several threads, and for the plans
-- that only large tables get. Results are summed up where they have many rows.
CREATE TABLE customer (id int PRIMARY KEY, region int, name text);
INSERT INTO customer SELECT i, nullif(i % 50, 7), 'customer number ' || i % 700 FROM generate_series(1, 6000) i;
CREATE TABLE line (ord bigint, no int, customer int, amount numeric(9,2), tag text, far bigint, PRIMARY KEY (ord, no));
INSERT INTO line SELECT i / 4 * 3, i % 4, nullif(i * 7 % 5000 + 2000, 2011), nullif(i % 997, 5) / 4.0, nullif('a rather long tag ' || i % 300, 'a rather long tag 9'), i % 3000 * 1000000007::bigint FROM generate_series(1, 160000) i;
CREATE TABLE word (word text, n int, v int, PRIMARY KEY (word, n));
INSERT INTO word SELECT 'a word of some length ' || i / 3, i % 3, i FROM generate_series(1, 60000) i;
VACUUM ANALYZE customer, line, word;
-- Rows that segments do not have, between those that they have.
UPDATE line SET amount = amount + 1 WHERE ord % 1000 = 3;
DELETE FROM line WHERE ord % 777 = 0 AND no > 0;
INSERT INTO line SELECT i * 300 + 1, 0, 2500, 1, 'new', 1 FROM generate_series(1, 100) i;
-- Groups in the order of the key.
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord, sum(amount), count(*), count(tag), min(tag), avg(no) FROM line GROUP BY ord) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord FROM line WHERE no <> 2 GROUP BY ord HAVING sum(amount) > 500) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT no, ord, max(amount) FILTER (WHERE customer > 3000) FROM line GROUP BY no, ord) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT word, sum(v) FROM word GROUP BY word) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord, count(DISTINCT tag), string_agg(no::text, '' ORDER BY no) FROM line GROUP BY ord) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.id, s.total FROM customer c JOIN (SELECT ord, sum(amount) AS total FROM line GROUP BY ord) s ON s.ord = c.id) t;
SELECT ord, sum(amount) FROM line GROUP BY ord HAVING sum(amount) > 990 ORDER BY ord;
-- Groups below a join.
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.id, count(l.tag), sum(l.amount), avg(l.amount), min(l.ord) FROM customer c LEFT JOIN line l ON l.customer = c.id GROUP BY c.id) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.region, count(*), count(l.tag) FROM customer c LEFT JOIN line l ON l.customer = c.id GROUP BY c.region) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.name, count(*), sum(l.amount + l.amount), max(l.tag) FROM line l LEFT JOIN customer c ON l.customer = c.id GROUP BY c.name) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.region, l.no, count(*), sum(l.no) FROM line l JOIN customer c ON l.customer = c.id AND c.region > l.no GROUP BY c.region, l.no) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.region, sum(coalesce(l.amount, 1)) FROM customer c LEFT JOIN line l ON l.customer = c.id GROUP BY ROLLUP (c.region)) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(*), sum(l.amount) FROM line l JOIN customer c ON l.customer = c.id) t;
-- Distinct arguments, and grouping sets.
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(DISTINCT customer), count(DISTINCT tag), count(*), sum(DISTINCT amount) FROM line) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT no, count(DISTINCT far) FROM line GROUP BY no) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT tag, count(DISTINCT customer) FILTER (WHERE no = 1), avg(amount), max(DISTINCT ord) FROM line GROUP BY tag) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(DISTINCT ord) FROM line WHERE amount < 0) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT c.id, c.name, count(DISTINCT l.tag) FROM customer c JOIN line l ON l.customer = c.id GROUP BY c.id, c.name) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT no, tag, grouping(no, tag), count(*), avg(amount), avg(customer), min(far) FROM line GROUP BY CUBE (no, tag)) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT no, tag, count(*), sum(amount) FROM line WHERE ord + 1 < 0 GROUP BY ROLLUP (no, tag)) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT no, sum(CASE WHEN customer % 2 = 0 THEN amount END), count(CASE WHEN tag > 'a rather long tag 2' THEN tag ELSE NULL END) FROM line GROUP BY no) t;
-- Many groups, below other steps.
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT n, count(*) FROM (SELECT customer, tag, amount, count(*) AS n FROM line GROUP BY customer, tag, amount) s GROUP BY n) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord % 50000, min(tag), max(tag), count(*) FROM line GROUP BY 1) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT k, count(*) FROM (SELECT customer AS k FROM line UNION ALL SELECT v FROM word UNION ALL SELECT id FROM customer) s GROUP BY k) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT min(tag), max(tag), min(amount), max(amount) FROM line) t;
SELECT count(*) FROM (SELECT DISTINCT customer, tag FROM line LIMIT 70 OFFSET 5) s;
SELECT count(*) FROM (SELECT DISTINCT no FROM line LIMIT 70) s;
SELECT customer, tag, count(*) FROM line GROUP BY customer, tag ORDER BY 3 DESC, 1, 2 LIMIT 7 OFFSET 3;
SELECT ord, no, tag FROM line WHERE tag LIKE '%tag 1%' AND no <> 1 AND amount > 3 AND amount < 200 ORDER BY amount DESC, ord, no LIMIT 5;
-- Outer joins on several threads; keys that lie close together, and far apart.
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(*), count(l.ord), count(c.id), sum(c.region * l.no) FROM line l RIGHT JOIN customer c ON l.customer = c.id AND l.no < c.region) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(*), count(l.ord), count(c.id), min(c.name || l.tag) FROM line l FULL JOIN customer c ON l.customer = c.region * 100) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT l.no, count(*), max(c.name || l.no) FROM line l JOIN customer c ON l.far = c.id * 1000000007::bigint GROUP BY l.no) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(*), sum(a.amount * b.no) FROM line a JOIN line b ON a.ord = b.ord AND a.no = b.no WHERE b.customer = 2500) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord, no FROM line WHERE customer NOT IN (SELECT id FROM customer WHERE region < 40)) t;
-- A join that two aggregates read.
SELECT l.no, sum(l.amount) FROM line l JOIN customer c ON l.customer = c.id WHERE c.region = 3 GROUP BY l.no HAVING sum(l.amount) > (SELECT sum(l.amount) / 9 FROM line l JOIN customer c ON l.customer = c.id WHERE c.region = 3) ORDER BY 1;
SELECT (SELECT sum(l.amount) FROM line l JOIN customer c ON l.customer = c.id WHERE c.region = 3), (SELECT sum(l.amount) FROM line l JOIN customer c ON l.customer = c.id WHERE c.region = 4), (SELECT max(l.amount) FROM line l JOIN customer c ON l.customer = c.id WHERE c.region = 3);
-- The same with little memory.
SET work_mem = '256kB';
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT n, count(*) FROM (SELECT customer, tag, amount, count(*) AS n FROM line GROUP BY customer, tag, amount) s GROUP BY n) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT ord % 20000, count(DISTINCT tag), count(DISTINCT no) FILTER (WHERE amount > 9), sum(amount) FROM line GROUP BY 1) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT count(*), count(a.ord), count(w.v) FROM line a FULL JOIN word w ON a.ord = w.v) t;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT w.n, count(s.total) FROM (SELECT ord, sum(amount) AS total FROM line GROUP BY ord) s LEFT JOIN word w ON s.ord = w.v GROUP BY w.n) t;
RESET work_mem;
SELECT count(*), sum(hashtext(t::text)) FROM (SELECT customer, stddev(no), var_pop(ord::int * 1000), stddev_pop(no::int2), stddev(2147483647 - ord::int) FROM line GROUP BY customer) t;
SELECT sum(hashtext(t::text)) FROM (SELECT ord, no, row_number() OVER (PARTITION BY repeat('x', 20) || no % 3 ORDER BY tag COLLATE "C" DESC NULLS LAST, customer, ord, no) FROM line) t;
SELECT count(*), sum(total) FROM (SELECT DISTINCT ord::int8 AS ord FROM line) a LEFT JOIN (SELECT ord::int8, sum(amount) AS total FROM line GROUP BY 1) b USING (ord) WHERE a.ord = 77;
WITH pair AS (SELECT a.ord, a.no + b.no AS no, b.tag FROM line a, line b WHERE a.customer = b.customer AND a.no <> b.no + 1 AND b.ord < 90000), other AS (SELECT * FROM pair WHERE ord = 9) SELECT count(*), sum(p.no), count(p.tag), (SELECT count(*) FROM other) FROM pair p WHERE p.ord IN (SELECT ord + 3 FROM pair WHERE ord < 30 AND no = 2);
WITH pair AS (SELECT a.ord, b.no FROM line a JOIN line b ON a.customer = b.customer) SELECT count(*), sum(p.no + q.no) FROM customer c JOIN pair p ON p.ord = c.id JOIN pair q ON q.ord = c.id WHERE c.id < 10;
