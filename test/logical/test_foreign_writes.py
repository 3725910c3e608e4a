"""Writes to foreign tables do what those of PostgreSQL's own postgres_fdw do."""

import pytest
from foreign import import_public, new_database
from harness.helios import HeliosServer
from harness.postgres import PostgresServer
from harness.target import ConnInfo

FAR_TABLES = """
CREATE TYPE mood AS ENUM ('sad', 'ok');
CREATE TABLE t (id int PRIMARY KEY, name varchar(8), n numeric CHECK (n >= 0), m mood,
                twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE FUNCTION shout() RETURNS trigger LANGUAGE plpgsql AS
  $$ BEGIN NEW.name := upper(NEW.name); RETURN NEW; END $$;
CREATE TRIGGER shout BEFORE INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION shout();
CREATE TABLE heap (a int, b text);
CREATE TABLE late (a int UNIQUE DEFERRABLE INITIALLY DEFERRED);
"""

NEAR_TYPES = "CREATE TYPE mood AS ENUM ('sad', 'ok')"

# A statement begins at the start of a line. Rows are compared in any order.
SCRIPT = r"""
CREATE TABLE near (id int PRIMARY KEY, name text)
INSERT INTO near VALUES (1, 'one'), (2, 'two'), (700, 'seven')
INSERT INTO t VALUES (1, 'it''s', 1.50, 'ok'), (2, NULL, NULL, NULL) RETURNING *
INSERT INTO t (id, name) SELECT g, 'n\' || g FROM generate_series(3, 2500) g
INSERT INTO t (id) VALUES (1)
INSERT INTO t (id, n) VALUES (0, -1)
INSERT INTO t (id) VALUES (1), (0), (2) ON CONFLICT DO NOTHING RETURNING id
INSERT INTO t (id) VALUES (1), (-1) ON CONFLICT DO NOTHING
INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1
INSERT INTO heap SELECT id, name FROM t
INSERT INTO heap SELECT * FROM heap
INSERT INTO heap DEFAULT VALUES
UPDATE t SET n = id * 0.5, m = 'sad' WHERE id > 100
UPDATE t SET name = name || 'x' WHERE id IN (1, 2, 3) RETURNING id, name, twice, id + 1
UPDATE t SET name = name || 'too long' WHERE id = 1
UPDATE t SET name = lower(name), m = 'ok', n = sqrt(id)::int WHERE id BETWEEN 500 AND 800
UPDATE t SET name = near.name FROM near WHERE near.id = t.id RETURNING t.*, near.name
UPDATE t SET n = 7 FROM near WHERE t.id = 5
UPDATE t SET id = id + 5000 WHERE name ~ '99$'
UPDATE t SET n = (SELECT count(*) FROM near) WHERE id = 6 RETURNING n
UPDATE heap SET b = initcap(b) WHERE a < 300
UPDATE heap SET a = t.twice FROM t WHERE t.id = heap.a AND t.id < 9
UPDATE t SET n = 1 WHERE false
DELETE FROM t WHERE id > 2400 AND id < 2490
DELETE FROM t WHERE id = 10 RETURNING *
DELETE FROM t USING near WHERE t.id = near.id + 20 RETURNING t.id, near.name
DELETE FROM heap WHERE b ~ '[37]$'
PREPARE u(int, mood) AS UPDATE t SET m = $2, n = $1 WHERE id = $1 RETURNING m, n
EXECUTE u(30, 'ok')
WITH gone AS (DELETE FROM t WHERE id IN (40, 41) RETURNING id, name) INSERT INTO near TABLE gone
COPY heap FROM STDIN
CREATE VIEW small AS SELECT id, n FROM t WHERE n < 100 WITH CHECK OPTION
UPDATE small SET n = n + 1 WHERE id = 101 RETURNING *
UPDATE small SET n = 100 WHERE id = 101
INSERT INTO small VALUES (9000, 100)
DELETE FROM small WHERE id = 102
SELECT * FROM t
SELECT * FROM heap
TRUNCATE heap, near
BEGIN
INSERT INTO heap VALUES (1)
SAVEPOINT a
INSERT INTO heap VALUES (2)
SAVEPOINT b
SAVEPOINT c
INSERT INTO t (id) VALUES (1)
SELECT 1
ROLLBACK TO b
INSERT INTO heap VALUES (3)
RELEASE b
SELECT * FROM heap
ROLLBACK TO a
INSERT INTO heap VALUES (4)
COMMIT
BEGIN
TRUNCATE heap
ROLLBACK
INSERT INTO heap VALUES (5); SELECT 1 / 0
DO $$ BEGIN FOR i IN 6..8 LOOP
  BEGIN INSERT INTO heap VALUES (i); PERFORM 1 / (i - 7); EXCEPTION WHEN division_by_zero THEN NULL; END;
  END LOOP; END $$
SELECT * FROM heap
BEGIN
INSERT INTO near VALUES (1)
INSERT INTO late VALUES (1), (1)
COMMIT
SELECT count(*) FROM near UNION ALL SELECT count(*) FROM late
BEGIN READ ONLY
DELETE FROM heap
ROLLBACK
CREATE TABLE log (what text)
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO log VALUES (concat_ws(' ', TG_WHEN, TG_LEVEL, TG_OP, OLD, NEW));
  IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
  IF TG_LEVEL = 'ROW' AND NEW.a = 0 THEN RETURN NULL; END IF;
  IF TG_LEVEL = 'ROW' THEN NEW.b := TG_OP; END IF;
  RETURN NEW; END $$
CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON heap FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON heap FOR EACH ROW EXECUTE FUNCTION note()
CREATE TRIGGER s AFTER INSERT OR UPDATE OR DELETE ON heap EXECUTE FUNCTION note()
INSERT INTO heap VALUES (0), (10)
UPDATE heap SET a = a - 1 WHERE a < 5
DELETE FROM heap WHERE a = 10
COPY heap FROM STDIN
SELECT * FROM heap
SELECT * FROM log
"""

COPY_DATA = b"11\tcopied\n12\t\\N\n"
Outcome = tuple[str, str, list[str]]


def run_script(near: ConnInfo, far: ConnInfo) -> list[Outcome]:
    with far.connect() as connection:
        connection.query(FAR_TABLES)
    outcomes = []
    with near.connect() as connection:
        connection.query(NEAR_TYPES)
        import_public(connection, far)
        for sql in SCRIPT.strip().replace("\n  ", " ").splitlines():
            result = connection.try_query(sql, COPY_DATA if "STDIN" in sql else None)[-1]
            end = result.tag if result.error is None else result.error.sqlstate
            outcomes.append((sql, end, sorted(repr(row) for row in result.rows)))
    return outcomes


@pytest.fixture(scope="module")
def expected(postgres_server: PostgresServer) -> list[Outcome]:
    server = postgres_server.info
    return run_script(new_database(server, "near_writes"), new_database(server, "far_writes"))


@pytest.mark.parametrize("far", ["postgres", "helios"])
def test_writes_do_what_they_do_in_postgres(
    far: str,
    expected: list[Outcome],
    helios_db: ConnInfo,
    helios_server: HeliosServer,
    postgres_server: PostgresServer,
) -> None:
    server = postgres_server.info if far == "postgres" else helios_server.info
    outcomes = run_script(helios_db, new_database(server, "far_of_helios"))
    for outcome, wanted in zip(outcomes, expected, strict=True):
        assert outcome == wanted
