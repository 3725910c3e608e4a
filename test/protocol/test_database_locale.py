"""A database whose locale sorts text by a language."""

import psycopg
import pytest
from harness.target import ConnInfo


def test_text_sorts_by_the_locale(info: ConnInfo, target: str) -> None:
    if target != "helios":
        pytest.skip("PostgreSQL has only the locales of its machine")
    with psycopg.connect(info.dsn, autocommit=True) as admin:
        admin.execute("CREATE DATABASE english TEMPLATE template0 LOCALE 'en_US.UTF-8'")
        with psycopg.connect(info.with_database("english").dsn) as connection:
            connection.execute("CREATE TABLE t (a text PRIMARY KEY CHECK (a < 'D'))")
            connection.execute("INSERT INTO t VALUES ('c'), ('B'), ('a')")
            assert connection.execute("SELECT a FROM t WHERE a > 'a' ORDER BY a").fetchall() == [("B",), ("c",)]
            assert connection.execute('SELECT min(a), min(a COLLATE "C") FROM t').fetchone() == ("a", "B")
        admin.execute("DROP DATABASE english WITH (FORCE)")
