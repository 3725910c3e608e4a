"""A bound on the memory of processes together with their page cache. It needs the right to make control groups."""

import contextlib
import os
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


def own_folder() -> Path:
    """Of the control group that this process is in: the capped ones stay within its limits too."""
    path = ""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers == "memory":
            return ROOT / controllers / path.lstrip("/")
    return ROOT / path.lstrip("/")


@contextlib.contextmanager
def memory_cap(mebibytes: int) -> Iterator[Callable[[Callable[[], object]], None]]:
    """Gives a function that calls its argument so that the processes which that starts are under the cap."""
    outer = own_folder()
    folder = outer / f"heliosdb-bench-{os.getpid()}"

    def start_inside(start: Callable[[], object]) -> None:
        (folder / "cgroup.procs").write_text(str(os.getpid()))
        try:
            start()
        finally:
            (outer / "cgroup.procs").write_text(str(os.getpid()))

    folder.mkdir()
    try:
        limit = folder / "memory.limit_in_bytes"
        (limit if limit.exists() else folder / "memory.max").write_text(str(mebibytes << 20))
        yield start_inside
    finally:
        folder.rmdir()


def evict(folder: Path) -> int:
    """Takes the folder's files out of the page cache. Returns their bytes."""
    files = [path for path in folder.rglob("*") if path.is_file()]
    for path in files:
        with path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    return sum(path.stat().st_size for path in files)
