"""A server that speaks Oracle's protocol, with the tables that the tests of all drivers use."""

import contextlib
import secrets
import ssl
from collections.abc import Iterator
from typing import Any

import oracledb
from door_site import HOST, PASSWORD, USER, DoorSite, Rows
from harness.helios import HeliosServer

TABLES = f"""CREATE ROLE {USER} LOGIN SUPERUSER PASSWORD '{PASSWORD}';
  CREATE TABLE kinds (id int PRIMARY KEY, amount numeric, price numeric(8,2), single float4, wide float8,
    code char(3), name varchar(9000), day timestamp(0), moment timestamp, zoned timestamptz, span interval,
    story text, picture bytea);
  CREATE TABLE items (id int PRIMARY KEY, name varchar(20) NOT NULL);
  CREATE VIEW numbers AS SELECT n FROM generate_series(1, 10000) n;
  CREATE VIEW slow AS SELECT 1 AS n FROM pg_sleep(100);
  CREATE VIEW endless AS SELECT generate_series(1, 2000000000) AS n"""


class OracleSite(DoorSite):
    @property
    def port(self) -> int:
        return int(self.server.oracle_port)

    def options(self, **options: object) -> dict[str, Any]:
        return {"user": USER, "password": PASSWORD, "host": HOST, "port": self.port, "service_name": "helios"} | options

    def tls(self) -> dict[str, Any]:
        context = ssl.create_default_context(cafile=self.certificate())
        return {"protocol": "tcps", "host": "localhost", "ssl_context": context}

    def connect(self, **options: object) -> oracledb.Connection:
        return oracledb.connect(**self.options(**options))


def ask(connection: oracledb.Connection, statement: str, *binds: object) -> Rows:
    """A statement without a result gives its count as one row."""
    with connection.cursor() as cursor:
        cursor.execute(statement, binds)
        return cursor.fetchall() if cursor.description else [(cursor.rowcount,)]


@contextlib.contextmanager
def new_oracle_site(*options: str) -> Iterator[OracleSite]:
    server = HeliosServer(auth="scram", options=["--oracle-port", "0", "--any-port", "0", *options])
    try:
        server.start()
        site = OracleSite(server)
        site.admin(TABLES)
        yield site
    finally:
        server.close()


@contextlib.contextmanager
def new_schema_user(site: OracleSite) -> Iterator[str]:
    """A user without special rights, who owns a schema of the same name."""
    name = f"u{secrets.token_hex(4)}"
    site.admin(f"CREATE ROLE {name} LOGIN PASSWORD '{PASSWORD}'; CREATE SCHEMA {name} AUTHORIZATION {name}")
    try:
        yield name
    finally:
        site.admin(f"DROP SCHEMA {name} CASCADE")
