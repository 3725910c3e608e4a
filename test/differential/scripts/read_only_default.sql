-- A single statement is read-only by default too, also behind a handler.
CREATE TABLE kept (n int);
SET default_transaction_read_only = on;
SELECT current_setting('transaction_read_only');
DO $$ BEGIN BEGIN PERFORM 1 / 0; EXCEPTION WHEN OTHERS THEN NULL; END; INSERT INTO kept VALUES (1); END $$;
RESET default_transaction_read_only;
SELECT count(*), current_setting('transaction_read_only') FROM kept;
