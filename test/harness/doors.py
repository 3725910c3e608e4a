"""A server with rules for logins, and one login at each of its doors."""

import base64
import json
import signal
import ssl
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from pathlib import Path

import psycopg
import pymysql

from harness.certificates import Issued
from harness.helios import HeliosServer
from harness.target import wait_until
from harness.tds_wire import Wire, login_message

SECONDS_MAX = 30.0
STATEMENTS = "/api/2.0/sql/statements"


def rule(method: str, **lists: list[str]) -> str:
    """One rule of the configuration file."""
    lines = [f"{key} = {json.dumps(names)}\n" for key, names in lists.items()]
    return f'[[auth.rules]]\nmethod = "{method}"\n' + "".join(lines)


class Doors:
    """Each login gives the name of the user who got in, or the refusal as `refused: ...`."""

    def __init__(self, start_server: Callable[..., HeliosServer], folder: Path, config: str) -> None:
        self._config = folder / "heliosdb.toml"
        self._config.write_text(config)
        self.server = start_server("--config", str(self._config), "--mysql-port", "0", "--tds-port", "0", auth="scram")

    def admin(self, statement: str) -> list[tuple]:
        with psycopg.connect(self.server.info.dsn, autocommit=True) as connection:
            cursor = connection.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def log(self) -> str:
        return self.server.log_path.read_text()

    def await_log(self, text: str, count: int = 1) -> None:
        wait_until(lambda: self.log().count(text) >= count, SECONDS_MAX, f"'{text}' in {self.server.log_path}")

    def reload(self, config: str | None = None, *, answer: str = "configuration read again") -> None:
        if config is not None:
            self._config.write_text(config)
        count = self.log().count(answer)
        self.server.send_signal(signal.SIGHUP)
        self.await_log(answer, count + 1)

    def postgres(self, user: str, secret: str = "", shown: Issued | None = None, database: str = "helios") -> str:
        files = {"sslcert": str(shown.certificate), "sslkey": str(shown.key)} if shown else {}
        # Otherwise libpq tries a refused login again without TLS.
        dsn = f"{self.server.info.dsn} sslmode=require"
        try:
            with psycopg.connect(dsn, user=user, password=secret, dbname=database, **files) as link:
                return link.execute("SELECT current_user").fetchall()[0][0]
        except psycopg.OperationalError as error:
            return f"refused: {error}"

    def mysql(self, user: str, secret: str = "", shown: Issued | None = None, *, tls: bool = True) -> str:
        security = {"ssl": _client_context(shown)} if tls else {"ssl_disabled": True}
        try:
            link = pymysql.connect(
                host="127.0.0.1", port=self.server.mysql_port, user=user, password=secret, **security
            )
        except pymysql.MySQLError as error:
            return f"refused: {error}"
        with link, link.cursor() as cursor:
            cursor.execute("SELECT current_user()")
            return cursor.fetchall()[0][0].split("@")[0]

    def sql_server(self, user: str, secret: str = "", shown: Issued | None = None) -> str:
        with Wire(self.server.tds_port, _client_context(shown)) as wire:
            answer = wire.log_in(login_message(user, secret))
        return f"refused: {answer.texts}" if answer.errors else user

    def databricks(self, user: str, secret: str = "", shown: Issued | None = None, database: str = "helios") -> str:
        """Without a user, the secret is a bearer token."""
        body = {"statement": "SELECT current_user()", "catalog": database}
        status, answer = self._ask(STATEMENTS, body, _authorization(user, secret), shown)
        return answer["result"]["data_array"][0][0] if "result" in answer else f"refused: {status} {answer}"

    def databricks_state(self, user: str, secret: str, statement: str) -> str:
        """What has become of a statement."""
        return str(self._ask(STATEMENTS, {"statement": statement}, _authorization(user, secret), None)[1])

    def snowflake(self, user: str, secret: str = "", shown: Issued | None = None, way: str = "SNOWFLAKE") -> str:
        data = {"LOGIN_NAME": user, "AUTHENTICATOR": way, "PASSWORD": secret, "TOKEN": secret}
        _, answer = self._ask("/session/v1/login-request", {"data": data}, {}, shown)
        return answer["data"]["displayUserName"].lower() if answer["success"] else f"refused: {answer['message']}"

    def console(self, user: str, secret: str = "", shown: Issued | None = None, host: str = "127.0.0.1") -> str:
        """`host`: what the browser's address bar has."""
        place = f"{host}:{self.server.http_port}"
        form = urllib.parse.urlencode({"user": user, "password": secret})
        status, answer = self._ask("/console/api/login", form, {"Host": place, "Origin": f"https://{place}"}, shown)
        return answer.get("user") or f"refused: {status} {answer}"

    def pinecone(self, key: str, shown: Issued | None = None) -> int:
        """The status of a request."""
        return self._ask("/indexes", "", {"Api-Key": key}, shown)[0]

    def everywhere(self, user: str, secret: str = "", shown: Issued | None = None) -> set[str]:
        """What the doors that take a name say; of a refusal only this word."""
        doors = (self.postgres, self.mysql, self.sql_server, self.databricks, self.snowflake, self.console)
        return {door(user, secret, shown).split(":")[0] for door in doors}

    def _ask(self, path: str, body: dict | str, headers: dict[str, str], shown: Issued | None) -> tuple[int, dict]:
        data = (body if isinstance(body, str) else json.dumps(body)).encode() or None
        request = urllib.request.Request(f"https://127.0.0.1:{self.server.http_port}{path}", data, headers)
        try:
            with urllib.request.urlopen(request, context=_client_context(shown)) as response:
                return response.status, json.load(response)
        except urllib.error.HTTPError as error:
            return error.code, {"message": error.read().decode()}


def _authorization(user: str, secret: str) -> dict[str, str]:
    pair = base64.b64encode(f"{user}:{secret}".encode()).decode()
    return {"Authorization": f"Basic {pair}" if user else f"Bearer {secret}"}


def _client_context(shown: Issued | None) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if shown:
        context.load_cert_chain(shown.certificate, shown.key)
    return context
