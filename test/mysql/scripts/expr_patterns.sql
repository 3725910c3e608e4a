-- LIKE and regular expressions.
SELECT 'abc' LIKE 'abc';
SELECT 'abc' LIKE 'ABC';
SELECT 'abc' LIKE 'a%';
SELECT 'abc' LIKE '%B%';
SELECT 'abc' LIKE 'a_c';
SELECT 'abc' LIKE 'a_';
SELECT '' LIKE '%';
SELECT '' LIKE '_';
SELECT 'a ' LIKE 'a';
SELECT 'äb' LIKE '_b';
SELECT 'é' LIKE 'e';
SELECT 'abc' NOT LIKE 'b%';
SELECT NULL LIKE '%';
SELECT 'a' LIKE NULL;
SELECT 'a%' LIKE 'a\%';
SELECT 'ab' LIKE 'a\%';
SELECT 'a_' LIKE 'a\_';
SELECT 'a\\b' LIKE 'a\\\\b';
SELECT 'a%' LIKE 'a|%' ESCAPE '|';
SELECT 'a|' LIKE 'a||' ESCAPE '|';
SELECT 'a_' LIKE 'a!_' ESCAPE '!';
SELECT 'a\nb' LIKE 'a_b';
SELECT 'a.c' LIKE 'a.c';
SELECT 123 LIKE '1%';
SELECT 1.50 LIKE '%0';
SELECT 10 LIKE 10;
SELECT DATE '2024-01-02' LIKE '2024-01%';
SELECT 'abc' LIKE BINARY 'ABC';
SELECT 'abc' LIKE BINARY 'a%';
SELECT 'abc' COLLATE utf8mb4_bin LIKE 'A%';
SELECT 'abc' LIKE CONCAT('%', 'B', '%');
SELECT 0xFF41 LIKE '_A';
SELECT CAST('ä' AS BINARY) LIKE '__';
SELECT 'a' LIKE 'a' ESCAPE 'xy';
SELECT 'a\\' LIKE 'a\\';
SELECT 'abc' REGEXP 'b';
SELECT 'abc' REGEXP '^b';
SELECT 'abc' RLIKE 'C$';
SELECT 'abc' NOT REGEXP '[0-9]';
SELECT 'a1' REGEXP '^[[:alpha:]][[:digit:]]$';
SELECT 'a1' REGEXP '\\d';
SELECT 'a b' REGEXP 'a\\sb';
SELECT 'a word' REGEXP '\\bword\\b';
SELECT 'sword' REGEXP '\\bword';
SELECT 'aaa' REGEXP '^a{2,3}$';
SELECT 'cat' REGEXP 'dog|cat';
SELECT 'abab' REGEXP '^(ab)\\1$';
SELECT 'a.c' REGEXP 'a\\.c';
SELECT 'Ä' REGEXP 'ä';
SELECT 'ab' REGEXP 'a(?=b)';
SELECT 'a\nb' REGEXP 'a.b';
SELECT NULL REGEXP 'a';
SELECT 'a' REGEXP NULL;
SELECT 123 REGEXP '^[0-9]+$';
SELECT 'abc' COLLATE utf8mb4_bin REGEXP 'B';
SELECT 'ABC' REGEXP '(?i)abc';
-- mysql: error 3691 HY000
SELECT 'a' REGEXP '(';
SELECT REGEXP_REPLACE('a1b22', '[0-9]+', '#');
SELECT REGEXP_REPLACE('abc', 'x', 'y');
SELECT REGEXP_REPLACE('aAa', 'a', '');
SELECT REGEXP_REPLACE('  a  b', ' +', ' ');
SELECT REGEXP_REPLACE(NULL, 'a', 'b');
-- mysql: (ba)
SELECT REGEXP_REPLACE('ab', '(a)(b)', '$2$1');
-- mysql: (a X a)
SELECT REGEXP_REPLACE('a a a', 'a', 'X', 1, 2);
-- mysql: (a X X)
SELECT REGEXP_REPLACE('a a a', 'a', 'X', 2);
-- mysql: (XA)
SELECT REGEXP_REPLACE('aA', 'a', 'X', 1, 0, 'c');
SELECT REGEXP_SUBSTR('ab12cd345', '[0-9]+');
SELECT REGEXP_SUBSTR('äöü', 'ö.');
-- mysql: (NULL)
SELECT REGEXP_SUBSTR('abc', 'x');
-- mysql: (345)
SELECT REGEXP_SUBSTR('ab12cd345', '[0-9]+', 1, 2);
-- mysql: (2)
SELECT REGEXP_SUBSTR('ab12cd345', '[0-9]+', 4);
SELECT REGEXP_INSTR('äb1', '[0-9]');
SELECT REGEXP_INSTR('abc', 'x');
-- mysql: (9)
SELECT REGEXP_INSTR('dog cat dog', 'dog', 2);
-- mysql: (7)
SELECT REGEXP_INSTR('aa bbb', '[a-z]+', 1, 2, 1);
-- mysql: error 3686 HY000
SELECT REGEXP_INSTR('a', 'a', 5);
-- mysql: (1)
SELECT REGEXP_LIKE('abc', 'B');
-- mysql: (0)
SELECT REGEXP_LIKE('abc', 'B', 'c');
-- mysql: (1)
SELECT REGEXP_LIKE('a\nb', '^b', 'm');
-- mysql: (1)
SELECT REGEXP_LIKE('a\nb', 'a.b', 'n');
-- mysql: (1)
SELECT REGEXP_LIKE('abc' COLLATE utf8mb4_bin, 'B', 'i');
CREATE TABLE w (id INT PRIMARY KEY, s VARCHAR(20), exact VARCHAR(20) COLLATE utf8mb4_bin, raw VARBINARY(20), KEY (s));
INSERT INTO w VALUES (1, 'Apple', 'Apple', 'Apple'), (2, 'apricot', 'apricot', 'apricot'), (3, '100%', '100%', '100%'), (4, 'Äpfel', 'Äpfel', 'Äpfel'), (5, NULL, NULL, NULL);
SELECT id FROM w WHERE s LIKE 'ap%';
SELECT id FROM w WHERE s NOT LIKE '%p%';
SELECT id FROM w WHERE s LIKE BINARY 'ap%';
SELECT id FROM w WHERE exact LIKE 'A%';
SELECT id FROM w WHERE raw LIKE 'a%';
SELECT id FROM w WHERE raw NOT LIKE '%`%' ESCAPE '`';
SELECT id FROM w WHERE s LIKE '%\%';
SELECT id FROM w WHERE 'APPLE pie' LIKE CONCAT(s, '%');
SELECT id FROM w WHERE id LIKE '1%';
SELECT id FROM w WHERE s REGEXP '^ap';
SELECT id FROM w WHERE exact REGEXP '^ap';
SELECT id FROM w WHERE raw REGEXP '^A';
SELECT id, LOCATE('a', exact), LOCATE('P', s), INSTR(raw, 'p'), FIND_IN_SET(exact, 'apple,Apple') FROM w;
