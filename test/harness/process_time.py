"""Processor time of a server, which other work on the machine disturbs less than its speed."""

import contextlib
import ctypes
import os
import time
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
_LIBC = ctypes.CDLL(None)


def cpu_seconds(pid: int) -> float:
    """User and system time of a process, its children, and the children that have ended."""
    return _own_seconds(pid) + _seconds_of_ended_children(pid) + sum(map(_own_seconds, _children(pid)))


def _own_seconds(pid: int) -> float:
    """By the process's clock: the ticks in /proc are too coarse for a query."""
    clock = ctypes.c_int()
    with contextlib.suppress(OSError):
        if _LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) == 0:
            return time.clock_gettime(clock.value)
    return 0.0  # Ended meanwhile: its parent counts it.


def _seconds_of_ended_children(pid: int) -> float:
    # The name, in brackets, may hold anything; cutime is the 16th field.
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[13]) + int(fields[14])) / TICKS_PER_SECOND


def _children(pid: int) -> list[int]:
    """Those of the main thread: no server here starts processes from another one."""
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
