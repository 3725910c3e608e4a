-- A scan takes rows with consecutive keys from the row cache, and the others from the store.
CREATE TABLE hot (id int PRIMARY KEY, n int);
INSERT INTO hot SELECT i, 0 FROM generate_series(-3, 600) i;
DO $$ BEGIN FOR round IN 1..4 LOOP FOR i IN -3..530 LOOP CONTINUE WHEN i % 97 = 50; UPDATE hot SET n = n + i WHERE id = i; END LOOP; COMMIT; END LOOP; END $$;
DELETE FROM hot WHERE id IN (20, 511);
SELECT a, b, (SELECT (count(*), sum(n), max(id))::text FROM hot WHERE id >= a AND id < b), (SELECT sum(n) FROM hot WHERE id > a AND id <= b)
FROM unnest('{-9, -1, 19, 254, 500}'::int[]) a, unnest('{0, 21, 255, 256, 257, 512, 999}'::int[]) b ORDER BY a, b;
SELECT * FROM hot WHERE id BETWEEN 1 AND 3 OR id BETWEEN 5 AND 6 OR id BETWEEN 255 AND 256 ORDER BY id;
BEGIN;
DECLARE earlier CURSOR FOR SELECT * FROM hot WHERE id BETWEEN 17 AND 23 ORDER BY id;
UPDATE hot SET n = -1 WHERE id = 18;
DELETE FROM hot WHERE id = 22;
INSERT INTO hot VALUES (20, 0);
SELECT * FROM hot WHERE id BETWEEN 17 AND 23 ORDER BY id;
FETCH ALL FROM earlier;
COMMIT;
SELECT * FROM hot WHERE id BETWEEN 17 AND 23 ORDER BY id;
