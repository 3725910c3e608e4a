"""Replication connections, message by message."""

import contextlib
import struct

import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo
from harness.wire import Connection, ConnectionLost, ServerError, parse_fields
from streams import end_stream, lsn_text, next_data, report, run, sqlstate_of, start_stream, wait_for

CONFIRMED = "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 's'"


@pytest.fixture
def db(helios_db: ConnInfo) -> ConnInfo:
    """Has a table t and a slot s."""
    run(
        helios_db,
        "CREATE TABLE t (id int PRIMARY KEY, v text)",
        "SELECT pg_create_logical_replication_slot('s', 'test_decoding')",
    )
    return helios_db


def replication(info: ConnInfo, **parameters: str) -> Connection:
    return info.connect(replication="database", **parameters)


def last_error(connection: Connection) -> dict[str, str]:
    while (message := connection.next()).kind != "E":
        pass
    return parse_fields(message.body)


def is_slot_free(info: ConnInfo) -> bool:
    return run(info, "SELECT active FROM pg_replication_slots WHERE slot_name = 's'") == [("f",)]


def test_a_replication_connection_also_runs_sql(db: ConnInfo) -> None:
    with replication(db) as connection:
        [(_, timeline, position, database)] = connection.query("IDENTIFY_SYSTEM")[0].text_rows()
        assert (timeline, database) == ("1", db.database)
        assert connection.query("SELECT pg_current_wal_lsn()")[0].text_rows() == [(position,)]
        assert connection.query("SHOW wal_level")[0].text_rows() == [("logical",)]
    with db.connect() as connection:
        assert sqlstate_of(connection, "IDENTIFY_SYSTEM") == "42601"


def test_physical_replication_is_refused(db: ConnInfo) -> None:
    with pytest.raises(ServerError, match="physical replication"):
        db.connect(replication="true")
    with replication(db) as connection:
        for command in ("BASE_BACKUP", "START_REPLICATION 0/0", "CREATE_REPLICATION_SLOT p PHYSICAL"):
            assert sqlstate_of(connection, command) == "0A000"


def test_changes_are_for_roles_with_the_attribute_replication(db: ConnInfo) -> None:
    run(db, "CREATE ROLE onlooker LOGIN")
    onlooker = db.with_user("onlooker")
    peek = "SELECT * FROM pg_logical_slot_peek_changes('s', NULL, NULL)"
    with pytest.raises(ServerError) as refusal:
        replication(onlooker)
    assert refusal.value.sqlstate == "42501"
    with replication(db), onlooker.connect() as connection:
        assert sqlstate_of(connection, peek) == "42501"
        assert connection.query("SELECT DISTINCT state FROM pg_stat_replication")[0].text_rows() == [(None,)]
    run(db, "ALTER ROLE onlooker REPLICATION")
    with replication(onlooker) as connection:
        assert sqlstate_of(connection, peek) == ""
        assert sqlstate_of(connection, "SELECT * FROM t") == "42501"


@pytest.mark.parametrize("words", ["", "EXPORT_SNAPSHOT", "(SNAPSHOT 'export')"])
def test_an_exported_snapshot_ends_where_the_stream_begins(db: ConnInfo, words: str) -> None:
    run(db, "INSERT INTO t VALUES (1)")
    with replication(db) as connection, db.connect() as reader:
        [(_, _, snapshot, _)] = connection.query(f"CREATE_REPLICATION_SLOT e LOGICAL test_decoding {words}")[
            0
        ].text_rows()
        run(db, "INSERT INTO t VALUES (2)")
        begin = f"BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT '{snapshot}'"
        assert reader.query(f"{begin}; SELECT id FROM t; COMMIT")[2].text_rows() == [("1",)]
        start_stream(connection, "e")
        next_data(connection)
        assert b"id[integer]:2" in next_data(connection)[1]
        assert sqlstate_of(reader, begin) == "22023"


def test_a_transaction_can_read_at_the_snapshot_of_a_temporary_slot(db: ConnInfo) -> None:
    create = "CREATE_REPLICATION_SLOT u TEMPORARY LOGICAL pgoutput USE_SNAPSHOT"
    with replication(db) as connection:
        assert sqlstate_of(connection, create) == "25000"
        connection.query("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ")
        connection.query(create)
        run(db, "INSERT INTO t VALUES (1)")
        assert connection.query("SELECT count(*) FROM t")[0].text_rows() == [("0",)]
    wait_for(lambda: not run(db, "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'u'"), "the slot's end")


def test_what_was_not_confirmed_comes_again(db: ConnInfo) -> None:
    run(db, "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (3)")
    with replication(db, application_name="reader") as connection:
        start_stream(connection, "s")
        messages = [next_data(connection) for _ in range(9)]
        first_end, second_end = messages[2][0], messages[5][0]
        report(connection, first_end)
        wait_for(lambda: run(db, CONFIRMED) == [(lsn_text(first_end),)], "the slot's move")
        assert run(db, "SELECT state, flush_lsn FROM pg_stat_replication WHERE application_name = 'reader'") == [
            ("streaming", lsn_text(first_end))
        ]
        assert end_stream(connection) == ["COPY 0", "START_REPLICATION"]
        start_stream(connection, "s")
        assert [next_data(connection) for _ in range(6)] == messages[3:]
        end_stream(connection)
        start_stream(connection, "s", start=second_end)
        assert [next_data(connection) for _ in range(3)] == messages[6:]


def test_lag_shows_until_the_client_has_had_everything(db: ConnInfo) -> None:
    lags = "SELECT write_lag > '0', flush_lag > '0', replay_lag > '0' FROM pg_stat_replication"
    run(db, "INSERT INTO t VALUES (1)")
    with replication(db, application_name="late") as connection:
        start_stream(connection, "s")
        end = [next_data(connection) for _ in range(3)][2][0]
        for shown in ("t", None):
            report(connection, end, wants_reply=True)
            wanted = [(shown,) * 3]
            wait_for(lambda wanted=wanted: run(db, f"{lags} WHERE application_name = 'late'") == wanted, "the lags")


def test_a_schema_is_not_dropped_while_a_publication_takes_it_in(db: ConnInfo) -> None:
    run(db, "CREATE SCHEMA gone; CREATE PUBLICATION p")
    with db.connect() as adder:
        adder.query("BEGIN; ALTER PUBLICATION p ADD TABLES IN SCHEMA gone")
        run(db, "DROP SCHEMA gone")
        assert sqlstate_of(adder, "COMMIT") == "40001"
    assert run(db, "TABLE pg_publication_namespace") == []


def test_a_report_beyond_the_stream_loses_nothing(db: ConnInfo) -> None:
    with replication(db) as connection:
        start_stream(connection, "s")
        report(connection, 1 << 60)
        wait_for(lambda: bool(run(db, "SELECT 1 FROM pg_stat_replication WHERE flush_lsn > 'FFFF/0'")), "the report")
        run(db, "INSERT INTO t VALUES (1)")
        first = next_data(connection)
        end_stream(connection)
        start_stream(connection, "s")
        assert next_data(connection) == first


def test_a_keepalive_tells_of_transactions_that_are_not_published(db: ConnInfo) -> None:
    run(db, "CREATE PUBLICATION p")
    with replication(db) as connection:
        connection.query("CREATE_REPLICATION_SLOT quiet LOGICAL pgoutput NOEXPORT_SNAPSHOT")
        start_stream(connection, "quiet", "(proto_version '1', publication_names 'p')")
        [(end,)] = run(db, "INSERT INTO t VALUES (1)", "SELECT pg_current_wal_lsn()")
        position = 0
        while lsn_text(position) != end:
            kind, position, _, _ = struct.unpack("!cQq?", connection.expect("d")[0].body)
            assert kind == b"k"


def test_a_client_is_asked_for_a_sign_of_life(db: ConnInfo) -> None:
    with replication(db, wal_sender_timeout="2s") as connection:
        start_stream(connection, "s")
        while not connection.expect("d")[0].body.endswith(b"\1"):
            pass
        report(connection, 0, wants_reply=True)
        assert connection.expect("d")[0].body[::17] == b"k\0"


def test_a_silent_client_is_sent_away(db: ConnInfo) -> None:
    with replication(db, wal_sender_timeout="200ms") as connection:
        start_stream(connection, "s")
        with contextlib.suppress(ConnectionLost):
            while True:
                connection.expect("d")
    wait_for(lambda: is_slot_free(db), "the slot")


def test_a_client_that_reads_nothing_is_still_heard(db: ConnInfo) -> None:
    run(db, "INSERT INTO t VALUES (0)", "INSERT INTO t SELECT i, repeat('x', 1000000) FROM generate_series(1, 30) i")
    with replication(db) as connection:
        start_stream(connection, "s")
        end = [next_data(connection) for _ in range(3)][2][0]
        report(connection, end)
        wait_for(lambda: run(db, CONFIRMED) == [(lsn_text(end),)], "the slot's move")
        sizes = [len(next_data(connection)[1]) // 1000000 for _ in range(32)]
        assert sizes == [0, *[1] * 30, 0]


def test_drop_waits_for_a_sender_that_is_terminated(db: ConnInfo) -> None:
    with replication(db) as sender, replication(db) as dropper:
        start_stream(sender, "s")
        assert sqlstate_of(dropper, "START_REPLICATION SLOT s LOGICAL 0/0") == "55006"
        assert sqlstate_of(dropper, "DROP_REPLICATION_SLOT s") == "55006"
        dropper.send("Q", b"DROP_REPLICATION_SLOT s WAIT\0")
        run(db, "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = 's'")
        assert last_error(sender)["C"] == "57P01"
        assert dropper.collect()[0].tag == "DROP_REPLICATION_SLOT"
        assert sqlstate_of(dropper, "DROP_REPLICATION_SLOT s") == "42704"


def test_a_cancel_ends_the_stream_but_not_the_connection(db: ConnInfo) -> None:
    with replication(db) as connection:
        start_stream(connection, "s")
        connection.cancel()
        assert last_error(connection)["C"] == "57014"
        connection.expect("Z")
        assert sqlstate_of(connection, "DROP_REPLICATION_SLOT s") == ""


@pytest.mark.parametrize(
    ("kind", "body"), [("d", b""), ("d", b"r\0\0"), ("d", b"?" * 34), ("Q", b"SELECT 1\0"), ("!", b"")]
)
def test_a_malformed_reply_ends_the_connection(db: ConnInfo, kind: str, body: bytes) -> None:
    with replication(db) as connection:
        start_stream(connection, "s")
        connection.send(kind, body)
        error = last_error(connection)
        assert (error["S"], error["C"]) == ("FATAL", "08P01")
    wait_for(lambda: is_slot_free(db), "the slot")


def test_pgoutput_writes_in_the_encoding_of_the_client(db: ConnInfo) -> None:
    run(db, "CREATE PUBLICATION p FOR TABLE t")
    with replication(db, client_encoding="LATIN1") as connection:
        connection.query("CREATE_REPLICATION_SLOT latin LOGICAL pgoutput")
        run(db, "INSERT INTO t VALUES (1, 'grüße')")
        start_stream(connection, "latin", "(proto_version '1', publication_names 'p')")
        assert [next_data(connection) for _ in range(3)][2][1].endswith("grüße".encode("latin-1"))


def test_senders_are_limited_and_end_with_the_server() -> None:
    server = HeliosServer(options=["--set", "max_wal_senders=1"])
    try:
        server.start()
        run(server.info, "CREATE TABLE t (a int); CREATE PUBLICATION p FOR TABLE t (a) WHERE (a > 1)")
        with replication(server.info) as connection:
            with pytest.raises(ServerError, match="max_wal_senders"):
                replication(server.info)
            connection.query("CREATE_REPLICATION_SLOT s LOGICAL test_decoding")
            start_stream(connection, "s")
            server.stop()
            assert last_error(connection)["C"] == "57P01"
        server.start()
        assert run(server.info, "SELECT attnames, rowfilter FROM pg_publication_tables") == [("{a}", "(a > 1)")]
    finally:
        server.close()
