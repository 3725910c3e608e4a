"""Rights, damage, memory and recall of search indexes."""

import random
import re

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.paths import ROOT
from harness.target import wait_until
from search import corpus

ORDERS = {
    "by_words": f"body <@> '{' '.join(corpus.WORDS)}'",
    "by_meaning": f"embedding <-> '{[0] * corpus.DIMENSIONS}'",
}


def column(session: psycopg.Connection, sql: str) -> list:
    return [row[0] for row in session.execute(sql)]


def noise(dimensions: int, count: int) -> str:
    """A query for numbered vectors."""
    return (
        f"SELECT n AS id, array_agg(random() - 0.5)::vector({dimensions}) AS v"
        f" FROM generate_series(1, {count}) n, generate_series(1, {dimensions}) GROUP BY n"
    )


def test_rows_that_a_policy_hides_never_appear(server: HeliosServer) -> None:
    with corpus.connect(server.info.dsn) as session:
        corpus.create(session, random.Random(1))
        session.execute("CREATE ROLE reader; CREATE ROLE stranger; GRANT SELECT ON doc TO reader")
        probe = "SELECT 'w1' <@> to_bm25query('w1', 'by_words')"
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            session.execute(f"SET ROLE stranger; {probe}")
        session.execute("ALTER TABLE doc ENABLE ROW LEVEL SECURITY")
        session.execute("CREATE POLICY own ON doc USING (tenant = current_setting('app.tenant')::int)")
        session.execute("SET ROLE reader")
        for tenant in (7, 8):
            session.execute(f"SET app.tenant = {tenant}")
            for order in ORDERS.values():
                assert column(session, f"SELECT tenant FROM doc ORDER BY {order} LIMIT 10") == [tenant] * 10
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            session.execute(probe)


@pytest.mark.parametrize("index", ORDERS)
def test_a_damaged_index_is_named_and_reindex_mends_it(server: HeliosServer, index: str) -> None:
    rng = random.Random(2)
    with corpus.connect(server.info.dsn) as session:
        corpus.create(session, rng)
        (space,) = column(session, f"SELECT relfilenode FROM pg_class WHERE relname = '{index}'")
        (path,) = server.data_dir.rglob(f"{space}.segments/*.content")
        with path.open("r+b") as file:
            file.write(bytes(path.stat().st_size // 2))
        with pytest.raises(psycopg.errors.IndexCorrupted, match=f'index "{index}" is damaged'):
            session.execute(f"SELECT id FROM doc ORDER BY {ORDERS[index]} LIMIT 100")
        session.execute(f"REINDEX INDEX CONCURRENTLY {index}")
        corpus.check(session, rng)
        wait_until(lambda: not path.exists(), 120, "the removal of the damaged file")


def test_a_restart_keeps_the_segments(server: HeliosServer) -> None:
    rng = random.Random(3)
    with corpus.connect(server.info.dsn) as session:
        corpus.create(session, rng)
    written = {path: path.stat().st_mtime_ns for path in server.data_dir.rglob("*.content")}
    server.kill()
    server.restart()
    with corpus.connect(server.info.dsn) as session:
        corpus.check(session, rng)
    assert len(written) == 2 and written == {path: path.stat().st_mtime_ns for path in written}


def test_an_index_that_outgrows_memory_goes_to_disk(server: HeliosServer) -> None:
    with psycopg.connect(server.info.dsn, autocommit=True) as session:
        session.execute("CREATE EXTENSION vector; CREATE TABLE item (id int PRIMARY KEY, v vector(2))")
        session.execute("CREATE INDEX grown ON item USING ivfflat (v) WITH (lists = 1)")
        assert column(session, "SELECT on_disk FROM helios_vector_indexes") == [False]
        session.execute("INSERT INTO item SELECT n, ARRAY[n / 1000, n % 1000] FROM generate_series(1, 800000) n")
        wait_until(lambda: column(session, "SELECT on_disk FROM helios_vector_indexes") == [True], 240, "the move")
        notices: list[str] = []
        session.add_notice_handler(lambda notice: notices.append(notice.message_primary or ""))
        nearest = "SELECT id FROM item ORDER BY v <-> '[70,7]' LIMIT 1"
        assert column(session, nearest) == [70007]
        session.execute("DROP INDEX grown; CREATE INDEX ON item USING hnsw (v vector_l2_ops)")
        assert notices[0].endswith("it is kept on disk") and column(session, nearest) == [70007]


@pytest.mark.parametrize("on_disk", ["on", "off"])
@pytest.mark.parametrize("method", ["hnsw", "ivfflat"])
def test_the_default_target_holds_on_noise(server: HeliosServer, method: str, on_disk: str) -> None:
    with psycopg.connect(server.info.dsn, autocommit=True) as session:
        session.execute(f"CREATE EXTENSION vector; SELECT setseed(0.5); CREATE TABLE item AS {noise(64, 8000)}")
        session.execute(f"CREATE INDEX ON item USING {method} (v vector_cosine_ops) WITH (on_disk = {on_disk})")
        search = "SELECT id FROM item ORDER BY (v <=> '{}') {} LIMIT 10"
        exact = {v: set(column(session, search.format(v, "+ 0"))) for _, v in session.execute(noise(64, 200))}

        def recall() -> float:
            return sum(len(ids.intersection(column(session, search.format(v, "")))) for v, ids in exact.items()) / 2000

        assert recall() >= 0.95
        assert column(session, "SELECT estimated_recall FROM helios_vector_indexes")[0] >= 0.95
        session.execute("SET hnsw.ef_search = 10; SET ivfflat.probes = 1")
        assert recall() < 0.9


@pytest.mark.parametrize(
    ("value", "opclass", "operator"),
    [
        ("v", "vector_ip_ops", "<#>"),
        ("v", "vector_l1_ops", "<+>"),
        ("v::halfvec(70)", "halfvec_cosine_ops", "<=>"),
        ("v::sparsevec(70)", "sparsevec_l2_ops", "<->"),
        ("binary_quantize(v)::bit(70)", "bit_hamming_ops", "<~>"),
    ],
)
def test_each_kind_of_vector_can_lie_on_disk(server: HeliosServer, value: str, opclass: str, operator: str) -> None:
    with corpus.connect(server.info.dsn) as session:
        session.execute(f"CREATE EXTENSION vector; SELECT setseed(0.5); CREATE TABLE item AS {noise(70, 2000)}")
        session.execute(f"CREATE INDEX ON item USING hnsw (({value}) {opclass}) WITH (on_disk)")
        distance = f"{value} {operator} (SELECT {value} FROM item WHERE id = 1)"
        search = f"SELECT {distance} FROM item ORDER BY 1 LIMIT 10"
        assert "probe on disk" in "".join(column(session, f"EXPLAIN ANALYZE {search}"))
        assert column(session, search) == sorted(column(session, f"SELECT {distance} FROM item"))[:10]


def test_a_filter_on_json_finds_rows_beside_some_that_it_cannot_cast(server: HeliosServer) -> None:
    with corpus.connect(server.info.dsn) as session:
        session.execute(
            "CREATE EXTENSION vector; CREATE TABLE item AS SELECT n, ARRAY[n]::vector(1) AS v,"
            " jsonb_build_object('k', CASE n WHEN 5 THEN 'none' ELSE (n % 100)::text END) AS meta"
            " FROM generate_series(1, 9000) n; CREATE INDEX ON item USING hnsw (v vector_l2_ops)"
        )
        search = (
            "SELECT n FROM item WHERE CASE WHEN n = 5 THEN true ELSE (meta ->> 'k')::int > 98 END"
            " ORDER BY v <-> '[0]' LIMIT 3"
        )
        wait_until(lambda: "exact" in "".join(column(session, f"EXPLAIN ANALYZE {search}")), 120, "kept columns")
        session.execute("""UPDATE item SET meta = '{"k": 100}' WHERE n = 7""")
        assert column(session, search) == [5, 7, 99]


def test_the_examples_of_the_manual_run_and_fusion_uses_both_indexes(server: HeliosServer) -> None:
    examples = re.findall(r"```sql\n(.*?)```", (ROOT / "docs/develop/text-search.md").read_text(), re.DOTALL)
    with corpus.connect(server.info.dsn) as session:
        for example in examples:
            session.execute(example)
        assert column(session, examples[-1])[0] == 1
        assert "".join(column(session, f"EXPLAIN {examples[-1]}")).count("Order By:") == 2
