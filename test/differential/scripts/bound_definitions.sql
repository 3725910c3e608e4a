-- A definition keeps the meaning that it had when it was made.
CREATE TABLE doc (id int PRIMARY KEY, team int);
CREATE TABLE member (team_id int);
INSERT INTO doc VALUES (1, 10), (2, 20);
INSERT INTO member VALUES (10);

-- New columns with names that are in use
CREATE VIEW own_docs AS SELECT id FROM doc WHERE EXISTS (SELECT FROM member WHERE team_id = team);
CREATE VIEW as_json AS SELECT (SELECT to_json(m)::text FROM (SELECT * FROM member) m) AS j;
CREATE VIEW joined AS SELECT id FROM doc JOIN member ON team = team_id;
CREATE VIEW crossed AS SELECT * FROM doc NATURAL JOIN member;
CREATE VIEW joined_as_one AS SELECT j.id FROM (doc CROSS JOIN member) j;
CREATE FUNCTION count_own(id int) RETURNS bigint RETURN (SELECT count(*) FROM member WHERE team_id = id);
ALTER TABLE member ADD team int, ADD id int, ADD secret text DEFAULT 'x';
UPDATE member SET team = team_id, id = 7;
SELECT * FROM own_docs;
SELECT * FROM as_json;
SELECT * FROM joined;
SELECT * FROM crossed;
SELECT * FROM joined_as_one;
SELECT count_own(10), count_own(7);
SELECT pg_get_viewdef('joined');

-- Renames below WITH, UNION, sub-selects and functions in FROM
CREATE VIEW layered AS
  WITH w AS (SELECT id, team FROM doc)
  SELECT id FROM w UNION SELECT s.team FROM (SELECT team FROM doc) s
  UNION SELECT g FROM doc, generate_series(id, id + 1) g;
CREATE MATERIALIZED VIEW kept AS SELECT team FROM (SELECT * FROM doc) d;
ALTER TABLE doc RENAME id TO spare;
ALTER TABLE doc RENAME team TO id;
ALTER TABLE doc RENAME spare TO team;
ALTER TABLE doc RENAME TO w;
SELECT * FROM layered;
SELECT * FROM own_docs;
REFRESH MATERIALIZED VIEW kept;
SELECT * FROM kept;
ALTER TABLE w DROP id;
ALTER TABLE member DROP secret;
ALTER TABLE member DROP team;
SELECT * FROM crossed;

-- A closer overload
CREATE FUNCTION f(numeric) RETURNS int IMMUTABLE LANGUAGE sql RETURN $1::int % 10;
CREATE TABLE guarded (a int CHECK (f(a) < 5), b int DEFAULT f(13), c int GENERATED ALWAYS AS (f(a)) STORED);
CREATE UNIQUE INDEX guarded_f ON guarded (f(a));
CREATE DOMAIN small AS int CHECK (f(VALUE) < 5);
CREATE VIEW called AS SELECT f(a) FROM guarded;
INSERT INTO guarded (a) VALUES (11);
CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql RETURN -$1;
INSERT INTO guarded (a) VALUES (21);
INSERT INTO guarded (a) VALUES (17);
INSERT INTO guarded (a) VALUES (12);
SELECT * FROM guarded;
SELECT * FROM called;
SELECT 17::small;
SELECT pg_get_indexdef('guarded_f'::regclass) ~ 'f\(\(a\)::numeric\)';
DROP FUNCTION f(int);
DROP FUNCTION f(numeric);
ALTER FUNCTION f(numeric) RENAME TO g;
CREATE FUNCTION f(numeric) RETURNS int IMMUTABLE LANGUAGE sql RETURN 0;
INSERT INTO guarded (a) VALUES (18);
SELECT * FROM called;

-- Objects that constants name
CREATE TABLE a (n int);
CREATE SEQUENCE counter;
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TABLE moods (m mood DEFAULT 'low' CHECK (m <> 'high'), n bigint DEFAULT nextval('counter'));
CREATE VIEW named AS SELECT 'a'::regclass::text AS name, 'high'::mood AS m, '{low}'::mood[] AS ms;
ALTER TABLE a RENAME TO old_a;
CREATE TABLE a (n int);
ALTER SEQUENCE counter RENAME TO old_counter;
CREATE SEQUENCE counter START 100;
ALTER TYPE mood RENAME VALUE 'low' TO 'lowest';
ALTER TYPE mood RENAME VALUE 'high' TO 'low';
ALTER TYPE mood RENAME TO spirit;
SELECT * FROM named;
INSERT INTO moods DEFAULT VALUES RETURNING *;
INSERT INTO moods (m) VALUES ('low');
DROP TABLE a;
DROP TABLE old_a;

-- Fields of composite types
CREATE TYPE pair AS (x int, y int);
CREATE TABLE pairs (p pair CHECK ((p).x > 0));
CREATE VIEW firsts AS SELECT (p).x FROM pairs;
CREATE VIEW spread AS SELECT (p).* FROM pairs;
INSERT INTO pairs VALUES ((1, -1));
ALTER TYPE pair RENAME ATTRIBUTE x TO z;
ALTER TYPE pair RENAME ATTRIBUTE y TO x;
INSERT INTO pairs VALUES ((2, -2));
INSERT INTO pairs VALUES ((-3, 3));
SELECT * FROM spread;
SELECT * FROM firsts;

-- Nothing of a rename is left when it is rolled back.
BEGIN;
ALTER TABLE member RENAME team_id TO gone;
SELECT * FROM joined;
ROLLBACK;
SELECT * FROM joined;

-- Types are shown by their standard names, also those of NULL.
CREATE TABLE typed (t text CHECK (t::timestamptz IS NOT NULL), n int CHECK (coalesce(n, NULL)::int8 > 0::int8));
CREATE VIEW nulls AS SELECT NULL AS a, t::bool AS b, nullif(t, NULL) AS c, t::float8 AS d FROM typed;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'typed_t_check';
SELECT pg_get_viewdef('nulls');
