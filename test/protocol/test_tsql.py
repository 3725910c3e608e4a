"""What batches of T-SQL answer. Each file in tsql/ runs on one connection to a database of its own.

A blank line ends a batch. Its lines that begin with > are what it must answer: rows with bars between their values,
what PRINT says, and errors by their numbers. `> refused: WHAT` is the error that names what is not supported.
The answers are model-written, from SQL Server's documentation: no such server has checked them.
"""

import decimal
import random
import re
from pathlib import Path

import psycopg
import pytds
import pytest
from tds_site import HOST, Connection, Site

SCRIPTS = sorted((Path(__file__).parent / "tsql").glob("*.sql"))
NOT_SUPPORTED = 40517


def shown(value: object) -> str:
    if isinstance(value, bytes):
        return "0x" + value.hex().upper()
    if isinstance(value, decimal.Decimal):
        return f"{value:f}"
    return "NULL" if value is None else str(int(value) if isinstance(value, bool) else value)


def answers(connection: Connection, batch: str) -> tuple[list[str], str]:
    """Rows come first, then messages. The second value has the texts of errors."""
    lines = []
    with connection.cursor() as cursor:
        has_begun, has_more = False, True
        while has_more:
            try:
                if has_begun:
                    has_more = cursor.nextset()
                else:
                    has_begun = True
                    cursor.execute(batch)
                if has_more and cursor.description:
                    lines += ["|".join(map(shown, row)) for row in cursor.fetchall()]
            except pytds.DatabaseError as error:
                if error.number == 0:
                    raise
        messages = [message for _, message in cursor.messages]
    for message in messages:
        if message.number == NOT_SUPPORTED:
            lines.append("refused: " + message.text.removesuffix(" is not supported"))
        else:
            lines.append(f"error {message.number}" if message.severity > 10 else message.text)
    return lines, " ".join(message.text for message in messages)


def parts_of(script: Path) -> list[tuple[str, list[str]]]:
    """Each batch with its answers."""
    parts = [part.splitlines() for part in re.split(r"\n\n+", script.read_text().strip())]
    return [
        ("\n".join(line for line in lines if line[0] != ">"), [line[2:] for line in lines if line[0] == ">"])
        for lines in parts
    ]


@pytest.mark.parametrize("script", SCRIPTS, ids=lambda path: path.stem)
def test_script(tds_site: Site, script: Path) -> None:
    tds_site.run(f"CREATE DATABASE {script.stem}")
    wrong = []
    with tds_site.connect("pytds", database=script.stem) as connection:
        for batch, expected in parts_of(script):
            got, texts = answers(connection, batch)
            if got != expected:
                wrong.append(f"{batch}\n  expected {expected}\n  got      {got} {texts}")
    assert not wrong, "\n\n".join(wrong)


def test_damaged_batches_end_with_errors(tds_site: Site) -> None:
    """Words of the scripts are dropped, doubled and swapped. The seed is fixed."""
    choices = random.Random(42)
    batches = [batch for script in SCRIPTS for batch, _ in parts_of(script)]
    # These might never end, or leave the database.
    batches = [text for text in batches if not re.search("WHILE|GOTO|WAITFOR|USE|UNION ALL", text)]
    texts = [re.findall(r"\w+|'[^']*'|\s+|.", text) for text in batches]
    tds_site.run("CREATE DATABASE damaged")
    with tds_site.connect("pytds", database="damaged") as connection:
        for words in texts * 4:
            damaged = list(words)
            place = choices.randrange(len(words))
            damaged[place] = choices.choice(["", " " + words[place] * 2, choices.choice(choices.choice(texts))])
            answers(connection, "".join(damaged))
        for deep in ("SELECT " + "(" * 9000, "IF 1=1 " * 9000, "SELECT 1" + "+1" * 9000, "BEGIN " * 9000):
            assert answers(connection, deep)[0] == ["error 8631"]
        assert answers(connection, "SET FMTONLY OFF SELECT 1")[0] == ["1"]


def test_sessions_meet_at_locks(tds: Site) -> None:
    with tds.connect("pytds") as one, tds.connect("pytds") as other:
        answers(one, "INSERT items VALUES (1, 'a'), (2, 'b')")
        answers(one, "BEGIN TRAN SELECT id FROM items WITH (UPDLOCK) WHERE id = 1")
        assert answers(other, "SELECT id FROM items WITH (UPDLOCK, READPAST)")[0] == ["2"]
        assert answers(other, "UPDATE TOP (1) items WITH (READPAST) SET name = name OUTPUT inserted.id")[0] == ["2"]
        assert answers(other, "DELETE items WITH (NOWAIT)")[0] == ["error 1222"]
        # The option outlives the rollback, and the transaction the error.
        batch = "BEGIN TRAN SET LOCK_TIMEOUT 0 ROLLBACK BEGIN TRAN DELETE items SELECT @@TRANCOUNT ROLLBACK"
        assert answers(other, batch)[0] == ["1", "error 1222"]
        answers(other, "SET TRANSACTION ISOLATION LEVEL SNAPSHOT BEGIN TRAN SELECT * FROM items")
        answers(one, "UPDATE items SET name = 'c' COMMIT")
        assert answers(other, "SELECT name FROM items WHERE id = 1 DELETE items PRINT 'no'")[0] == ["a", "error 3960"]
        assert answers(other, "SELECT @@TRANCOUNT")[0] == ["0"]


def test_properties_come_from_the_catalog(tds: Site) -> None:
    with tds.connect("pytds") as connection:
        for condition in (
            "OBJECTPROPERTY(OBJECT_ID('items'), 'TableHasPrimaryKey') = 1",
            "OBJECTPROPERTY(OBJECT_ID('items'), 'TableHasForeignKey') = 0",
            "OBJECTPROPERTY(OBJECT_ID('items'), 'TableHasIdentity') = 0",
            "DATABASEPROPERTYEX(DB_NAME(), 'Status') = 'ONLINE'",
            "DATABASEPROPERTYEX('absent', 'Status') IS NULL",
        ):
            assert answers(connection, f"IF {condition} SELECT 1")[0] == ["1"], condition


def test_other_clients_use_what_tsql_has_made(tds_site: Site) -> None:
    tds_site.run(
        "CREATE TABLE made (code nvarchar(9) PRIMARY KEY, flag bit DEFAULT 1, loud AS UPPER(code) + '!')",
        "CREATE VIEW marked AS SELECT code + 'x' AS longer FROM MADE WHERE flag = 1 AND code = 'AB'",
        "CREATE FUNCTION half(@n int) RETURNS int AS BEGIN RETURN @n / '2' END",
        "CREATE PROCEDURE secret AS SELECT code FROM made",
    )
    assert tds_site.admin("INSERT INTO made VALUES ('ab') RETURNING flag, loud") == [(True, "AB!")]
    assert tds_site.admin("SELECT longer, half(7) FROM marked") == [("abx", 3)]
    with pytest.raises(psycopg.errors.FeatureNotSupported, match="only T-SQL"):
        tds_site.admin("CALL secret()")
    tds_site.admin("CREATE ROLE guest LOGIN PASSWORD 'guest'")
    with pytds.connect(HOST, "helios", "guest", "guest", port=tds_site.port, autocommit=True) as guest:
        assert "EXECUTE permission" in answers(guest, "EXEC secret")[1]
        tds_site.run("GRANT EXECUTE ON secret TO guest")
        assert answers(guest, "SELECT code FROM made")[0] == ["error 229"]
        tds_site.run("GRANT SELECT ON OBJECT::dbo.made TO guest")
        assert answers(guest, "SELECT code FROM made")[0] == ["ab"]
        tds_site.run("ALTER PROCEDURE secret AS SELECT TOP (1) code FROM made")
        assert answers(guest, "EXEC secret")[0] == ["ab"]
