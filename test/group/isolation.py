"""Runs the clients of a group at each isolation level and looks for anomalies that it forbids.

The leader dies in the middle of each run, so that the history spans two of them. Two of the clients
read from the follower, whose snapshots must fit into the same history.

    isolation.py --seconds 20
"""

import argparse
import random
import sys
import time
from collections import Counter

import psycopg
from group.clients import SETUP, Keys, load_group
from group.history import FORBIDDEN, Outcome, check, find_anomalies
from harness.group import Group


def run_level(group: Group, level: str, keys: Keys, rng: random.Random, seconds: float) -> list[str]:
    """Prints what happened; returns what was wrong."""
    load = load_group(group, level, keys, rng)
    load.start()
    # Time for many transactions to meet, on either leader.
    time.sleep(seconds / 2)
    leader = group.await_leader()
    leader.kill()
    time.sleep(seconds / 2)
    load.stop()
    leader.start()
    group.await_whole()
    with psycopg.connect(group.dsn(), autocommit=True) as connection:
        rows = connection.execute("SELECT key, items FROM list").fetchall()
        connection.execute("DELETE FROM list")
    final = {key: tuple(items) for key, items in rows}
    outcomes = Counter(work.outcome for work in load.history)
    print(
        f"{level:<16} {outcomes[Outcome.COMMITTED]:>6} transactions committed,"
        f" {outcomes[Outcome.ABORTED]} rolled back, {sum(map(len, final.values()))} values",
        flush=True,
    )
    # Those that the level allows prove that the clients got into each other's way.
    allowed = {anomaly.kind for anomaly in find_anomalies(load.history, final)} - FORBIDDEN[level]
    print(f"{'':<16} allowed and seen: {', '.join(sorted(allowed)) or 'nothing'}", flush=True)
    keys.retire()
    return load.problems + [str(anomaly) for anomaly in check(load.history, level, final)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--seconds", type=float, default=10, help="for each level")
    parser.add_argument("--seed", type=int, default=None)
    arguments = parser.parse_args()
    seed = random.SystemRandom().getrandbits(32) if arguments.seed is None else arguments.seed
    print(f"seed {seed}", flush=True)
    rng = random.Random(seed)
    keys = Keys()
    failed = 0
    with Group() as group:
        with psycopg.connect(group.dsn(), autocommit=True) as connection:
            connection.execute(SETUP)
        for level in FORBIDDEN:
            problems = run_level(group, level, keys, rng, arguments.seconds)
            for problem in problems[:20]:
                print(f"  {problem}")
            failed += bool(problems)
    print(f"{len(FORBIDDEN) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
