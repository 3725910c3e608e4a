-- OLD and NEW in RETURNING, and what MERGE has gained.
CREATE TABLE t (id int PRIMARY KEY, n int);
INSERT INTO t VALUES (1, 10), (2, 20) RETURNING old.id, new.*, old, new;
INSERT INTO t VALUES (2, 21), (3, 30) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING old.n, new.n;
UPDATE t SET n = n + 1 WHERE id = 1 RETURNING old.n, new.n, n;
UPDATE t SET n = n * 2 RETURNING WITH (OLD AS o, NEW AS w) w.n - o.n;
DELETE FROM t WHERE id = 3 RETURNING old.*, new.*;
MERGE INTO t USING (VALUES (2, 5), (4, 6)) s(id, n) ON t.id = s.id WHEN MATCHED THEN UPDATE SET n = s.n WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.n) WHEN NOT MATCHED BY SOURCE THEN DELETE RETURNING merge_action(), t.*, s.n, old.n, new.n;
WITH m AS (MERGE INTO t USING (VALUES (2)) s(id) ON t.id = s.id WHEN MATCHED THEN DELETE RETURNING *) SELECT count(*) FROM m;
TABLE t;
