"""COPY and the functions that read files, with a store that speaks S3."""

from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import pytest
from archive_store import KEY_ID, REGION, SECRET, Store
from harness.helios import HeliosServer
from psycopg.errors import InsufficientPrivilege

SUMS = "SELECT count(*), sum(id), sum(year), max(note) FROM "


class Lake:
    def __init__(self, store: Store, connection: psycopg.Connection) -> None:
        self.store = store
        self.connection = connection

    def run(self, statement: str) -> list[tuple[object, ...]]:
        """@ stands for the bucket."""
        cursor = self.connection.execute(statement.replace("@", f"s3://{self.store.bucket}"))
        return cursor.fetchall() if cursor.description else []

    def fill(self, row_count: int) -> None:
        self.run(
            "CREATE TABLE t AS SELECT id, repeat(md5(id::text), 4) note, 2020 + id % 3 AS year"
            f" FROM generate_series(1, {row_count}) id; CREATE TABLE u (LIKE t)"
        )


@pytest.fixture
def lake(start_server: Callable[..., HeliosServer], tmp_path: Path) -> Iterator[Lake]:
    store = Store()
    keys = tmp_path / "keys"
    keys.write_text(f"aws_access_key_id = {KEY_ID}\naws_secret_access_key = {SECRET}\n")
    keys.chmod(0o600)
    way = f"endpoint '{store.endpoint}', region '{REGION}', credentials_file '{keys}'"
    try:
        with psycopg.connect(start_server().info.dsn, autocommit=True) as connection:
            made = Lake(store, connection)
            made.run("CREATE EXTENSION s3")
            made.run(f"CREATE SERVER whole FOREIGN DATA WRAPPER s3 OPTIONS (url '@', updatable 'true', {way})")
            made.run(f"CREATE SERVER sales FOREIGN DATA WRAPPER s3 OPTIONS (url '@/sales/', {way})")
            yield made
    finally:
        store.close()


def test_large_objects_go_out_in_parts_and_come_back_in_ranges(lake: Lake) -> None:
    lake.fill(150_000)
    lake.run("COPY t TO '@/a b+é.csv' (FORMAT csv, HEADER); COPY t TO '@/a.parquet' (COMPRESSION none)")
    lake.run("COPY (SELECT to_json(t) FROM t) TO '@/a.json'; COPY u FROM '@/a b+é.csv' (FORMAT csv, HEADER)")
    for rows in ["u", "read_csv('@/*.csv')", "read_parquet('@/a.parquet')", "read_json('@/a.json')"]:
        assert lake.run(SUMS + rows) == lake.run(SUMS + "t")


def test_globs_and_partitions(lake: Lake) -> None:
    lake.fill(900)
    lake.run("COPY t TO '@/sales/t' (FORMAT parquet, PARTITION_BY (year)); COPY u FROM '@/sales/**/*.parquet'")
    assert lake.run(SUMS + "u") == lake.run(SUMS + "t")
    # A file that the condition rules out is not opened.
    lake.run("COPY t TO '@/sales/t/year=2030/damaged.parquet' (FORMAT csv)")
    assert lake.run("SELECT count(*) FROM read_parquet('@/sales/t/*/*') WHERE year = 2021") == [(300,)]
    for name in ["1.csv", "2.csv", "below/3.csv", ".hidden.csv"]:
        lake.run(f"COPY t TO '@/{name}' (FORMAT csv, HEADER)")
    lake.run("COPY u FROM '@/*.csv' (FORMAT csv, HEADER)")
    assert lake.run("SELECT count(*) FROM u") == [(2700,)]
    lake.run("TRUNCATE u; ALTER TABLE u ADD PRIMARY KEY (id)")
    with pytest.raises(psycopg.errors.UniqueViolation, match=r"2\.csv"):
        lake.run("COPY u FROM '@/*.csv' (FORMAT csv, HEADER)")
    assert lake.run("SELECT count(*) FROM u") == [(0,)]


def test_a_role_reaches_only_what_it_is_granted(lake: Lake) -> None:
    lake.run("COPY (SELECT 1) TO '@/sales/a.csv'; COPY (SELECT 2) TO '@/salesmen/a.csv'; CREATE ROLE analyst")
    lake.run("GRANT USAGE ON FOREIGN SERVER sales TO analyst; GRANT USAGE ON FOREIGN DATA WRAPPER s3 TO analyst")
    lake.run("SET ROLE analyst; PREPARE own AS SELECT * FROM read_csv('@/sales/**')")
    assert lake.run("EXECUTE own") == [(1,)]
    for statement in [
        "SELECT * FROM read_csv('@/salesmen/a.csv')",
        "SELECT * FROM read_csv('@/sales*/a.csv')",
        f"SELECT * FROM read_csv(ARRAY['@/sales/a.csv', '{__file__}'])",
        "COPY (SELECT 3) TO '@/sales/a.csv'",
        f"CREATE SERVER mine FOREIGN DATA WRAPPER s3 OPTIONS (url '@', endpoint '{lake.store.endpoint}')",
    ]:
        with pytest.raises(InsufficientPrivilege):
            lake.run(statement)
    with pytest.raises(psycopg.errors.InvalidName):
        lake.run("SELECT * FROM read_csv('@/sales/../salesmen/a.csv')")
    lake.run("RESET ROLE; REVOKE USAGE ON FOREIGN SERVER sales FROM analyst; GRANT pg_read_server_files TO analyst")
    with pytest.raises(InsufficientPrivilege, match="USAGE on a foreign server"):
        lake.run("SET ROLE analyst; EXECUTE own")


def test_a_failing_store_leaves_nothing_half_loaded(lake: Lake) -> None:
    lake.fill(100_000)
    lake.run("COPY t TO '@/a.txt'; COPY t TO '@/a.parquet'")
    for status, message in [
        ("503 Slow Down", "the store answers 503"),
        ("403 Forbidden", "the store answers 403"),
        ("206 Partial Content", "bytes instead of"),
    ]:
        lake.store.later_ranges_status = status
        for name in ["a.txt", "a.parquet"]:
            with pytest.raises(psycopg.OperationalError, match=f"{name}.*{message}"):
                lake.run(f"COPY u FROM '@/{name}'")
    assert lake.run("SELECT count(*) FROM u") == [(0,)]


def test_an_object_that_is_replaced_meanwhile_is_an_error(lake: Lake) -> None:
    lake.run("COPY (SELECT 1) TO '@/a.csv'; BEGIN; DECLARE c CURSOR FOR SELECT * FROM read_csv('@/a.csv')")
    lake.run("COPY (SELECT 2) TO '@/a.csv'")
    with pytest.raises(psycopg.OperationalError, match="was replaced"):
        lake.run("FETCH c")


def test_a_failed_export_leaves_no_object(lake: Lake) -> None:
    lake.fill(100_000)
    with pytest.raises(psycopg.errors.DivisionByZero):
        lake.run("COPY (SELECT note, 1 / (id - 99000) FROM t) TO '@/a.csv'")
    with pytest.raises(psycopg.errors.UndefinedFile):
        lake.run("SELECT * FROM read_csv('@/a.csv')")
