"""Event triggers ON login, which PostgreSQL has from version 17 on."""

import contextlib
from collections.abc import Callable, Iterator

import psycopg
import pymssql
import pymysql
import pytest
from harness.helios import HeliosServer
from harness.protocols import ALL_PORTS, Answer, mysql, postgres, sql_server

SETUP = """
CREATE ROLE guest LOGIN;
CREATE ROLE barred LOGIN;
CREATE TABLE logins (who text, what text);
GRANT ALL ON logins TO PUBLIC;
CREATE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO public.logins VALUES (session_user, tg_event || ' ' || tg_tag);
  RAISE NOTICE 'welcome';
  ASSERT session_user <> 'barred', 'not today';
END $$;
CREATE EVENT TRIGGER greet ON login EXECUTE FUNCTION greet();
"""
SWITCHED_OFF = "-c event_triggers=off"


@pytest.fixture
def guarded(target: str) -> Iterator[HeliosServer]:
    if target != "helios":
        pytest.skip("only HeliosDB speaks all protocols")
    with contextlib.closing(HeliosServer(options=ALL_PORTS)) as server:
        server.start()
        postgres(server, SETUP)
        yield server


@pytest.mark.parametrize("ask", [postgres, mysql, sql_server])
def test_an_error_refuses_the_login_and_undoes_the_writes(guarded: HeliosServer, ask: Callable[..., Answer]) -> None:
    with pytest.raises((psycopg.Error, pymysql.Error, pymssql.Error)):
        ask(guarded, "SELECT 1", "barred")
    assert ask(guarded, "SELECT DISTINCT who, what FROM logins", "guest")[1] == [("guest", "login LOGIN")]


def test_only_a_superuser_can_switch_them_off(guarded: HeliosServer) -> None:
    with pytest.raises(psycopg.Error, match="permission denied"):
        psycopg.connect(guarded.info.dsn, user="barred", options=SWITCHED_OFF)
    with psycopg.connect(guarded.info.dsn, options=SWITCHED_OFF) as session:
        assert session.execute("SELECT * FROM logins").fetchall() == []
        session.execute("SET postgresql_version = 18")
        assert session.execute("SELECT datname FROM pg_database WHERE dathasloginevt").fetchall() == [("helios",)]
