"""Kills, stops, pauses and cuts off members of a group under load, and checks what it kept.

Eight clients, which know all members, move money between accounts and append to lists. Each round
strikes a member, the leader more often than others, or several, heals them, waits until the group is
whole, and then demands what is below. The log is short: it is cut while members are away, which then
need a copy of the data. In some rounds a new server takes the place of a member.

* nothing acknowledged is missing, and no transaction is there by half;
* what txid_status said of a transaction whose answer was lost is what became of it;
* clients saw no anomaly that their isolation level forbids (see history.py);
* each account has what the committed transfers left it, so the sum stays;
* both copies hold the same.

At the end the group stops in good order, starts again, and must still hold the same.

    failover.py --rounds 10              as any user: members are killed, stopped and paused
    failover.py --rounds 10 --network    also cut off; needs network namespaces

A failure prints the seed; `--seed N --rounds M` replays the choice of members and moments, though
not the interleaving, which the machine decides.
"""

import argparse
import contextlib
import random
import shutil
import statistics
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Callable

import psycopg
from group.clients import (
    ACCOUNT_COUNT,
    ACCOUNT_START,
    BODY,
    BODY_SIZES,
    SETUP,
    Keys,
    Work,
    load_group,
)
from group.history import Append, Outcome, check
from harness.group import MEMBER_COUNT, Group, Member
from harness.network import Network, enter_namespace
from harness.target import wait_until

# Load before the strike, until the member is healed, and once the group is whole again.
BEFORE_SECONDS = (0.3, 1.5)
STRUCK_SECONDS = (0.2, 5.0)
AFTER_SECONDS = 0.5
# Until a follower shows what it has applied.
SHOWN_SECONDS_MAX = 5.0
ROLES = (
    *["leader"] * 3,
    "mirror",
    "witness",
    "copies in turn",
    "all",
    *["replaced"] * 2,
    *["outrun"] * 2,
)
# Until the others have a leader.
STRUCK_LEAD_SECONDS = 60.0
COPIED = "the data are copied"
FILLER_COUNT = 8
FILL = """
CREATE TABLE IF NOT EXISTS filler (body text);
INSERT INTO filler SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 20000) g;
"""
LOG_SIZE = "1MB"
LEVELS = ("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")

Content = tuple[dict[int, tuple[int, ...]], dict[int, int]]


class Trial:
    """A group, its clients and what must be in it."""

    def __init__(self, group: Group, network: Network | None, rng: random.Random) -> None:
        self._group = group
        self._network = network
        self._random = rng
        self._keys = Keys()
        # The lists of earlier rounds, which nobody writes any more.
        self._settled: dict[int, tuple[int, ...]] = {}
        self._balances = dict.fromkeys(range(1, ACCOUNT_COUNT + 1), ACCOUNT_START)
        # Each client's longest pause in each round, by what struck the group.
        self.pauses: dict[str, list[float]] = defaultdict(list)
        with psycopg.connect(group.dsn(), autocommit=True) as connection:
            connection.execute(SETUP)

    def run_round(self) -> tuple[str, list[str]]:
        """What happened in a line, and what was wrong."""
        rng = self._random
        level = rng.choice(LEVELS)
        load = load_group(self._group, level, self._keys, rng)
        load.start()
        # The moment of the strike is the point of the test, so these are waits by the clock.
        time.sleep(rng.uniform(*BEFORE_SECONDS))
        try:
            strike = self._strike()
            self._group.await_whole()
            time.sleep(AFTER_SECONDS)
        finally:
            load.stop()
        pauses = [client.pause_seconds_max for client in load.writers]
        self.pauses[strike] += pauses
        self._keys.retire()
        problems = load.problems + self._check(load.history, level)
        outcomes = Counter(work.outcome for work in load.history)
        doubts = sum(client.in_doubt_count for client in load.writers)
        summary = f"{strike}, {level}: {outcomes[Outcome.COMMITTED]} transactions, {doubts} in doubt"
        return f"{summary}, longest pause {max(pauses):.2f} s", problems

    def check_after_restart(self) -> list[str]:
        self._group.stop()
        self._group.start()
        return self._check([], "READ COMMITTED")

    def _strike(self) -> str:
        """Strikes and heals; says what it did."""
        rng, group = self._random, self._group
        role = rng.choice(ROLES)
        if role == "copies in turn":
            return self._kill_copies_in_turn()
        if role == "replaced":
            return self._replace()
        if role == "outrun":
            return self._outrun()
        if role == "all":
            return self._kill_all()
        if role == "witness" and group.witness is not None:
            member = group.witness
        else:
            member = group.await_leader() if role == "leader" else rng.choice(group.followers())
        name, strike, heal = rng.choice(self._weapons(member))
        strike()
        time.sleep(rng.uniform(*STRUCK_SECONDS))
        heal()
        return f"{name} {role}"

    def _kill_copies_in_turn(self) -> str:
        """The leader goes on alone and dies too; the other copy, back first, must not lead without it."""
        leader, others = self._group.await_leader(), self._group.followers()
        for member in (*others, leader):
            member.kill()
            time.sleep(self._random.uniform(0.1, 2.0))
        for member in (*others, leader):
            member.launch()
            time.sleep(self._random.uniform(0.1, 2.0))
        for member in (*others, leader):
            member.await_ready()
        return "kill in turn"

    def _outrun(self) -> str:
        """While a copy is away, the others write more than their log keeps: it needs their data.

        Not always: after a copy, the log is kept for ten minutes.
        """
        group = self._group
        leads = self._random.random() < 0.5
        member = group.await_leader() if leads else self._random.choice(group.followers())
        member.pause()
        others = [other for other in group.members if other is not member]
        wait_until(lambda: any(is_leading(other) for other in others), STRUCK_LEAD_SECONDS, "a leader")
        leader = next(other for other in others if is_leading(other))
        with psycopg.connect(leader.info.dsn, autocommit=True) as connection:
            for _ in range(FILLER_COUNT):
                connection.execute(FILL)
            connection.execute("DROP TABLE filler")
        member.resume()
        return "outrun leader" if leads else "outrun mirror"

    def _replace(self) -> str:
        """The old member runs meanwhile, or comes back later. It must learn that it has left."""
        leader = self._group.await_leader()
        old = self._random.choice([member for member in self._group.members if member is not leader])
        runs = self._random.random() < 0.5
        if not runs:
            old.kill()
        self._group.replace(old)
        if not runs:
            old.launch()
        old.await_exit()
        if "has left its group" not in old.log_tail(5):
            raise RuntimeError(f"{old.name} ended for another reason:\n{old.log_tail()}")
        shutil.rmtree(old.home)
        return "replace running" if runs else "replace lost"

    def _kill_all(self) -> str:
        for member in self._group.members:
            member.kill()
        for member in self._group.members:
            member.launch()
        for member in self._group.members:
            member.await_ready()
        return "kill all"

    def _weapons(self, member: Member) -> list[tuple[str, Callable[[], None], Callable[[], None]]]:
        """What can be done to a member, each with its name and how to undo it."""
        weapons = [
            ("kill", member.kill, member.start),
            ("pause", member.pause, member.resume),
            ("stop", member.stop, member.start),
        ]
        network = self._network
        if network is not None:
            index = self._group.members.index(member)
            others = [other for other in range(len(self._group.members)) if other != index]
            one = [self._random.choice(others)]
            weapons += [
                ("unplug", lambda: network.unplug(index), lambda: network.plug_in(index)),
                ("isolate", lambda: network.part(index, others), lambda: network.join(index, others)),
                ("half-isolate", lambda: network.part(index, one), lambda: network.join(index, one)),
            ]
        return weapons

    @staticmethod
    def _compare_copy(content: Content, follower: Member) -> list[str]:
        """Readers of a follower see what it has applied a little later."""
        started = time.monotonic()
        while True:
            problems = compare(read_content(follower), content, f"{follower.name} differs")
            if not problems or time.monotonic() - started > SHOWN_SECONDS_MAX:
                return problems

    def _check_journal(self, values: set[int], final: dict[int, tuple[int, ...]]) -> list[str]:
        """`values`: those that transactions wanted to note; the ones in lists have committed."""
        problems = []
        leader = self._group.await_leader()
        answers = read_journal(leader)
        present = {value for items in final.values() for value in items}
        if [value for [value] in answers[0]] != sorted(values & present):
            problems.append(f"the journal has {len(answers[0])} rows, not {len(values & present)}")
        if answers[1] != [(0,)]:
            problems.append(f"{answers[1]} rows of the journal have another row's body")
        by_index, by_scan = answers[2 : 2 + len(BODY_SIZES)], answers[2 + len(BODY_SIZES) :]
        if by_index != by_scan:
            problems.append(f"the journal's index finds {by_index}, a scan {by_scan}")
        for follower in self._group.followers():
            copied = read_journal(follower)
            if copied != answers:
                problems.append(f"{follower.name} has another journal: {copied[1:]}, not {answers[1:]}")
        with psycopg.connect(leader.info.dsn, autocommit=True) as connection:
            connection.execute("DELETE FROM journal")
        return problems

    def _check(self, history: list[Work], level: str) -> list[str]:
        self._group.await_applied()
        lists, balances = content = read_content(self._group.await_leader())
        problems = []
        for follower in self._group.followers():
            problems += self._compare_copy(content, follower)

        settled = {key: lists.get(key, ()) for key in self._settled}
        problems += compare((settled, {}), (self._settled, {}), "lists of earlier rounds have changed")
        final = {key: values for key, values in lists.items() if key not in self._settled}
        self._settled = lists

        problems += map(str, check(history, level, final))
        problems += self._check_journal({work.journal for work in history if work.journal}, final)
        problems += follow_transfers(history, final, self._balances)
        if balances != self._balances:
            problems.append(
                f"the accounts' sum is {sum(balances.values())}; "
                f"{len(dict(balances.items() - self._balances.items()))} accounts are wrong"
            )
            self._balances = balances
        return problems


def is_leading(member: Member) -> bool:
    health = member.health()
    return health.get("role") == "leader" and health["status"] == "ready"


def read_journal(member: Member) -> list[tuple]:
    """The values, and sums that must be the same by an index and by a scan."""
    with psycopg.connect(member.info.dsn, autocommit=True) as connection:
        answers = [connection.execute("SELECT value FROM journal ORDER BY value").fetchall()]
        wrong = "SELECT count(*) FROM journal WHERE body <> " + BODY.format(value="value", size="size")
        answers.append(connection.execute(wrong).fetchall())
        for setting in ("off", "on"):
            connection.execute(f"SET enable_seqscan = {setting}")
            for size in BODY_SIZES:
                sql = f"SELECT count(*), sum(id), sum(value) FROM journal WHERE size = {size}"
                answers.append(connection.execute(sql).fetchall())
    return answers


def read_content(member: Member) -> Content:
    with psycopg.connect(member.info.dsn, autocommit=True) as connection:
        lists = connection.execute("SELECT key, items FROM list").fetchall()
        balances = connection.execute("SELECT id, balance FROM account").fetchall()
    return {key: tuple(items) for key, items in lists}, dict(balances)


def follow_transfers(
    history: list[Work], final: dict[int, tuple[int, ...]], balances: dict[int, int]
) -> list[str]:
    """Moves in `balances` what committed transactions have moved; returns those that are there by half."""
    problems = []
    present = {value for values in final.values() for value in values}
    for work in history:
        appended = [o.value for o in work.operations if isinstance(o, Append)]
        missing = [value for value in appended if value not in present]
        if 0 < len(missing) < len(appended):
            problems.append(f"half of {work} is there")
        if work.transfer is not None and appended and not missing:
            source, target, amount = work.transfer
            balances[source] -= amount
            balances[target] += amount
    return problems


def compare(got: Content, wanted: Content, what: str) -> list[str]:
    problems = []
    for name, ours, theirs in zip(("list", "account"), got, wanted, strict=True):
        keys = sorted(key for key in ours.keys() | theirs.keys() if ours.get(key) != theirs.get(key))
        if keys:
            problems.append(f"{what}: {name} {keys[0]} and {len(keys) - 1} others")
    return problems


def report_pauses(pauses: dict[str, list[float]]) -> None:
    """Of each client the longest pause in each round, by what was struck and how."""
    width = max(map(len, ["longest pause, s", *pauses]))
    print(f"\n{'longest pause, s':<{width}} {'median':>7} {'99 %':>7} {'max':>7}")
    everything = [pause for some in pauses.values() for pause in some]
    for name, some in [*sorted(pauses.items()), ("all", everything)]:
        if some:
            rising = sorted(some)
            high = rising[min(len(rising) - 1, int(0.99 * len(rising)))]
            print(f"{name:<{width}} {statistics.median(rising):>7.2f} {high:>7.2f} {rising[-1]:>7.2f}")


def run(
    rounds: int, seed: int, *, with_network: bool = False, has_witness: bool = True
) -> tuple[int, int]:
    """Prints what happens; returns how many rounds passed and failed. A broken group ends the run."""
    print(f"seed {seed}", flush=True)
    passed = failed = 0
    network = Network(MEMBER_COUNT) if with_network else None
    hosts = network.hosts() if network is not None else None
    group = Group(hosts=hosts, has_witness=has_witness, options=["--group-log-size", LOG_SIZE])
    group.start()
    try:
        trial = Trial(group, network, random.Random(seed))
        is_broken = False
        while passed + failed < rounds and not is_broken:
            number = passed + failed + 1
            try:
                summary, problems = trial.run_round()
                if number == rounds:
                    problems += trial.check_after_restart()
            except (TimeoutError, RuntimeError, psycopg.Error) as error:
                is_broken = True
                summary, problems = "the group is broken", [str(error)]
            print(f"[{number}/{rounds}] {summary}, {len(problems)} problems", flush=True)
            for problem in problems[:20]:
                print(f"  {problem}")
            if problems:
                print(f"  logs: {group.keep_logs()}")
            passed, failed = passed + (not problems), failed + bool(problems)
        report_pauses(trial.pauses)
        copied = sum(
            member.log_path.read_text(errors="replace").count(COPIED)
            for member in group.members
        )
        print(f"\n{copied} copies of the data, for which the log was cut too early")
    finally:
        # Whoever has ended by itself is among the problems.
        with contextlib.suppress(RuntimeError):
            group.close()
    return passed, failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--seed", type=int, default=None)
    parser.add_argument("--network", action="store_true", help="also cut members off")
    parser.add_argument("--without-witness", action="store_true", help="all three hold the data")
    arguments = parser.parse_args()
    if arguments.network:
        enter_namespace()
    seed = random.SystemRandom().getrandbits(32) if arguments.seed is None else arguments.seed
    passed, failed = run(
        arguments.rounds,
        seed,
        with_network=arguments.network,
        has_witness=not arguments.without_witness,
    )
    if failed:
        options = f"{' --network' * arguments.network}{' --without-witness' * arguments.without_witness}"
        print(f"replay: test/group/failover.py --seed {seed} --rounds {arguments.rounds}{options}")
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
