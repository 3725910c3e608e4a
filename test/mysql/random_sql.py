"""Random expressions and queries of MySQL, within what MySQL 8 and MariaDB answer alike.

A form is a text in which `{i}` stands for an integer, `{d}` for a decimal, `{s}` for a text, `{t}`
for a date, `{c}` for a condition and `{n}` for a small constant. Values stay far from the ends of
their types, and no form has to choose among texts that are equal but for their case.
REPLACE gets no NULL as its replacement, which MariaDB looks at only where it finds the text.
"""

import random
import re

TABLES = ("a", "b")
ROW_COUNT = 24
DEPTH_MAX = 3
COLUMNS = "id INT PRIMARY KEY, i INT, j TINYINT, d DECIMAL(7,2), s VARCHAR(12), t DATE, at DATETIME"

WORDS = ("", "a", "A", "ab", "Ab c", "é", "Zoo", "12", "7up", "-3", "a,b", " x", "0")
COLUMNS_OF_KIND = {"i": ("id", "i", "j"), "d": ("d",), "s": ("s",), "t": ("t", "at")}
FORMS = {
    "i": (
        *("({i} + {i})", "({i} - {i})", "({i} * {n})", "({i} DIV {i})", "({i} % {i})", "(- {i})"),
        *("ABS({i})", "SIGN({d})", "({c} + {c})", "IF({c}, {i}, {i})", "IFNULL({i}, {i})"),
        *("NULLIF({i}, {i})", "GREATEST({i}, {i})", "LEAST({i}, {i}, {i})", "LENGTH({s})"),
        *("CHAR_LENGTH({s})", "LOCATE({s}, {s})", "ASCII({s})", "CAST({d} AS SIGNED)"),
        *("CAST({s} AS SIGNED) % 1000", "CAST({i} & 255 AS SIGNED)", "STRCMP({s}, {s})"),
        *("YEAR({t})", "MONTH({t})", "DAYOFWEEK({t})", "WEEK({t}, {n})", "HOUR({t})"),
        *("DATEDIFF({t}, {t})", "TIMESTAMPDIFF(MONTH, {t}, {t})", "FIELD({s}, {s}, {s})"),
        *("CASE {i} WHEN {i} THEN {i} ELSE {i} END", "FIND_IN_SET({s}, {s})", "ROUND({i}, -1)"),
        *("CAST(FLOOR({d}) AS SIGNED)", "CAST(CEIL({d}) AS SIGNED)"),
    ),
    "d": (
        *("({d} + {d})", "({d} - {i})", "({d} * {n})", "({d} * 0.5)", "ROUND({i} / {i}, 3)"),
        *("ROUND({d} / {n}, 2)", "ROUND({d}, 1)", "TRUNCATE({d}, 1)"),
        *("ABS({d})", "IF({c}, {d}, {i})", "COALESCE({d}, {d})", "GREATEST({d}, {i})"),
        *("CAST({i} AS DECIMAL(9,1))", "CAST({d} AS DECIMAL(4,1))"),
    ),
    "s": (
        *("CONCAT({s}, {s})", "CONCAT({i}, {s})", "CONCAT_WS('-', {s}, {i}, {t})", "UPPER({s})"),
        *("LOWER({s})", "LEFT({s}, {i})", "RIGHT({s}, {n})", "SUBSTRING({s}, {i})", "TRIM({s})"),
        *("SUBSTRING({s}, {n}, {i})", "REVERSE({s})", "REPLACE({s}, {s}, 'x')", "HEX({s})"),
        *("LPAD({s}, {n}, '*')", "REPEAT({s}, 2)", "IF({c}, {s}, {s})", "IFNULL({s}, {i})"),
        *("CAST({i} AS CHAR)", "DATE_FORMAT({t}, '%e %b %y %H')", "DAYNAME({t})"),
        *("SUBSTRING_INDEX({s}, ',', {n})", "ELT({n}, {s}, {s})", "FORMAT({d}, 1)"),
    ),
    "t": (
        *("({t} + INTERVAL {i} DAY)", "({t} - INTERVAL {n} MONTH)", "({t} + INTERVAL {i} HOUR)"),
        *("DATE({t})", "LAST_DAY({t})", "COALESCE({t}, {t})", "IF({c}, {t}, {t})"),
        *("GREATEST({t}, {t})", "CAST({t} AS DATETIME)"),
    ),
    "c": (
        *("({i} < {i})", "({i} = {i})", "({d} >= {i})", "({d} <> {d})", "({s} = {s})"),
        *("({s} < {s})", "({s} = {i})", "({t} > {t})", "({t} <= '2024-03-01')", "({i} <=> {i})"),
        *("({c} AND {c})", "({c} OR {c})", "({c} XOR {c})", "(NOT {c})", "({i} AND {d})"),
        *("({i} IS NULL)", "({s} IS NOT NULL)", "({d} IS TRUE)", "({i} BETWEEN {i} AND {i})"),
        *("({i} IN ({i}, {n}, {i}))", "({s} NOT IN ({s}, {s}))", "({s} LIKE 'a%')"),
        *("({s} LIKE '%_b%')", "({s} REGEXP '^[0-9]')"),
    ),
}
# `{over}` joins the second table, and `{any}` is a value of any kind.
QUERIES = (
    "SELECT id, {any} AS x, {any} AS y FROM a",
    "SELECT id FROM a WHERE {c}",
    "SELECT id FROM a WHERE {c} ORDER BY {any} IS NULL, {i} + 0 DESC, id LIMIT 9",
    "SELECT id FROM a ORDER BY CONCAT({s}), id",
    "SELECT COUNT({any}) AS n, SUM({i}) AS s, AVG({d}) AS m, MAX({t}) AS t FROM a WHERE {c}",
    "SELECT {i} + 0 AS k, COUNT(*) AS n, SUM({d}) AS s FROM a GROUP BY k HAVING n > 1",
    "SELECT MIN(id) AS first, COUNT(DISTINCT {i}) AS n FROM a GROUP BY CONCAT({s})",
    "SELECT a.id, o.k FROM a {over} WHERE {c}",
    "SELECT id FROM a WHERE {i} IN (SELECT {i} FROM b WHERE {c})",
    "SELECT id FROM a WHERE {d} > (SELECT MIN(d) FROM b WHERE b.j = a.j)",
    "SELECT {i} AS x FROM a WHERE {c} UNION SELECT {i} FROM b",
    "SELECT id, SUM({i}) OVER (PARTITION BY j ORDER BY id) AS x FROM a",
)
JOINS = ("JOIN", "LEFT JOIN", "RIGHT JOIN")


class Generator:
    """The same seed gives the same statements."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)

    def tables(self) -> list[str]:
        statements = []
        for table in TABLES:
            rows = ", ".join(self._row(number) for number in range(1, ROW_COUNT + 1))
            statements.append(f"CREATE TABLE {table} ({COLUMNS}, KEY (i), KEY (s), KEY (t))")
            statements.append(f"INSERT INTO {table} VALUES {rows}")
        return statements

    def query(self) -> str:
        return self._fill(self._random.choice(QUERIES), DEPTH_MAX)

    def _row(self, number: int) -> str:
        day = self._day()
        values = [self._constant("i"), self._constant("n"), self._constant("d")]
        values += [self._constant("s"), f"'{day}'", f"'{day} {self._random.randrange(24)}:30:00'"]
        values = ["NULL" if self._random.random() < 0.12 else value for value in values]
        return f"({number}, {', '.join(values)})"

    def _day(self) -> str:
        month = self._random.randint(1, 12)
        days = (1, 15, 28) if month == 2 else (1, 15, 30)
        return f"{self._random.choice((2023, 2024))}-{month:02}-{self._random.choice(days):02}"

    def _constant(self, kind: str) -> str:
        if kind == "n":
            return str(self._random.randint(0, 6))
        if kind == "i":
            return str(self._random.randint(-9, 30))
        if kind == "d":
            return f"{self._random.randint(-2000, 9000) / 100:.2f}"
        if kind == "s":
            return f"'{self._random.choice(WORDS)}'"
        return f"DATE '{self._day()}'"

    def _fill(self, form: str, depth: int) -> str:
        return re.sub(r"\{(\w+)\}", lambda place: self._part(place[1], depth), form)

    def _part(self, kind: str, depth: int) -> str:
        if kind == "over":
            other = self._fill("(SELECT id AS k, {i} AS v FROM b) o ON o.v = {i}", 1)
            return f"{self._random.choice(JOINS)} {other}"
        if kind == "any":
            kind = self._random.choice(list(FORMS))
        if kind == "c" and depth <= 0:
            return self._fill(self._random.choice(FORMS["c"][:9]), 0)
        if kind == "c" or (kind != "n" and depth > 0 and self._random.random() < 0.7):
            return self._fill(self._random.choice(FORMS[kind]), depth - 1)
        if kind != "n" and self._random.random() < 0.7:
            return self._random.choice(COLUMNS_OF_KIND[kind])
        return self._constant(kind)
