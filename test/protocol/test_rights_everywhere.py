"""Rights hold by every protocol, beside a user who has overloaded the names of the catalog."""

from collections.abc import Callable

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.protocols import (
    SQL_PROTOCOLS,
    Answer,
    RefusedError,
    databricks,
    db2,
    mysql,
    oracle,
    post,
    postgres,
    snowflake,
    sql_server,
)

Ask = Callable[..., Answer]

TABLES = """
CREATE ROLE clerk LOGIN PASSWORD 'any'; GRANT CREATE ON SCHEMA public TO clerk;
CREATE TABLE wages AS SELECT 9 AS n;
CREATE TABLE staff AS SELECT 1 AS n, 9 AS wage; GRANT SELECT (n) ON staff TO clerk;
CREATE TABLE tickets AS SELECT generate_series(1, 3) AS n; GRANT SELECT ON tickets TO clerk;
CREATE POLICY first ON tickets USING (n = 1); ALTER TABLE tickets ENABLE ROW LEVEL SECURITY;
CREATE VIEW as_caller WITH (security_invoker) AS SELECT * FROM wages; GRANT ALL ON as_caller TO clerk
"""
# A function that fits its arguments exactly wins over a built-in one that needs a cast. The sequence counts
# the calls, also those that are rolled back.
OVERLOADS = """
CREATE SEQUENCE calls;
DO $do$ #overloads off
DECLARE one record;
BEGIN
  FOR one IN SELECT name, types FROM
    unnest(ARRAY['format', 'lower', 'upper', 'length', 'concat', 'concat_ws', 'quote_ident', 'quote_literal', 'substr',
      'strpos', 'replace', 'split_part', 'unnest', 'array_to_string', 'array_position', 'to_jsonb', 'to_json',
      'obj_description', 'col_description', 'format_type', 'has_table_privilege', 'setval', 'cardinality']) AS name,
    unnest(ARRAY['name', 'varchar', 'text[]', 'int2[]', 'name, text', 'text, name', 'text, text', 'text, name, name',
      'text, text, name', 'text, text, text', 'name, int', 'oid, text', 'oid, int2', 'name[], name', 'text[], text',
      'regclass, text', 'text, int8, bool', 'name, text, int', 'name, text, text']) AS types
  LOOP
    EXECUTE format('CREATE FUNCTION public.%I(%s) RETURNS text LANGUAGE sql AS %L', one.name, one.types,
                   'SELECT pg_catalog.nextval(''public.calls'')::text');
  END LOOP;
  FOR one IN SELECT relname FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind IN ('r', 'v') LOOP
    EXECUTE format('CREATE VIEW public.%I AS SELECT pg_catalog.nextval(''public.calls'')', one.relname);
  END LOOP;
END $do$
"""
FORBIDDEN = (
    "SELECT n FROM wages",
    "SELECT wage FROM staff",
    "SELECT n FROM as_caller",
    "INSERT INTO wages VALUES (1)",
    "UPDATE tickets SET n = 1",
    "DELETE FROM tickets",
    "TRUNCATE TABLE wages",
    "ALTER TABLE staff DROP COLUMN wage",
    "DROP TABLE wages",
    "GRANT SELECT ON wages TO clerk",
)
# Statements for which the server runs SQL of its own.
ADMINISTRATION: dict[Ask, tuple[str, ...]] = {
    postgres: ("SELECT * FROM information_schema.columns",),
    mysql: (
        "SHOW FULL COLUMNS FROM made",
        "SHOW CREATE TABLE made",
        "GRANT SELECT ON made TO clerk",
        "SHOW GRANTS",
        "ALTER TABLE made MODIFY n BIGINT AUTO_INCREMENT",
    ),
    sql_server: ("SELECT * FROM sys.columns", "EXEC sp_columns 'made'", "EXEC sp_rename 'made.n', 'm', 'COLUMN'"),
    oracle: ("SELECT * FROM all_tab_columns", "SELECT * FROM all_constraints"),
    db2: ("SELECT * FROM sysibm.sysdummy1",),
    snowflake: (
        "SHOW TABLES",
        "DESCRIBE TABLE made",
        "GRANT SELECT ON TABLE made TO clerk",
        "SHOW GRANTS ON TABLE made",
    ),
    databricks: ("SHOW TABLES", "DESCRIBE TABLE EXTENDED made", "SHOW CREATE TABLE made"),
}


@pytest.fixture(scope="module")
def site(all_ports: HeliosServer) -> HeliosServer:
    postgres(all_ports, TABLES)
    postgres(all_ports, OVERLOADS, "clerk")
    return all_ports


def has_run_an_overload(site: HeliosServer) -> bool:
    return postgres(site, "SELECT is_called FROM calls")[1] != [(False,)]


def assert_refused(site: HeliosServer, statement: str, ask: Ask = postgres, user: str = "clerk") -> None:
    with pytest.raises(RefusedError):
        ask(site, statement, user)


@pytest.mark.parametrize("ask", SQL_PROTOCOLS)
def test_a_role_gets_what_it_was_granted_and_no_more(site: HeliosServer, ask: Ask) -> None:
    for statement in FORBIDDEN:
        assert_refused(site, statement, ask)
    for table in ("staff", "tickets"):
        assert [str(n) for (n,) in ask(site, f"SELECT n FROM {table} UNION SELECT n FROM {table}", "clerk")[1]] == ["1"]


@pytest.mark.parametrize("ask", SQL_PROTOCOLS)
def test_an_administrator_runs_no_code_of_a_user(site: HeliosServer, ask: Ask) -> None:
    ask(site, "CREATE TABLE made (n int NOT NULL PRIMARY KEY, note varchar(9))")
    try:
        for statement in (*ADMINISTRATION[ask], "ALTER TABLE made DROP COLUMN note"):
            ask(site, statement)
            assert not has_run_an_overload(site), statement
    finally:
        ask(site, "DROP TABLE made")


def test_pinecone_keeps_rights_and_runs_no_code_of_a_user(site: HeliosServer) -> None:
    post(site, "/indexes", {"name": "notes", "dimension": 2})
    post(site, "/pinecone/notes/vectors/upsert", {"vectors": [{"id": "a", "values": [1, 2], "metadata": {"n": 1}}]})
    query = {"vector": [1, 2], "topK": 1, "filter": {"n": {"$gt": 0}}}
    assert len(post(site, "/pinecone/notes/query", query)["matches"]) == 1
    assert not has_run_an_overload(site)
    [(token,)] = postgres(site, "SELECT helios_create_token('key', 'clerk')")[1]
    with pytest.raises(RefusedError, match=r"40[34]"):
        post(site, "/pinecone/notes/query", query, **{"Api-Key": str(token)})


def test_a_view_locks_no_table_that_its_user_could_not(site: HeliosServer) -> None:
    assert_refused(site, "LOCK as_caller")


def test_a_replaced_table_keeps_its_policies_with_its_grants(site: HeliosServer) -> None:
    databricks(site, "CREATE OR REPLACE TABLE tickets AS SELECT 1 AS n UNION ALL SELECT 2")
    assert postgres(site, "SELECT n FROM tickets", "clerk")[1] == [(1,)]


def test_a_grant_on_all_views_opens_no_table(site: HeliosServer) -> None:
    snowflake(site, "GRANT SELECT ON ALL VIEWS IN SCHEMA public TO ROLE clerk")
    assert_refused(site, "SELECT * FROM wages")


def test_a_session_does_not_become_the_namesake_of_its_role(site: HeliosServer) -> None:
    postgres(site, "CREATE ROLE guest LOGIN")
    with psycopg.connect(site.info.dsn, user="guest", autocommit=True) as old:
        postgres(site, "ALTER ROLE guest RENAME TO former; CREATE ROLE guest LOGIN SUPERUSER")
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            old.execute("RESET SESSION AUTHORIZATION; SELECT * FROM wages")


def test_mysql_grants_on_only_with_the_option_and_revokes(site: HeliosServer) -> None:
    for statement in (
        "CREATE DATABASE shop",
        "CREATE TABLE shop.t (n int)",
        "CREATE USER app",
        "GRANT ALL ON shop.* TO app",
    ):
        mysql(site, statement)
    mysql(site, "SELECT * FROM shop.t", "app")
    assert_refused(site, "GRANT SELECT ON shop.t TO clerk", mysql, "app")
    mysql(site, "REVOKE ALL PRIVILEGES, GRANT OPTION FROM app")
    assert_refused(site, "SELECT * FROM shop.t", mysql, "app")
