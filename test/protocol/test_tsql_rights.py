"""Ownership chains: a procedure of T-SQL lends its caller the objects of its owner, and nothing else."""

from collections.abc import Iterator

import pytds
import pytest
from tds_site import HOST, Connection, Site, ask, new_site


@pytest.fixture(scope="module")
def site() -> Iterator[Site]:
    with new_site() as made:
        made.admin("CREATE ROLE clerk LOGIN PASSWORD 'clerk'; CREATE ROLE other")
        made.admin("CREATE TABLE foreign_pay (amount int); ALTER TABLE foreign_pay OWNER TO other")
        made.admin("CREATE FUNCTION peek() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT 1 FROM pay); END'")
        made.run("CREATE TABLE pay (id int IDENTITY, amount int)", "INSERT pay VALUES (900)",
                 "CREATE PROCEDURE closed AS SELECT MAX(amount) FROM pay")
        yield made


@pytest.fixture
def clerk(site: Site) -> Iterator[Connection]:
    with pytds.connect(HOST, "helios", "clerk", "clerk", port=site.port, autocommit=True) as connection:
        yield connection


def publish(site: Site, body: str) -> None:
    site.run(f"CREATE OR ALTER PROCEDURE offered AS {body}", "GRANT EXECUTE ON offered TO clerk")


@pytest.mark.parametrize("body", [
    "SELECT MAX(amount) FROM pay",
    "EXEC closed",
    "SET NOCOUNT ON INSERT pay VALUES (1) DELETE pay WHERE amount = 1 SELECT MAX(amount) FROM pay",
    "DECLARE @a int DECLARE c CURSOR LOCAL FOR SELECT amount FROM pay OPEN c FETCH c INTO @a SELECT @a",
])
def test_a_procedure_uses_the_objects_of_its_owner(site: Site, clerk: Connection, body: str) -> None:
    publish(site, body)
    assert ask(clerk, "EXEC offered") == [(900,)]
    for direct in ("SELECT MAX(amount) FROM pay", "EXEC closed"):
        with pytest.raises(pytds.DatabaseError, match="denied"):
            ask(clerk, direct)


@pytest.mark.parametrize("body", [
    "SELECT amount FROM foreign_pay",
    "EXEC ('SELECT amount FROM pay')",
    "EXEC sp_executesql N'EXEC closed'",
    "TRUNCATE TABLE pay",
    "SELECT dbo.peek()",
    "OPEN planted",
])
def test_the_chain_ends(site: Site, clerk: Connection, body: str) -> None:
    publish(site, body)
    with pytest.raises(pytds.DatabaseError, match="denied"):
        ask(clerk, "DECLARE planted CURSOR FOR SELECT amount FROM pay EXEC offered")


def test_a_procedure_without_a_chain_gets_none_from_alter(site: Site, clerk: Connection) -> None:
    site.admin("CREATE PROCEDURE older() LANGUAGE plpgsql AS 'BEGIN END'")
    site.run("ALTER PROCEDURE older AS SELECT amount FROM pay")
    with pytest.raises(pytds.DatabaseError, match="denied"):
        ask(clerk, "EXEC older")
