"""What Oracle's SQL answers. Each file in oracle_sql/ runs on one connection to a database of its own.

A statement goes on in lines that begin with a blank. A line `< a|b` has its binds, of which `out` receives a number.
Lines that begin with > are what it must answer: rows with bars between their values, or an error by its number.
`> refused: WHAT` is the error that names what is not supported, and … stands for any text.
The answers are model-written, from Oracle's documented behaviour: no such server has checked them.
"""

import contextlib
import dataclasses
import datetime as dt
import decimal
import random
import re
import time
from collections.abc import Iterator
from pathlib import Path

import oracledb
import psycopg
import pytest
from oracle_site import OracleSite, ask

SCRIPTS = sorted((Path(__file__).parent / "oracle_sql").glob("*.sql"))
NOON = dt.datetime.fromisoformat("2024-01-31 12:00")


@dataclasses.dataclass
class Case:
    statement: str
    binds: list[str] = dataclasses.field(default_factory=list)
    answers: list[str] = dataclasses.field(default_factory=list)


def cases_of(script: Path) -> list[Case]:
    cases: list[Case] = []
    for line in script.read_text().splitlines():
        if line.startswith(">"):
            cases[-1].answers.append(line[2:])
        elif line.startswith("<"):
            cases[-1].binds = line[2:].split("|")
        elif line.startswith(" "):
            cases[-1].statement += "\n" + line
        elif not line.startswith("--"):
            cases.append(Case(line))
    return cases


def shown(value: object) -> str:
    if isinstance(value, float | decimal.Decimal):
        return f"{decimal.Decimal(str(value)).normalize():f}"
    return "NULL" if value is None else str(value)


def answers(connection: oracledb.Connection, case: Case) -> tuple[list[str], str]:
    """The second value has the text of an error."""
    with connection.cursor() as cursor:
        binds = [cursor.var(int) if bind == "out" else bind for bind in case.binds]
        try:
            cursor.execute(case.statement, binds)
            rows = cursor.fetchall() if cursor.description else []
        except oracledb.DatabaseError as error:
            text = error.args[0].message
            refused = re.search(r"^ORA-\d+: (?:unimplemented feature: )?(.*) is not supported", text)
            return [f"refused: {refused[1]}" if refused else f"error {error.args[0].code}"], text
    given = [bind.getvalue() for bind in binds if not isinstance(bind, str)]
    rows += [value if isinstance(value, list) else [value] for value in given]
    return ["|".join(map(shown, row)) for row in rows], ""


@contextlib.contextmanager
def new_database(site: OracleSite, name: str) -> Iterator[oracledb.Connection]:
    site.admin(f"CREATE DATABASE {name}")
    with site.connect(service_name=name) as connection:
        yield connection


@pytest.mark.parametrize("script", SCRIPTS, ids=lambda path: path.stem)
def test_script(oracle_site: OracleSite, script: Path) -> None:
    wrong = []
    with new_database(oracle_site, f"sql_{script.stem}") as connection:
        with psycopg.connect(oracle_site.server.info.dsn, dbname=f"sql_{script.stem}") as other:
            other.execute('CREATE SCHEMA shop; CREATE SCHEMA "Shop"; CREATE SCHEMA app')
        for case in cases_of(script):
            got, text = answers(connection, case)
            pattern = re.escape("\n".join(case.answers)).replace("…", ".*")
            if not re.fullmatch(pattern, "\n".join(got), re.DOTALL):
                wrong.append(f"{case.statement}\n  expected {case.answers}\n  got      {got} {text}")
    assert not wrong, "\n\n".join(wrong)


def test_both_doors_name_the_same_tables(oracle_site: OracleSite) -> None:
    oracle_site.admin("CREATE TABLE theirs (id int, day date); INSERT INTO theirs VALUES (7, '2024-01-31')")
    with oracle_site.connect() as connection, connection.cursor() as cursor:
        cursor.execute('SELECT id, "ID" / 2, day + 0.5 "Noon", count(*) FROM Theirs GROUP BY id, day')
        assert [column.name for column in cursor.description] == ["ID", '"ID"/2', "Noon", "COUNT(*)"]
        assert cursor.fetchall() == [(7, 3.5, NOON, 1)]
        cursor.execute("CREATE TABLE Ours (Id NUMBER GENERATED ALWAYS AS IDENTITY, Name CHAR DEFAULT 'a' || NULL)")
        cursor.execute("CREATE VIEW Halves AS SELECT id / 2 half, name || NULL name FROM ours WHERE ROWNUM = 1")
    oracle_site.admin("INSERT INTO ours DEFAULT VALUES")
    assert oracle_site.admin("SELECT half, name FROM halves") == [(decimal.Decimal("0.5"), "a")]


def test_binds_are_converted_as_literals_are(oracle_site: OracleSite) -> None:
    with oracle_site.connect() as connection:
        ask(connection, "CREATE TABLE bound (n NUMBER, d DATE, t VARCHAR2(9), r RAW(2))")
        ask(connection, "INSERT INTO bound VALUES (:1, :2, :3, :4)", None, None, "", None)
        ask(connection, "INSERT INTO bound VALUES (:1, :2, :3, :4)", "1.5", "30-JAN-24", 0.5, b"\x01")
        assert ask(connection, "SELECT COUNT(*) FROM bound WHERE t IS NULL AND :1 IS NULL", "") == [(1,)]
        found = ask(connection, "SELECT :1 - d, t, r FROM bound WHERE n IN (:2, :3)", NOON, "1.5", 2)
        assert found == [(1.5, ".5", b"\x01")]
        numbered = "SELECT a.*, ROWNUM k FROM (SELECT n FROM numbers ORDER BY n DESC) a WHERE ROWNUM <= :1"
        assert ask(connection, f"SELECT n FROM ({numbered}) WHERE k > :2", 4, 2) == [(9998,), (9997,)]
        page = "SELECT n FROM numbers ORDER BY n OFFSET :1 ROWS FETCH NEXT :2 ROWS ONLY"
        assert ask(connection, page, 1, "1") == [(2,)]


def test_a_number_finds_an_integer_by_its_key(oracle_site: OracleSite) -> None:
    oracle_site.admin("CREATE TABLE keyed (id int PRIMARY KEY); INSERT INTO keyed SELECT generate_series(1, 20000)")
    oracle_site.admin("INSERT INTO keyed VALUES (2147483647); ANALYZE keyed")
    with oracle_site.connect() as connection:
        for bind, rows in [(5, [(5,)]), ("5", [(5,)]), (5.25, []), (10**30, []), (None, [])]:
            assert ask(connection, "SELECT id FROM keyed WHERE id = :1", bind) == rows
    with psycopg.connect(oracle_site.server.info.dsn) as other:
        other.execute("PREPARE search (numeric) AS SELECT id FROM keyed WHERE id = $1")
        assert "Index" in str(other.execute("EXPLAIN EXECUTE search(5)").fetchall())


def test_an_index_serves_the_function_that_it_names(oracle_site: OracleSite) -> None:
    with oracle_site.connect() as connection:
        ask(connection, "CREATE TABLE named AS SELECT 'n' || LEVEL name FROM dual CONNECT BY LEVEL <= 20000")
        ask(connection, "CREATE INDEX by_upper ON named (UPPER(name))")
        ask(connection, "CREATE VIEW fifth AS SELECT * FROM named WHERE UPPER(name) = 'N5'")
        assert ask(connection, "SELECT * FROM fifth") == [("n5",)]
    oracle_site.admin("ANALYZE named")
    assert "by_upper" in str(oracle_site.admin("EXPLAIN SELECT * FROM fifth"))


def test_rownum_keeps_the_order_of_a_large_sub_select(oracle_site: OracleSite) -> None:
    with oracle_site.connect() as connection:
        ask(connection, "CREATE TABLE many AS SELECT LEVEL n FROM dual CONNECT BY LEVEL <= 300000")
        numbered = "SELECT n, ROWNUM k FROM (SELECT n FROM many ORDER BY n DESC)"
        assert ask(connection, f"SELECT COUNT(*) FROM ({numbered}) WHERE n + k <> 300001") == [(0,)]


def test_for_update_waits_as_long_as_it_says(oracle_site: OracleSite) -> None:
    with oracle_site.connect() as holder, oracle_site.connect() as other:
        ask(holder, "CREATE TABLE locked AS SELECT LEVEL n FROM dual CONNECT BY LEVEL <= 2")
        ask(holder, "SELECT n FROM locked WHERE n = 1 FOR UPDATE")
        assert ask(other, "SELECT n FROM locked FOR UPDATE SKIP LOCKED") == [(2,)]
        with pytest.raises(oracledb.DatabaseError, match="ORA-00054"):
            ask(other, "SELECT n FROM locked FOR UPDATE NOWAIT")
        start = time.monotonic()
        with pytest.raises(oracledb.DatabaseError, match=r"ORA-(30006|00054)"):
            ask(other, "SELECT n FROM locked FOR UPDATE WAIT 1")
        assert time.monotonic() - start >= 1


def test_damaged_statements_end_with_errors(oracle_site: OracleSite) -> None:
    """Words of the scripts are dropped, doubled and swapped. The seed is fixed."""
    choices = random.Random(42)
    statements = [case.statement for script in SCRIPTS for case in cases_of(script) if not case.binds]
    texts = [re.findall(r"\w+|'[^']*'|\s+|.", text) for text in statements]
    with new_database(oracle_site, "sql_damaged") as connection:
        for words in texts * 4:
            damaged = list(words)
            place = choices.randrange(len(words))
            damaged[place] = choices.choice(["", " " + words[place] * 2, choices.choice(choices.choice(texts))])
            text = "".join(damaged)
            # These might never end, so they are only planned.
            runs = not re.search("CONNECT|UNION ALL|LOOP", text)
            with contextlib.suppress(oracledb.DatabaseError), connection.cursor() as cursor:
                if runs:
                    cursor.execute(text)
                elif text.startswith("SELECT"):
                    cursor.parse(text)
        assert ask(connection, "SELECT 1 FROM dual") == [(1,)]
