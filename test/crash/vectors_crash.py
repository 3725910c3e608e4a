"""Kills the server while rows with vectors change, and compares rows, indexes and journals.

The writers of test/vectors/workload.py insert, update, delete, roll back and search, each in a thread of
its own. After kill -9 and a restart

* each writer's rows are what it committed, or what the COMMIT without an answer would have left;
* searches by each index find what brute force finds, before anything else is written.

An index is built and dropped beside them, so that some crashes meet a build. `--seed N --rounds M`
replays the work and the moments, though not the interleaving.
"""

import argparse
import random
import sys
import threading

from harness import encryption
from harness.target import ConnInfo, Server, add_target_option, make_server
from harness.wire import Connection, ConnectionLost, ServerError
from vectors import workload
from vectors.workload import Session, Writer

WRITER_COUNT = 6
DIMENSIONS = 24
# Between the start of the load and the kill, over all writers: however slow the machine is, there is
# something to lose.
STEP_COUNT_MIN, STEP_COUNT_MAX = 1, 400
STEP_SECONDS_MAX = 60.0
SEARCH_COUNT = 60


class Load(threading.Thread):
    """Steps of one writer until the server goes away."""

    def __init__(self, info: ConnInfo, writer: Writer, steps: threading.Semaphore) -> None:
        super().__init__(name=f"writer-{writer.number}", daemon=True)
        self._info = info
        self._writer = writer
        self._steps = steps
        self.problem = ""

    def run(self) -> None:
        try:
            with self._info.connect() as connection:
                self._writer.attach(connection)
                while True:
                    self._writer.step()
                    self._steps.release()
        except (ConnectionLost, OSError):
            pass  # The kill.
        except ServerError as error:
            # 57P01 is the shutdown that PostgreSQL announces; all others are bugs.
            if error.sqlstate != "57P01":
                self.problem = f"{self.name}: {error}"


class Builder(threading.Thread):
    """Builds an index beside the writers until the server goes away."""

    def __init__(self, info: ConnInfo) -> None:
        super().__init__(name="builder", daemon=True)
        self._info = info
        self.problem = ""

    def run(self) -> None:
        try:
            with self._info.connect() as connection:
                while True:
                    connection.query("DROP INDEX IF EXISTS item_online")
                    connection.query(
                        "CREATE INDEX CONCURRENTLY item_online ON item"
                        " USING hnsw (embedding vector_l2_ops)"
                    )
        except (ConnectionLost, OSError):
            pass  # The kill.
        except ServerError as error:
            # PostgreSQL's builds wait for writers' snapshots too, and may meet one that waits for them.
            if error.sqlstate not in ("57P01", "40P01"):
                self.problem = f"{self.name}: {error}"


def check(connection: Connection, writers: list[Writer], rng: random.Random) -> list[str]:
    rows = workload.read_rows(connection)
    problems = [problem for writer in writers if (problem := writer.settle(rows))]
    for writer in writers:
        problems += writer.problems
        writer.problems.clear()
    session = Session(connection)
    for statement in workload.EXACT:
        session.execute(statement)
    vectors = workload.Vectors(rng, DIMENSIONS)
    session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
    for _ in range(SEARCH_COUNT):
        search = workload.random_search(rng, vectors, writers[0].operators)
        if problem := workload.compare(session, search):
            problems.append(f"after the restart: {problem}")
    session.execute("COMMIT")
    return problems


def run_round(server: Server, writers: list[Writer], rng: random.Random) -> list[str]:
    steps = threading.Semaphore(0)
    threads = [Load(server.info, writer, steps) for writer in writers] + [Builder(server.info)]
    for thread in threads:
        thread.start()
    encryption.rotate_if_wanted(server.info)
    # The others are amid theirs when one has done the last of these steps.
    wanted = rng.randint(STEP_COUNT_MIN, STEP_COUNT_MAX)
    is_done = all(steps.acquire(timeout=STEP_SECONDS_MAX) for _ in range(wanted))
    server.kill()
    for thread in threads:
        thread.join(timeout=60)
    problems = [thread.problem for thread in threads if thread.problem]
    if not is_done and not problems:
        problems.append(f"no writer did anything for {STEP_SECONDS_MAX:.0f} s")
    # Some rounds crash the recovery too.
    if rng.random() < 0.2:
        server.restart()
        server.kill()
    server.restart()
    with server.info.connect() as connection:
        try:
            return problems + check(connection, writers, rng)
        except (ConnectionLost, OSError) as error:
            # The next round kills a server that hangs as well as any other.
            return [*problems, f"after the restart: {error or 'no answer'}"]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add_target_option(parser)
    parser.add_argument("--rounds", type=int, default=50)
    parser.add_argument("--seed", type=int, default=None)
    encryption.add_encrypted_option(parser)
    arguments = parser.parse_args()
    if arguments.encrypted:
        encryption.encrypt_servers()
    seed = random.SystemRandom().getrandbits(32) if arguments.seed is None else arguments.seed
    rng = random.Random(seed)
    print(f"seed {seed}", flush=True)
    operators = workload.searched_operators(arguments.target, "hnsw")
    writers = [
        Writer(number, WRITER_COUNT, random.Random(rng.getrandbits(64)), DIMENSIONS, operators)
        for number in range(WRITER_COUNT)
    ]
    server = make_server("pgvector" if arguments.target == "pg" else "helios", durable=True)
    passed = failed = 0
    try:
        server.start()
        with server.info.connect() as connection:
            for statement in workload.setup(DIMENSIONS, "hnsw"):
                connection.query(statement)
        for number in range(1, arguments.rounds + 1):
            problems = run_round(server, writers, rng)
            kept = sum(len(writer.committed) for writer in writers)
            print(f"[{number}/{arguments.rounds}] {kept} rows kept, {len(problems)} problems", flush=True)
            for problem in problems[:20]:
                print(f"  {problem}")
            if problems:
                failed += 1
                print(f"  replay: test/crash/vectors_crash.py --seed {seed} --rounds {number}")
            else:
                passed += 1
    finally:
        server.close()
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
