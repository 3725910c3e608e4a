"""Each way to the rows gives PostgreSQL's answer. HELIOSDB_PAGE_SEEDS=FIRST:END chooses the queries."""

import os

import psycopg
import pytest
from harness.target import Server, running
from page_queries import SCHEMA, PageQueries

Answers = dict[int, list[tuple[object, ...]]]

SEEDS = range(*map(int, os.environ.get("HELIOSDB_PAGE_SEEDS", "0:600").split(":")))
SWITCHES = ("first_rows", "incremental_sort", "bitmapscan", "skipscan", "indexscan", "seqscan", "nestloop")
VARIANTS = (*(f"enable_{name} = off" for name in SWITCHES), "vector_rows = 3")


def zone_of(seed: int) -> str:
    """Clocks are set back in the second one, between the values of the data."""
    return "SET timezone = 'UTC'" if seed % 3 else "SET timezone = 'Europe/Berlin'"


@pytest.fixture(scope="module")
def expected() -> Answers:
    answers = {}
    with running("pg") as postgres, psycopg.connect(postgres.info.dsn, autocommit=True) as session:
        session.execute(SCHEMA)
        # Its indexes take local times to be in the order of moments, and miss rows where clocks are set.
        session.execute("DROP INDEX t_a_at_idx, t_at_idx, t_at_idx1, p_at_idx; SET jit = off")
        for seed in SEEDS:
            session.execute(zone_of(seed).encode())
            answers[seed] = session.execute(PageQueries(seed).query().encode()).fetchall()
    return answers


def test_all_ways_give_the_same_rows(server: Server, expected: Answers) -> None:
    wrong = []
    with psycopg.connect(server.info.dsn, autocommit=True, prepare_threshold=None) as session:
        for statement in SCHEMA.split(";"):
            session.execute(statement.encode())
        for seed, rows in expected.items():
            query = PageQueries(seed).query()
            for setting in ("enable_first_rows = on", VARIANTS[seed % len(VARIANTS)]):
                session.execute(f"RESET ALL; {zone_of(seed)}; SET {setting}".encode())
                try:
                    if session.execute(query.encode()).fetchall() != rows:
                        wrong.append(f"seed {seed}, {setting}: {query}")
                except psycopg.Error as error:
                    pytest.fail(f"seed {seed}, {setting}: {query}\n{error}")
    assert not wrong, "\n".join(wrong)
