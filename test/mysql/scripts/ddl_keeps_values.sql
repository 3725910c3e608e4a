-- Changes of columns keep bytes and counters.
CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY, raw BLOB, words TEXT);
INSERT INTO notes (raw, words) VALUES ('grüße', 'a\\b'), ('x', 'y');
DELETE FROM notes WHERE id = 2;
ALTER TABLE notes MODIFY raw TEXT, MODIFY words BLOB, MODIFY id BIGINT AUTO_INCREMENT;
INSERT INTO notes (raw) VALUES ('0');
SELECT id, raw, HEX(words) FROM notes ORDER BY id;
UPDATE notes SET words = NULL WHERE raw = 0;
SELECT id, HEX(words) FROM notes ORDER BY id;
