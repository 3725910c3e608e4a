-- The extension earthdistance.
CREATE EXTENSION earthdistance;
CREATE EXTENSION cube;
CREATE EXTENSION earthdistance;
SELECT earth(), d, sec_to_gc(d), gc_to_sec(d) FROM unnest('{-1,0,1000,9e6,3e7,NULL}'::float8[]) d;
SELECT ll_to_earth(a, b)::text, latitude(ll_to_earth(a, b)), longitude(ll_to_earth(a, b)), earth_distance(ll_to_earth(a, b), ll_to_earth(48.1, 11.6)), round((point(b, a) <@> point(11.6, 48.1))::numeric, 8) FROM (VALUES (52.5::float8, 13.4::float8), (-90, 0), (-33.9, -179.2), (NULL, 1)) v(a, b);
SELECT '(1,2,3)'::cube::earth;
CREATE TABLE places AS SELECT n, n / 60 / 10.0::float8 + 45 AS lat, n % 60 / 10.0::float8 + 8 AS lon FROM generate_series(1, 3600) n;
CREATE INDEX ON places USING gist (ll_to_earth(lat, lon));
ANALYZE places;
SELECT n FROM places WHERE earth_box(ll_to_earth(48.12, 11.63), 15000) @> ll_to_earth(lat, lon) ORDER BY n;
SELECT n FROM places ORDER BY ll_to_earth(lat, lon) <-> ll_to_earth(48.12, 11.63) LIMIT 3;
DROP EXTENSION cube;
DROP TABLE places;
DROP EXTENSION earthdistance;
SELECT earth();
