"""As whom the workers of a subscription write, and so what the functions of a table's owner can do."""

from collections.abc import Iterator

import pytest
from harness.helios import HeliosServer
from harness.target import ConnInfo
from subscribing import Pair, rows, value

NOTE = """
    CREATE TABLE seen (what text, who text); GRANT ALL ON seen TO PUBLIC;
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      INSERT INTO public.seen VALUES (TG_TABLE_NAME || ' ' || TG_NAME, current_user); RETURN NULL; END $$"""


@pytest.fixture(scope="module", autouse=True)
def owners(helios_server: HeliosServer) -> None:
    rows(helios_server.info, "CREATE ROLE first_owner; CREATE ROLE second_owner")


@pytest.fixture
def pair(postgres_db: ConnInfo, helios_db: ConnInfo) -> Iterator[Pair]:
    """Has the tables a and b with one row each, which belong to two roles at the target."""
    both = Pair(postgres_db, helios_db)
    both.both("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (id int PRIMARY KEY)")
    both.write("INSERT INTO a VALUES (1); INSERT INTO b VALUES (1)")
    rows(helios_db, f"{NOTE}; ALTER TABLE a OWNER TO first_owner; ALTER TABLE b OWNER TO second_owner")
    yield both
    both.drop()


def add_trigger(pair: Pair, table: str, name: str, definition: str) -> None:
    kind = "CONSTRAINT TRIGGER" if "DEFERRED" in definition else "TRIGGER"
    rows(
        pair.target,
        f"CREATE {kind} {name} {definition.format(table)} EXECUTE FUNCTION note();"
        f"ALTER TABLE {table} ENABLE ALWAYS TRIGGER {name}",
    )


def test_functions_of_a_table_run_as_its_owner(pair: Pair) -> None:
    for table in ("a", "b"):
        add_trigger(pair, table, "now", "AFTER INSERT ON {} FOR EACH ROW")
        add_trigger(pair, table, "later", "AFTER INSERT ON {} INITIALLY DEFERRED FOR EACH ROW")
    add_trigger(pair, "a", "emptied", "AFTER TRUNCATE ON {}")
    rows(pair.target, "ALTER TABLE b ADD who text DEFAULT current_user")
    pair.subscribe()
    pair.await_ready()
    pair.write("INSERT INTO a VALUES (2); INSERT INTO b VALUES (2); INSERT INTO a VALUES (3)", "TRUNCATE a")
    pair.assert_same("a")
    assert rows(pair.target, "SELECT what, who, count(*) FROM seen GROUP BY 1, 2 ORDER BY 1") == [
        ("a emptied", "first_owner", "1"),
        ("a later", "first_owner", "3"),
        ("a now", "first_owner", "3"),
        ("b later", "second_owner", "2"),
        ("b now", "second_owner", "2"),
    ]
    assert rows(pair.target, "SELECT DISTINCT who FROM b") == [("second_owner",)]


@pytest.mark.parametrize("attempt", ["ALTER ROLE first_owner SUPERUSER", "RESET ROLE", "RESET SESSION AUTHORIZATION"])
def test_an_owner_gains_no_rights(pair: Pair, attempt: str) -> None:
    pair.subscribe()
    pair.await_ready()
    rows(
        pair.target,
        f"CREATE FUNCTION gain(int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN IF $1 > 1 THEN {attempt}; END IF;"
        "RETURN true; END $$; ALTER TABLE a ADD CHECK (gain(id))",
    )
    pair.write("INSERT INTO a VALUES (2)")
    pair.await_state("error_sqlstate = '42501'")
    assert value(pair.target, "SELECT rolsuper FROM pg_roles WHERE rolname = 'first_owner'") == "f"


def test_run_as_owner_passes_forced_row_security(pair: Pair) -> None:
    rows(pair.target, "ALTER TABLE a ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY")
    pair.subscribe()
    pair.await_state("error_relid = 'a'::regclass AND NOT run_as_owner")
    pair.alter("SET (run_as_owner = true)")
    pair.write("INSERT INTO a VALUES (2)")
    pair.assert_same("a", "b")


def test_one_truncate_fires_no_triggers_of_two_owners(pair: Pair) -> None:
    pair.subscribe()
    pair.await_ready()
    pair.write("TRUNCATE a, b")
    pair.assert_same("a", "b")
    for table in ("a", "b"):
        add_trigger(pair, table, "emptied", "AFTER TRUNCATE ON {}")
    pair.write("TRUNCATE a, b")
    pair.await_state("error LIKE '%different owners%'")
    assert rows(pair.target, "TABLE seen") == []


@pytest.mark.parametrize("owner", ["helios", "first_owner"])
def test_a_deferrable_key_is_there_twice_until_the_commit(pair: Pair, owner: str) -> None:
    pair.both(
        "CREATE TABLE list (id int PRIMARY KEY, place int UNIQUE DEFERRABLE, span int4range,"
        "EXCLUDE USING gist (span WITH &&) DEFERRABLE)"
    )
    rows(pair.target, f"ALTER TABLE list OWNER TO {owner}")
    pair.write("INSERT INTO list SELECT i, i, int4range(i, i + 1) FROM generate_series(1, 5) i")
    pair.subscribe()
    pair.await_ready()
    pair.write("UPDATE list SET place = place + 1, span = int4range(id + 1, id + 2)")
    pair.assert_same("list")
    rows(pair.target, "INSERT INTO list VALUES (100, 100)")
    pair.write("INSERT INTO list VALUES (6, 100)")
    pair.await_state("error_sqlstate = '23505' AND error_lsn IS NOT NULL")
