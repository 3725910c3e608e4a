"""Tables in data groups, as PostgreSQL's tools see them, and after restarts."""

import os
import subprocess
from collections.abc import Iterator

import pytest
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo

SETUP = """
CREATE TABLE account (id int PRIMARY KEY, owner text) TABLESPACE g1;
CREATE INDEX account_owner ON account (owner);
CREATE TABLE entry (id serial PRIMARY KEY, account int REFERENCES account, note text) TABLESPACE g2;
CREATE TABLE here (a int);
CREATE TABLE reading (day int) PARTITION BY RANGE (day) TABLESPACE g1;
CREATE TABLE reading_0 PARTITION OF reading FOR VALUES FROM (0) TO (100);
CREATE TABLE reading_1 PARTITION OF reading FOR VALUES FROM (100) TO (200) TABLESPACE g2;
INSERT INTO account SELECT g, 'owner ' || g FROM generate_series(1, 100) g;
INSERT INTO entry (account, note) SELECT g, repeat('x', 3000) FROM generate_series(1, 100) g;
INSERT INTO reading SELECT * FROM generate_series(0, 199);
"""
PLACES = "SELECT tablename, tablespace FROM pg_tables WHERE schemaname = 'public' ORDER BY 1"
SHARDED = """
CREATE TABLE visit (region text, id int, note text, PRIMARY KEY (region, id)) WITH (shard_key = 'region', shards = 6);
CREATE TABLE "log" ("order" int, line text) WITH (shard_key = '"order"');
CREATE INDEX ON visit (id);
INSERT INTO visit SELECT 'region ' || g % 50, g, repeat('x', 3000) FROM generate_series(1, 500) g;
INSERT INTO "log" SELECT g, 'line ' || g FROM generate_series(1, 500) g;
"""
SHARDS = """
SELECT c.relname, reloptions, shard, tablespace FROM helios_shards s JOIN pg_class c ON c.oid = s.relid
WHERE schemaname = 'public' ORDER BY 1, 3
"""
SHARDED_CONTENT = """
SELECT (SELECT sum(length(note)) FROM visit), (SELECT count(*) FROM visit WHERE region = 'region 7'),
       (SELECT region FROM visit WHERE id = 99), (SELECT max(line) FROM "log" WHERE "order" < 100)
"""
CONTENT = """
SELECT (SELECT count(*) FROM account WHERE owner LIKE 'owner%'), (SELECT sum(length(note)) FROM entry),
       (SELECT sum(day) FROM reading)
"""


@pytest.fixture
def server(target: str, monkeypatch: pytest.MonkeyPatch) -> Iterator[HeliosServer]:
    """With two data groups in its own process, and the tables above."""
    if target != "helios":
        pytest.skip("PostgreSQL has no data groups")
    monkeypatch.setenv("HELIOSDB_GROUPS", "g1,g2")
    server = HeliosServer()
    try:
        server.start()
        run(server.info, "psql", "-v", "ON_ERROR_STOP=1", "-q", "-c", SETUP)
        yield server
    finally:
        server.close()


def run(info: ConnInfo, program: str, *arguments: str, text: str = "") -> str:
    finished = subprocess.run(
        [str(POSTGRES_BIN / program), "-X", *arguments]
        if program == "psql"
        else [str(POSTGRES_BIN / program), *arguments],
        env=os.environ | info.environment,
        input=text,
        capture_output=True,
        text=True,
        check=False,
    )
    assert finished.returncode == 0, finished.stderr
    return finished.stdout


def test_psql_shows_where_a_table_lies(server: HeliosServer) -> None:
    described = run(server.info, "psql", "-c", r"\d account")
    assert 'Tablespace: "g1"' in described
    assert 'btree (owner), tablespace "g1"' in described
    assert "g2" in run(server.info, "psql", "-c", r"\db")


def test_a_dump_puts_tables_back_into_their_groups(server: HeliosServer) -> None:
    dump = run(server.info, "pg_dump")
    assert "SET default_tablespace = g1;" in dump
    run(server.info, "psql", "-c", "CREATE DATABASE copy")
    run(server.info, "psql", "-d", "copy", "-v", "ON_ERROR_STOP=1", "-q", text=dump)
    for question in (PLACES, CONTENT):
        answer = run(server.info, "psql", "-c", question)
        assert run(server.info, "psql", "-d", "copy", "-c", question) == answer


def test_a_copied_database_has_its_tables_in_the_same_groups(server: HeliosServer) -> None:
    run(server.info, "psql", "-d", "postgres", "-c", "CREATE DATABASE twin TEMPLATE helios")
    for question in (PLACES, CONTENT):
        answer = run(server.info, "psql", "-c", question)
        assert run(server.info, "psql", "-d", "twin", "-c", question) == answer


def test_tables_are_found_again_after_a_crash(server: HeliosServer) -> None:
    before = run(server.info, "psql", "-c", PLACES), run(server.info, "psql", "-c", CONTENT)
    run(server.info, "psql", "-c", "DROP TABLE here; TRUNCATE entry; DROP TABLE reading_1")
    server.kill()
    server.restart()
    places = run(server.info, "psql", "-c", PLACES)
    assert "g1" in places
    assert places != before[0]
    answer = run(server.info, "psql", "-At", "-c", CONTENT)
    assert answer == "100||4950\n"


def test_sharded_tables_are_dumped_copied_and_found_again(server: HeliosServer) -> None:
    run(server.info, "psql", "-v", "ON_ERROR_STOP=1", "-q", "-c", SHARDED)
    questions = (SHARDS, SHARDED_CONTENT)
    answers = [run(server.info, "psql", "-c", question) for question in questions]
    assert "{shard_key=region,shards=6}" in answers[0]

    dump = run(server.info, "pg_dump")
    run(server.info, "psql", "-c", "CREATE DATABASE restored")
    run(server.info, "psql", "-d", "restored", "-v", "ON_ERROR_STOP=1", "-q", text=dump)
    run(server.info, "psql", "-d", "postgres", "-c", "CREATE DATABASE twin TEMPLATE helios")
    for database in ("restored", "twin"):
        assert [run(server.info, "psql", "-d", database, "-c", question) for question in questions] == answers

    run(server.info, "psql", "-d", "postgres", "-c", "DROP DATABASE twin")
    server.kill()
    server.restart()
    assert [run(server.info, "psql", "-c", question) for question in questions] == answers
