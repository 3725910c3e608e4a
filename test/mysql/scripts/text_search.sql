-- MATCH ... AGAINST. Ranks are each server's own, so only the rows are compared.
CREATE TABLE article (id INT PRIMARY KEY, title VARCHAR(50), body TEXT, FULLTEXT KEY words (title, body));
INSERT INTO article VALUES (1, 'Baking bread', 'Flour water salt and patience'), (2, 'Sourdough', 'Bread without bought yeast'), (3, 'Bicycle repair', 'Patching tubes with patience'), (4, 'Salt marshes', NULL), (5, 'Yeast', 'Bakers and brewers share it');
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('bread');
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('SALT yeast' IN NATURAL LANGUAGE MODE);
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('submarine');
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('+bread +yeast' IN BOOLEAN MODE);
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('+patience -bread' IN BOOLEAN MODE);
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('bak*' IN BOOLEAN MODE);
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('"bought yeast"' IN BOOLEAN MODE);
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('+salt +(flour tubes)' IN BOOLEAN MODE);
SELECT id, MATCH (title, body) AGAINST ('bread') > 0 AS hit FROM article ORDER BY id;
SELECT id FROM article WHERE MATCH (body) AGAINST ('bread');
CREATE FULLTEXT INDEX titles ON article (title);
SELECT id FROM article WHERE MATCH (title) AGAINST ('bread');
UPDATE article SET title = 'Bread again' WHERE id = 3;
SELECT COUNT(*) FROM article WHERE MATCH (title) AGAINST ('bread');
