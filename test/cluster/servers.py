"""A cluster of the test's own in which each group has one server, or three with copies."""

import contextlib
import secrets
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Self

from harness.cluster import await_reachable
from harness.group import MEMBER_COUNT, Group, Host, Member, StorageMember
from harness.network import Network

MEMORY_LIMIT = "256MB"


class Alone:
    """A group of one server, with what this test asks of a `Group`."""

    def __init__(self, member: Member) -> None:
        self.members = self.copies = [member]
        self.witness: Member | None = None

    def start(self) -> None:
        self.members[0].start()

    def stop(self) -> None:
        self.members[0].stop()

    def close(self) -> None:
        self.stop()

    def await_leader(self) -> Member:
        """The server; it need not run."""
        return self.members[0]

    def await_whole(self) -> None:
        self.members[0].await_ready()


class Servers:
    """Group 0, which runs SQL, and the data groups g1, g2, …

    `counts` has the number of servers of each group, 1 or 3. With a network, each server has a host.
    """

    def __init__(self, counts: list[int], network: Network | None = None) -> None:
        self.home = Path(tempfile.mkdtemp(prefix="heliosdb-cluster-"))
        self.hosts = network.hosts() if network is not None else [Host()] * sum(counts)
        hosts = iter(self.hosts)
        secret = self._write_secret("secret")
        self.groups: list[Alone | Group] = [
            self._make_group(number, [next(hosts) for _ in range(count)], ["--group-secret-file", str(secret)])
            for number, count in enumerate(counts)
        ]
        first, *others = self.groups
        for number, group in enumerate(others, start=1):
            for member in first.members:
                addresses = ",".join(copy.address for copy in group.copies)
                member.group_options += ["--data-group", f"g{number}={addresses}"]
            for member in group.members:
                member.group_options += ["--cluster", ",".join(copy.address for copy in first.copies)]

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def members(self) -> list[Member]:
        return [member for group in self.groups for member in group.members]

    @property
    def sql(self) -> Member:
        """The server that runs SQL now."""
        return self.groups[0].await_leader()

    @property
    def dsn(self) -> str:
        """Of all servers that may run SQL."""
        first = self.groups[0]
        return first.dsn() if isinstance(first, Group) else first.members[0].info.dsn

    def start(self) -> None:
        """Returns once statements reach all groups."""
        try:
            for group in self.groups:
                group.start()
            self.await_whole()
        except BaseException:
            self.close()
            raise

    def await_whole(self) -> None:
        """Returns once all servers serve, all copies have caught up, and statements reach all groups."""
        for group in self.groups:
            group.await_whole()
        for number in range(1, len(self.groups)):
            await_reachable(self.groups[0].await_leader(), f"g{number}")

    def stop(self) -> None:
        """Stops all servers as an operator would; their data stay."""
        self._end(lambda group: group.stop())

    def close(self) -> None:
        """Stops all servers and removes their data."""
        try:
            self._end(lambda group: group.close())
        finally:
            shutil.rmtree(self.home, ignore_errors=True)

    def keep_logs(self) -> Path:
        """Copies the servers' logs to a folder that stays."""
        folder = Path(tempfile.mkdtemp(prefix="heliosdb-logs-"))
        numbers = {member: number for number, group in enumerate(self.groups) for member in group.members}
        for member in self.members:
            group = f"g{numbers[member]}-" if member in numbers else ""
            shutil.copy(member.log_path, folder / f"{group}{member.name}.log")
        return folder

    def _end(self, end: Callable[[Alone | Group], None]) -> None:
        for member in self.members:
            if member.is_alive():
                member.resume()
        with contextlib.ExitStack() as stack:
            # The last one first. Each of them ends, also after another one that did not go in good order.
            for group in self.groups:
                stack.callback(end, group)

    def _make_group(self, number: int, hosts: list[Host], options: list[str]) -> Alone | Group:
        storage = ["--roles", "storage", "--group", f"g{number}"] if number > 0 else []
        if len(hosts) == MEMBER_COUNT:
            return Group(hosts=hosts, memory_limit=MEMORY_LIMIT, options=options, storage_options=storage)
        [host] = hosts
        options = ["--memory-limit", MEMORY_LIMIT, *options, *storage]
        password = ""
        if number == 0 and host.address == "127.0.0.1":
            options += ["--auth", "trust"]
        elif number == 0:
            file = self._write_secret("password")
            password = file.read_text().strip()
            options += ["--auth", "scram", "--superuser-password-file", str(file)]
        kind = StorageMember if number > 0 else Member
        member = kind("server", self.home / f"g{number}", host, options, password)
        member.group_options = ["--group-self", member.address]
        return Alone(member)

    def _write_secret(self, name: str) -> Path:
        path = self.home / name
        path.write_text(secrets.token_hex(16) + "\n")
        path.chmod(0o600)
        return path
