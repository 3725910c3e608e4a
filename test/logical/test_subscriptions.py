"""HeliosDB follows PostgreSQL, and another HeliosDB: what arrives, and what happens at conflicts."""

from collections.abc import Iterator

import pytest
from harness.target import ConnInfo
from subscribing import Pair, await_true, rows, sqlstate, value

# So random that PostgreSQL stores it outside of its row.
LARGE = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 2000) i)"


@pytest.fixture(params=["postgres_db", "second_helios_db"])
def pair(request: pytest.FixtureRequest, helios_db: ConnInfo) -> Iterator[Pair]:
    both = Pair(request.getfixturevalue(request.param), helios_db)
    yield both
    both.drop()


@pytest.mark.parametrize("options", ["", "binary = true"])
def test_rows_are_copied_and_then_follow(pair: Pair, options: str) -> None:
    pair.both("""
        CREATE TYPE mood AS ENUM ('low', 'high');
        CREATE DOMAIN positive AS int CHECK (VALUE > 0);
        CREATE TABLE "Odd ""name" (id int PRIMARY KEY, t text, n numeric(8,2), f float8,
          at timestamptz, span interval, j jsonb, a int[], b bytea, m mood, p positive, c char(3))""")
    table = '"Odd ""name"'
    fill = rf"""INSERT INTO {table} SELECT i, E'tab\t\\.\n é' || i, i / 3.0, i / 7.0::float8,
        '2020-02-03 04:05:06.7+08', '-1 day +2 hours', '{{"k": [1]}}', ARRAY[i, NULL], '\x00ff', 'high',
        i, 'x' FROM generate_series"""
    pair.write(f"{fill}(1, 100) i")
    pair.subscribe(options)
    pair.assert_same(table)
    pair.write(
        f"{fill}(101, 200) i",
        f"INSERT INTO {table} (id) VALUES (0)",
        f"UPDATE {table} SET t = NULL, m = 'low' WHERE id % 3 = 0",
        f"UPDATE {table} SET id = id + 1000 WHERE id % 5 = 0",
        f"DELETE FROM {table} WHERE id % 7 = 1",
    )
    pair.assert_same(table)
    assert value(pair.target, f"SELECT count(*) > 150 FROM {table}") == "t"


def test_large_values_that_stay_are_kept(pair: Pair) -> None:
    pair.both("CREATE TABLE t (id int PRIMARY KEY, n int, large text)")
    pair.subscribe()
    pair.await_ready()
    pair.write(f"INSERT INTO t VALUES (1, 0, {LARGE})", "UPDATE t SET n = 1", "UPDATE t SET id = 2")
    pair.assert_same("t")
    assert rows(pair.target, "SELECT id, n, length(large) FROM t") == [("2", "1", "64000")]


def test_a_whole_row_as_identity_changes_one_of_its_twins(pair: Pair) -> None:
    pair.both("CREATE TABLE t (a int, j json, span interval, large text)")
    pair.write(
        "ALTER TABLE t REPLICA IDENTITY FULL",
        "INSERT INTO t SELECT NULL, '{}', '1 day' FROM generate_series(1, 3)",
        f"INSERT INTO t VALUES (1, NULL, '1 day', {LARGE}), (1, NULL, '24 hours', {LARGE})",
    )
    pair.subscribe()
    pair.await_ready()
    one_twin = "WHERE ctid = (SELECT ctid FROM t WHERE a IS NULL LIMIT 1)"
    pair.write(
        f"UPDATE t SET a = 7 {one_twin}",
        f"DELETE FROM t {one_twin}",
        "UPDATE t SET a = 2 WHERE span::text = '24:00:00'",
    )
    pair.assert_same("t")
    assert value(pair.target, "SELECT count(*) FROM t") == "4"


def test_identity_columns_and_unique_indexes_identify_rows(pair: Pair) -> None:
    pair.both("""
        CREATE TABLE t (code text NOT NULL UNIQUE, id int GENERATED ALWAYS AS IDENTITY, v int,
          twice int GENERATED ALWAYS AS (v * 2) STORED)""")
    pair.write(
        "ALTER TABLE t REPLICA IDENTITY USING INDEX t_code_key",
        "INSERT INTO t (code, v) VALUES ('a', 1)",
    )
    pair.subscribe()
    pair.await_ready()
    pair.write(
        "INSERT INTO t (code, v) VALUES ('b', 2), ('c', 3)",
        "UPDATE t SET id = DEFAULT, code = 'z', v = 9 WHERE code = 'a'",
        "DELETE FROM t WHERE code = 'b'",
    )
    pair.assert_same("t")


def test_truncate_keeps_its_place_among_the_changes(pair: Pair) -> None:
    pair.both("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int REFERENCES a)")
    pair.subscribe()
    pair.await_ready()
    pair.write(
        "INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)",
        "INSERT INTO a VALUES (2); TRUNCATE a CASCADE; INSERT INTO a VALUES (1), (3)",
    )
    pair.assert_same("a", "b")


def test_the_target_may_be_partitioned_and_have_more_columns(pair: Pair) -> None:
    pair.write("CREATE TABLE t (id int PRIMARY KEY, v text)", "INSERT INTO t VALUES (1, 'a'), (20, 'b')")
    rows(
        pair.target,
        """CREATE TABLE t (extra text DEFAULT 'here', v varchar(5), id bigint PRIMARY KEY)
             PARTITION BY RANGE (id);
           CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10);
           CREATE TABLE high PARTITION OF t DEFAULT""",
    )
    pair.subscribe()
    pair.await_ready()
    rows(pair.target, "UPDATE t SET extra = 'own' WHERE id = 1")
    pair.write("UPDATE t SET id = 11 WHERE id = 1", "INSERT INTO t VALUES (2, 'c')")
    pair.write("DELETE FROM t WHERE id = 20")
    pair.await_applied()
    assert rows(pair.target, "SELECT tableoid::regclass, * FROM t ORDER BY id") == [
        ("low", "here", "c", "2"),
        ("high", "own", "a", "11"),
    ]


def test_a_partitioned_table_is_published_by_its_root(pair: Pair) -> None:
    pair.write(
        """CREATE TABLE t (id int PRIMARY KEY) PARTITION BY RANGE (id);
           CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (10);
           CREATE TABLE high PARTITION OF t DEFAULT;
           CREATE PUBLICATION p FOR TABLE t WITH (publish_via_partition_root = true)""",
        "INSERT INTO t VALUES (1), (2), (30)",
    )
    rows(pair.target, "CREATE TABLE t (id int PRIMARY KEY)")
    pair.subscribe()
    pair.await_ready()
    pair.write("UPDATE t SET id = 40 WHERE id = 1")
    pair.assert_same("t")


def test_row_filters_and_column_lists_hold_for_the_copy_too(pair: Pair) -> None:
    if pair.source_version < 15:
        pytest.skip("the publisher has no row filters")
    pair.write(
        """CREATE TABLE t (id int PRIMARY KEY, secret text, v int);
           CREATE PUBLICATION p FOR TABLE t (id, v) WHERE (id < 3);
           CREATE PUBLICATION q FOR TABLE t (id, v) WHERE (id > 8)""",
        "INSERT INTO t SELECT i, 'hidden', i FROM generate_series(1, 10) i",
    )
    rows(pair.target, "CREATE TABLE t (id int PRIMARY KEY, secret text, v int)")
    pair.subscribe(publications="p, q")
    pair.await_ready()
    pair.write("UPDATE t SET id = 50 WHERE id = 5", "UPDATE t SET id = 5 WHERE id = 1")
    pair.await_applied()
    assert rows(pair.target, "SELECT id, secret, v FROM t ORDER BY id") == [
        ("2", None, "2"),
        ("9", None, "9"),
        ("10", None, "10"),
        ("50", None, "5"),
    ]


def test_workers_are_replicas_with_an_empty_search_path(pair: Pair) -> None:
    pair.write("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
    rows(
        pair.target,
        f"""CREATE TABLE parent (id int PRIMARY KEY);
            CREATE TABLE t (id int PRIMARY KEY REFERENCES parent);
            CREATE TABLE fired (name text, id int, path text);
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              INSERT INTO public.fired VALUES (TG_NAME, NEW.id, current_schemas(false)::text);
              RETURN NEW; END $$;
            CREATE TRIGGER usual AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION note();
            CREATE TRIGGER replica AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION note();
            ALTER TABLE t ENABLE REPLICA TRIGGER replica;
            ALTER DATABASE {pair.target.database} SET default_transaction_read_only = on""",
    )
    pair.write("CREATE PUBLICATION p FOR TABLE t")
    with pair.target.connect(default_transaction_read_only="off") as connection:
        connection.query(f"CREATE SUBSCRIPTION {pair.name} CONNECTION '{pair.source.dsn}' PUBLICATION p")
        pair.await_ready()
        pair.write("INSERT INTO t VALUES (2)")
        pair.assert_same("t")
        connection.query(f"ALTER DATABASE {pair.target.database} RESET ALL")
    assert rows(pair.target, "SELECT * FROM fired ORDER BY id") == [
        ("replica", "1", "{}"),
        ("replica", "2", "{}"),
    ]


def test_a_conflict_is_reported_and_can_be_skipped(pair: Pair) -> None:
    pair.both("CREATE TABLE t (id int PRIMARY KEY, v text)")
    pair.subscribe("disable_on_error = true")
    pair.await_ready()
    pair.alter("DISABLE")
    rows(pair.target, "INSERT INTO t VALUES (3, 'own')")
    # They arrive at once, and so in one batch.
    pair.write(
        "INSERT INTO t VALUES (1, 'before')",
        "INSERT INTO t VALUES (2, 'skipped'), (3, 'skipped')",
        "INSERT INTO t VALUES (4, 'after')",
        "UPDATE t SET v = 'missing' WHERE id = 2",
    )
    pair.alter("ENABLE")
    await_true(pair.target, f"SELECT NOT subenabled FROM pg_subscription WHERE subname = '{pair.name}'")
    ((state, error, lsn),) = rows(
        pair.target, "SELECT error_sqlstate, error, error_lsn FROM helios_subscriptions"
    )
    assert state == "23505"
    assert f"finished at {lsn}" in str(error)
    assert rows(pair.target, "SELECT v FROM t ORDER BY id") == [("before",), ("own",)]
    counts = f"SELECT apply_error_count FROM pg_stat_subscription_stats WHERE subname = '{pair.name}'"
    assert value(pair.target, counts) == "1"

    assert sqlstate(pair.target, f"ALTER SUBSCRIPTION {pair.name} SKIP (lsn = '0/1')") == "22023"
    pair.alter(f"SKIP (lsn = '{lsn}')")
    pair.alter("ENABLE")
    pair.await_applied()
    assert rows(pair.target, "SELECT v FROM t ORDER BY id") == [("before",), ("own",), ("after",)]
    skip = f"SELECT subskiplsn FROM pg_subscription WHERE subname = '{pair.name}'"
    assert value(pair.target, skip) == "0/0"
    pair.await_state("error IS NULL")
    rows(pair.target, "SELECT pg_stat_reset_subscription_stats(NULL)")
    assert value(pair.target, counts) == "0"


def test_changes_go_on_once_a_missing_column_is_added(pair: Pair) -> None:
    pair.both("CREATE TABLE t (id int PRIMARY KEY)")
    pair.subscribe()
    pair.await_ready()
    pair.write("INSERT INTO t VALUES (1)", "ALTER TABLE t ADD v int", "INSERT INTO t VALUES (2, 2)")
    pair.await_state("error LIKE '%missing replicated column%'")
    rows(pair.target, "ALTER TABLE t ADD v int")
    pair.assert_same("t")


def test_a_copy_that_fails_holds_up_no_other_table(pair: Pair) -> None:
    pair.both("CREATE TABLE good (id int PRIMARY KEY); CREATE TABLE bad (id int PRIMARY KEY)")
    pair.both("INSERT INTO bad VALUES (1)")
    pair.subscribe()
    pair.write("INSERT INTO good VALUES (1); INSERT INTO bad VALUES (2)")
    pair.await_state("ready_tables = 1 AND error_relid = 'bad'::regclass")
    await_true(pair.target, "SELECT count(*) = 1 FROM good")
    rows(pair.target, "DELETE FROM bad")
    pair.assert_same("good", "bad")
    errors = f"SELECT sync_error_count > 0 FROM pg_stat_subscription_stats WHERE subname = '{pair.name}'"
    assert value(pair.target, errors) == "t"


def test_refresh_takes_tables_in_and_out(pair: Pair) -> None:
    pair.both("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)")
    pair.write(
        "CREATE PUBLICATION p FOR TABLE a; CREATE PUBLICATION q FOR TABLE b",
        "INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)",
    )
    pair.subscribe("copy_data = false")
    pair.write("INSERT INTO a VALUES (2)")
    pair.await_applied()
    pair.alter("ADD PUBLICATION q")
    pair.write("INSERT INTO b VALUES (2)")
    pair.assert_same("b")
    pair.alter("DROP PUBLICATION p")
    pair.write("INSERT INTO a VALUES (3)")
    pair.await_applied()
    assert rows(pair.target, "SELECT * FROM a") == [("2",)]
    assert rows(pair.target, "SELECT srrelid::regclass, srsubstate FROM pg_subscription_rel") == [("b", "r")]
    rows(pair.target, "TRUNCATE a")
    pair.write("ALTER PUBLICATION q ADD TABLE a")
    pair.alter("REFRESH PUBLICATION")
    pair.assert_same("a", "b")


def test_streamed_transactions_count_only_as_far_as_they_commit(pair: Pair) -> None:
    pair.both("CREATE TABLE t (id int PRIMARY KEY, v text)")
    pair.subscribe("streaming = true")
    pair.await_ready()

    def fill(first: int) -> str:
        return f"INSERT INTO t SELECT i, repeat('x', 100) FROM generate_series({first}, {first + 999}) i"

    with pair.source.connect() as kept, pair.source.connect() as undone:
        kept.query(f"BEGIN; {fill(1000)}; SAVEPOINT s; {fill(2000)}")
        undone.query(f"BEGIN; {fill(3000)}")
        pair.write("INSERT INTO t VALUES (1, 'between')")
        await_true(pair.target, "SELECT count(*) = 1 FROM t")
        kept.query(f"ROLLBACK TO s; {fill(4000)}; UPDATE t SET v = 'later' WHERE id = 1; COMMIT")
        undone.query("ROLLBACK")
    pair.assert_same("t")
    assert value(pair.target, "SELECT count(*) FROM t") == "2001"
