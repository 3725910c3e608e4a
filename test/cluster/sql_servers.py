"""A cluster of the test's own with several servers that only run SQL."""

import contextlib
from collections.abc import Callable

import psycopg
from cluster.servers import MEMORY_LIMIT, Alone, Servers
from harness.group import WHOLE_SECONDS_MAX, ComputeMember, Group, Host, Member, StorageMember
from harness.target import wait_until


class SqlServers(Servers):
    """Group 0, the data groups g1, g2, …, and `computes`.

    `counts` as of `Servers`. Group 0 has the role metadata, unless `first_runs_sql`.
    """

    def __init__(self, counts: list[int], compute_count: int = 2, *, first_runs_sql: bool = False) -> None:
        self._first_runs_sql = first_runs_sql
        super().__init__(counts)
        options = ["--roles", "compute", "--cluster", ",".join(copy.address for copy in self.groups[0].copies)]
        options += ["--group-secret-file", str(self.home / "secret"), "--memory-limit", MEMORY_LIMIT]
        self.computes = [
            ComputeMember(name, self.home / name, Host(), [*options, "--auth", "trust"], "")
            for name in (f"sql-{number + 1}" for number in range(compute_count))
        ]

    @property
    def members(self) -> list[Member]:
        return [*super().members, *self.computes]

    @property
    def sql(self) -> Member:
        return self.computes[0]

    @property
    def dsn(self) -> str:
        """Of all of `computes`, the first one first."""
        return self.dsn_from(0)

    def dsn_from(self, number: int) -> str:
        """The same for clients that try them in turn from one on."""
        start = number % len(self.computes)
        infos = [compute.info for compute in self.computes[start:] + self.computes[:start]]
        hosts, ports = ",".join(info.host for info in infos), ",".join(str(info.port) for info in infos)
        return f"host={hosts} port={ports} user={infos[0].user} dbname={infos[0].database}"

    def start(self) -> None:
        # Before group 0, for which they wait.
        for compute in self.computes:
            compute.launch()
        super().start()

    def await_whole(self) -> None:
        super().await_whole()
        for compute in self.computes:
            compute.await_ready()
            await_serving(compute)

    def _end(self, end: Callable[[Alone | Group], None]) -> None:
        with contextlib.ExitStack() as stack:
            stack.callback(super()._end, end)
            for compute in self.computes:
                if compute.is_alive():
                    compute.resume()
                stack.callback(compute.stop)

    def _make_group(self, number: int, hosts: list[Host], options: list[str]) -> Alone | Group:
        if number > 0 or self._first_runs_sql:
            return super()._make_group(number, hosts, options)
        role = ["--roles", "metadata"]
        if len(hosts) > 1:
            return Group(
                hosts=hosts, memory_limit=MEMORY_LIMIT, has_witness=False, options=options, storage_options=role
            )
        options = ["--memory-limit", MEMORY_LIMIT, *options, *role]
        return Alone(StorageMember("server", self.home / "g0", hosts[0], options, ""))


def await_serving(compute: Member) -> None:
    """Returns once the server has run a statement: its health may not know yet that its lease has ended."""

    def serves() -> bool:
        try:
            with psycopg.connect(compute.info.dsn, connect_timeout=2) as connection:
                connection.execute("SELECT 1")
        except psycopg.OperationalError:
            return False
        return True

    wait_until(serves, WHOLE_SECONDS_MAX, f"{compute.name}, see {compute.log_path}")
