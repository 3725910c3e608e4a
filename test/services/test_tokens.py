"""Access tokens: who may make them, and what they open."""

import json
import urllib.error
import urllib.request

import psycopg
import pytest
from harness.helios import HeliosServer


def one(connection: psycopg.Connection, statement: str) -> str:
    (value,) = connection.execute(statement).fetchone() or ("",)
    return value


def user_of(server: HeliosServer, token: str) -> str | int:
    """Whom the server takes the token for, or the status of its refusal."""
    request = urllib.request.Request(
        f"http://127.0.0.1:{server.http_port}/api/2.0/sql/statements",
        json.dumps({"statement": "SELECT current_user()"}).encode(),
        {"Authorization": f"Bearer {token}"},
    )
    try:
        with urllib.request.urlopen(request) as response:
            return json.load(response)["result"]["data_array"][0][0]
    except urllib.error.HTTPError as error:
        return error.code


def test_a_token_opens_until_it_is_revoked(password_server: HeliosServer, admin: psycopg.Connection) -> None:
    admin.execute("CREATE ROLE token_ann LOGIN")
    token = one(admin, "SELECT helios_create_token('laptop', 'token_ann')")
    assert user_of(password_server, token) == "token_ann"
    assert user_of(password_server, token[:-1]) == 403
    admin.execute("ALTER ROLE token_ann NOLOGIN")
    assert user_of(password_server, token) == 403
    admin.execute("ALTER ROLE token_ann LOGIN; ALTER ROLE token_ann RENAME TO token_anna")
    assert user_of(password_server, token) == "token_anna"
    admin.execute("SELECT helios_revoke_token('laptop', 'token_anna')")
    assert user_of(password_server, token) == 403


def test_a_token_expires_and_follows_its_transaction(password_server: HeliosServer, admin: psycopg.Connection) -> None:
    assert user_of(password_server, one(admin, "SELECT helios_create_token('past', valid_for => '-1 s')")) == 403
    assert user_of(password_server, one(admin, "SELECT helios_create_token('day', valid_for => '1 day')")) == "helios"
    with admin.transaction(force_rollback=True):
        undone = one(admin, "SELECT helios_create_token('undone')")
    assert user_of(password_server, undone) == 403
    with pytest.raises(psycopg.errors.DuplicateObject):
        admin.execute("SELECT helios_create_token('day')")
    with pytest.raises(psycopg.errors.ReadOnlySqlTransaction), admin.transaction():
        admin.execute("SET TRANSACTION READ ONLY; SELECT helios_create_token('read')")


def test_tokens_take_the_right_to_set_the_password(admin: psycopg.Connection) -> None:
    admin.execute("CREATE ROLE token_bob LOGIN; CREATE ROLE token_keeper LOGIN CREATEROLE")
    admin.execute("SELECT helios_create_token('secret')")
    for role, other in (("token_bob", "token_keeper"), ("token_keeper", "helios")):
        admin.execute(f"SET SESSION AUTHORIZATION {role}")
        admin.execute("SELECT helios_create_token('own')")
        for function in ("helios_create_token", "helios_revoke_token"):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                admin.execute(f"SELECT {function}('secret', '{other}')")
        seen = {row[0] for row in admin.execute("SELECT rolname FROM helios_tokens")}
        assert role in seen
        assert other not in seen


def test_a_token_survives_a_restart_and_is_not_stored() -> None:
    server = HeliosServer(auth="scram")
    try:
        server.start()
        with psycopg.connect(server.info.dsn, autocommit=True) as connection:
            token = one(connection, "SELECT helios_create_token('laptop')")
        server.kill()
        for path in [server.log_path, *server.data_dir.rglob("*")]:
            assert not path.is_file() or token[-64:].encode() not in path.read_bytes(), path
        server.start()
        assert user_of(server, token) == "helios"
    finally:
        server.close()
