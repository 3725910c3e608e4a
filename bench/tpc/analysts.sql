-- A statement on each line. Large results are summed up, so that no client's speed counts.

-- Groups and joins, of the kinds in the db-benchmark.
SELECT country, sum(quantity) FROM events GROUP BY 1
SELECT country, kind, sum(quantity) FROM events GROUP BY 1, 2
SELECT sum(a), sum(b) FROM (SELECT visit, sum(quantity) a, avg(score) b FROM events GROUP BY 1) t
SELECT quantity, avg(duration), avg(amount), avg(score) FROM events GROUP BY 1
SELECT max(a), max(b), max(c) FROM (SELECT user_id, sum(quantity) a, sum(duration) b, sum(score) c FROM events GROUP BY 1) t
SELECT country, quantity, percentile_cont(0.5) WITHIN GROUP (ORDER BY score), stddev(score) FROM events GROUP BY 1, 2
SELECT sum(a) FROM (SELECT visit, max(duration) - min(quantity) a FROM events GROUP BY 1) t
SELECT sum(score) FROM (SELECT score, row_number() OVER (PARTITION BY user_id ORDER BY score DESC) n FROM events) t WHERE n <= 2
SELECT country, quantity, power(corr(duration, score), 2) FROM events GROUP BY 1, 2
SELECT max(a), max(n) FROM (SELECT sum(score) a, count(*) n FROM events GROUP BY country, kind, visit, quantity, product_id, user_id) t
SELECT sum(score), sum(b.lo) FROM events e JOIN bands b ON b.id = e.quantity
SELECT p.category, sum(e.quantity * p.price) FROM events e JOIN products p ON p.id = e.product_id GROUP BY 1
SELECT count(u.id), sum(score) FROM events e LEFT JOIN users u ON u.id = e.user_id AND u.age < 40
SELECT sum(score), sum(u.age) FROM events e JOIN users u ON e.visit = 'v' || lpad(u.id::text, 10, '0')
SELECT sum(a.score), sum(b.amount) FROM events a JOIN events b ON a.id = b.id + 1

-- Other joins.
SELECT b.id, count(*), sum(amount) FROM events e JOIN bands b ON e.amount >= b.lo AND e.amount < b.hi GROUP BY 1
SELECT b.id, count(*) FROM events e LEFT JOIN bands b ON e.ts BETWEEN b.first_at AND b.last_at GROUP BY 1
SELECT count(*) FROM users u WHERE NOT EXISTS (SELECT 1 FROM events e WHERE e.user_id = u.id AND e.kind = 'buy')
SELECT count(DISTINCT a.user_id) FROM events a JOIN events b ON a.user_id = b.user_id AND b.ts > a.ts AND b.ts < a.ts + interval '1 day' WHERE a.kind = 'cart' AND b.kind = 'buy'
SELECT count(*) FROM events e WHERE amount > (SELECT avg(amount) FROM events o WHERE o.product_id = e.product_id)
SELECT count(*) FROM (SELECT user_id, day FROM events WHERE kind = 'cart' EXCEPT SELECT user_id, day FROM events WHERE kind = 'buy') t

-- Statistics.
SELECT country, percentile_cont(0.5) WITHIN GROUP (ORDER BY duration), percentile_cont(0.95) WITHIN GROUP (ORDER BY duration) FROM events GROUP BY 1
SELECT kind, percentile_disc(0.9) WITHIN GROUP (ORDER BY amount) FROM events GROUP BY 1
SELECT percentile_cont(0.99) WITHIN GROUP (ORDER BY score) FROM events
SELECT sum(m) FROM (SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY score) m FROM events GROUP BY user_id) t
SELECT country, mode() WITHIN GROUP (ORDER BY kind) FROM events GROUP BY 1
SELECT country, stddev(amount), var_pop(amount) FROM events GROUP BY 1
SELECT kind, avg(amount / quantity) FROM events GROUP BY 1
SELECT kind, sum(round(amount * 1.19, 2)) FROM events GROUP BY 1
SELECT floor(amount / 25) * 25, count(*) FROM events GROUP BY 1
SELECT kind, regr_slope(amount, score), stddev(duration) FROM events GROUP BY 1

-- Reports.
SELECT country, kind, quantity, count(*), sum(amount) FROM events GROUP BY CUBE (country, kind, quantity)
SELECT u.plan, e.kind, grouping(u.plan, e.kind), avg(amount), max(ts) FROM events e JOIN users u ON u.id = e.user_id GROUP BY ROLLUP (u.plan, e.kind)
SELECT country, kind, day, sum(score) FROM events GROUP BY GROUPING SETS (country, kind, day)
SELECT extract(dow FROM ts), extract(hour FROM ts), count(*) FROM events GROUP BY 1, 2
SELECT extract(year FROM day), extract(month FROM day), sum(amount) FROM events GROUP BY 1, 2
SELECT date_trunc('week', ts), count(*), avg(duration) FROM events GROUP BY 1
SELECT ts::date, count(DISTINCT user_id) FROM events GROUP BY 1
SELECT kind, count(DISTINCT user_id), count(DISTINCT product_id), sum(amount) FROM events GROUP BY 1
SELECT country, sum(amount) FILTER (WHERE kind = 'buy'), count(*) FILTER (WHERE kind = 'view'), sum(CASE WHEN kind = 'cart' THEN quantity ELSE 0 END) FROM events GROUP BY 1
SELECT date_trunc('month', u.joined::timestamp), date_trunc('month', e.ts), count(DISTINCT e.user_id) FROM events e JOIN users u ON u.id = e.user_id GROUP BY 1, 2
SELECT user_id, sum(amount) s FROM events GROUP BY 1 ORDER BY s DESC, 1 LIMIT 20
SELECT id, amount FROM events ORDER BY amount DESC, id LIMIT 20 OFFSET 100000
SELECT count(DISTINCT path) FROM (SELECT string_agg(kind, '>' ORDER BY ts, id) path FROM events GROUP BY user_id) t

-- Windows.
SELECT sum(r) FROM (SELECT rank() OVER (PARTITION BY country ORDER BY amount DESC) r FROM events) t
SELECT sum(amount) FROM (SELECT amount, rank() OVER (PARTITION BY country ORDER BY amount DESC) r FROM events) t WHERE r <= 10
SELECT count(*) FROM (SELECT ts - lag(ts) OVER (PARTITION BY user_id ORDER BY ts) gap FROM events) t WHERE gap > interval '30 minutes'
SELECT kind, later, count(*) FROM (SELECT kind, lead(kind) OVER (PARTITION BY user_id ORDER BY ts, id) later FROM events) t GROUP BY 1, 2
SELECT sum(s) FROM (SELECT sum(amount) OVER (PARTITION BY user_id ORDER BY ts) s FROM events) t
SELECT max(a) FROM (SELECT avg(amount) OVER (PARTITION BY country ORDER BY ts, id ROWS 6 PRECEDING) a FROM events) t
SELECT sum(a) FROM (SELECT avg(score) OVER (ORDER BY id ROWS 99 PRECEDING) a FROM events) t
SELECT sum(a) FROM (SELECT max(duration) OVER (PARTITION BY kind ORDER BY id ROWS BETWEEN 500 PRECEDING AND 500 FOLLOWING) a FROM events) t
SELECT max(n) FROM (SELECT count(*) OVER (PARTITION BY user_id ORDER BY ts RANGE interval '7 days' PRECEDING) n FROM events) t
SELECT max(part) FROM (SELECT score / sum(score) OVER (PARTITION BY product_id) part FROM events) t
SELECT n, min(score) FROM (SELECT score, ntile(10) OVER (ORDER BY score) n FROM events) t GROUP BY 1
SELECT sum(amount) FROM (SELECT DISTINCT ON (user_id) amount FROM events ORDER BY user_id, ts DESC, id) t

-- Texts, arrays and documents.
SELECT count(*) FROM events WHERE url ILIKE '%sale/item-1%'
SELECT lower(split_part(url, '/', 4)), count(*) FROM events GROUP BY 1
SELECT regexp_replace(url, '[0-9]+', 'n'), count(*) FROM events GROUP BY 1
SELECT tag, count(*) FROM (SELECT unnest(string_to_array(tags, ',')) tag FROM events) t GROUP BY 1
SELECT tag, sum(quantity) FROM events, unnest(string_to_array(tags, ',')) t(tag) GROUP BY 1
SELECT props ->> 'device', avg((props ->> 'items')::int) FROM events GROUP BY 1
SELECT count(*) FROM events WHERE (props -> 'geo' ->> 'city') = 'city 7'
SELECT max(s) FROM (SELECT amount / sum(amount) OVER () s FROM events) t

-- Sub-selects and LATERAL.
SELECT sum((SELECT sum(amount) FROM events e WHERE e.user_id = u.id)) FROM users u
SELECT count(*) FILTER (WHERE EXISTS (SELECT 1 FROM events e WHERE e.user_id = u.id AND e.kind = 'buy')) FROM users u
SELECT sum(n) FROM (SELECT coalesce((SELECT max(amount) FROM events e WHERE e.user_id = u.id AND kind = 'buy'), 0) n FROM users u) t
SELECT count(e.id) FROM users u LEFT JOIN events e ON e.user_id = u.id AND e.ts = (SELECT min(ts) FROM events o WHERE o.user_id = u.id)
SELECT sum((SELECT max(lo) FROM bands b WHERE b.lo <= e.amount)) FROM events e
SELECT count(*) FROM events WHERE (user_id, day) NOT IN (SELECT user_id, day FROM events WHERE kind = 'buy')
SELECT sum(x.net) FROM events e, LATERAL (SELECT e.amount * e.quantity AS gross) g, LATERAL (SELECT g.gross * 0.81 AS net) x

-- Bulk writes, each with a query that reads the result.
CREATE TABLE work AS SELECT e.id, e.ts, e.kind, e.amount, u.plan, u.age FROM events e JOIN users u ON u.id = e.user_id; SELECT sum(age) FROM work
CREATE TABLE work AS SELECT user_id, kind, count(*) n, sum(amount) amount FROM events GROUP BY 1, 2; SELECT sum(n) FROM work
INSERT INTO work SELECT id, user_id, ts, kind, quantity, amount FROM events WHERE kind = 'view'; SELECT sum(quantity) FROM work
UPDATE work SET amount = amount + 1; SELECT sum(amount) FROM work
DELETE FROM work WHERE kind = 'click'; SELECT sum(quantity) FROM work
