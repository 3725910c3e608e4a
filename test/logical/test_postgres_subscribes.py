"""PostgreSQL subscribes to HeliosDB, and holds the same."""

import contextlib
import threading
from collections.abc import Iterator

import pytest
from harness.target import ConnInfo
from streams import LARGE_TEXT, run, wait_for

TABLES = """
CREATE TYPE mood AS ENUM ('calm', 'wild');
CREATE TABLE items (id int PRIMARY KEY, n numeric, at timestamptz, m mood, tags text[], body text);
CREATE TABLE whole (a int, b text);
ALTER TABLE whole REPLICA IDENTITY FULL
"""


@contextlib.contextmanager
def subscription(subscriber: ConnInfo, publisher: ConnInfo, options: str = "enabled") -> Iterator[None]:
    """To the publication p. The block begins when the first copy is done."""
    run(subscriber, f"CREATE SUBSCRIPTION s CONNECTION '{publisher.dsn}' PUBLICATION p WITH ({options})")
    try:
        copying = "SELECT 1 FROM pg_subscription_rel WHERE srsubstate IN ('i', 'd', 'f')"
        wait_for(lambda: not run(subscriber, copying), "the copy")
        yield
    finally:
        run(subscriber, "DROP SUBSCRIPTION s")


def wait_for_the_same(subscriber: ConnInfo, publisher: ConnInfo, table: str, source: str = "") -> None:
    digest = "SELECT count(*), md5(string_agg(r::text, '' ORDER BY r::text)) FROM {} r"
    expected = run(publisher, digest.format(source or table))
    assert expected[0][0] != "0"
    wait_for(lambda: run(subscriber, digest.format(table)) == expected, f"the rows of {table}")


@pytest.mark.parametrize("options", ["binary = false", "binary = true, streaming = true"])
def test_the_subscriber_holds_the_same(helios_db: ConnInfo, postgres_db: ConnInfo, options: str) -> None:
    run(postgres_db, TABLES)
    run(
        helios_db,
        TABLES,
        "CREATE PUBLICATION p FOR ALL TABLES",
        "INSERT INTO items SELECT i, i / 7.0, now(), 'calm', ARRAY['a', NULL] FROM generate_series(1, 1000) i",
        "INSERT INTO whole VALUES (0, 'before')",
    )
    is_copied = threading.Event()

    def write_beside_the_copy() -> None:
        with helios_db.connect() as connection:
            while not is_copied.wait(0.005):
                connection.query("INSERT INTO whole SELECT count(*), 'beside' FROM whole")

    writer = threading.Thread(target=write_beside_the_copy, daemon=True)
    writer.start()
    with subscription(postgres_db, helios_db, options):
        is_copied.set()
        writer.join()
        wait_for_the_same(postgres_db, helios_db, "whole")
        run(
            helios_db,
            f"UPDATE items SET body = {LARGE_TEXT}, m = 'wild' WHERE id <= 5",
            "UPDATE items SET n = -n WHERE id <= 2",
            "UPDATE items SET id = id + 5000 WHERE id % 2 = 0",
            "DELETE FROM items WHERE id % 7 = 0",
            "INSERT INTO items (id, n) VALUES (1, 1), (2, 2) ON CONFLICT (id) DO UPDATE SET n = 99",
            "INSERT INTO items (id) SELECT generate_series(10001, 30000)",
            f"INSERT INTO whole VALUES (-1, 'x'); TRUNCATE whole; INSERT INTO whole VALUES (1, {LARGE_TEXT})",
            "INSERT INTO whole VALUES (2, NULL)",
            "UPDATE whole SET a = a + 1",
        )
        wait_for_the_same(postgres_db, helios_db, "items")
        wait_for_the_same(postgres_db, helios_db, "whole")
    assert run(helios_db, f"SELECT 1 FROM pg_replication_slots WHERE database = '{helios_db.database}'") == []


def test_filters_and_column_lists_hold_for_the_copy_and_for_changes(helios_db: ConnInfo, postgres_db: ConnInfo) -> None:
    if run(postgres_db, "SELECT current_setting('server_version_num')::int < 150000") == [("t",)]:
        pytest.skip("the subscriber's first copy knows neither")
    run(postgres_db, "CREATE TABLE parts (id int PRIMARY KEY, v text)")
    run(
        helios_db,
        """CREATE TABLE parts (id int PRIMARY KEY, secret text, v text) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (50);
        CREATE TABLE high PARTITION OF parts DEFAULT;
        CREATE PUBLICATION p FOR TABLE parts (id, v) WHERE (id % 2 = 0) WITH (publish_via_partition_root);
        INSERT INTO parts SELECT i * 3, 'hidden', 'v' || i FROM generate_series(1, 30) i""",
    )
    with subscription(postgres_db, helios_db):
        run(helios_db, "UPDATE parts SET id = id + 1 WHERE id > 20", "UPDATE parts SET id = id + 1000 WHERE id < 10")
        wait_for_the_same(postgres_db, helios_db, "parts", "(SELECT id, v FROM parts WHERE id % 2 = 0)")
