"""Tables in 1, 2 and 3 data groups beside one embedded server, on this machine, with durable commits.

    make bench-cluster
    make bench-cluster ARGS="--scale 0.02 --seconds 5 --only reads,tpcb"
    make bench-cluster ARGS="--only tpch --groups 3 --scale 3 --share 0"

Each data group is a server of its own with an equal share of the processors, whatever the number of groups
is: so a further group adds power, as a further machine would. The workloads run one after the other, and
each of them on new servers:

    reads       SELECT by primary key
    tpcb        TPC-B by shard key: the account, the teller and their branch lie in one group
    transfers   the same with an account of another branch, mostly in another group
    tpcc        TPC-C, with the warehouse as the shard key
    tpch        TPC-H; its results must be those of the embedded server
    calls       what single statements ask of other groups

Scale 1 is TPC-H's gigabyte, 4.8 million accounts, and 60 warehouses. The exit code is 1 if a result is wrong
or something failed.
"""

import argparse
import os
import sys
from functools import partial

import analytics
import calls
import psycopg
import rates
from sides import GROUP_COUNTS, MEMORY_LIMIT, SHARE_DEFAULT, explain_share, name_of, running

# Clients do not encrypt. Servers do, as they would over a network.
os.environ["PGSSLMODE"] = "disable"

# What a server that breaks, refuses or does not answer leads to here.
FAILURES = (psycopg.Error, RuntimeError, TimeoutError)


def run_rates(name: str, arguments: argparse.Namespace) -> list[str]:
    """Prints what it measures, as the others do; returns what was wrong."""
    workload = rates.WORKLOADS[name]
    found: dict[str, rates.Rate] = {}
    problems = []
    for group_count in (0, *arguments.groups):
        side_name = name_of(group_count)
        print(f"{name}: {side_name} …", flush=True)
        try:
            with running(group_count, arguments.share) as side:
                workload.load(side, arguments.scale)
                with side.limited():
                    found[side_name] = rates.measure(
                        side, workload, arguments.scale, arguments.clients, arguments.seconds
                    )
                with psycopg.connect(side.info.dsn) as connection:
                    problems += [f"{name}: {side_name}: {one}" for one in workload.find_problems(connection)]
        except FAILURES as error:
            problems.append(f"{name}: {side_name}: {error}")
    rates.report(workload, found)
    return problems


def run_analytics(arguments: argparse.Namespace) -> list[str]:
    benchmark = analytics.make_benchmark()
    files = benchmark.make_files(f"{arguments.scale:g}")
    outcomes = {}
    problems = []
    for group_count in (0, *arguments.groups):
        print(f"tpch: {name_of(group_count)} …", flush=True)
        try:
            with running(group_count, arguments.share) as side:
                outcomes[group_count] = analytics.run(side, benchmark, files)
        except FAILURES as error:
            problems.append(f"tpch: {name_of(group_count)}: {error}")
    if 0 not in outcomes:
        return problems
    analytics.report(outcomes)
    return problems + [f"tpch: {problem}" for problem in analytics.compare(outcomes)]


def run_calls(arguments: argparse.Namespace) -> list[str]:
    costs = {}
    problems = []
    for group_count in arguments.groups:
        print(f"calls: {name_of(group_count)} …", flush=True)
        try:
            with running(group_count, arguments.share) as side:
                costs[group_count] = calls.run(side)
            found = calls.find_problems(costs[group_count], group_count)
            problems += [f"calls: {name_of(group_count)}: {one}" for one in found]
        except FAILURES as error:
            problems.append(f"calls: {name_of(group_count)}: {error}")
    calls.report(costs)
    return problems


RUNS = {name: partial(run_rates, name) for name in rates.WORKLOADS} | {"tpch": run_analytics, "calls": run_calls}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--scale", type=float, default=0.1, help="of the data; 1: TPC-H's gigabyte")
    parser.add_argument("--seconds", type=int, default=15, help="length of a pgbench run")
    parser.add_argument("--only", default=",".join(RUNS), help="workloads, separated by commas")
    parser.add_argument(
        "--groups", type=int, nargs="+", default=GROUP_COUNTS, help="numbers of data groups beside the embedded server"
    )
    parser.add_argument("--clients", type=int, default=8)
    parser.add_argument(
        "--share", type=float, default=SHARE_DEFAULT, help="processors for each data group; 0: no limit"
    )
    arguments = parser.parse_args()
    arguments.only = arguments.only.split(",")
    if set(arguments.only) - RUNS.keys():
        parser.error(f"the workloads are {', '.join(RUNS)}")
    counts = (arguments.seconds, arguments.clients, *arguments.groups)
    if arguments.scale <= 0 or min(counts) < 1 or arguments.share < 0:
        parser.error("numbers must be above 0, and --share at least 0")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    arguments.share, sentence = explain_share(arguments.share)
    print(f"{sentence} Each server has {MEMORY_LIMIT} of memory.")
    problems = []
    for name in arguments.only:
        problems += RUNS[name](arguments)
    print()
    for problem in problems:
        print(problem)
    print(f"{len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
