"""Hosts of the test's own: network namespaces on a bridge, which lose sight of each other on demand.

All of it lives in a namespace that the program enters first. So no rights are needed where Linux
gives user namespaces to everybody, the machine's own network stays as it is, and nothing is left
when the program has ended, however it did.
"""

import os
import subprocess
import sys
from collections import Counter

from harness.group import Host

_ENTERED = "HELIOSDB_TEST_NETWORK"
_SUBNET = "10.77.0"
# Belongs to nobody: what is sent there gets lost on the way, as on a broken line.
_NOWHERE = "02:00:00:00:00:99"


def enter_namespace() -> None:
    """Starts this program anew within a network of its own, unless it is there already."""
    if _ENTERED in os.environ:
        return
    os.environ[_ENTERED] = "1"
    command = ["unshare", "--user", "--map-root-user", "--net", "--mount", "--"]
    os.execvp(command[0], [*command, sys.executable, *sys.argv])


class Network:
    """Requires: enter_namespace() has returned."""

    def __init__(self, host_count: int) -> None:
        self._names = [f"host{number}" for number in range(1, host_count + 1)]
        self._cut_counts: Counter[tuple[int, int]] = Counter()
        # Where ip keeps the names of namespaces, and may not write otherwise.
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
        _ip("link set lo up")
        _ip("link add switch type bridge")
        _ip(f"addr add {_SUBNET}.254/24 dev switch")
        _ip("link set switch up")
        for index, name in enumerate(self._names):
            _ip(f"netns add {name}")
            _ip(f"link add {name} type veth peer name eth0 netns {name}")
            _ip(f"link set {name} master switch up")
            _ip(f"-n {name} addr add {self._address(index)}/24 dev eth0")
            _ip(f"-n {name} link set eth0 up")
            _ip(f"-n {name} link set lo up")

    def hosts(self) -> list[Host]:
        return [
            Host(self._address(index), ("ip", "netns", "exec", name))
            for index, name in enumerate(self._names)
        ]

    def unplug(self, index: int) -> None:
        """Nobody reaches the host, clients included."""
        _ip(f"link set {self._names[index]} down")

    def plug_in(self, index: int) -> None:
        _ip(f"link set {self._names[index]} up")

    def part(self, index: int, others: list[int]) -> None:
        """The host and the others no longer hear each other; clients reach them all."""
        for other in others:
            for here, there in ((index, other), (other, index)):
                self._cut_counts[here, there] += 1
                _ip(
                    f"-n {self._names[here]} neigh replace {self._address(there)} lladdr {_NOWHERE}"
                    " dev eth0 nud permanent"
                )

    def join(self, index: int, others: list[int]) -> None:
        """Undoes one call of `part`. Two hosts that another call has parted too stay apart."""
        for other in others:
            for here, there in ((index, other), (other, index)):
                self._cut_counts[here, there] -= 1
                if self._cut_counts[here, there] == 0:
                    _ip(f"-n {self._names[here]} neigh del {self._address(there)} dev eth0")

    @staticmethod
    def _address(index: int) -> str:
        return f"{_SUBNET}.{index + 1}"


def _ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)
