"""Random migrations below views, policies, checks, indexes and bodies leave them meaning what they mean in PostgreSQL.

Tables are made and changed in each dialect. Tables share the names of their columns, so that a new or renamed
column often has a name that a definition uses for another one. At the end, a dump is restored and asked too.
HELIOSDB_MIGRATION_SEEDS=200 tries more.
"""

import dataclasses
import os
import random
from collections.abc import Callable, Iterator

import pytest
from harness import protocols
from harness.helios import HeliosServer
from harness.programs import run_program, run_script
from harness.target import ConnInfo, running
from harness.wire import Connection

SEED_COUNT = int(os.environ.get("HELIOSDB_MIGRATION_SEEDS", "6"))
STEP_COUNT = 40
COLUMNS = ("a", "b", "c", "d", "e")
TABLES = ("t1", "t2", "t3", "t4")

# {x} and {y} are tables, {p} and {q} columns of {x}, {r} is one of {y}, and {v} a view or a table.
QUERIES = (
    "SELECT * FROM {x}",
    "SELECT {p} FROM {x} WHERE EXISTS (SELECT FROM {y} WHERE {r} = {q})",
    "SELECT {p}, (SELECT count(*) FROM {y} WHERE {r} > {q}) AS n FROM {x}",
    "SELECT {p} AS p, {r} AS r FROM {x} JOIN {y} ON {x}.id = {y}.id",
    "SELECT * FROM {x} NATURAL JOIN {y}",
    "SELECT * FROM {x} LEFT JOIN {y} USING (id)",
    "SELECT j.{p} FROM ({x} JOIN {y} USING (id)) AS j",
    "SELECT {x}.{p} FROM {x} FULL JOIN {y} USING ({p})",
    "SELECT (SELECT to_json(m)::text FROM (SELECT * FROM {x}) AS m WHERE id = 1) AS whole",
    "SELECT to_json(x)::text AS whole FROM {x} AS x",
    "SELECT (x).{p} FROM {x} AS x",
    "SELECT * FROM {x} AS x (one, two)",
    "WITH w AS (SELECT * FROM {x}) SELECT {p} FROM w",
    "WITH {y} AS (SELECT {p} FROM {x}) SELECT * FROM {y}",
    "WITH t4 AS (SELECT 1 AS one) SELECT one, {p} FROM t4, public.{x} AS x",
    "SELECT {p} FROM {x} UNION SELECT {r} FROM {y} ORDER BY {p}",
    "SELECT s.{p}, n FROM (SELECT {p} FROM {x}) AS s, LATERAL (SELECT max({r}) + s.{p} AS n FROM {y}) AS l",
    "SELECT {p} + 1 AS {q}, count(*) AS n FROM {x} GROUP BY {p} ORDER BY {q}",
    "SELECT {p} % 2 AS e, count(*) AS n FROM {x} GROUP BY e",
    "SELECT id AS {p} FROM {x} ORDER BY {q} DESC, id LIMIT 2",
    "SELECT DISTINCT ON ({p}) id FROM {x} ORDER BY {p}, id",
    "SELECT sum({p}) OVER (ORDER BY {q}, id) AS n FROM {x}",
    "SELECT {p}, g FROM {x}, generate_series(1, {q}) AS g",
    "SELECT {p} FROM json_populate_record(NULL::{x}, '{{\"id\": 1}}')",
    "SELECT {p}, ordinality FROM unnest(ARRAY(SELECT x FROM {x} AS x ORDER BY id)) WITH ORDINALITY",
    "SELECT {p} FROM {x} WHERE ({p}, {q}) IN (SELECT {r}, id FROM {y})",
    "SELECT {p}, {q} AS q, count(*) AS n FROM {x} GROUP BY ROLLUP ({p}, {q})",
    "WITH RECURSIVE w (n) AS (SELECT {p} FROM {x} UNION SELECT {r} FROM w JOIN {y} ON id = n) SELECT n FROM w",
    "SELECT ROW({x}.*)::text AS whole FROM {x}",
    "SELECT f({p}) AS n FROM {x}",
    "SELECT '{x}'::regclass::text AS name",
    "SELECT * FROM {v}",
)


@dataclasses.dataclass(frozen=True)
class Dialect:
    """How it says what PostgreSQL's default says."""

    run: Callable[[HeliosServer, str], object] | None = None
    integer: str = "int"
    stored_integer: str = "int"
    add: str = "ALTER TABLE {x} ADD {new} {integer}"
    drop: str = "ALTER TABLE {x} DROP COLUMN {p}"
    rename: str = "ALTER TABLE {x} RENAME COLUMN {p} TO {new}"
    rename_table: str = "ALTER TABLE {x} RENAME TO {free}"


POSTGRESQL = Dialect()
DIALECTS = {
    "postgresql": POSTGRESQL,
    "mysql": Dialect(protocols.mysql, rename_table="RENAME TABLE {x} TO {free}"),
    "tsql": Dialect(
        protocols.sql_server,
        rename="EXEC sp_rename '{x}.{p}', '{new}', 'COLUMN'",
        rename_table="EXEC sp_rename '{x}', '{free}'",
    ),
    "oracle": Dialect(protocols.oracle, integer="NUMBER(9)", stored_integer="numeric(9)"),
    "db2": Dialect(protocols.db2, rename_table="RENAME TABLE {x} TO {free}"),
    "snowflake": Dialect(protocols.snowflake, stored_integer="bigint"),
    "databricks": Dialect(protocols.databricks, add="ALTER TABLE {x} ADD COLUMN {new} {integer}"),
}

Outcome = str | tuple[list[str], list[str]]


def outcome(connection: Connection, sql: str) -> Outcome:
    """The SQLSTATE, or the names of the columns and the rows."""
    results = connection.try_query(sql)
    if results[-1].error is not None:
        return results[-1].error.sqlstate
    return [column.name for column in results[-1].columns], sorted(map(str, results[-1].text_rows()))


class Migrations:
    """One schema on both servers. PostgreSQL's catalog tells what there is to change."""

    def __init__(self, reference: Connection, ours: Connection, change: Callable[[str], object], seed: int) -> None:
        self._random = random.Random(seed)
        self._reference = reference
        self._ours = ours
        self._change = change
        self._log: list[str] = []

    def begin(self, dialect: Dialect) -> None:
        self._both("DROP SCHEMA public CASCADE; CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO reader")
        self._both("CREATE FUNCTION f(float8) RETURNS int IMMUTABLE LANGUAGE sql RETURN $1::int % 100")
        for table in TABLES[:-1]:
            columns = ", ".join(f"{name} {{integer}}" for name in self._random.sample(COLUMNS, 2))
            create = f"CREATE TABLE {table} (id {{integer}} NOT NULL PRIMARY KEY, {columns})"
            self._reference.query(create.format(integer=dialect.stored_integer))
            self._change(create.format(integer=dialect.integer))
            rows = [(row, self._random.randint(1, 4), self._random.randint(1, 4)) for row in range(1, 5)]
            self._both(f"INSERT INTO {table} VALUES {', '.join(map(str, rows))}; GRANT SELECT ON {table} TO reader")

    def step(self, dialect: Dialect) -> None:
        names = self._draw_names()
        if self._random.random() < 0.5:
            self._both(self._draw_definition(names).format(**names))
            return
        kind = self._random.choice(("add", "add", "drop", "rename", "rename", "rename", "rename_table"))
        if kind != "rename_table" and names["p"] == "id":
            return
        wanted = getattr(POSTGRESQL, kind).format(integer=dialect.stored_integer, **names)
        if isinstance(outcome(self._reference, wanted), str):
            if dialect is POSTGRESQL:
                self._both(wanted)
            return
        self._log.append(wanted)
        self._change(getattr(dialect, kind).format(integer=dialect.integer, **names))
        if kind == "add":
            self._both("UPDATE {x} SET {new} = id % 3 + 1".format(**names))
        self.compare(self._ours)

    def compare(self, ours: Connection) -> None:
        """What each definition answers, or lets in."""
        asked = [f"SELECT * FROM {view}" for view in self._relations("v")]
        asked += [f"SELECT {body}()" for body in self._list("SELECT proname FROM pg_proc WHERE proname ~ '^body[0-9]'")]
        for table in self._relations("r"):
            asked.append(f"SET LOCAL ROLE reader; SELECT id FROM {table}")
            asked += [f"UPDATE {table} SET {name} = id * 100 + 50" for name in self._columns(table)]
        for sql in asked:
            for connection in (self._reference, ours):
                connection.query("BEGIN")
            self._assert_same(ours, sql)
            for connection in (self._reference, ours):
                connection.query("ROLLBACK")

    def _draw_definition(self, names: dict[str, str]) -> str:
        query = self._random.choice(QUERIES)
        weights = {
            f"CREATE VIEW view{{n}} AS {query}": 12,
            f"CREATE FUNCTION body{{n}}() RETURNS text RETURN (SELECT min(q::text) FROM ({query}) AS q)": 3,
            "ALTER TABLE {x} ENABLE ROW LEVEL SECURITY;"
            " CREATE POLICY policy{n} ON {x} USING (EXISTS (SELECT FROM {y} WHERE {r} = {p}))": 1,
            "ALTER TABLE {x} ADD CONSTRAINT check{n} CHECK (f({p}) < 60)": 1,
            "CREATE UNIQUE INDEX index{n} ON {x} (f({p})) WHERE {p} > 10": 1,
            "CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql RETURN $1": 1,
            "CREATE FUNCTION f(numeric) RETURNS int IMMUTABLE LANGUAGE sql RETURN $1": 1,
            "DROP FUNCTION f(int)": 1,
        }
        if names["p"] != "id":
            weights["ALTER TABLE {x} DROP COLUMN {p} CASCADE"] = 1
        return self._random.choices(list(weights), list(weights.values()))[0]

    def _draw_names(self) -> dict[str, str]:
        tables = self._relations("r")
        first, second = self._random.sample(tables, 2)
        return {
            "x": first,
            "y": second,
            "p": self._random.choice(self._columns(first)),
            "q": self._random.choice(self._columns(first)),
            "r": self._random.choice(self._columns(second)),
            "v": self._random.choice(self._relations("v") or tables),
            "new": self._random.choice(COLUMNS),
            "free": min(set(TABLES) - set(tables)),
            "n": str(len(self._log)),
        }

    def _relations(self, kind: str) -> list[str]:
        return self._list(f"SELECT relname FROM pg_class WHERE relkind = '{kind}' AND oid >= 16384")

    def _columns(self, table: str) -> list[str]:
        return self._list(
            f"SELECT attname FROM pg_attribute WHERE attrelid = '{table}'::regclass AND attnum > 0 AND NOT attisdropped"
        )

    def _list(self, query: str) -> list[str]:
        return sorted(str(row[0]) for row in self._reference.query(query)[0].text_rows())

    def _both(self, sql: str) -> None:
        self._log.append(sql)
        self._assert_same(self._ours, sql)

    def _assert_same(self, ours: Connection, sql: str) -> None:
        assert outcome(ours, sql) == outcome(self._reference, sql), ";\n".join([*self._log, sql])


@pytest.fixture(scope="module")
def reference(all_ports: HeliosServer) -> Iterator[ConnInfo]:
    with running("pg") as server:
        for info in (server.info, all_ports.info):
            run_script(info, "CREATE ROLE reader")
        yield server.info


@pytest.mark.parametrize("seed", range(SEED_COUNT))
@pytest.mark.parametrize("name", DIALECTS)
def test_definitions_keep_their_meaning(all_ports: HeliosServer, reference: ConnInfo, name: str, seed: int) -> None:
    dialect = DIALECTS[name]
    with reference.connect() as theirs, all_ports.info.connect() as ours:

        def change(sql: str) -> object:
            return ours.query(sql) if dialect.run is None else dialect.run(all_ports, sql)

        migrations = Migrations(theirs, ours, change, seed * len(DIALECTS) + list(DIALECTS).index(name))
        migrations.begin(dialect)
        for _ in range(STEP_COUNT):
            migrations.step(dialect)
        migrations.compare(ours)
        ours.query("DROP DATABASE IF EXISTS restored")
        ours.query("CREATE DATABASE restored")
        restored = all_ports.info.with_database("restored")
        run_script(restored, run_program(all_ports.info, "pg_dump"))
        with restored.connect() as copy:
            migrations.compare(copy)
