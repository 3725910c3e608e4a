-- Every way to change a referenced key reaches the tables that refer to it, however far away.
CREATE TABLE top (id int PRIMARY KEY, code int UNIQUE, note int, twice int GENERATED ALWAYS AS (note * 2) STORED UNIQUE);
CREATE TABLE middle (id int PRIMARY KEY REFERENCES top ON UPDATE CASCADE ON DELETE CASCADE, code int UNIQUE REFERENCES top (code) ON UPDATE SET NULL);
CREATE TABLE bottom (id int REFERENCES middle ON UPDATE CASCADE ON DELETE CASCADE, code int REFERENCES middle (code) ON UPDATE CASCADE);
CREATE TABLE doubled (twice int REFERENCES top (twice));
INSERT INTO top SELECT i, i, i FROM generate_series(1, 9) i;
INSERT INTO middle SELECT i, i FROM generate_series(1, 9) i;
INSERT INTO bottom SELECT i, i FROM generate_series(1, 5) i;
INSERT INTO bottom SELECT i FROM generate_series(6, 9) i;
INSERT INTO doubled VALUES (2);
UPDATE top SET note = 100 WHERE id = 1;
UPDATE top SET id = 11 WHERE id = 1;
UPDATE top SET code = 12 WHERE id = 2;
INSERT INTO top VALUES (3) ON CONFLICT (id) DO UPDATE SET id = 13;
MERGE INTO top USING (VALUES (4), (6)) v (n) ON id = n WHEN MATCHED AND n = 4 THEN UPDATE SET id = 14 WHEN MATCHED THEN DELETE;
WITH added AS (INSERT INTO top VALUES (20)) DELETE FROM top WHERE id = 7;
CREATE VIEW top_view AS SELECT id AS number FROM top;
UPDATE top_view SET number = 18 WHERE number = 8;
SELECT * FROM bottom ORDER BY id;
-- A trigger changes a key that the statement does not name.
ALTER TABLE middle ADD note int;
INSERT INTO top VALUES (19);
CREATE FUNCTION shift() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.id := NEW.id + 10; RETURN NEW; END';
CREATE TRIGGER shift BEFORE UPDATE ON middle FOR EACH ROW EXECUTE FUNCTION shift();
UPDATE middle SET note = 1 WHERE id = 9;
SELECT * FROM bottom ORDER BY id;
