"""One port for all protocols. The drivers of HTTP are in test/services/test_any_port_services.py."""

import asyncio
import dataclasses
import http.client
import json
import socket
import ssl
import struct
import subprocess
import threading
from collections.abc import Iterator

import asyncpg
import oracledb
import psycopg
import psycopg2
import pytest
import test_other_languages as languages
from harness.helios import HeliosServer
from harness.paths import BUILD, TEST
from harness.target import ConnInfo, wait_until

SECONDS_MAX = 30.0


def start(*options: str) -> Iterator[HeliosServer]:
    server = HeliosServer(auth="scram", options=["--any-port", "0", *options])
    try:
        server.start()
        yield server
    finally:
        server.close()


@pytest.fixture(scope="module")
def shared(target: str) -> Iterator[HeliosServer]:
    if target != "helios":
        pytest.skip("only HeliosDB has such a port")
    yield from start()


@pytest.fixture
def narrow(target: str) -> Iterator[HeliosServer]:
    """Has one thread for sessions."""
    if target != "helios":
        pytest.skip("only HeliosDB has such a port")
    yield from start("--max-active-sessions", "1")


def info_of(server: HeliosServer) -> ConnInfo:
    return dataclasses.replace(server.info, port=server.any_port)


def dial(server: HeliosServer, first_bytes: bytes = b"") -> socket.socket:
    link = socket.create_connection(("127.0.0.1", server.any_port), timeout=SECONDS_MAX)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    link.sendall(first_bytes)
    return link


def is_closed(link: socket.socket) -> bool:
    """Waits for the server's next word."""
    try:
        return link.recv(1) == b""
    except (ConnectionError, ssl.SSLError):
        return True


def client_context(*alpn: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if alpn:
        context.set_alpn_protocols(list(alpn))
    return context


def startup_packet() -> bytes:
    body = struct.pack(">i", 3 << 16) + b"user\0helios\0\0"
    return struct.pack(">i", len(body) + 4) + body


@pytest.mark.parametrize("encryption", ["sslmode=disable", "sslmode=require"])
def test_psycopg_keeps_its_address_and_encryption(shared: HeliosServer, encryption: str) -> None:
    query = "SELECT ssl, inet_server_port(), inet_client_port() FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    with psycopg.connect(f"{info_of(shared).dsn} {encryption}") as link:
        with socket.fromfd(link.fileno(), socket.AF_INET, socket.SOCK_STREAM) as same:
            own_port = same.getsockname()[1]
        assert link.execute(query).fetchall() == [(encryption == "sslmode=require", shared.any_port, own_port)]


def test_psycopg2_cancels_through_the_port(shared: HeliosServer) -> None:
    link = psycopg2.connect(info_of(shared).dsn)
    with psycopg.connect(shared.info.dsn, autocommit=True) as watcher:

        def cancel() -> None:
            sleeping = "SELECT 1 FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(60)'"
            wait_until(lambda: bool(watcher.execute(sleeping).fetchall()), SECONDS_MAX, "the statement")
            link.cancel()

        canceler = threading.Thread(target=cancel)
        canceler.start()
        with pytest.raises(psycopg2.errors.QueryCanceled):
            link.cursor().execute("SELECT pg_sleep(60)")
        canceler.join()
    link.close()


def test_asyncpg_begins_with_tls(shared: HeliosServer) -> None:
    async def ask() -> bool:
        info = info_of(shared)
        link = await asyncpg.connect(
            host=info.host, port=info.port, user=info.user, password=info.password, database=info.database,
            ssl=client_context("postgresql"), direct_tls=True,
        )
        try:
            return await link.fetchval("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
        finally:
            await link.close()

    assert asyncio.run(ask()) is True


@pytest.mark.parametrize("driver", ["node_postgres", "pgx"])
def test_drivers_of_other_languages(shared: HeliosServer, driver: str) -> None:
    with shared.info.connect() as connection:
        connection.query(f"CREATE SCHEMA {driver}")
    getattr(languages, f"test_{driver}")(info_of(shared), driver)


def test_pgjdbc_begins_with_tls(shared: HeliosServer) -> None:
    url = f"jdbc:postgresql://127.0.0.1:{shared.any_port}/helios?sslmode=require&sslNegotiation=direct"
    command = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{BUILD / 'jdbc'}/*", TEST / "protocol/java/OneValue.java"]
    query = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    done = subprocess.run(
        [*command, url, "helios", shared.info.password, query], capture_output=True, text=True, timeout=110, check=False
    )
    assert done.stdout == "true\n", done.stderr


@pytest.mark.parametrize("protocol", ["tcp", "tcps"])
def test_oracledb_keeps_its_encryption(shared: HeliosServer, protocol: str) -> None:
    address = f"{protocol}://127.0.0.1:{shared.any_port}/helios?ssl_server_dn_match=false"
    with (
        oracledb.connect(address, user="helios", password=shared.info.password, ssl_context=client_context()) as link,
        psycopg.connect(shared.info.dsn) as watcher,
    ):
        found = watcher.execute("SELECT ssl FROM pg_stat_ssl WHERE pid = %s", [link.session_id]).fetchall()
        assert found == [(protocol == "tcps",)]


@pytest.mark.parametrize("alpn", [None, (), ("http/1.1",)])
def test_http_has_the_doors_but_no_pages_of_operators(shared: HeliosServer, alpn: tuple[str, ...] | None) -> None:
    def ask(method: str, path: str, body: str | None = None) -> tuple[int, bytes]:
        link = http.client.HTTPConnection("127.0.0.1")
        link.sock = dial(shared) if alpn is None else client_context(*alpn).wrap_socket(dial(shared))
        link.request(method, path, body)
        answer = link.getresponse()
        result = answer.status, answer.read()
        link.close()
        return result

    login = json.dumps({"data": {"LOGIN_NAME": "helios", "PASSWORD": shared.info.password}})
    assert json.loads(ask("POST", "/session/v1/login-request", login)[1])["success"] is True
    assert [ask("GET", path)[0] for path in ("/metrics", "/health/readiness", "/console/")] == [404] * 3


def test_bytes_may_come_one_by_one(shared: HeliosServer) -> None:
    with dial(shared) as link:
        for byte in startup_packet():
            link.sendall(bytes([byte]))
            # A whole login in between, so that the server has looked at the byte.
            shared.info.connect().close()
        assert link.recv(1) == b"R"


def test_garbage_and_half_beginnings_end_their_own_connection(shared: HeliosServer) -> None:
    for garbage in (b"SSH-2.0-x\r\n", b"\xff" * 40, b"\x16\x03\x01\xff\xff", b"\x16\x03\x01\0\5\1\0\0\1x"):
        with dial(shared, garbage) as link:
            assert is_closed(link), garbage
    for beginning in (b"", b"\0", b"\0\0\0\x08\x04", b"\x16\x03\x01\x02\0\x01", b"GET"):
        with dial(shared, beginning) as link:
            link.shutdown(socket.SHUT_WR)
            assert is_closed(link), beginning
    # PostgreSQL's direct TLS must name itself.
    with client_context().wrap_socket(dial(shared)) as link:
        link.sendall(startup_packet())
        assert is_closed(link)
    info_of(shared).connect().close()


def test_clients_that_send_one_byte_hold_no_thread_and_no_stop(narrow: HeliosServer) -> None:
    silent = [dial(narrow, first) for first in (b"\0", b"\x16", b"G", b"\x12", b"\x16\x03\x01\x02\0\x01") * 10]
    silent.append(client_context().wrap_socket(dial(narrow)))
    silent[-1].sendall(b"G")
    with psycopg.connect(info_of(narrow).dsn, connect_timeout=int(SECONDS_MAX)) as link:
        assert link.execute("SELECT 1").fetchall() == [(1,)]
    silent[0].sendall(startup_packet()[1:])
    assert silent[0].recv(1) == b"R"
    narrow.stop()
    assert all(is_closed(link) for link in silent[1:])
    assert "canceling the statements" not in narrow.log_path.read_text()
    for link in silent:
        link.close()


def test_the_login_deadline_and_the_bound_of_an_address_hold(narrow: HeliosServer) -> None:
    waiting = [dial(narrow, b"\0") for _ in range(256)]
    with dial(narrow) as one_more:
        assert is_closed(one_more)
    for link in waiting:
        link.close()
    narrow.stop()
    narrow.set_options(["--any-port", "0", "--login-timeout", "200ms"])
    narrow.restart()
    with dial(narrow, b"\0") as link:
        assert is_closed(link)
