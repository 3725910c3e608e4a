"""read_csv: files as people have them, without a schema."""

import datetime as dt
import gzip
import random
from collections import Counter
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import psycopg
import pytest
from harness.target import ConnInfo


@pytest.fixture
def connection(info: ConnInfo, schema: str, target: str) -> Iterator[psycopg.Connection]:
    if target == "pg":
        pytest.skip("PostgreSQL does not read files as tables")
    options = f"-c search_path={schema} -c timezone=UTC"
    with psycopg.connect(info.dsn, autocommit=True, options=options) as connection:
        yield connection


def write(folder: Path, content: str | bytes, name: str = "a.csv") -> str:
    path = folder / name
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return str(path)


def read(connection: psycopg.Connection, path: str, options: str = "") -> tuple[dict[str, str], list[tuple]]:
    """The columns with their types, and the rows."""
    cursor = connection.execute(f"SELECT * FROM read_csv('{path}'{options})")
    types = {column.name: connection.adapters.types[column.type_code].name for column in cursor.description}
    return types, cursor.fetchall()


def refusal(connection: psycopg.Connection, query: str) -> psycopg.errors.Diagnostic:
    with pytest.raises(psycopg.Error) as caught:
        connection.execute(query)
    return caught.value.diag


def test_types_are_found_out(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(
        tmp_path,
        "id,price,ratio,day,at,seen,clock,ok,zip,key,note\n"
        "1,12.50,1.5e-3,2024-02-29,2024-02-29 12:30:00,2024-02-29T12:30:00Z,08:15:00,true,01234,"
        '6ba7b810-9dad-11d1-80b4-00c04fd430c8,"a, ""b"""\n'
        "9007199254740993,3,2,2024-03-01,2024-03-01,2024-03-01 00:00:00+02:00,23:59:59.5,FALSE,99999,"
        "6ba7b811-9dad-11d1-80b4-00c04fd430c8,\n",
    )
    types, rows = read(connection, path)
    assert types == {
        "id": "int8", "price": "numeric", "ratio": "float8", "day": "date", "at": "timestamp",
        "seen": "timestamptz", "clock": "time", "ok": "bool", "zip": "text", "key": "uuid", "note": "text",
    }  # fmt: skip
    utc = dt.UTC
    assert rows[0] == (
        1, Decimal("12.50"), 0.0015, dt.date(2024, 2, 29), dt.datetime.fromisoformat("2024-02-29 12:30"),
        dt.datetime(2024, 2, 29, 12, 30, tzinfo=utc), dt.time(8, 15), True, "01234",
        UUID("6ba7b810-9dad-11d1-80b4-00c04fd430c8"), 'a, "b"',
    )  # fmt: skip
    assert rows[1][:2] == (9007199254740993, Decimal(3))
    assert rows[1][5] == dt.datetime(2024, 2, 29, 22, 0, tzinfo=utc)
    assert rows[1][10] is None


TABLE = "name;size\nÄpfel;1\nBirnen;2\n"
WAYS = {
    "semicolons": TABLE.encode(),
    "tabs": TABLE.replace(";", "\t").encode(),
    "pipes": TABLE.replace(";", "|").encode(),
    "commas": TABLE.replace(";", ",").encode(),
    "crlf": TABLE.replace("\n", "\r\n").encode(),
    "cr": TABLE.replace("\n", "\r").encode(),
    "byte-order mark": b"\xef\xbb\xbf" + TABLE.encode(),
    "utf-16": b"\xff\xfe" + TABLE.encode("utf-16-le"),
    "utf-16 big": b"\xfe\xff" + TABLE.encode("utf-16-be"),
    "no last line end": TABLE[:-1].encode(),
    "empty lines": TABLE.replace("\n", "\n\n").encode(),
    "empty lines above": b"\n\n" + TABLE.encode(),
    "title": b"Fruit of the season\n\n" + TABLE.encode(),
    "blanks around": TABLE.replace(";1", "; 1 ").encode(),
    "a line of blanks": TABLE.replace("Birnen", "   \nBirnen").encode(),
    "quotes": b'"name";"size"\n"\xc3\x84pfel";"1"\n"Birnen";"2"\n',
    "gzip": gzip.compress(TABLE.encode()),
    "two gzips": gzip.compress(TABLE[:12].encode()) + gzip.compress(TABLE[12:].encode()),
}


@pytest.mark.parametrize("content", WAYS.values(), ids=WAYS.keys())
def test_one_table_written_in_many_ways(connection: psycopg.Connection, tmp_path: Path, content: bytes) -> None:
    types, rows = read(connection, write(tmp_path, content))
    assert types == {"name": "text", "size": "int8"}
    assert rows == [("Äpfel", 1), ("Birnen", 2)]


def test_another_encoding_is_named_or_refused(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, TABLE.encode("cp1252"))
    error = refusal(connection, f"SELECT * FROM read_csv('{path}')")
    assert error.sqlstate == "22021" and "line 2" in error.message_primary and "encoding" in error.message_hint
    assert read(connection, path, ", encoding => 'windows-1252'")[1] == [("Äpfel", 1), ("Birnen", 2)]


def test_headers(connection: psycopg.Connection, tmp_path: Path) -> None:
    types = {"column0": "int8", "column1": "text"}
    assert read(connection, write(tmp_path, "1,a\n2,b\n")) == (types, [(1, "a"), (2, "b")])
    # Of texts alone, the first line has the names.
    assert read(connection, write(tmp_path, "city,land\nRome,Italy\n")) == (
        {"city": "text", "land": "text"},
        [("Rome", "Italy")],
    )
    path = write(tmp_path, "city,land\nRome,Italy\n")
    assert len(read(connection, path, ", header => false")[1]) == 2
    types, _ = read(connection, write(tmp_path, "a,a,,Total Sum\n1,2,3,4\n"))
    assert list(types) == ["a", "a_1", "column2", "Total Sum"]
    types, _ = read(connection, str(tmp_path / "a.csv"), ", normalize_names => true")
    assert list(types) == ["a", "a_1", "column2", "total_sum"]


def test_a_title_of_a_spreadsheet_is_no_row(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "Sales 2024,,\n,,\nname,size,price\na,1,2\nb,,3\n")
    assert read(connection, path) == ({"name": "text", "size": "int8", "price": "int8"}, [("a", 1, 2), ("b", None, 3)])
    # Without a header below, an empty value is just that.
    assert read(connection, write(tmp_path, "1,,\n2,3,4\n"))[1] == [(1, None, None), (2, 3, 4)]


def test_a_decimal_comma_does_not_separate(connection: psycopg.Connection, tmp_path: Path) -> None:
    types, rows = read(connection, write(tmp_path, "1,5;2,5\n3,5;4,5\n"))
    assert len(types) == 2 and rows[0] == ("1,5", "2,5")


def test_options(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "note\nday~sum~who\n03/04/2024~NA~'x~\\'y'\n05/04/2024~7~''\n")
    options = ", sep = '~', quote = '''', escape => '\\', skip = 1, nullstr = ARRAY['NA', '-'], dateformat = '%d/%m/%Y'"
    types, rows = read(connection, path, options)
    assert types == {"day": "date", "sum": "int8", "who": "text"}
    assert rows == [(dt.date(2024, 4, 3), None, "x~'y"), (dt.date(2024, 4, 5), 7, "")]
    path = write(tmp_path, "zip,n\n1234,1.5\n")
    assert read(connection, path, ", all_varchar => true")[1] == [("1234", "1.5")]
    types, rows = read(connection, path, """, types => '{"zip": "text", "n": "numeric(6,2)"}'""")
    assert types["zip"] == "text" and rows == [("1234", Decimal("1.50"))]


def test_an_unknown_option_names_the_others(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "a\n1\n")
    error = refusal(connection, f"SELECT * FROM read_csv('{path}', heder => true)")
    assert error.sqlstate == "22023" and "heder" in error.message_primary and "header" in error.message_hint
    assert refusal(connection, f"SELECT * FROM read_csv('{path}', header => 'maybe')").sqlstate == "22023"
    error = refusal(connection, f"""SELECT * FROM read_csv('{path}', types => '{{"b": "int"}}')""")
    assert error.sqlstate == "42703" and "a" in error.message_hint


def test_what_the_sample_did_not_show(connection: psycopg.Connection, tmp_path: Path) -> None:
    lines = [f"{i},{i}" for i in range(3000)]
    lines[2500] = "2500,n/a"
    path = write(tmp_path, "id,amount\n" + "\n".join(lines) + "\n")
    error = refusal(connection, f"SELECT sum(amount) FROM read_csv('{path}', sample_size => 1000)")
    assert error.sqlstate == "22P02"
    for part in ('"amount"', "bigint", "line 2502", path, '"n/a"'):
        assert part in error.message_primary
    assert "types" in error.message_hint and "nullstr" in error.message_hint
    # What the hint says helps, and so does a look at the whole file.
    total = sum(range(3000)) - 2500
    query = f"SELECT sum(amount) FROM read_csv('{path}', sample_size => 1000, nullstr => 'n/a')"
    assert connection.execute(query).fetchone() == (total,)
    assert read(connection, path, ", sample_size => -1")[0]["amount"] == "text"
    # Other columns can be read all the same.
    query = f"SELECT max(id) FROM read_csv('{path}', sample_size => 1000)"
    assert connection.execute(query).fetchone() == (2999,)


def test_broken_rows_are_named(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "a,b\n1,2\n3,4\n5,6,7\n8,9\n")
    error = refusal(connection, f"SELECT * FROM read_csv('{path}')")
    assert error.sqlstate == "22P04" and "line 4" in error.message_primary
    path = write(tmp_path, 'a,b\n1,x\n2,"y\n3,z\n')
    error = refusal(connection, f"SELECT * FROM read_csv('{path}')")
    assert error.sqlstate == "22P04" and "line 3" in error.message_primary and "quote" in error.message_hint
    # A quote inside a value is an ordinary character.
    assert read(connection, write(tmp_path, 'a,b\n1,6" nail\n2,"7"" nail"\n'))[1] == [(1, '6" nail'), (2, '7" nail')]


def test_several_files(connection: psycopg.Connection, tmp_path: Path) -> None:
    for number in range(3):
        write(tmp_path, f"n,t\n{number},x\n", f"part{number}.csv")
    query = "SELECT array_agg(n ORDER BY n) FROM read_csv({})"
    assert connection.execute(query.format(f"'{tmp_path}/part*.csv'")).fetchone() == ([0, 1, 2],)
    paths = f"ARRAY['{tmp_path}/part2.csv', '{tmp_path}/part[0].csv']"
    assert connection.execute(query.format(paths)).fetchone() == ([0, 2],)
    write(tmp_path, "other,t\n9,x\n", "part3.csv")
    error = refusal(connection, query.format(f"'{tmp_path}/part*.csv'"))
    assert error.sqlstate == "22P04" and "part3.csv" in error.message_primary
    error = refusal(connection, query.format(f"'{tmp_path}/none*.csv'"))
    assert error.sqlstate == "58P01" and "none*.csv" in error.message_primary


def test_what_copy_writes_comes_back(connection: psycopg.Connection, tmp_path: Path) -> None:
    texts = ["x", "", None, 'a "b", c', "line\nbreak", "back\\slash\\", "it's", " blanks ", "# none", "5", "\r", "'x'"]
    draws = random.Random(5)
    for count in (1, 2, 4):
        names = [f"c{i}" for i in range(count)]
        connection.execute(f"CREATE TABLE t{count} (" + ", ".join(f"{name} text" for name in names) + ")")
        rows = [tuple(draws.choice(texts) for _ in names) for _ in range(300)]
        with connection.cursor() as cursor:
            cursor.executemany(f"INSERT INTO t{count} VALUES ({', '.join(['%s'] * count)})", rows)
        for number, options in enumerate(("", ", DELIMITER ';'", ", DELIMITER E'\\t'", ", FORCE_QUOTE *")):
            path = tmp_path / f"{count}-{number}.csv"
            connection.execute(f"COPY t{count} TO '{path}' (FORMAT csv, HEADER{options})")
            types, found = read(connection, str(path))
            assert (types, Counter(found)) == (dict.fromkeys(names, "text"), Counter(rows)), (count, options)


def test_hints_name_what_helps(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "n\n" + "7\n" * 25_000 + "1.5\n")
    error = refusal(connection, f"SELECT sum(n) FROM read_csv('{path}')")
    assert "numeric" in error.message_hint and "sample_size => -1" in error.message_hint
    whole = f"SELECT sum(n) FROM read_csv('{path}', sample_size => -1)"
    assert connection.execute(whole).fetchone() == (Decimal("175001.5"),)
    path = write(tmp_path, "id,x,y\na,b,c\nd,e\nf,g,h\ni,j,k\n")
    error = refusal(connection, f"SELECT count(*) FROM read_csv('{path}')")
    assert error.sqlstate == "22P04" and "null_padding" in error.message_hint
    assert read(connection, path, ", null_padding => true")[1][1] == ("d", "e", None)
    path = write(tmp_path, 'id,t\n1,"He said "hi" to me"\n2,"a, b"\n')
    error = refusal(connection, f"SELECT count(*) FROM read_csv('{path}')")
    assert error.sqlstate == "22P04" and "line 2" in error.message_primary
    assert "*.csv" in refusal(connection, f"SELECT * FROM read_csv('{tmp_path}')").message_hint


def test_what_is_no_csv_file(connection: psycopg.Connection, tmp_path: Path) -> None:
    assert refusal(connection, f"SELECT * FROM read_csv('{tmp_path}/missing.csv')").sqlstate == "58P01"
    assert refusal(connection, f"SELECT * FROM read_csv('{tmp_path}')").sqlstate == "42809"
    assert refusal(connection, "SELECT * FROM read_csv('/dev/zero')").sqlstate == "42809"
    error = refusal(connection, f"SELECT * FROM read_csv('{write(tmp_path, b'PK' + bytes([3, 4]) + b'xl/')}')")
    assert error.sqlstate == "0A000" and "CSV" in error.message_hint
    packed = gzip.compress(b"a,b\n" + b"1,2\n" * 1000)
    error = refusal(connection, f"SELECT * FROM read_csv('{write(tmp_path, packed[:-12])}')")
    assert error.sqlstate == "XX001" and "a.csv" in error.message_primary
    assert refusal(connection, f"SELECT * FROM read_csv('{write(tmp_path, '')}')").sqlstate == "22P04"


def test_a_file_is_a_table_like_others(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "id,name\n" + "".join(f"{i},n{i % 7}\n" for i in range(10_000)))
    connection.execute(f"CREATE TABLE t AS SELECT * FROM read_csv('{path}')")
    assert connection.execute("SELECT count(*), sum(id) FROM t").fetchone() == (10_000, sum(range(10_000)))
    connection.execute(f"CREATE VIEW v AS SELECT name, id FROM read_csv('{path}', header = true) AS f")
    join = "SELECT count(*) FROM v JOIN t USING (id, name) WHERE v.id < 100"
    assert connection.execute(join).fetchone() == (100,)
    rows = f"SELECT * FROM read_csv('{path}') WHERE id = g"
    lateral = f"SELECT g, f.name FROM generate_series(1, 2) g, LATERAL ({rows}) f"
    assert connection.execute(lateral).fetchall() == [(1, "n1"), (2, "n2")]
    (plan,) = connection.execute(f"EXPLAIN SELECT name FROM read_csv('{path}') f").fetchone()
    assert plan.startswith(f'File Scan on "{path}" f ')
    error = refusal(connection, "SELECT * FROM read_csv('a' || random()::text)")
    assert error.sqlstate == "0A000"


def test_a_prepared_statement_sees_the_file_of_now(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "a\n1\n")
    query = f"SELECT sum(a) FROM read_csv('{path}')"
    assert connection.execute(query, prepare=True).fetchone() == (1,)
    write(tmp_path, "b,a\nx,2\ny,3\n")
    assert connection.execute(query, prepare=True).fetchone() == (5,)
    with pytest.raises(psycopg.errors.FeatureNotSupported) as caught:
        connection.execute("SELECT * FROM read_csv(%s)", (path,))
    assert "text of the statement" in caught.value.diag.message_hint


def test_who_may_read_files(connection: psycopg.Connection, tmp_path: Path) -> None:
    path = write(tmp_path, "a\n1\n")
    connection.execute("CREATE ROLE reads_no_files")
    connection.execute("CREATE ROLE reads_files IN ROLE pg_read_server_files")
    try:
        connection.execute("SET ROLE reads_no_files")
        # Whether there is such a file stays unsaid.
        for file in (path, f"{tmp_path}/missing.csv"):
            error = refusal(connection, f"SELECT * FROM read_csv('{file}')")
            assert error.sqlstate == "42501" and "pg_read_server_files" in error.message_primary
        connection.execute("RESET ROLE")
        connection.execute("SET ROLE reads_files")
        assert read(connection, path)[1] == [(1,)]
    finally:
        connection.execute("RESET ROLE")
        connection.execute("DROP ROLE reads_no_files, reads_files")


def test_rights_come_before_the_arguments(connection: psycopg.Connection, tmp_path: Path) -> None:
    body = f"SELECT '{tmp_path}/missing.csv'"
    connection.execute(f"CREATE FUNCTION public.no_file() RETURNS text IMMUTABLE LANGUAGE sql AS $${body}$$")
    connection.execute("REVOKE EXECUTE ON FUNCTION public.no_file FROM PUBLIC")
    connection.execute("CREATE ROLE names_no_files")
    connection.execute("CREATE ROLE names_files IN ROLE pg_read_server_files")
    try:
        connection.execute("SET ROLE names_no_files")
        error = refusal(connection, "SELECT * FROM read_csv((1 / 0)::text)")
        assert error.sqlstate == "42501" and "pg_read_server_files" in error.message_primary
        connection.execute("RESET ROLE")
        connection.execute("SET ROLE names_files")
        error = refusal(connection, "SELECT * FROM read_csv(public.no_file())")
        assert error.sqlstate == "42501" and "no_file" in error.message_primary
        connection.execute("RESET ROLE")
        assert refusal(connection, "SELECT * FROM read_csv(public.no_file())").sqlstate == "58P01"
    finally:
        connection.execute("RESET ROLE")
        connection.execute("DROP FUNCTION public.no_file")
        connection.execute("DROP ROLE names_no_files, names_files")
