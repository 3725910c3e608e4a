"""pg_recvlogical, psycopg2, Debezium, psql and pg_dump, unmodified."""

import json
import queue
import subprocess
import threading
from pathlib import Path
from typing import Any

import psycopg2
import psycopg2.extras
from harness.paths import BUILD, POSTGRES_BIN
from harness.target import ConnInfo
from streams import WAIT_SECONDS, lsn_text, run, wait_for


def call(program: str, info: ConnInfo, *arguments: str, script: str = "") -> str:
    command = [str(POSTGRES_BIN / program), "--dbname", info.dsn, *arguments]
    done = subprocess.run(command, input=script, capture_output=True, text=True, timeout=WAIT_SECONDS, check=False)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


def test_pg_recvlogical_goes_on_where_it_has_stopped(helios_db: ConnInfo) -> None:
    run(helios_db, "CREATE TABLE t (id int PRIMARY KEY)")
    call("pg_recvlogical", helios_db, "--slot=r", "--create-slot", "--plugin=wal2json")
    for number in (1, 2):
        [(end,)] = run(helios_db, f"INSERT INTO t VALUES ({number})", "SELECT pg_current_wal_lsn()")
        lines = call("pg_recvlogical", helios_db, "--slot=r", "--start", "--no-loop", f"--endpos={end}", "--file=-")
        assert [json.loads(line)["change"][0]["columnvalues"] for line in lines.splitlines()] == [[number]]
        wait_for(lambda: not run(helios_db, "SELECT 1 FROM pg_replication_slots WHERE active"), "the slot")
    call("pg_recvlogical", helios_db, "--slot=r", "--drop-slot")
    assert run(helios_db, "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'r'") == []


def test_psycopg2_consumes_a_stream(helios_db: ConnInfo) -> None:
    run(helios_db, "CREATE TABLE t (id int PRIMARY KEY, v text)")
    connection = psycopg2.connect(helios_db.dsn, connection_factory=psycopg2.extras.LogicalReplicationConnection)
    cursor = connection.cursor()
    cursor.create_replication_slot("py", output_plugin="test_decoding")
    cursor.start_replication("py", decode=True, options={"include-xids": "0"})
    run(helios_db, "INSERT INTO t VALUES (1, 'ü'); UPDATE t SET id = 2")
    messages = []

    def consume(message: psycopg2.extras.ReplicationMessage) -> None:
        messages.append(message)
        if message.payload == "COMMIT":
            cursor.send_feedback(flush_lsn=message.data_start, force=True)
            raise psycopg2.extras.StopReplication

    try:
        cursor.consume_stream(consume)
    except psycopg2.extras.StopReplication:
        connection.close()
    assert [message.payload for message in messages] == [
        "BEGIN",
        "table public.t: INSERT: id[integer]:1 v[text]:'ü'",
        "table public.t: UPDATE: old-key: id[integer]:1 new-tuple: id[integer]:2 v[text]:'ü'",
        "COMMIT",
    ]
    confirmed = "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'py'"
    wait_for(lambda: run(helios_db, confirmed) == [(lsn_text(messages[-1].data_start),)], "the slot's move")


def test_psql_and_pg_dump_show_publications_as_for_postgresql(helios_db: ConnInfo, postgres_db: ConnInfo) -> None:
    schema = """
        CREATE SCHEMA s;
        CREATE TABLE a (id int PRIMARY KEY, code text NOT NULL, v text);
        CREATE UNIQUE INDEX by_code ON a (code);
        ALTER TABLE a REPLICA IDENTITY USING INDEX by_code;
        CREATE TABLE s.b (id int);
        ALTER TABLE s.b REPLICA IDENTITY FULL;
        CREATE PUBLICATION narrow FOR TABLE a (id, code) WHERE (code <> 'x') WITH (publish = 'insert, update');
        CREATE PUBLICATION wide FOR TABLES IN SCHEMA s WITH (publish_via_partition_root);
        CREATE PUBLICATION "All" FOR ALL TABLES;
        COMMENT ON PUBLICATION wide IS 'a schema'"""
    shown = []
    for info in (helios_db, postgres_db):
        run(info, schema)
        dump = call("pg_dump", info, "--no-owner")
        described = call("psql", info, "--no-psqlrc", "--no-align", script="\\dRp\n\\dRp+\n\\d a\n\\d+ s.b\n\\dn s\n")
        lines = [line for line in dump.splitlines() if not line.startswith(("--", "\\"))]
        shown.append(lines + described.replace(info.user, "owner").splitlines())
    assert shown[0] == shown[1]
    dump = call("pg_dump", helios_db, "--clean")
    published = "SELECT * FROM pg_publication_tables ORDER BY 1, 2, 3"
    before = run(helios_db, published)
    call("psql", helios_db, "--no-psqlrc", script=dump)
    assert run(helios_db, published) == before


class Debezium:
    """A JVM with the embedded engine. It stops the engine at an empty line, and starts a new one."""

    def __init__(self, info: ConnInfo, folder: Path) -> None:
        self._log = folder / "log"
        self._events: queue.Queue[str] = queue.Queue()
        command = [
            *("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", str(BUILD / "debezium" / "*")),
            *(str(Path(__file__).with_name("java") / "PrintChanges.java"), str(folder / "offsets")),
            *(info.host, str(info.port), info.user, info.database),
        ]
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True
            )
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        assert self.process.stdout is not None
        for line in self.process.stdout:
            self._events.put(line)
        self._events.put("")

    def next_line(self) -> str:
        try:
            line = self._events.get(timeout=WAIT_SECONDS)
        except queue.Empty:
            line = ""
        assert line, self._log.read_text()[-6000:]
        return line

    def next_changes(self, count: int) -> list[tuple[str, Any, Any]]:
        events = [json.loads(self.next_line()) for _ in range(count)]
        return [(event["op"], event["before"], event["after"]) for event in events]

    def send_line(self) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write("\n")
        self.process.stdin.flush()


def test_debezium_takes_a_snapshot_streams_and_resumes(helios_db: ConnInfo, tmp_path: Path) -> None:
    run(
        helios_db,
        "CREATE TYPE mood AS ENUM ('calm', 'wild')",
        "CREATE TABLE t (id int PRIMARY KEY, price numeric(6, 2), m mood DEFAULT 'calm', tags text[], at timestamptz)",
        "ALTER TABLE t REPLICA IDENTITY FULL",
        "INSERT INTO t VALUES (1, 2.5, 'wild', '{a,b}', '2024-02-29 01:02:03+00')",
    )
    first = {"id": 1, "price": "2.50", "m": "wild", "tags": ["a", "b"], "at": "2024-02-29T01:02:03.000000Z"}
    second = {"id": 2, "price": None, "m": "calm", "tags": None, "at": None}
    debezium = Debezium(helios_db, tmp_path)
    try:
        assert debezium.next_changes(1) == [("r", None, first)]
        run(helios_db, "INSERT INTO t VALUES (2)", "UPDATE t SET price = 3 WHERE id = 1", "DELETE FROM t WHERE id = 2")
        assert debezium.next_changes(3) == [
            ("c", None, second),
            ("u", first, first | {"price": "3.00"}),
            ("d", second, None),
        ]
        debezium.send_line()
        assert debezium.next_line() == "stopped\n"
        run(helios_db, "ALTER TABLE t ADD n int; INSERT INTO t (id, n) VALUES (2, 7)")
        debezium.send_line()
        assert debezium.next_changes(1) == [("c", None, second | {"n": 7})]
    finally:
        debezium.process.kill()
        debezium.process.wait()
