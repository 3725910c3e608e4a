"""A server that speaks TDS, and the ways in which Python's drivers connect to it."""

import contextlib
import importlib.util
import platform
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pymssql
import pyodbc
import pytds
from door_site import HOST, PASSWORD, USER, DoorSite, Rows
from harness.helios import HeliosServer
from harness.tds_wire import Wire, login_message

# Whatever the driver has for it.
Connection = Any

KINDS = """CREATE TABLE kinds (id int PRIMARY KEY, flag bit, tiny tinyint, small smallint, big bigint,
  price decimal(30,10), cash money, single real, wide float, day date, clock time(6), moment datetime2(6),
  old datetime, zoned datetimeoffset(6), code nchar(3), name nvarchar(20), plain varchar(20), story nvarchar(max),
  raw varbinary(8), picture varbinary(max), guid uniqueidentifier)"""


def microsoft_driver() -> str:
    """The ODBC driver that comes with mssql-python."""
    spec = importlib.util.find_spec("mssql_python_odbc")
    assert spec is not None and spec.origin is not None
    folder = Path(spec.origin).parent / "libs" / "linux" / "debian_ubuntu"
    machine = {"aarch64": "arm64"}.get(platform.machine(), platform.machine())
    return str(next((folder / machine / "lib").glob("libmsodbcsql-*")))


class Site(DoorSite):
    @property
    def port(self) -> int:
        return int(self.server.tds_port)

    def odbc_options(self, **options: str) -> str:
        usual = {"Server": f"{HOST},{self.port}", "UID": USER, "PWD": PASSWORD, "TrustServerCertificate": "yes"}
        return ";".join(f"{key}={value}" for key, value in (usual | options).items())

    def connect(self, driver: str, password: str = PASSWORD, database: str = "helios", **options: Any) -> Connection:  # noqa: ANN401
        """In the mode autocommit."""
        if driver == "pymssql":
            return pymssql.connect(HOST, USER, password, database, port=str(self.port), autocommit=True, **options)
        if driver == "pytds":
            return pytds.connect(HOST, database, USER, password, port=self.port, autocommit=True, **options)
        text = self.odbc_options(PWD=password, Database=database, **options)
        if driver == "mssql_python":
            import mssql_python  # noqa: PLC0415 - It loads a library of its own.

            return mssql_python.connect(text, autocommit=True)
        library = "FreeTDS;TDS_Version=7.4;ClientCharset=UTF-8" if driver == "freetds" else microsoft_driver()
        return pyodbc.connect(f"Driver={library};{text}", autocommit=True)

    def wire(self, packet_bytes: int = 4096) -> Wire:
        wire = Wire(self.port)
        assert wire.log_in(login_message(USER, PASSWORD, packet_bytes=packet_bytes)).errors == []
        return wire

    def run(self, *statements: str) -> None:
        with self.wire() as wire:
            for statement in statements:
                assert wire.ask(statement).texts == []


def ask(connection: Connection, statement: str, *arguments: object) -> Rows:
    """The marks of parameters are question marks. A statement without a result gives its count as one row."""
    cursor = connection.cursor()
    if type(connection).__module__.startswith(("pymssql", "pytds")):
        statement = statement.replace("?", "%s")
    cursor.execute(statement, *([arguments] if arguments else []))
    rows = [tuple(row) for row in cursor.fetchall()] if cursor.description else [(cursor.rowcount,)]
    cursor.close()
    return rows


@contextlib.contextmanager
def new_site(*options: str) -> Iterator[Site]:
    server = HeliosServer(auth="scram", options=["--tds-port", "0", "--any-port", "0", *options])
    try:
        server.start()
        site = Site(server)
        site.admin(f"CREATE ROLE {USER} LOGIN SUPERUSER PASSWORD '{PASSWORD}'")
        yield site
    finally:
        server.close()
