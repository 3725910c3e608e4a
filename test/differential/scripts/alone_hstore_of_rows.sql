-- hstore(record), by which triggers keep a history.
CREATE EXTENSION IF NOT EXISTS hstore;
CREATE TABLE parcels (id int, gone int, sent bool, towns text[]);
ALTER TABLE parcels DROP gone;
INSERT INTO parcels VALUES (1, true, '{Ulm,Graz}'), (2, NULL, NULL);
SELECT hstore(p)::text FROM parcels p ORDER BY id;
SELECT hstore(ROW(1, 'a'::text))::text;
SELECT hstore(q)::text FROM (SELECT 1 AS n, 2.50 AS price) q;
DROP EXTENSION hstore;
