-- An INSERT joins the small chunks that a projection of strings begins with.
CREATE TABLE named (id int PRIMARY KEY, name text UNIQUE);
INSERT INTO named SELECT g, 'a name that is long enough ' || g FROM generate_series(1, 5000) g;
-- Long rows follow short ones, and the other way round.
INSERT INTO named SELECT g, CASE WHEN g > 5016 THEN repeat('x', 2000) END || g FROM generate_series(5001, 5300) g;
INSERT INTO named SELECT g, CASE WHEN g < 6145 THEN repeat('y', 2000) ELSE '' END || g FROM generate_series(6001, 6300) g;
SELECT count(*), count(DISTINCT name), sum(length(name)), sum(id) FROM named;
-- The error of an early row comes before that of a row which was read ahead.
INSERT INTO named SELECT g, 'b' || 1 / (g - 5100) || g FROM generate_series(5000, 5200) g;
INSERT INTO named SELECT g, 'b' || 1 / (g - 7100) || g FROM generate_series(7000, 7200) g;
SELECT count(*) FROM named;
-- A function that reads the table sees each row in front of its own.
CREATE TABLE counted (id int PRIMARY KEY, seen text);
CREATE FUNCTION count_so_far() RETURNS text VOLATILE LANGUAGE sql AS 'SELECT count(*)::text FROM counted';
INSERT INTO counted SELECT g, count_so_far() FROM generate_series(1, 200) g;
SELECT count(*) FROM counted WHERE seen::int = id - 1;
