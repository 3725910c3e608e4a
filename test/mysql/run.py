"""Sends the same scripts to HeliosDB and to a MariaDB, and compares every answer.

    run.py                      all files
    run.py --match joins        files whose name contains the word; several with commas
    run.py --show               print what MariaDB answers, to write scripts by
    run.py --reference mysql    compare with MySQL 8.4, also where a script states an answer

Compared are rows as texts, names and broad types of columns, affected rows, insert ids, error
numbers and SQLSTATEs. Rows are compared in order where the statement orders them.

Where MySQL 8 differs from MariaDB, a comment before the statement states its answer:

    -- mysql: (1, a) (2, NULL)
    -- mysql: empty
    -- mysql: ok 2 id 7
    -- mysql: error 3140 22032
"""

import argparse
import dataclasses
import sys
from pathlib import Path

from answers import Session, Target, helios, reference
from statements import split_script

HERE = Path(__file__).resolve().parent
KNOWN_DIFFERENCES = HERE / "known_differences.txt"
KNOWN_FROM_MYSQL = HERE / "known_differences_from_mysql.txt"


@dataclasses.dataclass
class Totals:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--match", default="", help="only files whose name contains this")
    parser.add_argument("--show", action="store_true", help="print the reference's answers only")
    parser.add_argument("--reference", choices=("mariadb", "mysql"), default="mariadb")
    arguments = parser.parse_args()
    files = sorted(
        path
        for path in HERE.glob("scripts/*.sql")
        if any(word in path.name for word in arguments.match.split(","))
    )
    totals = Totals()
    with reference(is_mariadb=arguments.reference == "mariadb") as theirs:
        if arguments.show:
            for path in files:
                show(path, theirs)
            return 0
        known = read_known_differences(KNOWN_DIFFERENCES)
        if not theirs.is_mariadb:
            known |= read_known_differences(KNOWN_FROM_MYSQL)
        with helios() as ours:
            for path in files:
                counts = run_file(path, theirs, ours, known)
                print(f"{path.name}: {counts}", flush=True)
                totals.passed += counts.passed
                totals.failed += counts.failed
                totals.skipped += counts.skipped
    print(totals)
    return 1 if totals.failed else 0


def read_known_differences(path: Path) -> frozenset[tuple[str, str]]:
    """Pairs of file name and statement; each line is `file | statement | reason`."""
    known = set()
    for line in path.read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            name, _, rest = line.partition(" | ")
            statement, _, reason = rest.rpartition(" | ")
            if not reason.strip() or not statement:
                raise ValueError(f"{path}: no reason in {line!r}")
            known.add((name.strip(), statement.strip()))
    return frozenset(known)


def show(path: Path, target: Target) -> None:
    session = Session(target, path.stem)
    for statement in split_script(path.read_text()):
        print(f"{path.name}:{statement.line}: {statement.flat}")
        print(f"    {session.ask(statement.sql, is_ordered=statement.is_ordered)}")
    session.close()


def run_file(path: Path, theirs: Target, ours: Target, known: frozenset[tuple[str, str]]) -> Totals:
    totals = Totals()
    sessions = [Session(target, path.stem) for target in (theirs, ours)]
    for statement in split_script(path.read_text()):
        # MariaDB also runs what has a stated answer, so that its tables stay in step.
        wanted, got = (
            session.ask(statement.sql, is_ordered=statement.is_ordered) for session in sessions
        )
        stated = statement.stated if theirs.is_mariadb else None
        if got == wanted if stated is None else got.brief() == stated:
            totals.passed += 1
        elif (path.name, statement.flat) in known:
            totals.skipped += 1
        else:
            totals.failed += 1
            print(f"  {path.name}:{statement.line}: {statement.flat}")
            print(f"    mysql:   {stated}" if stated else f"    theirs:  {wanted}")
            print(f"    ours:    {got}", flush=True)
    for session in sessions:
        session.close()
    return totals


if __name__ == "__main__":
    sys.exit(main())
