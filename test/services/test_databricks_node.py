"""@databricks/sql, which speaks TLS only."""

import json
from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.services import run_client
from harness.target import ConnInfo


@pytest.mark.checklist(10, 16)
def test_node(server: HeliosServer, database: ConnInfo, pg: psycopg.Connection) -> None:
    pg.execute(
        "CREATE TABLE items (id int PRIMARY KEY, name text, price numeric(6,2), tags text[]);"
        "CREATE TABLE orders (item int REFERENCES items ON DELETE CASCADE);"
        "CREATE FUNCTION twice(n int) RETURNS int RETURN n * 2"
    )
    printed = run_client(
        *("node", Path(__file__).with_name("node") / "databricks.js", str(server.http_port), database.database),
        environment={"NODE_EXTRA_CA_CERTS": str(server.data_dir / "server.crt")},
    )
    answers = json.loads(printed)
    assert "TABLE_OR_VIEW_NOT_FOUND" in answers.pop("error")
    assert answers == {
        "items": [{"id": 1, "name": "grüße", "price": 2.5, "tags": ["a", "b"]}],
        "count": 250_000,
        "product": "HeliosDB",
        "tables": ["items", "orders"],
        "tableTypes": ["TABLE", "VIEW"],
        "hasBigint": True,
        "functions": ["twice"],
        "keys": ["id"],
        "references": [["orders", "item", 0]],
    }
