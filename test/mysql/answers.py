"""What a server answers over MySQL's protocol, and what of two answers must be equal."""

import contextlib
import dataclasses
import re
from collections.abc import Iterator

import pymysql
from harness import mariadb
from harness.helios import USER, HeliosServer
from harness.mysql import MySqlServer
from pymysql.constants import FIELD_TYPE
from pymysql.protocol import FieldDescriptorPacket, MysqlPacket

ANSWER_SECONDS_MAX = 60
ROWS_SHOWN_MAX = 12
BINARY_CHARSET = 63
# Numbers of the client's own errors: the connection is lost.
CLIENT_ERRORS = range(2000, 3000)

# Types that a program can take for each other. All others are texts or bytes.
CLASSES = {
    "exact": ("TINY", "SHORT", "INT24", "LONG", "LONGLONG", "YEAR", "DECIMAL", "NEWDECIMAL"),
    "float": ("FLOAT", "DOUBLE"),
    "date": ("DATE", "NEWDATE"),
    "datetime": ("DATETIME", "TIMESTAMP"),
    "time": ("TIME",),
    "bit": ("BIT",),
    "text": ("JSON",),
}
CLASS_OF_TYPE = {
    getattr(FIELD_TYPE, name): kind for kind, names in CLASSES.items() for name in names
}
# MariaDB has MySQL 8's collations under other names.
MARIADB_COLLATIONS = {
    "utf8mb4_0900_ai_ci": mariadb.COLLATION,
    "utf8mb4_0900_as_ci": "utf8mb4_uca1400_nopad_as_ci",
    "utf8mb4_0900_as_cs": "utf8mb4_uca1400_nopad_as_cs",
    "utf8mb4_0900_bin": "utf8mb4_nopad_bin",
}
# What other statements count depends on how a server runs them.
COUNTS_ROWS = re.compile(r"\s*(insert|update|delete|replace|load)\b", re.IGNORECASE)

Row = tuple[bytes | None, ...]


@dataclasses.dataclass(frozen=True)
class Table:
    names: tuple[str, ...]
    # Empty for a column without a value other than NULL, whose type no program sees.
    classes: tuple[str, ...]
    rows: tuple[Row, ...]

    def rows_text(self) -> list[str]:
        return ["(" + ", ".join(map(_value_text, row)) + ")" for row in self.rows]


@dataclasses.dataclass(frozen=True)
class Answer:
    """An error, or the tables of a query or a procedure, or the counts of a write."""

    error: tuple[int, str] | None = None
    message: str = dataclasses.field(default="", compare=False)
    tables: tuple[Table, ...] = ()
    affected_rows: int = 0
    insert_id: int = 0

    def brief(self) -> str:
        """The form in which a script states an answer."""
        if self.error is not None:
            return f"error {self.error[0]} {self.error[1]}"
        if self.tables:
            return " / ".join(" ".join(table.rows_text()) or "empty" for table in self.tables)
        return f"ok {self.affected_rows}" + (f" id {self.insert_id}" if self.insert_id else "")

    def apart_from(self, other: "Answer") -> "Answer":
        """Without the rows that the other one has too, unless they differ by their order alone."""
        if len(self.tables) != 1 or len(other.tables) != 1:
            return self
        own = tuple(row for row in self.tables[0].rows if row not in other.tables[0].rows)
        return Answer(tables=(dataclasses.replace(self.tables[0], rows=own),)) if own else self

    def __str__(self) -> str:
        if not self.tables:
            return f"{self.brief()} {self.message}".rstrip()
        parts = []
        for table in self.tables:
            head = ", ".join(map(":".join, zip(table.names, table.classes, strict=True)))
            more = f" … {len(table.rows)} rows" if len(table.rows) > ROWS_SHOWN_MAX else ""
            parts.append(f"{' '.join(table.rows_text()[:ROWS_SHOWN_MAX])}{more} [{head}]")
        return " / ".join(parts)[:1000]


class _Connection(pymysql.connections.Connection):
    """Keeps the SQLSTATE of the last error, which PyMySQL drops."""

    sqlstate = ""

    def _read_packet(self, packet_type: type[MysqlPacket] = MysqlPacket) -> MysqlPacket:
        def noting(data: bytes, encoding: str) -> MysqlPacket:
            if data[:1] == b"\xff" and data[3:4] == b"#":
                self.sqlstate = data[4:9].decode()
            return packet_type(data, encoding)

        return super()._read_packet(noting)


class _Cursor(pymysql.cursors.Cursor):
    def fields(self) -> list[FieldDescriptorPacket]:
        """Unlike `description`, they tell texts from bytes."""
        return self._result.fields


@dataclasses.dataclass(frozen=True)
class Target:
    port: int
    is_mariadb: bool


class Session:
    """A connection with MySQL 8's defaults, in a new database."""

    def __init__(self, target: Target, database: str) -> None:
        self._target = target
        self._database = database
        self._connect()
        self.require(f"DROP DATABASE IF EXISTS {database}")
        self.require(f"CREATE DATABASE {database} COLLATE utf8mb4_0900_ai_ci")
        self.require(f"USE {database}")

    def ask(self, sql: str, *, is_ordered: bool = False) -> Answer:
        """Rows are sorted unless `is_ordered`."""
        if self._target.is_mariadb:
            for name, own_name in MARIADB_COLLATIONS.items():
                sql = sql.replace(name, own_name)
        try:
            return self._read(sql, is_ordered)
        except pymysql.MySQLError as error:
            number = error.args[0]
            if not isinstance(number, int) or number == 0 or number in CLIENT_ERRORS:
                # One lost connection must not hide what the other statements would show.
                self._connect()
                self.require(f"USE {self._database}")
                return Answer((0, f"lost {self._target.port}"), str(error))
            return Answer((number, self._connection.sqlstate), str(error.args[-1]))

    def require(self, sql: str) -> None:
        answer = self.ask(sql)
        if answer.error is not None:
            raise RuntimeError(f"{sql}: {answer}")

    def close(self) -> None:
        self.ask("ROLLBACK")
        self._connection.close()

    def _connect(self) -> None:
        # Without converters, values stay the bytes that the server sent.
        self._connection = _Connection(
            host="127.0.0.1",
            port=self._target.port,
            user=USER,
            autocommit=True,
            conv={},
            use_unicode=False,
            ssl_disabled=True,
            read_timeout=ANSWER_SECONDS_MAX,
        )
        if self._target.is_mariadb:
            self.require("SET NAMES utf8mb4 COLLATE utf8mb4_0900_ai_ci")

    def _read(self, sql: str, is_ordered: bool) -> Answer:
        cursor = _Cursor(self._connection)
        cursor.execute(sql)
        if COUNTS_ROWS.match(sql) and cursor.description is None:
            return Answer(affected_rows=cursor.rowcount, insert_id=cursor.lastrowid)
        tables = []
        while True:
            if cursor.description is not None:
                tables.append(_read_table(cursor, is_ordered))
            if not cursor.nextset():
                return Answer(tables=tuple(tables))


@contextlib.contextmanager
def reference(*, is_mariadb: bool = True) -> Iterator[Target]:
    server = mariadb.MariaDbServer(options=[f"--sql-mode={mariadb.SQL_MODE}"]) if is_mariadb else MySqlServer()
    try:
        server.start()
        yield Target(server.mysql_port, is_mariadb)
    finally:
        server.close()


@contextlib.contextmanager
def helios() -> Iterator[Target]:
    server = HeliosServer(options=["--mysql-port", "0"])
    try:
        server.start()
        yield Target(server.mysql_port, is_mariadb=False)
    finally:
        server.close()


def _read_table(cursor: _Cursor, is_ordered: bool) -> Table:
    rows = list(cursor.fetchall())
    if not is_ordered:
        rows.sort(key=lambda row: [(value is not None, value or b"") for value in row])
    names, classes = [], []
    for index, field in enumerate(cursor.fields()):
        name = field.name
        for mysql_name, own_name in MARIADB_COLLATIONS.items():
            name = name.replace(own_name, mysql_name)
        names.append(name)
        other = "bytes" if field.charsetnr == BINARY_CHARSET else "text"
        has_value = any(row[index] is not None for row in rows)
        classes.append(CLASS_OF_TYPE.get(field.type_code, other) if has_value else "")
    return Table(tuple(names), tuple(classes), tuple(rows))


def _value_text(value: bytes | None) -> str:
    if value is None:
        return "NULL"
    text = value.decode("utf-8", "backslashreplace")
    return "".join(c if c.isprintable() else f"\\x{ord(c):02x}" for c in text)
