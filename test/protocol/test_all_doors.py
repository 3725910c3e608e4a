"""One table through all protocols. Those over HTTP are spoken by hand: their drivers are in test/services."""

import dataclasses
import datetime as dt
from collections.abc import Callable, Iterator
from decimal import Decimal

import oracledb
import pymssql
import pytest
from harness.helios import HeliosServer
from harness.protocols import (
    ALL_PORTS,
    RefusedError,
    databricks,
    db2,
    mysql,
    oracle,
    post,
    postgres,
    snowflake,
    sql_server,
)

DAY = dt.date(2024, 2, 29)
# It is an index for Pinecone, whose clients write only the columns that they know.
COLUMNS = """ALTER TABLE films ALTER namespace SET DEFAULT '', ALTER embedding SET DEFAULT '[1,2]',
  ADD seats int DEFAULT 7, ADD price numeric(8,2) DEFAULT 12.50, ADD shown date DEFAULT '2024-02-29',
  ADD title varchar(20) DEFAULT 'grüße'"""


@dataclasses.dataclass(frozen=True)
class Door:
    # Gives the types and the rows of a statement.
    ask: Callable[[HeliosServer, str], tuple[list[object], list[tuple[object, ...]]]]
    types: list[object]
    values: tuple[object, ...]
    duplicate_key: object
    unknown_table: object


TYPED = (7, Decimal("12.50"), DAY, "grüße")
DOORS = {
    "postgres": Door(postgres, [23, 1700, 1082, 1043], TYPED, "23505", "42P01"),
    "mysql": Door(mysql, [3, 246, 10, 253], TYPED, 1062, 1146),
    "sql_server": Door(sql_server, [pymssql.NUMBER, pymssql.DECIMAL, pymssql.BINARY, pymssql.STRING], TYPED, 2627, 208),
    "oracle": Door(
        oracle,
        [oracledb.DB_TYPE_NUMBER, oracledb.DB_TYPE_NUMBER, oracledb.DB_TYPE_DATE, oracledb.DB_TYPE_VARCHAR],
        (7, 12.5, dt.datetime.combine(DAY, dt.time()), "grüße"),
        1,
        942,
    ),
    "db2": Door(db2, [497, 485, 385, 449], TYPED, -803, -204),
    "snowflake": Door(
        snowflake, ["fixed", "fixed", "date", "text"], ("7", "12.50", "19782", "grüße"), "200001", "002003"
    ),
    "databricks": Door(
        databricks, ["INT", "DECIMAL(8,2)", "DATE", "STRING"], ("7", "12.50", "2024-02-29", "grüße"), "23505", "42P01"
    ),
}
WRITERS = sorted([*DOORS, "pinecone"])


def insertion(name: str) -> str:
    return f"INSERT INTO films (id, seats, price, shown, title) VALUES ('{name}', 7, 12.5, '2024-02-29', 'grüße')"


@pytest.fixture(scope="module")
def written(target: str) -> Iterator[HeliosServer]:
    """Each protocol has written a row with its name."""
    if target != "helios":
        pytest.skip("only HeliosDB speaks all protocols")
    server = HeliosServer(options=ALL_PORTS)
    try:
        server.start()
        place = {"serverless": {"cloud": "aws", "region": "us-east-1"}}
        post(server, "/indexes", {"name": "films", "dimension": 2, "metric": "cosine", "spec": place})
        postgres(server, COLUMNS)
        post(server, "/pinecone/films/vectors/upsert", {"vectors": [{"id": "pinecone", "values": [1, 2]}]})
        for name, door in DOORS.items():
            door.ask(server, insertion(name))
        yield server
    finally:
        server.close()


@pytest.mark.parametrize("name", DOORS)
def test_each_reads_what_all_have_written_in_its_own_types(written: HeliosServer, name: str) -> None:
    door = DOORS[name]
    types, rows = door.ask(written, "SELECT seats, price, shown, title, id FROM films")
    assert types[:-1] == door.types
    assert sorted(rows) == [(*door.values, writer) for writer in WRITERS]


@pytest.mark.parametrize("name", DOORS)
def test_each_has_its_own_numbers_for_errors(written: HeliosServer, name: str) -> None:
    door = DOORS[name]
    for statement, number in (
        (insertion("pinecone"), door.duplicate_key),
        ("SELECT * FROM missing", door.unknown_table),
    ):
        with pytest.raises(RefusedError) as caught:
            door.ask(written, statement)
        assert caught.value.args == (number,)


def test_pinecone_finds_the_rows_of_all(written: HeliosServer) -> None:
    found = post(written, "/pinecone/films/query", {"vector": [1, 2], "topK": 20, "includeValues": True})["matches"]
    assert sorted((match["id"], match["values"]) for match in found) == [(writer, [1, 2]) for writer in WRITERS]
    with pytest.raises(RefusedError, match="404"):
        post(written, "/indexes/missing", None)
