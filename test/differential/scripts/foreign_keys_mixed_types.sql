-- The rows that refer to a key are found by an index of another type.
CREATE TABLE wide (id bigint PRIMARY KEY, small smallint UNIQUE, code varchar(9) UNIQUE);
CREATE TABLE narrow (id int REFERENCES wide ON DELETE CASCADE, small bigint REFERENCES wide (small) ON UPDATE CASCADE, code text REFERENCES wide (code));
CREATE INDEX ON narrow (id);
CREATE INDEX ON narrow (small);
CREATE INDEX ON narrow (code);
INSERT INTO wide VALUES (1, 1, 'a'), (-2147483648, 2, 'b'), (4294967297, 3, 'c'), (4, -4, 'd');
INSERT INTO narrow VALUES (1, NULL, NULL), (-2147483648, NULL, NULL), (NULL, -4, 'd');
DELETE FROM wide WHERE id = 4294967297;
SELECT * FROM narrow ORDER BY id;
DELETE FROM wide WHERE id < 0;
UPDATE wide SET small = 9 WHERE id = 4;
UPDATE wide SET code = 'e' WHERE id = 4;
UPDATE wide SET id = 7 WHERE id = 1;
SELECT * FROM narrow ORDER BY id;
-- A new key is assigned to the rows that follow it, with the checks of their type.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE followed (id bigint PRIMARY KEY, code text UNIQUE);
CREATE TABLE follower (id positive REFERENCES followed ON UPDATE CASCADE, code varchar(2) REFERENCES followed (code) ON UPDATE CASCADE);
INSERT INTO followed VALUES (1, 'a');
INSERT INTO follower VALUES (1, 'a');
UPDATE followed SET id = -1;
UPDATE followed SET id = 4294967297;
UPDATE followed SET code = 'long';
UPDATE followed SET id = 2, code = 'b';
SELECT * FROM follower;
