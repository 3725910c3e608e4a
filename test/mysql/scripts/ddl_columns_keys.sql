-- ON UPDATE belongs to the column, whatever it is called.
CREATE TABLE stamps (id INT PRIMARY KEY, n INT, ts TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP);
INSERT INTO stamps (id, n) VALUES (1, 0), (2, 0), (3, 0), (4, 0);
ALTER TABLE stamps RENAME COLUMN ts TO ts2;
UPDATE stamps SET n = 1 WHERE id = 1;
ALTER TABLE stamps ADD ts DATETIME NULL ON UPDATE CURRENT_TIMESTAMP;
UPDATE stamps SET n = 1 WHERE id = 2;
CREATE TABLE copied LIKE stamps;
INSERT INTO copied (id, n) VALUES (1, 0);
UPDATE copied SET n = 1;
SELECT ts IS NULL, ts2 IS NULL FROM copied;
ALTER TABLE stamps CHANGE ts2 ts3 TIMESTAMP NULL;
UPDATE stamps SET n = 1 WHERE id = 3;
SELECT id, ts IS NULL, ts3 IS NULL FROM stamps ORDER BY id;
ALTER TABLE stamps DROP COLUMN ts;
UPDATE stamps SET n = 1 WHERE id = 4;
SELECT id, n, ts3 IS NULL FROM stamps ORDER BY id;

-- A primary key whose texts ignore case
CREATE TABLE codes (code INT PRIMARY KEY, part VARCHAR(5) NOT NULL, n INT, KEY by_both (n DESC, part));
INSERT INTO codes VALUES (1, 'a', 1), (2, 'b', 2);
ALTER TABLE codes MODIFY code VARCHAR(9);
INSERT INTO codes VALUES ('Ab', 'c', 3);
INSERT INTO codes VALUES ('aB', 'd', 4);
INSERT INTO codes VALUES (NULL, 'd', 4);
ALTER TABLE codes ADD PRIMARY KEY (n);
ALTER TABLE codes DROP PRIMARY KEY, ADD PRIMARY KEY (part, code);
ALTER TABLE codes DROP PRIMARY KEY;
ALTER TABLE codes DROP PRIMARY KEY;
ALTER TABLE codes DROP COLUMN part;
SELECT * FROM codes ORDER BY n;
SELECT index_name, column_name FROM information_schema.statistics WHERE table_name = 'codes' AND table_schema = DATABASE();

-- Numbers go on behind the values that are there.
ALTER TABLE codes MODIFY n INT NOT NULL AUTO_INCREMENT;
INSERT INTO codes (code) VALUES ('e');
ALTER TABLE codes AUTO_INCREMENT = 2;
INSERT INTO codes (code) VALUES ('f');
ALTER TABLE codes AUTO_INCREMENT = 50;
INSERT INTO codes (code) VALUES ('g');
ALTER TABLE codes CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
SELECT * FROM codes WHERE code <> 'E' ORDER BY n;
