-- SQL/JSON.
SELECT j, j IS JSON, j IS JSON OBJECT, j IS NOT JSON SCALAR, j IS JSON WITH UNIQUE KEYS FROM (VALUES ('1'), ('[1]'), ('{"a":1,"a":2}'), ('{'), (NULL)) v(j);
SELECT JSON('{"a": 1}'), JSON_SCALAR(1.5), JSON_SCALAR('a'), JSON_SERIALIZE('{"a" : 1}'), JSON_SERIALIZE('1' RETURNING bytea);
SELECT JSON_OBJECT('a': 1, 'b' VALUE NULL), JSON_OBJECT('a': 1, 'b': NULL ABSENT ON NULL RETURNING jsonb), JSON_OBJECT();
SELECT JSON_OBJECT('a': 1, 'a': 2 WITH UNIQUE KEYS);
SELECT json_object('{a,1}');
SELECT JSON_ARRAY(1, NULL, 'x'), JSON_ARRAY(1, NULL NULL ON NULL), JSON_ARRAY('[1]' FORMAT JSON), JSON_ARRAY(SELECT generate_series(1, 3));
SELECT JSON_ARRAYAGG(v ORDER BY v DESC), JSON_OBJECTAGG(k: v ABSENT ON NULL RETURNING jsonb) FROM (VALUES ('a', 1), ('b', NULL), ('c', 3)) t(k, v);
CREATE TABLE doc (id int, body jsonb);
INSERT INTO doc VALUES (0, NULL), (1, '{"n": 5, "s": "x", "list": [{"a": 1, "b": [1, 2]}, {"a": "z"}]}'), (2, '{}');
SELECT id, JSON_EXISTS(body, '$.n ? (@ > $least)' PASSING 2 AS least), JSON_VALUE(body, '$.n' RETURNING int DEFAULT -1 ON EMPTY), JSON_VALUE(body, '$.s' RETURNING int DEFAULT -2 ON ERROR) FROM doc;
SELECT id, JSON_QUERY(body, '$.list[*].a' WITH WRAPPER), JSON_QUERY(body, '$.list[*].a'), JSON_QUERY(body, '$.s' RETURNING text OMIT QUOTES), JSON_QUERY(body, '$.no' EMPTY ARRAY ON EMPTY) FROM doc;
SELECT JSON_VALUE(body, '$.list' ERROR ON ERROR) FROM doc;
SELECT JSON_VALUE(body, '$.no' ERROR ON EMPTY) FROM doc;
CREATE VIEW items AS SELECT id, t.* FROM doc, JSON_TABLE(body, '$.list[*]' COLUMNS (n FOR ORDINALITY, a int, has bool EXISTS PATH '$.b', whole jsonb PATH '$', NESTED PATH '$.b[*]' COLUMNS (b int PATH '$'))) t;
ALTER TABLE doc RENAME body TO content;
TABLE items;
