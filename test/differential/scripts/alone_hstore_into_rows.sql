-- Rows from hstore, as audit triggers make them.
CREATE EXTENSION hstore;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE t (n positive, note varchar(3), doc jsonb, list int[]);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW #= hstore(TG_ARGV[0], 'new'); END$$;
CREATE TRIGGER stamp BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION stamp('note');
INSERT INTO t SELECT * FROM populate_record(NULL::t, 'n=>1, doc=>"[1]", list=>"{2}", other=>x') RETURNING *;
SELECT (t #= 'doc=>NULL, n=>2')::text, (t #= NULL)::text, (ROW(1, 2) #= 'f2=>3')::text FROM t;
SELECT t #= 'n=>0' FROM t;
SELECT populate_record(t, 'n=>0') FROM t;
SELECT * FROM populate_record(NULL::t, 'n=>0');
SELECT t #= 'note=>long' FROM t;
SELECT hstore_to_json_loose(h), hstore_to_jsonb_loose(h) FROM (SELECT 'a=>t, b=>01, c=>1e2, d=>" 1", e=>"", f=>NULL'::hstore) s (h);
DROP EXTENSION hstore;
