-- The collation that a call derives from its arguments reaches the function, its variables and the steps of aggregates.
CREATE TABLE w (id int PRIMARY KEY, de text COLLATE "de-x-icu", c text COLLATE "C", plain text, v varchar(9) COLLATE "de-x-icu", b char(4) COLLATE "de-x-icu");
INSERT INTO w SELECT i, s, s, s, s, s FROM unnest(ARRAY['b', 'A', 'a', 'Ä', 'z', 'B', 'ä', 'Z', NULL]) WITH ORDINALITY u(s, i);
-- functions behind min, max and the operators, called by name
SELECT id, text_larger(de, 'B'), text_smaller(de, 'B'), text_larger(plain, 'B'), text_larger(c, 'B') FROM w ORDER BY id;
SELECT text_larger('a', 'B' COLLATE "de-x-icu"), text_larger('a', 'B'), text_smaller('a' COLLATE "en-x-icu", 'B'), text_smaller('a', 'B');
SELECT id, bpchar_larger(b, 'B')::text, bpchar_smaller(b, 'B')::text FROM w ORDER BY id;
SELECT id, text_lt(de, 'B'), text_ge(de, 'B'), text_lt(plain, 'B'), texteq(de, 'a'), bpcharlt(b, 'B') FROM w ORDER BY id;
SELECT bttextcmp('a', 'B' COLLATE "de-x-icu") < 0, bttextcmp('a', 'B') < 0, bpcharcmp('a', 'B' COLLATE "de-x-icu") < 0;
SELECT text_pattern_lt(de, 'B') FROM w ORDER BY id;
SELECT text_larger(de, c) FROM w WHERE id = 1;
SELECT text_larger(NULL, 'x' COLLATE "de-x-icu"), text_smaller('x' COLLATE "de-x-icu", NULL);
SELECT array_larger(ARRAY[1], ARRAY[2]), array_smaller(ARRAY['a'], ARRAY['B']);
-- functions in SQL
CREATE FUNCTION below(a text, b text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT a < b';
CREATE FUNCTION below_numbered(text, text) RETURNS bool LANGUAGE sql AS 'SELECT $1 < $2';
CREATE FUNCTION below_slowly(a text, b text) RETURNS bool LANGUAGE sql VOLATILE AS 'SELECT 1; SELECT a < b';
CREATE FUNCTION below_b(a text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT a < ''B''';
CREATE FUNCTION by_bytes(a text, b text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT a < b COLLATE "C"';
CREATE FUNCTION bound(a text, b text) RETURNS bool LANGUAGE sql IMMUTABLE RETURN a < b;
DO $$ BEGIN EXECUTE 'CREATE FUNCTION bound_query(a text, b text) RETURNS bool LANGUAGE sql BEGIN ATOMIC SELECT a < b; END'; END $$;
CREATE FUNCTION third(a text, b text, c text) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT a < b';
CREATE FUNCTION named(a text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT CASE WHEN a < ''m'' THEN ''low'' ELSE ''High'' END';
CREATE FUNCTION shown(a text) RETURNS text LANGUAGE sql AS 'SELECT collation for (a)';
SELECT id, below(de, 'B'), below_numbered(de, 'B'), below_slowly(de, 'B'), below_b(de), by_bytes(de, 'B'), below(plain, 'B'), below(c, 'B') FROM w ORDER BY id;
SELECT id, bound(de, 'B'), bound_query(de, 'B') FROM w ORDER BY id;
SELECT third('a', 'B', 'x'), third('a', 'B', 'x' COLLATE "de-x-icu"), third('a' COLLATE "de-x-icu", 'B', 'x');
SELECT id, named(de) < 'j', named(plain) < 'j' FROM w ORDER BY id;
SELECT shown('a'), shown('a' COLLATE "de-x-icu"), shown(de), shown(c) FROM w WHERE id = 1;
SELECT below('a' COLLATE "de-x-icu", 'B' COLLATE "en-x-icu");
SELECT id FROM w WHERE below(de, 'B') ORDER BY id;
SELECT below(de, c) FROM w WHERE id = 3;
SELECT count(*) FROM w GROUP BY below(de, 'B') ORDER BY 1;
-- one function inside another
CREATE FUNCTION outer_below(a text, b text) RETURNS bool LANGUAGE sql AS 'SELECT below_slowly(a, b)';
CREATE FUNCTION outer_slowly(a text, b text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN below(a, b); END';
SELECT id, outer_below(de, 'B'), outer_slowly(de, 'B'), outer_slowly(plain, 'B') FROM w ORDER BY id;
-- sets
CREATE FUNCTION between_words(a text, b text) RETURNS SETOF text LANGUAGE sql AS 'SELECT s FROM unnest(ARRAY[''A'', ''a'', ''B'', ''b'']) s WHERE s BETWEEN a AND b ORDER BY s COLLATE "C"';
CREATE FUNCTION sorted(words text[]) RETURNS TABLE (word text) LANGUAGE plpgsql AS 'BEGIN RETURN QUERY SELECT s FROM unnest(words) s ORDER BY s; END';
SELECT * FROM between_words('a', 'B');
SELECT * FROM between_words('a' COLLATE "de-x-icu", 'B');
SELECT between_words('a' COLLATE "de-x-icu", 'B');
SELECT * FROM sorted(ARRAY['b', 'A', 'a', 'B'] COLLATE "de-x-icu");
SELECT * FROM sorted(ARRAY['b', 'A', 'a', 'B']);
-- PL/pgSQL: arguments and variables
CREATE FUNCTION compared(a text, b text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  x text := a;
  y text COLLATE "C" := b;
  z varchar(5) := 'B';
BEGIN
  IF a < b THEN
    RETURN concat('first ', x < b, ' ', y < 'a', ' ', x < z);
  END IF;
  RETURN concat('second ', x < b, ' ', y < 'a', ' ', x < z);
END $$;
SELECT compared('a', 'B'), compared('a' COLLATE "de-x-icu", 'B'), compared('a' COLLATE "C", 'B');
SELECT id, compared(de, 'B'), compared(plain, 'B') FROM w ORDER BY id;
CREATE FUNCTION open_collation(a text) RETURNS bool LANGUAGE plpgsql AS 'DECLARE y text COLLATE "C" := a; BEGIN RETURN a < y; END';
SELECT open_collation('a');
SELECT open_collation('a' COLLATE "de-x-icu");
CREATE FUNCTION declared(a text) RETURNS bool LANGUAGE plpgsql AS 'DECLARE v text COLLATE "de-x-icu" := a; BEGIN RETURN v < ''B''; END';
SELECT declared('a'), declared('b');
CREATE FUNCTION bad_type() RETURNS bool LANGUAGE plpgsql AS 'DECLARE v int COLLATE "de-x-icu"; BEGIN RETURN true; END';
SELECT bad_type();
CREATE FUNCTION unknown_collation() RETURNS bool LANGUAGE plpgsql AS 'DECLARE v text COLLATE "nope"; BEGIN RETURN true; END';
SELECT unknown_collation();
CREATE FUNCTION made(a text) RETURNS bool LANGUAGE plpgsql AS 'DECLARE r bool; BEGIN EXECUTE ''SELECT $1 < $2'' INTO r USING a, ''B''; RETURN r; END';
SELECT made('a' COLLATE "de-x-icu"), made('a');
CREATE PROCEDURE tell(a text, b text, INOUT is_less bool DEFAULT NULL) LANGUAGE plpgsql AS 'BEGIN is_less := a < b; END';
CALL tell('a', 'B');
CALL tell('a' COLLATE "de-x-icu", 'B');
-- rows of triggers have the collations of their table
CREATE FUNCTION mark() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.plain := concat(NEW.de < 'B', ' ', NEW.c < 'B', ' ', NEW.plain < 'B');
  RETURN NEW;
END $$;
CREATE TABLE marked (LIKE w);
CREATE TRIGGER mark BEFORE INSERT ON marked FOR EACH ROW EXECUTE FUNCTION mark();
INSERT INTO marked SELECT * FROM w;
SELECT id, plain FROM marked ORDER BY id;
CREATE FUNCTION of_row(r w) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN r.de < ''B''; END';
SELECT id, of_row(w) FROM w ORDER BY id;
-- aggregates of users
CREATE AGGREGATE last_word (text) (sfunc = text_larger, stype = text);
CREATE AGGREGATE first_word (text) (sfunc = text_smaller, stype = text);
CREATE FUNCTION longer_list(s text, a text) RETURNS text LANGUAGE sql AS 'SELECT CASE WHEN a < ''B'' THEN concat(s, a) ELSE s END';
CREATE AGGREGATE low_words (text) (sfunc = longer_list, stype = text, initcond = '');
CREATE FUNCTION count_low(n int, a text) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN n + CASE WHEN a < ''B'' THEN 1 ELSE 0 END; END';
CREATE AGGREGATE low_count (text) (sfunc = count_low, stype = int, initcond = '0');
SELECT last_word(de), last_word(plain), last_word(c), first_word(de), first_word(plain) FROM w;
SELECT last_word(plain COLLATE "de-x-icu"), last_word(plain COLLATE "C"), first_word(plain COLLATE "de-x-icu") FROM w;
SELECT low_words(de ORDER BY id), low_words(plain ORDER BY id), low_count(de), low_count(plain) FROM w;
SELECT id, last_word(de) OVER (ORDER BY id), last_word(plain) OVER (ORDER BY id) FROM w ORDER BY id;
SELECT id % 2, last_word(de), max(de) FROM w GROUP BY 1 ORDER BY 1;
SELECT last_word(de || c) FROM w;
-- definitions
CREATE TABLE kept (s text COLLATE "de-x-icu" CHECK (below_b(s)), low bool GENERATED ALWAYS AS (below(s, 'B')) STORED);
INSERT INTO kept VALUES ('a') RETURNING *;
INSERT INTO kept VALUES ('C');
CREATE VIEW lows AS SELECT id, below(de, 'B') AS low, last_word(de) OVER () FROM w;
SELECT * FROM lows ORDER BY id;
CREATE INDEX ON w (below(de, 'B'));
SELECT id FROM w WHERE below(de, 'B') ORDER BY id;
PREPARE p (text) AS SELECT below($1, 'B'), below($1 COLLATE "de-x-icu", 'B');
EXECUTE p ('a');
-- A recursive UNION has seen a text if its collation says so.
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
WITH RECURSIVE r (n, s) AS (SELECT 1, 'a' COLLATE any_case UNION SELECT n % 2 + 1, upper(s) FROM r) SELECT * FROM r ORDER BY n;
WITH RECURSIVE r (s) AS (SELECT 'a'::char(3) COLLATE any_case UNION SELECT upper(s)::char(3) FROM r) SELECT * FROM r;
WITH RECURSIVE r (s) AS (SELECT ARRAY['a' COLLATE any_case, NULL] UNION SELECT ARRAY[upper(s[1]), s[2]] FROM r) SELECT * FROM r;
-- NULLIF compares keys, and gives the value itself.
CREATE TABLE paired (a varchar(5) COLLATE any_case, b varchar(5) COLLATE any_case);
INSERT INTO paired VALUES ('a', 'A'), ('b', 'c');
SELECT nullif(a, b), nullif(ARRAY[a], ARRAY[b]) FROM paired ORDER BY a;
