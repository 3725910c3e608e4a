"""Who gets in by Oracle's protocol, and bytes that no driver sends."""

import hashlib
import os
import random
import socket
import struct
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from door_site import HOST, PASSWORD, USER
from harness.target import wait_until
from oracle_site import OracleSite, ask, new_oracle_site

CONNECT, ACCEPT, REFUSE, DATA, MARKER = 1, 2, 4, 6, 12
PING = b"\3\x93\1"
RULES = """[[auth.rules]]
roles = ["banned"]
method = "reject"
[[auth.rules]]
roles = ["trusted"]
addresses = ["127.0.0.1/32"]
method = "trust"
"""


def number(value: int) -> bytes:
    return bytes([size := (value.bit_length() + 7) // 8]) + value.to_bytes(size)


def text(value: bytes) -> bytes:
    return number(len(value)) + bytes([len(value)]) + value


def aes(key: bytes) -> Cipher[modes.CBC]:
    return Cipher(algorithms.AES(key), modes.CBC(bytes(16)))


def execute(statement: bytes) -> bytes:
    """Parses and executes without binds, and fetches a billion rows."""
    head = b"\3\x5e\1" + number(0x8061) + b"\0\1" + number(len(statement)) + b"\1" + number(13) + bytes(3)
    return head + number(10**9) + bytes(26) + bytes([len(statement)]) + statement + bytes(13)


class Wire(socket.socket):
    """A client made by hand."""

    def __init__(self, port: int) -> None:
        super().__init__()
        self.settimeout(30)
        self.connect((HOST, port))
        self.length_bytes = 2

    def put(self, kind: int, body: bytes) -> None:
        self.sendall((len(body) + 8).to_bytes(self.length_bytes).ljust(4, b"\0") + bytes([kind, 0, 0, 0]) + body)

    def take(self) -> tuple[int, bytes]:
        """The type 0: the server has closed the connection."""
        with self.makefile("rb", buffering=0) as stream:
            packet = b""
            while (missing := max(8, int.from_bytes(packet[: self.length_bytes])) - len(packet)) > 0:
                try:
                    piece = stream.read(missing)
                except ConnectionError:
                    piece = b""
                if not piece:
                    return 0, b""
                packet += piece
        return packet[4], packet[8:]

    def call(self, message: bytes) -> bytes:
        self.put(DATA, b"\0\0" + message)
        return self.take()[1][2:]

    def greet(self, descriptor: bytes = b"(CONNECT_DATA=(SID=helios))", version: int = 319) -> tuple[int, bytes]:
        self.put(CONNECT, struct.pack(">10H", version, 300, 0, 8192, 8192, 0, 0, 1, len(descriptor), 28) + descriptor)
        answer = self.take()
        self.length_bytes = 4
        return answer

    def ask_for_key(self, user: str) -> dict[str, bytes]:
        assert self.greet()[0] == ACCEPT
        assert b"HeliosDB" in self.call(b"\1\6\0test\0")
        self.call(b"\2\x69\3\x69\3\2\x1c" + b"\x08" * 28 + b"\0" + struct.pack(">5H", 1, 1, 1, 0, 0))
        answer = self.call(b"\3\x76\1\1" + number(len(user)) + b"\1\1\1\0\1\1" + text(user.encode())[2:])
        sizes = {"AUTH_SESSKEY": 64, "AUTH_VFR_DATA": 32, "AUTH_PBKDF2_CSK_SALT": 32}
        return {key: bytes.fromhex(answer.split(key.encode())[1][3 : 3 + n].decode()) for key, n in sizes.items()}

    def log_in(self, sent_password: str = PASSWORD) -> bytes:
        """Its key is always that of the right password."""
        given = self.ask_for_key(USER)
        salt, half = given["AUTH_VFR_DATA"], os.urandom(32)
        salted = hashlib.pbkdf2_hmac("sha512", PASSWORD.encode(), salt + b"AUTH_PBKDF2_SPEEDY_KEY", 4096)
        key = aes(hashlib.sha512(salted + salt).digest()[:32])
        halves = (half + key.decryptor().update(given["AUTH_SESSKEY"])).hex().upper().encode()
        secret = aes(hashlib.pbkdf2_hmac("sha512", halves, given["AUTH_PBKDF2_CSK_SALT"], 3, 32))
        plain = bytes(16) + sent_password.encode()
        plain += bytes([padding := 16 - len(plain) % 16]) * padding
        pairs = {b"AUTH_SESSKEY": key.encryptor().update(half), b"AUTH_PASSWORD": secret.encryptor().update(plain)}
        body = b"".join(text(name) + text(value.hex().encode()) + b"\0" for name, value in pairs.items())
        return self.call(b"\3\x73\2\0\0\1\1\1" + number(2) + b"\1\1" + body)


def refusal(site: OracleSite, **options: object) -> str:
    with pytest.raises(oracledb.Error) as caught:
        site.connect(**options)
    return str(caught.value).splitlines()[0]


def metric(site: OracleSite, name: str) -> float:
    with urllib.request.urlopen(f"http://{HOST}:{site.server.http_port}/metrics") as page:
        lines = page.read().decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith(f"heliosdb_oracle_{name} "))


@pytest.fixture(scope="module")
def strict(oracle_site: OracleSite, tmp_path_factory: pytest.TempPathFactory) -> Iterator[OracleSite]:  # noqa: ARG001
    """Has rules, wants TLS, and has one thread for sessions."""
    config = tmp_path_factory.mktemp("oracle") / "rules.toml"
    config.write_text(RULES)
    with new_oracle_site("--config", str(config), "--tls", "required", "--max-active-sessions", "1") as site:
        site.admin("CREATE ROLE banned LOGIN PASSWORD 'x'; CREATE ROLE trusted LOGIN")
        yield site


def test_a_service_or_a_sid_names_the_database(oracle_site: OracleSite) -> None:
    oracle_site.admin("CREATE DATABASE orcl")
    for options in ({"service_name": "ORCL"}, {"service_name": None, "sid": "orcl", "user": "APP", "sdu": 512}):
        with oracle_site.connect(**options) as link:
            assert ask(link, f"SELECT current_database(), '{'x' * 999}' FROM dual")[0][0] == "orcl"
    assert "ORA-12514" in refusal(oracle_site, service_name="missing")
    assert "ORA-12505" in refusal(oracle_site, service_name=None, sid="missing")
    assert "ORA-01017" in refusal(oracle_site, service_name="missing", password="wrong")


def test_an_unknown_user_looks_like_a_wrong_password(oracle_site: OracleSite) -> None:
    before = metric(oracle_site, "authentication_failures_total")
    assert refusal(oracle_site, user="nobody") == refusal(oracle_site, password="wrong")
    assert "ORA-01017" in refusal(oracle_site, user="nobody")
    assert metric(oracle_site, "authentication_failures_total") == before + 3
    salts = []
    for user in ("nobody", "nobody", "another"):
        with Wire(oracle_site.port) as wire:
            salts.append(wire.ask_for_key(user)["AUTH_VFR_DATA"])
    assert salts[0] == salts[1] != salts[2]


def test_the_stored_verifier_alone_gives_no_login(oracle_site: OracleSite) -> None:
    with Wire(oracle_site.port) as wire:
        assert b"ORA-01017" in wire.log_in("a guess")
        assert wire.take()[0] == 0
    with Wire(oracle_site.port) as wire:
        assert b"AUTH_SVR_RESPONSE" in wire.log_in()


def test_a_password_that_came_as_a_scram_verifier_must_be_set_again(oracle_site: OracleSite) -> None:
    ((shown,),) = oracle_site.admin(f"SELECT rolpassword FROM pg_authid WHERE rolname = '{USER}'")
    assert " " not in str(shown)
    oracle_site.admin(f"CREATE ROLE restored LOGIN PASSWORD '{shown}'")
    assert "ORA-01017" in refusal(oracle_site, user="restored")
    assert "must be set again" in oracle_site.server.log_path.read_text()
    oracle_site.admin(f"ALTER ROLE restored PASSWORD '{PASSWORD}'")
    oracle_site.connect(user="restored").close()


def test_locks_limits_and_wishes_that_cannot_be_met(oracle_site: OracleSite) -> None:
    for name, option, code in (
        ("locked", "NOLOGIN", "ORA-28000"),
        ("limited", "LOGIN CONNECTION LIMIT 0", "ORA-00018"),
        ("expired", "LOGIN VALID UNTIL '2001-01-01'", "ORA-01017"),
    ):
        oracle_site.admin(f"CREATE ROLE {name} {option} PASSWORD '{PASSWORD}'")
        assert code in refusal(oracle_site, user=name)
    for wish in ({"mode": oracledb.AUTH_MODE_SYSDBA}, {"newpassword": "x"}, {"proxy_user": "helios"}):
        assert "ORA-03115" in refusal(oracle_site, **wish)


def test_rules_and_required_tls(strict: OracleSite) -> None:
    assert "ORA-28000: connection requires encryption" in refusal(strict)
    assert "ORA-28000" in refusal(strict, user="banned", password="x", **strict.tls())
    assert "name as the password" in refusal(strict, user="trusted", **strict.tls())
    with strict.connect(user="trusted", password="trusted", **strict.tls()) as link:
        assert strict.admin(f"SELECT ssl FROM pg_stat_ssl WHERE pid = {link.session_id}") == [(True,)]


def test_half_logins_hold_no_thread(strict: OracleSite) -> None:
    with Wire(strict.port) as first, Wire(strict.port) as second:
        first.sendall(b"\0")
        second.greet()
        second.put(DATA, b"\0\0\1\6\0a name without its end")
        strict.connect(**strict.tls()).close()
        assert b"HeliosDB" in second.call(b"\0")


def test_the_login_deadline_the_audit_log_and_a_stop(strict: OracleSite, tmp_path: Path) -> None:
    link = strict.connect(**strict.tls())
    ask(link, "INSERT INTO items VALUES (1, 'a')")
    strict.server.stop()
    assert "canceling the statements" not in strict.server.log_path.read_text()
    audit = tmp_path / "audit.log"
    strict.server.set_options(["--oracle-port", "0", "--audit-file", str(audit)])
    strict.server.restart()
    assert strict.admin("SELECT id FROM items") == []
    with pytest.raises(oracledb.Error):
        link.ping()
    refusal(strict, user="intruder")
    wait_until(lambda: "intruder" in audit.read_text(), 30, "the line in the audit log")
    strict.server.stop()
    strict.server.set_options(["--oracle-port", "0", "--login-timeout", "200ms"])
    strict.server.restart()
    with Wire(strict.port) as wire:
        wire.sendall(b"\0")
        assert wire.take()[0] == 0


def test_the_listener_refuses_what_it_cannot_serve(oracle_site: OracleSite) -> None:
    for descriptor, version, code in (
        (b"(CONNECT_DATA=(COMMAND=status))", 319, b"12504"),
        (b"(SERVICE_NAME=helios)(SERVER=POOLED)", 319, b"12520"),
        (b"(SID=helios)", 314, b"12618"),
    ):
        with Wire(oracle_site.port) as wire:
            kind, body = wire.greet(descriptor, version)
            assert (kind, b"(ERR=" + code in body) == (REFUSE, True)


def test_garbage_and_wrong_lengths_end_their_own_connection(oracle_site: OracleSite) -> None:
    for garbage in (b"GET / HTTP/1.1\r\n\r\n", bytes(8), b"\0\x0a\0\0\1\0\0\0ab", b"\0\x1c\0\0\1\0\0\0" + b"\xff" * 20):
        with Wire(oracle_site.port) as wire:
            wire.sendall(garbage)
            assert wire.take()[0] == 0, garbage
    with Wire(oracle_site.port) as wire:
        wire.greet()
        assert b"ORA-03137" in wire.call(execute(b"DELETE FROM items"))
    with Wire(oracle_site.port) as wire:
        wire.greet()
        for _ in range(63):
            wire.put(DATA, b"\0\0\1")
        assert b"ORA-03137" in wire.call(b"\1")
    for message in (b"\x63", PING + b"\0", b"\3\5\1\x09" + bytes(10), b"\x11\x69\1\1\4\xff\xff\xff\xff"):
        with Wire(oracle_site.port) as wire:
            wire.log_in()
            assert b"ORA-03137" in wire.call(message), message
            assert wire.take()[0] == 0
    with Wire(oracle_site.port) as wire:
        wire.log_in()
        wire.sendall(b"\xff\xff\xff\xff\6\0\0\0")
        assert wire.take()[0] == 0


def test_unknown_functions_and_cursors_are_answered_behind_a_reset(oracle_site: OracleSite) -> None:
    with Wire(oracle_site.port) as wire:
        wire.log_in()
        for message, code in ((b"\3\xee\1anything", b"ORA-03115"), (b"\3\5\1\1\x63\1\1", b"ORA-01001")):
            wire.put(DATA, b"\0\0" + message)
            assert [wire.take(), wire.take()] == [(MARKER, b"\1\0\1"), (MARKER, b"\1\0\2")]
            wire.put(DATA, b"\0\0the rest")
            wire.put(MARKER, b"\1\0\2")
            assert code in wire.take()[1]
        assert wire.call(PING) == b"\x09\1\1\0"


def test_a_client_that_vanishes_takes_its_session_along(oracle_site: OracleSite) -> None:
    def await_no_session() -> None:
        wait_until(lambda: metric(oracle_site, "connections") == 0, 30, "the end of the session")

    insert = execute(b"INSERT INTO items VALUES (-9, 'a')")
    for last_words in (b"", insert[:20], execute(b"SELECT n FROM slow"), execute(b"SELECT n FROM endless")):
        with Wire(oracle_site.port) as wire:
            wire.log_in()
            assert b"ORA-" not in wire.call(insert)
            wire.put(DATA, b"\0\0" + last_words)
        await_no_session()
    dice = random.Random(7)
    for _ in range(40):
        with Wire(oracle_site.port) as wire:
            wire.log_in()
            damaged = bytearray(execute(b"SELECT n FROM numbers"))
            damaged[dice.randrange(len(damaged))] = dice.choice([0, 1, 2, 4, 8, 0x80, 0xFE, 0xFF])
            wire.put(DATA, b"\0\0" + damaged)
    await_no_session()
    assert oracle_site.admin("SELECT id FROM items WHERE id = -9") == []
