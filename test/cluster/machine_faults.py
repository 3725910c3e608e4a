"""sql_faults.py on machines, while copies move.

Group 0 has three servers, two more run SQL, and four machines hold four groups. In each round one
machine is drained, or the drained one is added again. Then a server is killed, paused or stopped while the
copies are on their way: mostly a machine, and now and then with the loss of its disk. One server for SQL reads
at followers.

    machine_faults.py --rounds 100
"""

import argparse
import random
import shutil
import sys
import time

from cluster.sql_faults import SqlTrial
from cluster.sql_servers import await_serving
from harness.group import Member
from harness.machines import MachineCluster, Shape
from psycopg.conninfo import make_conninfo

from cluster import faults

SHAPE = Shape(machine_count=4, group_count=4, metadata_count=3, sql_count=2)
# So long the moves have run when the strike comes.
MOVING_SECONDS = (0.0, 2.0)
# A move is given up when its target is silent for 10 s.
LONG_SECONDS = 12.0


class Machines(MachineCluster):
    """With what a trial asks of `SqlServers`."""

    def dsn_from(self, number: int) -> str:
        start = number % len(self.sql_servers)
        servers = self.sql_servers[start:] + self.sql_servers[:start]
        return make_conninfo(self.dsn, port=",".join(str(server.info.port) for server in servers))

    def await_whole(self) -> None:
        for member in self.members:
            member.await_ready()
        super().await_whole()
        for server in self.sql_servers:
            await_serving(server)


class MachineTrial(SqlTrial):
    def __init__(self, cluster: Machines, rng: random.Random) -> None:
        super().__init__(cluster, rng)
        self._cluster = cluster
        self._drained: Member | None = None

    def _strike(self) -> tuple[str, str]:
        rng, cluster = self._random, self._cluster
        if self._drained is None:
            command, self._drained = "drain", rng.choice(cluster.machines)
            changed = self._drained
        else:
            command, changed, self._drained = "add", self._drained, None
        cluster.change(command, changed.address, "--no-wait")
        time.sleep(rng.uniform(*MOVING_SECONDS))
        victims = rng.choice([cluster.machines] * 3 + [cluster.first, cluster.sql_servers])
        member = rng.choice(victims)
        weapons = self._weapons(member)
        if victims is cluster.machines:
            weapons.append(("empty", lambda: _lose_disk(member), member.launch))
        name, strike, heal = rng.choice(weapons)
        strike()
        time.sleep(LONG_SECONDS if rng.random() < 0.1 else rng.uniform(*faults.STRUCK_SECONDS))
        heal()
        return f"{name} {member.name.partition('-')[0]}", f"{command} {changed.name}, {name} {member.name}"


def _lose_disk(machine: Member) -> None:
    machine.kill()
    shutil.rmtree(machine.data_dir)


def run(rounds: int, seed: int) -> tuple[int, int]:
    """As faults.run."""
    print(f"seed {seed}", flush=True)
    cluster = Machines(SHAPE)
    cluster.sql_servers[1].options += ["--read-from", "follower"]
    return faults.run_rounds(cluster, lambda: MachineTrial(cluster, random.Random(seed)), rounds)


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().getrandbits(32))
    arguments = parser.parse_args()
    passed, failed = run(arguments.rounds, arguments.seed)
    if failed:
        print(f"replay: test/cluster/machine_faults.py --seed {arguments.seed} --rounds {arguments.rounds}")
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
