"""What statements ask of other groups: how many calls one after the other, and how many bytes.

One client runs statements alone, and the metrics of all servers tell which calls each of them has caused.
The server for SQL sends calls of one kind to several groups at the same time, so they count as one in
series. One of them may be that of a data group, which gets the timestamp of a commit from group 0. Bytes are
those of the connections between servers, encryption included.

It is a problem if a statement makes more calls than CALLS_MAX allows, or if a data group sends more rows for
an aggregate than the result has.
"""

import dataclasses
import re
import shutil
import subprocess
from collections import Counter

import psycopg
from sides import Side, name_of

REPEATS = 20
CLIENTS = 10_000
PARCELS = 5
# Until what is asked for once, such as the sizes of tables, is known.
WARM_UPS = 3

# Nobody waits for these.
BESIDE = {"greeting", "cancellation", "release", "end_branch", "oldest_branch"}
METRIC = re.compile(r'heliosdb_remote_call_seconds_count\{group="(\w+)",call="(\w+)"\} (\d+)')
# The commit counts as one call for CALLS_MAX: `decide`, and these before it and within it.
OF_COMMIT = {"prepare_branch", "draw_timestamps"}
GATHERED = re.compile(r"\bg\d+: +actual time=\S+ rows=(\d+)")
SENT = re.compile(r"\bbytes_(?:sent|received):(\d+)")

TABLES = f"""
CREATE TABLE client (id int PRIMARY KEY, email text UNIQUE, city int, credit int) WITH (shards = 48);
CREATE TABLE parcel (client int, id int, weight int, PRIMARY KEY (client, id))
  WITH (shards = 48, shard_key = 'client');
INSERT INTO client SELECT c, 'client' || c, c % 1000, 0 FROM generate_series(1, {CLIENTS}) c;
INSERT INTO parcel SELECT c, p, c * p % 100 FROM generate_series(1, {CLIENTS}) c, generate_series(1, {PARCELS}) p;
CREATE INDEX client_city ON client (city);
"""

# {n} is another number each time, and above all keys with {new}.
STATEMENTS = {
    "SELECT by primary key": ["SELECT city FROM client WHERE id = {n}"],
    "SELECT by shard key": ["SELECT sum(weight) FROM parcel WHERE client = {n}"],
    "SELECT by an index": ["SELECT id, email FROM client WHERE city = {n}"],
    "ORDER BY … LIMIT 10": ["SELECT id FROM client ORDER BY credit, id LIMIT 10"],
    "count(*)": ["SELECT count(*) FROM parcel"],
    "GROUP BY": ["SELECT weight, count(*) FROM parcel GROUP BY weight"],
    "join by shard key": ["SELECT city, sum(weight) FROM client JOIN parcel ON client = client.id GROUP BY city"],
    "UPDATE by primary key": ["UPDATE client SET credit = credit + 1 WHERE id = {n}"],
    "UPDATE of 100 rows": ["UPDATE client SET credit = credit + 1 WHERE id BETWEEN {n} AND {n} + 99"],
    "INSERT of a row": ["INSERT INTO parcel VALUES ({n}, {new}, 1)"],
    "INSERT with a UNIQUE column": ["INSERT INTO client VALUES ({new}, 'client{new}', 1, 0)"],
    "INSERT of 100 rows": ["INSERT INTO parcel SELECT {n}, {new} + g, 1 FROM generate_series(1, 100) g"],
    "1,000 rows, a UNIQUE column": [
        "INSERT INTO client SELECT {new} + g, 'client' || {new} + g, 1, 0 FROM generate_series(1, 1000) g"
    ],
    "a transaction for one client": [
        "BEGIN",
        "UPDATE client SET credit = credit + 1 WHERE id = {n}",
        "INSERT INTO parcel VALUES ({n}, {new}, 1)",
        "COMMIT",
    ],
    "a transaction for two clients": [
        "BEGIN",
        "UPDATE client SET credit = credit - 1 WHERE id = {n}",
        "UPDATE client SET credit = credit + 1 WHERE id = {n} + 1",
        "COMMIT",
    ],
}
AGGREGATES = ("count(*)", "GROUP BY", "join by shard key")
CALLS_MAX = {
    "SELECT by primary key": 1,
    "SELECT by shard key": 1,
    "SELECT by an index": 1,
    "ORDER BY … LIMIT 10": 1,
    **dict.fromkeys(AGGREGATES, 1),
    "UPDATE by primary key": 2,
    "INSERT of a row": 2,
    "INSERT with a UNIQUE column": 3,
    "INSERT of 100 rows": 2,
    "1,000 rows, a UNIQUE column": 3,
}


@dataclasses.dataclass(frozen=True)
class Cost:
    """Of a statement, or of a transaction, on average."""

    # Of each kind of call, how many are in series.
    in_series: dict[str, float]
    count: float
    kilobytes: float | None  # None: nothing here can count them.
    # Of an aggregate: the rows of its result, and those that each data group has sent.
    result_count: int = 0
    sent_counts: tuple[int, ...] = ()

    def __str__(self) -> str:
        kilobytes = "–" if self.kilobytes is None else f"{self.kilobytes:.1f}"
        return f"{sum(self.in_series.values()):.1f} / {self.count:.1f} / {kilobytes}"

    def usual(self) -> dict[str, int]:
        """The calls that most repetitions have made. Sizes of tables are asked for only now and then."""
        return {call: int(times + 0.5) for call, times in self.in_series.items() if times >= 0.5}

    def explain(self) -> str:
        return " ".join(call if times == 1 else f"{call}·{times}" for call, times in self.usual().items())


def read_calls(side: Side) -> Counter[tuple[str, str, str]]:
    """How many calls each server has made so far, by its name, the group that it asked, and the call."""
    calls: Counter[tuple[str, str, str]] = Counter()
    for member in (side.sql, *side.data):
        for group, call, count in METRIC.findall(member.fetch("/metrics")):
            if call not in BESIDE:
                calls[member.name, group, call] = int(count)
    return calls


def read_bytes(side: Side) -> int | None:
    """That the servers' ports for each other have taken and sent, on connections that are open."""
    if shutil.which("ss") is None:
        return None
    ports = " or ".join(f"sport = :{member.hidb_port}" for member in (side.sql, *side.data))
    done = subprocess.run(["ss", "-tinH", f"( {ports} )"], check=True, capture_output=True, text=True)
    return sum(map(int, SENT.findall(done.stdout)))


def measure(connection: psycopg.Connection, side: Side, statements: list[str], first: int) -> Cost:
    """`first`: a number from which on no key is taken."""
    in_series: Counter[str] = Counter()
    count = sent = 0
    known = read_calls(side)
    for repeat in range(-WARM_UPS, REPEATS):
        if repeat == 0:
            in_series.clear()
            count = 0
            sent = read_bytes(side) or 0
        # Numbers that lie apart, for other groups each time.
        numbers = {"n": (repeat + WARM_UPS) * 397 + 1, "new": first + (repeat + WARM_UPS) * 1000}
        for statement in statements:
            connection.execute(statement.format(**numbers))
            before, known = known, read_calls(side)
            made = known - before
            count += made.total()
            # The most that one server has asked of one group.
            most: Counter[str] = Counter()
            for (_, _, call), times in made.items():
                most |= Counter({call: times})
            in_series += most
    after = read_bytes(side)
    kilobytes = None if after is None else (after - sent) / REPEATS / 1000
    return Cost({call: times / REPEATS for call, times in in_series.items()}, count / REPEATS, kilobytes)


def run(side: Side) -> dict[str, Cost]:
    with psycopg.connect(side.info.dsn, autocommit=True) as connection:
        connection.execute(TABLES)
        connection.execute("VACUUM ANALYZE")
        if not read_calls(side):
            raise RuntimeError("the servers have no metric heliosdb_remote_call_seconds")
        costs = {}
        for number, (name, statements) in enumerate(STATEMENTS.items()):
            costs[name] = measure(connection, side, statements, (number + 1) * 1_000_000)
            if name in AGGREGATES:
                costs[name] = count_rows(connection, statements[0], costs[name])
        return costs


def count_rows(connection: psycopg.Connection, aggregate: str, cost: Cost) -> Cost:
    plan = "\n".join(line for [line] in connection.execute(f"EXPLAIN ANALYZE {aggregate}"))
    sent_counts = tuple(map(int, GATHERED.findall(plan)))
    return dataclasses.replace(cost, result_count=connection.execute(aggregate).rowcount, sent_counts=sent_counts)


def find_problems(costs: dict[str, Cost], group_count: int) -> list[str]:
    problems = []
    for name, count_max in CALLS_MAX.items():
        if sum(times for call, times in costs[name].usual().items() if call not in OF_COMMIT) > count_max:
            problems.append(f"{name} makes more than {count_max} calls in series: {costs[name].explain()}")
    for name in AGGREGATES:
        cost = costs[name]
        if len(cost.sent_counts) != group_count:
            problems.append(f"{name} runs in {len(cost.sent_counts)} data groups")
        elif max(cost.sent_counts) > cost.result_count:
            problems.append(f"{name} has {cost.result_count} rows, for which data groups send {cost.sent_counts}")
    return problems


def report(costs: dict[int, dict[str, Cost]]) -> None:
    """`costs`: by the number of data groups."""
    print("\nCalls in series / all calls / KB between servers, for each statement or transaction")
    print(f"{'':<32}" + "".join(f"{name_of(count):>20}" for count in costs) + "  in series")
    for name in STATEMENTS:
        cells = [some[name] for some in costs.values()]
        print(f"{name:<32}" + "".join(f"{cell!s:>20}" for cell in cells), "", *(cell.explain() for cell in cells[-1:]))
    print("\nRows that data groups send for an aggregate / rows of its result")
    for name in AGGREGATES:
        counts = [f"{sum(some[name].sent_counts)} / {some[name].result_count}" for some in costs.values()]
        print(f"{name:<32}" + "".join(f"{count:>20}" for count in counts))
