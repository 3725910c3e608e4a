"""Connections to foreign servers: who may have them, how they end, and what tools see."""

import concurrent.futures
import os
import subprocess
from collections.abc import Iterator

import pytest
from foreign import add_server, import_public, new_database, remote_sql, rows, sqlstate, value
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.ports import free_port
from harness.postgres import PostgresServer
from harness.target import ConnInfo, wait_until
from harness.wire import Connection

LINKS = "FROM pg_stat_activity WHERE application_name = 'postgres_fdw' AND datname = current_database()"


@pytest.fixture
def far(postgres_db: ConnInfo) -> Iterator[Connection]:
    with postgres_db.connect() as connection:
        connection.query(
            "CREATE TABLE t (a int); INSERT INTO t VALUES (1);"
            "CREATE VIEW slow AS SELECT pg_sleep(100)::text AS a;"
            "CREATE VIEW who AS SELECT pg_backend_pid() AS pid"
        )
        yield connection


@pytest.fixture
def near(far: Connection, postgres_db: ConnInfo, helios_db: ConnInfo) -> Iterator[Connection]:
    del far
    with helios_db.connect() as connection:
        import_public(connection, postgres_db)
        yield connection


def wait_for_links(far: Connection, condition: str, count: int) -> None:
    sql = f"SELECT count(*) {LINKS} AND {condition}"
    wait_until(lambda: value(far, sql) == str(count), 30, f"{count} links with {condition}")


def test_a_session_keeps_its_connection_until_told(near: Connection, far: Connection) -> None:
    first = value(near, "TABLE who")
    assert value(near, "TABLE who") == first
    near.query("ALTER SERVER far OPTIONS (connect_timeout '20')")
    assert value(near, "TABLE who") != first
    assert value(near, "SELECT postgres_fdw_disconnect('far')") == "t"
    assert value(near, "SELECT postgres_fdw_disconnect_all()") == "f"
    near.query("ALTER SERVER far OPTIONS (keep_connections 'off')")
    assert value(near, "TABLE who") != value(near, "TABLE who")
    wait_for_links(far, "true", 0)


def test_a_transaction_sees_one_state_of_the_server(near: Connection, far: Connection) -> None:
    near.query("BEGIN; TABLE t")
    far.query("INSERT INTO t VALUES (2)")
    assert value(near, "SELECT count(*) FROM t") == "1"
    assert sqlstate(near, "PREPARE TRANSACTION 'x'") == "0A000"
    assert value(near, "SELECT count(*) FROM t") == "2"


def test_a_lost_connection_fails_its_transaction_alone(near: Connection, far: Connection) -> None:
    def cut() -> None:
        far.query(f"SELECT pg_terminate_backend(pid) {LINKS}")
        wait_for_links(far, "true", 0)

    near.query("CREATE TABLE own (a int); TABLE t")
    cut()
    near.query("BEGIN; INSERT INTO t VALUES (2); INSERT INTO own VALUES (2); SAVEPOINT s")
    cut()
    assert sqlstate(near, "TABLE t") == "08006"
    near.query("ROLLBACK TO s")
    assert sqlstate(near, "COMMIT") == "08006"
    assert rows(near, "TABLE t UNION ALL TABLE own") == [("1",)]
    near.query(f"ALTER SERVER far OPTIONS (SET port '{free_port()}')")
    assert sqlstate(near, "TABLE t") == "08001"


def test_cancel_and_timeout_reach_the_server(near: Connection, far: Connection) -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(sqlstate, near, "TABLE slow")
        wait_for_links(far, "wait_event = 'PgSleep'", 1)
        near.cancel()
        assert waiting.result() == "57014"
    wait_for_links(far, "state <> 'idle'", 0)
    assert sqlstate(near, "SET LOCAL statement_timeout = 200; TABLE slow") == "57014"
    wait_for_links(far, "state <> 'idle'", 0)
    assert rows(near, "TABLE t") == [("1",)]


def test_a_server_that_stops_does_not_wait_for_others(far: Connection, postgres_db: ConnInfo) -> None:
    server = HeliosServer(options=["--shutdown-grace", "0s"])
    try:
        server.start()
        with server.info.connect() as connection:
            import_public(connection, postgres_db)
            connection.send("Q", b"TABLE slow\0")
            wait_for_links(far, "wait_event = 'PgSleep'", 1)
            server.stop()
        server.restart()
        with server.info.connect() as connection:
            assert rows(connection, "TABLE t") == [("1",)]
    finally:
        server.close()


def test_a_statement_that_runs_again_writes_once(near: Connection, far: Connection, helios_db: ConnInfo) -> None:
    near.query("CREATE TABLE own (a int); INSERT INTO own VALUES (10)")
    with helios_db.connect() as other, concurrent.futures.ThreadPoolExecutor() as pool:
        other.query("BEGIN; UPDATE own SET a = 20")
        both = "WITH w AS (INSERT INTO t VALUES (2) RETURNING a) UPDATE own SET a = own.a + w.a FROM w"
        waiting = pool.submit(near.query, both)
        wait_for_links(far, "backend_xid IS NOT NULL", 1)
        other.query("COMMIT")
        waiting.result()
    assert rows(near, "TABLE t UNION ALL TABLE own ORDER BY 1") == [("1",), ("2",), ("22",)]


def test_rows_of_remote_partitions_are_told_apart(near: Connection, far: Connection) -> None:
    far.query(
        "CREATE TABLE p (k int, v text) PARTITION BY LIST (k);"
        "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); CREATE TABLE p2 PARTITION OF p DEFAULT;"
        "INSERT INTO p VALUES (1, 'a'), (2, 'b')"
    )
    near.query("IMPORT FOREIGN SCHEMA public EXCEPT (t, slow, who) FROM SERVER far INTO public")
    assert rows(near, "SELECT to_regclass('p1')") == [(None,)]
    near.query("UPDATE p SET v = upper(v) WHERE v ~ 'a'")
    assert rows(far, "TABLE p ORDER BY k") == [("1", "A"), ("2", "b")]


def test_writes_need_few_statements(near: Connection, far: Connection) -> None:
    far.query(
        "CREATE SEQUENCE statements; CREATE FUNCTION tick() RETURNS trigger LANGUAGE plpgsql AS "
        "$$ BEGIN PERFORM nextval('public.statements'); RETURN NULL; END $$;"
        "CREATE TRIGGER tick AFTER INSERT OR UPDATE ON t EXECUTE FUNCTION tick()"
    )
    near.query("ALTER FOREIGN TABLE t OPTIONS (batch_size '500')")
    near.query("INSERT INTO t SELECT generate_series(2, 1001)")
    assert value(far, "SELECT last_value FROM statements") == "2"
    assert remote_sql(near, "UPDATE t SET a = a + 1 WHERE a > 5") == [
        "UPDATE public.t r1 SET a = (r1.a + 1) WHERE (r1.a > 5)"
    ]


def test_import_takes_its_options(near: Connection, far: Connection) -> None:
    far.query(
        'CREATE SCHEMA "S"; CREATE TABLE "S".other (); CREATE TABLE "S"."T x" '
        '("a b" int NOT NULL DEFAULT 5, c text COLLATE "C", g int GENERATED ALWAYS AS ("a b") STORED)'
    )
    near.query(
        'CREATE SCHEMA a; CREATE SCHEMA b; IMPORT FOREIGN SCHEMA "S" FROM SERVER far INTO a;'
        'IMPORT FOREIGN SCHEMA "S" LIMIT TO ("T x") FROM SERVER far INTO b OPTIONS (import_default '
        "'true', import_not_null 'false', import_collate 'false', import_generated 'false')"
    )
    assert rows(
        near,
        "SELECT table_schema, is_nullable, column_default, collation_name, is_generated FROM "
        "information_schema.columns WHERE table_name = 'T x' ORDER BY 1, ordinal_position",
    ) == [
        ("a", "NO", None, None, "NEVER"),
        ("a", "YES", None, "C", "NEVER"),
        ("a", "YES", None, None, "ALWAYS"),
        ("b", "YES", "5", None, "NEVER"),
        ("b", "YES", None, None, "NEVER"),
        ("b", "YES", None, None, "NEVER"),
    ]
    assert rows(near, "SELECT count(*), to_regclass('b.other') FROM a.other") == [("0", None)]
    assert sqlstate(near, "IMPORT FOREIGN SCHEMA nope FROM SERVER far INTO a") == "HV00Q"


def test_others_than_superusers_need_a_server_that_asks_for_a_password(near: Connection) -> None:
    near.query("CREATE ROLE trusted; GRANT SELECT ON t TO trusted")
    read = "SET LOCAL ROLE trusted; TABLE t"
    assert sqlstate(near, read) == "42704"
    near.query(
        "DROP USER MAPPING FOR helios SERVER far;CREATE USER MAPPING FOR PUBLIC SERVER far OPTIONS (user 'helios')"
    )
    assert sqlstate(near, read) == "2F003"
    near.query("ALTER USER MAPPING FOR PUBLIC SERVER far OPTIONS (password 'unasked')")
    assert sqlstate(near, read) == "2F003"
    # Nor do they get the connection that a superuser has opened.
    assert sqlstate(near, f"TABLE t; {read}") == "2F003"
    near.query("ALTER USER MAPPING FOR PUBLIC SERVER far OPTIONS (password_required 'false')")
    assert rows(near, read) == [("1",)]


def test_roles_share_no_login_under_a_mapping_that_names_nobody(near: Connection, far: Connection) -> None:
    far.query("CREATE USER guest; CREATE VIEW me AS SELECT current_user::text AS name; GRANT SELECT ON me TO guest")
    near.query(
        "CREATE ROLE guest; CREATE FOREIGN TABLE me (name text) SERVER far; GRANT SELECT ON me TO guest;"
        "DROP USER MAPPING FOR helios SERVER far;"
        "CREATE USER MAPPING FOR PUBLIC SERVER far OPTIONS (password_required 'false')"
    )
    assert rows(near, "TABLE me; SET LOCAL ROLE guest; TABLE me") == [("guest",)]


def test_views_log_in_as_their_owners(helios_db: ConnInfo, helios_server: HeliosServer) -> None:
    server = PostgresServer(auth="scram")
    try:
        server.start()
        with server.info.connect() as far, helios_db.connect() as near:
            far.query(
                "CREATE USER ann PASSWORD 'ann-secret'; CREATE USER bob PASSWORD 'bob-secret';"
                "CREATE VIEW who AS SELECT current_user::text AS name;"
                "CREATE TABLE t (a int, by text DEFAULT current_user); GRANT ALL ON who, t TO PUBLIC"
            )
            add_server(near, server.info)
            near.query(
                "CREATE FOREIGN TABLE who (name text) SERVER far; CREATE ROLE ann; CREATE ROLE bob;"
                "CREATE FOREIGN TABLE t (a int) SERVER far;"
                "CREATE VIEW of_ann AS TABLE who; ALTER VIEW of_ann OWNER TO ann;"
                "CREATE VIEW t_of_ann AS TABLE t; ALTER VIEW t_of_ann OWNER TO ann;"
                "CREATE VIEW of_all WITH (security_invoker) AS TABLE who;"
                "GRANT ALL ON ALL TABLES IN SCHEMA public TO PUBLIC;"
                "CREATE USER MAPPING FOR ann SERVER far OPTIONS (password 'ann-secret');"
                "CREATE USER MAPPING FOR bob SERVER far OPTIONS (password 'bad-secret')"
            )
            error = near.try_query("SET LOCAL ROLE bob; TABLE who")[-1].error
            assert error is not None
            assert error.sqlstate == "08001"
            assert "-secret" not in str(error.fields)
            near.query("ALTER USER MAPPING FOR bob SERVER far OPTIONS (SET password 'bob-secret')")
            assert sqlstate(near, "CREATE USER MAPPING FOR bob SERVER far OPTIONS (\"password\" 'x-secret')")
            near.query("SET ROLE bob")
            assert rows(near, "SELECT * FROM of_ann a JOIN of_all b ON a.name <> b.name") == [("ann", "bob")]
            near.query("INSERT INTO t_of_ann VALUES (1)")
            near.query("INSERT INTO t VALUES (2)")
            assert rows(far, "TABLE t ORDER BY a") == [("1", "ann"), ("2", "bob")]
    finally:
        server.close()
    assert "-secret" not in helios_server.log_path.read_text()


def run_tool(tool: str, database: ConnInfo, *arguments: str, text: str = "") -> str:
    return subprocess.run(
        [str(POSTGRES_BIN / tool), *arguments],
        env=os.environ | database.environment,
        input=text,
        capture_output=True,
        text=True,
        check=True,
    ).stdout


def test_psql_and_pg_dump_show_what_they_show_of_postgres(
    far: Connection, postgres_db: ConnInfo, helios_db: ConnInfo, helios_server: HeliosServer
) -> None:
    twin = new_database(postgres_db, "near_tools")
    for database in (helios_db, twin):
        with database.connect() as near:
            import_public(near, postgres_db)
            near.query(
                "CREATE FOREIGN DATA WRAPPER own HANDLER postgres_fdw_handler VALIDATOR "
                "postgres_fdw_validator; ALTER SERVER far VERSION '15'; COMMENT ON SERVER far IS 'x';"
                "GRANT USAGE ON FOREIGN SERVER far TO PUBLIC; ALTER FOREIGN TABLE t ADD CHECK (a > 0);"
                "GRANT USAGE ON FOREIGN DATA WRAPPER own TO PUBLIC; CREATE VIEW v AS TABLE t"
            )
    commands = "\\des+\n\\deu+\n\\det+\n\\dew+\n\\dE\n\\d t\n"
    assert run_tool("psql", helios_db, "-X", text=commands) == run_tool("psql", twin, "-X", text=commands)
    # Dumps sort the options, so restored databases are compared with each other.
    shown = set()
    ways = [(twin, postgres_db), (helios_db, postgres_db), (helios_db, helios_server.info)]
    for number, (source, server) in enumerate(ways):
        restored = new_database(server, f"restored_foreign_{number}")
        run_tool("psql", restored, "-X", "-v", "ON_ERROR_STOP=1", text=run_tool("pg_dump", source))
        shown.add(run_tool("psql", restored, "-X", text=commands))
        with restored.connect() as near:
            assert rows(near, "TABLE v") == rows(far, "TABLE t") == [("1",)]
    assert len(shown) == 1
