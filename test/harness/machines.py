"""A cluster of the test's own whose data groups lie on machines."""

import contextlib
import dataclasses
import secrets
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Self

import psycopg
from psycopg.conninfo import make_conninfo

from harness.group import ComputeMember, Host, Member, StorageMember
from harness.paths import HELIOSDB
from harness.target import wait_until

SETTLE_SECONDS_MAX = 120


@dataclasses.dataclass(frozen=True)
class Shape:
    """What a cluster begins with."""

    machine_count: int = 3
    group_count: int = 4
    copy_count: int = 2
    # Without any, one server is group 0 and runs SQL.
    metadata_count: int = 0
    sql_count: int = 0
    memory_limit: str = "256MB"
    # Further options of group 0.
    options: tuple[str, ...] = ()


class MachineCluster:
    """Owns a folder in the temporary one, group 0, servers for SQL and machines."""

    def __init__(self, shape: Shape) -> None:
        self.shape = shape
        self.home = Path(tempfile.mkdtemp(prefix="heliosdb-machines-"))
        secret = self.home / "secret"
        secret.write_text(secrets.token_hex(16))
        secret.chmod(0o600)
        self._secret = ["--group-secret-file", str(secret)]
        self.first = self._make_first_group()
        self.sql_servers = [] if shape.metadata_count else [*self.first]
        self.machines: list[Member] = []
        self._all = [*self.first]
        for _ in range(shape.sql_count):
            self.make_sql_server()
        for _ in range(shape.machine_count):
            self.make_machine()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def members(self) -> list[Member]:
        return [*self._all]

    @property
    def sql(self) -> Member:
        return self.sql_servers[0]

    @property
    def dsn(self) -> str:
        """Of all servers that run SQL."""
        ports = ",".join(str(server.info.port) for server in self.sql_servers)
        return make_conninfo(self.sql.info.dsn, host=",".join(["127.0.0.1"] * len(self.sql_servers)), port=ports)

    @property
    def joining_options(self) -> list[str]:
        return ["--cluster", ",".join(member.address for member in self.first), *self._secret]

    def make_machine(self, *options: str) -> Member:
        """It does not run yet."""
        self.machines.append(self._make(StorageMember, "machine", ["--roles", "storage", *options]))
        return self.machines[-1]

    def make_sql_server(self) -> Member:
        """It does not run yet."""
        self.sql_servers.append(self._make(ComputeMember, "sql", ["--roles", "compute", "--auth", "trust"]))
        return self.sql_servers[-1]

    def start(self) -> None:
        """Returns once all groups are whole."""
        try:
            members = [*self.first, *self.machines, *(one for one in self.sql_servers if one not in self.first)]
            for member in members:
                member.launch()
            for member in members:
                member.await_ready()
            self.await_whole()
        except BaseException:
            self.close()
            raise

    def command(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Runs `heliosdb cluster`."""
        return subprocess.run(
            [str(HELIOSDB), "cluster", *arguments, *self.joining_options], capture_output=True, text=True, check=False
        )

    def change(self, *arguments: str) -> str:
        """Runs a command that waits, and returns its table."""
        done = self.command(*arguments, "--timeout", f"{SETTLE_SECONDS_MAX}s")
        if done.returncode != 0:
            raise TimeoutError(f"{done.stderr}{self.command('list', '--copies').stdout}logs: {self.keep_logs()}")
        return done.stdout

    def await_whole(self) -> None:
        """Returns once nothing moves, and each server for SQL knows all groups."""
        self.change("wait")
        for server in self.sql_servers:
            wait_until(lambda server=server: self._knows_groups(server), SETTLE_SECONDS_MAX, server.name)

    def stop(self) -> None:
        """Stops all servers as an operator would; their data stay."""
        with contextlib.ExitStack() as stack:
            # The last one first. Each of them ends, also after another one that did not go in good order.
            for member in self._all:
                if member.is_alive():
                    member.resume()
                stack.callback(member.stop)

    def close(self) -> None:
        try:
            self.stop()
        finally:
            shutil.rmtree(self.home, ignore_errors=True)

    def keep_logs(self) -> Path:
        """Copies the servers' logs to a folder that stays."""
        folder = Path(tempfile.mkdtemp(prefix="heliosdb-logs-"))
        for member in self._all:
            with contextlib.suppress(FileNotFoundError):
                shutil.copy(member.log_path, folder / f"{member.name}.log")
        return folder

    def _knows_groups(self, server: Member) -> bool:
        with contextlib.suppress(psycopg.OperationalError), psycopg.connect(server.info.dsn) as connection:
            names = connection.execute("SELECT spcname FROM pg_tablespace WHERE spcname LIKE 'g%'").fetchall()
            return len(names) >= self.shape.group_count
        return False

    def _make(self, kind: type[Member], title: str, options: list[str]) -> Member:
        name = f"{title}-{sum(member.name.startswith(title) for member in self._all) + 1}"
        member = kind(name, self.home / name, Host(), ["--memory-limit", self.shape.memory_limit, *options], "")
        member.group_options = self.joining_options
        self._all.append(member)
        return member

    def _make_first_group(self) -> list[Member]:
        shape = self.shape
        options = ["--memory-limit", shape.memory_limit, *self._secret, *shape.options]
        options += ["--data-group-count", str(shape.group_count), "--copies", str(shape.copy_count)]
        if shape.metadata_count == 0:
            return [Member("first", self.home / "first", Host(), [*options, "--auth", "trust"], "")]
        names = [f"metadata-{number + 1}" for number in range(shape.metadata_count)]
        members: list[Member] = [
            StorageMember(name, self.home / name, Host(), [*options, "--roles", "metadata"], "") for name in names
        ]
        for member in members if len(members) > 1 else []:
            member.group_options = ["--group-members", ",".join(other.address for other in members)]
        return members
