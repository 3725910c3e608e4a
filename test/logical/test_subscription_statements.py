"""CREATE, ALTER and DROP SUBSCRIPTION: their errors, who may see what, and the tools that show them."""

import subprocess
from collections.abc import Iterator

import pytest
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo
from subscribing import Pair, await_true, rows, sqlstate, value

CREATE = "CREATE SUBSCRIPTION quiet CONNECTION 'dbname=none' PUBLICATION p"
ALTER = "ALTER SUBSCRIPTION quiet"

# None of them connects anywhere.
STATEMENTS = [
    f"{CREATE} WITH (connect = false, enabled = true)",
    f"{CREATE} WITH (connect = false, copy_data)",
    f"{CREATE} WITH (slot_name = NONE)",
    f"{CREATE} WITH (slot_name = NONE, enabled = false, create_slot = true)",
    f"{CREATE} WITH (connect = false, connect = false)",
    f"{CREATE} WITH (connect = false, binary = maybe)",
    f"{CREATE} WITH (connect = false, nonsense = 1)",
    f"{CREATE} WITH (connect = false, slot_name = 'Bad name')",
    f"{CREATE} WITH (connect = false, synchronous_commit = sometimes)",
    f"{CREATE}, p WITH (connect = false)",
    f"BEGIN; {CREATE}",
    "CREATE SUBSCRIPTION quiet CONNECTION 'nonsense' PUBLICATION p",
    f"{ALTER} ENABLE",
    f"{CREATE} WITH (connect = false)",
    f"{CREATE} WITH (connect = false)",
    f"{ALTER} REFRESH PUBLICATION",
    f"{ALTER} SET PUBLICATION q",
    f"{ALTER} ADD PUBLICATION p WITH (refresh = false)",
    f"{ALTER} DROP PUBLICATION q WITH (refresh = false)",
    f"{ALTER} DROP PUBLICATION p WITH (refresh = false)",
    f"{ALTER} ADD PUBLICATION q, r WITH (refresh = false)",
    f"{ALTER} DROP PUBLICATION q WITH (refresh = false)",
    f"{ALTER} SET (create_slot = false)",
    f"{ALTER} SET (binary, streaming = on, disable_on_error = 1, synchronous_commit = local)",
    f"{ALTER} SKIP (lsn = '0/0')",
    f"{ALTER} SKIP (lsn = 'nonsense')",
    f"{ALTER} SKIP (lsn = '1/ABC')",
    f"{ALTER} CONNECTION 'nonsense'",
    f"{ALTER} CONNECTION 'dbname=other'",
    "BEGIN; DROP SUBSCRIPTION quiet",
    f"{ALTER} SET (slot_name = NONE)",
    f"{ALTER} ENABLE",
    "CREATE ROLE quiet_owner",
    f"{ALTER} OWNER TO quiet_owner",
    f"SET ROLE quiet_owner; {CREATE} WITH (connect = false)",
    f"SET ROLE quiet_owner; {ALTER} DISABLE",
    "SET ROLE quiet_owner; DROP SUBSCRIPTION quiet",
    "SET ROLE quiet_owner; SELECT subconninfo FROM pg_subscription",
    "SET ROLE quiet_owner; SELECT * FROM pg_subscription",
    "SET ROLE quiet_owner; SELECT s::text FROM pg_subscription s",
    "SET ROLE quiet_owner; SELECT subname FROM pg_subscription WHERE subconninfo LIKE 'd%'",
    "SET ROLE quiet_owner; SELECT subname FROM pg_subscription WHERE subname = 'quiet'",
    "SET ROLE quiet_owner; SELECT * FROM pg_replication_origin_status",
    "SET ROLE quiet_owner; SELECT pg_stat_reset_subscription_stats(NULL)",
    "ALTER ROLE quiet_owner SUPERUSER",
    f"{ALTER} OWNER TO quiet_owner",
    "DROP ROLE quiet_owner",
    "COMMENT ON SUBSCRIPTION quiet IS 'asleep'",
    f"{ALTER} RENAME TO calm",
    """SELECT subname, subowner::regrole, subskiplsn, subenabled, subbinary, substream,
         subtwophasestate, subdisableonerr, subconninfo, subslotname, subsynccommit, subpublications,
         obj_description(oid, 'pg_subscription') FROM pg_subscription WHERE subname = 'calm'""",
    "SELECT pid, relid, received_lsn FROM pg_stat_subscription WHERE subname = 'calm'",
    "BEGIN; DROP SUBSCRIPTION calm; ROLLBACK",
    "DROP SUBSCRIPTION calm",
    "DROP SUBSCRIPTION calm",
    "DROP SUBSCRIPTION IF EXISTS calm",
    "DROP ROLE quiet_owner",
]


@pytest.fixture
def pair(postgres_db: ConnInfo, helios_db: ConnInfo) -> Iterator[Pair]:
    both = Pair(postgres_db, helios_db)
    both.both("CREATE TABLE t (id int PRIMARY KEY)")
    yield both
    both.drop()


def answer(info: ConnInfo, sql: str) -> object:
    with info.connect() as connection:
        result = connection.try_query(sql)[-1]
    return (result.tag, result.text_rows()) if result.error is None else result.error.sqlstate


def run_tool(name: str, info: ConnInfo, *arguments: str) -> str:
    command = [str(POSTGRES_BIN / name), f"--dbname={info.dsn}", *arguments]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def test_statements_answer_as_in_postgresql(pair: Pair) -> None:
    if pair.source_version != 15:
        pytest.skip("PostgreSQL 15 is the measure")
    ours = [(sql, answer(pair.target, sql)) for sql in STATEMENTS]
    assert ours == [(sql, answer(pair.source, sql)) for sql in STATEMENTS]
    assert sqlstate(pair.target, f"{CREATE} WITH (two_phase = true)") == "0A000"


def test_a_failed_create_leaves_no_slot(pair: Pair) -> None:
    pair.write("CREATE TABLE only_there (id int); CREATE PUBLICATION p FOR ALL TABLES")
    create = f"CREATE SUBSCRIPTION {pair.name} CONNECTION '{pair.source.dsn}' PUBLICATION p"
    assert sqlstate(pair.target, create) == "42P01"
    rows(pair.target, "CREATE VIEW only_there AS SELECT 1 AS id")
    assert sqlstate(pair.target, create) == "42809"
    assert sqlstate(pair.target, create.replace("dbname=", "dbname=no_")) == "08006"
    assert rows(pair.source, f"SELECT FROM pg_replication_slots WHERE slot_name = '{pair.name}'") == []


def test_workers_show_and_go_with_their_slot(pair: Pair) -> None:
    pair.subscribe()
    pair.write("INSERT INTO t VALUES (1)")
    pair.assert_same("t")
    worker = f"""FROM pg_stat_subscription s JOIN pg_stat_activity a USING (pid)
                 WHERE subname = '{pair.name}' AND relid IS NULL"""
    await_true(pair.target, f"SELECT backend_type = 'logical replication worker' {worker}")
    assert value(pair.target, f"SELECT pg_terminate_backend(pid) {worker}") == "t"
    pair.write("INSERT INTO t VALUES (2)")
    pair.assert_same("t")
    origin = f"""SELECT remote_lsn > '0/0' FROM pg_replication_origin_status, pg_subscription
                 WHERE external_id = 'pg_' || oid AND subname = '{pair.name}'"""
    assert value(pair.target, origin) == "t"

    elsewhere = pair.target.with_database("helios")
    assert sqlstate(elsewhere, f"DROP DATABASE {pair.target.database}") == "55006"
    rows(elsewhere, f"CREATE DATABASE copy_{pair.name} TEMPLATE {pair.target.database}")
    assert value(elsewhere, f"SELECT count(*) FROM pg_subscription WHERE subname = '{pair.name}'") == "1"

    rows(pair.target, f"DROP SUBSCRIPTION {pair.name}")
    slots = f"SELECT slot_name FROM pg_replication_slots WHERE database = '{pair.source.database}'"
    assert rows(pair.source, slots) == []


def test_a_dump_restores_it_and_psql_lists_it(pair: Pair, second_helios_db: ConnInfo) -> None:
    pair.subscribe("binary, disable_on_error")
    assert f"{pair.name}|helios|t|{{p}}|t|f|d|t|off|" in run_tool("psql", pair.target, "-XAtc", r"\dRs+")
    pair.await_ready()
    dump = run_tool("pg_dump", pair.target)
    pair.alter("DISABLE")
    restored = Pair(pair.source, second_helios_db, pair.name)
    subprocess.run(
        [str(POSTGRES_BIN / "psql"), "-Xq", "--set=ON_ERROR_STOP=1", second_helios_db.dsn],
        input=dump,
        check=True,
        capture_output=True,
        text=True,
    )
    restored.alter("ENABLE")
    restored.alter("REFRESH PUBLICATION")
    restored.write("INSERT INTO t VALUES (1)")
    restored.assert_same("t")
    restored.drop()


def test_the_password_is_kept_nowhere_else(pair: Pair, helios_server: HeliosServer) -> None:
    source = pair.source.with_user(pair.source.user, "hush-hush")
    with pair.target.connect(log_statement="all", slow_statement_duration="0") as connection:
        for conninfo in (source.dsn, f"postgresql://{source.url}", "password=a hush-hush"):
            connection.try_query(f"CREATE SUBSCRIPTION {pair.name} CONNECTION '{conninfo}' PUBLICATION p")
            connection.try_query(f"ALTER SUBSCRIPTION {pair.name} CONNECTION '{conninfo}'")
    for view in ("pg_stat_statements", "helios_slow_statements"):
        kept = str(rows(pair.target, f"SELECT * FROM {view}"))
        assert "SUBSCRIPTION" in kept
        assert "hush-hush" not in kept
    log = helios_server.log_path.read_text()
    assert f"CREATE SUBSCRIPTION {pair.name} CONNECTION" in log
    assert "hush-hush" not in log
