"""What people do with many rows at a time, in tables with indexes."""

import time

import psycopg
from harness.target import Server

ROW_COUNT = 300_000
INDEXED_ROW_COUNT = 1_000_000

# Keys that ascend, and columns whose values come in no order.
ROWS = """
SELECT i AS id, (i * 7919::bigint % 1000003)::int AS code, i % 1000 AS owner,
    'customer ' || i * 7919::bigint % 1000003 AS name, i * 0.25 AS amount
FROM generate_series(1, {count}) i
"""
TABLE = """
CREATE TABLE bulk (id int PRIMARY KEY, code int, owner int, name text, amount numeric);
CREATE INDEX ON bulk (code);
CREATE INDEX ON bulk (owner);
CREATE INDEX ON bulk (name)
"""
CLEAN = "DROP TABLE IF EXISTS bulk, bulk_owner"
DELETE_HALF = "DELETE FROM bulk WHERE id % 2 = 0"


def seconds_of(server: Server, setup: list[str], statement: str) -> float:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        connection.execute(CLEAN)
        for sql in setup:
            connection.execute(sql)
        # What the set-up left to do in the background is not the statement's.
        connection.execute("CHECKPOINT")
        started = time.perf_counter()
        connection.execute(statement)
        seconds = time.perf_counter() - started
        connection.execute(CLEAN)
    return seconds


def fill(count: int = ROW_COUNT) -> str:
    return f"INSERT INTO bulk {ROWS.format(count=count)}"


def create_index(server: Server) -> tuple[float, int]:
    setup = [f"CREATE TABLE bulk AS {ROWS.format(count=INDEXED_ROW_COUNT)}"]
    return seconds_of(server, setup, "CREATE INDEX ON bulk (code)"), INDEXED_ROW_COUNT


def create_text_index(server: Server) -> tuple[float, int]:
    setup = [f"CREATE TABLE bulk AS {ROWS.format(count=INDEXED_ROW_COUNT)}"]
    return seconds_of(server, setup, "CREATE INDEX ON bulk (name)"), INDEXED_ROW_COUNT


def fill_indexed(server: Server) -> tuple[float, int]:
    return seconds_of(server, [TABLE], fill()), ROW_COUNT


def fill_with_foreign_key(server: Server) -> tuple[float, int]:
    setup = [
        "CREATE TABLE bulk_owner (id int PRIMARY KEY)",
        "INSERT INTO bulk_owner SELECT generate_series(0, 999)",
        TABLE,
        "ALTER TABLE bulk ADD FOREIGN KEY (owner) REFERENCES bulk_owner",
    ]
    return seconds_of(server, setup, fill()), ROW_COUNT


def update_all(server: Server) -> tuple[float, int]:
    return seconds_of(server, [TABLE, fill()], "UPDATE bulk SET amount = amount + 1"), ROW_COUNT


def update_indexed(server: Server) -> tuple[float, int]:
    return seconds_of(server, [TABLE, fill()], "UPDATE bulk SET code = code + 1"), ROW_COUNT


def delete_half(server: Server) -> tuple[float, int]:
    return seconds_of(server, [TABLE, fill()], DELETE_HALF), ROW_COUNT // 2
