-- Procedures: parameters, blocks, loops, result sets.
CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(10), v INT);
INSERT INTO t (name, v) VALUES ('a', 10), ('b', 20), ('c', NULL);
CREATE PROCEDURE one() SELECT 1 AS one;
CALL one();
CALL one;
CALL ONE();
CALL routine_procedures.one();
CALL one(1);
CALL missing();
CREATE PROCEDURE one() SELECT 2;
CREATE PROCEDURE IF NOT EXISTS one() SELECT 2;
DELIMITER //
CREATE PROCEDURE nothing() BEGIN END//
CREATE PROCEDURE sets(IN low INT) BEGIN SELECT name FROM t WHERE v >= low ORDER BY id; SELECT COUNT(*) AS n, low FROM t; END//
CREATE PROCEDURE modes(IN a INT, OUT b INT, INOUT c INT) BEGIN SET a = a + 1; SET c = c + a + IFNULL(b, 100); SET b = a * 2; END//
CREATE PROCEDURE add_row(new_name VARCHAR(10), OUT new_id INT) MODIFIES SQL DATA BEGIN INSERT INTO t (name) VALUES (new_name); SET new_id = LAST_INSERT_ID(); END//
CREATE PROCEDURE grade(n INT) BEGIN IF n < 0 THEN SELECT 'negative' AS g; ELSEIF n = 0 THEN SELECT 'zero' AS g; ELSEIF n THEN SELECT 'positive' AS g; ELSE SELECT 'unknown' AS g; END IF; END//
CREATE PROCEDURE pick(s VARCHAR(5)) BEGIN CASE s WHEN 'a' THEN SELECT 1 AS r; WHEN 'b' THEN SELECT 2 AS r; END CASE; END//
CREATE PROCEDURE searched(n INT) BEGIN CASE WHEN n > 10 THEN SET @r = 'big'; ELSE SET @r = 'small'; END CASE; END//
CREATE PROCEDURE loops(n INT)
BEGIN
  DECLARE i, total INT DEFAULT 0;
  DECLARE trace VARCHAR(100) DEFAULT '';
  WHILE i < n DO SET i = i + 1, total = total + i; END WHILE;
  REPEAT SET i = i - 1; SET trace = CONCAT(trace, i); UNTIL i <= 0 END REPEAT;
  odd: LOOP
    SET i = i + 1;
    IF i > n THEN LEAVE odd; END IF;
    IF i % 2 = 0 THEN ITERATE odd; END IF;
    SET trace = CONCAT(trace, '.', i);
  END LOOP odd;
  SELECT total, trace;
END//
CREATE PROCEDURE scopes() BEGIN DECLARE x INT DEFAULT 1; BEGIN DECLARE x INT DEFAULT 2; DECLARE y INT DEFAULT x + 1; SELECT x, y; END; SELECT X AS outside; END//
CREATE PROCEDURE early(n INT) body: BEGIN IF n = 0 THEN LEAVE body; END IF; SELECT 'went on' AS r; END body//
CREATE PROCEDURE shadow(v INT) BEGIN SELECT v AS parameter, t.v AS col FROM t WHERE id = 1; UPDATE t SET v = v WHERE id = 3; END//
CREATE PROCEDURE fetch_one(k INT) BEGIN DECLARE s VARCHAR(10) DEFAULT 'unset'; DECLARE n INT; SELECT name, v INTO s, n FROM t WHERE id = k OR k IS NULL; SELECT s, n; END//
CREATE PROCEDURE typed() BEGIN DECLARE d DECIMAL(5,2) DEFAULT 1.005; DECLARE i INT DEFAULT '12'; DECLARE day DATE DEFAULT '2024-1-2'; DECLARE b BOOL DEFAULT TRUE; SET i = i / 5; SELECT d, i, day, b; END//
CREATE PROCEDURE narrow(n INT) BEGIN DECLARE small TINYINT; SET small = n; SELECT small; END//
CREATE PROCEDURE outer_call(OUT r INT) BEGIN DECLARE b, c INT DEFAULT 1; CALL modes(1, b, c); CALL one(); SET r = b + c; END//
CREATE PROCEDURE page(skip INT, n INT) SELECT id FROM t ORDER BY id LIMIT skip, n//
CREATE PROCEDURE dynamic(tab VARCHAR(20)) BEGIN SET @q = CONCAT('SELECT COUNT(*) AS n FROM ', tab); PREPARE s FROM @q; EXECUTE s; DEALLOCATE PREPARE s; END//
CREATE PROCEDURE scratch() BEGIN DROP TEMPORARY TABLE IF EXISTS tmp; CREATE TEMPORARY TABLE tmp (x INT); INSERT INTO tmp VALUES (1), (2); SELECT SUM(x) FROM tmp; END//
CREATE PROCEDURE transfer(keep BOOL) BEGIN START TRANSACTION; UPDATE t SET v = v + 1 WHERE id = 1; IF keep THEN COMMIT; ELSE ROLLBACK; END IF; END//
CREATE PROCEDURE halfway() BEGIN INSERT INTO t VALUES (50, 'kept', 0); INSERT INTO t VALUES (50, 'fails', 0); INSERT INTO t VALUES (51, 'never', 0); END//
CREATE PROCEDURE counted() BEGIN UPDATE t SET v = 7 WHERE id <= 2; SELECT ROW_COUNT() AS n; END//
CREATE PROCEDURE upsert(k INT, n INT) INSERT INTO t (id, v) VALUES (k, n) ON DUPLICATE KEY UPDATE v = v + n//
CREATE PROCEDURE of_missing() SELECT * FROM not_yet//
CREATE PROCEDURE again(n INT) BEGIN IF n > 0 THEN CALL again(n - 1); END IF; END//
CREATE PROCEDURE bad_label() BEGIN LEAVE nowhere; END//
CREATE PROCEDURE bad_variable() BEGIN DECLARE x INT; DECLARE x INT; END//
CREATE PROCEDURE bad_parameter(a INT, a INT) BEGIN END//
CREATE PROCEDURE bad_return() BEGIN RETURN 1; END//
CREATE PROCEDURE bad_into() BEGIN SELECT 1 INTO undeclared; END//
CREATE PROCEDURE bad_syntax() BEGIN SELECT 1 END//
CREATE PROCEDURE bad_end() a: BEGIN END b//
DELIMITER ;
CALL nothing();
CALL sets(15);
CALL sets('10');
CALL sets(NULL);
SET @a = 1, @b = 5, @c = 10;
CALL modes(@a, @b, @c);
SELECT @a, @b, @c;
CALL modes(1, 2, 3);
CALL add_row('d', @id);
SELECT @id, LAST_INSERT_ID();
CALL add_row('a name that is too long', @id);
CALL grade(-1);
CALL grade(0);
CALL grade((SELECT MAX(v) FROM t));
CALL grade(NULL);
CALL pick('B');
CALL pick('z');
CALL searched(11);
SELECT @r;
CALL loops(5);
CALL loops(0);
CALL scopes();
CALL early(0);
CALL early(1);
CALL shadow(99);
CALL fetch_one(3);
CALL fetch_one(77);
CALL fetch_one(NULL);
CALL typed();
CALL narrow(100);
CALL narrow(1000);
CALL outer_call(@r);
SELECT @r AS nested;
CALL page(1, 2);
CALL dynamic('t');
CALL dynamic('missing');
CALL scratch();
CALL scratch;
CALL transfer(TRUE);
CALL transfer(FALSE);
CALL halfway();
SELECT * FROM t ORDER BY id;
CALL counted();
CALL upsert(1, 5);
CALL upsert(60, 5);
BEGIN;
CALL upsert(61, 5);
ROLLBACK;
SELECT id, v FROM t ORDER BY id;
CALL of_missing();
CREATE TABLE not_yet (x INT);
CALL of_missing;
CALL again(0);
CALL again(2);
SET max_sp_recursion_depth = 5;
CALL again(3);
ALTER PROCEDURE one COMMENT 'the first';
DROP PROCEDURE one;
DROP PROCEDURE one;
DROP PROCEDURE IF EXISTS one;
-- Parameters, variables and results hold what their declared types hold.
DELIMITER //
CREATE PROCEDURE ranged(n TINYINT, u INT UNSIGNED, big BIGINT UNSIGNED, d DOUBLE(4,1)) SELECT n, u, big, d//
CREATE FUNCTION tiny(n INT) RETURNS TINYINT DETERMINISTIC RETURN n//
CREATE PROCEDURE count_to(n INT) BEGIN DECLARE i TINYINT UNSIGNED DEFAULT 0; WHILE i < n DO SET i = i + 1; END WHILE; SELECT i; END//
DELIMITER ;
CALL ranged(-128, 4294967295, 1, 1.26e0);
CALL ranged(128, 1, 1, 1);
CALL ranged(1, -1, 1, 1);
CALL ranged(1, 1, -1, 1);
SELECT tiny(127);
SELECT tiny(128);
CALL count_to(255);
CALL count_to(256);
CREATE TABLE stock (id INT PRIMARY KEY, n TINYINT, u INT UNSIGNED);
CREATE TRIGGER lessen BEFORE INSERT ON stock FOR EACH ROW SET NEW.u = NEW.n - 1;
INSERT INTO stock (id, n) VALUES (1, 100);
INSERT INTO stock (id, n) VALUES (2, 0);
UPDATE stock SET n = n + 100 WHERE id = 1;
SELECT * FROM stock;
DELIMITER //
CREATE PROCEDURE labelled(e ENUM('low','high'), s SET('a','b'), d DECIMAL(4,1) UNSIGNED) SELECT e, s, d//
CREATE FUNCTION grade(t TEXT) RETURNS ENUM('low','high') DETERMINISTIC RETURN t//
CREATE PROCEDURE nth(n INT) BEGIN DECLARE e, f ENUM('0','1') DEFAULT '1'; SET f = n; SELECT e, f; END//
CREATE PROCEDURE grow(t TEXT) BEGIN DECLARE s SET('a','b') DEFAULT 'b'; SET s = CONCAT(s, t); SELECT s; END//
CREATE PROCEDURE drain(n INT) BEGIN DECLARE d DOUBLE UNSIGNED DEFAULT 500; WHILE n > 0 DO SET d = d - 1, n = n - 1; END WHILE; SELECT d; END//
DELIMITER ;
CALL labelled('HIGH', 'B,a,b', 1.5);
CALL labelled(2, 3, 0);
CALL labelled(NULL, NULL, NULL);
CALL labelled('none', '', 1);
CALL labelled('low', 'c', 1);
CALL labelled('low', '', -1);
SELECT grade('LOW');
SELECT grade('none');
CALL nth(1);
CALL nth(3);
CALL grow(',a');
CALL grow(',c');
CALL drain(500);
CALL drain(501);
SET sql_mode = '';
CREATE PROCEDURE lenient(e ENUM('low','high'), s SET('a','b'), d DECIMAL(4,1) UNSIGNED) SELECT e, s, d;
CALL lenient('none', 'c,b', -1);
CREATE FUNCTION clamped(n INT) RETURNS TINYINT DETERMINISTIC RETURN n;
SELECT clamped(1000);
