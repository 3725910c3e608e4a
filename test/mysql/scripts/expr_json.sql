-- Functions of JSON. MariaDB keeps a document's text as it is, so these are written as MySQL shows them.
SELECT JSON_OBJECT();
SELECT JSON_OBJECT('a', 1, 'b', 'x');
SELECT JSON_OBJECT('a', NULL);
SELECT JSON_OBJECT('a', TRUE, 'b', 1 > 2);
SELECT JSON_OBJECT('a', JSON_ARRAY(1, 2));
SELECT JSON_OBJECT('a', '[1]');
SELECT JSON_OBJECT(1, 2.50);
SELECT JSON_OBJECT('q"', 'a\nb\\');
SELECT JSON_OBJECT('d', DATE '2024-01-02');
-- mysql: ({"a": 3, "bb": 1})
SELECT JSON_OBJECT('bb', 1, 'a', 2, 'a', 3);
SELECT JSON_OBJECT('a');
-- mysql: error 3158 22032
SELECT JSON_OBJECT(NULL, 1);
SELECT JSON_ARRAY();
SELECT JSON_ARRAY(1, 'ä', NULL, TRUE, -1.5);
SELECT JSON_ARRAY(JSON_OBJECT(), JSON_ARRAY());
-- mysql: (["2024-01-02 03:04:05.000000"])
SELECT JSON_ARRAY(TIMESTAMP '2024-01-02 03:04:05');
-- mysql: ([2.0])
SELECT JSON_ARRAY(2e0);
SELECT JSON_QUOTE('a"b');
SELECT JSON_QUOTE('');
SELECT JSON_QUOTE(NULL);
SELECT JSON_UNQUOTE('"a\\tb"');
SELECT JSON_UNQUOTE('"\\u00e4"');
SELECT JSON_UNQUOTE('plain');
SELECT JSON_UNQUOTE('[1, 2]');
SELECT JSON_UNQUOTE(NULL);
SELECT JSON_EXTRACT('{"a": 1}', '$.a');
SELECT JSON_EXTRACT('{"a": "x"}', '$.a');
SELECT JSON_EXTRACT('{"a": null}', '$.a');
SELECT JSON_EXTRACT('{"a": 1}', '$.b');
SELECT JSON_EXTRACT('{"a": 1}', '$.A');
SELECT JSON_EXTRACT('{"a": 1}', '$');
SELECT JSON_EXTRACT('{"a": {"b": [5, 6]}}', '$.a.b[1]');
SELECT JSON_EXTRACT('{"a b": 1}', '$."a b"');
SELECT JSON_EXTRACT('[1, 2, 3]', '$[3]');
SELECT JSON_EXTRACT('[1, 2, 3]', '$[last]');
SELECT JSON_EXTRACT('[1, 2, 3]', '$[last-1]');
SELECT JSON_EXTRACT('[1, 2, 3, 4]', '$[1 to 2]');
SELECT JSON_EXTRACT('[1, 2]', '$[*]');
SELECT JSON_EXTRACT('[]', '$[*]');
SELECT JSON_EXTRACT('{"a": 1, "b": 2}', '$.*');
SELECT JSON_EXTRACT('[{"a": 1}, {"b": 2}, {"a": 3}]', '$[*].a');
SELECT JSON_EXTRACT('[{"a": 1}]', '$.a');
SELECT JSON_EXTRACT('{"a": {"x": 1}, "b": {"x": 2}}', '$**.x');
SELECT JSON_EXTRACT('[1, 2, 3]', '$[0]', '$[2]');
SELECT JSON_EXTRACT('[1]', '$[0]', '$[5]');
SELECT JSON_EXTRACT('5', '$[0]');
SELECT JSON_EXTRACT(NULL, '$');
SELECT JSON_EXTRACT('[1]', NULL);
SELECT JSON_EXTRACT('[1]', CONCAT('$[', 0, ']'));
-- mysql: error 3141 22032
SELECT JSON_EXTRACT('{bad', '$');
-- mysql: error 3143 42000
SELECT JSON_EXTRACT('[1]', 'a');
-- mysql: error 3143 42000
SELECT JSON_EXTRACT('[1]', '$[');
-- mysql: error 3143 42000
SELECT JSON_EXTRACT('[1]', '$.');
-- mysql: error 3143 42000
SELECT JSON_EXTRACT('[1]', '$**');
-- mysql: error 3146 22032
SELECT JSON_EXTRACT(1, '$');
SELECT JSON_EXTRACT('{"a": 5}', '$.a') + 1;
SELECT JSON_EXTRACT('{"a": 5}', '$.a') = 5;
SELECT JSON_EXTRACT('{"a": 10}', '$.a') > 9;
SELECT JSON_EXTRACT('{"a": "x"}', '$.a') = 'x';
-- mysql: (0)
SELECT JSON_EXTRACT('{"a": "5"}', '$.a') = 5;
SELECT JSON_EXTRACT('{"a": true}', '$.a') = TRUE;
SELECT JSON_EXTRACT('{"a": null}', '$.a') IS NULL;
SELECT CAST(JSON_EXTRACT('{"a": 1.5}', '$.a') AS DECIMAL(4,2));
-- mysql: (7)
SELECT CAST(JSON_EXTRACT('{"a": "7"}', '$.a') AS SIGNED);
SELECT CONCAT(JSON_EXTRACT('{"a": "x"}', '$.a'), '!');
SELECT JSON_UNQUOTE(JSON_EXTRACT('{"a": "x"}', '$.a'));
SELECT JSON_UNQUOTE(JSON_EXTRACT('{"a": null}', '$.a'));
-- mysql: (0)
SELECT JSON_UNQUOTE(JSON_EXTRACT('{"a": "x"}', '$.a')) = 'X';
SELECT JSON_VALUE('{"a": "x"}', '$.a');
SELECT JSON_VALUE('{"a": 1.5}', '$.a');
SELECT JSON_VALUE('{"a": 1}', '$.b');
-- mysql: (4.50)
SELECT JSON_VALUE('{"a": "4.5"}', '$.a' RETURNING DECIMAL(4,2));
-- mysql: (2024-01-02)
SELECT JSON_VALUE('{"a": "2024-01-02"}', '$.a' RETURNING DATE);
-- mysql: (7)
SELECT JSON_VALUE('{}', '$.a' RETURNING SIGNED DEFAULT 7 ON EMPTY);
SELECT JSON_VALID('{"a": 1}');
SELECT JSON_VALID('{a: 1}');
SELECT JSON_VALID('');
SELECT JSON_VALID('null');
SELECT JSON_VALID('[1,]');
SELECT JSON_VALID(NULL);
SELECT JSON_TYPE('{}');
SELECT JSON_TYPE('[]');
SELECT JSON_TYPE('"a"');
SELECT JSON_TYPE('1');
SELECT JSON_TYPE('1.5');
SELECT JSON_TYPE('true');
SELECT JSON_TYPE('null');
SELECT JSON_TYPE(NULL);
SELECT JSON_LENGTH('[1, [2, 3]]');
SELECT JSON_LENGTH('{"a": 1}');
SELECT JSON_LENGTH('5');
SELECT JSON_LENGTH('[]');
SELECT JSON_LENGTH('{"a": [1, 2]}', '$.a');
SELECT JSON_LENGTH('{}', '$.a');
SELECT JSON_DEPTH('1');
SELECT JSON_DEPTH('[]');
SELECT JSON_DEPTH('[[], {}]');
SELECT JSON_DEPTH('[1, {"a": "]["}]');
SELECT JSON_KEYS('{"a": 1, "b": {"c": 2}}');
SELECT JSON_KEYS('{"a": 1, "b": {"c": 2}}', '$.b');
SELECT JSON_KEYS('[1]');
SELECT JSON_KEYS('{}');
SELECT JSON_CONTAINS('[1, 2, 3]', '2');
SELECT JSON_CONTAINS('[1, 2, 3]', '[3, 1]');
SELECT JSON_CONTAINS('[1, 2]', '[1, 4]');
SELECT JSON_CONTAINS('["a"]', '"A"');
SELECT JSON_CONTAINS('{"a": 1, "b": 2}', '{"a": 1}');
SELECT JSON_CONTAINS('{"a": [1, 2]}', '{"a": 1}');
SELECT JSON_CONTAINS('{"a": [1, 2]}', '2', '$.a');
-- mysql: (NULL)
SELECT JSON_CONTAINS('{"a": 1}', '1', '$.b');
SELECT JSON_CONTAINS('[{"a": 1, "b": 2}]', '{"a": 1}');
SELECT JSON_CONTAINS('1', '1.0');
SELECT JSON_CONTAINS('["a"]', JSON_QUOTE('a'));
-- mysql: error 3149 42000
SELECT JSON_CONTAINS('[1]', '1', '$[*]');
SELECT JSON_CONTAINS_PATH('{"a": 1}', 'one', '$.a', '$.b');
SELECT JSON_CONTAINS_PATH('{"a": 1}', 'all', '$.a', '$.b');
SELECT JSON_CONTAINS_PATH('{"a": {"b": null}}', 'ALL', '$.a.b');
-- mysql: error 3154 42000
SELECT JSON_CONTAINS_PATH('{}', 'some', '$');
SELECT JSON_OVERLAPS('[1, 2]', '[2, 3]');
SELECT JSON_OVERLAPS('[1, 2]', '[3]');
SELECT JSON_OVERLAPS('{"a": 1, "b": 2}', '{"b": 2}');
SELECT JSON_OVERLAPS('[1, 2]', '2');
-- mysql: (1)
SELECT 2 MEMBER OF('[1, 2]');
-- mysql: (0)
SELECT '2' MEMBER OF('[1, 2]');
-- mysql: (1)
SELECT 'a' MEMBER OF('["a"]');
-- mysql: (1)
SELECT JSON_ARRAY(1) MEMBER OF('[[1], 2]');
SELECT JSON_SEARCH('["a", "b", "a"]', 'one', 'a');
SELECT JSON_SEARCH('["a", "b", "a"]', 'all', 'a');
SELECT JSON_SEARCH('{"k": {"m": "abc"}}', 'one', 'a%');
SELECT JSON_SEARCH('["a"]', 'all', 'x');
SELECT JSON_SEARCH('["a", ["a"]]', 'all', '_', NULL, '$[1]');
SELECT JSON_SEARCH('["5%", "55"]', 'all', '5|%', '|');
SELECT JSON_SET('{"a": 1}', '$.a', 2);
SELECT JSON_SET('{"a": 1}', '$.b', 'x');
SELECT JSON_SET('{"a": 1}', '$.a', NULL);
SELECT JSON_SET('{"a": 1}', '$.b.c', 1);
SELECT JSON_SET('{"a": 1}', '$.b', JSON_OBJECT(), '$.b.c', 2);
SELECT JSON_SET('[1, 2]', '$[0]', TRUE);
SELECT JSON_SET('[1, 2]', '$[9]', 3);
SELECT JSON_SET('{"a": 1}', '$.a[1]', 2);
-- mysql: (5)
SELECT JSON_SET('{"a": 1}', '$', 5);
SELECT JSON_SET(NULL, '$.a', 1);
-- mysql: error 3149 42000
SELECT JSON_SET('{}', '$.*', 1);
SELECT JSON_SET('{}', '$.a');
SELECT JSON_INSERT('{"a": 1}', '$.a', 2, '$.b', 3);
SELECT JSON_INSERT('[1]', '$[1]', 'x');
SELECT JSON_REPLACE('{"a": 1}', '$.a', 2, '$.b', 3);
SELECT JSON_REPLACE('[1, [2]]', '$[1][0]', 'x');
SELECT JSON_REMOVE('{"a": 1, "b": 2}', '$.a');
SELECT JSON_REMOVE('[1, 2, 3]', '$[0]', '$[0]');
SELECT JSON_REMOVE('[1]', '$[5]');
SELECT JSON_REMOVE('{"a": [1, 2]}', '$.a[last]');
-- mysql: error 3153 42000
SELECT JSON_REMOVE('[1]', '$');
SELECT JSON_ARRAY_APPEND('[1]', '$', 2);
SELECT JSON_ARRAY_APPEND('{"a": [1]}', '$.a', JSON_ARRAY(2));
SELECT JSON_ARRAY_APPEND('{"a": 1}', '$.a', 2);
-- mysql: ({"a": 1})
SELECT JSON_ARRAY_APPEND('{"a": 1}', '$.b', 2);
SELECT JSON_ARRAY_INSERT('[1, 3]', '$[1]', 2);
SELECT JSON_ARRAY_INSERT('[1]', '$[9]', 2);
SELECT JSON_ARRAY_INSERT('{"a": [1]}', '$.a[0]', 'x');
-- mysql: error 3165 42000
SELECT JSON_ARRAY_INSERT('{"a": [1]}', '$.a', 0);
SELECT JSON_MERGE_PATCH('{"a": 1, "b": 2}', '{"b": null, "c": 3}');
SELECT JSON_MERGE_PATCH('{"a": {"x": 1}}', '{"a": {"y": 2}}');
SELECT JSON_MERGE_PATCH('[1]', '[2]');
SELECT JSON_MERGE_PATCH('1', '{"a": null, "b": 1}');
SELECT JSON_MERGE_PATCH('{}', NULL);
SELECT JSON_MERGE_PRESERVE('[1]', '[2]', '3');
SELECT JSON_MERGE_PRESERVE('{"a": 1}', '{"a": 2, "b": 3}');
SELECT JSON_MERGE('[1]', '{"a": 1}');
-- mysql: ({\x0a  "a": [\x0a    1,\x0a    {}\x0a  ]\x0a})
SELECT JSON_PRETTY('{"a":[1,{}]}');
-- mysql: ({"a": [1, 2], "b": 1})
SELECT CAST('{"b":1,"a":[1,2]}' AS JSON);
-- mysql: (1)
SELECT CAST(1 AS JSON);
-- mysql: (true)
SELECT CAST(TRUE AS JSON);
-- mysql: error 3141 22032
SELECT CAST('x' AS JSON);
-- mysql: (NULL)
SELECT CAST(NULL AS JSON);
-- mysql: (1)
SELECT CAST('[1,2]' AS JSON) = JSON_ARRAY(1, 2);
-- mysql: (STRING)
SELECT JSON_TYPE(CAST('"2"' AS JSON));
CREATE TABLE doc (id INT PRIMARY KEY, j JSON, grp VARCHAR(5));
INSERT INTO doc VALUES (1, '{"n": 10, "name": "Ann", "tags": ["a", "b"]}', 'x'), (2, '{"n": 9, "name": "bob", "tags": []}', 'x'), (3, '{"name": null}', 'y'), (4, NULL, 'y');
-- mysql: (1, "Ann", Ann) (2, "bob", bob) (3, null, null) (4, NULL, NULL)
SELECT id, j->'$.name', j->>'$.name' FROM doc ORDER BY id;
-- mysql: (1)
SELECT id FROM doc WHERE j->>'$.name' = 'Ann';
-- mysql: (2)
SELECT id FROM doc WHERE j->'$.name' = 'bob';
-- mysql: (1)
SELECT id FROM doc WHERE j->'$.n' > 9;
-- mysql: (1)
SELECT id FROM doc WHERE j->>'$.n' > 9;
-- mysql: empty
SELECT id FROM doc WHERE j->>'$.name' LIKE 'a%';
-- mysql: (3) (4) (2) (1)
SELECT id FROM doc d ORDER BY d.j->'$.n', id;
-- mysql: (19)
SELECT SUM(j->'$.n') FROM doc;
-- mysql: (1)
SELECT id FROM doc WHERE 'a' MEMBER OF(j->'$.tags');
SELECT id, JSON_LENGTH(j, '$.tags'), JSON_TYPE(JSON_EXTRACT(j, '$.name')) FROM doc;
SELECT id FROM doc WHERE JSON_CONTAINS(j, '"b"', '$.tags');
SELECT id FROM doc WHERE JSON_EXTRACT(j, '$.n') IS NULL;
SELECT id FROM doc WHERE JSON_EXTRACT(j, '$.n') BETWEEN 1 AND 9;
SELECT id FROM doc WHERE j LIKE '%bob%';
SELECT JSON_OBJECT('id', id, 'doc', j) FROM doc;
UPDATE doc SET j = JSON_SET(j, '$.n', id + 100) WHERE id < 3;
UPDATE doc SET j = JSON_ARRAY_APPEND(j, '$.tags', grp) WHERE id = 2;
SELECT j FROM doc WHERE id = 2;
SELECT grp, JSON_LENGTH(JSON_ARRAYAGG(id)) FROM doc GROUP BY grp;
-- mysql: (["x", "x"])
SELECT JSON_ARRAYAGG(grp) FROM doc WHERE id < 3;
-- mysql: ({"1": "x", "3": "y"})
SELECT JSON_OBJECTAGG(id, grp) FROM doc WHERE id IN (1, 3);
SELECT JSON_ARRAYAGG(id) FROM doc WHERE id > 9;
SELECT JSON_ARRAYAGG(j) FROM doc WHERE id = 4;
SELECT * FROM JSON_TABLE('[1, 2, 3]', '$[*]' COLUMNS (n INT PATH '$')) t;
SELECT * FROM JSON_TABLE('[{"a": "x", "b": 1.5}, {"a": null}]', '$[*]' COLUMNS (i FOR ORDINALITY, b DECIMAL(4,2) PATH '$.b', has INT EXISTS PATH '$.b')) AS t;
-- mysql: (none) (x)
SELECT * FROM JSON_TABLE('[{"a": "x"}, {}]', '$[*]' COLUMNS (a VARCHAR(9) PATH '$.a' DEFAULT '"none"' ON EMPTY)) t;
SELECT * FROM JSON_TABLE('[{"d": "2024-01-02", "o": {"k": 1}}]', '$[*]' COLUMNS (d DATE PATH '$.d', o JSON PATH '$.o', s TEXT PATH '$.o' NULL ON ERROR)) t;
SELECT * FROM JSON_TABLE('[{"a": 1, "b": [7, 8]}, {"a": 2, "b": []}]', '$[*]' COLUMNS (a INT PATH '$.a', NESTED PATH '$.b[*]' COLUMNS (b INT PATH '$'))) t;
SELECT id, tag FROM doc, JSON_TABLE(j, '$.tags[*]' COLUMNS (tag VARCHAR(5) PATH '$')) t;
SELECT id, tag FROM doc LEFT JOIN JSON_TABLE(doc.j, '$.tags[*]' COLUMNS (tag CHAR(5) PATH '$')) t ON TRUE;
SELECT * FROM JSON_TABLE('{}', '$.none[*]' COLUMNS (n INT PATH '$')) t;
SELECT * FROM JSON_TABLE('{"a": [1], "b": [2]}', '$' COLUMNS (NESTED PATH '$.a[*]' COLUMNS (a INT PATH '$'), NESTED PATH '$.b[*]' COLUMNS (b INT PATH '$'))) t;
