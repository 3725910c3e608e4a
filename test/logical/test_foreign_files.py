"""file_fdw reads what COPY reads."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from foreign import rows, sqlstate, value
from harness.target import ConnInfo
from harness.wire import Connection


@pytest.fixture
def near(helios_db: ConnInfo) -> Iterator[Connection]:
    with helios_db.connect() as connection:
        connection.query("CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw")
        yield connection


def test_each_format_gives_back_what_copy_wrote(near: Connection, tmp_path: Path) -> None:
    near.query(
        "CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE DOMAIN word AS text;"
        "CREATE TABLE own AS SELECT g AS a, nullif(repeat(e'ä,\"\\n', g % 3), '')::word AS b, "
        "'ok'::mood AS c FROM generate_series(1, 5000) g"
    )
    for form in ("text", "csv", "binary"):
        near.query(
            f"COPY own TO '{tmp_path / form}' (FORMAT {form});"
            f'CREATE FOREIGN TABLE "{form}" (a int, b word, c mood) SERVER files '
            f"OPTIONS (filename '{tmp_path / form}', format '{form}')"
        )
        for query in ("TABLE {} ORDER BY a", "SELECT c, count(b) FROM {} WHERE a > 9 GROUP BY c"):
            assert rows(near, query.format(f'"{form}"')) == rows(near, query.format("own"))


def test_options_of_the_table_and_of_columns_count(near: Connection, tmp_path: Path) -> None:
    path = tmp_path / "people.csv"
    path.write_bytes("a;b;c\r\nJürgen;-;'-'\r\n'x;y';'-';-\r\n".encode("latin1"))
    near.query(
        "CREATE FOREIGN TABLE f (a text, b text OPTIONS (force_not_null 'true'), c text OPTIONS "
        f"(force_null 'true')) SERVER files OPTIONS (filename '{path}', format 'csv', "
        "header 'match', delimiter ';', quote '''', null '-', encoding 'latin1')"
    )
    assert rows(near, "TABLE f") == [("Jürgen", "-", None), ("x;y", "-", None)]
    assert f"Foreign File: {path}" in str(rows(near, "EXPLAIN TABLE f"))


def test_each_statement_reads_the_file_as_it_is_then(near: Connection, tmp_path: Path) -> None:
    path = tmp_path / "numbers"
    near.query(f"CREATE FOREIGN TABLE f (a int) SERVER files OPTIONS (filename '{path}')")
    near.query("PREPARE q AS SELECT sum(a) FROM f")
    assert sqlstate(near, "EXECUTE q") == "58P01"
    path.write_text("1\n2\n")
    assert value(near, "EXECUTE q") == "3"
    path.write_text("1\n2\nthree\n")
    error = near.try_query("EXECUTE q")[0].error
    assert error is not None
    assert (error.sqlstate, error.fields["W"]) == ("22P02", 'COPY f, line 3, column a: "three"')


def test_only_readers_of_server_files_name_one(near: Connection, tmp_path: Path) -> None:
    path = tmp_path / "shared"
    path.write_text("7\n")
    near.query(
        f"CREATE FOREIGN TABLE f (a int) SERVER files OPTIONS (filename '{path}');"
        "CREATE ROLE clerk; ALTER FOREIGN TABLE f OWNER TO clerk; SET ROLE clerk"
    )
    assert value(near, "TABLE f") == "7"
    change = f"ALTER FOREIGN TABLE f OPTIONS (SET filename '{tmp_path / 'other'}')"
    assert sqlstate(near, change) == "42501"
    near.query("RESET ROLE; GRANT pg_read_server_files TO clerk; SET ROLE clerk")
    assert sqlstate(near, change) is None
    assert sqlstate(near, "ALTER FOREIGN TABLE f OPTIONS (DROP filename, program 'true')") == "0A000"
