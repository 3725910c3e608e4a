"""pg_stat_statements and helios_slow_statements."""

from collections.abc import Callable, Iterator

import psycopg
import pymysql
import pytest
from harness.helios import HeliosServer


@pytest.fixture
def server(start_server: Callable[..., HeliosServer]) -> HeliosServer:
    return start_server("--mysql-port", "0")


@pytest.fixture
def admin(server: HeliosServer) -> Iterator[psycopg.Connection]:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute("CREATE EXTENSION pg_stat_statements; CREATE ROLE app LOGIN")
        connection.execute("CREATE TABLE item (id int PRIMARY KEY, name text); GRANT ALL ON item TO app")
        connection.execute("INSERT INTO item SELECT i, 'n' FROM generate_series(1, 10) i")
        connection.execute("SELECT pg_stat_statements_reset()")
        yield connection


def counted(connection: psycopg.Connection, pattern: str = "%item%") -> list[tuple[object, ...]]:
    sql = "SELECT query, calls, rows FROM pg_stat_statements WHERE query LIKE %s ORDER BY query"
    return connection.execute(sql, [pattern]).fetchall()


def test_plain_and_prepared_runs_with_any_constants_are_one_entry(admin: psycopg.Connection) -> None:
    for number in range(1, 6):
        admin.execute(f"SELECT name FROM item WHERE id = {number}")
        admin.execute("SELECT name FROM item WHERE id = %s", [number], prepare=True)
    admin.execute("select NAME from item where id=-1 /* none */; UPDATE item SET name = 'x' WHERE id < 4")
    assert counted(admin) == [
        ("SELECT name FROM item WHERE id = $1", 11, 10),
        ("UPDATE item SET name = $1 WHERE id < $2", 1, 3),
    ]
    sound = """SELECT bool_and(min_exec_time <= mean_exec_time AND mean_exec_time <= max_exec_time
               AND abs(mean_exec_time * calls - total_exec_time) < 1e-6 AND wal_bytes = 0) FROM pg_stat_statements"""
    assert admin.execute(sound).fetchone() == (True,)


def test_lists_of_any_length_are_one_entry(admin: psycopg.Connection) -> None:
    for length in (3, 1, 2, 5000):
        admin.execute(f"SELECT FROM item WHERE id IN ({', '.join(map(str, range(1, length + 1)))})")
    assert counted(admin) == [("SELECT FROM item WHERE id IN ($1 /*, ... */)", 4, 16)]


def test_rows_that_are_fetched_in_parts_are_one_call(server: HeliosServer, admin: psycopg.Connection) -> None:
    with server.info.connect() as wire:
        wire.parse("SELECT id FROM item")
        wire.bind()
        wire.execute(row_count_max=4)
        wire.execute(row_count_max=4)
        wire.sync()
        wire.until_ready()
    assert counted(admin) == [("SELECT id FROM item", 1, 8)]


def test_statements_of_routines_count_on_request(admin: psycopg.Connection) -> None:
    block = "DO $$ BEGIN FOR i IN 1..3 LOOP UPDATE item SET name = 'y' WHERE id <= i; END LOOP; END $$"
    admin.execute(block)
    assert counted(admin) == []
    admin.execute("SET pg_stat_statements.track = 'all'")
    admin.execute(block)
    assert counted(admin) == [("UPDATE item SET name = $1 WHERE id <= i", 3, 6)]
    admin.execute("SET pg_stat_statements.track = 'none'")
    admin.execute("TABLE item")
    assert len(counted(admin)) == 1


def test_mysql_statements_lose_their_constants_too(server: HeliosServer, admin: psycopg.Connection) -> None:
    with pymysql.connect(host="127.0.0.1", port=server.mysql_port, user="helios", database="public") as mysql:
        for text in ('"a"', r"'it\'s'"):
            mysql.query(f"SELECT `id` FROM item WHERE name = {text}")
    assert counted(admin) == [("SELECT `id` FROM item WHERE name = $1", 2, 0)]


def test_others_statements_and_passwords_stay_hidden(server: HeliosServer, admin: psycopg.Connection) -> None:
    admin.execute("SET slow_statement_duration = 0")
    admin.execute("ALTER ROLE app PASSWORD 'hunter2'")
    for view in ("pg_stat_statements", "helios_slow_statements"):
        texts = [row[0] for row in admin.execute(f"SELECT query FROM {view}")]
        assert "ALTER ROLE app PASSWORD $1" in texts
    with psycopg.connect(server.info.with_user("app").dsn, autocommit=True) as app:
        seen = app.execute("SELECT DISTINCT query, queryid FROM pg_stat_statements").fetchall()
        assert seen == [("<insufficient privilege>", None)]
        assert app.execute("SELECT FROM helios_slow_statements WHERE usename <> 'app'").fetchall() == []
        for sql in ("SELECT pg_stat_statements_reset()", "SET pg_stat_statements.track = 'none'"):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                app.execute(sql)


def test_a_run_that_times_out_is_listed_as_slow(admin: psycopg.Connection) -> None:
    admin.execute("SET slow_statement_duration = 1; SET statement_timeout = 50")
    with pytest.raises(psycopg.errors.QueryCanceled):
        admin.execute("SELECT pg_sleep(100)")
    admin.execute("RESET statement_timeout")
    slow = admin.execute("SELECT query, usename FROM helios_slow_statements WHERE sqlstate = '57014'")
    assert slow.fetchall() == [("SELECT pg_sleep(100)", "helios")]


def test_a_flood_of_different_statements_is_bounded_and_spares_frequent_ones(admin: psycopg.Connection) -> None:
    admin.execute("SELECT count(*) FROM item;" * 100)
    for thousand in range(100):
        admin.execute(";".join(f"SELECT 1 AS c{thousand}_{each}" for each in range(1000)))
    kept, dropped = admin.execute(
        "SELECT (SELECT count(*) FROM pg_stat_statements), dropped FROM pg_stat_statements_info"
    ).fetchall()[0]
    assert kept <= 5000
    assert kept + dropped == 100_002  # With the reset and the frequent one.
    assert counted(admin) == [("SELECT count(*) FROM item", 100, 100)]
