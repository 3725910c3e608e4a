"""Sends random statements to HeliosDB and to a PostgreSQL 15, and compares every answer.

    random_run.py                            those of CI
    random_run.py --seed 7 --count 100000    others
    random_run.py --off enable_broadcast     with a setting of HeliosDB switched off
"""

import argparse
import contextlib
import sys

from compare import describe, outcome
from harness.target import ConnInfo, add_target_option, running
from harness.wire import Connection, Result
from random_sql import SETUP, Generator

SCHEMA = "random_sql"


def open_session(info: ConnInfo) -> Connection:
    session = info.connect()
    session.query(f"DROP SCHEMA IF EXISTS {SCHEMA} CASCADE; CREATE SCHEMA {SCHEMA}")
    session.query(f"SET search_path TO {SCHEMA}")
    session.query(SETUP)
    return session


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add_target_option(parser)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=3000, help="statements and transactions")
    parser.add_argument("--off", nargs="*", default=[], metavar="SETTING", help="of HeliosDB, to switch off")
    arguments = parser.parse_args()
    generator = Generator(arguments.seed)
    agreed = differing = 0
    with contextlib.ExitStack() as stack:
        reference = open_session(stack.enter_context(running("pg")).info)
        ours = open_session(stack.enter_context(running(arguments.target)).info)
        for setting in arguments.off:
            ours.query(f"SET {setting} = off")
        for _ in range(arguments.count):
            for sql in generator.statements():
                wanted, got = (session.try_query(sql)[-1] for session in (reference, ours))
                if comparable(wanted) == comparable(got):
                    agreed += 1
                    continue
                differing += 1
                print(f"{sql}\n    pg:   {describe(wanted)}\n    ours: {describe(got)}", flush=True)
    print(f"{agreed} passed, {differing} failed, 0 skipped")
    return 1 if differing else 0


def comparable(result: Result) -> tuple[object, ...]:
    return outcome(result, is_ordered=False)


if __name__ == "__main__":
    sys.exit(main())
