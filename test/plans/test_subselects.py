"""A correlated sub-select without an index reads its table a few times, not once for each outer row."""

from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from harness.target import Server, running

Session = psycopg.Connection[tuple[Any, ...]]
PlanNode = dict[str, Any]

SALE_COUNT = 100_000
SCHEMA = [
    "CREATE TABLE buyer AS SELECT i AS id, i % 3 AS tier FROM generate_series(1, 2000) i",
    f"CREATE TABLE sale AS SELECT i AS id, i % 2100 AS buyer, i % 7 AS price FROM generate_series(1, {SALE_COUNT}) i",
    "ANALYZE buyer, sale",
]
OF_BUYER = "FROM sale s WHERE s.buyer = b.id"
JOINED = [
    f"SELECT sum((SELECT sum(price) {OF_BUYER})) FROM buyer b",
    f"SELECT count(*) FILTER (WHERE EXISTS (SELECT {OF_BUYER} AND price = 3)) FROM buyer b",
    f"SELECT (SELECT count(*) {OF_BUYER}), count(*) FROM buyer b GROUP BY 1",
    f"SELECT rank() OVER (ORDER BY (SELECT max(id) {OF_BUYER})) FROM buyer b",
    f"SELECT coalesce((SELECT max(price) {OF_BUYER}), 0) FROM buyer b",
    f"SELECT CASE WHEN tier = 1 THEN (SELECT count(*) {OF_BUYER}) END FROM buyer b",
    f"SELECT * FROM buyer b LEFT JOIN buyer o ON o.id = (SELECT min(id) {OF_BUYER})",
]
# These stay sub-selects: they may fail for other rows, make an array, or stand in an UPDATE.
INDEXED = [
    f"SELECT CASE WHEN tier > 0 THEN (SELECT sum(price / b.tier) {OF_BUYER}) END FROM buyer b",
    f"SELECT ARRAY(SELECT id {OF_BUYER}) FROM buyer b",
    f"UPDATE buyer b SET tier = (SELECT price {OF_BUYER} ORDER BY price, id LIMIT 1)",
]


@pytest.fixture(scope="module")
def server() -> Iterator[Server]:
    with running("helios") as started:
        yield started


@pytest.fixture(scope="module")
def session(server: Server) -> Iterator[Session]:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        for statement in SCHEMA:
            connection.execute(statement.encode())
        yield connection


def explain(session: Session, statement: str) -> PlanNode:
    with session.transaction(force_rollback=True):
        [([answer],)] = session.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}".encode()).fetchall()
    return dict(answer["Plan"])


def nodes(plan: PlanNode) -> Iterator[PlanNode]:
    yield plan
    for child in plan.get("Plans", []):
        yield from nodes(child)


def count_scans(plan: PlanNode) -> float:
    return sum(int(node.get("Rows Read", 0)) for node in nodes(plan)) / SALE_COUNT


@pytest.mark.parametrize("statement", JOINED)
def test_a_subselect_becomes_a_join(session: Session, statement: str) -> None:
    assert 1 <= count_scans(explain(session, statement)) < 2


@pytest.mark.parametrize("statement", INDEXED)
def test_a_subselect_that_stays_stops_reading_its_table(session: Session, statement: str) -> None:
    assert 1 <= count_scans(explain(session, statement)) < 20


def test_a_subselect_answers_without_the_memory_for_an_index(session: Session) -> None:
    query = f"SELECT sum(cardinality(ARRAY(SELECT id {OF_BUYER}))) FROM buyer b WHERE id <= 100".encode()
    expected = session.execute("SELECT count(*) FROM sale WHERE buyer BETWEEN 1 AND 100").fetchall()
    with session.transaction():
        session.execute("SET LOCAL work_mem = '64kB'")
        assert session.execute(query).fetchall() == expected
        assert count_scans(explain(session, query.decode())) > 90


@pytest.mark.parametrize(
    ("statement", "avoided"),
    [
        ("SELECT price::float8 / sum(price) OVER () FROM sale", "WindowAgg"),
        ("SELECT net FROM sale, LATERAL (SELECT price * 2 AS due) d, LATERAL (SELECT due - 1 AS net) n", "Nested Loop"),
    ],
)
def test_a_plan_needs_no_operator_that_one_thread_runs(session: Session, statement: str, avoided: str) -> None:
    assert avoided not in [node["Node Type"] for node in nodes(explain(session, statement))]
