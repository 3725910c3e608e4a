-- ts_stat.
CREATE TABLE page (words tsvector);
INSERT INTO page VALUES ('cat:1A,4 dog:2B'), ('cat:3B fish'), (NULL), ('');
SELECT * FROM ts_stat('SELECT words FROM page') ORDER BY word;
SELECT * FROM ts_stat('SELECT words FROM page', 'ab') ORDER BY word;
SELECT * FROM ts_stat('SELECT words FROM page', 'D') ORDER BY word;
SELECT * FROM ts_stat('SELECT words FROM page WHERE false');
SELECT * FROM ts_stat('SELECT 1');
SELECT * FROM ts_stat(NULL);
