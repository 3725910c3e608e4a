"""A cluster whose nodes are all started alike, with --join."""

import contextlib
import subprocess
from pathlib import Path

import psycopg

from harness.group import Host, Member
from harness.paths import HELIOSDB

FOUNDER_COUNT = 3


class Nodes:
    def __init__(self, home: Path, *options: str, group_count: int = 3) -> None:
        self._home = home
        self._options = ["--data-group-count", str(group_count), *options]
        self.members: list[Member] = []
        for _ in range(FOUNDER_COUNT):
            self.add()

    @property
    def founders(self) -> list[Member]:
        return self.members[:FOUNDER_COUNT]

    @property
    def addresses(self) -> str:
        return ",".join(member.address for member in self.founders)

    def add(self, *options: str) -> Member:
        """It does not run yet."""
        name = f"node{len(self.members) + 1}"
        own = ["--memory-limit", "1GB", "--auth", "trust", *options]
        self.members.append(Member(name, self._home / name, Host(), own, ""))
        return self.members[-1]

    def start(self) -> None:
        """Starts all that do not run, and returns once nothing moves."""
        for member in self.members:
            member.group_options = ["--join", self.addresses, *self._options]
            if not member.is_alive():
                member.launch()
        for member in self.members:
            member.await_ready()
        self.command("wait")

    def command(self, *arguments: str) -> None:
        """Runs `heliosdb cluster`, and waits for the work."""
        command = [str(HELIOSDB), "cluster", *arguments, "--timeout", "120s", "--cluster", self.addresses]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr

    def restart_founders(self) -> None:
        """One after the other, so that each group changes its leader if they have all its replicas."""
        for member in self.founders:
            member.stop()
            self.start()

    def metadata_leader(self) -> Member:
        return next(member for member in self.founders if member.metrics().get("heliosdb_cluster_groups"))

    def close(self) -> None:
        with contextlib.ExitStack() as stack:
            for member in self.members:
                stack.callback(member.kill)


def connect(member: Member, **login: str) -> psycopg.Connection:
    return psycopg.connect(psycopg.conninfo.make_conninfo(member.info.dsn, **login), autocommit=True)


def value(session: psycopg.Connection, query: str) -> object:
    [(only,)] = session.execute(query.encode()).fetchall()
    return only
