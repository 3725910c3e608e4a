"""The same changes in HeliosDB and in PostgreSQL come out of each output plugin in the same words."""

import re
import struct

import pytest
from harness.target import ConnInfo
from streams import LARGE_TEXT, run, sqlstate_of

SCHEMA = """
CREATE TYPE mood AS ENUM ('calm', 'wild');
CREATE DOMAIN amount AS numeric(8, 2);
CREATE TABLE kinds (id int PRIMARY KEY, "Odd name" varchar(20) NOT NULL, gone int, f float8, b bool, x bytea,
  t timestamptz, j jsonb, a int[], bits varbit, d amount, twice int GENERATED ALWAYS AS (id * 2) STORED);
ALTER TABLE kinds DROP gone;
CREATE TABLE moods (id int PRIMARY KEY, m mood, ms mood[]);
CREATE TABLE whole (a int, b text);
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE TABLE coded (id int PRIMARY KEY, code text NOT NULL UNIQUE, body text);
ALTER TABLE coded REPLICA IDENTITY USING INDEX coded_code_key;
CREATE TABLE bare (a int);
CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
CREATE TABLE high (v text, id int NOT NULL);
ALTER TABLE parts ATTACH PARTITION high FOR VALUES FROM (10) TO (20);
CREATE PUBLICATION plain FOR TABLE kinds, whole, coded, parts;
CREATE PUBLICATION typed FOR TABLE moods;
CREATE PUBLICATION inserts FOR ALL TABLES WITH (publish = 'insert');
CREATE PUBLICATION narrow FOR TABLE kinds (id, f) WHERE (id > 5), whole WHERE (b = 'in');
CREATE PUBLICATION wider FOR TABLE whole WHERE (a IS NULL);
CREATE PUBLICATION rooted FOR TABLE parts WHERE (id <> 3) WITH (publish_via_partition_root)
"""

CHANGES = (
    r"""INSERT INTO kinds VALUES (1, 'it''s "ü"', 1.5, true, '\x00ff', '2024-02-29 01:02:03+02', '{"a": [1]}',
        '{1,NULL}', B'101', 9.5), (7, E'tab\t', 'NaN', false, NULL, NULL, NULL, NULL, NULL, NULL)""",
    "UPDATE kinds SET f = 2 WHERE id = 7",
    "UPDATE kinds SET id = 6 WHERE id = 1",
    "UPDATE kinds SET id = 2 WHERE id = 7",
    "DELETE FROM kinds WHERE id = 6",
    "INSERT INTO moods VALUES (1, 'calm', '{wild}')",
    "INSERT INTO whole VALUES (1, 'in'), (NULL, 'out'), (3, NULL)",
    "UPDATE whole SET b = 'out' WHERE a = 1; UPDATE whole SET b = 'in' WHERE a = 3; DELETE FROM whole WHERE a IS NULL",
    f"INSERT INTO coded VALUES (1, 'a', {LARGE_TEXT})",
    "UPDATE coded SET code = 'b'",
    "DELETE FROM coded",
    "INSERT INTO bare VALUES (1); UPDATE bare SET a = 2; DELETE FROM bare",
    "BEGIN; INSERT INTO bare VALUES (3); SAVEPOINT s; INSERT INTO bare VALUES (4); ROLLBACK TO s; COMMIT",
    "BEGIN; INSERT INTO bare VALUES (5); ROLLBACK",
    "INSERT INTO parts VALUES (1, 'one'); INSERT INTO parts VALUES (3, 'three'); INSERT INTO parts VALUES (11, 'x')",
    "UPDATE parts SET id = 12 WHERE id = 1",
    "TRUNCATE low",
    "TRUNCATE parts RESTART IDENTITY CASCADE",
    "SELECT pg_logical_emit_message(true, 'note', 'inside')",
    "SELECT pg_logical_emit_message(false, 'other', 'alone')",
    # Each change goes out as its table was defined and published then.
    "ALTER TABLE whole ADD c int DEFAULT 4; INSERT INTO whole VALUES (8, 'in')",
    "ALTER PUBLICATION plain DROP TABLE whole; INSERT INTO whole VALUES (9, 'in')",
    "ALTER TABLE parts DETACH PARTITION high; DROP TABLE coded; INSERT INTO high VALUES ('y', 13)",
)

TEXT_CASES = (
    ("test_decoding", "'include-xids', 'off', 'skip-empty-xacts', 'on'"),
    ("wal2json", "'format-version', '1'"),
    ("wal2json", "'pretty-print', '1', 'include-not-null', '1', 'include-column-positions', '1'"),
    ("wal2json", "'write-in-chunks', '1', 'include-schemas', '0', 'include-typmod', '0', 'actions', 'delete, insert'"),
    ("wal2json", "'include-pk', '1', 'include-type-oids', '1', 'add-tables', '*.parts, public.low'"),
    ("wal2json", "'format-version', '2'"),
    (
        "wal2json",
        (
            "'format-version', '2', 'include-transaction', '0', 'include-pk', '1', 'include-not-null', '1', "
            "'include-column-positions', '1', 'filter-tables', 'public.bare', 'filter-msg-prefixes', 'note'"
        ),
    ),
    ("wal2json", "'format-version', '2', 'include-types', '0', 'add-msg-prefixes', 'note'"),
    ("wal2json", "'format-version', '2', 'include-typmod', '0', 'include-type-oids', '1', 'add-tables', '*.whole'"),
)

PGOUTPUT_CASES = (
    "'plain, typed', 'messages', 'on'",
    "'plain', 'binary', 'true'",
    "'inserts'",
    "'narrow, wider'",
    "'rooted'",
    "'rooted, inserts'",
)

# PostgreSQL also reports transactions that changed nothing but the schema.
EMPTY_TRANSACTION = re.compile(r'\{\s*"change": ?\[\s*\]\s*\}\n?|\{"action":"B"\}\n\{"action":"C"\}\n?')


def load(info: ConnInfo, plugins: list[str]) -> None:
    slots = [f"SELECT pg_create_logical_replication_slot('{plugin}', '{plugin}')" for plugin in plugins]
    run(info, SCHEMA, *slots, *CHANGES)


def text_output(info: ConnInfo, plugin: str, options: str) -> list[str]:
    rows = run(info, f"SELECT data FROM pg_logical_slot_peek_changes('{plugin}', NULL, NULL, {options})")
    return EMPTY_TRANSACTION.sub("", "\n".join(str(row[0]) for row in rows) + "\n").splitlines()


def pgoutput_messages(info: ConnInfo, options: str) -> list[bytes]:
    """Without positions, times and OIDs. The description of its table stands before each change."""
    rows = run(
        info,
        "SELECT encode(data, 'hex') FROM pg_logical_slot_peek_binary_changes('pgoutput', NULL, NULL, "
        f"'proto_version', '1', 'publication_names', {options})",
    )
    messages: list[bytes] = []
    known: dict[bytes, bytes] = {}
    for row in rows:
        message = bytes.fromhex(str(row[0]))
        kind, oid = message[:1], message[1:5]
        if kind in b"YR":
            description = message[5:]
            for type_oid, name in known.items():
                description = description.replace(type_oid + b"\xff" * 4, name)
            known[oid] = description
        elif kind in b"IUD":
            messages.append(kind + known[oid] + message[5:])
        elif kind == b"T":
            tables = sorted(known[one] for (one,) in struct.iter_unpack("4s", message[6:]))
            messages.append(message[:6] + b"".join(tables))
        else:
            messages.append(message[:2] + message[10:] if kind == b"M" else kind + bytes(len(message)))
    return messages


def test_text_plugins_write_what_those_of_postgresql_write(helios_db: ConnInfo, postgres_db: ConnInfo) -> None:
    for info in (helios_db, postgres_db):
        load(info, ["test_decoding", "wal2json"])
    for plugin, options in TEXT_CASES:
        expected = text_output(postgres_db, plugin, options)
        assert len(expected) > 3
        assert text_output(helios_db, plugin, options) == expected, options


def test_pgoutput_sends_the_bytes_that_postgresql_sends(helios_db: ConnInfo, postgres_db: ConnInfo) -> None:
    for info in (helios_db, postgres_db):
        load(info, ["pgoutput"])
    for options in PGOUTPUT_CASES:
        expected = pgoutput_messages(postgres_db, options)
        assert len(expected) > 3
        assert pgoutput_messages(helios_db, options) == expected, options


def test_get_moves_the_slot_by_whole_transactions(helios_db: ConnInfo) -> None:
    run(helios_db, "CREATE TABLE t (a int)", "SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
    [(middle,)] = run(
        helios_db, "INSERT INTO t VALUES (1), (2)", "INSERT INTO t VALUES (3)", "SELECT pg_current_wal_lsn()"
    )
    run(helios_db, "INSERT INTO t VALUES (4)")

    def get(limits: str) -> list[str]:
        rows = run(helios_db, f"SELECT data FROM pg_logical_slot_get_changes('s', {limits}, 'include-xids', '0')")
        return [str(row[0]).rpartition(":")[2] for row in rows]

    assert get("NULL, 1") == ["BEGIN", "1", "2", "COMMIT"]
    assert get(f"'{middle}', NULL") == ["BEGIN", "3", "COMMIT"]
    assert get("NULL, NULL") == ["BEGIN", "4", "COMMIT"]
    assert get("NULL, NULL") == []


@pytest.mark.parametrize(
    ("plugin", "options", "sqlstate"),
    [
        ("test_decoding", "'colour', 'red'", "22023"),
        ("test_decoding", "'include-xids', 'perhaps'", "22023"),
        ("test_decoding", "'include-xids'", "0A000"),
        ("wal2json", "'format-version', '3'", "0A000"),
        ("wal2json", "'include-default', '1'", "0A000"),
        ("wal2json", "'add-tables', 't'", "42602"),
        ("pgoutput", "'proto_version', '4', 'publication_names', 'p'", "0A000"),
        ("pgoutput", "'proto_version', '1', 'publication_names', 'p', 'streaming', 'on'", "0A000"),
        ("pgoutput", "'proto_version', '3', 'publication_names', 'p', 'two_phase', 'on'", "0A000"),
        ("pgoutput", "'proto_version', '1'", "22023"),
        ("pgoutput", "'proto_version', '1', 'publication_names', 'missing'", "42704"),
        ("pgoutput", "'proto_version', '1', 'publication_names', 'p, q'", "0A000"),
    ],
)
def test_what_cannot_be_obeyed_is_refused(helios_db: ConnInfo, plugin: str, options: str, sqlstate: str) -> None:
    run(
        helios_db,
        "CREATE TABLE t (a int, b int); CREATE PUBLICATION p FOR TABLE t (a); CREATE PUBLICATION q FOR TABLE t (b)",
        f"SELECT pg_create_logical_replication_slot('s', '{plugin}')",
        "INSERT INTO t VALUES (1)",
    )
    with helios_db.connect() as connection:
        call = f"SELECT * FROM pg_logical_slot_get_binary_changes('s', NULL, NULL, {options})"
        assert sqlstate_of(connection, call) == sqlstate


def test_wal2json_tells_position_number_and_time_of_a_transaction(helios_db: ConnInfo) -> None:
    [(end,)] = run(
        helios_db,
        "CREATE TABLE t (a int)",
        "SELECT pg_create_logical_replication_slot('s', 'wal2json')",
        "INSERT INTO t VALUES (1)",
        "SELECT pg_current_wal_lsn()",
    )
    assert run(
        helios_db,
        "SELECT j ->> 'nextlsn', j ->> 'xid' = xid::text, (j ->> 'timestamp')::timestamptz > '2020-01-01', "
        "j #> '{change,0,columnvalues}' FROM pg_logical_slot_get_changes('s', NULL, NULL, 'include-lsn', '1', "
        "'include-xids', '1', 'include-timestamp', '1', 'numeric-data-types-as-string', '1'), CAST(data AS jsonb) j",
    ) == [(end, "t", "t", '["1"]')]
