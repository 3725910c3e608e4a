-- Primary keys that are not the order of the rows
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE codes (code text COLLATE any_case PRIMARY KEY, n int);
CREATE TABLE uses (code text COLLATE any_case REFERENCES codes ON DELETE CASCADE);
INSERT INTO codes VALUES ('Ab', 1), ('cd', 2);
INSERT INTO codes VALUES ('aB', 3);
INSERT INTO codes VALUES (NULL, 3);
INSERT INTO codes VALUES ('AB', 3) ON CONFLICT (code) DO UPDATE SET n = excluded.n;
INSERT INTO uses VALUES ('CD');
INSERT INTO uses VALUES ('ef');
SELECT code, n FROM codes GROUP BY code;
DELETE FROM codes WHERE code = 'cD';
SELECT count(*) FROM uses;
ALTER TABLE codes ALTER code DROP NOT NULL;
ALTER TABLE codes ADD PRIMARY KEY (n);
CREATE TABLE copied (LIKE codes INCLUDING ALL);
INSERT INTO copied VALUES ('a'), ('A');
SELECT conname, contype, indisprimary FROM pg_constraint JOIN pg_index ON indexrelid = conindid
  WHERE conrelid IN ('codes'::regclass, 'copied'::regclass);
ALTER TABLE codes DROP CONSTRAINT codes_pkey CASCADE;
INSERT INTO codes VALUES ('ab', 4);
SELECT * FROM codes;

CREATE TABLE places (n int PRIMARY KEY DEFERRABLE, what text);
INSERT INTO places VALUES (1, 'a'), (2, 'b'), (3, 'c');
UPDATE places SET n = n + 1;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
UPDATE places SET n = 2 WHERE what = 'b';
SELECT * FROM places WHERE n = 2;
UPDATE places SET n = 3 WHERE what = 'a';
COMMIT;
INSERT INTO places VALUES (2, 'd');
SELECT * FROM places;
SELECT n, what FROM places GROUP BY n;
CREATE TABLE more_places (LIKE places INCLUDING INDEXES);
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'more_places'::regclass;

-- Names that the server chooses
CREATE TABLE t (a int, b int CHECK (b > 0), c int[], PRIMARY KEY (a), UNIQUE (a), UNIQUE (b), CONSTRAINT own UNIQUE (b));
CREATE INDEX ON t ((b::text));
CREATE INDEX ON t (coalesce(a, b), (c[1]), (a + b));
ALTER TABLE t RENAME TO old_t;
CREATE TABLE t (b int CHECK (b > 0));
SELECT conname FROM pg_constraint WHERE conrelid IN ('t'::regclass, 'old_t'::regclass);
SELECT indexrelid::regclass FROM pg_index WHERE indrelid = 'old_t'::regclass;

-- UNLOGGED, and what ANALYZE is told
CREATE UNLOGGED TABLE loose (a int PRIMARY KEY, b int, c int);
CREATE UNLOGGED TABLE loose_too AS SELECT 1 AS a;
ALTER TABLE t SET UNLOGGED;
ALTER TABLE loose_too SET LOGGED;
SELECT relname, relpersistence FROM pg_class
  WHERE oid IN ('loose'::regclass, 'loose_pkey'::regclass, 'loose_too'::regclass, 't'::regclass);
INSERT INTO loose SELECT g, g % 7, g FROM generate_series(1, 1000) g;
ALTER TABLE loose ALTER a SET STATISTICS 4, ALTER b SET (n_distinct = -0.5), ALTER c SET STATISTICS 0;
ANALYZE loose;
SELECT attname, attstattarget, attoptions FROM pg_attribute WHERE attrelid = 'loose'::regclass AND attnum > 0;
SELECT attname, n_distinct FROM pg_stats WHERE tablename = 'loose';
SELECT histogram_bounds::text FROM pg_stats WHERE tablename = 'loose' AND attname = 'a';
ALTER TABLE loose ALTER b RESET (n_distinct), ALTER a SET STATISTICS -1;
SELECT attname, attstattarget, attoptions FROM pg_attribute WHERE attrelid = 'loose'::regclass AND attnum > 0;
ALTER TABLE loose ALTER b SET (n_distinct = -2);
ALTER TABLE loose ALTER b SET (n_distinct = many);
ALTER TABLE loose ALTER b SET (colour = 1);
ALTER TABLE loose ALTER b SET STATISTICS -2;
ALTER TABLE loose ALTER nothing SET STATISTICS 2;
