"""A publisher, a subscriber, and what the tests of subscriptions do with both."""

import dataclasses
import itertools

from harness.target import ConnInfo, wait_until

WAIT_SECONDS_MAX = 60.0

Rows = list[tuple[str | None, ...]]

_subscription_numbers = itertools.count(1)


def rows(info: ConnInfo, sql: str) -> Rows:
    """Those of the last statement."""
    with info.connect() as connection:
        return connection.query(sql)[-1].text_rows()


def value(info: ConnInfo, sql: str) -> str | None:
    ((only,),) = rows(info, sql)
    return only


def sqlstate(info: ConnInfo, sql: str) -> str:
    """Of the error; empty if there is none."""
    with info.connect() as connection:
        error = connection.try_query(sql)[-1].error
        return "" if error is None else error.sqlstate


def await_true(info: ConnInfo, sql: str) -> None:
    with info.connect() as connection:
        wait_until(lambda: connection.query(sql)[0].rows == [(b"t",)], WAIT_SECONDS_MAX, sql)


@dataclasses.dataclass
class Pair:
    """The subscription `name` takes the publication `p`, unless a test says otherwise."""

    source: ConnInfo
    target: ConnInfo
    name: str = dataclasses.field(default_factory=lambda: f"s{next(_subscription_numbers)}")

    @property
    def source_version(self) -> int:
        return int(value(self.source, "SHOW server_version_num") or 0) // 10000

    def both(self, sql: str) -> None:
        rows(self.source, sql)
        rows(self.target, sql)

    def write(self, *statements: str) -> None:
        """Each text is a transaction of the publisher."""
        with self.source.connect() as connection:
            for sql in statements:
                connection.query(sql)

    def subscribe(self, options: str = "", publications: str = "p") -> None:
        """Publishes all tables, unless the test has made publications."""
        if value(self.source, "SELECT count(*) FROM pg_publication") == "0":
            self.write("CREATE PUBLICATION p FOR ALL TABLES")
        rows(
            self.target,
            f"CREATE SUBSCRIPTION {self.name} CONNECTION '{self.source.dsn}' "
            f"PUBLICATION {publications}" + (f" WITH ({options})" if options else ""),
        )

    def alter(self, how: str) -> None:
        rows(self.target, f"ALTER SUBSCRIPTION {self.name} {how}")

    def await_ready(self) -> None:
        self.await_state("ready_tables = tables")

    def await_state(self, condition: str) -> None:
        """`condition` is on the columns of helios_subscriptions."""
        await_true(self.target, f"SELECT {condition} FROM helios_subscriptions")

    def await_applied(self) -> None:
        """Returns once all that the publisher has committed is here."""
        self.await_ready()
        lsn = value(self.source, "SELECT pg_current_wal_flush_lsn()")
        await_true(
            self.source,
            f"SELECT confirmed_flush_lsn >= '{lsn}' FROM pg_replication_slots "
            f"WHERE slot_name = '{self.name}'",
        )

    def assert_same(self, *tables: str) -> None:
        self.await_applied()
        for table in tables:
            sql = f"SELECT * FROM {table}"
            assert sorted(rows(self.target, sql), key=str) == sorted(rows(self.source, sql), key=str)

    def drop(self) -> None:
        """Leaves the slot to the publisher's fixture."""
        with self.target.connect() as connection:
            for how in ("DISABLE", "SET (slot_name = NONE)"):
                connection.try_query(f"ALTER SUBSCRIPTION {self.name} {how}")
            connection.query(f"DROP SUBSCRIPTION IF EXISTS {self.name}")
