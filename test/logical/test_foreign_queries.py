"""Queries on foreign tables answer as on local copies, wherever their work is done."""

from collections.abc import Iterator

import pytest
from foreign import import_public, new_database, remote_sql, rows, sqlstate, value
from harness.helios import HeliosServer
from harness.postgres import PostgresServer
from harness.wire import Connection

TABLES = r"""
CREATE TABLE item (id int PRIMARY KEY, kind int, name text, code char(4), note varchar(20),
                   price numeric(8,2), weight float8, day date, seen timestamptz, ok bool,
                   tags text[], doc jsonb, raw bytea, span interval, place point);
INSERT INTO item
SELECT i, nullif(i % 7, 6), (ARRAY['a', 'B', 'c', 'Ä', 'a b', '_z', 'it''s', 'x\y', NULL])[i % 9 + 1],
       'c' || i % 3, 'Note ' || i % 5, i * 1.25 - 40, i / 8.0, date '2024-01-01' + i,
       timestamptz '2024-01-01 00:00+02' + i * interval '7 hours', nullif(i % 3, 2) = 0,
       ARRAY['t' || i % 4, 'u'], jsonb_build_object('n', i % 6), decode(md5(i::text), 'hex'),
       i * interval '1 day -1 minute', point(i, 1)
FROM generate_series(1, 3000) AS i;
CREATE TABLE kind (id int PRIMARY KEY, "Label" text);
INSERT INTO kind VALUES (0, 'zero'), (1, 'One'), (2, 'two'), (3, NULL), (9, 'nine');
CREATE VIEW cheap AS SELECT id, price FROM item WHERE price < 0;
"""

# A query, and words that one of its remote statements must have.
PUSHED = [
    ("SELECT * FROM item WHERE id < 20", "WHERE (r1.id < 20)"),
    ("SELECT name FROM item WHERE id = 7", "SELECT r1.name FROM"),
    ("SELECT id FROM item WHERE name < 'a'", 'COLLATE "C"'),
    ("SELECT id FROM item WHERE name BETWEEN 'B' AND 'b' AND code = 'c1'", "r1.code"),
    (r"SELECT id FROM item WHERE name IN ('it''s', 'x\y') OR note LIKE '%3'", " IN ("),
    ("SELECT id FROM item WHERE kind = ANY ('{1,2,NULL}') AND ok IS NOT TRUE", "IS NOT TRUE"),
    ("SELECT id FROM item WHERE kind IS DISTINCT FROM 1 AND -price > -3.5", "DISTINCT FROM"),
    ("SELECT id FROM item WHERE day > '2030-01-01' AND seen < '2026-01-01 03:00+05'", "r1.seen <"),
    ("SELECT id FROM item WHERE seen < now() - interval '1 day' AND id < 9", "$1::timestamptz"),
    ("SELECT id FROM item WHERE tags @> '{t1}' AND doc ->> 'n' = '3'", "->>"),
    ("SELECT id FROM item WHERE coalesce(kind, 9) + length(name) > weight", "COALESCE"),
    ("SELECT id FROM item WHERE CASE WHEN kind = 0 THEN false ELSE 4 / kind = 2 END", "CASE"),
    ("SELECT id FROM item WHERE span > '2990 days' OR raw < '\\x01'", "r1.span"),
    ("SELECT id FROM item WHERE upper(name) = 'Ä' AND id < 99", "WHERE (r1.id < 99)"),
    ("SELECT name, id FROM item ORDER BY name DESC, id LIMIT 700 OFFSET 5", "LIMIT"),
    ("SELECT upper(name), id FROM item ORDER BY kind NULLS FIRST, id LIMIT 9", "LIMIT"),
    ("SELECT id FROM item WHERE name ~ 'b' ORDER BY id DESC LIMIT 4", "ORDER BY"),
    ("SELECT count(*), min(name), max(name), sum(price), avg(id) FROM item", "count(*)"),
    ("SELECT 1 FROM (SELECT count(*) FROM item) AS c", "SELECT"),
    ("SELECT count(DISTINCT name) FILTER (WHERE ok), bool_or(ok) FROM item", "FILTER"),
    ("SELECT kind, count(*) FROM item GROUP BY 1 HAVING sum(id) > 643000 ORDER BY 2, 1", "HAVING"),
    ("SELECT id % 4, max(day) + 1 FROM item GROUP BY 1", "GROUP BY"),
    ("SELECT DISTINCT name FROM item ORDER BY 1", "GROUP BY"),
    ("SELECT max(n) FROM (SELECT count(*) AS n FROM item GROUP BY kind) AS c", "max("),
    ("SELECT sum(id) FROM (SELECT id FROM item ORDER BY id LIMIT 5) AS f", "sum("),
    ('SELECT i.id, k."Label" FROM item i JOIN kind k ON k.id = i.kind WHERE i.id < 50', "JOIN"),
    ("SELECT i.id, k.id FROM item i LEFT JOIN kind k ON k.id = i.kind AND k.id > 1", "LEFT JOIN"),
    ("SELECT k.id, i.id FROM kind k LEFT JOIN item i ON k.id = i.kind AND i.id < 9", "LEFT JOIN"),
    ("SELECT c.id, k.id FROM cheap c FULL JOIN (SELECT * FROM kind WHERE id > 1) k USING (id)", "FULL"),
    ("SELECT id FROM kind k WHERE EXISTS (SELECT FROM item WHERE kind = k.id AND ok)", "EXISTS"),
    ("SELECT id FROM kind k WHERE NOT EXISTS (SELECT FROM item WHERE kind = k.id)", "NOT EXISTS"),
    ("SELECT id FROM item WHERE kind IN (SELECT id FROM kind WHERE id > 1)", "public.kind"),
    ('SELECT "Label", sum(price) FROM item JOIN kind k ON k.id = kind GROUP BY 1 ORDER BY 1', "sum("),
    ("SELECT a.id, b.id FROM kind a JOIN kind b ON a.id < b.id", "JOIN"),
    ("SELECT id FROM item WHERE id < 4 FOR SHARE SKIP LOCKED", "FOR SHARE SKIP LOCKED"),
    ("SELECT * FROM kind k, LATERAL (SELECT id FROM item WHERE kind = k.id ORDER BY id LIMIT 2) f", "SELECT"),
]  # fmt: skip

# Their answers would be others if the server did all of the work.
KEPT = [
    "SELECT id FROM item WHERE name COLLATE \"en-x-icu\" < 'b'",
    'SELECT name, id FROM item ORDER BY name COLLATE "en-x-icu", id LIMIT 900',
    "SELECT id FROM item WHERE seen::date = '2024-01-02'",
    "SELECT id FROM kind WHERE id NOT IN (SELECT kind FROM item)",
    "SELECT k.id, c FROM kind k LEFT JOIN cheap c ON c.id = k.id",
    "SELECT k.id, c.one FROM kind k LEFT JOIN (SELECT id, 1 AS one FROM cheap) c USING (id)",
    "SELECT kind, ok, count(*) FROM item GROUP BY ROLLUP (kind, ok)",
    "SELECT string_agg(name, '' ORDER BY id) FROM item WHERE id < 30",
    "SELECT id, rank() OVER (ORDER BY name) FROM item WHERE id < 30",
    "SELECT id, (SELECT max(id) FROM item WHERE kind = k.id) FROM kind k",
    "SELECT id FROM (SELECT id FROM item ORDER BY id LIMIT 9) f WHERE id % 2 = 0",
    "SELECT kind FROM item ORDER BY kind FETCH FIRST 2 ROWS WITH TIES",
    "SELECT g, id FROM generate_series(1, 3) g JOIN item ON id = g",
    "WITH w AS (SELECT id FROM kind) SELECT * FROM w a, w b UNION SELECT id, id FROM cheap",
    "SELECT FROM kind",
]


@pytest.fixture(scope="module", params=["postgres", "helios"])
def near(
    request: pytest.FixtureRequest, helios_server: HeliosServer, postgres_server: PostgresServer
) -> Iterator[Connection]:
    """Has foreign tables in `public`, and local tables with the same rows in `copy`."""
    if request.param == "postgres":  # Its texts sort otherwise than ours.
        english = "TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en'"
        far = new_database(postgres_server.info, "far_queries", english)
    else:
        far = new_database(helios_server.info, "far_queries")
    with far.connect() as connection:
        connection.query(TABLES)
    with new_database(helios_server.info, f"near_{request.param}").connect() as connection:
        import_public(connection, far, ", fetch_size '700'")
        connection.query(f"CREATE SCHEMA copy; SET search_path = copy; {TABLES}")
        connection.query("RESET search_path; SET timezone = 'Asia/Tokyo'; SET datestyle = German")
        yield connection


def check_answers(near: Connection, sql: str) -> None:
    def answer(setting: str) -> list[str]:
        found = [repr(row) for row in rows(near, f"SET LOCAL {setting}; {sql}")]
        return found if "ORDER BY" in sql.rsplit(")", maxsplit=1)[-1] else sorted(found)

    expected = answer("search_path = copy")
    assert answer("enable_foreign_pushdown = on") == expected
    assert answer("enable_foreign_pushdown = off") == expected
    assert answer("enable_optimizer = off") == expected


@pytest.mark.parametrize(("sql", "words"), PUSHED)
def test_the_server_does_the_work(near: Connection, sql: str, words: str) -> None:
    check_answers(near, sql)
    sent = remote_sql(near, sql)
    assert any(words in statement for statement in sent), sent


@pytest.mark.parametrize("sql", KEPT)
def test_what_the_server_would_answer_otherwise_stays_here(near: Connection, sql: str) -> None:
    check_answers(near, sql)


def test_parameters_go_to_the_server(near: Connection) -> None:
    near.query(
        "PREPARE q(int, text, int) AS SELECT id + $1, count(*) FROM item "
        "WHERE id > $1 AND name = $2 GROUP BY 1 ORDER BY 1 LIMIT $3"
    )
    assert rows(near, "EXECUTE q(10, 'B', 2)") == [("29", "1"), ("38", "1")]
    assert rows(near, "EXECUTE q(10, NULL, NULL)") == []
    assert "LIMIT $3" in remote_sql(near, "EXECUTE q(1, 'a', 1)")[0]


def test_cursors_take_turns_and_outlive_savepoints_and_commits(near: Connection) -> None:
    near.query(
        "BEGIN; DECLARE a CURSOR WITH HOLD FOR SELECT id FROM item ORDER BY id;"
        "DECLARE b CURSOR FOR SELECT id FROM item ORDER BY id DESC"
    )
    assert (value(near, "FETCH a"), value(near, "FETCH b")) == ("1", "3000")
    near.query("SAVEPOINT s; SELECT * FROM kind; ROLLBACK TO s; MOVE 1500 IN a; MOVE 1500 IN b")
    assert (value(near, "FETCH a"), value(near, "FETCH b")) == ("1502", "1499")
    near.query("COMMIT")
    assert len(rows(near, "FETCH ALL FROM a")) == 1498
    near.query("CLOSE a")


def test_conditions_do_not_reach_rows_that_a_view_hides(near: Connection) -> None:
    near.query("CREATE VIEW shown WITH (security_barrier) AS SELECT * FROM kind WHERE id <> 0")
    sql = "SELECT id FROM shown WHERE 9 / id = 1"
    assert rows(near, sql) == [("9",)]
    assert "/" not in remote_sql(near, sql)[0]


def test_analyze_gives_the_planner_numbers(near: Connection) -> None:
    near.query("ANALYZE item")
    assert "rows=3000" in str(value(near, "EXPLAIN SELECT * FROM item"))
    stats = "SELECT n_distinct FROM pg_stats WHERE schemaname = 'public' AND attname = 'kind'"
    assert value(near, stats) == "6"


def test_a_value_that_does_not_fit_names_its_column(near: Connection) -> None:
    near.query("CREATE FOREIGN TABLE wrong (name int) SERVER far OPTIONS (table_name 'item')")
    error = near.try_query("SELECT * FROM wrong")[0].error
    assert error is not None
    assert (error.sqlstate, error.fields["W"]) == ("22P02", 'column "name" of foreign table "wrong"')


def test_local_tables_and_views_are_made_from_foreign_ones(near: Connection) -> None:
    near.query("CREATE TABLE made AS TABLE cheap; CREATE MATERIALIZED VIEW kept AS TABLE cheap")
    near.query("REFRESH MATERIALIZED VIEW kept")
    assert rows(near, "SELECT count(*) FROM made UNION ALL SELECT count(*) FROM kept") == [("31",)] * 2


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT ctid FROM item",
        "SELECT xmin FROM item",
        "CREATE TABLE child () INHERITS (item)",
        "CREATE FOREIGN TABLE child () INHERITS (copy.item) SERVER far",
        "ALTER TABLE kind INHERIT copy.kind",
        "ALTER TABLE copy.kind INHERIT kind",
        "CREATE STATISTICS s ON id, kind FROM item",
        "SELECT * FROM helios_estimate('SELECT count(*) FROM item')",
    ],
)
def test_what_is_not_built_is_refused(near: Connection, sql: str) -> None:
    assert sqlstate(near, sql) == "0A000"
