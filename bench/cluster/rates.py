"""Short transactions on sharded tables, sent by pgbench: how many, how long, and for how much work."""

import dataclasses
import re
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import psycopg
from harness.pgbench import THREAD_COUNT, pgbench
from sides import Side, name_of

sys.path.append(str(Path(__file__).resolve().parents[1] / "tpcc"))
import tables
import transactions

# Divides well among 1, 2 and 3 data groups. So do the default 48 shards.
BRANCHES = 48
TELLERS = 10
# Of a branch at scale 1, as in TPC-B.
ACCOUNTS = 100_000
WAREHOUSES = 60

BANK = f"""
CREATE TABLE branch (b_id int PRIMARY KEY, balance bigint NOT NULL, filler text NOT NULL)
  WITH (shard_key = 'b_id');
CREATE TABLE teller (b_id int, t_id int, balance bigint NOT NULL, filler text NOT NULL, PRIMARY KEY (b_id, t_id))
  WITH (shard_key = 'b_id');
CREATE TABLE account (b_id int, a_id int, balance bigint NOT NULL, filler text NOT NULL, PRIMARY KEY (b_id, a_id))
  WITH (shard_key = 'b_id');
CREATE TABLE history (b_id int, t_id int, a_branch int, a_id int, delta int, at timestamp, filler text)
  WITH (shard_key = 'b_id');
INSERT INTO branch SELECT b, 0, repeat(' ', 88) FROM generate_series(1, {BRANCHES}) b;
INSERT INTO teller SELECT b, t, 0, repeat(' ', 84)
  FROM generate_series(1, {BRANCHES}) b, generate_series(1, {TELLERS}) t;
"""
ACCOUNTS_OF_BRANCH = "INSERT INTO account SELECT {b}, a, 0, repeat(' ', 84) FROM generate_series(1, {accounts}) a"
# Each row is what a column of the bank's tables adds up to: all are the same.
SUMS = """
SELECT sum(balance) FROM branch UNION SELECT sum(balance) FROM teller UNION SELECT sum(balance) FROM account
UNION SELECT coalesce(sum(delta), 0) FROM history
"""

READ = r"""
\set b random(1, {branches})
\set a random(1, {accounts})
SELECT balance FROM account WHERE b_id = :b AND a_id = :a;
"""
# `far`: the account belongs to another branch, whose rows mostly lie in another group.
TRANSFER = r"""
\set b random(1, {branches})
\set t random(1, {tellers})
\set far (:b + {far} * random(1, {branches} - 1) - 1) % {branches} + 1
\set a random(1, {accounts})
\set delta random(-5000, 5000)
BEGIN;
UPDATE account SET balance = balance + :delta WHERE b_id = :far AND a_id = :a;
SELECT balance FROM account WHERE b_id = :far AND a_id = :a;
UPDATE teller SET balance = balance + :delta WHERE b_id = :b AND t_id = :t;
UPDATE branch SET balance = balance + :delta WHERE b_id = :b;
INSERT INTO history VALUES (:b, :t, :far, :a, :delta, now(), '');
COMMIT;
"""

# The column of each table that has the warehouse. All read the items, so these stay whole.
WAREHOUSE_COLUMNS = {
    "warehouse": "w_id",
    "district": "d_w_id",
    "customer": "c_w_id",
    "history": "h_w_id",
    "orders": "o_w_id",
    "new_order": "no_w_id",
    "order_line": "ol_w_id",
    "stock": "s_w_id",
}


@dataclasses.dataclass(frozen=True)
class Rate:
    per_second: float
    mean_ms: float
    high_ms: float  # Of a hundred transactions, 99 take no longer.
    # Processor time for each transaction.
    sql_us: float
    data_us: float


@dataclasses.dataclass(frozen=True)
class Workload:
    title: str
    load: Callable[[Side, float], None]
    # Writes scripts into a folder. Returns the options by which pgbench runs them.
    write_scripts: Callable[[Path, float], list[str]]
    # What is wrong with the tables afterwards.
    find_problems: Callable[[psycopg.Connection], list[str]]


def accounts_of(scale: float) -> int:
    return max(100, int(ACCOUNTS * scale))


def warehouses_of(scale: float) -> int:
    return max(2, int(WAREHOUSES * scale))


def load_bank(side: Side, scale: float) -> None:
    with psycopg.connect(side.info.dsn, autocommit=True) as connection:
        connection.execute(BANK)
        for branch in range(1, BRANCHES + 1):
            connection.execute(ACCOUNTS_OF_BRANCH.format(b=branch, accounts=accounts_of(scale)))
        connection.execute("VACUUM ANALYZE")


def check_bank(connection: psycopg.Connection) -> list[str]:
    sums = connection.execute(SUMS).fetchall()
    return [] if len(sums) == 1 else [f"the sums of the bank's tables differ: {sums}"]


def bank_script(text: str, far: int = 0) -> Callable[[Path, float], list[str]]:
    def write(folder: Path, scale: float) -> list[str]:
        values = {"branches": BRANCHES, "tellers": TELLERS, "accounts": accounts_of(scale), "far": far}
        path = folder / "script.sql"
        path.write_text(text.format(**values))
        return ["-f", str(path)]

    return write


def load_warehouses(side: Side, scale: float) -> None:
    def spread(match: re.Match[str]) -> str:
        column = WAREHOUSE_COLUMNS.get(match[1])
        return f"{match[0]} WITH (shard_key = '{column}')" if column else match[0]

    # Each statement up to its semicolon.
    schema = re.sub(r"CREATE TABLE (\w+)[^;]*", spread, tables.SCHEMA)
    tables.load(side, warehouses_of(scale), schema)


def check_warehouses(connection: psycopg.Connection) -> list[str]:
    return [f"not true that {name}" for name in tables.broken_invariants(connection)]


WORKLOADS = {
    "reads": Workload("SELECT by primary key", load_bank, bank_script(READ), check_bank),
    "tpcb": Workload("TPC-B, each in one branch", load_bank, bank_script(TRANSFER), check_bank),
    "transfers": Workload("TPC-B, each in two branches", load_bank, bank_script(TRANSFER, far=1), check_bank),
    "tpcc": Workload(
        "TPC-C",
        load_warehouses,
        lambda folder, scale: transactions.write_scripts(folder, warehouses_of(scale)),
        check_warehouses,
    ),
}


def measure(side: Side, workload: Workload, scale: float, clients: int, seconds: int) -> Rate:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        options = ["-n", "-M", "prepared", "-c", str(clients), "-j", str(min(clients, THREAD_COUNT))]
        options += ["-T", str(seconds), "--max-tries=20", "--log", f"--log-prefix={folder / 'log'}"]
        options += workload.write_scripts(folder, scale)
        before = side.cpu_seconds()
        report = pgbench(side.info, options)
        spent = [after - earlier for earlier, after in zip(before, side.cpu_seconds(), strict=True)]
        times = sorted(read_times(folder))
    match = re.search(r"^tps = ([\d.]+) \(without initial connection time\)", report, re.MULTILINE)
    if match is None or not times:
        raise RuntimeError(f"pgbench made no transactions:\n{report}")
    sql_us, data_us = (1e6 * one / len(times) for one in spent)
    high_ms = times[int(0.99 * len(times))] / 1000
    return Rate(float(match[1]), sum(times) / len(times) / 1000, high_ms, sql_us, data_us)


def read_times(folder: Path) -> list[int]:
    """How long each transaction took in µs, without those that failed."""
    lines = [line for path in folder.glob("log.*") for line in path.read_text().splitlines()]
    return [int(time) for time in (line.split()[2] for line in lines) if time.isdigit()]


def report(workload: Workload, rates: dict[str, Rate]) -> None:
    print(f"\n{workload.title:<28}{'rate':>10}{'ratio':>7}{'mean, ms':>10}{'99 %, ms':>10}", end="")
    print(f"{'µs CPU for SQL':>16}{'in data groups':>16}")
    alone = rates.get(name_of(0))
    for name, rate in rates.items():
        ratio = "–" if alone is None else f"{rate.per_second / alone.per_second:.2f}"
        print(f"{name:<28}{rate.per_second:>10,.1f}{ratio:>7}", end="")
        print(f"{rate.mean_ms:>10,.2f}{rate.high_ms:>10,.2f}{rate.sql_us:>16,.0f}{rate.data_us:>16,.0f}")
