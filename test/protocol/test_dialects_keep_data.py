"""Statements of other systems that would lose data if they meant what they mean in PostgreSQL."""

from collections.abc import Callable

import pymssql
import pytest
from harness.helios import HeliosServer
from harness.protocols import HOST, RefusedError, databricks, mysql, post, postgres, snowflake, sql_server


def test_a_long_name_drops_no_table_that_begins_alike(all_ports: HeliosServer) -> None:
    stem = "model_" * 11
    for end in ("", "old", "new"):
        snowflake(all_ports, f"CREATE OR REPLACE TABLE {stem}{end} AS SELECT '{end}' AS word")
    snowflake(all_ports, f"DROP TABLE IF EXISTS {stem} CASCADE")
    snowflake(all_ports, f"ALTER TABLE {stem}new RENAME TO {stem}")
    assert snowflake(all_ports, f"SELECT * FROM {stem}, {stem}old")[1] == [("new", "old")]


def test_a_smaller_scale_is_refused(all_ports: HeliosServer) -> None:
    snowflake(all_ports, "CREATE TABLE prices (price NUMBER(6,2))")
    snowflake(all_ports, "ALTER TABLE prices ALTER price SET DATA TYPE NUMBER(9,2)")
    with pytest.raises(RefusedError):
        snowflake(all_ports, "ALTER TABLE prices ALTER price SET DATA TYPE NUMBER(9,1)")


def test_fields_of_a_struct_get_the_names_and_types_of_the_column(all_ports: HeliosServer) -> None:
    databricks(all_ports, "CREATE TABLE trips (stop STRUCT<n: INT, place: STRUCT<town: STRING>>)")
    databricks(all_ports, "INSERT INTO trips VALUES (struct(1, struct('Ulm'))), (struct(2, struct('Graz')))")
    databricks(all_ports, "INSERT INTO trips SELECT struct(3, struct('Bern'))")
    rows = databricks(all_ports, "SELECT stop.n, stop.place.town FROM trips ORDER BY 1")[1]
    assert rows == [("1", "Ulm"), ("2", "Graz"), ("3", "Bern")]
    with pytest.raises(RefusedError):
        databricks(all_ports, "INSERT INTO trips VALUES (struct('many', struct('Ulm')))")


def test_a_filter_that_tests_nothing_deletes_nothing(all_ports: HeliosServer) -> None:
    post(all_ports, "/indexes", {"name": "kept", "dimension": 2})
    for empty in ({"$and": []}, {"$or": [{}]}):
        with pytest.raises(RefusedError, match="400"):
            post(all_ports, "/pinecone/kept/vectors/delete", {"filter": empty})


def test_a_moved_table_keeps_its_columns_when_its_old_database_goes(all_ports: HeliosServer) -> None:
    for table in ("first", "second"):  # The second finds its types there already.
        mysql(all_ports, "CREATE DATABASE draft")
        mysql(all_ports, "CREATE TABLE draft.t (size ENUM('s', 'm') DEFAULT 'm', days SET('mo', 'tu'))")
        mysql(all_ports, "INSERT INTO draft.t VALUES ('s', 'tu')")
        mysql(all_ports, f"RENAME TABLE draft.t TO public.{table}")
        mysql(all_ports, "DROP DATABASE draft")
        mysql(all_ports, f"INSERT INTO {table} (days) VALUES ('mo')")
        assert mysql(all_ports, f"SELECT * FROM {table} ORDER BY 1")[1] == [("s", "tu"), ("m", "mo")]


def test_mysql_ends_an_endless_recursion(all_ports: HeliosServer) -> None:
    count = "WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE {}) SELECT count(*) FROM r"
    assert mysql(all_ports, count.format("n < 1000"))[1] == [(1000,)]
    with pytest.raises(RefusedError, match="3636"):
        mysql(all_ports, count.format("true"))


def test_a_key_keeps_the_columns_that_are_not_dropped(all_ports: HeliosServer) -> None:
    mysql(all_ports, "CREATE TABLE seats (hall int, seat int, note int, UNIQUE KEY (hall, seat), KEY (note, hall))")
    mysql(all_ports, "ALTER TABLE seats DROP hall")
    assert sorted((row[1], row[4]) for row in mysql(all_ports, "SHOW KEYS FROM seats")[1]) == [(0, "seat"), (1, "note")]


def test_holdlock_covers_rows_that_are_not_there(all_ports: HeliosServer) -> None:
    postgres(all_ports, "CREATE TABLE claims (n int)")
    with pymssql.connect(HOST, "helios", "any", port=str(all_ports.tds_port)) as holder:
        holder.cursor().execute("SELECT n FROM claims WITH (HOLDLOCK) WHERE n = 1")
        with pytest.raises(RefusedError, match="1222"):
            sql_server(all_ports, "SET LOCK_TIMEOUT 1 INSERT claims VALUES (1)")


def test_a_table_variable_is_not_read_without_the_rows_that_a_rollback_took(all_ports: HeliosServer) -> None:
    batch = "COMMIT DECLARE @t TABLE (n int) BEGIN TRAN INSERT @t VALUES (1) {} BEGIN TRAN SELECT n FROM @t"
    assert sql_server(all_ports, batch.format("COMMIT"))[1] == [(1,)]
    with pytest.raises(RefusedError):
        sql_server(all_ports, batch.format("ROLLBACK"))


@pytest.mark.parametrize("maker", [mysql, sql_server])
def test_a_key_of_texts_is_the_primary_key_for_all(
    all_ports: HeliosServer, maker: Callable[[HeliosServer, str], object]
) -> None:
    table = f"codes_of_{maker.__name__}"
    maker(all_ports, f"CREATE TABLE {table} (code varchar(10) PRIMARY KEY, n int)")
    postgres(all_ports, f"CREATE PUBLICATION {table} FOR TABLE {table}")
    maker(all_ports, f"INSERT INTO {table} VALUES ('Ab', 1)")
    maker(all_ports, f"UPDATE {table} SET n = 2 WHERE code = 'aB'")
    assert postgres(all_ports, f"SELECT n FROM {table}")[1] == [(2,)]
    kind = f"SELECT constraint_type FROM information_schema.table_constraints WHERE table_name = '{table}'"
    for reader in (postgres, mysql, sql_server):
        assert reader(all_ports, f"{kind} AND constraint_type <> 'CHECK'")[1] == [("PRIMARY KEY",)]


def test_conditions_of_a_table_mean_what_they_mean_in_where(all_ports: HeliosServer) -> None:
    sql_server(
        all_ports,
        "CREATE TABLE flags (a bit, code varchar(5), day date, CHECK (isnull(a, 0) = 1 OR code = 7),"
        " kind AS CASE WHEN a = 1 AND day > '2020-01-01' THEN 'new' ELSE 'old' END)",
    )
    sql_server(all_ports, "CREATE UNIQUE INDEX one_a_day ON flags (day) WHERE a = 1 AND day > '2020-01-01'")
    sql_server(all_ports, "INSERT INTO flags (a, code, day) VALUES (1, '1', '2021-01-01'), (0, '07', '2021-01-01')")
    for refused in ("NULL, '8', NULL", "1, '2', '2021-01-01'"):
        with pytest.raises(RefusedError):
            sql_server(all_ports, f"INSERT INTO flags (a, code, day) VALUES ({refused})")
    assert postgres(all_ports, "SELECT kind FROM flags ORDER BY a")[1] == [("old",), ("new",)]


def test_signs_in_names_of_sql_server_stay(all_ports: HeliosServer) -> None:
    sql_server(all_ports, "CREATE TABLE signs ([a=b] int CONSTRAINT five DEFAULT 5, [x]]y] int)")
    sql_server(all_ports, "CREATE INDEX [k$1] ON signs ([a=b]); EXEC sp_rename 'signs.[x]]y]', 'z', 'COLUMN'")
    assert sql_server(all_ports, "SELECT name FROM sys.indexes WHERE object_id = object_id('signs')")[1] == [("k$1",)]
    sql_server(all_ports, "ALTER TABLE signs DROP CONSTRAINT five; INSERT INTO signs (z) VALUES (1)")
    assert sql_server(all_ports, "SELECT * FROM signs")[1] == [(None, 1)]
