"""What the archive vouches for can be restored, and the copy takes nothing from the original."""

import secrets
import urllib.request
from collections.abc import Callable
from pathlib import Path

from archive_ledger import ask, restored
from harness.helios import HeliosServer
from harness.target import wait_until

Start = Callable[..., HeliosServer]


def run(server: HeliosServer, *statements: str) -> None:
    with server.info.connect() as connection:
        for statement in statements:
            connection.query(statement)


def health(server: HeliosServer) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{server.http_port}/health/readiness") as page:
        return page.read().decode()


def test_a_copy_has_lost_slots_and_disabled_subscriptions(start_server: Start, tmp_path: Path) -> None:
    server = start_server("--archive", str(tmp_path))
    run(
        server,
        "SELECT pg_create_logical_replication_slot('reader', 'pgoutput')",
        f"CREATE SUBSCRIPTION slotless CONNECTION '{server.info.dsn}' PUBLICATION p WITH (connect = false)",
        "ALTER SUBSCRIPTION slotless ENABLE",
        "SELECT helios_archive_sync()",
    )
    wait_until(lambda: "HeliosDBSubscriptionFails" in health(server), 60, "the alert")
    state = "SELECT wal_status, subenabled FROM pg_replication_slots, pg_subscription"
    with restored(tmp_path) as copy:
        assert ask(copy.info.dsn, state) == ("lost", False)
        run(copy, "ALTER SUBSCRIPTION slotless ENABLE")
        copy.stop()
        copy.restart()
        assert ask(copy.info.dsn, state) == ("lost", True)


def test_a_base_copy_is_replaced_when_its_key_is_gone(start_server: Start, tmp_path: Path) -> None:
    keys, first, second = tmp_path / "keys", secrets.token_hex(32), secrets.token_hex(32)
    keys.touch(0o600)
    keys.write_text(first)
    option = ("--encryption-key-file", str(keys))
    server = start_server("--archive", str(tmp_path / "archive"), *option)
    run(server, "CREATE TABLE t AS SELECT 7", "SELECT helios_archive_sync()")
    for text in (f"{second}\n{first}", second):
        keys.write_text(text)
        server.stop()
        server.restart()
        run(server, "SELECT helios_archive_sync()")
    with restored(tmp_path / "archive", *option, options=option) as copy:
        assert ask(copy.info.dsn, "TABLE t") == (7,)


def test_a_time_to_keep_without_a_unit_is_named(start_server: Start, tmp_path: Path) -> None:
    server = start_server("--archive", str(tmp_path), "--archive-keep", "14")
    assert "--archive-keep has no unit" in server.log_path.read_text()
