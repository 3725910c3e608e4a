"""Random queries with conditions on indexed columns, ORDER BY and LIMIT. Each has one right answer."""

import random

SCHEMA = """
CREATE TABLE t (id int PRIMARY KEY, a int2, b bigint, c int, s varchar(9) COLLATE "C", at timestamp, day date, f bool);
INSERT INTO t SELECT i, nullif(i * 7 % 6, 5), nullif(i * 131 % 997, 3), nullif(i / 4, 9), nullif('k' || i % 300, 'k7'),
  timestamp '2024-10-20' + nullif(i * 17 % 2000, 1) * interval '10 min', date '2024-09-01' + i % 200,
  CASE WHEN i % 11 > 0 THEN i % 90 = 0 END FROM generate_series(1, 8000) i;
CREATE INDEX ON t (a, b); CREATE INDEX ON t (b DESC, c); CREATE INDEX ON t (c NULLS FIRST); CREATE INDEX ON t (s);
CREATE INDEX ON t (a DESC, at); CREATE INDEX ON t (day); CREATE INDEX ON t ((b + c)); CREATE INDEX ON t (f, day);
CREATE INDEX ON t (at) WHERE a IN (1, 2); CREATE INDEX ON t (id) WHERE b > 900 AND s IS NOT NULL;
CREATE INDEX ON t (b) WHERE f; CREATE INDEX ON t (at) WHERE c IS NOT NULL;
CREATE TABLE p (LIKE t, PRIMARY KEY (id)) PARTITION BY RANGE (id);
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (3000); CREATE TABLE p2 PARTITION OF p DEFAULT;
INSERT INTO p SELECT * FROM t; CREATE INDEX ON p (b); CREATE INDEX ON p (at); CREATE INDEX ON p1 (c);
CREATE TABLE u (k bigint, n int, v int, PRIMARY KEY (k, n));
INSERT INTO u SELECT i / 3 * 2, i % 3, nullif(i % 1500, 8) FROM generate_series(1, 12000) i; CREATE INDEX ON u (v);
CREATE FUNCTION rows_from(low int) RETURNS SETOF t LANGUAGE sql STABLE AS 'SELECT * FROM t WHERE id >= low';
ANALYZE
"""
NUMBERS = {"id": 8000, "a": 5, "b": 1000, "c": 2000, "(b + c)": 3000}
COLUMNS = [*NUMBERS, "s", "at", "day", "f"]
SOURCES = ["t"] * 5 + ["p", "rows_from(40)", "(SELECT * FROM t WHERE id <= 50 UNION ALL SELECT * FROM p WHERE id > 50)"]
OPERATORS = ["=", "=", "<", "<=", ">", ">=", "<>"]


class PageQueries:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)

    def one_of(self, *choices: str) -> str:
        return self.random.choice(choices)

    def value(self, column: str) -> str:
        if self.random.random() < 0.08:
            return f"(SELECT {column} FROM t WHERE id = {self.random.randrange(50)})"
        if column in NUMBERS:
            number = str(self.random.randrange(NUMBERS[column] + 1))
            return self.one_of(*[number] * 8, f"{number}::bigint", f"{number}.5", f"{number}.0", "5000000000", "900")
        if column in ("at", "day"):
            moment = f"2024-10-{self.random.randrange(25, 30)} {self.one_of('00:00', '02:30', '01:10+00', '00:40+00')}"
            return f"{self.one_of('date', 'timestamp', 'timestamptz')} '{moment}'"
        return f"'k{self.random.randrange(300)}'" if column == "s" else self.one_of("true", "false")

    def condition(self, depth: int = 0) -> str:
        if depth < 2 and self.random.random() < 0.4:
            return f"({self.condition(depth + 1)} {self.one_of('AND', 'OR')} {self.condition(depth + 1)})"
        x, op = self.one_of(*COLUMNS), self.one_of(*OPERATORS)
        first, second = self.one_of("a b", "b c", "c id", "a at").split()
        pairs = [f"({self.value(first)}, {self.value(second)})" for _ in range(2)]
        return self.one_of(
            *[f"{x} {op} {self.value(x)}"] * 5,
            f"{self.value(x)} {op} {x}",
            f"{x} IN ({self.value(x)}, {self.value(x)})",
            f"{x} = ANY (ARRAY[{self.value(x)}, NULL, {self.value(x)}])",
            f"{x} BETWEEN {self.value(x)} AND {self.value(x)}",
            f"{x} IS {self.one_of('', 'NOT')} NULL",
            f"({first}, {second}) {op} {pairs[0]}",
            f"({first}, {second}) IN ({pairs[0]}, {pairs[1]})",
            self.one_of("f", "NOT f", "f IS TRUE", "f IS NOT FALSE", "s LIKE 'k12%'", "id % 3000 > 2990", "true"),
            f"{self.one_of('', 'NOT')} EXISTS (SELECT FROM u WHERE {self.link()} AND n > 0)",
            f"{self.one_of('id', 'b')} {self.one_of('', 'NOT')} IN (SELECT v FROM u WHERE k<{self.one_of('4', '90')})",
        )

    def link(self) -> str:
        return self.one_of("k = id", "k = c", "v = b", "k = id AND n = a", "k = b + 1")

    def order(self, *columns: str) -> str:
        ways = ("", "", "", " DESC", " DESC", " NULLS FIRST", " DESC NULLS LAST")
        common = self.one_of(*ways)
        return ", ".join(column + self.one_of(common, common, self.one_of(*ways)) for column in columns)

    def through_view(self, inner: str, where: str, order: str) -> str:
        """Reads a sub-select `z` of another select list, which conditions and joins may or may not need."""
        value = self.one_of(f"({inner})", f"coalesce(({inner}), b)", f"CASE WHEN a > 1 THEN ({inner}) END")
        view = f"(SELECT *, {value} AS z FROM {self.one_of(*SOURCES)} t) t"
        view = self.one_of(view, f"(SELECT *, z AS twice FROM {view}) t", f"(SELECT * FROM {view} WHERE c < 300) t")
        few = "(SELECT k AS key FROM u WHERE k < 40 AND n = 0) few"
        source = self.one_of(
            view,
            f"{view} {self.one_of('', 'LEFT')} JOIN {few} ON key = {self.one_of('id', 'c', 'z')}",
            f"{few} {self.one_of('', 'LEFT', 'FULL')} JOIN {view} ON key = id",
            f"{view}, LATERAL (SELECT FROM u WHERE k = {self.one_of('b', 'z')} AND n = 1) l",
        )
        rows = f"FROM {source} {where} {self.one_of('', '', 'AND z > 1')}"
        return self.one_of(
            f"SELECT count(z), sum(z * id) {rows}",
            f"SELECT z, id {rows} ORDER BY {self.one_of('', '', 'z,')} {order} LIMIT 7",
            f"SELECT o, (SELECT sum(z) {rows} AND c = o) FROM generate_series(1, 4) o ORDER BY o",
        )

    def query(self) -> str:
        x, y = self.random.sample(COLUMNS[:-1], 2)
        source, where = f"FROM {self.one_of(*SOURCES)} t", f"WHERE {self.condition()}"
        rows, order = f"{source} {where}", self.order(*[x, y][: self.random.randrange(3)], "id")
        limit = f"LIMIT {self.one_of('1', '3', '10', '70')} OFFSET {self.one_of('0', '0', '5')}"
        page = f"ORDER BY {order} {limit}"
        joined = f"{source} {self.one_of('', 'LEFT')} JOIN u ON {self.link()} {where}"
        inner = self.one_of(
            f"SELECT {self.one_of('count(*)', 'max(n)', 'sum(v)')} FROM u WHERE {self.link()}",
            f"SELECT v FROM u WHERE {self.link()} ORDER BY k DESC, n DESC LIMIT 1",
        )
        call = self.one_of("row_number()", "lag(b)", "lead(b, 2)", "sum(b)", "last_value(c)", "ntile(900)")
        return self.one_of(
            f"SELECT count(*), sum(id) {rows}",
            f"SELECT count(*), sum(id + n) {joined}",
            f"SELECT * {rows} {page}",
            f"SELECT id FROM t {where} {page} FOR UPDATE SKIP LOCKED",
            f"SELECT id, k, n {joined} ORDER BY {order}, k, n {limit}",
            f"SELECT id, ({inner}) {rows} {page}",
            *[self.through_view(inner, where, order)] * 2,
            f"SELECT id, l.* {source} LEFT JOIN LATERAL ({inner}) l ON true {where} {page}",
            f"SELECT {x}, {y}, count(n) {joined} GROUP BY 1, 2 ORDER BY {self.order('1', '2')} {limit}",
            f"SELECT DISTINCT {x} {rows} ORDER BY {self.order('1')} {limit}",
            f"SELECT DISTINCT ON ({x}) id {rows} ORDER BY {self.order(x, y, 'id')} {limit}",
            f"SELECT min({x}), max({y}) {self.one_of(rows, joined)}",
            f"SELECT EXISTS (SELECT {joined})",
            f"SELECT id, {call} OVER (ORDER BY {order}) {rows} {page}",
            f"SELECT {x}, count(*) OVER (ORDER BY {x}) {rows} ORDER BY {x} {limit}",
            f"SELECT id, {call} OVER (PARTITION BY {x} ORDER BY id) {rows} ORDER BY {self.order(x, 'id')} {limit}",
            f"SELECT sum(id) FROM (SELECT id, rank() OVER (ORDER BY {self.order(x)}) {rows}) r WHERE rank <= 9",
            f"SELECT sum(id) FROM (SELECT id {rows} ORDER BY {self.order(x)} FETCH FIRST 4 ROWS WITH TIES) r",
            f"WITH w AS (UPDATE t SET c = c {where} AND id % 16 = 0 RETURNING id) SELECT count(*), sum(id) FROM w",
        )
