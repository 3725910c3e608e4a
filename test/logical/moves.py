"""A source and a target for the tests of `heliosdb import`."""

import contextlib
import dataclasses
import difflib
import itertools
from collections.abc import Iterator

from harness.helios import HeliosServer
from harness.importing import Import, run_import
from harness.postgres import PostgresServer
from harness.programs import dump_lines
from harness.target import ConnInfo
from harness.wire import ServerError

_numbers = itertools.count(1)

SOURCE_SETTINGS = {
    "wal_level": "logical",
    "max_wal_senders": "20",
    "max_replication_slots": "20",
    "wal_retrieve_retry_interval": "50ms",
}


def rows(info: ConnInfo, sql: str) -> list[tuple[str | None, ...]]:
    with info.connect() as connection:
        return connection.query(sql)[-1].text_rows()


def value(info: ConnInfo, sql: str) -> str | None:
    return rows(info, sql)[0][0]


def takes_writes(info: ConnInfo) -> bool:
    try:
        rows(info, "BEGIN; CREATE TABLE probe (); ROLLBACK")
    except ServerError as error:
        if error.sqlstate != "25006":
            raise
        return False
    return True


def leftovers(info: ConnInfo) -> list[str | None]:
    """What an import makes in a database, and has to remove."""
    found = rows(
        info,
        """SELECT slot_name::text FROM pg_replication_slots WHERE database = current_database()
           UNION ALL SELECT pubname FROM pg_publication WHERE pubname LIKE 'heliosdb%'
           UNION ALL SELECT subname FROM pg_subscription s JOIN pg_database d ON d.oid = s.subdbid
             WHERE datname = current_database()
           UNION ALL SELECT nspname FROM pg_namespace WHERE nspname LIKE 'heliosdb%'
             AND (nspname <> 'heliosdb_fence' OR current_setting('transaction_read_only') = 'off')
           UNION ALL SELECT datname FROM pg_database WHERE datname LIKE 'heliosdb%'
           UNION ALL SELECT relname FROM pg_class WHERE relreplident = 'f'""",
    )
    return [name for (name,) in found]


def contents(info: ConnInfo) -> list[str]:
    """The lines of a dump, with its objects in the order of their names. HeliosDB logs every table."""
    # The settings stand behind whatever precedes the first table, which may be the fence.
    lines = [line for line in dump_lines(info) if not line.startswith("SET default_table")]
    script = "\n".join(lines).replace("CREATE UNLOGGED ", "CREATE ")
    parts = [part.strip() for part in script.split("\n--\n-- ") if "heliosdb_fence" not in part]
    return "\n".join(sorted(parts)).splitlines()


@dataclasses.dataclass(frozen=True)
class Move:
    source: ConnInfo
    # It does not exist until an import or create_target makes it.
    target: ConnInfo

    def run(self, *options: str, exit_code: int = 0) -> str:
        return run_import(self.source, self.target, *options, exit_code=exit_code)

    def start(self, *options: str) -> Import:
        return Import(self.source, self.target, *options)

    def create_target(self) -> None:
        rows(self.target.with_database("postgres"), f"CREATE DATABASE {self.target.database}")

    def has_target(self) -> bool:
        sql = f"SELECT 1 FROM pg_database WHERE datname = '{self.target.database}'"
        return bool(rows(self.target.with_database("postgres"), sql))

    def assert_equal(self) -> None:
        """By pg_dump, which owes nothing to the import's own comparison."""
        changes = list(difflib.unified_diff(contents(self.source), contents(self.target), lineterm=""))
        assert not changes, "\n".join(line[:200] for line in changes[:60])

    def assert_moved(self) -> None:
        self.assert_equal()
        assert not takes_writes(self.source)
        assert takes_writes(self.target)
        left = leftovers(self.source) + leftovers(self.target)
        assert not left, left


@dataclasses.dataclass(frozen=True)
class Servers:
    postgres: ConnInfo
    helios: ConnInfo

    def new_move(self) -> Move:
        name = f"shop_{next(_numbers)}"
        rows(self.postgres, f"CREATE DATABASE {name}")
        return Move(self.postgres.with_database(name), self.helios.with_database(name))


@contextlib.contextmanager
def running_servers() -> Iterator[Servers]:
    """Not those of the other tests, because an import copies all roles. Both want passwords."""
    with contextlib.ExitStack() as stack:
        postgres = stack.enter_context(contextlib.closing(PostgresServer(auth="scram", settings=SOURCE_SETTINGS)))
        helios = stack.enter_context(contextlib.closing(HeliosServer(auth="scram")))
        postgres.start()
        helios.start()
        yield Servers(postgres.info, helios.info)
