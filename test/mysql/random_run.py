"""Sends the same random queries to HeliosDB and to a MariaDB, and compares every answer.

    random_run.py                      the queries of seed 1
    random_run.py --seed 7 --count 20000
    random_run.py --seed 7 --only 123  one query again, over the same tables
"""

import argparse
import sys

from answers import Session, helios, reference
from random_sql import Generator
from statements import split_script


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=2000, help="of queries")
    parser.add_argument("--only", type=int, help="the number of the one query to send")
    arguments = parser.parse_args()
    generator = Generator(arguments.seed)
    passed = failed = 0
    with reference() as theirs, helios() as ours:
        sessions = [Session(target, "random") for target in (theirs, ours)]
        for sql in generator.tables():
            for session in sessions:
                session.require(sql)
        for number in range(arguments.count if arguments.only is None else arguments.only + 1):
            query = next(split_script(generator.query() + ";"))
            if arguments.only not in (None, number):
                continue
            wanted, got = (
                session.ask(query.sql, is_ordered=query.is_ordered) for session in sessions
            )
            if wanted == got:
                passed += 1
                continue
            failed += 1
            print(f"--seed {arguments.seed} --only {number}: {query.sql}")
            print(f"    mariadb: {wanted.apart_from(got)}")
            print(f"    ours:    {got.apart_from(wanted)}", flush=True)
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
