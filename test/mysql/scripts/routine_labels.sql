-- Variables, parameters and results of ENUM and SET are texts, and among numbers their numbers.
CREATE TABLE kept (id INT PRIMARY KEY, e ENUM('5','7','it''s'), s SET('5','7','x'), n INT, d DOUBLE);
INSERT INTO kept VALUES (1, '7', '7', 0, 0), (2, '5', '5,x', 0, 0);
DELIMITER //
CREATE PROCEDURE sums(e ENUM('5','7','it''s','a\\b'), s SET('5','7','x')) SELECT e, s, e + 0 a, s + 0 b, -e c, s & 6 d, e | 8 f//
CREATE PROCEDURE casts(e ENUM('5','7'), s SET('5','7')) SELECT CAST(e AS SIGNED) a, CAST(s AS UNSIGNED) b, CAST(e AS DECIMAL(3,1)) c, ELT(e, 'x', 'y') d//
CREATE PROCEDURE compares(e ENUM('5','7'), s SET('5','7')) SELECT e = 2 a, e = 7 b, e = '7' c, s = 2 d, e IN (1, 2) f, e BETWEEN 1 AND 2 g, CASE e WHEN 2 THEN 'y' ELSE 'n' END h//
CREATE PROCEDURE texts(e ENUM('5','7'), s SET('5','7')) SELECT CONCAT(e) + 0 a, CAST(e AS CHAR) + 0 b, LOWER(s) + 0 c, CAST(s AS CHAR) + 0 d, LENGTH(e) f//
CREATE PROCEDURE chooses(e ENUM('5','7')) SELECT COALESCE(e) + 0 a, IFNULL(e, 0) + 0 b//
CREATE PROCEDURE over_rows(e ENUM('5','7')) SELECT SUM(e) a, MAX(e) + 0 b FROM kept//
CREATE PROCEDURE derived(e ENUM('5','7')) SELECT v + 0 a FROM (SELECT e AS v) t//
CREATE PROCEDURE truth(e ENUM('0','b'), s SET('a')) BEGIN DECLARE t TEXT DEFAULT ''; IF e THEN SET t = 'e'; END IF; WHILE s DO SET t = CONCAT(t, 's'), s = ''; END WHILE; SELECT t, NOT e a; END//
CREATE PROCEDURE assigns(e ENUM('5','7'), s SET('5','7')) BEGIN DECLARE a INT DEFAULT e; DECLARE b, c, d INT; SET b = s; SELECT e, s INTO c, d; SET @v = e; SELECT a, b, c, d, @v + 0 f; END//
CREATE PROCEDURE steps() BEGIN DECLARE e, f ENUM('low','mid','high') DEFAULT 'low'; DECLARE s SET('a','b','c') DEFAULT 'a'; SET f = f + 2, e = e + 1, s = s | 4; SELECT e, f, s; END//
CREATE PROCEDURE stores(v ENUM('5','7'), w SET('5','7')) UPDATE kept SET n = v, d = w WHERE id = 1//
CREATE PROCEDURE loads() BEGIN DECLARE a, b INT; SELECT e, s INTO a, b FROM kept WHERE id = 1; SELECT a, b; END//
CREATE PROCEDURE fetches(v ENUM('5','7')) BEGIN DECLARE a, b, c INT; DECLARE k CURSOR FOR SELECT e, s, v FROM kept WHERE id = 1; OPEN k; FETCH k INTO a, b, c; SELECT a, b, c; END//
CREATE PROCEDURE gives(OUT e ENUM('5','7')) SET e = '7'//
CREATE PROCEDURE takes() BEGIN DECLARE n INT; CALL gives(n); SELECT n; END//
CREATE FUNCTION label(t TEXT) RETURNS ENUM('7','5') DETERMINISTIC RETURN t//
CREATE FUNCTION members(t TEXT) RETURNS SET('7','5') DETERMINISTIC RETURN t//
CREATE FUNCTION place(e ENUM('5','7')) RETURNS INT DETERMINISTIC RETURN e//
CREATE FUNCTION same(n INT) RETURNS INT DETERMINISTIC RETURN n//
CREATE FUNCTION digit(e ENUM('0','1')) RETURNS TEXT DETERMINISTIC RETURN e//
CREATE PROCEDURE passes(e ENUM('5','7')) SELECT same(e) a//
CREATE PROCEDURE of_result() BEGIN DECLARE n INT; SET n = label('5'); SELECT n; END//
DELIMITER ;
CALL sums('7', '7,x');
CALL sums('it''s', '');
CALL sums('a\\b', 7);
CALL sums(NULL, NULL);
CALL casts('7', '7');
CALL compares('7', '7');
CALL texts('7', '7');
CALL chooses('7');
CALL over_rows('7');
CALL derived('7');
CALL truth('0', 'a');
CALL assigns('7', '7');
CALL steps();
CALL stores('7', '7');
SELECT n, d FROM kept WHERE id = 1;
CALL loads();
CALL fetches('7');
CALL takes();
SELECT label('5') + 0, members('5') + 0, label('5') = 2;
-- mysql: (1) (2)
SELECT id FROM kept ORDER BY label(e);
SELECT place('7');
SELECT same(label('5'));
SELECT same(e), same(s) FROM kept WHERE id = 1;
SELECT digit(1), digit('1');
CALL passes('7');
CALL of_result();
UPDATE kept SET n = s, d = e WHERE id = 1;
SELECT n, d FROM kept WHERE id = 1;
SELECT CAST(s AS CHAR) + 0, CONCAT(s) + 0, CAST(e AS CHAR) + 0 FROM kept WHERE id = 1;
CREATE VIEW labelled AS SELECT label('5') AS v, label('5') + 0 AS n;
SELECT v + 0e0, n FROM labelled;
CREATE TRIGGER numbered BEFORE INSERT ON kept FOR EACH ROW SET NEW.n = NEW.s, NEW.d = NEW.e + 10 * NEW.s;
INSERT INTO kept VALUES (3, '7', '7', 0, 0);
SELECT n, d FROM kept WHERE id = 3;
CREATE TRIGGER renumbered BEFORE UPDATE ON kept FOR EACH ROW SET NEW.s = OLD.s | 5, NEW.n = LENGTH(NEW.s);
UPDATE kept SET d = 0 WHERE id = 3;
SELECT s, n FROM kept WHERE id = 3;
SELECT BIT_OR(members(e)), CAST(label('5') AS SIGNED) FROM kept;
ALTER TABLE kept MODIFY s INT, MODIFY e INT;
CALL loads();
DELIMITER //
CREATE PROCEDURE copies(v ENUM('z','a')) BEGIN CREATE TABLE copied AS SELECT v AS c; SELECT c FROM copied; END//
DELIMITER ;
CALL copies('z');
INSERT INTO copied VALUES ('a');
-- mysql: (a) (z)
SELECT c FROM copied ORDER BY c;
SET sql_mode = '';
CREATE PROCEDURE unlabelled(e ENUM('5','7')) SELECT e + 0 a;
CALL unlabelled('none');
