"""Each kind of DDL beside each kind of write, in both orders. Either may fail, but keys and bounds hold afterwards."""

from concurrent.futures import ThreadPoolExecutor, wait

import pytest
from harness.target import ConnInfo
from harness.wire import Connection

TABLES = """
DROP TABLE IF EXISTS owner, pet, young, stray CASCADE;
CREATE TABLE owner (id int PRIMARY KEY) PARTITION BY HASH (id);
CREATE TABLE owners PARTITION OF owner FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE pet (age int, owner int REFERENCES owner, tag int) PARTITION BY LIST (age);
CREATE TABLE young PARTITION OF pet FOR VALUES IN (1);
CREATE TABLE other PARTITION OF pet DEFAULT PARTITION BY LIST (tag); CREATE TABLE others PARTITION OF other DEFAULT;
CREATE TABLE stray (LIKE pet);
INSERT INTO owner VALUES (1), (2); INSERT INTO pet VALUES (1, 1, 1); INSERT INTO stray VALUES (2, 2, 1)
"""
ORPHANS = "SELECT 1 FROM {} WHERE owner IS NOT NULL AND owner NOT IN (SELECT id FROM owner)"
MISPLACED = "SELECT 1 FROM others WHERE age + 0 = 2"
TWINS = "SELECT 1 FROM young GROUP BY tag + 0 HAVING count(*) > 1"
# With a query for the rows that must not be there once it has succeeded.
CHANGES = {
    "ALTER TABLE pet ATTACH PARTITION stray FOR VALUES IN (2)": (
        f"{MISPLACED} UNION SELECT 1 FROM stray WHERE age + 0 <> 2"
    ),
    "CREATE TABLE older PARTITION OF pet FOR VALUES IN (2)": MISPLACED,
    "ALTER TABLE pet DETACH PARTITION young": ORPHANS.format("young"),
    "ALTER TABLE stray ADD FOREIGN KEY (owner) REFERENCES owner": ORPHANS.format("stray"),
    "ALTER TABLE pet ADD CHECK (tag < 9)": "SELECT 1 FROM pet WHERE tag + 0 >= 9",
    "ALTER TABLE pet ALTER owner SET NOT NULL": "SELECT 1 FROM pet WHERE concat(owner) = ''",
    "ALTER TABLE pet ADD PRIMARY KEY (age, tag)": TWINS,
    "CREATE UNIQUE INDEX ON young (tag)": TWINS,
    "ALTER TABLE pet ALTER owner TYPE bigint": ORPHANS.format("young"),
    "TRUNCATE owner CASCADE": "SELECT 1 FROM pet WHERE owner IS NOT NULL",
}
WRITES = (
    "INSERT INTO pet VALUES (1, 2, 1)",
    "INSERT INTO young VALUES (1, NULL, 9)",
    "INSERT INTO other VALUES (2, 1, 9)",
    "INSERT INTO others VALUES (2, NULL, 1)",
    "INSERT INTO stray VALUES (3, 7, 1)",
    "UPDATE pet SET age = 2, tag = 9",
    "UPDATE owner SET id = 7 WHERE id = 2",
    "DELETE FROM owners WHERE id = 2",
    "MERGE INTO pet USING owner ON false WHEN NOT MATCHED THEN INSERT VALUES (id, id, 1)",
)


def overlap(one: Connection, other: Connection, first: str, second: str) -> set[str]:
    """Commits the first once the second has ended or waits. Gives those that have succeeded."""
    pid = other.query("SELECT pg_backend_pid()")[0].text_rows()[0][0]
    one.query(f"BEGIN; {first}")
    with ThreadPoolExecutor() as pool:
        running = pool.submit(other.try_query, second)
        while wait([running], 0.005).not_done and not one.query(f"SELECT unnest(pg_blocking_pids({pid}))")[0].rows:
            pass
        errors = {first: one.try_query("COMMIT")[-1].error, second: running.result()[-1].error}
    return {statement for statement, error in errors.items() if error is None}


@pytest.mark.parametrize("change", CHANGES)
def test_keys_and_bounds_hold(info: ConnInfo, schema: str, wire: Connection, change: str) -> None:
    with info.connect(search_path=schema) as other:
        for order in [pair for write in WRITES for pair in ((change, write), (write, change))]:
            wire.query(TABLES)
            succeeded = overlap(wire, other, *order)
            assert succeeded, order
            assert not wire.query(ORPHANS.format("pet"))[0].rows, order
            assert change not in succeeded or not wire.query(CHANGES[change])[0].rows, order


def test_nextval_waits_for_a_restart(info: ConnInfo, schema: str, wire: Connection) -> None:
    wire.query("CREATE SEQUENCE free; CREATE TABLE t (n serial)")
    with info.connect(search_path=schema) as other:
        overlap(wire, other, "ALTER SEQUENCE free RESTART 70", "INSERT INTO t VALUES (nextval('free'))")
        overlap(wire, other, "ALTER SEQUENCE t_n_seq RESTART 80", "INSERT INTO t DEFAULT VALUES")
    assert wire.query("SELECT n FROM t ORDER BY n")[0].text_rows() == [("70",), ("80",)]


def test_an_older_snapshot_never_finds_a_table_empty_that_got_a_key(
    info: ConnInfo, schema: str, wire: Connection
) -> None:
    wire.query("CREATE TABLE t AS SELECT 1 AS n; CREATE TABLE u ()")
    with info.connect(search_path=schema) as reader:
        reader.query("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM u")
        wire.query("ALTER TABLE t ADD PRIMARY KEY (n)")
        answer = reader.try_query("SELECT n FROM t")[-1]
        assert answer.error.sqlstate == "40001" if answer.error else answer.rows
