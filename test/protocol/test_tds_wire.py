"""TDS byte by byte: what drivers hide, and what none of them sends."""

import random
import struct
import urllib.request
from pathlib import Path

import pytest
from harness import tds_wire as w
from harness.doors import rule
from harness.tds_wire import Wire, call, login_message, wide
from tds_site import PASSWORD, USER, Site, ask, new_site

DONE, DONE_PROCEDURE, DONE_INSIDE = 0xFD, 0xFE, 0xFF
MORE, FAILED, COUNTS, ATTENTION_SEEN = 1, 2, 0x10, 0x20
EXECUTE_SQL, EXECUTE, PREPARE_AND_EXECUTE, UNPREPARE = 10, 12, 13, 15
BEGUN, COMMITTED, ROLLED_BACK, WAS_RESET = 8, 9, 10, 18
SLEEPERS = "pg_stat_activity WHERE state = 'active' AND query LIKE '%FROM' || ' slow%'"
BULK_COLUMNS = bytes.fromhex("81 0200 000000000000 38 00 000000000000 e7 2800 0904d00034 00")


def refusal(site: Site, message: bytes) -> w.Answer:
    with Wire(site.port) as wire:
        answer = wire.log_in(message)
        wire.await_end()
    return answer


def bulk_row(number: int) -> bytes:
    return struct.pack("<BiH", 0xD1, number, 2) + wide("x")


def test_a_refused_login_does_not_tell_whether_the_user_exists(tds: Site) -> None:
    assert refusal(tds, login_message(USER, "no")).texts == ["Login failed for user 'app'."]
    assert refusal(tds, login_message("nobody", "")).texts == ["Login failed for user 'nobody'."]
    assert refusal(tds, login_message(USER, "no", "nowhere")).errors == [18456]
    assert refusal(tds, login_message(USER, PASSWORD, "nowhere")).errors == [4060]


@pytest.mark.parametrize(("wanted", "got"), [(0, 4096), (100, 512), (512, 512), (32767, 32767), (10**6, 32767)])
def test_packets_have_the_size_that_was_agreed(tds: Site, wanted: int, got: int) -> None:
    with tds.wire(wanted) as wire:
        answer = wire.ask("SELECT n FROM numbers")
    assert len(answer.rows) == 10000
    assert set(answer.packet_sizes[:-1]) == {got} and answer.packet_sizes[-1] <= got


def test_a_request_may_be_split_anywhere(tds: Site) -> None:
    *first, last = w.HEADERS + wide("SELECT 7")
    with tds.wire() as wire:
        for byte in first:
            wire.send(w.BATCH, bytes([byte]), status=0)
        wire.send(w.BATCH, bytes([last]))
        assert wire.answer().rows == [(7,)]


def test_only_the_last_done_says_that_nothing_follows(tds: Site) -> None:
    with tds.wire() as wire:
        assert wire.ask("INSERT INTO items VALUES (1, N'a'); SELECT id FROM items").dones == [
            (DONE, MORE | COUNTS, 1),
            (DONE, COUNTS, 1),
        ]
        assert wire.ask("").dones == [(DONE, 0, 0)]
        assert wire.call(call(EXECUTE_SQL, "SELECT 1"), call(EXECUTE, 99), call(EXECUTE_SQL, "SELECT 2")).dones == [
            (DONE_INSIDE, MORE | COUNTS, 1),
            (DONE_PROCEDURE, MORE, 0),
            (DONE_PROCEDURE, MORE | FAILED, 0),
            (DONE_INSIDE, MORE | COUNTS, 1),
            (DONE_PROCEDURE, 0, 0),
        ]


def test_a_handle_holds_until_it_is_closed(tds: Site) -> None:
    with tds.wire() as wire:
        answer = wire.call(call(PREPARE_AND_EXECUTE, 0, "@P1 int", "SELECT 10 / @P1", 0, outputs=1))
        (handle,) = answer.outputs
        assert answer.errors == [8134] and handle is not None
        assert wire.call(call(EXECUTE, handle, 5)).rows == [(2,)]
        assert wire.call(call(UNPREPARE, handle)).errors == []
        assert wire.call(call(EXECUTE, handle, 5)).errors == [8179]


def test_each_change_of_the_transaction_is_told(tds: Site) -> None:
    def request(wire: Wire, body: str) -> list[int]:
        wire.send(w.TRANSACTION, w.HEADERS + bytes.fromhex(body))
        return wire.answer().changes

    with tds.wire() as wire:
        assert request(wire, "0500 00 00") == [BEGUN]
        wire.ask("INSERT INTO items VALUES (1, N'kept')")
        assert request(wire, "0900 02 7300") == []
        wire.ask("INSERT INTO items VALUES (2, N'gone')")
        assert request(wire, "0800 02 7300 00") == []
        assert request(wire, "0700 00 01 00 00") == [COMMITTED, BEGUN]
        assert wire.ask("SELECT @@TRANCOUNT").rows == [(1,)]
        assert wire.ask("ROLLBACK").changes == [ROLLED_BACK]
    assert tds.admin("SELECT name FROM items") == [("kept",)]


def test_a_reset_leaves_nothing_of_the_last_user(tds: Site) -> None:
    with tds.wire() as wire:
        (handle,) = wire.call(call(PREPARE_AND_EXECUTE, 0, "", "SELECT 1", outputs=1)).outputs
        assert wire.ask("CREATE TABLE #mine (a int); BEGIN TRAN; INSERT INTO items VALUES (1, N'a')").errors == []
        answer = wire.ask("SELECT id FROM items", status=w.LAST | w.RESET)
        assert (answer.changes, answer.rows) == ([ROLLED_BACK, WAS_RESET], [])
        assert wire.ask("SELECT a FROM #mine").errors == [208]
        assert wire.call(call(EXECUTE, handle or 0)).errors == [8179]


def test_an_attention_ends_the_batch_and_keeps_the_transaction(tds: Site) -> None:
    with tds.wire() as wire:
        wire.ask("BEGIN TRAN; INSERT INTO items VALUES (1, N'a')")
        wire.send(w.BATCH, w.HEADERS + wide("SELECT n FROM slow; DELETE FROM items"))
        tds.await_count(SLEEPERS, 1)
        wire.send(w.ATTENTION, b"")
        assert wire.answer().errors == []
        assert wire.answer().dones == [(DONE, ATTENTION_SEEN, 0)]
        assert wire.ask("SELECT id FROM items").rows == [(1,)]
        wire.send(w.ATTENTION, b"")
        assert wire.answer().dones == [(DONE, ATTENTION_SEEN, 0)]


def test_a_withdrawn_request_does_not_run(tds: Site) -> None:
    with tds.wire() as wire:
        assert wire.ask("INSERT INTO items VALUES (1, N'a')", status=w.LAST | w.IGNORE).dones == [(DONE, FAILED, 0)]
        assert wire.ask("SELECT id FROM items").rows == []


def test_a_client_that_vanishes_takes_its_statement_and_transaction_along(tds: Site) -> None:
    with tds.wire() as wire:
        wire.send(w.BATCH, w.HEADERS + wide("BEGIN TRAN; INSERT INTO items VALUES (1, N'a'); SELECT n FROM slow"))
        tds.await_count(SLEEPERS, 1)
    tds.await_count(SLEEPERS, 0)
    tds.admin("INSERT INTO items VALUES (1, 'b')")


def test_others_can_cancel_and_end_a_session(tds: Site) -> None:
    with tds.wire() as wire:
        for function in ("pg_cancel_backend", "pg_terminate_backend"):
            wire.send(w.BATCH, w.HEADERS + wide("SELECT n FROM slow"))
            tds.await_count(SLEEPERS, 1)
            tds.admin(f"SELECT {function}(pid) FROM {SLEEPERS}")
            assert len(wire.answer().errors) == 1
        wire.await_end()


@pytest.mark.parametrize(
    ("last", "status"),
    [(bulk_row(0), w.LAST), (b"\xd1\x01", w.LAST), (b"\x55", w.LAST), (b"", w.LAST | w.IGNORE)],
    ids=["duplicate", "cut", "garbage", "withdrawn"],
)
def test_a_bulk_load_that_fails_leaves_no_row(tds: Site, last: bytes, status: int) -> None:
    with tds.wire() as wire:
        assert wire.ask("INSERT BULK items (id int, name nvarchar(20))").errors == []
        wire.send(w.BULK_LOAD, BULK_COLUMNS + b"".join(map(bulk_row, range(3000))), status=0)
        wire.send(w.BULK_LOAD, last, status)
        assert wire.answer().dones[-1][1] & FAILED
        assert wire.ask("SELECT id FROM items").rows == []


def test_the_results_of_a_procedure_go_into_a_table(tds: Site) -> None:
    with tds.wire() as wire:
        wire.ask("CREATE TABLE #got (id int IDENTITY, n int UNIQUE)")
        answer = wire.ask("INSERT INTO #got EXEC ('SELECT 7; SELECT n FROM numbers WHERE n > 7'); SELECT @@ROWCOUNT")
        assert (answer.texts, answer.rows) == ([], [(9994,)])
        assert wire.ask("INSERT #got (n) EXEC sp_executesql N'SELECT -n FROM numbers; SELECT 7'").errors == [2627]
        assert wire.ask("INSERT #got (n) EXEC ('SELECT 1; SELECT 1 / 0')").errors == [8134]
        assert wire.ask("SELECT count(*), min(n) FROM #got").rows == [(9994, 7)]


def test_a_bulk_load_needs_its_statement(tds: Site) -> None:
    with tds.wire() as wire:
        wire.send(w.BULK_LOAD, BULK_COLUMNS, status=0)
        wire.send(w.BULK_LOAD, bulk_row(1))
        assert "without INSERT BULK" in wire.answer().texts[0]
        assert wire.ask("SELECT 1").rows == [(1,)]


def test_packets_of_mars_are_refused_by_name(tds: Site) -> None:
    with tds.wire() as wire:
        wire.socket.sendall(bytes.fromhex("53 01 0000 10000000 00000000 04000000"))
        assert "MARS" in wire.answer().texts[0]
        wire.await_end()


@pytest.mark.parametrize(
    "garbage",
    [
        b"GET / HTTP/1.1\r\n\r\n",
        bytes.fromhex("1201000400000100"),
        w.packet(w.PRELOGIN, b"\x01\xff\xff\xff\xff\xff"),
        w.packet(w.BATCH, w.HEADERS + wide("SELECT 1")),
        w.packet(w.LOGIN, b"\xff" * 200),
        w.packet(w.PRELOGIN, bytes.fromhex("0100060001ff01")) + w.packet(w.PRELOGIN, b"no handshake"),
        b"\x16\x03\x01\x00\x05hello",
    ],
    ids=["http", "short", "options", "early", "login", "handshake", "tls"],
)
def test_garbage_ends_one_connection(tds: Site, garbage: bytes) -> None:
    with tds.wire() as other, Wire(tds.port) as wire:
        wire.socket.sendall(garbage)
        wire.await_end()
        assert other.ask("SELECT 1").rows == [(1,)]


def test_damaged_calls_are_answered(tds: Site) -> None:
    chance = random.Random(1433)
    calls = [
        call(PREPARE_AND_EXECUTE, 0, "@a int", "SELECT @a", 1, outputs=1),
        call(2, 0, "SELECT id FROM items", 0x2008, 1, 5, outputs=1),
        *(call(number, 2, 2, 1, 1, outputs=4) for number in range(1, 16)),
    ]
    with tds.wire() as wire:
        for _ in range(2000):
            body = bytearray(w.HEADERS + chance.choice(calls))
            body[chance.randrange(len(body))] = chance.randrange(256)
            wire.send(w.CALL, bytes(body[: len(body) - chance.choice((0, 0, 0, 1, 7))]))
            assert wire.read_message()[0][-13] == DONE_PROCEDURE, body.hex()
        assert wire.ask("SELECT 1").rows == [(1,)]


def test_requests_are_counted(tds: Site) -> None:
    def count() -> float:
        with urllib.request.urlopen(f"http://127.0.0.1:{tds.server.http_port}/metrics") as page:
            return next(float(line.split()[1]) for line in page if line.startswith(b"heliosdb_tds_requests_total"))

    before = count()
    tds.run("SELECT 1")
    assert count() > before


@pytest.mark.usefixtures("tds_site")
def test_a_strict_server_has_its_rules_here_too(tmp_path: Path) -> None:
    config = tmp_path / "heliosdb.toml"
    config.write_text(rule("reject", roles=[USER], databases=["secret"]))
    with new_site("--config", str(config), "--tls", "required", "--login-timeout", "6s") as site:
        site.admin("CREATE DATABASE secret")
        site.admin("CREATE DATABASE other")
        with Wire(site.port) as silent:
            silent.socket.sendall(b"\x12")
            assert "requires encryption" in refusal(site, login_message(USER, PASSWORD)).texts[0]
            connection = site.connect("microsoft", Encrypt="no")
            ask(connection, "USE other")
            with pytest.raises(Exception, match="secret"):
                ask(connection, "USE secret")
            assert site.admin(
                f"SELECT datname, ssl FROM pg_stat_activity JOIN pg_stat_ssl USING (pid) WHERE usename = '{USER}'"
            ) == [("other", True)]
            silent.await_end()
        # It stops although a client is connected.
        site.server.stop()
        connection.close()


@pytest.mark.usefixtures("tds_site")
def test_a_server_without_tls_serves_those_who_do_not_insist() -> None:
    with new_site("--tls", "off") as site:
        connection = site.connect("microsoft", Encrypt="no")
        assert ask(connection, "SELECT 1") == [(1,)]
        connection.close()
        with pytest.raises(Exception, match="Encryption not supported"):
            site.connect("microsoft", Encrypt="yes")
