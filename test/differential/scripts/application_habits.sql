-- Small things that applications count on.
SET default_with_oids = false;
CREATE TABLE job (queue text, key int) PARTITION BY LIST (queue);
CREATE TABLE job_a PARTITION OF job FOR VALUES IN ('a');
CREATE UNIQUE INDEX ON job_a (key);
INSERT INTO job VALUES ('a', 1), ('a', 1), ('a', 2) ON CONFLICT DO NOTHING RETURNING key;
PREPARE keys(int) AS SELECT key FROM job WHERE key > $1;
CREATE FUNCTION first_key() RETURNS int LANGUAGE plpgsql AS $$ DECLARE c refcursor; k int; unused cstring[]; BEGIN OPEN c FOR EXECUTE 'EXECUTE keys(1)'; FETCH c INTO k; RETURN k; END $$;
SELECT first_key();
CREATE FUNCTION same(id int) RETURNS TABLE (id int) LANGUAGE sql AS 'SELECT id';
SELECT * FROM same(3);
CREATE FUNCTION pairs() RETURNS TABLE (a text, b int) LANGUAGE sql AS 'SELECT (queue, key) FROM job';
SELECT * FROM pairs();
CREATE FUNCTION me() RETURNS SETOF pg_roles LANGUAGE sql AS 'SELECT * FROM pg_roles WHERE rolname = current_user';
SELECT rolsuper FROM me();
SET plpgsql.variable_conflict = use_column;
CREATE FUNCTION top(key int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(key) FROM job); END';
SELECT top(9);
-- Rails' check of fixtures.
CREATE TABLE node (id int PRIMARY KEY, up int CONSTRAINT fixture_key REFERENCES node);
ALTER TABLE node DISABLE TRIGGER ALL;
INSERT INTO node VALUES (1, 2);
ALTER TABLE node ENABLE TRIGGER ALL;
UPDATE pg_catalog.pg_constraint SET convalidated = false WHERE conname = 'fixture_key';
ALTER TABLE node VALIDATE CONSTRAINT fixture_key;
-- Names that later versions have taken stay free.
CREATE FUNCTION random(int, int) RETURNS int LANGUAGE sql AS 'SELECT -1';
CREATE FUNCTION json_value(jsonb, text) RETURNS int LANGUAGE sql AS 'SELECT -1';
CREATE TABLE words AS SELECT 1 AS system_user, 2 AS json_table;
SELECT random(1, 2), json_value('{}', 'a'), system_user, json_table FROM words;
SELECT count(*) FROM pg_roles WHERE rolname = 'pg_monitor' AND EXISTS (SELECT FROM pg_auth_members WHERE member = oid);
SELECT * FROM pg_auth_members JOIN pg_database ON false;
