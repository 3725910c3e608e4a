#!/usr/bin/env python3
"""Sends generated statements of each dialect to a server with little memory, which must outlive them all.

They are those of the dialects' test files with parts exchanged, repeated and nested. Their answers do not count.
"""

import argparse
import contextlib
import random
import re
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.helios import HeliosServer
from harness.protocols import ALL_PORTS, SQL_PROTOCOLS, Answer, postgres

ROOT = Path(__file__).parents[2]
SAMPLES = {
    "postgres": ["test/differential/scripts/*.sql"],
    "mysql": ["src/dialect/all/corpus/mysql.sql", "test/mysql/scripts/*.sql"],
    "sql_server": ["src/dialect/all/corpus/tsql.sql", "test/protocol/tsql/*.sql"],
    "oracle": ["src/dialect/all/corpus/oracle.sql", "test/protocol/oracle_sql/*.sql"],
    "db2": ["test/protocol/db2_script.sql"],
    "snowflake": ["src/dialect/all/corpus/snowflake.sql"],
    "databricks": ["src/dialect/all/corpus/databricks.sql"],
}
# The role is no superuser, so it reaches no files and no other servers.
SET_UP = """CREATE ROLE tester LOGIN PASSWORD 'any'; GRANT ALL ON SCHEMA public TO tester;
GRANT ALL ON DATABASE helios TO tester; ALTER DATABASE helios SET statement_timeout = '5s'"""
# These would lock the tester out, or wait for it.
LEFT_OUT = re.compile(
    r"\b(alter (role|user)|password|\w*timeout|copy|local infile|waitfor|prepare transaction|owned)\b", re.IGNORECASE
)
TOKEN = re.compile(r"\s*(?:'[^']*'|[\w@#$]+|\S)")
VALUES = [
    "NULL",
    "''",
    "0",
    "-1",
    "2147483647",
    "-9223372036854775808",
    "1e308",
    "'ü'",
    "*",
    "(SELECT 1)",
    "'9999-12-31'",
]
FORMS = [
    "({})",
    "CASE {} WHEN 1 THEN 2 WHEN 2 THEN 1 END",
    "NULLIF({}, 1)",
    "REPLACE({}, '1', '11')",
    "(SELECT {})",
    "GREATEST({}, 1)",
]


def read_samples(patterns: list[str]) -> list[str]:
    texts = [path.read_text(errors="ignore") for pattern in patterns for path in sorted(ROOT.glob(pattern))]
    script = re.sub(r"(?m)^(--|>).*", "", "\n\n".join(texts))
    parts = re.split(r";\n|\n\n", script) if ";\n" in script else script.splitlines()
    return [part.strip() for part in parts if part.strip() and not LEFT_OUT.search(part)]


def make_calls(protocol: str, draw: random.Random) -> list[str]:
    """Of the dialect's formulas, with arguments of any type."""
    path = ROOT / "src/dialect" / protocol.replace("sql_server", "tsql") / "functions/functions.def"
    rows = re.findall(r'(?m)^HELIOS_\w+\("([a-z]\w*)[^"]*", "([^"]*)"', path.read_text()) if path.exists() else []
    source = " FROM dual" if protocol == "oracle" else ""
    return [
        f"SELECT {name}({', '.join(draw.choices(VALUES, k=len(kinds.split())))}){source}" for name, kinds in rows * 5
    ]


def mutate(statement: str, other: str, draw: random.Random) -> str:
    tokens = TOKEN.findall(statement)
    for _ in range(draw.randrange(3)):
        constants = [at for at, token in enumerate(tokens) if re.match(r"\s*['\d]", token)]
        at = draw.choice(constants) if constants and draw.random() < 0.7 else draw.randrange(len(tokens))
        match draw.randrange(5):
            case 0:
                tokens[at] = draw.choice(["", "".join(tokens[at : at + 2]) * draw.choice([1, 300]) + tokens[at]])
            case 1:
                tokens[at] = " " + draw.choice(TOKEN.findall(other))
            case 2:
                form = " " + draw.choice(FORMS)
                for _ in range(draw.choice([1, 1, 3, 24])):
                    tokens[at] = form.format(tokens[at])
            case _:
                tokens[at] = " " + draw.choice(VALUES)
    return "".join(tokens)


def outlives(ask: Callable[..., Answer], seconds: float, seed: int) -> bool:
    draw, samples = random.Random(seed), read_samples(SAMPLES[ask.__name__])
    samples += make_calls(ask.__name__, draw)
    with contextlib.closing(HeliosServer(options=[*ALL_PORTS, "--memory-limit", "512MB"])) as server:
        server.start()
        postgres(server, SET_UP)
        deadline, first, sent_count, answered_count = time.monotonic() + seconds, draw.randrange(len(samples)), 0, 0
        while time.monotonic() < deadline:
            # In their order, so that many find their tables.
            statement = mutate(samples[(first + sent_count) % len(samples)], draw.choice(samples), draw)
            sent_count += 1
            with contextlib.suppress(Exception):  # Each driver has errors of its own.
                ask(server, statement, "tester")
                answered_count += 1
            if not server.is_alive():
                print(f"{ask.__name__}: the server has ended at or before: {statement[:2000]}\n{server.log_tail()}")
                return False
    print(f"{ask.__name__}: {sent_count} statements, {answered_count} without an error")
    return answered_count > 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=600, help="for each dialect; all run at once")
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    with ThreadPoolExecutor(len(SQL_PROTOCOLS)) as pool:
        outcomes = list(pool.map(lambda ask: outlives(ask, arguments.seconds, arguments.seed), SQL_PROTOCOLS))
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed, 0 skipped")
    return 0 if all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
