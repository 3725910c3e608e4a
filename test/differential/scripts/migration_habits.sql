-- What migrations do to save time.
CREATE TABLE post (id int PRIMARY KEY, title text, n int);
CREATE INDEX ON post (n);
INSERT INTO post VALUES (1, 'Hôtel', 1), (2, 'hotel', 2);
DO $$ BEGIN
  UPDATE pg_index SET indisready = false WHERE indrelid = 'post'::regclass;
  UPDATE post SET n = n + 10;
  UPDATE pg_index SET indisready = true WHERE indrelid = 'post'::regclass;
END $$;
REINDEX TABLE post;
SELECT id FROM post WHERE n = 12;
