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


@pytest.mark.parametrize(("provider", "locale", "order"), [("icu", "sv-SE", "aBzä"), ("builtin", "C.UTF-8", "Bazä")])
def test_text_sorts_by_the_provider(info: ConnInfo, target: str, provider: str, locale: str, order: str) -> None:
    if target != "helios":
        pytest.skip("PostgreSQL 15 has no builtin provider")
    with psycopg.connect(info.dsn, autocommit=True) as admin:
        clauses = f"LOCALE_PROVIDER {provider} {provider}_LOCALE '{locale}'"
        admin.execute(f"CREATE DATABASE sorted TEMPLATE template0 {clauses}")
        with psycopg.connect(info.with_database("sorted").dsn) as connection:
            letters = "SELECT string_agg(x, '' ORDER BY x) FROM unnest('{ä,z,B,a}'::text[]) x"
            assert connection.execute(letters).fetchone() == (order,)
        admin.execute("DROP DATABASE sorted WITH (FORCE)")
