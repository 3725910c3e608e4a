-- A database with one of each thing that an import has to carry.
CREATE EXTENSION citext;
CREATE EXTENSION hstore;
CREATE SCHEMA "Odd ""name";
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE TYPE place AS (street text, number int);
CREATE DOMAIN price AS numeric(12, 2) CHECK (VALUE >= 0);
CREATE TABLE customer (
  id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, mail citext UNIQUE NOT NULL, mood mood, home place,
  tags text[], extra hstore, shout text GENERATED ALWAYS AS (upper(mail::text)) STORED);
CREATE TABLE purchase (
  id bigserial, day date NOT NULL, customer int NOT NULL REFERENCES customer, total price, PRIMARY KEY (id, day)
) PARTITION BY RANGE (day);
CREATE TABLE purchase_old PARTITION OF purchase FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
CREATE TABLE purchase_new PARTITION OF purchase DEFAULT;
CREATE INDEX ON purchase (customer);
CREATE TABLE "Odd ""name"."it's" (
  "select" int NOT NULL, gone int, f4 real, f8 float8, n numeric, at timestamptz, span interval, raw bytea, j json,
  jb jsonb, u uuid, net inet, r int4range, p point, cash money, bits varbit, words tsvector, c char(4), t timetz, x xml);
ALTER TABLE "Odd ""name"."it's" DROP COLUMN gone;
CREATE UNIQUE INDEX odd_key ON "Odd ""name"."it's" ("select");
ALTER TABLE "Odd ""name"."it's" REPLICA IDENTITY USING INDEX odd_key;
CREATE TABLE animal (id int PRIMARY KEY, name text);
CREATE TABLE dog (PRIMARY KEY (id), breed text) INHERITS (animal);
CREATE TABLE audit (id serial PRIMARY KEY, what text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO public.audit (what) VALUES (TG_NAME); RETURN NULL; END $$;
CREATE TRIGGER usual AFTER INSERT ON customer FOR EACH ROW EXECUTE FUNCTION note();
CREATE VIEW spent AS SELECT DISTINCT customer, sum(total) OVER (PARTITION BY customer) AS total FROM purchase;
CREATE MATERIALIZED VIEW z_best AS SELECT * FROM spent WHERE total > 10;
CREATE MATERIALIZED VIEW a_count AS SELECT count(*) FROM z_best;
CREATE MATERIALIZED VIEW unfilled AS SELECT 1 AS one WITH NO DATA;
CREATE SEQUENCE untouched START 5;
SELECT setval('untouched', 77, false);
ALTER TABLE customer ENABLE ROW LEVEL SECURITY;
CREATE POLICY cheerful ON customer USING (mood = 'fine');
COMMENT ON TABLE customer IS 'Who buys';
INSERT INTO customer (mail, mood, home, tags, extra)
  SELECT 'Käufer' || i || '@example.org', (ARRAY['sad', 'fine'])[i % 2 + 1]::mood, ROW('a "b", c', i)::place,
    ARRAY['x y', NULL, ''], hstore('k', i::text) FROM generate_series(1, 50) i;
INSERT INTO purchase (day, customer, total)
  SELECT date '2019-12-01' + i, i % 50 + 1, i / 7.0 FROM generate_series(1, 200) i;
INSERT INTO "Odd ""name"."it's" VALUES
  (1, 0.1, 1e-300, 'NaN', '2024-02-29 12:00:00.5+05', '1 year -2 days 00:00:03.25', '\x00ff5c', '{"b": 1,  "a": 2}',
   '{"b": [1.50, null], "a": "é"}', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '10.0.0.1/8', '[1,5]', '(1.5,2)', 12.34,
   B'101', 'a:1 fat:2', 'ab', '10:00+02', '<a>b</a>'),
  (2, '-Infinity', '-0', 1e40, 'infinity', '0', decode(repeat('ab', 300000), 'hex'), 'null', '[]', NULL, '::1', 'empty',
   NULL, -1, B'', '', E'\t\\\n', NULL, NULL);
INSERT INTO animal VALUES (1, 'cat');
INSERT INTO dog VALUES (2, 'rex', 'collie');
REFRESH MATERIALIZED VIEW z_best;
REFRESH MATERIALIZED VIEW a_count;
