"""Conditions of MySQL and T-SQL on texts that ignore case reach their index."""

import contextlib
from collections.abc import Iterator

import psycopg
import pymssql
import pymysql
import pytest
from harness.helios import HeliosServer

CONDITIONS = {
    "{0} = 'W777'": 1,
    "{0} IN ('W5', 'w6')": 2,
    "{0} BETWEEN 'W7770' AND 'W7772'": 3,
    "{0} LIKE 'W777%'": 11,
    "{0} LIKE 'W777%7%'": 1,
    "{0} LIKE 'ÄRG%'": 1,
}


@pytest.fixture(scope="module")
def words() -> Iterator[HeliosServer]:
    with contextlib.closing(HeliosServer(options=["--mysql-port", "0", "--tds-port", "0"])) as server:
        server.start()
        with psycopg.connect(server.info.dsn, autocommit=True) as session:
            for table, collation in (("mysql", "utf8mb4_0900_ai_ci"), ("tsql", "sql_latin1_general_cp1_ci_as")):
                session.execute(
                    f"""CREATE TABLE of_{table} (v varchar(9) COLLATE {collation}, c char(9) COLLATE {collation});
                    INSERT INTO of_{table} SELECT 'w' || i, 'w' || i FROM generate_series(1, 9999) i;
                    INSERT INTO of_{table} VALUES ('ärger', 'ärger');
                    CREATE INDEX ON of_{table} (v); CREATE INDEX ON of_{table} (c); ANALYZE of_{table}""".encode()
                )
        yield server


@pytest.mark.parametrize("dialect", ["mysql", "tsql"])
@pytest.mark.parametrize("column", ["v", "c"])
@pytest.mark.parametrize(("condition", "count"), CONDITIONS.items())
def test_an_index_finds_the_rows(words: HeliosServer, dialect: str, column: str, condition: str, count: int) -> None:
    driver, port, database = (
        (pymysql, words.mysql_port, "public") if dialect == "mysql" else (pymssql, words.tds_port, "helios")
    )
    query = f"SELECT v FROM of_{dialect} WHERE {condition.format(column)}"
    with driver.connect(host="127.0.0.1", port=port, user="helios", database=database, autocommit=True) as link:
        cursor = link.cursor()
        cursor.execute("DROP VIEW IF EXISTS found")
        cursor.execute(f"CREATE VIEW found AS {query}")  # T-SQL has no EXPLAIN.
        cursor.execute(query)
        assert len(cursor.fetchall()) == count
    with psycopg.connect(words.info.dsn) as session:
        assert "Index Cond" in str(session.execute("EXPLAIN TABLE found").fetchall())


@pytest.mark.parametrize(("outer", "inner"), [("v", "c"), ("c", "v")])
def test_char_joins_varchar_by_an_index(words: HeliosServer, outer: str, inner: str) -> None:
    join = f"of_mysql a JOIN of_mysql b ON b.{inner} = a.{outer} WHERE a.{inner} = 'W7'"
    with pymysql.connect(host="127.0.0.1", port=words.mysql_port, user="helios", database="public") as link:
        link.cursor().execute(f"CREATE OR REPLACE VIEW joined AS SELECT b.v FROM {join}")
    with psycopg.connect(words.info.dsn) as session:
        assert "Seq Scan" not in str(session.execute("EXPLAIN TABLE joined").fetchall())
