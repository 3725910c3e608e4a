"""Pages, queues and look-ups read as many rows of a large table as of one with a tenth of its size."""

from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from harness.target import Server

Session = psycopg.Connection[tuple[Any, ...]]
PlanNode = dict[str, Any]

SIZES = (30_000, 300_000)
READ_ROWS_MAX = 3_000  # Half of the smallest table. Each shard reads a batch ahead.
SCHEMA = """
CREATE TABLE buyer (id int PRIMARY KEY, mail varchar(40) UNIQUE);
INSERT INTO buyer SELECT i, 'm' || i FROM generate_series(1, {n} / 5) i;
CREATE TABLE sale (id bigint PRIMARY KEY, buyer bigint, payer int, at timestamp, shop int, state text, code text);
INSERT INTO sale SELECT i, 1 + i % ({n} / 5), nullif(i / 3, 0), timestamp '2020-01-01' + i / 2 * interval '1 min',
  i % 4, CASE WHEN i > {n} - 5 THEN 'open' ELSE 'paid' END, 'C' || i FROM generate_series(1, {n}) i;
CREATE INDEX ON sale (buyer); CREATE INDEX ON sale (payer); CREATE INDEX ON sale (at);
CREATE INDEX ON sale (shop, code); CREATE INDEX ON sale (lower(code));
CREATE INDEX ON sale (id) WHERE state <> 'paid';
CREATE TABLE line (sale bigint, place int, price int, PRIMARY KEY (sale, place));
INSERT INTO line SELECT 1 + i / 2, i % 2, i % 7 FROM generate_series(0, {n}) i;
CREATE TABLE visit (id int PRIMARY KEY) PARTITION BY HASH (id);
CREATE TABLE visit0 PARTITION OF visit FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE visit1 PARTITION OF visit FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO visit SELECT generate_series(1, {n} / 2);
CREATE FUNCTION me() RETURNS int LANGUAGE plpgsql STABLE AS 'BEGIN RETURN 7; END';
CREATE FUNCTION sales_in(int) RETURNS SETOF sale LANGUAGE sql STABLE AS 'SELECT * FROM sale WHERE shop = $1';
CREATE VIEW total AS SELECT s.*, (SELECT sum(price) FROM line WHERE sale = s.id) AS due FROM sale s;
CREATE VIEW bill AS SELECT t.*, mail FROM total t JOIN buyer b ON b.id = t.buyer;
ANALYZE buyer, sale, line, visit
"""
PREPARED = """
PREPARE optional (int) AS SELECT * FROM sale WHERE $1 IS NULL OR payer = $1;
PREPARE in_state (text) AS SELECT * FROM sale WHERE state = $1;
PREPARE wide (bigint, int2[]) AS SELECT * FROM buyer WHERE id = $1 OR id = ANY ($2)
"""
STATEMENTS = [
    # Conditions.
    "SELECT * FROM sale WHERE buyer = 5 OR payer = 9",
    "SELECT * FROM line WHERE (sale, place) IN ((3, 0), (900, 1))",
    "SELECT * FROM sale WHERE buyer = (SELECT id FROM buyer WHERE mail = 'm3')",
    "SELECT * FROM sale WHERE id = ANY (ARRAY(SELECT id FROM buyer WHERE id < 4))",
    "SELECT * FROM sale WHERE payer = me()",
    "SELECT * FROM sale WHERE lower(code) IN ('c5', 'c77')",
    "SELECT * FROM sale WHERE lower(code) BETWEEN 'c0' AND 'c1'",
    "SELECT * FROM sale WHERE at > now() - interval '1 day' OR id = 1",
    "SELECT * FROM sale WHERE payer IS NULL",
    "SELECT * FROM sale WHERE state = 'open'",
    "SELECT * FROM sale WHERE code = 'C77'",
    "SELECT * FROM sales_in(3) WHERE id = 7",
    "UPDATE line SET price = 1 WHERE ctid IN (SELECT ctid FROM line WHERE sale = 8 LIMIT 5)",
    "EXECUTE optional (9)",
    "EXECUTE in_state ('open')",
    "EXECUTE wide (9, '{1,2}')",
    # Joins.
    "SELECT * FROM sale s JOIN buyer b ON b.id = s.buyer WHERE s.id = 5",
    "SELECT * FROM buyer b JOIN sale s ON s.buyer = b.id OR s.payer = b.id WHERE mail = 'm3'",
    "SELECT * FROM sale a JOIN sale b ON b.at BETWEEN a.at AND a.at + interval '2 min' WHERE a.id = 5",
    "SELECT k, (SELECT max(code) FROM sale WHERE shop = k) FROM generate_series(0, 3) k",
    # Sub-selects in the select lists of views.
    "SELECT * FROM total WHERE payer = 9",
    "SELECT * FROM total t JOIN buyer b ON b.id = t.buyer WHERE mail = 'm3'",
    "SELECT sum(due) FROM bill WHERE mail = 'm3'",
    "SELECT * FROM total ORDER BY at LIMIT 5",
    "SELECT * FROM bill ORDER BY at LIMIT 5",
    # First rows.
    "SELECT * FROM sale WHERE (at, id) > ('2020-01-05', 3) ORDER BY at, id LIMIT 5",
    "SELECT * FROM sale WHERE at > (SELECT at FROM sale WHERE id = 9000) ORDER BY at LIMIT 5",
    "SELECT * FROM sale ORDER BY at DESC, code LIMIT 5",
    "SELECT * FROM sale ORDER BY lower(code) LIMIT 5",
    "SELECT * FROM buyer b JOIN sale s ON b.id = s.buyer ORDER BY at LIMIT 5",
    "SELECT * FROM sale s WHERE EXISTS (SELECT FROM line WHERE sale = s.id AND price > 1) ORDER BY at LIMIT 5",
    "SELECT id, (SELECT sum(price) FROM line WHERE sale = s.id) FROM sale s ORDER BY at LIMIT 5",
    "SELECT * FROM sale s, LATERAL (SELECT json_agg(price) FROM line WHERE sale = s.id) l ORDER BY at LIMIT 5",
    "SELECT id, code, count(place) FROM sale LEFT JOIN line ON line.sale = id GROUP BY id ORDER BY id LIMIT 5",
    "SELECT DISTINCT ON (buyer) * FROM sale ORDER BY buyer, at DESC LIMIT 5",
    "SELECT id FROM sale UNION ALL SELECT sale FROM line ORDER BY 1 DESC LIMIT 5",
    "SELECT id, lead(id) OVER (ORDER BY at) FROM sale ORDER BY at LIMIT 5",
    "SELECT id, rank() OVER (PARTITION BY buyer ORDER BY at) FROM sale ORDER BY buyer LIMIT 5",
    "SELECT * FROM (SELECT id, rank() OVER (ORDER BY at) FROM sale) r WHERE rank <= 5",
    "SELECT min(at), max(payer), (SELECT max(id) FROM visit) FROM sale",
    (
        "UPDATE sale SET shop = 1 WHERE id = "
        "(SELECT id FROM sale WHERE state = 'paid' ORDER BY at, id LIMIT 1 FOR UPDATE SKIP LOCKED)"
    ),
]


@pytest.fixture(scope="module")
def session(server: Server) -> Iterator[Session]:
    with psycopg.connect(server.info.dsn, autocommit=True) as connection:
        for size in SIZES:
            connection.execute(f"CREATE SCHEMA n{size}; SET search_path = n{size}".encode())
            for statement in SCHEMA.format(n=size).split(";\n"):
                connection.execute(statement.encode())
        connection.execute(PREPARED)
        yield connection


def explain(session: Session, statement: str, size: int) -> PlanNode:
    session.execute(f"SET search_path = n{size}".encode())
    [([answer],)] = session.execute(f"EXPLAIN (ANALYZE, FORMAT JSON) {statement}".encode()).fetchall()
    return dict(answer["Plan"])


def total(node: PlanNode, field: str) -> int:
    return int(node.get(field, 0)) + sum(total(child, field) for child in node.get("Plans", []))


@pytest.mark.parametrize("statement", STATEMENTS)
def test_rows_read_do_not_grow_with_the_table(session: Session, statement: str) -> None:
    for size in SIZES:
        assert 0 < total(explain(session, statement, size), "Rows Read") < READ_ROWS_MAX, size


def test_merged_partitions_drive_a_join(session: Session) -> None:
    # Over groups, the planner holds a hash join of the small tables to be cheaper than the look-ups.
    page = "SELECT * FROM visit JOIN sale USING (id) ORDER BY visit.id LIMIT 5"
    assert 0 < total(explain(session, page, SIZES[1]), "Rows Read") < READ_ROWS_MAX


def test_a_scan_tells_what_it_has_read_and_removed(session: Session) -> None:
    plan = explain(session, "SELECT * FROM sale WHERE id % 10 = 0", SIZES[0])
    assert (total(plan, "Rows Read"), total(plan, "Rows Removed by Filter")) == (30_000, 27_000)


def test_a_right_guess_shows_one_plan(session: Session) -> None:
    plan = explain(session, "SELECT id FROM sale WHERE id + 0 > 1 ORDER BY at, id LIMIT 2", SIZES[1])
    assert (plan["Second Plan"], len(plan["Plans"])) == ("not needed", 1)


def test_a_wrong_guess_is_given_up(session: Session) -> None:
    far = "SELECT id FROM sale WHERE id + 0 > 299000 ORDER BY at, id LIMIT 2"
    plan = explain(session, far, SIZES[1])
    first, second = plan["Plans"]
    assert (plan["Node Type"], second["Actual Rows"]) == ("Fallback", 2)
    assert total(first, "Rows Read") < SIZES[1] / 20
    assert session.execute(far).fetchall() == [(299_001,), (299_002,)]


def test_a_join_of_int_with_bigint_is_hashed(session: Session) -> None:
    for join in ("buyer b ON b.id = s.buyer", "line l ON l.sale = s.payer"):
        assert "Hash Join" in str(explain(session, f"SELECT count(*) FROM sale s JOIN {join}", SIZES[0]))


def test_a_report_by_a_small_dimension_does_not_look_up_each_fact(session: Session) -> None:
    report = """SELECT d.name, s.at, b.mail, count(*)
        FROM (VALUES (0, 'a'), (1, 'b'), (2, 'c'), (3, 'd')) d (shop, name)
        JOIN sale s ON s.shop + 0 = d.shop JOIN buyer b ON b.id = s.buyer GROUP BY 1, 2, 3 ORDER BY 1, 2, 3 LIMIT 10"""
    assert "Nested Loop" not in str(explain(session, report, SIZES[1]))


def test_an_open_range_does_not_replace_the_key_of_a_hash_join(session: Session) -> None:
    """300 sales pass the conditions, of which the planner expects one."""
    join = """SELECT count(*) FROM sale s JOIN buyer b ON b.id % 1000 = s.shop AND b.id > s.payer
        WHERE s.id * 0 = 0 AND s.shop * 0 = 0 AND s.buyer * 0 = 0 AND s.id <= 300"""
    assert total(explain(session, join, SIZES[0]), "Rows Read") < 2 * SIZES[0]


def test_an_empty_table_gets_no_statistics(session: Session) -> None:
    """They would go on to say that all its rows have one value."""
    session.execute("CREATE TEMP TABLE fresh (k int); ANALYZE fresh; INSERT INTO fresh SELECT generate_series(1, 3000)")
    assert explain(session, "SELECT * FROM fresh a JOIN fresh b USING (k)", SIZES[0])["Plan Rows"] < 3000**2 / 100
