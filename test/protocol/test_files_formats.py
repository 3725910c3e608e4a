"""read_json, CSV as spreadsheets save it, and Hive's directories."""

import datetime as dt
import gzip
import json
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path

import psycopg
import pyarrow.parquet as pq
import pytest
from harness.target import ConnInfo


class Reader:
    def __init__(self, connection: psycopg.Connection, folder: Path) -> None:
        self.connection = connection
        self.path = folder / "file"
        self.notices: list[str] = []
        connection.add_notice_handler(lambda said: self.notices.append(f"{said.message_primary} {said.message_hint}"))

    def __call__(self, kind: str, content: str | bytes, options: str = "") -> list[tuple[object, ...]]:
        self.path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return self.connection.execute(f"SELECT * FROM read_{kind}('{self.path}'{options})").fetchall()


@pytest.fixture
def read(info: ConnInfo, schema: str, target: str, tmp_path: Path) -> Iterator[Reader]:
    if target == "pg":
        pytest.skip("PostgreSQL does not read files as tables")
    with psycopg.connect(info.dsn, autocommit=True, options=f"-c search_path={schema}") as connection:
        yield Reader(connection, tmp_path)


def test_json_lines_and_arrays_give_the_same_rows(read: Reader) -> None:
    objects = [
        {"id": i, "price": 1.5, "day": "2024-02-29", "zip": "12", "note": 'é "}\\', "tags": [i], "any": i % 2 or "x"}
        for i in range(9000)
    ]
    expected = [(i, Decimal("1.5"), dt.date(2024, 2, 29), "12", 'é "}\\', [i], i % 2 or "x") for i in range(9000)]
    lines = "\r\n".join(map(json.dumps, objects))
    for content in [lines, json.dumps(objects, indent=1), gzip.compress(lines.encode()), lines.encode("utf-16")]:
        assert read("json", content) == expected
    assert read("json", '{"a": 1} {"b": true, "a": null}') == [(1, None), (None, True)]
    assert read("json", '1 "a" {}') == [(1,), ("a",), ({},)]
    assert read("json", "[]") == []
    assert read("json", '{} {"a": "7"}', """, sample_size => 1, types => '{"a": "int"}'""") == [(None,), (7,)]


@pytest.mark.parametrize(
    ("content", "message"),
    [
        ('[{"a": 1},\n{"a": 2}', "does not end"),
        ('{"a": 1}\n{"a": "', "line 2 .* does not end"),
        ('[{"a": 1} {"a": 2}]', "lacks a comma"),
        ("[1]\n[2]", "line 2 .* behind the array"),
        ('{"a": 1}\n{"a": }', "line 2 .* invalid input syntax"),
        ('{"a": 1}\n{"b": 1}', 'line 2 .* the key "b"'),
        ('{"a": 1}\n{"a": 1.5}', "line 2 .* such as 1.5"),
    ],
)
def test_json_is_read_whole_or_not_at_all(read: Reader, content: str, message: str) -> None:
    with pytest.raises(psycopg.DataError, match=message):
        read("json", content, ", sample_size => 1")


def test_a_users_read_json_goes_first(read: Reader) -> None:
    read.connection.execute("CREATE FUNCTION read_json(text) RETURNS int RETURN 7")
    assert read("json", "{}") == [(7,)]


@pytest.mark.parametrize(
    ("locale", "row"),
    [
        ("de_DE", "31.01.2024;-1.234.567,50;02.03.24 14:05"),
        ("fr_FR", "31/01/2024;-1\u00a0234\u202f567,50;02/03/2024 14:05:00"),
        ("de-CH", "31.1.2024;-1'234'567.50;2.3.2024 14:05"),
        ("en_US", "1/31/24;-1,234,567.50;3/2/2024 2:05 PM"),
        ("en_IN", "31-01-2024;-12,34,567.50;2024-03-02T14:05:00"),
    ],
)
def test_a_locale_reads_local_dates_and_numbers(read: Reader, locale: str, row: str) -> None:
    rows = read("csv", f"day;sum;at;zip\r\n{row};01234\r\n;;;\r\n", f", locale => '{locale}'")
    moment = dt.datetime.fromisoformat("2024-03-02 14:05")
    assert rows == [(dt.date(2024, 1, 31), Decimal("-1234567.50"), moment, "01234")]
    assert not read.notices


def test_a_point_has_one_meaning_in_a_locale(read: Reader) -> None:
    german = ", locale => 'de_DE', header => true"
    assert read("csv", "a;b\n1.500;1.500\n2;1.5\n", german) == [(1500, "1.500"), (2, "1.5")]
    assert read("csv", "a\n1,5\n2,25\n", german) == [(Decimal("1.5"),), (Decimal("2.25"),)]
    with pytest.raises(psycopg.DataError, match="line 2"):
        read("csv", "a\n1.5\n", german + """, types => '{"a": "numeric"}'""")
    with pytest.raises(psycopg.DataError, match="a language and a country"):
        read("csv", "a\n1\n", ", locale => 'German'")


def test_without_a_locale_notices_name_it(read: Reader) -> None:
    rows = read("csv", "id;day;sum;due;name\n1;31.01.2024;1.234,50;01/02/2024;x\n;;;;\n")
    assert rows == [(1, "31.01.2024", "1.234,50", "01/02/2024", "x"), (None,) * 5]
    expected = ["locale => 'de_DE'", "locale => 'de_DE'", "the day or the month may come first", "row of NULLs"]
    assert all(part in notice for part, notice in zip(expected, read.notices, strict=True))


def test_a_nullstr_may_look_like_a_value(read: Reader) -> None:
    rows = read("csv", "a,b,c\n1,1.5,2024-01-01\n-999,-999,1900-01-01\n", ", nullstr => ARRAY['-999', '1900-01-01']")
    assert rows[1] == (None, None, None)


def test_partitions_are_written_as_others_read_them(read: Reader) -> None:
    query = "SELECT i, 2020 + i % 2 AS year, (ARRAY['a/b', '..'])[i % 3] AS shop FROM generate_series(1, 5000) i"
    copy = f"COPY ({query}) TO '{read.path}' (FORMAT parquet, PARTITION_BY (year, shop))"
    assert read.connection.execute(copy).rowcount == 5000
    expected = read.connection.execute(query).fetchall()
    assert sorted(tuple(row.values()) for row in pq.read_table(read.path).to_pylist()) == expected
    assert sorted(read.connection.execute(f"SELECT * FROM read_parquet('{read.path}/**/*.parquet')")) == expected
    with pytest.raises(psycopg.Error, match="is not empty"):
        read.connection.execute(copy)
