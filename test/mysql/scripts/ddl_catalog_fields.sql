-- Names of keys belong to their tables, and may look like anything.
CREATE TABLE a (x INT, y INT, KEY `b.c` (x), KEY `it's $$` (y), UNIQUE KEY `k$12` (x, y));
CREATE TABLE `a.b` (x INT, KEY c (x));
CREATE TABLE a_table_whose_name_is_so_long_that_little_room_is_left_behind_it (x INT, y INT, KEY by_x (x), KEY by_y (y));
ALTER TABLE a ADD KEY (x), ADD KEY (x);
ALTER TABLE a RENAME KEY `it's $$` TO `say "$$"`;
ALTER TABLE a RENAME KEY missing TO other;
ALTER TABLE a RENAME KEY x TO X_2;
ALTER TABLE a ADD KEY X (y);
ALTER TABLE a ADD KEY x_2 (y), DROP KEY x_2;
ALTER TABLE a DROP KEY missing;
CREATE TABLE alike LIKE a;
RENAME TABLE a TO renamed;
CREATE TABLE a (x INT, KEY x (x));
DROP INDEX X ON renamed;
SELECT TABLE_NAME, INDEX_NAME, COLUMN_NAME FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE();

-- Prefixes stay with their columns.
CREATE TABLE prefixed (a VARCHAR(20), b VARCHAR(20), c VARCHAR(20), KEY k (a(3), b, c(5)), UNIQUE KEY u (b(2)));
ALTER TABLE prefixed DROP COLUMN a;
SELECT INDEX_NAME, COLUMN_NAME, SUB_PART FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = 'prefixed';
INSERT INTO prefixed (b) VALUES ('abc'), ('abd');

-- A new column has the collation of its table, and a new table that of its database.
CREATE TABLE exact (a VARCHAR(5)) COLLATE utf8mb4_bin;
ALTER TABLE exact ADD b VARCHAR(5), MODIFY a VARCHAR(9);
CREATE TABLE exact_too LIKE exact;
ALTER TABLE exact COLLATE utf8mb4_general_ci;
ALTER TABLE exact ADD c VARCHAR(5);
ALTER TABLE exact_too ADD c VARCHAR(5);
INSERT INTO exact VALUES ('x', 'x', 'x');
INSERT INTO exact_too VALUES ('x', 'x', 'x');
SELECT a = 'X', b = 'X', c = 'X' FROM exact;
SELECT a = 'X', b = 'X', c = 'X' FROM exact_too;
ALTER DATABASE COLLATE utf8mb4_bin;
CREATE TABLE exact_by_default (a VARCHAR(5) PRIMARY KEY);
INSERT INTO exact_by_default VALUES ('x'), ('X');
SELECT TABLE_NAME, TABLE_COLLATION FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME LIKE 'exact%';
SELECT DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = DATABASE();
SELECT @@collation_database;

-- Members of a SET are values, whatever they hold.
CREATE TABLE flags (f SET('it''s', '$$', 'a"b', ')'));
INSERT INTO flags VALUES ('),it''s'), ('$$,a"b');
SELECT CONCAT(f), f + 0 = 9 FROM flags;
SELECT f & 2, f = 6, CAST(f AS UNSIGNED), CAST(f AS CHAR) = 6, CONCAT(f) = 6 FROM flags;

-- An online schema change swaps tables below their views.
CREATE TABLE live (a INT);
CREATE TABLE fresh (b INT, a BIGINT);
INSERT INTO fresh VALUES (1, 2);
CREATE VIEW shown AS SELECT * FROM live WHERE a > 0 WITH CHECK OPTION;
RENAME TABLE live TO former, fresh TO live;
DROP TABLE former;
-- mysql: error 1369 HY000
INSERT INTO shown VALUES (-1);
SELECT * FROM shown;
