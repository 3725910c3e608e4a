"""Extensions that an administrator adds as a control file and SQL scripts."""

from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.programs import run_program
from harness.target import ConnInfo
from psycopg import errors

FILES = {
    "tally.control": "# Counts.\ndefault_version = '2'\nschema = counts  # Its own.\nrequires = 'citext'\n",
    "tally--1.sql": """\\echo Use CREATE EXTENSION. \\quit
        CREATE TABLE item (id serial PRIMARY KEY, name citext);
        SELECT pg_extension_config_dump('item', '');
        CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM @extschema@.item';""",
    "tally--1--2.sql": "DROP FUNCTION total(); CREATE VIEW total AS SELECT count(*) FROM item;",
    "tally--2--3.sql": "CREATE TABLE half (); SELECT 1 / 0;",
}


@pytest.fixture
def admin(database: ConnInfo, tmp_path: Path, target: str) -> Iterator[psycopg.Connection]:
    if target != "helios":
        pytest.skip("PostgreSQL 15 has no extension_control_path")
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
    with psycopg.connect(database.dsn, autocommit=True) as connection:
        connection.execute("SELECT set_config('extension_control_path', %s, false)", [str(tmp_path)])
        yield connection


def test_an_update_is_whole_or_nothing(admin: psycopg.Connection) -> None:
    admin.execute("CREATE EXTENSION tally VERSION '1' CASCADE")
    assert admin.execute("SELECT counts.total(), current_schema").fetchone() == (0, "public")
    admin.execute("ALTER EXTENSION tally UPDATE")
    with pytest.raises(errors.DivisionByZero):
        admin.execute("ALTER EXTENSION tally UPDATE TO '3'")
    state = "SELECT installed_version, to_regclass('counts.half') FROM pg_available_extensions WHERE name = 'tally'"
    assert admin.execute(state).fetchone() == ("2", None)


def test_members_go_only_with_their_extension(admin: psycopg.Connection) -> None:
    admin.execute("CREATE EXTENSION tally CASCADE")
    for statement in ("DROP VIEW counts.total", "DROP EXTENSION citext"):
        with pytest.raises(errors.DependentObjectsStillExist):
            admin.execute(statement)
    admin.execute("DROP EXTENSION tally")
    assert admin.execute("SELECT relname FROM pg_class WHERE relnamespace = 'counts'::regnamespace").fetchall() == []


def test_a_dump_has_the_rows_but_no_members(admin: psycopg.Connection, database: ConnInfo) -> None:
    admin.execute("CREATE EXTENSION tally CASCADE; INSERT INTO counts.item (name) VALUES ('kept')")
    dump = run_program(database, "pg_dump")
    assert "CREATE EXTENSION IF NOT EXISTS tally WITH SCHEMA counts" in dump
    assert "1\tkept" in dump
    assert "CREATE TABLE" not in dump


@pytest.mark.parametrize(
    ("statement", "error"),
    [
        ("CREATE EXTENSION tally", errors.UndefinedObject),
        ('CREATE EXTENSION "./tally"', errors.FeatureNotSupported),
        ("CREATE EXTENSION tally VERSION '9' CASCADE", errors.InvalidParameterValue),
        ("SET ROLE pg_monitor; CREATE EXTENSION tally CASCADE", errors.InsufficientPrivilege),
        ("SET ROLE pg_monitor; SET extension_control_path = '/'", errors.InsufficientPrivilege),
    ],
)
def test_refusals(admin: psycopg.Connection, statement: str, error: type[Exception]) -> None:
    with pytest.raises(error):
        admin.execute(statement)
