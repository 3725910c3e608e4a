"""The paths that only many rows take, on random data, against PostgreSQL. SEED chooses other data."""

import itertools
import os
import random
from collections.abc import Callable, Iterator

import psycopg
import pytest
from harness.target import Server, running

SEED = int(os.environ.get("SEED", "1"))
ROW_COUNT = 52_000  # Enough for a load with column segments.
Values = Callable[[random.Random, int], object]


def decimal(draw: random.Random, digits: int, scale: int) -> str:
    return f"{draw.randrange(-(10**digits), 10**digits)}e-{scale}"


def moment(draw: random.Random) -> str:
    day = f"{draw.randint(1995, 2030)}-{draw.randint(1, 12)}-{draw.randint(1, 28)}"
    return f"{day} {draw.randrange(24)}:{draw.randrange(60)}:{draw.randrange(60)}.{draw.randrange(100)}"


# Usual values, and odd ones. Odd ones and NULLs come in stretches, so that some chunks have none.
COLUMNS: dict[str, tuple[Values, list[object]]] = {
    "few int2": (lambda draw, _: draw.randint(1, 9), [-32768, 32767]),
    "many int": (lambda draw, _: draw.randrange(3000), [-5, 70_000]),
    "rising int8": (lambda draw, row: row // 7 + draw.randrange(3), [-(2**63), 2**63 - 1]),
    "price numeric(12,2)": (lambda draw, _: decimal(draw, draw.randint(1, 6), 2), ["9999999999.99", 0, "0.50"]),
    "wild numeric": (lambda draw, _: decimal(draw, draw.randint(1, 22), draw.randrange(9)), ["NaN", "1e45", "-1e-45"]),
    "large numeric": (lambda draw, _: decimal(draw, 18, 3), ["9223372036854775.807", "-9223372036854775.808"]),
    "ratio float8": (lambda draw, _: draw.randrange(-(2**20), 2**20) / 64, ["NaN", "Infinity", "-Infinity"]),
    "at timestamp": (lambda draw, _: moment(draw), ["infinity", "-infinity", "0044-03-15 BC", "2000-02-29"]),
    "day date": (lambda draw, _: moment(draw).split()[0], ["infinity", "0001-01-01", "2020-12-31"]),
    "span interval": (lambda draw, _: f"{draw.randrange(-40, 40)} days {draw.randrange(9000)} s", ["100 years"]),
    "kind text": (lambda draw, _: draw.choice(["a", "ab", "Buy", "a kind with a long name"]), ["", "é"]),
    "url text": (lambda draw, _: f"shop.example/Sale/{draw.randrange(9999)},x,{draw.randrange(9)}", [",", "x" * 200]),
    "doc jsonb": (lambda draw, _: f'{{"a": {{"n": "]"}}, "b": "\\"n\\": 1", "n": {draw.randrange(9)}}}', ["[]", "1"]),
}
KEYS = ["few", "many", "rising", "price", "large", "ratio", "at", "day", "span", "kind", "url"]
NUMBERS = ["price", "wild", "large"]
FRAMES = [
    "ROWS UNBOUNDED PRECEDING",
    "ROWS 6 PRECEDING",
    "ROWS BETWEEN 40 PRECEDING AND 9 FOLLOWING",
    "ROWS BETWEEN 3 FOLLOWING AND 7 FOLLOWING",
    "ROWS BETWEEN 9 PRECEDING AND 2 PRECEDING",
    "GROUPS BETWEEN 2 PRECEDING AND 2 FOLLOWING EXCLUDE CURRENT ROW",
]
FIELDS = ["year", "quarter", "month", "week", "day", "dow", "isodow", "doy", "epoch"]
JOINS = ["JOIN", "LEFT JOIN", "RIGHT JOIN"]
BOUNDS = [("<=", "DESC"), ("<", "DESC"), (">=", "ASC"), (">", "ASC"), ("<", "ASC")]

QUERIES = [
    *(
        f"SELECT id, round({x}), round({x}, 1), trunc({x}, 4), floor({x}), ceil({x}), abs({x}), -{x}, sign({x}),"
        f" {x}::float8, {x} % 7, {x} / few, {x} / 100.0, coalesce({x} + 1, 0), {x}::numeric(60,1) FROM t"
        for x in NUMBERS
    ),
    *(
        f"SELECT id, round({x} / few, 2), round({x} / few), floor({x} / 25), ceil({x} / 0.003), trunc({x} / -8, 3),"
        f" round({x} / nullif(price, 0), 5), round({x} / 3, -1) FROM t"
        for x in [*NUMBERS, "many::numeric"]
    ),
    "SELECT id, price::int8, (price / few)::int8, (ratio / 3)::numeric FROM t",
    "SELECT id, ln(abs(price) + 0.01), exp(price % 20) FROM t WHERE id % 5 = 0",
    *(f"SELECT max({x}) FROM t" for x in ["price::int", "price::numeric(8,1)", "round(1 / price)", "wild::int8"]),
    *(
        f"SELECT {key}, min({x}), max({x}), sum({x}), avg({x}), stddev({x}), var_pop({x}), avg({x} / few)"
        " FROM t GROUP BY 1"
        for key, x in itertools.product(["kind", "id / 100"], NUMBERS)
    ),
    *(f"SELECT id, {', '.join(f'extract({field} FROM {x})' for field in FIELDS)} FROM t" for x in ["at", "day"]),
    "SELECT id, extract(hour FROM at), extract(second FROM at), date_part('minute', at::timestamptz) FROM t",
    "SELECT id, " + ", ".join(f"date_trunc('{unit}', at)" for unit in [*FIELDS[:5], "hour"]) + " FROM t",
    "SELECT id, url ILIKE '%sALE/1%', upper(url), lower(url), md5(kind), doc -> 'n', doc -> 'a' ->> 'n' FROM t",
    *(f"SELECT {a}, {b}, count(*), sum(price) FROM t GROUP BY 1, 2" for a, b in itertools.pairwise([*KEYS, "few"])),
    *(f"SELECT {key}, count(*), count(DISTINCT few) FROM t GROUP BY 1" for key in KEYS),
    "SELECT kind, round(price / 1000), extract(month FROM day), count(*) FROM t GROUP BY CUBE (1, 2, 3)",
    *(
        f"SELECT kind, percentile_disc(ARRAY[0, 0.31, 1]) WITHIN GROUP (ORDER BY {x}),"
        f" percentile_disc(0.9) WITHIN GROUP (ORDER BY {x} DESC) FILTER (WHERE few > 3) FROM t GROUP BY ROLLUP (1)"
        for x in [*KEYS, "wild"]
    ),
    *(
        f"SELECT {key}, percentile_cont(0.5) WITHIN GROUP (ORDER BY {x}),"
        f" percentile_cont(0.25) WITHIN GROUP (ORDER BY {x} DESC) FROM t GROUP BY 1"
        for key, x in itertools.product(["few", "many"], ["ratio", "price", "span"])
    ),
    *(
        f"SELECT id, rank() OVER (ORDER BY {a} DESC, {b} NULLS FIRST),"
        f" lag(id) OVER (PARTITION BY {a} ORDER BY {b} DESC NULLS LAST, id) FROM t"
        for a, b in itertools.pairwise([*KEYS, "wild", "doc", "kind::char(30)", "md5(kind)::uuid", "ratio::real"])
    ),
    *(f"SELECT id FROM t ORDER BY {key} DESC, id LIMIT 50 OFFSET 5000" for key in ["wild", "url", "ratio"]),
    *(
        "SELECT id, sum(price) OVER w, avg(large) OVER w, max(large) OVER w, min(at) OVER w, sum(ratio) OVER w,"
        f" count(url) FILTER (WHERE few > 4) OVER w FROM t WINDOW w AS (PARTITION BY {key} ORDER BY id {frame})"
        for key, frame in itertools.product(["kind", "many"], FRAMES)
    ),
    *(
        f"SELECT * FROM (SELECT id, price, rank() OVER (PARTITION BY few ORDER BY {key}) r FROM t) s WHERE r <= 40"
        for key in ["many", "wild", "large DESC NULLS LAST", "ratio DESC", "day NULLS FIRST", "url"]
    ),
    *(f"SELECT DISTINCT ON (many) many, id FROM t ORDER BY many, {key}, id" for key in ["few DESC", "wild", "at"]),
    *(
        f"SELECT t.id, b.id, t.price FROM t {join} b ON t.{x} >= b.{x} AND t.{x} < b.{x} + {width}"
        for join, (x, width) in zip(
            itertools.cycle(JOINS), [("price", "0.3"), ("wild", "9"), ("ratio", "99"), ("at", "b.span"), ("many", "9")]
        )
    ),
    "SELECT id FROM t WHERE NOT EXISTS (SELECT FROM b WHERE t.at > b.day AND t.many <= b.few)",
    *(
        f"SELECT b.kind, b.price, sum(t.price * b.price), max(b.large) FROM t {join} b USING (few) GROUP BY 1, 2"
        for join in JOINS
    ),
    "SELECT id, part, n FROM t, unnest(string_to_array(url, ',')) WITH ORDINALITY u (part, n)",
    "SELECT id, unnest(ARRAY[price, wild]) FROM t",
    *(
        f"SELECT l.id, r.* FROM s l {join} LATERAL (SELECT few, many FROM s WHERE few = l.few AND many {bound} l.many"
        f" AND id % 2 = 0 ORDER BY many {order} LIMIT 1) r ON true"
        for join, (bound, order) in itertools.product(JOINS[:2], BOUNDS)
    ),
    "SELECT id, (SELECT day FROM s WHERE l.at >= day ORDER BY day DESC LIMIT 1) FROM s l",
    "SELECT id, (SELECT url FROM s WHERE kind = l.kind AND id < l.many ORDER BY id DESC LIMIT 1) FROM s l",
]


def load(connection: psycopg.Connection) -> None:
    draw = random.Random(SEED)
    connection.execute(f"CREATE SCHEMA fast_paths; CREATE TABLE t (id int PRIMARY KEY, {', '.join(COLUMNS)})")
    with connection.cursor().copy("COPY t FROM STDIN") as copy:
        for row in range(ROW_COUNT):
            share = 0.02 if row // 10_000 % 2 else 0
            values = [
                draw.choice([None, *odd]) if draw.random() < share else usual(draw, row)
                for usual, odd in COLUMNS.values()
            ]
            copy.write_row([row, *values])
    connection.execute("CREATE TABLE b AS SELECT * FROM t WHERE id BETWEEN 10000 AND 10039")
    connection.execute("CREATE TABLE s AS SELECT * FROM t WHERE id % 40 < 1 OR id BETWEEN 10000 AND 10500")
    connection.execute("ANALYZE t, b, s")
    connection.execute("UPDATE t SET price = price + 1 WHERE id % 9000 = 8000")


@pytest.fixture(scope="module")
def both(server: Server, target: str) -> Iterator[tuple[psycopg.Connection, psycopg.Connection]]:
    if target == "pg":
        pytest.skip("PostgreSQL is the reference")
    print(f"SEED={SEED}")
    options = "-c search_path=fast_paths -c timezone=UTC -c jit=off"
    with (
        running("pg") as reference,
        psycopg.connect(server.info.dsn, autocommit=True, options=options) as ours,
        psycopg.connect(reference.info.dsn, autocommit=True, options=options) as theirs,
    ):
        load(ours)
        load(theirs)
        yield ours, theirs
        ours.execute("DROP SCHEMA fast_paths CASCADE")


def answer(connection: psycopg.Connection, query: str) -> list[str]:
    try:
        [(text,)] = connection.execute(f"SELECT string_agg(q::text, '|') FROM ({query}) q")
    except psycopg.DataError as error:
        return [str(error.sqlstate)]
    return sorted(text.split("|"))


@pytest.mark.parametrize("query", QUERIES, ids=range(len(QUERIES)))
def test_the_answer_is_postgresqls(both: tuple[psycopg.Connection, psycopg.Connection], query: str) -> None:
    ours, theirs = both
    expected = answer(theirs, query)
    assert len(expected) > 1 or query.startswith("SELECT max("), f"{expected}: {query}"
    for settings in ["parallel_rows_min = 1000000", "parallel_rows_min = 100", "work_mem = '256kB'"]:
        ours.execute(f"RESET work_mem; SET {settings}")
        pairs = itertools.zip_longest(answer(ours, query), expected)
        assert next((pair for pair in pairs if pair[0] != pair[1]), None) is None, f"{settings}: {query}"


def test_the_latest_earlier_row_is_found_without_pairs(both: tuple[psycopg.Connection, psycopg.Connection]) -> None:
    plan = str(both[0].execute(f"EXPLAIN {QUERIES[-1]}").fetchall())
    assert "WindowAgg" in plan
    assert "Join" not in plan
