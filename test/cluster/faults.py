"""Kills, pauses and cuts off servers of a cluster under load, and checks what its groups kept.

Eight clients append to lists and move money. The lists lie in group 0, in one of three data groups, or
in a table that is spread over these, as the accounts are. Each round strikes one group, or two at once,
heals them, waits until the cluster is whole, and then demands:

* nothing acknowledged is missing, and no transaction is there by half;
* what txid_status said of a transaction whose answer was lost is what became of it;
* clients saw no anomaly that their isolation level forbids, and no statement showed a commit by half, or
  without an earlier one (test/group/history.py);
* each account has what the committed transfers left it, so the sum stays;
* a scan and an index find the same rows.

At the end all servers stop in good order, start again, and must still hold the same.

    faults.py --rounds 100                      each group has one server, but the last one has three
    faults.py --rounds 100 --servers 3,3,1,1    of group 0, g1, g2 and g3
    faults.py --rounds 100 --network            also cuts off; needs network namespaces

A failure prints the seed; `--seed N --rounds M` replays the choice of servers and moments, though not the
interleaving, which the machine decides.
"""

import argparse
import contextlib
import random
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Callable

import psycopg
from cluster.clients import ALL_LISTS, load_cluster, set_up
from cluster.servers import Servers
from group.clients import ACCOUNT_COUNT, ACCOUNT_START, BODY_SIZES, Keys, Load, Work
from group.failover import compare, follow_transfers, read_journal, report_pauses
from group.history import Outcome, check
from harness.group import MEMBER_COUNT, Member
from harness.network import Network, enter_namespace
from harness.target import wait_until

GROUP_COUNT = 4
SERVERS = (1, 1, 1, 3)
# Load before the strike, until the servers are healed, and once the cluster is whole again.
BEFORE_SECONDS = (0.3, 1.5)
STRUCK_SECONDS = (0.2, 5.0)
AFTER_SECONDS = 1.0
# Until no transaction of a client that is gone can commit any more.
QUIET_SECONDS_MAX = 30.0
LEVELS = ("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "REPEATABLE READ", "SERIALIZABLE")
OPEN_TRANSACTIONS = """
SELECT count(*) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND xact_start IS NOT NULL
"""

Lists = dict[int, tuple[int, ...]]


class Trial:
    """A cluster, its clients and what must be in it."""

    def __init__(self, servers: Servers, network: Network | None, rng: random.Random) -> None:
        self._servers = servers
        self._network = network
        self._random = rng
        self._keys = Keys()
        # The lists of earlier rounds, which nobody writes any more.
        self._settled: Lists = {}
        self._balances = dict.fromkeys(range(1, ACCOUNT_COUNT + 1), ACCOUNT_START)
        # Each client's longest pause in each round, by what struck the cluster.
        self.pauses: dict[str, list[float]] = defaultdict(list)
        set_up(servers.dsn)

    def run_round(self) -> tuple[str, list[str]]:
        """What happened in a line, and what was wrong."""
        level = self._random.choice(LEVELS)
        load = self._load(level)
        load.start()
        # The moment of the strike is the point of the test, so these are waits by the clock.
        time.sleep(self._random.uniform(*BEFORE_SECONDS))
        try:
            kind, strikes = self._strike()
            self._servers.await_whole()
            time.sleep(AFTER_SECONDS)
        finally:
            load.stop()
        pauses = [client.pause_seconds_max for client in load.writers]
        self.pauses[kind] += pauses
        self._keys.retire()
        problems = load.problems + self._check(load.history, level)
        outcomes = Counter(work.outcome for work in load.history)
        doubts = sum(client.in_doubt_count for client in load.writers)
        summary = f"{strikes}, {level}: {outcomes[Outcome.COMMITTED]} transactions, {doubts} in doubt"
        return f"{summary}, longest pause {max(pauses):.2f} s", problems

    def check_after_restart(self) -> list[str]:
        self._servers.stop()
        self._servers.start()
        return self._check([], "READ COMMITTED")

    def _load(self, level: str) -> Load:
        return load_cluster(self._servers.dsn, level, self._keys, self._random)

    def _strike(self) -> tuple[str, str]:
        """Strikes one group or two, and heals them. Says of what kind that was, and what it did."""
        rng = self._random
        numbers = sorted(rng.sample(range(GROUP_COUNT), rng.choice((1, 1, 2))))
        names, heals = [], []
        for number in numbers:
            member, role = self._choose_member(number)
            name, strike, heal = rng.choice(self._weapons(member))
            strike()
            heals.append(heal)
            names.append(f"{name} {role}")
            # The second strike meets what the first one has begun.
            time.sleep(rng.uniform(0.0, 0.3))
        time.sleep(rng.uniform(*STRUCK_SECONDS))
        rng.shuffle(heals)
        for heal in heals:
            heal()
        name, _, role = names[0].partition(" ")
        kind = "two groups" if len(names) > 1 else f"{name} {role.replace(f'g{numbers[0]}', 'data group')}"
        return kind, " and ".join(names)

    def _choose_member(self, number: int) -> tuple[Member, str]:
        """A server of the group, which leads in two of three cases, and what it is to the cluster."""
        group = self._servers.groups[number]
        title = f"g{number}" if number > 0 else "group 0"
        leader = group.await_leader()
        others = [member for member in group.members if member is not leader]
        if not others:
            return leader, title
        if self._random.random() < 2 / 3:
            return leader, f"leader of {title}"
        return self._random.choice(others), f"other of {title}"

    def _weapons(self, member: Member) -> list[tuple[str, Callable[[], None], Callable[[], None]]]:
        """What can be done to a server, each with its name and how to undo it, without a wait for others."""
        weapons = [
            ("kill", member.kill, member.launch),
            ("kill", member.kill, member.launch),
            ("pause", member.pause, member.resume),
            ("stop", member.stop, member.launch),
        ]
        network = self._network
        if network is not None:
            index = self._servers.hosts.index(member.host)
            others = [other for other in range(len(self._servers.hosts)) if other != index]
            some = self._random.sample(others, self._random.randint(1, len(others) - 1))
            weapons += [
                ("unplug", lambda: network.unplug(index), lambda: network.plug_in(index)),
                ("isolate", lambda: network.part(index, others), lambda: network.join(index, others)),
                ("half-isolate", lambda: network.part(index, some), lambda: network.join(index, some)),
            ]
        return weapons

    def _check(self, history: list[Work], level: str) -> list[str]:
        lists, balances = read_content(self._servers.sql)
        settled = {key: lists.get(key, ()) for key in self._settled}
        problems = compare((settled, {}), (self._settled, {}), "lists of earlier rounds have changed")
        final = {key: values for key, values in lists.items() if key not in self._settled}
        self._settled = lists
        problems += map(str, check(history, level, final))
        problems += self._check_journal({work.journal for work in history if work.journal}, final)
        problems += follow_transfers(history, final, self._balances)
        if balances != self._balances:
            wrong = dict(balances.items() - self._balances.items())
            problems.append(f"the accounts' sum is {sum(balances.values())}; {len(wrong)} accounts are wrong")
            self._balances = balances
        return problems

    def _check_journal(self, values: set[int], final: Lists) -> list[str]:
        """`values`: those that transactions wanted to note; the ones in lists have committed."""
        problems = []
        noted, wrong_bodies, *sums = read_journal(self._servers.sql)
        present = {value for items in final.values() for value in items}
        if [value for [value] in noted] != sorted(values & present):
            problems.append(f"the journal has {len(noted)} rows, not {len(values & present)}")
        if wrong_bodies != [(0,)]:
            problems.append(f"{wrong_bodies} rows of the journal have another row's body")
        by_index, by_scan = sums[: len(BODY_SIZES)], sums[len(BODY_SIZES) :]
        if by_index != by_scan:
            problems.append(f"the journal's index finds {by_index}, a scan {by_scan}")
        with psycopg.connect(self._servers.sql.info.dsn, autocommit=True) as connection:
            connection.execute("DELETE FROM journal")
        return problems


def read_content(sql: Member) -> tuple[Lists, dict[int, int]]:
    """All lists and accounts, once nobody can change them any more."""
    with psycopg.connect(sql.info.dsn, autocommit=True) as connection:
        wait_until(
            lambda: connection.execute(OPEN_TRANSACTIONS).fetchone() == (0,),
            QUIET_SECONDS_MAX,
            "the end of all transactions",
        )
        lists = connection.execute(ALL_LISTS).fetchall()
        balances = connection.execute("SELECT id, balance FROM account").fetchall()
    return {key: tuple(items) for key, items in lists}, dict(balances)


def run(rounds: int, seed: int, counts: tuple[int, ...] = SERVERS, *, with_network: bool = False) -> tuple[int, int]:
    """Prints what happens; returns how many rounds passed and failed. A broken cluster ends the run."""
    print(f"seed {seed}", flush=True)
    network = Network(sum(counts)) if with_network else None
    servers = Servers(list(counts), network)
    return run_rounds(servers, lambda: Trial(servers, network, random.Random(seed)), rounds)


def run_rounds(servers: Servers, make_trial: Callable[[], Trial], rounds: int) -> tuple[int, int]:
    """Starts the servers, and closes them at the end."""
    passed = failed = 0
    servers.start()
    try:
        trial = make_trial()
        is_broken = False
        while passed + failed < rounds and not is_broken:
            number = passed + failed + 1
            try:
                summary, problems = trial.run_round()
                if number == rounds:
                    problems += trial.check_after_restart()
            except (TimeoutError, RuntimeError, psycopg.Error) as error:
                is_broken = True
                summary, problems = "the cluster is broken", [str(error)]
            print(f"[{number}/{rounds}] {summary}, {len(problems)} problems", flush=True)
            for problem in problems[:20]:
                print(f"  {problem}")
            if problems:
                print(f"  logs: {servers.keep_logs()}")
            passed, failed = passed + (not problems), failed + bool(problems)
        report_pauses(trial.pauses)
    finally:
        # Whoever has ended by itself is among the problems.
        with contextlib.suppress(RuntimeError):
            servers.close()
    return passed, failed


def parse_counts(text: str) -> tuple[int, ...]:
    counts = tuple(int(count) for count in text.split(","))
    if len(counts) != GROUP_COUNT or not set(counts) <= {1, MEMBER_COUNT}:
        raise argparse.ArgumentTypeError(f"{GROUP_COUNT} numbers, each of them 1 or {MEMBER_COUNT}")
    return counts


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--seed", type=int, default=None)
    shown = ",".join(map(str, SERVERS))
    parser.add_argument(
        "--servers", type=parse_counts, default=SERVERS, help=f"of group 0 and each data group; default {shown}"
    )
    parser.add_argument("--network", action="store_true", help="also cut servers off")
    arguments = parser.parse_args()
    if arguments.network:
        enter_namespace()
    seed = random.SystemRandom().getrandbits(32) if arguments.seed is None else arguments.seed
    passed, failed = run(arguments.rounds, seed, arguments.servers, with_network=arguments.network)
    if failed:
        options = f" --servers {','.join(map(str, arguments.servers))}{' --network' * arguments.network}"
        print(f"replay: test/cluster/faults.py --seed {seed} --rounds {arguments.rounds}{options}")
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
