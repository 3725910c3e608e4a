"""Two servers with the role compute, and the cluster behind them, for runners that know one server.

`HELIOSDB_COMPUTE=2` in the environment has them use these, with so many data groups. Their connections go to
both servers in turn, so the sessions of a test meet over the cluster.
"""

import contextlib
import dataclasses
import itertools
import shutil
import tempfile
from pathlib import Path

from harness.group import ComputeMember, Host, Member, StorageMember
from harness.target import ConnInfo
from harness.wire import Connection

MEMORY_LIMIT = "1GB"

_turns = itertools.count()


@dataclasses.dataclass(frozen=True)
class TwoPorts(ConnInfo):
    """Every other connection of a process goes to the second port."""

    second_port: int = 0

    def connect(self, **parameters: str) -> Connection:
        port = (self.port, self.second_port)[next(_turns) % 2]
        return Connection.open(self.host, port, self.user, self.database, self.password, parameters)


class ComputeServer:
    """Owns a folder in the temporary one, and servers for metadata, for each data group and for SQL."""

    name = "helios"

    def __init__(self, group_count: int, options: list[str]) -> None:
        self._home = Path(tempfile.mkdtemp(prefix="heliosdb-cluster-"))
        first = self._make(StorageMember, "metadata", ["--roles", "metadata"])
        self._members = [first]
        for name in (f"g{number + 1}" for number in range(group_count)):
            group = self._make(StorageMember, name, ["--roles", "storage", "--group", name, "--cluster", first.address])
            first.options += ["--data-group", f"{name}={group.address}"]
            self._members.append(group)
        options = ["--roles", "compute", "--cluster", first.address, "--auth", "trust", *options]
        self._sql, other = (self._make(ComputeMember, name, options) for name in ("sql-1", "sql-2"))
        self._members += [self._sql, other]
        self.info: ConnInfo = TwoPorts(**dataclasses.asdict(self._sql.info), second_port=other.info.port)

    @property
    def pid(self) -> int:
        return self._sql.pid

    def start(self) -> None:
        for member in self._members:
            member.launch()
        for member in self._members:
            member.await_ready()

    def restart(self) -> None:
        self.start()

    def stop(self) -> None:
        with contextlib.ExitStack() as stack:
            for member in self._members:
                stack.callback(member.stop)

    def kill(self) -> None:
        for member in self._members:
            member.kill()

    def close(self) -> None:
        try:
            self.stop()
        finally:
            shutil.rmtree(self._home, ignore_errors=True)

    def _make(self, kind: type[Member], name: str, options: list[str]) -> Member:
        return kind(name, self._home / name, Host(), ["--memory-limit", MEMORY_LIMIT, *options], "")
