"""Analysts' everyday statements over a table of events. Scale 1 has three million."""

from pathlib import Path

import duckdb
from benchmark import Benchmark

EVENT_COUNT = 3_000_000
TABLES = {
    "users": "id int PRIMARY KEY, name text, plan text, age int, joined date",
    "products": "id int PRIMARY KEY, category text, price numeric(10,2)",
    "bands": "id int, lo numeric(12,2), hi numeric(12,2), first_at timestamp, last_at timestamp",
    "events": "id bigint, user_id int, product_id int, ts timestamp, day date, kind text, country text, visit text,"
    " url text, quantity int, duration int, amount numeric(12,2), score float8, tags text, props jsonb",
}
MACROS = """
CREATE MACRO draw(i, salt, count) AS (hash(hash(i * 64 + salt)) % count::ubigint)::bigint;
CREATE MACRO pick(i, salt, words) AS words[1 + draw(i, salt, len(words))];
"""
ROWS = {
    "users": """SELECT i, 'user ' || i, pick(i, 1, ['free', 'basic', 'pro', 'team']), 18 + draw(i, 2, 60),
        DATE '2022-01-01' + draw(i, 3, 730)::int FROM range({users}) t(i)""",
    "products": "SELECT i, 'category ' || draw(i, 1, 40), (100 + draw(i, 2, 20000)) * 0.01 FROM range(5000) t(i)",
    "bands": """SELECT i, i * 10, i * 10 + 10, TIMESTAMP '2024-01-01' + to_days((i * 7)::int),
        TIMESTAMP '2024-01-01' + to_days((i * 7 + 9)::int) FROM range(50) t(i)""",
    "events": """SELECT i, draw(i, 1, {users}), draw(i, 2, 5000), ts, ts::date,
        pick(i, 4, ['view', 'view', 'view', 'click', 'click', 'cart', 'buy', 'search']),
        'c' || draw(i, 5, 100), 'v' || lpad(draw(i, 6, {users})::text, 10, '0'),
        'https://shop.example/' || pick(i, 7, ['Sale', 'new', 'Books', 'toys']) || '/item-' || draw(i, 8, 200000),
        1 + draw(i, 9, 9), CASE WHEN draw(i, 10, 20) > 0 THEN draw(i, 11, 60000) END,
        (1 + draw(i, 12, 49999)) * 0.01, (1 + draw(i, 13, 100000000)) / 1e6,
        concat_ws(',', 't' || draw(i, 14, 50), 't' || draw(i, 15, 50), 't' || draw(i, 16, 50)),
        json_object('device', pick(i, 17, ['phone', 'tablet', 'desktop']), 'items', draw(i, 18, 100),
                    'geo', json_object('city', 'city ' || draw(i, 19, 500)))
        FROM (SELECT i, TIMESTAMP '2024-01-01' + to_seconds(draw(i, 3, 366 * 86400)) AS ts
              FROM range({events}) t(i))""",
}


def write_files(scale: str, folder: Path) -> None:
    connection = duckdb.connect()
    connection.execute(MACROS)
    count = int(float(scale) * EVENT_COUNT)
    for table, rows in ROWS.items():
        query = rows.format(events=count, users=max(count // 30, 1))
        connection.execute(f"COPY ({query}) TO '{folder / table}.csv' (HEADER)")


def read_lines(name: str) -> list[str]:
    lines = Path(__file__).with_name(name).read_text().splitlines()
    return [line for line in lines if line and not line.startswith("--")]


def make_benchmark() -> Benchmark:
    queries = dict(enumerate(read_lines("analysts.sql"), 1))
    drop = "DROP TABLE IF EXISTS work"
    fill = f"{drop}; CREATE TABLE work AS SELECT id, user_id, ts, kind, quantity, amount FROM events"
    preparations = {
        number: drop if sql.startswith("CREATE") else fill for number, sql in queries.items() if " work" in sql
    }
    return Benchmark("analysts", TABLES, {}, write_files, queries, preparations)


def make_function_benchmark() -> Benchmark:
    """One operator, cast, function or aggregate in each query."""
    queries = []
    for line in read_lines("functions.txt"):
        columns, _, expressions = line.partition(": ")
        for expression in expressions.split("; "):
            for column in columns.split():
                value = expression.replace("$", column)
                if value.startswith("by "):
                    queries.append(f"SELECT {value.removeprefix('by ')} FROM events GROUP BY quantity")
                else:
                    queries.append(f"SELECT max({value}) FROM events")
    return Benchmark("analysts", TABLES, {}, write_files, dict(enumerate(queries, 1)))
