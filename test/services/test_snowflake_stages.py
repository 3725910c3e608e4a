"""Stages, PUT, GET and COPY INTO. test_snowflake_drivers.py has 4.x run most too."""

import datetime as dt
import gzip
import json
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import pandas as pd
import psycopg
import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo, wait_until
from snowflake_clients import IS_DRIVER_4, ByHand, SnowflakeConnection, connect, fetch, rows, value

from snowflake.connector import errors  # isort: skip
from snowflake.connector.pandas_tools import write_pandas  # isort: skip

pytestmark = pytest.mark.checklist(12)


@pytest.fixture
def sf(server: HeliosServer, database: ConnInfo) -> Iterator[SnowflakeConnection]:
    """Has the stage `s` and the table `t`."""
    with connect(server, database=database.database) as connection:
        rows(connection, "CREATE STAGE s")
        rows(connection, "CREATE TABLE t (id INT NOT NULL, name STRING)")
        yield connection


def put(connection: SnowflakeConnection, path: Path, text: str, rest: str = "@s") -> None:
    path.write_text(text)
    assert rows(connection, f"PUT 'file://{path}' {rest}")[0][6] == "UPLOADED"


def table(connection: SnowflakeConnection) -> list[tuple]:
    return rows(connection, "SELECT * FROM t ORDER BY id")


def test_files_are_put_listed_fetched_and_removed(sf: SnowflakeConnection, tmp_path: Path) -> None:
    for name in ("a.csv", "b.csv"):
        put(sf, tmp_path / name, name, "@s/day")
    put(sf, tmp_path / "c.txt", "plain", "@s AUTO_COMPRESS = FALSE")
    assert [row[0] for row in rows(sf, "LIST @s")] == ["s/c.txt", "s/day/a.csv.gz", "s/day/b.csv.gz"]
    (tmp_path / "back").mkdir()
    assert len(rows(sf, f"GET @s/day file://{tmp_path}/back/")) == 2
    fetched = sorted(tmp_path.glob("back/**/*.gz"))
    assert [gzip.decompress(path.read_bytes()) for path in fetched] == [b"a.csv", b"b.csv"]
    assert rows(sf, "REMOVE @s PATTERN = '.*[.]gz'") == [("s/day/a.csv.gz", "removed"), ("s/day/b.csv.gz", "removed")]
    assert [row[:2] for row in rows(sf, "LIST @s")] == [("s/c.txt", 5)]


def test_a_wildcard_puts_each_file_once(sf: SnowflakeConnection, tmp_path: Path) -> None:
    for name, text in {"a.csv": "1,a", "b.csv": "2,b", "twin.csv": "2,b"}.items():
        (tmp_path / name).write_text(text)
    for _ in range(2):
        assert len(rows(sf, f"PUT file://{tmp_path}/*.csv @s")) == 3
    rows(sf, "COPY INTO t FROM @s")
    assert table(sf) == [(1, "a"), (2, "b"), (2, "b")]


def test_the_stage_of_put_may_be_a_bind(server: HeliosServer, tmp_path: Path) -> None:
    (tmp_path / "a.csv").write_text("1")
    with connect(server, paramstyle="qmark") as connection:
        rows(connection, "CREATE TEMPORARY STAGE IDENTIFIER(?)", ('"a b"',))
        rows(connection, f"PUT 'file://{tmp_path}/a.csv' ?", ('@"a b"',))
        assert len(rows(connection, 'LIST @"a b"')) == 1


def test_a_file_is_replaced_only_when_asked(sf: SnowflakeConnection, tmp_path: Path) -> None:
    put(sf, tmp_path / "a.csv", "1,old\n")
    if IS_DRIVER_4:
        with pytest.raises(errors.OperationalError, match="409"):
            put(sf, tmp_path / "a.csv", "1,new\n")
    else:
        assert rows(sf, f"PUT file://{tmp_path}/a.csv @s")[0][6] == "SKIPPED"
    put(sf, tmp_path / "a.csv", "1,new\n", "@s OVERWRITE = TRUE")
    rows(sf, "COPY INTO t FROM @s")
    assert table(sf) == [(1, "new")]


def test_csv_is_read_as_its_format_says(sf: SnowflakeConnection, tmp_path: Path) -> None:
    rows(sf, """CREATE FILE FORMAT f TYPE = CSV FIELD_DELIMITER = '||' SKIP_HEADER = 1
                FIELD_OPTIONALLY_ENCLOSED_BY = '"' NULL_IF = ('n/a')""")
    put(sf, tmp_path / "a.csv", 'id||name\r\n1||"a||""b""\nc"\r\n2.0||n/a\n3||\n4||""\n5||tab\t\\\\', "@%t")
    assert rows(sf, "COPY INTO t FILE_FORMAT = (FORMAT_NAME = 'f')")[0][:4] == ("a.csv.gz", "LOADED", 5, 5)
    assert table(sf) == [(1, 'a||"b"\nc'), (2, None), (3, None), (4, ""), (5, "tab\t\\")]


def test_a_file_is_loaded_once_until_its_table_is_emptied(sf: SnowflakeConnection, tmp_path: Path) -> None:
    put(sf, tmp_path / "a.csv", "1,a\n")
    for sql in ("BEGIN", "COPY INTO t FROM @s PURGE = TRUE", "ROLLBACK", "COPY INTO t FROM @s"):
        rows(sf, sql)
    assert value(sf, "COPY INTO t FROM @s") == "Copy executed with 0 files processed."
    rows(sf, "COPY INTO t FROM @s FORCE = TRUE")
    assert len(table(sf)) == 2
    rows(sf, "TRUNCATE TABLE t")
    rows(sf, "COPY INTO t FROM @s PURGE = TRUE")
    assert (table(sf), rows(sf, "LIST @s")) == ([(1, "a")], [])


def test_bad_rows_end_the_load_or_are_skipped(sf: SnowflakeConnection, tmp_path: Path) -> None:
    put(sf, tmp_path / "a.csv", "1,a\n")
    put(sf, tmp_path / "b.csv", "2,b\nx,c\n,d\n5\n")
    with pytest.raises(errors.DatabaseError, match=r"File 'b\.csv\.gz'"):
        rows(sf, "COPY INTO t FROM @s")
    assert table(sf) == []
    assert [row[1] for row in rows(sf, "COPY INTO t FROM @s ON_ERROR = SKIP_FILE")] == ["LOADED", "LOAD_FAILED"]
    (report,) = rows(sf, "COPY INTO t FROM @s FILES = ('b.csv.gz') ON_ERROR = 'CONTINUE'")
    assert (report[1:4], report[5], report[7], report[9]) == (("PARTIALLY_LOADED", 4, 1), 3, 2, "ID")
    assert table(sf) == [(1, "a"), (2, "b")]


def test_a_query_changes_the_rows_on_their_way(sf: SnowflakeConnection, tmp_path: Path) -> None:
    put(sf, tmp_path / "a.csv", "a,1,unused\nb,2,unused\n")
    rows(sf, "COPY INTO t (name, id) FROM (SELECT UPPER(f.$1) || METADATA$FILENAME, f.$2::INT * 10 FROM @s f)")
    assert table(sf) == [(10, "Aa.csv.gz"), (20, "Ba.csv.gz")]


def test_json_goes_into_a_variant_or_into_columns(sf: SnowflakeConnection, tmp_path: Path) -> None:
    documents = [{"id": 1, "Name": "a]\"", "deep": {"n": 7}}, {"id": 2}]
    put(sf, tmp_path / "a.json", json.dumps(documents, indent=1))
    as_json = "FILE_FORMAT = (TYPE = JSON STRIP_OUTER_ARRAY = TRUE)"
    with pytest.raises(errors.DatabaseError, match="one and only one column"):
        rows(sf, f"COPY INTO t FROM @s {as_json}")
    rows(sf, "CREATE TABLE raw (v VARIANT)")
    rows(sf, f"COPY INTO raw FROM @s {as_json}")
    assert [json.loads(text) for (text,) in rows(sf, "SELECT v FROM raw ORDER BY v:id")] == documents
    rows(sf, f"COPY INTO t FROM @s {as_json} MATCH_BY_COLUMN_NAME = CASE_INSENSITIVE")
    rows(sf, f"COPY INTO t FROM (SELECT $1:id::INT + 10, $1:deep.n::STRING FROM @s) {as_json} FORCE = TRUE")
    assert table(sf) == [(1, 'a]"'), (2, None), (11, "7"), (12, None)]


def test_write_pandas_fills_a_table(sf: SnowflakeConnection, pg: psycopg.Connection) -> None:
    frame = pd.DataFrame({"NAME": [f"n{n}" if n else None for n in range(5000)], "ID": range(5000)})
    assert write_pandas(sf, frame, "T", chunk_size=2000)[:3] == (True, 3, 5000)
    assert write_pandas(sf, frame, "T", chunk_size=2000, bulk_upload_chunks=True)[:3] == (True, 3, 5000)
    assert pg.execute("SELECT count(name), sum(id) FROM t").fetchone() == (9998, 2 * sum(range(5000)))
    assert write_pandas(sf, frame.head(2), "T", overwrite=True)[0]
    assert table(sf) == [(0, None), (1, "n1")]


def test_write_pandas_creates_a_table(sf: SnowflakeConnection) -> None:
    at = dt.datetime(2024, 2, 29, 1, 2, 3, 4, tzinfo=dt.UTC)
    given = {"id": 2**40, "a b": 1.5, "OK": True, "DAY": at.date(), "AT": at, "NTZ": at.replace(tzinfo=None),
             "PRICE": Decimal("1.25"), "X": b"\x00\x01", "TAGS": ["a"], "DOC": {"k": 1}}
    for _ in range(2):
        assert write_pandas(sf, pd.DataFrame([given]), "made", auto_create_table=True, overwrite=True,
                            use_logical_type=True)[0]
    cursor = sf.cursor().execute('SELECT * FROM "made"')
    assert [column.name for column in cursor.description] == list(given)
    (row,) = cursor.fetchall()
    assert [*row[:-2], *map(json.loads, row[-2:])] == list(given.values())


def test_objects_keep_their_own_keys(sf: SnowflakeConnection) -> None:
    documents = [{"a": "x"}, {"b": ["y"]}]
    assert write_pandas(sf, pd.DataFrame({"V": documents}), "DOCS", auto_create_table=True)[0]
    assert [json.loads(text) for (text,) in rows(sf, "SELECT v FROM docs ORDER BY v:a")] == documents


def test_temporary_stages_end_with_their_session(own_server: HeliosServer, tmp_path: Path) -> None:
    with connect(own_server) as connection, connect(own_server) as other:
        rows(connection, "CREATE TEMPORARY STAGE s")
        put(connection, tmp_path / "a.csv", "1,a\n")
        assert [row[1] for row in rows(connection, "SHOW STAGES")] == ["S"]
        assert rows(other, "SHOW STAGES") == []
        assert len(list(own_server.data_dir.glob("spill/stages/*"))) == 1
    wait_until(lambda: not list(own_server.data_dir.glob("spill/stages/*")), 20, "the file to go")


def test_stages_are_private_and_copy_needs_the_right_to_insert(
    password_server: HeliosServer, admin: psycopg.Connection, tmp_path: Path
) -> None:
    admin.execute("DROP TABLE IF EXISTS guarded; CREATE TABLE guarded (id int); CREATE ROLE loader LOGIN PASSWORD 'x'")
    with connect(password_server) as owner, connect(password_server, user="loader", password="x") as loader:
        rows(owner, "CREATE STAGE owned")
        put(owner, tmp_path / "a.csv", "1\n", "@~")
        assert rows(loader, "LIST @~") == []
        with pytest.raises(errors.ProgrammingError, match="does not exist or not authorized"):
            rows(loader, "LIST @owned")
        put(loader, tmp_path / "a.csv", "2\n", "@~")
        with pytest.raises(errors.ProgrammingError, match="003001"):
            rows(loader, "COPY INTO guarded FROM @~")
        admin.execute("GRANT INSERT ON guarded TO loader")
        rows(loader, "COPY INTO guarded FROM @~")
    assert admin.execute("SELECT * FROM guarded").fetchall() == [(2,)]


def test_no_name_leads_to_the_servers_files(server: HeliosServer, tmp_path: Path) -> None:
    (tmp_path / "secret.csv").write_text("1\n")
    session = ByHand(server)
    session.query("CREATE TEMPORARY TABLE t (id INT)")
    session.query("CREATE TEMPORARY STAGE s")
    assert session.query(f"COPY INTO t FROM 'file://{tmp_path}/secret.csv'")["code"] == "000002"
    assert session.query(f"COPY INTO t FROM @s/../../../../..{tmp_path} FILES = ('secret.csv')")["code"] == "100112"
    link = session.query(f"PUT file:///out.csv @s/../../../../..{tmp_path}")["data"]["stageInfo"]["presignedUrl"]
    assert fetch(link, "PUT", b"no parquet")[0] == 200
    assert [path.name for path in tmp_path.iterdir()] == ["secret.csv"]
    assert (fetch(link)[0], fetch(link.replace("?", "A?"), "PUT", b"")[0]) == (404, 404)
    failed = session.query("COPY INTO t FROM (SELECT $1:id FROM @s) FILE_FORMAT = (TYPE = PARQUET)")
    assert "out.csv" in failed["message"] and str(server.data_dir) not in failed["message"]


@pytest.mark.parametrize(
    ("sql", "named"),
    [
        ("CREATE STAGE outside URL = 's3://bucket/path'", "external stages"),
        ("COPY INTO @s FROM t", "COPY INTO a location"),
        ("COPY INTO t FROM @s VALIDATION_MODE = RETURN_ERRORS", "VALIDATION_MODE"),
        ("CREATE FILE FORMAT f TYPE = AVRO", "TYPE = AVRO"),
        ("ALTER STAGE s RENAME TO r", "ALTER STAGE"),
    ],
)
def test_the_rest_is_refused_by_name(sf: SnowflakeConnection, sql: str, named: str) -> None:
    with pytest.raises(errors.DatabaseError, match=f"{named} .*not supported") as raised:
        rows(sf, sql)
    assert raised.value.sqlstate == "0A000"
