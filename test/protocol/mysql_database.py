"""A database behind MySQL's protocol, and the programs that tests run against it."""

import contextlib
import dataclasses
import itertools
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pymysql

HERE = Path(__file__).parent
HOST = "127.0.0.1"
USER = "helios"
PROGRAM_SECONDS_MAX = 200
ANSWER_SECONDS_MAX = 60
# CI=true: no questions, no spinners. The rest keeps tools from reporting their use.
QUIET = {"CI": "true", "DO_NOT_TRACK": "1", "CHECKPOINT_DISABLE": "1", "PRISMA_HIDE_UPDATE_MESSAGE": "1"}

_numbers = itertools.count(1)

Rows = list[tuple[object, ...]]


@dataclasses.dataclass(frozen=True)
class Database:
    port: int
    name: str

    @property
    def url(self) -> str:
        """Without a scheme."""
        return f"{USER}@{HOST}:{self.port}/{self.name}"

    @property
    def options(self) -> list[str]:
        """For the programs of MariaDB's client package, which want them first."""
        return ["--no-defaults", f"--host={HOST}", f"--port={self.port}", f"--user={USER}"]

    @property
    def environment(self) -> dict[str, str]:
        address = {"DB_HOST": HOST, "DB_PORT": str(self.port), "DB_USER": USER, "DB_NAME": self.name}
        return os.environ | QUIET | address | {"LC_ALL": "C.UTF-8", "TZ": "UTC"}

    def connect(self, **options: object) -> pymysql.Connection:
        wanted = {"user": USER, "database": self.name or None, "autocommit": True}
        return pymysql.connect(host=HOST, port=self.port, read_timeout=ANSWER_SECONDS_MAX, **(wanted | options))

    def ask(self, *statements: str) -> Rows:
        """Runs the statements on a new connection. Returns the rows of the last."""
        with self.connect() as connection:
            return [ask(connection, sql) for sql in statements][-1]

    def run(self, *command: str | Path, directory: Path | None = None, text: str = "", **variables: str) -> str:
        """Returns what a program prints for the input `text`. It finds the database in its environment."""
        done = subprocess.run(
            command, cwd=directory, env=self.environment | variables, input=text, capture_output=True, check=False,
            text=True, errors="surrogateescape", timeout=PROGRAM_SECONDS_MAX,
        )  # fmt: skip
        assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-8000:]
        return done.stdout

    def load(self, script: str) -> str:
        """Runs a script with the command line, which stops at an error."""
        return self.run("mariadb", *self.options, "--default-character-set=utf8mb4", self.name, text=script)

    def run_parts(self, *command: str | Path, directory: Path | None = None) -> dict[str, str]:
        """For a program that prints a line for each of its parts: the name, a tab, and "ok" or what went wrong."""
        lines = self.run(*command, directory=directory).splitlines()
        return dict(line.split("\t", 1) for line in lines if "\t" in line)


def ask(connection: pymysql.Connection, sql: str, arguments: object = None) -> Rows:
    with connection.cursor() as cursor:
        cursor.execute(sql, arguments)
        return list(cursor.fetchall())


@contextlib.contextmanager
def new_database(port: int) -> Iterator[Database]:
    name = f"app_{next(_numbers)}"
    Database(port, "").ask(f"CREATE DATABASE {name}")
    yield Database(port, name)
    Database(port, "").ask(f"DROP DATABASE IF EXISTS {name}")


def make_tables(database: Database) -> None:
    """Those that the programs of the drivers work with."""
    database.load((HERE / "mysql_kinds.sql").read_text())
