-- MERGE into views, and OLD and NEW in their RETURNING.
CREATE TABLE item (id int PRIMARY KEY, shop int DEFAULT 1, amount int, secret text DEFAULT 's');
INSERT INTO item VALUES (1, 1, 10), (2, 1, 20), (3, 2, 30), (4, 1, 40);
CREATE VIEW mine AS SELECT amount AS n, id, amount * 2 AS twice, 7 AS seven FROM item WHERE shop = 1;
MERGE INTO mine m USING (VALUES (1, 5), (2, 0), (5, 50)) s (id, n) ON m.id = s.id
  WHEN MATCHED AND s.n = 0 THEN DELETE
  WHEN MATCHED AND twice = 20 THEN UPDATE SET n = twice + s.n
  WHEN NOT MATCHED THEN INSERT VALUES (s.n, s.id)
  RETURNING merge_action(), m.*, old.twice, new.twice, old.seven, new.seven;
SELECT * FROM item;
-- A row that the view hides neither matches nor is deleted.
MERGE INTO mine m USING (VALUES (3)) s (id) ON m.id = s.id WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (id) VALUES (s.id);
MERGE INTO mine m USING (VALUES (50), (100)) s (t) ON twice = t WHEN NOT MATCHED BY SOURCE THEN DELETE RETURNING m.id;
SELECT * FROM item;
MERGE INTO mine USING (SELECT) s ON true WHEN MATCHED THEN UPDATE SET twice = 1;
MERGE INTO mine USING (SELECT) s ON secret = 's' WHEN MATCHED THEN DELETE;
MERGE INTO mine USING (VALUES (1), (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET n = 1;
MERGE INTO mine USING (SELECT) s ON true WHEN MATCHED THEN DO NOTHING;
UPDATE mine SET n = n + 1 RETURNING old.*, new.*, twice;
INSERT INTO mine (id, n) VALUES (1, 1), (8, 8) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING old.*, new.*;
DELETE FROM mine WHERE id = 8 RETURNING old.twice, new.twice, new.seven, old::text;
UPDATE mine SET n = 1 RETURNING old.secret;

CREATE VIEW small WITH (security_barrier) AS SELECT * FROM mine WHERE twice < (SELECT 100) WITH CHECK OPTION;
ALTER VIEW small ALTER n SET DEFAULT 3;
MERGE INTO small USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET n = 50;
MERGE INTO small USING (VALUES (9)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT (id, n) VALUES (k, 50);
MERGE INTO small USING (VALUES (1), (9)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET n = 49 WHEN NOT MATCHED THEN INSERT (id) VALUES (k);
SELECT * FROM item;

CREATE VIEW totals AS SELECT shop, sum(amount)::int AS total FROM item GROUP BY shop;
MERGE INTO totals USING (SELECT) s ON true WHEN MATCHED THEN DELETE;
CREATE TABLE seen (what text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO seen VALUES (concat(tg_op, old, new));
  RETURN CASE WHEN tg_op = 'DELETE' THEN old WHEN new.shop <> 4 THEN new END;
END $$;
CREATE TRIGGER note INSTEAD OF INSERT OR UPDATE OR DELETE ON totals FOR EACH ROW EXECUTE FUNCTION note();
MERGE INTO totals USING generate_series(1, 4) k ON shop = k
  WHEN MATCHED AND k = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET total = total + k WHEN NOT MATCHED THEN INSERT VALUES (k, 0)
  RETURNING merge_action(), k, old.total, new.total;
MERGE INTO totals USING (VALUES (2), (5)) s (k) ON shop = k WHEN NOT MATCHED BY SOURCE THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (k);
SELECT * FROM seen;
CREATE TRIGGER note INSTEAD OF DELETE ON small FOR EACH ROW EXECUTE FUNCTION note();
MERGE INTO small USING (SELECT) s ON true WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT DEFAULT VALUES;

-- Each action needs its right on the view, and none on the table.
CREATE ROLE merges_views;
DO $$ BEGIN EXECUTE format('GRANT USAGE ON SCHEMA %I TO merges_views', current_schema); END $$;
GRANT SELECT (id), UPDATE (n), INSERT (id) ON mine TO merges_views;
CREATE VIEW as_caller WITH (security_invoker) AS SELECT * FROM item;
GRANT ALL ON as_caller TO merges_views;
SET ROLE merges_views;
MERGE INTO mine USING (VALUES (1), (20)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET n = 0 WHEN NOT MATCHED THEN INSERT (id) VALUES (k);
MERGE INTO mine USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN DELETE;
MERGE INTO mine USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET id = 0;
MERGE INTO mine USING (VALUES (1)) s (k) ON twice = k WHEN MATCHED THEN UPDATE SET n = 0;
MERGE INTO mine USING (VALUES (1)) s (k) ON id = k WHEN MATCHED THEN UPDATE SET n = 0 RETURNING old.twice;
MERGE INTO mine USING (VALUES (21)) s (k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, k);
MERGE INTO as_caller USING (SELECT) s ON true WHEN MATCHED THEN DELETE;
MERGE INTO totals USING (SELECT) s ON true WHEN MATCHED THEN DELETE;
UPDATE mine SET n = 0 RETURNING old.n;
RESET ROLE;
GRANT INSERT (id) ON item TO merges_views;
SET ROLE merges_views;
MERGE INTO item USING (SELECT) s ON false WHEN NOT MATCHED THEN INSERT VALUES (30, 1);
RESET ROLE;
GRANT ALL ON item TO merges_views;
ALTER TABLE item ENABLE ROW LEVEL SECURITY;
CREATE POLICY second ON item USING (shop = 2);
SET ROLE merges_views;
MERGE INTO as_caller USING (SELECT) s ON id > 0 WHEN MATCHED THEN UPDATE SET amount = -1 RETURNING id;
MERGE INTO as_caller USING (SELECT) s ON id > 0 WHEN MATCHED THEN UPDATE SET shop = 1;
RESET ROLE;
SELECT * FROM item;
DROP OWNED BY merges_views;
DROP ROLE merges_views;
