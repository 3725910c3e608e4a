"""Fast paths of analytical queries give PostgreSQL's answers, and errors, on random data."""

import json
import random
import re
from collections.abc import Iterator
from decimal import Decimal

import psycopg
import pytest
from harness.target import Server, running

Pair = tuple[psycopg.Connection, psycopg.Connection]

ODD_VALUES = [None, True, "", "12", " 7", "NaN", 'a"b\\', "é\n", [1, {"n": 2}], {}, {"x": 1}, 2**31, 10**25, -0.001]
FIELD_READS = [
    *(f"doc {operator} '{key}'" for operator in ("->", "->>") for key in ("n", "price", "tag", "odd", "geo", "rare")),
    *(f"(doc ->> '{key}')::{to}" for key in ("n", "price", "big", "odd") for to in ("int", "int8", "float", "numeric")),
    *(f"(doc -> '{key}')::{to}" for key in ("n", "price") for to in ("int", "float8", "numeric(8,1)")),
    "doc -> 'geo' ->> 'city'",
    "doc #>> '{geo,city}'",
    "doc #> '{list,0}'",
    "doc['geo']['zip']",
    """doc ->> 'q"uote'""",
    "CASE WHEN jsonb_typeof(doc -> 'odd') = 'number' THEN (doc ->> 'odd')::numeric END",
]
FIELD_QUERIES = [
    "SELECT id, ({read})::text FROM docs WHERE id % 7 = 0",
    "SELECT count({read}), count(DISTINCT ({read})::text) FROM docs",
    "SELECT count(*), sum(id) FROM docs WHERE length(({read})::text) % 2 = 0",
    "SELECT i, ({read})::text FROM generate_series(-50, 20000, 9) i LEFT JOIN docs ON id + 0 = i",
]
DOCUMENT_CHANGES = {
    "plain": "VACUUM docs",
    "changed": "VACUUM docs; UPDATE docs SET doc = '{\"n\": 5}' WHERE id % 6000 < 2; DELETE FROM docs WHERE id = 140",
    "large": "UPDATE docs SET doc = doc || jsonb_build_object('text', repeat('x', 3000)) WHERE id % 50 = 0; "
    "VACUUM docs; UPDATE docs SET doc = '{\"n\": 5}' WHERE id % 91 < 2; DELETE FROM docs WHERE id % 140 = 0",
}
NUMBERS = """CREATE TABLE numbers AS SELECT i, i % 3 AS few, i % 5000 AS many, nullif(h % 1000, 5)::int AS n,
    CASE h % 50 WHEN 0 THEN 'NaN' WHEN 1 THEN '-Infinity' WHEN 2 THEN NULL ELSE h / 7.0 END::float8 AS x,
    CASE WHEN i = 70000 THEN 1e30 ELSE h % 9000 * 0.01 END AS price, h % 700 * interval '1 hour' AS span,
    repeat(md5((h % 90000)::text), (h % 3)::int) COLLATE "C" AS word
    FROM (SELECT i, i::int8 * i * 7919 % 1000003 AS h FROM generate_series(1, 200000) i) s"""
PERIODS = """CREATE TABLE periods AS SELECT i AS id, nullif(few, 2) AS few, 'k' || few AS name, n AS low,
    n + i % 7 - 1 AS high, x FROM numbers WHERE i <= 1500"""


def make_document(rng: random.Random) -> object:
    if rng.random() < 0.02:
        return rng.choice(ODD_VALUES)
    fields = {
        "n": rng.randint(-999, 999),
        "price": float(Decimal(rng.randint(-9999, 9999)) / 100),
        "big": rng.randint(0, 2**59),
        "tag": rng.choice(["a", "null", "a longer tag, with {marks}", None]),
        "odd": rng.choice([*ODD_VALUES, *range(20)]),
        "geo": rng.choice([{"city": f"c{rng.randrange(99)}", "zip": rng.randrange(9999)}] * 9 + ["none"]),
        "list": rng.choice([[4], {"0": 5}]),
        'q"uote': "\\" * rng.randrange(70),
    }
    document = {key: value for key, value in fields.items() if rng.random() < 0.9}
    return document | ({"rare": 1} if rng.random() < 0.001 else {})


@pytest.fixture(scope="module")
def pair(server: Server) -> Iterator[Pair]:
    with (
        running("pg") as postgres,
        psycopg.connect(server.info.dsn, autocommit=True, prepare_threshold=None) as ours,
        psycopg.connect(postgres.info.dsn, autocommit=True, prepare_threshold=None) as theirs,
    ):
        for connection in (ours, theirs):
            for statement in (NUMBERS, PERIODS, "VACUUM ANALYZE"):
                connection.execute(statement)
        yield ours, theirs


def answer(connection: psycopg.Connection, query: str) -> list[str] | str:
    try:
        return sorted(map(repr, connection.execute(query)))
    except psycopg.DataError:
        return "an error in the data"


def compare(pair: Pair, query: str) -> None:
    assert answer(pair[0], query) == answer(pair[1], query), query


def explain(connection: psycopg.Connection, query: str) -> str:
    return "\n".join(line for (line,) in connection.execute(f"EXPLAIN ANALYZE {query}"))


@pytest.mark.parametrize("change", DOCUMENT_CHANGES)
def test_fields_of_documents(pair: Pair, change: str) -> None:
    rng = random.Random(change)
    rows = [(number, json.dumps(make_document(rng)) if number % 33 else None) for number in range(20000)]
    for connection in pair:
        connection.execute("DROP TABLE IF EXISTS docs; CREATE TABLE docs (id int PRIMARY KEY, doc jsonb)")
        with connection.cursor().copy("COPY docs FROM STDIN") as copy:
            for row in rows:
                copy.write_row(row)
        for statement in DOCUMENT_CHANGES[change].split("; "):
            connection.execute(statement)
    for read in FIELD_READS:
        for query in FIELD_QUERIES:
            compare(pair, query.format(read=read))
    plan = explain(pair[0], "SELECT sum((doc ->> 'n')::int) FROM docs WHERE doc ->> 'tag' = 'a'")
    assert "Gather" in plan or "Segment" in plan


@pytest.mark.parametrize("scale", range(6))
def test_quotients_have_all_digits(pair: Pair, scale: int) -> None:
    dividend = f"((n - 500) * 10::numeric ^ (i % 15 - {scale}))::numeric(18,{scale})"
    for divisor in ("100.0", "-0.007", "9999", "10000", "(1 + i % 9)", "(i * 0.37)", "(i - 2500)"):
        quotients = f"SELECT i, {dividend} / {divisor} AS q FROM numbers WHERE i <= 3000"
        compare(pair, quotients)
        compare(pair, f"SELECT trim_scale(min(q)), trim_scale(max(q)) FROM ({quotients}) s WHERE i % 15 < 6")


def test_a_table_from_a_query_has_the_order_of_its_rows(pair: Pair) -> None:
    for connection in pair:
        connection.execute("CREATE TABLE copied AS SELECT i, upper(word) AS word, price FROM numbers")
    compare(pair, "SELECT count(DISTINCT word), sum(price * i) FROM copied")
    if "Gather" not in explain(pair[0], "SELECT count(*) FROM copied"):
        assert [i for (i,) in pair[0].execute("SELECT i FROM copied")] == list(range(1, 200001))


@pytest.mark.parametrize("memory", ["64kB", "256MB"])
def test_percentiles_and_modes(pair: Pair, memory: str) -> None:
    calls = [
        f"{function} WITHIN GROUP (ORDER BY {key})"
        for key in ("n", "x DESC", "price", "span", "word DESC", "few", "i")
        for function in ("percentile_disc(ARRAY[0, 0.001, 0.5, 0.97, 1])", "mode()")
    ]
    calls += [
        f"percentile_cont(ARRAY[0.3333333, 0.9]) WITHIN GROUP (ORDER BY {key})" for key in ("x", "few DESC", "span")
    ]
    pair[0].execute(f"SET work_mem = '{memory}'")
    for groups in ("()", "few", "many"):
        compare(pair, f"SELECT {', '.join(calls)} FROM numbers GROUP BY {groups}")
    assert ("Disk" in explain(pair[0], f"SELECT {calls[0]} FROM numbers")) == (memory == "64kB")
    pair[0].execute("RESET work_mem")


@pytest.mark.parametrize(
    "condition",
    [
        "a.few = p.few AND a.n >= low AND a.n < high",
        "'k' || a.few = name AND a.n BETWEEN low AND high AND a.i <> id",
        "a.few = p.few AND p.x > a.x - 100 AND p.x <= a.x",
    ],
)
def test_joins_by_a_key_and_a_range(pair: Pair, condition: str) -> None:
    some = "(SELECT * FROM numbers WHERE i <= 6000) a"
    for kind in ("INNER", "LEFT", "FULL"):
        compare(pair, f"SELECT count(*), sum(i), sum(id), sum(i * id) FROM {some} {kind} JOIN periods p ON {condition}")
    for test in ("EXISTS", "NOT EXISTS"):
        compare(pair, f"SELECT i FROM {some} WHERE {test} (SELECT FROM periods p WHERE {condition})")
        compare(pair, f"SELECT id FROM periods p WHERE {test} (SELECT FROM {some} WHERE {condition})")
    plan = explain(pair[0], f"SELECT count(*) FROM {some} JOIN periods p ON {condition}")
    assert all(int(count) < 100_000 for count in re.findall(r"Removed by Join Filter: (\d+)", plan))
