"""A server with the port of another database's protocol, and a user who has a password."""

import dataclasses
import os
import shutil
import subprocess
from pathlib import Path

import psycopg
from harness.helios import HeliosServer
from harness.target import wait_until

HOST, USER, PASSWORD = "127.0.0.1", "app", "Grüße-1"
Rows = list[tuple[object, ...]]


@dataclasses.dataclass(frozen=True)
class DoorSite:
    server: HeliosServer

    @property
    def port(self) -> int:
        raise NotImplementedError

    def certificate(self) -> str:
        """Drivers tell its format by the end of its name."""
        return str(shutil.copy(self.server.data_dir / "server.crt", self.server.log_path.with_name("server.pem")))

    def admin(self, statement: str) -> Rows:
        """Over PostgreSQL's protocol."""
        with psycopg.connect(self.server.info.dsn, autocommit=True) as connection:
            cursor = connection.execute(statement.encode())
            return cursor.fetchall() if cursor.description else []

    def await_count(self, source: str, count: int) -> None:
        wait_until(lambda: self.admin(f"SELECT count(*) FROM {source}") == [(count,)], 30, source)

    def run_parts(self, *command: str | Path) -> dict[str, str]:
        """For a program that prints a line for each of its parts: the name, a tab, and "ok" or what went wrong."""
        address = {"DB_HOST": HOST, "DB_PORT": str(self.port), "DB_USER": USER, "DB_PASSWORD": PASSWORD}
        variables = os.environ | address | {"DB_CERTIFICATE": self.certificate(), "TZ": "UTC", "LC_ALL": "C.UTF-8"}
        done = subprocess.run(command, env=variables, capture_output=True, text=True, check=False, timeout=100)
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-8000:]
        return dict(line.split("\t", 1) for line in done.stdout.splitlines() if "\t" in line)
