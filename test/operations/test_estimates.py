"""helios_estimate: ever better answers with bounds, and last the exact one."""

import decimal
import json
from collections.abc import Iterator

import psycopg
import pytest
from harness.estimates import Answer, answers, measure_coverage
from harness.helios import HeliosServer

ROW_COUNT = 600_000
# Prices rise slowly with the day. `sales` lies by day, and `mixed` in no order.
SALES = f"""
SELECT n AS id, n / 600 AS day, (hashint4(n) & 1023) % 5 AS region, hashint4(n + 1) & 127 AS shop,
    ((hashint4(n + 2) & 8191) / 100.0 + n / 10000)::numeric(9, 2) AS price
FROM generate_series(1, {ROW_COUNT}) AS n
"""
SCHEMA = f"""
CREATE TABLE sales (id int PRIMARY KEY, day int, region int, shop int, price numeric(9, 2));
INSERT INTO sales {SALES};
CREATE TABLE mixed AS SELECT * FROM sales ORDER BY hashint4(id + 3);
CREATE TABLE in_rows WITH (storage_format = 'ROW') AS SELECT * FROM sales WHERE id <= 400000;
CREATE TABLE parts (LIKE sales) PARTITION BY RANGE (day);
CREATE TABLE early PARTITION OF parts FOR VALUES FROM (0) TO (400);
CREATE TABLE late PARTITION OF parts FOR VALUES FROM (400) TO (2000);
INSERT INTO parts SELECT * FROM sales;
CREATE TABLE shops AS SELECT n AS shop, 'town "' || n % 3 || '"' AS town FROM generate_series(0, 99) AS n;
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE ROLE clerk LOGIN;
"""


@pytest.fixture(scope="module")
def server() -> Iterator[HeliosServer]:
    server = HeliosServer(options=["--threads", "2"])
    server.start()
    try:
        with psycopg.connect(server.info.dsn, autocommit=True) as connection:
            connection.execute(SCHEMA)
            connection.execute("VACUUM ANALYZE")
        yield server
    finally:
        server.close()


@pytest.fixture
def db(server: HeliosServer) -> Iterator[psycopg.Connection]:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        yield connection


def exact_rows(db: psycopg.Connection, query: str) -> list[tuple[object, ...]]:
    """The last answer with all its digits, as the rows of the query."""
    [(text,)] = db.execute("SELECT result::text FROM helios_estimate(%s) WHERE is_exact", [query])
    return [
        tuple(value["estimate"] if isinstance(value, dict) else value for value in row.values())
        for row in json.loads(text, parse_float=decimal.Decimal)
    ]


def test_a_cursor_gives_ever_closer_bounds(db: psycopg.Connection) -> None:
    db.execute("BEGIN; SELECT setseed(0.1)")
    db.execute("DECLARE c CURSOR FOR SELECT * FROM helios_estimate('SELECT region, sum(price) FROM sales GROUP BY 1')")
    fetched = []
    while row := db.execute("FETCH 1 FROM c").fetchone():
        fetched.append(Answer(*row))
    assert [answer.number for answer in fetched] == list(range(1, len(fetched) + 1))
    assert [answer.is_exact for answer in fetched] == [False] * (len(fetched) - 1) + [True]
    shares = [answer.share_read for answer in fetched]
    assert shares == sorted(set(shares))
    assert shares[0] < 0.25
    assert shares[-1] == 1
    widths = [sum(high - low for _, low, high in answer.cells().values()) for answer in fetched]
    assert widths == sorted(widths, reverse=True)
    assert widths[-1] == 0


@pytest.mark.parametrize(
    "query",
    [
        "SELECT sum(price), count(*), avg(price), avg(day), sum(day), sum(day::bigint) FROM sales",
        "SELECT region, sum(price), sum(day) FILTER (WHERE shop < 9) FROM mixed GROUP BY 1 ORDER BY 2 DESC",
        "SELECT count(*), 'r' || region, shop < 5 FROM sales GROUP BY region, 3 ORDER BY avg(price)",
        "SELECT nullif(region, 0), count(nullif(shop, 1)) FROM in_rows GROUP BY 1 ORDER BY 1",
        "SELECT chr(65 + shop % 2 * 32 + region) COLLATE any_case, count(price) FROM sales GROUP BY 1 ORDER BY 1",
        "SELECT region, avg(price) FROM parts WHERE day > 100 GROUP BY 1 ORDER BY 1",
        "SELECT town, sum(price) FROM shops JOIN parts USING (shop) GROUP BY 1 ORDER BY 1",
        "SELECT town, sum(price) FROM shops JOIN sales USING (shop) WHERE price = 70 GROUP BY 1 ORDER BY 1",
        "SELECT town, count(*) FROM sales LEFT JOIN shops USING (shop) GROUP BY 1 ORDER BY 1",
        "SELECT count(*) FROM sales WHERE shop NOT IN (SELECT shop FROM shops)",
        "SELECT sum(price) FROM sales WHERE shop > (SELECT avg(shop) FROM shops)",
        "SELECT low, count(*) FROM sales JOIN (VALUES (0), (50)) AS v (low) ON price > low GROUP BY 1 ORDER BY 1",
        "WITH s AS (SELECT price * 2 AS p FROM sales WHERE id BETWEEN 999 AND 500000) SELECT sum(p) FROM s",
        "SELECT sum(price), count(*), avg(price) FROM sales WHERE price < 0",
        "SELECT region, count(*) FROM sales WHERE price < 0 GROUP BY 1",
    ],
)
def test_estimates_come_first_and_the_last_answer_is_exact(db: psycopg.Connection, query: str) -> None:
    assert exact_rows(db, query) == db.execute(query).fetchall()
    assert not answers(db, query, 1)[0].is_exact


@pytest.mark.parametrize(
    "query",
    [
        "SELECT town, count(*) FROM shops GROUP BY 1 ORDER BY 1",
        "SELECT sum(price) FROM sales WHERE id IN (5, 500000)",
    ],
)
def test_few_rows_give_the_exact_answer_at_once(db: psycopg.Connection, query: str) -> None:
    assert [answer.is_exact for answer in answers(db, query)] == [True]
    assert exact_rows(db, query) == db.execute(query).fetchall()


@pytest.mark.parametrize(
    "query",
    [
        "SELECT sum(price), avg(price), count(*) FROM sales",
        "SELECT sum(price), avg(price) FROM mixed WHERE region = 1",
        "SELECT sum(price) FROM sales WHERE day BETWEEN 200 AND 350",
        "SELECT sum(shop), count(*) FROM sales WHERE day < 970",
        "SELECT town, sum(price) FROM parts JOIN shops USING (shop) WHERE shop < 2 GROUP BY 1",
    ],
)
def test_bounds_hold_as_often_as_they_promise(db: psycopg.Connection, query: str) -> None:
    runs = 400
    coverage = measure_coverage(db, query, runs=runs, seed=0.5, count=2)
    assert coverage
    for cell, counts in coverage.items():
        assert counts.bounded > 0.9 * runs, cell
        assert counts.missed <= 0.07 * counts.bounded, cell


def test_bounds_follow_the_variance_between_units_and_the_confidence(db: psycopg.Connection) -> None:
    def width(table: str, confidence: float) -> float:
        db.execute("SELECT setseed(0.5)")
        [(result,)] = db.execute(
            "SELECT result FROM helios_estimate(%s, confidence => %s) LIMIT 1",
            [f"SELECT sum(price) FROM {table}", confidence],
        )
        total = result[0]["sum"]
        return (total["high"] - total["low"]) / total["estimate"]

    assert width("mixed", 0.95) < 0.01
    assert width("sales", 0.95) > 0.1
    assert width("sales", 0.8) < width("sales", 0.95) < width("sales", 0.99)


def test_all_answers_are_of_the_cursors_snapshot(server: HeliosServer, db: psycopg.Connection) -> None:
    db.execute("CREATE TABLE changing AS SELECT id FROM sales WHERE id <= 400000")
    db.execute("VACUUM changing")
    db.execute("BEGIN; DELETE FROM changing WHERE id = 1")
    db.execute("DECLARE c CURSOR FOR SELECT * FROM helios_estimate('SELECT count(*) FROM changing')")
    with psycopg.connect(server.info.dsn, autocommit=True) as other:
        other.execute("DELETE FROM changing WHERE id % 1000 = 2")
        assert not Answer(*db.execute("FETCH 1 FROM c").fetchone()).is_exact
        other.execute("DELETE FROM changing WHERE id % 1000 = 3; INSERT INTO changing VALUES (0)")
    db.execute("DELETE FROM changing WHERE id % 1000 = 4")
    last = Answer(*db.execute("FETCH ALL FROM c").fetchall()[-1])
    assert last.rows == [{"count": {"estimate": 399_999, "low": 399_999, "high": 399_999}}]


@pytest.mark.parametrize("change", ["DROP TABLE leaving", "TRUNCATE leaving"])
def test_a_table_that_goes_between_two_fetches_ends_the_estimate(
    server: HeliosServer, db: psycopg.Connection, change: str
) -> None:
    db.execute("DROP TABLE IF EXISTS leaving; CREATE TABLE leaving AS SELECT id FROM sales")
    db.execute("VACUUM leaving")
    db.execute("BEGIN; DECLARE c CURSOR FOR SELECT * FROM helios_estimate('SELECT count(*) FROM leaving')")
    db.execute("SAVEPOINT before_lock; FETCH 1 FROM c; ROLLBACK TO before_lock")
    with psycopg.connect(server.info.dsn, autocommit=True) as other:
        other.execute(change)
    with pytest.raises(psycopg.errors.ObjectNotInPrerequisiteState):
        db.execute("FETCH ALL FROM c")


def test_in_a_large_table_neighbours_are_one_unit(db: psycopg.Connection) -> None:
    db.execute("CREATE TABLE large AS SELECT n FROM generate_series(1, 8500000) AS n")
    db.execute("VACUUM large")
    first, *_, last = answers(db, "SELECT count(*), sum(n) FROM large")
    assert first.share_read == pytest.approx(16 * 2 * 8192 / 8_500_000, rel=0.05)
    assert first.cells()[(), "count"].estimate == 8_500_000
    assert last.cells()[(), "sum"].estimate == 8_500_000 * 8_500_001 // 2


def test_rights_and_row_security_hold(server: HeliosServer, db: psycopg.Connection) -> None:
    query = "SELECT region, count(*) FROM mixed GROUP BY 1"
    with psycopg.connect(server.info.with_user("clerk").dsn, autocommit=True) as clerk:
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            answers(clerk, query)
        db.execute("GRANT SELECT (region) ON mixed TO clerk; ALTER TABLE mixed ENABLE ROW LEVEL SECURITY")
        db.execute("CREATE POLICY own ON mixed TO clerk USING (region = 3)")
        assert {row["region"] for answer in answers(clerk, query) for row in answer.rows} == {3}
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            answers(clerk, "SELECT sum(price) FROM mixed")


@pytest.mark.parametrize(
    ("query", "what"),
    [
        ("SELECT min(price) FROM sales", "min"),
        ("SELECT stddev(price) FROM sales", "stddev"),
        ("SELECT count(DISTINCT shop) FROM sales", "count(DISTINCT)"),
        ("SELECT sum(day * interval '1 day') FROM sales", "sum of type interval"),
        ("SELECT count(*) FROM sales JOIN mixed USING (id)", "a join of two large tables"),
        ("SELECT count(*) FROM sales WHERE price > (SELECT avg(price) FROM sales)", "a join of two large tables"),
        ("SELECT count(*) FROM shops LEFT JOIN sales USING (shop)", "an outer join"),
        ("SELECT count(*) FROM shops WHERE shop IN (SELECT shop FROM sales)", "an outer join or a sub-select"),
        ("SELECT sum(price) / count(*) FROM sales", "an expression over aggregates"),
        ("SELECT shop FROM sales GROUP BY 1 HAVING count(*) > 9", "HAVING"),
        ("SELECT shop, count(*) FROM sales GROUP BY 1 ORDER BY 2 LIMIT 3", "LIMIT"),
        ("SELECT shop, count(*) FROM sales GROUP BY ROLLUP (1)", "GROUPING SETS"),
        ("SELECT avg(n) FROM (SELECT count(*) AS n FROM sales GROUP BY shop) AS s", "DISTINCT or an aggregate of"),
        ("SELECT count(*) FROM (SELECT * FROM sales LIMIT 5) AS s", "LIMIT"),
        ("SELECT count(*) FROM sales WHERE shop IN (SELECT shop FROM shops FOR UPDATE)", "FOR UPDATE"),
        ("SELECT count(*) FROM generate_series(1, 9)", "a query that reads no table"),
        ("SELECT * FROM sales", "a query without aggregates"),
        ("SELECT count(*) FROM sales WHERE shop = $1", "a query with parameters"),
        ("DELETE FROM shops", "a statement other than SELECT"),
        ("SELECT count(*) INTO copied FROM shops", "a statement other than SELECT"),
        ("WITH d AS (DELETE FROM shops RETURNING 1) SELECT count(*) FROM d", "a statement other than SELECT"),
    ],
)
def test_what_cannot_be_estimated_is_refused_with_the_reason(db: psycopg.Connection, query: str, what: str) -> None:
    with pytest.raises(psycopg.errors.FeatureNotSupported) as refused:
        answers(db, query)
    assert refused.value.diag.message_primary.startswith(f"cannot estimate {what}")
    assert refused.value.diag.message_detail


@pytest.mark.parametrize(
    ("call", "sqlstate"),
    [
        ("''", "42601"),
        ("'SELECT count(*) FROM shops; SELECT 1'", "42601"),
        ("'SELECT count(*) FROM missing'", "42P01"),
        ("'SELECT count(*) FROM shops', 1", "22023"),
        ("'SELECT count(*) FROM shops', 'NaN'", "22023"),
        ("'SELECT id, count(*) FROM sales GROUP BY 1'", "54000"),
        ("'SELECT sum(1 / (id - 77777)) FROM sales'", "22012"),
    ],
)
def test_bad_input_is_an_error(db: psycopg.Connection, call: str, sqlstate: str) -> None:
    with pytest.raises(psycopg.Error) as refused:
        db.execute(f"SELECT * FROM helios_estimate({call})")
    assert refused.value.sqlstate == sqlstate


def test_what_is_no_json_number_comes_as_a_string(db: psycopg.Connection) -> None:
    query = "SELECT sum('NaN'::float8), sum('Infinity'::numeric), avg(day::float8) FROM sales"
    for answer in answers(db, query):
        assert list(answer.rows[0]) == ["sum", "sum_2", "avg"]
        assert [answer.rows[0][name]["estimate"] for name in ("sum", "sum_2")] == ["NaN", "Infinity"]
