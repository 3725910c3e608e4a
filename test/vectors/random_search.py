"""Searches by index and by brute force in one snapshot, beside writers that commit and roll back.

    random_search.py                             what CI runs
    random_search.py --seed 7 --steps 100000     others; the same seed does the same, step by step
    random_search.py --threads --steps 20000     writers at once, in an order that the machine decides
    random_search.py --target pg                 the test itself against PostgreSQL with pgvector

A step is a write, a savepoint, the end of a transaction, or three searches. After the last one the
table must hold what the writers committed.
"""

import argparse
import random
import sys
import threading

from harness.target import ConnInfo, add_target_option, running
from harness.wire import Connection, ConnectionLost, ServerError
from vectors import workload
from vectors.workload import Writer

WRITER_COUNT = 6
PROBLEMS_MAX = 20
# Vectors of 700 dimensions take 2,800 bytes: more than a row keeps within itself.
RUNS = ((6, "hnsw"), (700, "hnsw"), (6, "ivfflat"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add_target_option(parser)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--steps", type=int, default=600, help="of each of the three runs")
    parser.add_argument("--threads", action="store_true", help="a thread for each writer")
    parser.add_argument("--only", type=int, choices=range(len(RUNS)), help="one of the runs")
    arguments = parser.parse_args()
    passed = failed = 0
    runs = RUNS if arguments.only is None else RUNS[arguments.only : arguments.only + 1]
    for dimensions, method in runs:
        with running("pgvector" if arguments.target == "pg" else "helios") as server:
            search_count, problems = run(server.info, dimensions, method, arguments)
        print(
            f"{method}, {dimensions} dimensions: {search_count} searches, {len(problems)} problems",
            flush=True,
        )
        for problem in problems[:PROBLEMS_MAX]:
            print(f"  {problem}")
        if problems:
            print(f"  replay: {' '.join(sys.argv)} --seed {arguments.seed} --only {RUNS.index((dimensions, method))}")
        failed += len(problems)
        passed += search_count - min(search_count, len(problems))
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


def run(
    info: ConnInfo, dimensions: int, method: str, arguments: argparse.Namespace
) -> tuple[int, list[str]]:
    rng = random.Random(f"{arguments.seed} {dimensions} {method}")
    operators = workload.searched_operators(arguments.target, method)
    writers = [
        Writer(number, WRITER_COUNT, random.Random(rng.getrandbits(64)), dimensions, operators)
        for number in range(WRITER_COUNT)
    ]
    with info.connect() as connection:
        for statement in workload.setup(dimensions, method):
            connection.query(statement)
        problems = check_plans(connection, dimensions, operators)
        if arguments.threads:
            problems += run_at_once(info, writers, arguments.steps // WRITER_COUNT)
        else:
            problems += run_in_turns(info, writers, arguments.steps, rng)
        rows = workload.read_rows(connection)
        for writer in writers:
            problems += writer.problems + [found for found in [writer.settle(rows)] if found]
    return sum(writer.search_count for writer in writers), problems


def check_plans(connection: Connection, dimensions: int, operators: list[str]) -> list[str]:
    """The searches must go by an index, or the test would compare brute force with itself."""
    problems = []
    for statement in workload.EXACT:
        connection.query(statement)
    zeros = workload.text((1.0,) * dimensions)
    for operator in operators:
        sql = f"SELECT id FROM item ORDER BY embedding {operator} '{zeros}' LIMIT 10"
        plan = connection.query(f"EXPLAIN {sql}")[0].text_rows()
        if not any("item_near" in (line or "") or "item_cheap" in (line or "") for (line,) in plan):
            problems.append(f"{operator} is not served by an index: {plan}")
    return problems


def run_in_turns(info: ConnInfo, writers: list[Writer], steps: int, rng: random.Random) -> list[str]:
    connections = [info.connect() for _ in writers]
    try:
        for writer, connection in zip(writers, connections, strict=True):
            writer.attach(connection)
        for number in range(steps):
            writer = rng.choice(writers)
            try:
                writer.step()
            except (ServerError, ConnectionLost) as error:
                return [f"writer {writer.number}, step {number}: {error}"]
        for writer in writers:
            writer.finish()
    finally:
        for connection in connections:
            connection.close()
    return []


def run_at_once(info: ConnInfo, writers: list[Writer], steps: int) -> list[str]:
    problems: list[str] = []

    def work(writer: Writer) -> None:
        try:
            with info.connect() as connection:
                writer.attach(connection)
                for _ in range(steps):
                    writer.step()
                writer.finish()
        except (ServerError, ConnectionLost, OSError) as error:
            problems.append(f"writer {writer.number}: {error}")

    threads = [threading.Thread(target=work, args=(writer,)) for writer in writers]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return problems


if __name__ == "__main__":
    sys.exit(main())
