"""`heliosdb import`, as a user runs it."""

import os
import queue
import re
import subprocess
import threading
from collections.abc import Sequence
from typing import Self

from harness.paths import HELIOSDB
from harness.target import ConnInfo

WAIT_SECONDS_MAX = 120.0


def import_command(source: ConnInfo, target: ConnInfo, options: Sequence[str]) -> list[str]:
    """It does not outlive a test that died."""
    addresses = [f"postgresql://{source.url}", "-d", f"postgresql://{target.url}"]
    return ["setpriv", "--pdeathsig", "KILL", str(HELIOSDB), "import", *addresses, *options]


def clean_environment() -> dict[str, str]:
    """Without TLS, because a run opens dozens of connections."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
    return kept | {"PGSSLMODE": "disable"}


class Import:
    """One run of the command, with all that it has printed."""

    def __init__(
        self, source: ConnInfo, target: ConnInfo, *options: str, wait_seconds: float = WAIT_SECONDS_MAX
    ) -> None:
        self.output = ""
        self.process = subprocess.Popen(
            import_command(source, target, options), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, env=clean_environment(),
        )
        self._wait_seconds = wait_seconds
        self._secrets = [info.password for info in (source, target) if info.password]
        self._lines: queue.Queue[str] = queue.Queue()
        threading.Thread(target=self._read, daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def await_line(self, start: str) -> str:
        while line := self._next_line():
            if line.startswith(start):
                return line
        raise AssertionError(f"the import has ended without {start!r}:\n{self.output}")

    def await_end(self, exit_code: int = 0) -> str:
        while self._next_line():
            pass
        assert self.process.wait() == exit_code, self.output
        assert not any(secret in self.output for secret in self._secrets), self.output
        return self.output

    @property
    def pause_ms(self) -> int:
        found = re.search(r"Switched after a pause of (\d+) ms", self.output)
        assert found is not None, self.output
        return int(found[1])

    def _read(self) -> None:
        assert self.process.stdout is not None
        with self.process.stdout as lines:
            for line in lines:
                self._lines.put(line)
        self._lines.put("")

    def _next_line(self) -> str:
        try:
            line = self._lines.get(timeout=self._wait_seconds)
        except queue.Empty:
            raise TimeoutError(f"the import is silent after:\n{self.output}") from None
        self.output += line
        return line


def run_import(source: ConnInfo, target: ConnInfo, *options: str, exit_code: int = 0) -> str:
    with Import(source, target, *options) as run:
        return run.await_end(exit_code)
