"""Servers of the test's own that are a cluster: one runs SQL, the others hold tables for it."""

import contextlib
import secrets
import shutil
import tempfile
from pathlib import Path
from typing import Self

from harness.group import Host, Member, StorageMember
from harness.target import wait_until

REACHABLE_SECONDS_MAX = 60.0


def await_reachable(sql: Member, name: str) -> None:
    """Returns once the server for SQL says in its metrics that it reaches the data group."""
    metric = f'heliosdb_data_group_reachable{{group="{name}"}} 1'
    wait_until(lambda: metric in sql.fetch("/metrics").splitlines(), REACHABLE_SECONDS_MAX, name)


class Cluster:
    """Owns a folder in the temporary one, a server for SQL and one for each data group."""

    def __init__(
        self,
        names: tuple[str, ...] = ("g1", "g2"),
        *,
        options: list[str] | None = None,
        memory_limit: str = "256MB",
    ) -> None:
        self.home = Path(tempfile.mkdtemp(prefix="heliosdb-cluster-"))
        self._secret = self.home / "secret"
        self._secret.write_text(secrets.token_hex(16))
        self._secret.chmod(0o600)
        shared = ["--memory-limit", memory_limit]
        self.sql = Member("sql", self.home / "sql", Host(), [*shared, "--auth", "trust", *(options or [])], "")
        self.groups = {name: StorageMember(name, self.home / name, Host(), shared, "") for name in names}
        self.sql.group_options = ["--group-secret-file", str(self._secret)]
        for name, member in self.groups.items():
            self.sql.group_options += ["--data-group", f"{name}={member.address}"]
            member.group_options = self.storage_options(name)

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def members(self) -> list[Member]:
        return [self.sql, *self.groups.values()]

    @property
    def dsn(self) -> str:
        return self.sql.info.dsn

    def storage_options(self, name: str) -> list[str]:
        """What makes a server one of this data group, encryption included."""
        options = ["--roles", "storage", "--group", name, "--cluster", self.sql.address]
        return [*options, "--group-secret-file", str(self._secret)]

    def start(self) -> None:
        """Returns once statements reach all groups."""
        try:
            for member in self.members:
                member.launch()
            for member in self.members:
                member.await_ready()
            for name in self.groups:
                self.await_reachable(name)
        except BaseException:
            self.close()
            raise

    def await_reachable(self, name: str) -> None:
        await_reachable(self.sql, name)

    def stop(self) -> None:
        """Stops all servers as an operator would; their data stay."""
        with contextlib.ExitStack() as stack:
            for member in self.members:
                if member.is_alive():
                    member.resume()
                stack.callback(member.stop)

    def close(self) -> None:
        """Stops all servers and removes their data."""
        try:
            self.stop()
        finally:
            shutil.rmtree(self.home, ignore_errors=True)
