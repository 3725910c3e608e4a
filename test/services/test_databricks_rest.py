"""The Statement Execution API, by databricks-sql-connector and by plain requests."""

import datetime as dt
import decimal
import json
import urllib.error
import urllib.request
from typing import Any

import psycopg
import pytest
from databricks.sql import exc
from databricks_clients import connect, rows
from harness.helios import HeliosServer
from harness.target import ConnInfo, wait_until

pytestmark = pytest.mark.checklist(12)

DISPOSITIONS = {
    "inline": {"use_cloud_fetch": False},
    "links": {"use_cloud_fetch": True},
    "either": {"use_cloud_fetch": True, "use_hybrid_disposition": True},
}


def ask(server: HeliosServer, path: str, body: object = None, token: str = "any") -> dict[str, Any]:
    request = urllib.request.Request(
        f"http://127.0.0.1:{server.http_port}/api/2.0/sql/{path}",
        None if body is None else json.dumps(body).encode(),
        {"Authorization": f"Bearer {token}"},
    )
    with urllib.request.urlopen(request) as response:
        return json.load(response)


@pytest.mark.parametrize("disposition", DISPOSITIONS)
def test_the_driver_over_rest(
    server: HeliosServer, database: ConnInfo, pg: psycopg.Connection, disposition: str
) -> None:
    pg.execute("CREATE TABLE t AS SELECT n, md5(n::text) AS t FROM generate_series(1, 50000) n")
    with connect(server, catalog=database.database, use_sea=True, **DISPOSITIONS[disposition]) as connection:
        given = {"a": decimal.Decimal("12.50"), "b": None, "c": dt.date(2024, 2, 29), "d": True, "e": "grüße"}
        assert rows(connection, "SELECT :a, :b, :c, :d, :e", given) == [tuple(given.values())]
        assert [row[0] for row in rows(connection, "SELECT * FROM t ORDER BY n")] == list(range(1, 50_001))
        assert rows(connection, "SELECT * FROM t WHERE n < 0") == []
        assert rows(connection, "DELETE FROM t WHERE n <= 3") == [(3,)]
        with pytest.raises(exc.ServerOperationError, match="TABLE_OR_VIEW_NOT_FOUND"):
            rows(connection, "SELECT * FROM missing")


def test_polling_and_cancel_without_a_session(server: HeliosServer, database: ConnInfo, pg: psycopg.Connection) -> None:
    pg.execute("CREATE TABLE t AS SELECT generate_series(1, 5) AS n")
    request = {
        "statement": "SELECT n FROM t ORDER BY n",
        "catalog": database.database,
        "wait_timeout": "0s",
        "row_limit": 2,
    }

    def state_of(answer: dict[str, Any]) -> str:
        return ask(server, f"statements/{answer['statement_id']}")["status"]["state"]

    with pg.transaction():
        pg.execute("LOCK t")
        kept, canceled = ask(server, "statements", request), ask(server, "statements", request)
        assert state_of(kept) in ("PENDING", "RUNNING")
        ask(server, f"statements/{canceled['statement_id']}/cancel", {})
        wait_until(lambda: state_of(canceled) == "CANCELED", 60, "the cancellation")
    wait_until(lambda: state_of(kept) == "SUCCEEDED", 60, "the result")
    answer = ask(server, f"statements/{kept['statement_id']}")
    assert answer["result"]["data_array"] == [["1"], ["2"]]
    assert answer["manifest"]["truncated"]


def test_results_are_their_users_and_links_their_holders(
    password_server: HeliosServer, admin: psycopg.Connection
) -> None:
    admin.execute("CREATE ROLE rest_other LOGIN")
    mine, others = admin.execute(
        "SELECT helios_create_token('rest'), helios_create_token('rest', 'rest_other')"
    ).fetchall()[0]
    session = ask(password_server, "sessions", {}, mine)
    answer = ask(
        password_server, "statements", {"statement": "SELECT 7", "disposition": "EXTERNAL_LINKS"} | session, mine
    )
    with pytest.raises(urllib.error.HTTPError, match="404"):
        ask(password_server, f"statements/{answer['statement_id']}", token=others)
    with pytest.raises(urllib.error.HTTPError, match="404"):
        ask(password_server, "statements", {"statement": "SELECT 1"} | session, others)
    link = answer["result"]["external_links"][0]["external_link"]
    assert json.load(urllib.request.urlopen(link)) == [["7"]]
    with pytest.raises(urllib.error.HTTPError, match="404"):
        urllib.request.urlopen(link[:-3] + "/0")


@pytest.mark.parametrize(
    "body",
    [[], {"format": "CSV"}, {"wait_timeout": "1m"}, {"row_limit": -1}, {"statement": "\ud800"}, {"catalog": "none"}],
)
def test_a_bad_request_is_refused(server: HeliosServer, body: object) -> None:
    with pytest.raises(urllib.error.HTTPError, match="400"):
        ask(server, "statements", body)


def test_unfetched_results_stay_within_their_limit() -> None:
    server = HeliosServer(options=["--http-result-limit", "8MB"])
    try:
        server.start()
        request = {"statement": "SELECT * FROM range(400000)", "disposition": "EXTERNAL_LINKS", "wait_timeout": "50s"}
        first, *_, last = (ask(server, "statements", request)["statement_id"] for _ in range(4))
        assert ask(server, f"statements/{last}")["status"]["state"] == "SUCCEEDED"
        with pytest.raises(urllib.error.HTTPError, match="404"):
            ask(server, f"statements/{first}")
        too_large = ask(server, "statements", request | {"statement": "SELECT * FROM range(4000000)"})
        assert "--http-result-limit" in too_large["status"]["error"]["message"]
    finally:
        server.close()
