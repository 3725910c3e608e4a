-- Shown definitions mean what was defined, and bounds hold at each level of partitions.
CREATE TABLE coins (code char(3) DEFAULT 'CHF', flags bit(3) DEFAULT '101');
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'coins'::regclass ORDER BY adnum;
SELECT format_type(t, -1), format_type(t, NULL) FROM unnest('{1042,1014,1560}'::oid[]) t;
CREATE TABLE logins (name text CHECK (normalize(name, NFKC) = name));
SELECT pg_get_constraintdef(oid) ~ 'NFKC' FROM pg_constraint WHERE conrelid = 'logins'::regclass;
CREATE FUNCTION finds_none() RETURNS bool LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN SELECT * INTO r FROM coins; IF r IS NULL THEN RETURN true; END IF; RETURN false; END $$;
SELECT finds_none();
CREATE TABLE top (a int, b int) PARTITION BY LIST (a);
CREATE TABLE middle PARTITION OF top FOR VALUES IN (1) PARTITION BY LIST (b);
CREATE TABLE low PARTITION OF middle FOR VALUES IN (1);
CREATE TABLE rest PARTITION OF middle DEFAULT;
INSERT INTO middle VALUES (1, 1);
UPDATE middle SET b = 2;
DO $$ BEGIN INSERT INTO middle VALUES (2, 1); EXCEPTION WHEN check_violation THEN NULL; END $$;
DO $$ BEGIN UPDATE middle SET a = 2; EXCEPTION WHEN check_violation THEN NULL; END $$;
SELECT tableoid::regclass, * FROM top;
