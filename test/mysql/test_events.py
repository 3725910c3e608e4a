"""Events run when they are due, with the rights of their definers."""

from clients import ask, in_new_database
from harness.helios import HeliosServer
from harness.target import wait_until


def test_events_run_as_their_schedules_and_rights_say(helios: HeliosServer) -> None:
    with in_new_database(helios.mysql_port, "planned") as connection:
        ask(connection, "CREATE TABLE log (name TEXT)", "CREATE USER stranger", "SET time_zone = '+05:30'")
        for head, name, schedule in [
            ("", "off", "EVERY 1 SECOND DISABLE"),
            ("", "later", "EVERY 1 MONTH STARTS NOW() + INTERVAL 1 HOUR"),
            ("", "past", "AT '2001-01-01' ON COMPLETION PRESERVE"),
            ("DEFINER = stranger", "denied", "EVERY 1 SECOND"),
            ("", "once", "AT NOW() + INTERVAL 2 SECOND"),
            ("", "often", "EVERY 1 SECOND"),
        ]:
            ask(connection, f"CREATE {head} EVENT {name} ON SCHEDULE {schedule} DO INSERT INTO log VALUES ('{name}')")
        runs = "SELECT name, COUNT(*) > 1 FROM log GROUP BY name ORDER BY name"
        wait_until(lambda: ask(connection, runs) == [("often", "1"), ("once", "0")], 60, "the events")
        wait_until(lambda: not ask(connection, "SHOW EVENTS LIKE 'once'"), 60, "the event to go")

        ask(connection, "ALTER EVENT often ON SCHEDULE EVERY 2 DAY STARTS '2037-01-01' DISABLE")
        [(_, _, zone, shown, *_)] = ask(connection, "SHOW CREATE EVENT often")
        assert zone == "+05:30"
        assert "EVERY '2' DAY STARTS '2037-01-01 00:00:00' ON COMPLETION NOT PRESERVE DISABLE DO" in str(shown)
        ask(connection, "DROP DATABASE planned")
