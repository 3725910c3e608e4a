"""python-oracledb in its thin mode."""

import asyncio
import datetime as dt
import threading
from collections.abc import Iterator
from decimal import Decimal

import oracledb
import pytest
from oracle_site import OracleSite, ask

Link = oracledb.Connection
MOMENT = dt.datetime(2024, 2, 29, 1, 2, 3, 456789)  # noqa: DTZ001 - The driver has no zones.
INSERT = "INSERT INTO items VALUES (:1, :2)"
SLEEPERS = "pg_stat_activity WHERE query LIKE '%FROM slow' AND state = 'active' AND usename = 'app'"


@pytest.fixture
def link(oracle_site: OracleSite) -> Iterator[Link]:
    oracle_site.admin("DELETE FROM kinds; DELETE FROM items")
    with oracle_site.connect() as connection:
        yield connection


def fails(number: int) -> "pytest.RaisesExc[oracledb.Error]":
    return pytest.raises(oracledb.Error, match=f"ORA-{number:05}")


def test_definitions_changes_and_their_counts(link: Link) -> None:
    ask(link, "CREATE TABLE pets (id NUMBER(5) PRIMARY KEY, name VARCHAR2(10), tag RAW(4), age INTERVAL YEAR TO MONTH)")
    row = (1, "Rex", b"\0\xff", oracledb.IntervalYM(2, 3))
    assert ask(link, "INSERT INTO pets VALUES (:1, :2, :3, :4)", *row) == [(1,)]
    assert ask(link, "SELECT * FROM pets") == [row]
    assert ask(link, "INSERT INTO pets (id, name) SELECT n + 1, '' FROM numbers WHERE n < 4") == [(3,)]
    assert ask(link, "UPDATE pets SET name = 'x' WHERE name IS NULL") == [(3,)]
    assert ask(link, "DELETE FROM pets WHERE id > 9") == [(0,)]
    ask(link, "DROP TABLE pets")
    assert ask(link, "SELECT 1 + 1, NULL FROM DUAL") == [(2, None)]


def test_each_type_goes_in_and_comes_back(link: Link) -> None:
    day, span = MOMENT.replace(microsecond=0), dt.timedelta(days=-3, seconds=5, microseconds=7)
    row = (1, 10**37 + 1, -12.5, 1.5, -1e300, "ab ", "grüße 🍎", day, MOMENT, MOMENT, span)
    names = "id, amount, price, single, wide, code, name, day, moment, zoned, span"
    insert = f"INSERT INTO kinds ({names}) VALUES (:1, :2, :3, :4, :5, :6, :7, :8, :9, :10, :11)"
    t = oracledb
    sizes = (t.DB_TYPE_BINARY_INTEGER, None, None, t.DB_TYPE_BINARY_FLOAT, t.DB_TYPE_BINARY_DOUBLE, t.DB_TYPE_CHAR)
    cursor = link.cursor()
    cursor.setinputsizes(*sizes, t.DB_TYPE_NVARCHAR, t.DB_TYPE_DATE, t.DB_TYPE_TIMESTAMP, t.DB_TYPE_TIMESTAMP, None)
    cursor.execute(insert, row)
    nulls = (2, *[None] * 10)
    ask(link, insert, *nulls)
    assert cursor.execute(f"SELECT {names} FROM kinds ORDER BY id").fetchall() == [row, nulls]
    types = "NUMBER NUMBER NUMBER BINARY_FLOAT BINARY_DOUBLE CHAR VARCHAR DATE TIMESTAMP TIMESTAMP_TZ INTERVAL_DS"
    assert [column[1].name.removeprefix("DB_TYPE_") for column in cursor.description] == types.split()
    assert [tuple(column)[4:] for column in cursor.description[:3]] == [(10, 0, False), (0, -127, True), (8, 2, True)]
    assert (cursor.description[6].name, cursor.description[6].display_size) == ("NAME", 9000)


def test_numbers_keep_their_digits(link: Link) -> None:
    cursor = link.cursor()
    for text in ("0", "-1", "100", "0.01", "-0.001", "99.99", "1E+125", "-1E-129", "9" * 38, "-1." + "23" * 18):
        cursor.execute("SELECT :1 FROM dual", [Decimal(text)], fetch_decimals=True)
        assert cursor.fetchone() == (Decimal(text),)


def test_a_statement_is_described_again_when_its_binds_change_their_type(link: Link) -> None:
    for value in (1, 2, "one", b"\1", MOMENT.replace(microsecond=0), None, 3):
        assert ask(link, "SELECT :1 FROM dual", value) == [(value,)]
    assert link.cursor().execute("SELECT :a + :b + :a FROM dual", a=1, b=10).fetchall() == [(12,)]


def test_the_first_row_tells_the_kind_of_a_computed_interval(link: Link) -> None:
    query = "SELECT NUMTOYMINTERVAL(n, 'MONTH'), NUMTODSINTERVAL(n, 'DAY') FROM numbers WHERE n <= :1 ORDER BY n"
    for count in (1, 0, 11):
        assert ask(link, query, count) == [((0, n), dt.timedelta(n)) for n in range(1, count + 1)]


def test_arrays_with_counts_and_errors(link: Link) -> None:
    cursor = link.cursor()
    cursor.executemany(INSERT, [(n, f"item {n}") for n in range(2000)])
    assert cursor.rowcount == 2000
    for first in (10, 20):
        cursor.executemany("DELETE FROM items WHERE id < :1", [(first,), (0,), (first + 3,)], arraydmlrowcounts=True)
        assert cursor.getarraydmlrowcounts() == [10 if first == 10 else 7, 0, 3]
    assert cursor.execute("DELETE FROM items WHERE id < :1", [24]) is None
    assert cursor.rowcount == 1
    cursor.executemany(INSERT, [(1, "a"), (1, "b"), (2, None), (3, "c")], batcherrors=True, arraydmlrowcounts=True)
    assert [(error.offset, error.code) for error in cursor.getbatcherrors()] == [(1, 1), (2, 1400)]
    assert cursor.getarraydmlrowcounts() == [1, 0, 0, 1]
    with fails(1):
        cursor.executemany(INSERT, [(4, "a"), (4, "b"), (5, "c")])
    assert cursor.rowcount == 1
    assert ask(link, "SELECT id FROM items WHERE id < 9 ORDER BY id") == [(1,), (3,), (4,)]


def test_counts_are_switched_for_a_cached_statement(link: Link) -> None:
    cursor, update = link.cursor(), "UPDATE items SET name = 'x' WHERE id < :1"
    cursor.executemany(INSERT, [(n, "a") for n in range(9)])
    cursor.execute(update, [1])
    for n, counts in enumerate([True, False, True, True, False, False, True]):
        cursor.executemany(update, [(n,), (2,)], arraydmlrowcounts=counts)
        assert cursor.rowcount == n + 2
        if counts:
            assert cursor.getarraydmlrowcounts() == [n, 2]


def test_a_kept_statement_follows_its_table(link: Link) -> None:
    insert = "INSERT INTO moving VALUES (:1)"
    for kind, value in [("NUMBER", 1), ("VARCHAR2(9)", "a")]:
        with fails(942):
            ask(link, insert, value)
        ask(link, f"CREATE TABLE moving (x {kind})")
        ask(link, insert, value)
        assert ask(link, "SELECT x FROM moving") == [(value,)]
        ask(link, "DROP TABLE moving")


def test_object_types_are_refused_by_name(link: Link) -> None:
    for name in ("POINT", "ITEMS%ROWTYPE"):
        with pytest.raises(oracledb.DatabaseError, match=r"ORA-03115: .*object type"):
            link.gettype(name)
    assert ask(link, "SELECT 1 FROM dual") == [(1,)]


@pytest.mark.parametrize(("ahead", "at_once"), [(0, 7000), (2, 100), (10000, 1), (10001, 1)])
def test_fetch_and_execute_again(link: Link, ahead: int, at_once: int) -> None:
    cursor = link.cursor()
    cursor.prefetchrows, cursor.arraysize = ahead, at_once
    query = "SELECT n FROM numbers WHERE n <= :1 ORDER BY n"
    assert cursor.execute(query, [10000]).fetchone() == (1,)
    for count in (10000, 0, 3):
        assert cursor.execute(query, [count]).fetchall() == [(n + 1,) for n in range(count)]


def test_a_cursor_outlives_a_commit_and_rows_come_as_they_are_asked_for(link: Link) -> None:
    assert link.cursor().execute("SELECT n FROM endless").fetchmany(3) == [(1,), (2,), (3,)]
    ask(link, INSERT, 1, "a")
    cursor = link.cursor().execute("SELECT n FROM numbers")
    link.commit()
    assert len(cursor.fetchall()) == 10000


def test_closed_cursors_are_freed_and_open_ones_have_a_limit(link: Link) -> None:
    cursors = [link.cursor().execute(f"SELECT {n} FROM dual") for n in range(link.max_open_cursors)]
    with fails(1000):
        ask(link, "SELECT 'one more' FROM dual")
    for cursor in cursors:
        cursor.close()
    assert ask(link, "SELECT 'one more' FROM dual") == [("one more",)]


def test_parse_describes_without_running(link: Link) -> None:
    cursor = link.cursor()
    cursor.parse("SELECT n FROM slow")
    assert [column.name for column in cursor.description] == ["N"]
    with fails(942):
        cursor.parse("SELECT * FROM missing")


def test_commit_rollback_and_autocommit(oracle_site: OracleSite, link: Link) -> None:
    ask(link, INSERT, 1, "a")
    assert link.transaction_in_progress
    link.rollback()
    ask(link, INSERT, 2, "a")
    assert oracle_site.admin("SELECT id FROM items") == []
    link.commit()
    link.autocommit = True
    ask(link, INSERT, 3, "a")
    with fails(1):
        ask(link, INSERT, 3, "a")
    assert not link.transaction_in_progress
    with oracle_site.connect() as other:
        ask(other, INSERT, 4, "a")
    assert oracle_site.admin("SELECT id FROM items ORDER BY id") == [(2,), (3,)]


def test_errors_have_their_numbers_and_undo_only_their_statement(link: Link) -> None:
    ask(link, "CREATE TABLE parts (item NUMBER REFERENCES items, size_mm NUMBER(2))")
    ask(link, INSERT, 1, "a")
    ask(link, "INSERT INTO parts VALUES (1, 1)")
    for number, statement in (
        (1, "INSERT INTO items VALUES (1, 'b')"),
        (942, "SELECT * FROM missing"),
        (904, "SELECT missing FROM items"),
        (900, "SELEKT 1"),
        (1400, "INSERT INTO items VALUES (2, '')"),
        (1438, "INSERT INTO parts VALUES (1, 100)"),
        (1476, "SELECT 1 / 0 FROM dual"),
        (1722, "SELECT TO_NUMBER('x') FROM dual"),
        (2291, "INSERT INTO parts VALUES (9, 1)"),
        (2292, "DELETE FROM items"),
        (12899, f"INSERT INTO items VALUES (2, '{'x' * 21}')"),
        (955, "CREATE TABLE items (id NUMBER)"),
    ):
        with fails(number):
            ask(link, statement)
    assert ask(link, "SELECT COUNT(*) FROM parts") == [(1,)]
    ask(link, "DROP TABLE parts")


def test_a_busy_row_and_a_deadlock(oracle_site: OracleSite, link: Link) -> None:
    oracle_site.admin("INSERT INTO items VALUES (1, 'a'), (2, 'b')")
    update, codes = "UPDATE items SET name = 'x' WHERE id = :1", []

    def cross(connection: Link, key: int) -> None:
        try:
            ask(connection, update, key)
        except oracledb.Error as error:
            codes.append(error.args[0].code)
        connection.rollback()

    with oracle_site.connect() as other:
        ask(link, update, 1)
        with fails(54):
            ask(other, "SELECT id FROM items WHERE id = 1 FOR UPDATE NOWAIT")
        ask(other, update, 2)
        thread = threading.Thread(target=cross, args=(other, 1))
        thread.start()
        cross(link, 2)
        thread.join()
    assert codes == [60]


def test_the_rest_of_a_refused_call_is_dropped(link: Link) -> None:
    with pytest.raises(oracledb.Error, match="ORA-009"):
        link.cursor().executemany("INSERT INTO INTO VALUES (:1)", [("x" * 1000,)] * 500)
    cursor = link.cursor()
    with fails(3115):
        cursor.execute("BEGIN :1 := NULL; END;", [cursor.arrayvar(int, [1, 2])])
    with fails(3115):
        link.cursor(scrollable=True).execute("SELECT 1 FROM dual")
    with fails(3115):
        link.changepassword("a", "b")
    assert ask(link, "SELECT 2 FROM dual") == [(2,)]


def test_long_texts_and_bytes_in_any_place(link: Link) -> None:
    row = ("ä🍎" * 100_000, 1, bytes(range(256)) * 2000, "é" * 5000)
    ask(link, "INSERT INTO kinds (story, id, picture, name) VALUES (:1, :2, :3, :4)" + " " * 70_000, *row)
    ask(link, "INSERT INTO kinds (id) VALUES (2)")
    query = "SELECT story, id, picture, name FROM kinds ORDER BY id"
    for _ in range(2):
        assert link.cursor().execute(query, fetch_lobs=False).fetchall() == [row, (None, 2, None, None)]


def test_lobs_are_read_in_parts_and_temporary_ones_are_written(link: Link) -> None:
    clob, blob = link.createlob(oracledb.DB_TYPE_CLOB, "grüße"), link.createlob(oracledb.DB_TYPE_BLOB, b"abc" * 50_000)
    clob.write("🍎!?", 8)
    clob.trim(10)
    blob.open()
    assert (blob.isopen(), clob.isopen()) == (True, False)
    blob.close()
    ask(link, "INSERT INTO kinds (id, story, picture) VALUES (1, :1, :2)", clob, blob)
    for _ in range(2):
        ((story, picture),) = ask(link, "SELECT story, picture FROM kinds")
        assert isinstance(story, oracledb.LOB)
        assert isinstance(picture, oracledb.LOB)
        assert (story.read(), story.size(), story.read(3, 2), story.read(99, 1)) == ("grüße  🍎!", 10, "üß", "")
        assert (picture.read(), picture.read(149_999, 9)) == (b"abc" * 50_000, b"bc")
    ask(link, "INSERT INTO kinds (id, story) VALUES (2, :1)", story)
    with fails(3115):
        story.write("lost")


def test_returning_into(link: Link) -> None:
    cursor = link.cursor()
    keys = cursor.var(int, arraysize=3)
    cursor.setinputsizes(None, None, keys)
    cursor.executemany(INSERT + " RETURNING id INTO :3", [(1, "a"), (2, "b"), (3, "c")])
    assert keys.values == [[1], [2], [3]]
    names = cursor.var(str)
    for below, wanted in ((3, ["a", "b"]), (0, [])):
        cursor.execute("DELETE FROM items WHERE id < :1 RETURNING name INTO :2", [below, names])
        assert sorted(names.getvalue()) == wanted


def test_out_binds_and_ref_cursors(link: Link) -> None:
    cursor = link.cursor()
    for kind, value in ((int, 7), (str, "ä"), (bytes, b"\0"), (bool, True), (oracledb.DB_TYPE_NVARCHAR, "🍎")):
        target, source = cursor.var(kind), cursor.var(kind)
        for given in (value, None, value):
            source.setvalue(0, given)
            cursor.execute("BEGIN :1 := :2; END;", [target, source])
            assert target.getvalue() == given
    doubled = cursor.var(int, arraysize=3)
    cursor.setinputsizes(None, doubled)
    cursor.executemany("BEGIN IF :1 <> 2 THEN :2 := :1 * 2; END IF; END;", [(1,), (2,), (3,)])
    assert doubled.values == [2, None, 6]
    story = cursor.var(oracledb.DB_TYPE_CLOB)
    cursor.execute("BEGIN :1 := :2; END;", [story, "é" * 40_000])
    assert story.getvalue().read() == "é" * 40_000
    cursor.executemany(INSERT, [(n, "a") for n in range(300)])
    for _ in range(2):
        with link.cursor() as rows:
            cursor.execute("BEGIN OPEN :1 FOR SELECT id, name FROM items ORDER BY id; END;", [rows])
            assert rows.fetchall() == [(n, "a") for n in range(300)]


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_a_break_ends_the_call_and_keeps_the_transaction(oracle_site: OracleSite, is_encrypted: bool) -> None:
    with oracle_site.connect(**(oracle_site.tls() if is_encrypted else {})) as link:
        ask(link, INSERT, -1, "kept")
        if not is_encrypted:  # Two threads cannot share Python's TLS.
            canceler = threading.Thread(target=lambda: (oracle_site.await_count(SLEEPERS, 1), link.cancel()))
            canceler.start()
            with fails(1013):
                ask(link, "SELECT n FROM slow")
            canceler.join()
        # The driver waits as long again for the answer to its break.
        link.call_timeout = 1500
        with pytest.raises(oracledb.Error, match="DPY-4024"):
            ask(link, "SELECT n FROM slow")
        link.call_timeout = 0
        assert ask(link, "SELECT name FROM items WHERE id = -1") == [("kept",)]


def test_pools_ping_and_replace_a_session_that_was_ended(oracle_site: OracleSite) -> None:
    pool = oracledb.create_pool(**oracle_site.options(min=1, max=1, ping_interval=0, program="pooled"))
    sessions = "pg_stat_activity WHERE application_name = 'pooled'"
    with pool.acquire() as link:
        link.ping()
        ask(link, INSERT, -2, "undone")
    with pool.acquire() as link:
        assert ask(link, "SELECT id FROM items WHERE id = -2") == []
    assert oracle_site.admin(f"SELECT pg_terminate_backend(pid) FROM {sessions}") == [(True,)]
    oracle_site.await_count(sessions, 0)
    with pool.acquire() as link:
        assert ask(link, "SELECT 1 FROM dual") == [(1,)]
    pool.close()
    oracle_site.await_count(sessions, 0)


def test_tags_and_the_schema_reach_the_session(oracle_site: OracleSite, link: Link) -> None:
    oracle_site.admin("CREATE SCHEMA shop; CREATE VIEW shop.only_here AS SELECT 5 AS n")
    link.module, link.action, link.current_schema = "billing", "print", "shop"
    assert ask(link, "SELECT n, current_setting('oracle.action') FROM only_here") == [(5, "print")]
    activity = "SELECT pid, usename, client_addr FROM pg_stat_activity WHERE application_name = 'billing'"
    assert [row[:2] for row in oracle_site.admin(activity)] == [(link.session_id, "app")]


def test_the_dictionary_sequences_and_usual_functions(link: Link) -> None:
    assert ask(link, "SELECT table_name FROM all_tables WHERE table_name = 'ITEMS'") == [("ITEMS",)]
    columns = "SELECT column_name, data_type FROM all_tab_columns WHERE table_name = 'ITEMS' ORDER BY column_id"
    assert ask(link, columns) == [("ID", "NUMBER"), ("NAME", "VARCHAR2")]
    ask(link, "CREATE SEQUENCE tickets START WITH 5")
    assert ask(link, "SELECT tickets.NEXTVAL, NVL(NULL, 'x') FROM numbers WHERE ROWNUM <= 2") == [(5, "x"), (6, "x")]
    assert isinstance(ask(link, "SELECT SYSDATE FROM dual")[0][0], dt.datetime)


def test_asyncio(oracle_site: OracleSite) -> None:
    async def work() -> object:
        async with oracledb.connect_async(**oracle_site.options()) as link:
            return await link.fetchall("SELECT n, n * 2 FROM numbers WHERE n > :1 ORDER BY n", [5000], arraysize=3000)

    assert asyncio.run(work()) == [(n, n * 2) for n in range(5001, 10001)]
