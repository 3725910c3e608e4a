"""Equal shares of the processors for servers on a machine with fewer processors than servers.

CPU sets need a processor for each server. Control groups of Linux can also give less than one: the
processes of a group get their part of each hundredth of a second.
"""

import contextlib
import os
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")
PERIOD_US = 10_000


def own_folder() -> Path:
    """Of the control group that this process is in: its servers stay within the limits of that."""
    path = ""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if "cpu" in controllers.split(","):
            return ROOT / controllers / path.lstrip("/")
    # Version 2 has one hierarchy, in the last line.
    return ROOT / path.lstrip("/")


class Share:
    """A control group for one server. OSError: the system gives us none."""

    def __init__(self, name: str) -> None:
        self._folder = own_folder() / f"heliosdb-bench-{os.getpid()}-{name}"
        self._folder.mkdir()
        try:
            self.set(None)
        except OSError:
            self._folder.rmdir()
            raise

    @property
    def prefix(self) -> tuple[str, ...]:
        """A command that enters the group and replaces itself by the command that follows."""
        return ("sh", "-c", 'echo $$ >"$0" && exec "$@"', str(self._folder / "cgroup.procs"))

    def set(self, processors: float | None) -> None:
        """None: as many as there are."""
        quota = None if processors is None else int(processors * PERIOD_US)
        if (self._folder / "cpu.cfs_quota_us").exists():
            (self._folder / "cpu.cfs_period_us").write_text(str(PERIOD_US))
            (self._folder / "cpu.cfs_quota_us").write_text(str(quota or -1))
            return
        # Without O_CREAT, since a group without this controller has no such file.
        with (self._folder / "cpu.max").open("r+") as file:
            file.write(f"{quota or 'max'} {PERIOD_US}")

    def remove(self) -> None:
        """Once its server has ended."""
        with contextlib.suppress(OSError):
            self._folder.rmdir()
