"""Logins, tokens and the bounds on sessions. test_snowflake_drivers.py has 4.x run most too."""

import base64
import itertools
import re
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from harness.helios import HeliosServer
from harness.target import wait_until
from snowflake_clients import ENDLESS, ByHand, connect, fetch, rows, value

from snowflake.connector import errors  # isort: skip

_user_numbers = itertools.count(1)


@pytest.fixture
def user(admin: psycopg.Connection) -> str:
    """A role without rights, whose password is "secret"."""
    name = f"analyst_{next(_user_numbers)}"
    admin.execute(f"CREATE ROLE {name} LOGIN PASSWORD 'secret'")
    return name


@pytest.fixture
def small_server() -> Iterator[HeliosServer]:
    server = HeliosServer(options=["--http-result-limit", "20MB"])
    try:
        server.start()
        yield server
    finally:
        server.close()


def metric(server: HeliosServer, name: str) -> float:
    text = fetch(f"http://127.0.0.1:{server.http_port}/metrics")[1].decode()
    return float(re.search(rf"^heliosdb_{name} (\S+)", text, re.MULTILINE)[1])


@pytest.mark.checklist(1)
def test_a_password_gives_the_rights_of_its_role(
    password_server: HeliosServer, admin: psycopg.Connection, user: str
) -> None:
    admin.execute(f"CREATE TABLE closed_to_{user} (id int)")
    with connect(password_server, user=user.upper(), password="secret") as connection:
        assert value(connection, "SELECT CURRENT_USER()") == user.upper()
        with pytest.raises(errors.ProgrammingError, match="003001"):
            rows(connection, f"SELECT * FROM closed_to_{user}")
    for name in (user, "nobody"):
        with pytest.raises(errors.DatabaseError, match="Incorrect username or password"):
            connect(password_server, user=name, password="wrong")


@pytest.mark.checklist(1, 8)
def test_a_role_must_be_granted(password_server: HeliosServer, admin: psycopg.Connection, user: str) -> None:
    with pytest.raises(errors.DatabaseError, match="Role 'HELIOS' specified"):
        connect(password_server, user=user, password="secret", role="helios")
    admin.execute(f"CREATE ROLE of_{user}; GRANT of_{user} TO {user}")
    with connect(password_server, user=user, password="secret", role=f"of_{user}") as connection:
        assert connection.role.upper() == value(connection, "SELECT CURRENT_ROLE()") == f"OF_{user.upper()}"


@pytest.mark.checklist(1)
def test_a_revoked_token_ends_its_sessions(password_server: HeliosServer, admin: psycopg.Connection, user: str) -> None:
    (token,) = admin.execute("SELECT helios_create_token('laptop', %s)", [user]).fetchone()
    by_token = {"authenticator": "PROGRAMMATIC_ACCESS_TOKEN", "token": token}
    with pytest.raises(errors.DatabaseError, match="Incorrect"):
        connect(password_server, user="helios", **by_token)
    connections = [connect(password_server, user=user, **by_token), connect(password_server, user=user, password=token)]
    assert [value(connection, "SELECT CURRENT_USER()") for connection in connections] == [user.upper()] * 2
    admin.execute("SELECT helios_revoke_token('laptop', %s)", [user])
    for connection in connections:
        with pytest.raises(errors.Error, match=r"New login required|revoked"):
            rows(connection, "SELECT 1")
        connection.close()


@pytest.mark.checklist(1)
def test_a_key_pair_logs_in(password_server: HeliosServer, admin: psycopg.Connection, user: str) -> None:
    own, other = (rsa.generate_private_key(65537, 2048) for _ in range(2))
    public = own.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    admin.execute(f"ALTER ROLE {user} SET snowflake.rsa_public_key = '{base64.b64encode(public).decode()}'")
    with connect(password_server, user=user, private_key=own) as connection:
        assert value(connection, "SELECT CURRENT_USER()") == user.upper()
    for name, key in [(user, other), ("helios", own)]:
        with pytest.raises(errors.DatabaseError, match="JWT token is invalid"):
            connect(password_server, user=name, private_key=key)


@pytest.mark.checklist(2)
def test_the_driver_renews_its_token_and_keeps_its_session(server: HeliosServer) -> None:
    with connect(server, session_parameters={"SESSION_TOKEN_VALIDITY": 1}) as connection:
        rows(connection, "CREATE TEMPORARY TABLE t AS SELECT 7 AS n")
        later = ByHand(server, SESSION_TOKEN_VALIDITY=1)
        wait_until(lambda: later.send("/session/heartbeat", {})["code"] == "390112", 20, "the tokens to expire")
        assert value(connection, "SELECT n FROM t") == 7
        assert connection.is_valid()


@pytest.mark.checklist(2)
def test_a_logout_ends_the_session_and_its_query(own_server: HeliosServer) -> None:
    connect(own_server).close()
    session = ByHand(own_server)
    session.query(ENDLESS, asyncExec=True)
    assert session.send("/session?delete=true", {})["success"]
    wait_until(lambda: metric(own_server, "http_sessions") == 0, 20, "the sessions to end")
    assert session.query("SELECT 1")["code"] == "390111"
    assert session.send("/session/token-request", {}, session.welcome["masterToken"])["code"] == "390114"


@pytest.mark.checklist(3)
def test_a_repeated_request_runs_once(server: HeliosServer) -> None:
    session = ByHand(server)
    session.query("CREATE TEMPORARY TABLE t (id INT)")
    first, again = (session.query("INSERT INTO t VALUES (1)", "one-id")["data"] for _ in range(2))
    assert (again["queryId"], again["rowset"]) == (first["queryId"], [["1"]])
    assert session.query("SELECT count(*) FROM t")["data"]["rowset"] == [["1"]]


@pytest.mark.checklist(6)
def test_the_driver_polls_a_slow_query(server: HeliosServer) -> None:
    with connect(server) as connection:
        # The door holds a request for ten seconds.
        assert value(connection, "SELECT 5 FROM (SELECT pg_sleep(10.2))") == 5


def test_a_result_is_its_users_alone(password_server: HeliosServer, user: str) -> None:
    owner = ByHand(password_server, password=password_server.info.password)
    query_id = owner.query("SELECT 'private'")["data"]["queryId"]
    other = ByHand(password_server, user, "secret")
    assert other.send(f"/queries/{query_id}/result")["code"] == "000709"
    assert other.query(f"SELECT * FROM TABLE(RESULT_SCAN('{query_id}'))")["code"] == "000709"
    assert other.send(f"/monitoring/queries/{query_id}")["data"]["queries"][0]["errorCode"] == "000709"


def test_results_that_nobody_fetches_make_room(small_server: HeliosServer) -> None:
    with psycopg.connect(small_server.info.dsn, autocommit=True) as pg:
        pg.execute("CREATE TABLE t AS SELECT repeat('x', 1000) || n AS s FROM generate_series(1, 6000) n")
    with connect(small_server) as connection:
        query_ids = [connection.cursor().execute_async("SELECT * FROM t")["queryId"] for _ in range(6)]
        assert len(rows(connection, "SELECT * FROM t")) == 6000
        assert metric(small_server, "http_result_disk_bytes") <= 20 << 20
        with pytest.raises(errors.ProgrammingError, match="Run the query again"):
            rows(connection, f"SELECT * FROM TABLE(RESULT_SCAN('{query_ids[0]}'))")
        with pytest.raises(errors.DatabaseError, match="Run the query again"):
            connection.get_query_status_throw_if_error(query_ids[0])
        with pytest.raises(errors.Error, match="room"):
            rows(connection, "SELECT * FROM t, (SELECT 1 FROM t LIMIT 9)")


def test_after_a_restart_the_driver_is_told_to_log_in(own_server: HeliosServer) -> None:
    connection = connect(own_server)
    rows(connection, "CREATE TABLE t AS SELECT 1 AS n")
    rows(connection, "BEGIN")
    rows(connection, "INSERT INTO t VALUES (2)")
    own_server.stop()
    own_server.restart(keeps_http_port=True)
    with pytest.raises(errors.Error, match="New login required"):
        rows(connection, "COMMIT")
    connection.close()
    with connect(own_server) as again:
        assert rows(again, "SELECT * FROM t") == [(1,)]


def test_a_thousand_idle_sessions_take_no_threads(own_server: HeliosServer) -> None:
    with connect(own_server) as first:
        sessions = [ByHand(own_server) for _ in range(1000)]
        assert metric(own_server, "http_sessions") == 1001
        assert len(list(Path(f"/proc/{own_server.pid}/task").iterdir())) < 100
        assert sessions[0].query("SELECT 1")["success"]
        assert value(first, "SELECT 1") == 1
