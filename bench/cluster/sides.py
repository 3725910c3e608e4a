"""What is compared: one embedded server, and one that runs SQL with one, two or three data groups."""

import contextlib
import dataclasses
import os
from collections.abc import Iterator

from harness.cluster import Cluster
from harness.group import Member
from harness.helios import HeliosServer
from harness.process_time import cpu_seconds
from harness.target import ConnInfo
from shares import Share

GROUP_COUNTS = (1, 2, 3)
MEMORY_LIMIT = "2GB"
# Three data groups leave half of the processors to the server for SQL and its clients.
SHARE_DEFAULT = (os.cpu_count() or 1) / 6


@dataclasses.dataclass(frozen=True)
class Side:
    """Servers that run, and that have the same tables as the other sides."""

    group_count: int  # 0: one embedded server.
    sql: Member | HeliosServer
    data: tuple[Member, ...]
    shares: tuple[Share, ...]
    share: float

    @property
    def name(self) -> str:
        return name_of(self.group_count)

    @property
    def info(self) -> ConnInfo:
        return self.sql.info

    def cpu_seconds(self) -> tuple[float, float]:
        """Processor time so far: of the server for SQL, and of all data groups."""
        return cpu_seconds(self.sql.pid), sum(cpu_seconds(member.pid) for member in self.data)

    @contextlib.contextmanager
    def limited(self) -> Iterator[None]:
        """Each data group gets its share alone while this lasts. Loads before it have all processors."""
        for share in self.shares:
            share.set(self.share or None)
        try:
            yield
        finally:
            for share in self.shares:
                share.set(None)


def name_of(group_count: int) -> str:
    return {0: "embedded", 1: "1 group"}.get(group_count, f"{group_count} groups")


@contextlib.contextmanager
def running(group_count: int, share: float) -> Iterator[Side]:
    """New servers with no data. `share`: processors for each data group; 0: no limit."""
    if group_count == 0:
        server = HeliosServer(options=["--memory-limit", MEMORY_LIMIT])
        try:
            server.start()
            yield Side(0, server, (), (), share)
        finally:
            server.close()
        return
    cluster = Cluster(tuple(f"g{number}" for number in range(1, group_count + 1)), memory_limit=MEMORY_LIMIT)
    shares: list[Share] = []
    try:
        if share:
            for member in cluster.groups.values():
                shares.append(Share(member.name))
                member.host = dataclasses.replace(member.host, prefix=shares[-1].prefix)
        with cluster:
            try:
                yield Side(group_count, cluster.sql, tuple(cluster.groups.values()), tuple(shares), share)
            except Exception:
                for member in (cluster.sql, *cluster.groups.values()):
                    print(f"The log of {member.name} ends with:\n{member.log_tail()}", flush=True)
                raise
    finally:
        for one in shares:
            one.remove()


def explain_share(wanted: float) -> tuple[float, str]:
    """The share that data groups can get here, and a sentence that says so."""
    count = os.cpu_count() or 1
    if not wanted:
        return 0.0, f"All servers and clients share {count} processors as the kernel likes."
    try:
        Share("probe").remove()
    except OSError as error:
        return 0.0, (
            f"All servers and clients share {count} processors as the kernel likes:"
            f" there are no control groups for equal shares ({error})."
        )
    return wanted, (
        f"Each data group gets {wanted:.2f} of {count} processors, also when it is alone."
        " The server for SQL and its clients may use all that is left."
    )
