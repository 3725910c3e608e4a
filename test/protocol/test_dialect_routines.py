"""Routines of other dialects keep their rules, declared types and rights through a restart and pg_dump."""

import contextlib
from collections.abc import Iterator

import pytest
from harness.helios import HeliosServer
from harness.programs import run_program, run_script
from harness.protocols import ALL_PORTS, RefusedError, databricks, postgres, snowflake, sql_server


def define(server: HeliosServer) -> None:
    postgres(server, "CREATE ROLE clerk LOGIN")
    snowflake(server, "CREATE TABLE price AS SELECT 7 AS cents")
    snowflake(server, "CREATE FUNCTION half() RETURNS FLOAT AS 'SELECT max(cents) / 2 FROM price'")
    databricks(server, "CREATE FUNCTION person(n STRING) RETURNS STRUCT<name: STRING, age: INT> RETURN struct(n, 30)")
    databricks(server, "CREATE FUNCTION greet(p STRUCT<name: STRING, age: INT>) RETURNS STRING RETURN p.name")
    sql_server(server, "CREATE FUNCTION fee() RETURNS money AS BEGIN RETURN 1234.7 END")
    sql_server(server, "CREATE PROCEDURE offered AS SELECT cents FROM price")
    sql_server(server, "GRANT EXECUTE ON offered TO clerk")


@pytest.fixture(scope="module", params=["restart", "dump"])
def reopened(request: pytest.FixtureRequest, target: str) -> Iterator[HeliosServer]:
    if target != "helios":
        pytest.skip("only HeliosDB speaks all protocols")
    with contextlib.closing(HeliosServer(options=ALL_PORTS)) as server:
        server.start()
        define(server)
        dump = run_program(server.info, "pg_dump")
        server.stop()
        if request.param == "restart":
            server.start()
            yield server
        else:
            with contextlib.closing(HeliosServer(options=ALL_PORTS)) as restored:
                restored.start()
                run_script(restored.info, "CREATE ROLE clerk LOGIN;\n" + dump)
                yield restored


def test_a_body_keeps_the_rules_of_its_dialect(reopened: HeliosServer) -> None:
    assert postgres(reopened, "SELECT half()")[1] == [(3.5,)]
    snowflake(reopened, "CREATE TABLE kept CLONE price")
    snowflake(reopened, "CREATE OR REPLACE TABLE price AS SELECT 'x' AS other, cents FROM kept")
    assert postgres(reopened, "SELECT half()")[1] == [(3.5,)]


def test_arguments_and_results_keep_their_declared_types(reopened: HeliosServer) -> None:
    assert databricks(reopened, "SELECT person('x').age, greet(struct('y', 1))")[1] == [("30", "y")]
    assert sql_server(reopened, "SELECT CAST(dbo.fee() AS int)")[1] == [(1235,)]


def test_a_procedure_keeps_its_ownership_chain(reopened: HeliosServer) -> None:
    assert sql_server(reopened, "EXEC offered", "clerk")[1] == [(7,)]


def test_alter_does_not_change_the_dialect(reopened: HeliosServer) -> None:
    with pytest.raises(RefusedError, match="0A000"):
        postgres(reopened, "ALTER FUNCTION half SET helios.dialect = databricks")
