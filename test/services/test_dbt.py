"""dbt builds one project twice, with the adapter of Snowflake and with that of Databricks."""

import json
import shutil
from decimal import Decimal
from pathlib import Path
from typing import Any

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.services import TOOLS_BIN, run_client
from harness.target import ConnInfo


def output_of(adapter: str, port: int, database: ConnInfo) -> dict[str, Any]:
    common = {"type": adapter, "schema": "analytics", "threads": 2}
    if adapter == "snowflake":
        login = {"account": "helios", "user": database.user, "password": "any", "database": database.database}
        address = {"host": "127.0.0.1", "port": port, "protocol": "http", "insecure_mode": True}
        return {**common, **login, **address, "warehouse": "any", "platform_detection_timeout_seconds": 0}
    # The adapter puts https:// in front of the host, and asks that address about itself.
    host, path = f"127.0.0.1:{port}", "/sql/1.0/warehouses/any"
    return {
        **common,
        "host": host, "http_path": path, "token": "any", "catalog": database.database,
        "connection_parameters": {"_connection_uri": f"http://{host}{path}", "enable_telemetry": False},
    }


@pytest.mark.parametrize("adapter", ["snowflake", "databricks"])
def test_a_project_is_built_twice(
    adapter: str, server: HeliosServer, database: ConnInfo, pg: psycopg.Connection, tmp_path: Path
) -> None:
    project = tmp_path / "shop"
    shutil.copytree(Path(__file__).with_name("dbt_project"), project)
    profiles = {"shop": {"target": "test", "outputs": {"test": output_of(adapter, server.http_port, database)}}}
    (project / "profiles.yml").write_text(json.dumps(profiles))

    trust = {"REQUESTS_CA_BUNDLE": str(server.data_dir / "server.crt")}
    program = Path(__file__).with_name("tools") / "build_with_dbt.py"
    assert run_client(TOOLS_BIN / "python", program, environment=trust, cwd=project).count("PASS=10 ") == 2

    def rows(sql: str) -> list[tuple[Any, ...]]:
        return pg.execute(sql.encode()).fetchall()

    assert rows("select * from analytics.best_customers order by 1") == [("Bo",), ("Cy",)]
    assert rows("select total from analytics.customers where customer = 'Ann'") == [(Decimal("14.50"),)]
    assert rows("select id, seen from analytics.order_log order by id") == [(1, 3), (2, 4), (3, 4), (4, 4)]
    history = rows("select paid, dbt_valid_to is null from analytics.order_history where id = 3 order by 1")
    assert history == [(False, False), (True, True)]

    customers = json.loads((project / "target" / "catalog.json").read_text())["nodes"]["model.shop.customers"]
    assert customers["metadata"]["comment"] == "What each customer has paid"
    assert [name.lower() for name in customers["columns"]] == ["customer", "orders", "total"]
    assert rows("select col_description('analytics.customers'::regclass, 1)") == [("The first name",)]
