-- SQL/XML.
SELECT xmlelement(NAME a, xmlattributes('x"<' AS b), 'c&', xmlelement(NAME d)), xmlforest(1 AS a, NULL AS b), xmlconcat('<a/>', NULL, '<b/>'), xmlcomment('hi'), xmlpi(NAME php, 'x');
SELECT xmlparse(DOCUMENT '<a/>') IS DOCUMENT, xmlparse(CONTENT 'x<a/>') IS DOCUMENT, xmlserialize(CONTENT '<a>1</a>' AS text), xml_is_well_formed('<a>');
SELECT xmlparse(DOCUMENT 'x');
SELECT xpath('/a/b/text()', '<a><b>1</b><b>2</b></a>'), xpath('count(//b)', '<a><b/></a>'), xpath_exists('/a/c', '<a/>'), xmlexists('//a' PASSING '<a/>');
SELECT xpath('/m:a/@k', '<a xmlns="urn:x" k="v"/>', ARRAY[ARRAY['m', 'urn:x']]);
SELECT xmlagg(xmlelement(NAME n, i) ORDER BY i DESC) FROM generate_series(1, 3) i;
SELECT * FROM XMLTABLE('/r/e' PASSING '<r><e id="1"><name>a</name></e><e id="2"/></r>' COLUMNS n FOR ORDINALITY, id int PATH '@id', name text DEFAULT 'none');
-- External entities are not read.
SELECT xpath('string(/a)', xmlparse(DOCUMENT '<!DOCTYPE a [<!ENTITY e SYSTEM "/etc/hostname">]><a>&e;</a>'));
