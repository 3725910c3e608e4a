"""Connections of Snowflake's Python driver, whichever version is installed, and its requests by hand."""

import json
import urllib.error
import urllib.request
import uuid
from typing import Any

from harness.helios import HeliosServer
from harness.services import keep_drivers_on_loopback

keep_drivers_on_loopback()

import snowflake.connector  # noqa: E402
from snowflake.connector import SnowflakeConnection  # noqa: E402

IS_DRIVER_4 = snowflake.connector.__version__.startswith("4.")
# Runs for hours, in little memory.
ENDLESS = "SELECT pg_sleep(10000)"


def connect(server: HeliosServer, **options: object) -> SnowflakeConnection:
    """As the superuser, unless the options say otherwise."""
    usual: dict[str, object] = {
        "account": "helios",
        "host": "127.0.0.1",
        "port": server.http_port,
        "protocol": "http",
        "user": server.info.user,
        "login_timeout": 20,
    }
    if not {"token", "private_key"} & options.keys():
        usual["password"] = server.info.password or "any"
    if IS_DRIVER_4:
        usual |= {"platform_detection_timeout_seconds": 0, "disable_ocsp_checks": True}
    else:
        # It checks no revocations unless asked to. It warns where this is not said.
        usual["enable_server_session_keep_alive_auto_detection"] = True
    return snowflake.connector.connect(**usual | options)


def rows(connection: SnowflakeConnection, sql: str, parameters: object = None) -> list[tuple]:
    return connection.cursor().execute(sql, parameters).fetchall()


def value(connection: SnowflakeConnection, sql: str, parameters: object = None) -> object:
    ((only,),) = rows(connection, sql, parameters)
    return only


def fetch(url: str, method: str = "GET", body: bytes | None = None) -> tuple[int, bytes]:
    """The status and the body, without any login."""
    try:
        with urllib.request.urlopen(urllib.request.Request(url, body, method=method)) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


class ByHand:
    """A session for what no driver sends when asked to."""

    def __init__(self, server: HeliosServer, user: str = "helios", password: str = "", **parameters: object) -> None:
        self.origin = f"http://127.0.0.1:{server.http_port}"
        self.token = ""
        login = {"LOGIN_NAME": user, "PASSWORD": password, "SESSION_PARAMETERS": parameters}
        self.welcome = self.send("/session/v1/login-request", {"data": login})["data"]
        self.token = self.welcome["token"]

    def send(self, path: str, body: object = None, token: str = "") -> dict[str, Any]:
        """GET without a body."""
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = {"Authorization": f'Snowflake Token="{token or self.token}"', "Content-Type": "application/json"}
        with urllib.request.urlopen(urllib.request.Request(self.origin + path, data, headers)) as answer:
            return json.load(answer)

    def query(self, sql: str, request_id: str = "", **members: object) -> dict[str, Any]:
        path = f"/queries/v1/query-request?requestId={request_id or uuid.uuid4()}"
        return self.send(path, {"sqlText": sql, **members})
