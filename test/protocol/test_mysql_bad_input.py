"""What no driver sends gets MySQL's error number and SQLSTATE, and the server goes on."""

import contextlib
import random
import socket
import struct
from collections.abc import Iterator

import pytest
from harness.mysql_wire import (
    EXECUTE,
    FETCH,
    OK,
    PING,
    PREPARE,
    QUERY,
    WANTS_FILE,
    Error,
    Wire,
    error_of,
    header,
)
from harness.target import wait_until
from mysql_database import HOST, USER, Database

# No cursor, one iteration, no NULL, and the types follow.
WITH_TYPES = b"\0\1\0\0\0" + b"\0\1"
STRING = b"\xfd\0"
BIGINT = b"\x08\0"


@pytest.fixture
def wire(db: Database) -> Iterator[Wire]:
    db.ask("CREATE TABLE notes (id INT PRIMARY KEY, note VARCHAR(20)) DEFAULT CHARSET = utf8mb4")
    with Wire(HOST, db.port) as opened:
        opened.log_in(USER, db.name)
        yield opened
    assert db.ask("SELECT count(*) FROM notes") == [(0,)]


@pytest.fixture
def as_mysql(target: str) -> None:
    if target == "mariadb":
        pytest.skip("MariaDB answers in another way than MySQL")


def check_end(wire: Wire) -> None:
    with pytest.raises(EOFError):
        wire.receive()


@pytest.mark.parametrize("login", [b"\0\2", struct.pack("<IIB23x", 0x8_8201, 0, 45) + b"no end"], ids=["short", "open"])
def test_a_malformed_login(db: Database, login: bytes) -> None:
    with Wire(HOST, db.port) as wire:
        wire.send(login)
        assert error_of(wire.receive()).number == 1043
        check_end(wire)


def test_an_unknown_command(wire: Wire) -> None:
    assert error_of(wire.command(b"\x7f")) == Error(1047, "08S01")
    assert wire.command(PING)[0] == OK


def test_a_wrong_sequence_number(wire: Wire) -> None:
    wire.socket.sendall(header(1, 7) + PING)
    assert error_of(wire.receive()) == Error(1156, "08S01")
    check_end(wire)


def test_a_packet_that_is_shorter_than_its_length(wire: Wire) -> None:
    statement = QUERY + b"INSERT INTO notes VALUES (1, 'a')"
    wire.socket.sendall(header(len(statement) + 100, 0) + statement)
    wire.socket.shutdown(socket.SHUT_WR)
    with contextlib.suppress(EOFError):
        assert error_of(wire.receive()) == Error(1158, "08S01")
    check_end(wire)


def test_more_than_max_allowed_packet(wire: Wire, db: Database) -> None:
    [(allowed_bytes,)] = db.ask("SELECT @@max_allowed_packet")
    part = b" " * 0xFFFFFF
    # The server may answer before it has read all.
    with contextlib.suppress(OSError):
        for sequence in range(allowed_bytes // len(part) + 1):
            wire.socket.sendall(header(len(part), sequence) + part)
        wire.socket.shutdown(socket.SHUT_WR)
    assert error_of(wire.receive()) == Error(1153, "08S01")


@pytest.mark.parametrize(
    "parameter",
    [STRING + b"\xfe" + b"\xff" * 7 + b"\x7f", STRING + b"\x20short", BIGINT + b"\1\2", STRING[:1]],
    ids=["huge_length", "short_text", "short_number", "short_type"],
)
@pytest.mark.usefixtures("as_mysql")
def test_a_parameter_whose_length_lies(wire: Wire, parameter: bytes) -> None:
    statement = wire.prepare(b"INSERT INTO notes VALUES (1, ?)")
    assert error_of(wire.command(EXECUTE + statement + WITH_TYPES + parameter)) == Error(1835, "HY000")
    assert wire.command(PING)[0] == OK


def test_a_statement_or_cursor_that_is_not_there(wire: Wire) -> None:
    assert error_of(wire.command(EXECUTE + b"\x63\0\0\0" + WITH_TYPES)) == Error(1243, "HY000")
    assert error_of(wire.command(FETCH + wire.prepare(b"SELECT 1") + b"\1\0\0\0")) == Error(1421, "HY000")


def test_100_000_placeholders(wire: Wire) -> None:
    def query(count: int) -> bytes:
        return b"SELECT 1 FROM notes WHERE id IN (?" + b",?" * (count - 1) + b")"

    assert error_of(wire.command(PREPARE + query(100_000))) == Error(1390, "HY000")
    assert len(wire.prepare(query(65_535))) == 4


def test_broken_utf8(wire: Wire) -> None:
    assert error_of(wire.command(QUERY + b"SELECT * FROM `\xc3\x28`")) == Error(1300, "HY000")
    assert error_of(wire.command(QUERY + b"INSERT INTO notes VALUES (1, '\xc3\x28')")).number == 1366
    statement = wire.prepare(b"INSERT INTO notes VALUES (1, ?)")
    assert error_of(wire.command(EXECUTE + statement + WITH_TYPES + STRING + b"\2\xc3\x28")).number == 1366


@pytest.mark.parametrize(
    "sql",
    [b"SELECT 'open", b"SELECT 1 /* open", b"SELECT `open", b"SELECT " + b"(" * 100_000],
    ids=["text", "comment", "name", "brackets"],
)
def test_a_statement_without_an_end(wire: Wire, sql: bytes) -> None:
    assert error_of(wire.command(QUERY + sql)).number in {1064, 1436}
    assert wire.command(PING)[0] == OK


def test_a_client_that_vanishes_in_a_load(db: Database) -> None:
    db.ask("CREATE TABLE numbers (id INT PRIMARY KEY)")
    with Wire(HOST, db.port) as wire:
        wire.log_in(USER, db.name)
        assert wire.command(QUERY + b"LOAD DATA LOCAL INFILE 'numbers' INTO TABLE numbers")[0] == WANTS_FILE
        wire.send(b"".join(b"%d\n" % number for number in range(20_000)))
    wait_until(lambda: wire.id not in {row[0] for row in db.ask("SHOW PROCESSLIST")}, 60, "the end of the session")
    assert db.ask("INSERT INTO numbers VALUES (1)", "SELECT id FROM numbers") == [(1,)]


@pytest.mark.usefixtures("as_mysql")
def test_commands_of_random_bytes(db: Database) -> None:
    chance = random.Random(1)
    for command in range(0x21):
        with Wire(HOST, db.port) as wire:
            wire.log_in(USER, db.name)
            statement = wire.prepare(b"SELECT ?, ?")
            payloads = [
                bytes([command]) + chance.choice([b"", statement]) + chance.randbytes(chance.randrange(24))
                for _ in range(20)
            ]
            with contextlib.suppress(EOFError, OSError):
                wire.socket.sendall(b"".join(header(len(payload), 0) + payload for payload in payloads))
                wire.socket.shutdown(socket.SHUT_WR)
                while True:
                    wire.receive()
        assert db.ask("SELECT 1") == [(1,)], payloads
