"""PL/SQL, transactions and errors as Oracle's clients see them. Each test has a user with a schema of its own.

In the files of plsql/ a blank line ends a statement. Its lines that begin with > are what it must answer: rows with
bars between their values, the lines of DBMS_OUTPUT, and errors by their numbers.
The answers are model-written, from Oracle's documentation: no such server has checked them.
"""

import concurrent.futures
import contextlib
import datetime as dt
import re
from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest
from oracle_site import OracleSite, ask, new_schema_user

FOLDER = Path(__file__).parent / "plsql"


@pytest.fixture
def user(oracle_site: OracleSite) -> Iterator[str]:
    with new_schema_user(oracle_site) as name:
        yield name


@pytest.fixture
def connection(oracle_site: OracleSite, user: str) -> Iterator[oracledb.Connection]:
    with oracle_site.connect(user=user) as opened:
        opened.cursor().execute("CREATE TABLE items (id NUMBER PRIMARY KEY, name VARCHAR2(9))")
        opened.cursor().executemany("INSERT INTO items VALUES (:1, :2)", [(1, "a"), (2, "b"), (3, "c")])
        opened.commit()
        yield opened


def parts_of(name: str) -> list[tuple[str, list[str]]]:
    """Each statement with its answers."""
    parts = [part.splitlines() for part in re.split(r"\n\n+", (FOLDER / name).read_text().strip())]
    return [
        (
            "\n".join(line for line in lines if not line.startswith((">", "--"))),
            [line[2:] for line in lines if line[0] == ">"],
        )
        for lines in parts
    ]


def error_of(connection: oracledb.Connection, statement: str, *binds: object) -> int:
    with pytest.raises(oracledb.DatabaseError) as caught:
        ask(connection, statement, *binds)
    return int(caught.value.args[0].code)


def answers(connection: oracledb.Connection, statement: str) -> tuple[list[str], str]:
    """The second value is the text of an error."""
    lines, message = [], ""
    with connection.cursor() as cursor:
        try:
            cursor.execute(statement)
            lines += ["|".join(map(str, row)) for row in cursor] if cursor.description else []
        except oracledb.DatabaseError as error:
            message = error.args[0].message
            refused = re.match(r"ORA-03001: unimplemented feature: (.*) is not supported$", message, re.MULTILINE)
            lines.append(f"refused: {refused[1]}" if refused else f"error {error.args[0].code}")
        line, status = cursor.var(str), cursor.var(int)
        while cursor.callproc("dbms_output.get_line", [line, status])[1] == 0:
            lines.append(line.getvalue())
    return lines, message


@pytest.mark.parametrize("script", ["blocks.sql", "errors.sql", "routines.sql"])
def test_a_script_answers_as_written(connection: oracledb.Connection, script: str) -> None:
    connection.cursor().callproc("dbms_output.enable")
    wrong = []
    for statement, wanted in parts_of(script):
        got, message = answers(connection, statement)
        if got != wanted:
            wrong.append(f"{statement}\nwanted {wanted}\ngot {got} {message}")
    assert not wrong, "\n\n".join(wrong)


def test_a_function_answers_alike_in_a_block_and_in_a_query(connection: oracledb.Connection) -> None:
    connection.cursor().callproc("dbms_output.enable")
    wrong = []
    for body, wanted in parts_of("functions.txt"):
        created = answers(connection, f"CREATE OR REPLACE FUNCTION f RETURN VARCHAR2 IS {body}")
        for call in ("SELECT f() FROM DUAL", "DECLARE v VARCHAR2(99); BEGIN v := f; dbms_output.put_line(v); END;"):
            got, message = answers(connection, call)
            if created[0] or got != wanted:
                wrong.append(f"{body}\n{call}\nwanted {wanted}\ngot {got} {created[1] or message}")
    assert not wrong, "\n\n".join(wrong)


def test_binds_go_in_and_come_out(connection: oracledb.Connection) -> None:
    cursor = connection.cursor()
    number, text, moment = cursor.var(int), cursor.var(str, 3), cursor.var(oracledb.DB_TYPE_TIMESTAMP)
    number.setvalue(0, 20)
    cursor.execute(
        "BEGIN :n := :n * 2 + :more; :t := :n || :x; :m := TIMESTAMP '2024-01-31 10:00:00.5'; END;",
        n=number,
        more=2,
        t=text,
        x="x",
        m=moment,
    )
    wanted = dt.datetime.fromisoformat("2024-01-31 10:00:00.5")
    assert (number.getvalue(), text.getvalue(), moment.getvalue()) == (42, "42x", wanted)
    assert error_of(connection, "BEGIN :t := RPAD('x', 99); END;", text) == 6502
    # SQL has a bind for each place, and a NULL may go anywhere.
    assert ask(connection, "SELECT :a, :a FROM DUAL", 1, 2) == [(1, 2)]
    assert ask(connection, "SELECT CASE WHEN 1 = 1 THEN 5 ELSE :a END, NVL(:b, 'none') FROM DUAL", None, "") == [
        (5, "none")
    ]


def test_returning_gives_each_row_or_undoes_the_write(connection: oracledb.Connection) -> None:
    cursor = connection.cursor()
    ids, names = cursor.var(int), cursor.var(str, 1)
    cursor.execute("DELETE FROM items WHERE id > :1 RETURNING id, name INTO :2, :3", [1, ids, names])
    assert sorted(zip(ids.getvalue(), names.getvalue(), strict=True)) == [(2, "b"), (3, "c")]
    assert error_of(connection, "UPDATE items SET name = 'too long' RETURNING name INTO :1", names) == 6502
    assert ask(connection, "SELECT * FROM items") == [(1, "a")]


def test_drivers_call_routines_with_ref_cursors(connection: oracledb.Connection) -> None:
    cursor = connection.cursor()
    cursor.execute(
        """CREATE PROCEDURE items_from (low NUMBER, total IN OUT NUMBER, found OUT SYS_REFCURSOR) IS BEGIN
             total := total + 1;
             OPEN found FOR SELECT name FROM items WHERE id >= low ORDER BY id;
             DELETE FROM items;
           END;"""
    )
    cursor.execute(
        """CREATE FUNCTION numbers_to (high NUMBER) RETURN SYS_REFCURSOR IS c SYS_REFCURSOR; BEGIN
             OPEN c FOR SELECT LEVEL FROM DUAL CONNECT BY LEVEL <= high; RETURN c; END;"""
    )
    found = connection.cursor()
    assert cursor.callproc("items_from", [2, 10, found])[1] == 11
    numbers = cursor.callfunc("numbers_to", oracledb.DB_TYPE_CURSOR, keyword_parameters={"high": 500})
    connection.commit()
    assert found.fetchall() == [("b",), ("c",)]
    assert [n for (n,) in numbers] == list(range(1, 501))


def test_all_cursors_together_keep_a_bounded_amount_over_a_commit(connection: oracledb.Connection) -> None:
    def rows_after_commit(cursor_count: int) -> int:
        with contextlib.ExitStack() as stack:
            cursors = [stack.enter_context(connection.cursor()) for _ in range(cursor_count)]
            for cursor in cursors:
                cursor.execute("SELECT RPAD(LEVEL, 4000, 'x') FROM DUAL CONNECT BY LEVEL <= 10000")
            ask(connection, "DELETE FROM items")
            connection.commit()
            return sum(1 for cursor in cursors for _ in cursor)

    with pytest.raises(oracledb.DatabaseError, match="cursors of a session may keep at most"):
        rows_after_commit(2)
    assert rows_after_commit(1) == 10000


def test_an_error_names_its_routines_and_lines(connection: oracledb.Connection, user: str) -> None:
    ask(connection, "CREATE PROCEDURE fail IS\nBEGIN\n  raise_application_error(-20001, 'no account');\nEND;")
    lines = answers(connection, "BEGIN\n  fail;\nEND;")[1].splitlines()
    assert lines[:3] == [
        "ORA-20001: no account",
        f'ORA-06512: at "{user.upper()}.FAIL", line 3',
        "ORA-06512: at line 2",
    ]
    assert answers(connection, "BEGIN\n  x := 1;\nEND;")[1].splitlines()[:2] == [
        "ORA-06550: line 2, column 3:",
        "PLS-00201: identifier 'X' must be declared",
    ]
    assert answers(connection, "INSERT INTO items VALUES (1, 'a')")[1].startswith(
        f"ORA-00001: unique constraint ({user.upper()}.ITEMS_PKEY) violated"
    )


def test_only_writes_keep_a_transaction_open(
    oracle_site: OracleSite, connection: oracledb.Connection, user: str
) -> None:
    ask(connection, "CREATE FUNCTION wipe RETURN NUMBER IS BEGIN DELETE FROM items; RETURN SQL%ROWCOUNT; END;")
    state = f"SELECT state FROM pg_stat_activity WHERE usename = '{user}'"
    ask(connection, "SELECT * FROM items")
    assert oracle_site.admin(state) == [("idle",)]
    ask(connection, "BEGIN IF wipe() <> 3 THEN RAISE PROGRAM_ERROR; END IF; END;")
    assert oracle_site.admin(state) == [("idle in transaction",)]
    connection.rollback()
    assert ask(connection, "SELECT COUNT(*) FROM items") == [(3,)]


def test_locks_and_deadlocks_have_their_numbers(
    oracle_site: OracleSite, connection: oracledb.Connection, user: str
) -> None:
    def update(each: oracledb.Connection, row: int) -> str:
        return answers(each, f"UPDATE items SET name = 'x' WHERE id = {row}")[1][:9]

    with oracle_site.connect(user=user) as other, concurrent.futures.ThreadPoolExecutor() as pool:
        assert (update(connection, 1), update(other, 2)) == ("", "")
        assert error_of(other, "SELECT * FROM items WHERE id = 1 FOR UPDATE NOWAIT") == 54
        assert error_of(other, "SELECT * FROM items WHERE id = 1 FOR UPDATE WAIT 1") == 30006
        assert sorted(pool.map(update, (connection, other), (2, 1))) == ["", "ORA-00060"]


def test_a_loop_is_canceled_and_undone_whatever_it_handles(
    oracle_site: OracleSite, connection: oracledb.Connection, user: str
) -> None:
    block = "BEGIN DELETE FROM items; LOOP BEGIN NULL; EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END;"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        running = pool.submit(error_of, connection, block)
        oracle_site.await_count(f"pg_stat_activity WHERE usename = '{user}' AND query = 'DELETE FROM items'", 1)
        connection.cancel()
        assert running.result() == 1013
    assert ask(connection, "SELECT COUNT(*) FROM items") == [(3,)]


def test_a_routine_has_its_own_schema_and_its_callers_rights(
    oracle_site: OracleSite, connection: oracledb.Connection, user: str
) -> None:
    ask(connection, "CREATE PROCEDURE count_items (n OUT NUMBER) IS BEGIN SELECT COUNT(*) INTO n FROM items; END;")
    call = f"DECLARE n NUMBER; BEGIN {user}.count_items(n); :n := n; END;"
    with new_schema_user(oracle_site) as name, oracle_site.connect(user=name) as other:
        count = other.cursor().var(int)
        ask(other, "CREATE TABLE items (id NUMBER)")
        assert error_of(other, call, count) == 6550
        oracle_site.admin(f"GRANT USAGE ON SCHEMA {user} TO {name}")
        assert error_of(other, call, count) == 1031
        oracle_site.admin(f"GRANT SELECT ON {user}.items TO {name}")
        ask(other, call, count)
        assert (count.getvalue(), ask(other, "SELECT COUNT(*) FROM items")) == (3, [(0,)])
        oracle_site.admin(f"REVOKE EXECUTE ON PROCEDURE {user}.count_items FROM PUBLIC")
        assert error_of(other, call, count) == 6550
        # Other parameters make another routine of the engine, which gets the rights of the old one.
        replace = "CREATE OR REPLACE PROCEDURE count_items ({}) IS BEGIN NULL; END;"
        ask(connection, replace.format("n OUT VARCHAR2"))
        assert error_of(other, call, count) == 6550
        oracle_site.admin(f"GRANT EXECUTE ON PROCEDURE {user}.count_items TO {name}")
        ask(connection, replace.format("renamed OUT VARCHAR2"))
        ask(other, call, count)
        assert count.getvalue() is None


def test_other_doors_fire_triggers_and_call_routines(
    oracle_site: OracleSite, connection: oracledb.Connection, user: str
) -> None:
    ask(connection, "CREATE TRIGGER named BEFORE INSERT ON items FOR EACH ROW BEGIN :NEW.name := :NEW.id / 8; END;")
    ask(connection, "CREATE PROCEDURE add_item (n NUMBER) IS BEGIN INSERT INTO items (id) VALUES (n); END;")
    oracle_site.admin(f"CALL {user}.add_item(4)")
    assert ask(connection, "SELECT name FROM items WHERE id = 4") == [(".5",)]


def test_deep_nesting_and_endless_output_end_in_errors(connection: oracledb.Connection) -> None:
    assert error_of(connection, "BEGIN " * 5000 + "NULL; " + "END; " * 5000) == 36
    assert error_of(connection, "BEGIN dbms_output.enable(2000); LOOP dbms_output.new_line; END LOOP; END;") == 20000
    assert ask(connection, "SELECT 1 FROM DUAL") == [(1,)]


def test_a_handler_inside_an_expression_keeps_earlier_writes(connection: oracledb.Connection) -> None:
    ask(connection, "CREATE TABLE trail (a NUMBER PRIMARY KEY)")
    ask(connection, "CREATE FUNCTION note RETURN NUMBER IS BEGIN INSERT INTO trail VALUES (1); RETURN 0; END;")
    ask(
        connection,
        "CREATE FUNCTION part RETURN NUMBER IS x NUMBER; BEGIN x := note(); "
        "INSERT INTO trail SELECT 2 FROM dual UNION ALL SELECT 1 FROM dual; "
        "EXCEPTION WHEN DUP_VAL_ON_INDEX THEN RETURN 0; END;",
    )
    ask(connection, "DECLARE x NUMBER; BEGIN x := part() + 0; END;")
    assert ask(connection, "SELECT a FROM trail") == [(1,)]
