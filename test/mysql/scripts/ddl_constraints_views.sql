-- Foreign keys, checks and views.
CREATE TABLE parent (id INT PRIMARY KEY, name VARCHAR(10));
CREATE TABLE strict_child (id INT PRIMARY KEY, p INT, CONSTRAINT to_parent FOREIGN KEY (p) REFERENCES parent (id));
CREATE TABLE following (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE orphaned (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE SET NULL);
INSERT INTO parent VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd');
INSERT INTO strict_child VALUES (1, 1), (2, NULL);
INSERT INTO strict_child VALUES (3, 9);
UPDATE strict_child SET p = 9 WHERE id = 1;
INSERT INTO following VALUES (1, 2), (2, 2);
INSERT INTO orphaned VALUES (1, 3);
DELETE FROM parent WHERE id = 1;
UPDATE parent SET id = 10 WHERE id = 1;
UPDATE parent SET id = 20 WHERE id = 2;
SELECT * FROM following ORDER BY id;
DELETE FROM parent WHERE id IN (20, 3);
SELECT COUNT(*) FROM following;
SELECT * FROM orphaned;
TRUNCATE parent;
-- mysql: error 3730 HY000
DROP TABLE parent;
-- mysql: error 1824 HY000
CREATE TABLE lost (p INT, FOREIGN KEY (p) REFERENCES nowhere (id));
SET foreign_key_checks = 0;
INSERT INTO strict_child VALUES (4, 99);
CREATE TABLE early (p INT, FOREIGN KEY (p) REFERENCES late (id));
CREATE TABLE late (id INT PRIMARY KEY);
TRUNCATE late;
SET foreign_key_checks = 1;
INSERT INTO early VALUES (1);
ALTER TABLE strict_child DROP FOREIGN KEY to_parent;
ALTER TABLE strict_child DROP FOREIGN KEY to_parent;
INSERT INTO strict_child VALUES (5, 98);
ALTER TABLE strict_child ADD CONSTRAINT again FOREIGN KEY (p) REFERENCES parent (id);
ALTER TABLE orphaned DROP FOREIGN KEY orphaned_ibfk_1;
CREATE TABLE tree (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE);
INSERT INTO tree VALUES (1, NULL), (2, 1), (3, 2), (4, NULL);
DELETE FROM tree WHERE id = 1;
SELECT * FROM tree;
CREATE TABLE checked (a INT CHECK (a > 0), b INT, s VARCHAR(5), CONSTRAINT ordered CHECK (a < b), CHECK (s IN ('x', 'y')));
INSERT INTO checked VALUES (1, 2, 'x'), (NULL, NULL, NULL), (1, 2, 'Y');
-- mysql: error 3819 HY000
INSERT INTO checked VALUES (0, 2, 'x');
-- mysql: error 3819 HY000
UPDATE checked SET b = 0;
ALTER TABLE checked DROP CONSTRAINT ordered;
UPDATE checked SET b = 0 WHERE a = 1;
-- mysql: error 3819 HY000
ALTER TABLE checked ADD CONSTRAINT positive CHECK (b > 0);
CREATE TABLE sale (id INT PRIMARY KEY, who VARCHAR(10), amount DECIMAL(6,2), code VARCHAR(5), day DATE);
INSERT INTO sale VALUES (1, 'Ann', 10, '7', '2024-01-05'), (2, 'ann', 20, '08', '2024-02-05'), (3, 'Bob', NULL, 'x', NULL);
CREATE VIEW large AS SELECT id, who, amount FROM sale WHERE amount >= 15;
SELECT * FROM large;
CREATE VIEW large AS SELECT 1;
CREATE VIEW totals (person, total) AS SELECT LOWER(who), SUM(amount) FROM sale GROUP BY LOWER(who);
SELECT * FROM totals ORDER BY total;
CREATE VIEW wrong_count (a, b) AS SELECT 1;
CREATE VIEW of_nothing AS SELECT * FROM missing;
CREATE VIEW meanings AS SELECT id, id / 2 AS half, CONCAT(who, '-', id) AS label, IFNULL(amount, 0) AS amount, IF(id > 1, 'y', 'n') AS later, DATE_FORMAT(day, '%m/%Y') AS month FROM sale;
SELECT * FROM meanings ORDER BY id;
SELECT ID, Label FROM meanings WHERE later = 'Y' ORDER BY 1;
CREATE VIEW coerced AS SELECT ID, (amount > 15) + 1 AS grade FROM sale WHERE code = 8 OR who = 'BOB';
SELECT * FROM coerced ORDER BY 1;
CREATE VIEW unnamed AS SELECT COUNT(*), MAX(id) + 1 FROM sale;
SELECT * FROM unnamed;
CREATE VIEW names AS SELECT GROUP_CONCAT(who ORDER BY id SEPARATOR '/') AS everyone FROM sale WHERE id;
SELECT * FROM names;
CREATE OR REPLACE VIEW large AS SELECT id, amount FROM sale WHERE amount >= 10;
SELECT * FROM large ORDER BY id;
ALTER VIEW large AS SELECT id, who, amount FROM sale WHERE amount >= 10 WITH CHECK OPTION;
UPDATE large SET amount = amount + 1 WHERE id = 1;
-- mysql: error 1369 HY000
UPDATE large SET amount = 1;
INSERT INTO large VALUES (4, 'Cy', 40);
DELETE FROM large WHERE id = 2;
UPDATE totals SET total = 0;
SELECT id, amount FROM sale ORDER BY id;
CREATE ALGORITHM = MERGE DEFINER = CURRENT_USER SQL SECURITY INVOKER VIEW stacked AS SELECT who FROM large;
SELECT * FROM stacked ORDER BY who;
DROP VIEW stacked, unnamed;
DROP VIEW IF EXISTS stacked;
-- mysql: error 1051 42S02
DROP VIEW stacked;
-- mysql: error 1347 HY000
DROP VIEW sale;
ALTER TABLE sale MODIFY who VARCHAR(40);
DROP TABLE sale;
