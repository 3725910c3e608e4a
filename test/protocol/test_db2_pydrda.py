"""pydrda, and DRDA's bytes by hand."""

import contextlib
import datetime as dt
import socket
import struct
import urllib.request
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any

import drda
import psycopg
import pytest
from harness.doors import rule
from harness.helios import HeliosServer
from harness.target import wait_until

SECONDS_MAX = 30.0


def connect(server: HeliosServer, **options: object) -> drda.Connection:
    usual = {"port": server.db2_port, "database": "helios", "user": "helios", "password": server.info.password}
    return drda.connect(host="127.0.0.1", timeout=SECONDS_MAX, **(usual | options))


def ask(link: drda.Connection, sql: str, *values: object) -> list[tuple[Any, ...]]:
    cursor = link.cursor()
    cursor.execute(sql, values)
    return list(cursor.fetchall())


def error_of(link: drda.Connection, sql: str, *values: object) -> str:
    with pytest.raises(drda.OperationalError) as caught:
        ask(link, sql, *values)
    return f"{caught.value.sqlcode} {caught.value.sqlstate} {caught.value.message}"


@pytest.fixture
def link(db2: HeliosServer) -> Iterator[drda.Connection]:
    """Whatever it has not committed goes at the end, tables too."""
    with connect(db2) as connection:
        yield connection


@pytest.fixture
def pg(db2: HeliosServer) -> Iterator[psycopg.Connection]:
    with psycopg.connect(db2.info.dsn, autocommit=True) as connection:
        yield connection


def test_logins_by_both_ports_with_and_without_tls(db2: HeliosServer, pg: psycopg.Connection) -> None:
    pg.execute("CREATE ROLE clerk LOGIN PASSWORD 'Grüße!'")
    query = "SELECT USER, CURRENT SERVER, ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    certificate = str(db2.data_dir / "server.crt")
    for port in (db2.db2_port, db2.any_port):
        for tls in (False, True):
            options = {"port": port, "use_ssl": tls, "ssl_client_cert_path": certificate}
            with connect(db2, user="CLERK", password="Grüße!", database="HELIOS", **options) as other:
                assert ask(other, query) == [("CLERK", "HELIOS", tls)]
                assert other.secmec == 9
                assert error_of(other, "SELECT * FROM pg_authid").startswith("-551 42501")


@pytest.mark.parametrize(
    ("options", "sqlcode"),
    [({"password": "wrong"}, -30082), ({"user": "nobody"}, -30082), ({"database": "no"}, -30061)],
)
def test_refused_logins(db2: HeliosServer, options: dict[str, str], sqlcode: int) -> None:
    with pytest.raises(drda.OperationalError) as caught:
        connect(db2, **options)
    assert caught.value.sqlcode == sqlcode


@pytest.mark.usefixtures("db2")
def test_rules_tls_audit_metrics_the_deadline_and_a_stop(tmp_path: Path) -> None:
    config = tmp_path / "heliosdb.toml"
    config.write_text(rule("reject", databases=["postgres"]))
    audit = tmp_path / "audit.json"
    options = ["--db2-port", "0", "--tls", "required", "--config", str(config), "--audit-file", str(audit)]
    server = HeliosServer(auth="scram", options=options)
    with contextlib.closing(server):
        server.start()
        tls = {"use_ssl": True, "ssl_client_cert_path": str(server.data_dir / "server.crt")}
        with pytest.raises(drda.OperationalError, match="requires encryption"):
            connect(server)
        with pytest.raises(drda.OperationalError, match="a rule of the server rejects"):
            connect(server, database="postgres", **tls)
        idle = connect(server, **tls)
        ask(idle, "CREATE TABLE unfinished (a INT)")
        with urllib.request.urlopen(f"http://127.0.0.1:{server.http_port}/metrics") as page:
            metrics = page.read().decode().splitlines()
        assert {"heliosdb_drda_connections 1", "heliosdb_drda_authentication_failures_total 2"} <= set(metrics)
        server.stop()
        assert "requires encryption" in audit.read_text() and "a rule of the server rejects" in audit.read_text()
        assert "canceling the statements" not in server.log_path.read_text()
        server.set_options(["--db2-port", "0", "--login-timeout", "5s"])
        server.restart()
        assert exchange(server, EXCSAT + b"\0", ends=False) == [0x1443]


def test_values_go_in_and_come_back_through_two_doors(link: drda.Connection, pg: psycopg.Connection) -> None:
    ask(
        link,
        "CREATE TABLE py_kinds (b BOOLEAN, s SMALLINT, i INT, l BIGINT, r REAL, f DOUBLE, n DECIMAL(10,3),"
        " v VARCHAR(20), c CLOB, x BLOB, d DATE, t TIME, ts TIMESTAMP)",
    )
    values = (
        True, -2, 2**31 - 1, -(2**63), 0.5, 1e-300, Decimal("-0.125"), "grüße 😀", "long", b"\0\xff",
        dt.date(2024, 2, 29), dt.time(1, 2, 3), dt.datetime(2024, 2, 29, 1, 2, 3, 4),  # noqa: DTZ001
    )
    nulls = (None,) * len(values)
    for row in (values, nulls):
        ask(link, f"INSERT INTO py_kinds VALUES ({', '.join('?' * len(row))})", *row)
    link.commit()
    assert ask(link, "SELECT * FROM py_kinds ORDER BY i") == [values, nulls]
    assert pg.execute("SELECT * FROM py_kinds ORDER BY i").fetchall() == [values, nulls]
    cursor = link.cursor()
    cursor.execute('SELECT n, s AS "Mixed", 1 FROM py_kinds WHERE n = ? AND b = ?', [Decimal("-0.125"), True])
    assert [column[:2] for column in cursor.description] == [("N", 485), ("Mixed", 501), ("3", 497)]
    assert len(cursor.fetchall()) == 1


def test_types_of_postgresql(link: drda.Connection, pg: psycopg.Connection) -> None:
    pg.execute(
        "CREATE TABLE py_foreign AS SELECT '{\"a\": 1}'::jsonb j, ARRAY[1, 2] a, '2024-01-01 12:00+00'::timestamptz z,"
        " 'infinity'::date d, 'NaN'::numeric nan, 1e31 huge, n FROM unnest(ARRAY[1, 0.25, 100]) n"
    )
    ((document, array, moment),) = ask(link, "SELECT j, a, z FROM py_foreign FETCH FIRST ROW ONLY")
    assert (document, array, moment.year) == ('{"a": 1}', "{1,2}", 2024)
    assert [str(n) for (n,) in ask(link, "SELECT n FROM py_foreign ORDER BY n")] == ["0.25", "1.00", "100.00"]
    assert error_of(link, "SELECT d FROM py_foreign").startswith("-181")
    assert error_of(link, "SELECT nan FROM py_foreign").startswith("-413")
    assert error_of(link, "SELECT huge FROM py_foreign").startswith("-413")


def test_long_results(link: drda.Connection) -> None:
    rows = ask(link, "SELECT g, REPEAT('x', MOD(g, 200)) FROM generate_series(1, ?) AS t(g)", "3000")
    assert rows == [(g, "x" * (g % 200)) for g in range(1, 3001)]
    assert ask(link, "VALUES 'a', REPEAT('b', 60000), 'c'") == [("a",), ("b" * 60000,), ("c",)]
    assert "more than 65000 bytes" in error_of(link, "VALUES 'a', REPEAT('b', 70000)")
    assert "more than 84 columns" in error_of(link, f"VALUES ({', '.join('1' * 85)})")
    assert error_of(link, "SELECT 1 / (9000 - g) FROM generate_series(1, 9000) t(g)").startswith("-801 22012")
    assert ask(link, "VALUES 1") == [(1,)]


def test_errors_have_the_numbers_of_db2_and_undo_one_statement(link: drda.Connection) -> None:
    ask(link, "CREATE TABLE py_parent (id INT PRIMARY KEY)")
    ask(link, "CREATE TABLE py_child (id INT NOT NULL REFERENCES py_parent, s CHAR(1) CHECK (s <> 'x'))")
    ask(link, "INSERT INTO py_parent VALUES 1")
    ask(link, "INSERT INTO py_child (id) VALUES 1")
    for sql, begin in {
        "INSERT INTO py_parent VALUES 2, 1": "-803 23505 duplicate key",
        "INSERT INTO py_child VALUES (NULL, 'a')": "-407 23502",
        "INSERT INTO py_child VALUES (2, 'a')": "-530 23503",
        "DELETE FROM py_parent": "-532 23504",
        "INSERT INTO py_child VALUES (1, 'x')": "-545 23513",
        "INSERT INTO py_child VALUES (1, 'ab')": "-433 22001",
        "CREATE TABLE py_child (a INT)": "-601 42710",
        "SELECT * FROM nothing": "-204 42704",
        "SELECT nothing FROM py_child": "-206 42703",
        "SELECT FROM": "-104 42601",
        "VALUES 1 / 0": "-801 22012",
        "VALUES CAST(? AS INT)": "-313 07001",
        "DELETE FROM py_child; DELETE FROM py_parent": "-104 42601",
    }.items():
        assert error_of(link, sql).startswith(begin), sql
    assert ask(link, "SELECT * FROM py_parent") == [(1,)]
    link.rollback()
    assert error_of(link, "SELECT * FROM py_parent").startswith("-204")


@pytest.mark.parametrize(
    ("sql", "name"),
    [
        ("VALUES CURRENT DATE + 1 MONTH", "labeled duration"),
        ("VALUES CURRENT DATE - CURRENT DATE", "difference of two dates"),
        ("VALUES CURRENT PATH", "CURRENT PATH"),
        ("VALUES CHAR(1)", "CHAR"),
        ("SELECT 1 FROM sysibm.sysdummy1 WITH RR", "WITH RR"),
        ("SELECT * FROM syscat.packages", "SYSCAT.PACKAGES"),
        ("CREATE TABLE t (a DECFLOAT)", "DECFLOAT"),
        ("CREATE TRIGGER t", "CREATE TRIGGER"),
        ("GRANT SELECT ON t TO u", "GRANT"),
        ("CALL p()", "CALL"),
        ("SELECT * FROM FINAL TABLE (INSERT INTO t VALUES 1)", "FINAL TABLE"),
    ],
)
def test_what_is_missing_is_refused_by_name(link: drda.Connection, sql: str, name: str) -> None:
    error = error_of(link, sql)
    assert error.startswith("-270 0A000") and name in error


def test_what_db2_has_beyond_derby(link: drda.Connection) -> None:
    counting = "WITH n(i) AS (VALUES 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3)"
    assert ask(link, f"{counting} SELECT i, AVG(i) OVER (ORDER BY i) FROM n LIMIT 2 OFFSET 1") == [(2, 1), (3, 2)]
    calls = "DAYS('0001-01-02'), DAYOFWEEK('2024-02-29'), POSSTR('abc', 'c'), NVL(NULL, 1), DECIMAL(1.29, 3, 1)"
    assert ask(link, f"VALUES ({calls}, CONCAT('a', NULL))") == [(2, 5, 3, 1, Decimal("1.2"), None)]
    assert ask(link, "SELECT VARIANCE(a), COUNT_BIG(*) FROM (VALUES 1, 3) t(a)") == [(1, 2)]
    assert ask(link, "VALUES CURRENT CLIENT_WRKSTNNAME") == [(socket.gethostname(),)]
    assert ask(link, "VALUES (STRIP(' a '), ROUND(1.26E0, 1))") == [("a", Decimal("1.3"))]
    ask(link, "CREATE TABLE py_listed (id INT NOT NULL, price DECIMAL(8,2))")
    assert ask(link, "SELECT tabschema, type FROM syscat.tables WHERE tabname = 'PY_LISTED'") == [("PUBLIC", "T")]
    columns = "SELECT colname, colno, typename, scale, nulls FROM syscat.columns WHERE tabname = ? ORDER BY 2"
    assert ask(link, columns, "PY_LISTED") == [("ID", 0, "INTEGER", 0, "N"), ("PRICE", 1, "DECIMAL", 2, "Y")]
    ask(link, "CREATE SCHEMA helios")
    ask(link, "SET SCHEMA USER")
    assert ask(link, "VALUES CURRENT SCHEMA") == [("HELIOS",)]


def test_calls_that_repeat_their_arguments_have_a_bound(link: drda.Connection) -> None:
    assert ask(link, "VALUES LOCATE(?, ?, LOCATE(?, ?, ?))", "a", "aba", "b", "abb", 1) == [(3,)]
    assert "too complex" in error_of(link, "VALUES " + "LOCATE('a', 'b', " * 30 + "1" + ")" * 30)


def test_a_statement_that_pydrda_frames_wrongly_is_an_error(db2: HeliosServer) -> None:
    other = connect(db2)
    # The server answers and closes at once, so the driver may notice that while it still writes.
    try:
        error = error_of(other, f"VALUES '{'x' * 33000}'")
    except ConnectionError:
        error = None
    assert error is None or "malformed length" in error
    assert ask(connect(db2), "VALUES 1") == [(1,)]
    other.sock.close()


def test_a_client_that_vanishes_or_is_terminated_loses_its_work(db2: HeliosServer, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE py_work (id int PRIMARY KEY)")
    listed = "SELECT application_name, state FROM pg_stat_activity WHERE pid = %s"
    for vanishes in (True, False):
        other = connect(db2)
        ((pid,),) = ask(other, "VALUES pg_backend_pid()")
        ask(other, "INSERT INTO py_work VALUES 1")
        assert pg.execute(listed, [pid]).fetchall() == [("pydrda", "idle in transaction")]
        if vanishes:
            other.sock.close()
        else:
            pg.execute("SELECT pg_terminate_backend(%s)", [pid])
        wait_until(lambda pid=pid: not pg.execute(listed, [pid]).fetchall(), SECONDS_MAX, "the end of the session")
        other.sock.close()
    assert pg.execute("SELECT * FROM py_work").fetchall() == []


# --- bytes


def request(code_point: int, parameters: bytes = b"") -> bytes:
    return struct.pack(">HBBHHH", len(parameters) + 10, 0xD0, 1, 1, len(parameters) + 4, code_point) + parameters


EXCSAT = request(0x1041)


def exchange(server: HeliosServer, sent: bytes, *, ends: bool = True) -> list[int]:
    """The code points of all replies, until the server closes."""
    with socket.create_connection(("127.0.0.1", server.db2_port), timeout=SECONDS_MAX) as raw:
        raw.sendall(sent)
        if ends:
            raw.shutdown(socket.SHUT_WR)
        rest = raw.makefile("rb").read()
    code_points = []
    while rest:
        length, _, code_point = struct.unpack(">H6sH", rest[:10])
        code_points.append(code_point)
        rest = rest[length:]
    return code_points


def test_wrong_bytes_end_their_own_connection(db2: HeliosServer, link: drda.Connection) -> None:
    syntax, order = 0x124C, 0x1245
    assert exchange(db2, b"GET / HTTP/1.1\r\n\r\n", ends=False) == [syntax]
    assert exchange(db2, b"\x00\x03\xd0\x01\x00\x01", ends=False) == [syntax]
    assert exchange(db2, b"\xff\xff\xd0\x01\x00\x01", ends=False) == [syntax]
    assert exchange(db2, request(0x1041, b"\x00\x09\x11\x5e"), ends=False) == [syntax]
    assert exchange(db2, EXCSAT[:-1]) == []
    # Neither ACCRDB nor a statement comes before the password.
    assert exchange(db2, request(0x2001), ends=False) == [order]
    assert exchange(db2, EXCSAT + request(0x200A), ends=False) == [0x1443, order]
    accsec = request(0x106D, b"\x00\x06\x11\xa2\x00\x03")
    assert exchange(db2, EXCSAT + accsec + request(0x2001), ends=False) == [0x1443, 0x14AC, order]
    assert exchange(db2, EXCSAT + accsec + request(0x106E), ends=False) == [0x1443, 0x14AC, 0x1219]
    assert ask(link, "VALUES 1") == [(1,)]


def test_an_unknown_command_is_answered_and_the_server_has_its_own_name(link: drda.Connection) -> None:
    link.sock.sendall(request(0x2002))
    assert drda.ddm.read_dss(link.sock)[3:5] == (0x1250, b"\x00\x06\x11\x49\x00\x08\x00\x06\x00\x0c\x20\x02")
    link.sock.sendall(EXCSAT)
    attributes = drda.ddm.parse_reply(drda.ddm.read_dss(link.sock)[4])
    assert attributes[0x1147].decode("cp500") == "HeliosDB"
    assert attributes[0x115A].decode("cp500").startswith("HLD")
