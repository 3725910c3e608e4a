"""psql, pg_dump and their kind, against any server."""

import os
import subprocess
from collections.abc import Callable

from harness.paths import POSTGRES_BIN
from harness.target import ConnInfo


def run_program(info: ConnInfo, program: str, *arguments: str, script: str | None = None) -> str:
    done = subprocess.run(
        [str(POSTGRES_BIN / program), *arguments], env=os.environ | info.environment, input=script,
        capture_output=True, text=True, timeout=250, check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def run_script(info: ConnInfo, script: str) -> None:
    run_program(info, "psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", script=script)


def dump_lines(info: ConnInfo, *options: str, change_row: Callable[[str], str] = str) -> list[str]:
    """The lines of a dump, with the rows of each table in order: PostgreSQL writes them as they lie."""
    lines: list[str] = []
    rows: list[str] | None = None
    for line in run_program(info, "pg_dump", *options).splitlines():
        if rows is None:
            # These name the versions of programs, and random keys.
            if not line.startswith(("-- Dumped", "\\restrict", "\\unrestrict")):
                lines.append(line)
            if line.startswith("COPY "):
                rows = []
        elif line == "\\.":
            lines += [*sorted(rows), line]
            rows = None
        else:
            rows.append(change_row(line))
    return lines
