"""A MariaDB of the test's own: the reference that MySQL's dialect is compared with."""

import os
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from harness.ports import free_port
from harness.target import ConnInfo, wait_until

MARIADBD = Path(os.environ.get("MARIADBD", "/usr/sbin/mariadbd"))
USER = "helios"
DATABASE = "helios"
START_SECONDS_MAX = 120.0

# MySQL 8's default.
SQL_MODE = (
    "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,"
    "ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION"
)
# The closest to MySQL 8's utf8mb4_0900_ai_ci: the same algorithm, and no padding.
COLLATION = "utf8mb4_uca1400_nopad_ai_ci"

BASE_OPTIONS = (
    "--bind-address=127.0.0.1",
    "--skip-name-resolve",
    "--character-set-server=utf8mb4",
    "--default-time-zone=+00:00",
    "--max-connections=300",
    "--max-allowed-packet=64M",
    "--innodb-buffer-pool-dump-at-shutdown=0",
)
# Speed for tests that never crash the server.
VOLATILE_OPTIONS = (
    "--innodb-flush-log-at-trx-commit=0",
    "--innodb-flush-method=nosync",
    "--innodb-doublewrite=0",
    "--innodb-file-per-table=0",
    "--innodb-log-file-size=16M",
    "--innodb-stats-persistent=0",
    "--debug-no-sync",
)
# Runs at each start. The user has no password and all rights, as HeliosDB's has under `trust`.
FIRST_STATEMENTS = f"""\
CREATE DATABASE IF NOT EXISTS {DATABASE};
CREATE USER IF NOT EXISTS '{USER}'@'%';
GRANT ALL ON *.* TO '{USER}'@'%' WITH GRANT OPTION;
"""


class MariaDbServer:
    """Owns a data directory in the temporary folder and a server on a free port.

    `durable`: each commit is synced, as MariaDB does by default.
    `options`: further options of mariadbd, which win over those here.
    """

    name = "mariadb"
    own_options: tuple[str, ...] = ()
    volatile_options: tuple[str, ...] = VOLATILE_OPTIONS

    def __init__(self, *, durable: bool = False, options: Sequence[str] = ()) -> None:
        if not self._program().exists():
            raise FileNotFoundError(f"{self._program()} is missing; run scripts/bootstrap test")
        self._options = [*BASE_OPTIONS, *self.own_options, *(() if durable else self.volatile_options), *options]
        self._process: subprocess.Popen[bytes] | None = None
        self._home = Path(tempfile.mkdtemp(prefix="heliosdb-mariadb-"))
        self.mysql_port = free_port()
        self.info = ConnInfo("127.0.0.1", self.mysql_port, USER, "", DATABASE)
        (self._home / "first.sql").write_text(FIRST_STATEMENTS)
        self._initialise()

    @property
    def data_dir(self) -> Path:
        return self._home / "data"

    @property
    def log_path(self) -> Path:
        return self._home / "log"

    @property
    def pid(self) -> int:
        assert self._process is not None
        return self._process.pid

    def start(self) -> None:
        command = [
            *(str(self._program()), "--no-defaults", f"--datadir={self.data_dir}"),
            *(f"--port={self.mysql_port}", f"--socket={self._home / 'socket'}"),
            *(f"--pid-file={self._home / 'pid'}", f"--tmpdir={self._home}"),
            *(f"--init-file={self._home / 'first.sql'}", *as_root(), *self._options),
        ]
        with self.log_path.open("ab") as log:
            # No server outlives a test that died.
            self._process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *command],
                stdout=log,
                stderr=log,
                cwd=self._home,
                start_new_session=True,
            )
        wait_until(self._is_ready, START_SECONDS_MAX, f"{self.name}, see {self.log_path}")

    def stop(self) -> None:
        self._end(signal.SIGTERM)

    def kill(self) -> None:
        self._end(signal.SIGKILL)

    def restart(self) -> None:
        self.start()

    def close(self) -> None:
        self.kill()
        shutil.rmtree(self._home, ignore_errors=True)

    def _program(self) -> Path:
        return MARIADBD

    def _initialise(self) -> None:
        subprocess.run(
            [
                *("mariadb-install-db", "--no-defaults", f"--datadir={self.data_dir}"),
                *("--skip-test-db", "--skip-name-resolve", f"--tmpdir={self._home}"),
                *VOLATILE_OPTIONS,
            ],
            check=True,
            capture_output=True,
            cwd=self._home,
        )

    def _is_ready(self) -> bool:
        """The server greets only once the first statements have run."""
        assert self._process is not None
        if self._process.poll() is not None:
            raise RuntimeError(f"{self.name} did not start:\n{self.log_path.read_text()}")
        try:
            with socket.create_connection((self.info.host, self.mysql_port), 1.0) as probe:
                return bool(probe.recv(1))
        except OSError:
            return False

    def _end(self, signal_number: int) -> None:
        if self._process is None:
            return
        self._process.send_signal(signal_number)
        self._process.wait(timeout=START_SECONDS_MAX)
        self._process = None


def as_root() -> list[str]:
    """MariaDB runs as root only if it is told to."""
    return ["--user=root"] if os.geteuid() == 0 else []
