"""Prometheus' tools against the server, and a way in when it is full."""

import os
import re
import socket
import subprocess
import urllib.request
from collections.abc import Callable
from pathlib import Path

import psycopg
import pymysql
import pytest
import yaml
from harness.helios import HeliosServer
from harness.paths import ROOT
from harness.target import wait_until

StartServer = Callable[..., HeliosServer]
TOOLS = ROOT / ".cache" / "prometheus"
RULES = ROOT / "packaging" / "prometheus" / "alerts.yml"


def scrape(port: int) -> str:
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=30) as response:
        return response.read().decode()


def samples(page: str) -> dict[str, float]:
    pairs = (line.rsplit(" ", 1) for line in page.splitlines() if not line.startswith("#"))
    return {name: float(value) for name, value in pairs}


def promtool(*arguments: str, page: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run([TOOLS / "promtool", *arguments], input=page, capture_output=True, text=True, check=False)


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def test_the_exporter_of_postgresql_reads_all_as_a_monitor(start_server: StartServer, tmp_path: Path) -> None:
    server = start_server()
    with psycopg.connect(server.info.dsn, autocommit=True) as admin:
        admin.execute("CREATE ROLE exporter LOGIN IN ROLE pg_monitor")
        admin.execute("CREATE TABLE t (a int); INSERT INTO t VALUES (1), (2), (3); DELETE FROM t WHERE a = 1")
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    source = f"postgresql://{server.info.with_user('exporter').url}?sslmode=disable"
    command = [TOOLS / "prometheus-postgres-exporter", "--web.listen-address", f"127.0.0.1:{port}"]
    with (tmp_path / "log").open("w") as log:
        exporter = subprocess.Popen(command, env=os.environ | {"DATA_SOURCE_NAME": source}, stderr=log)
    try:
        wait_until(lambda: is_listening(port), 30, "the exporter")
        values = samples(scrape(port))
    finally:
        exporter.terminate()
        exporter.wait()
    successes = [value for name, value in values.items() if name.startswith("pg_scrape_collector_success")]
    assert set(successes) == {1}
    assert (values["pg_up"], values["pg_exporter_last_scrape_error"]) == (1, 0)
    of_helios = {name.split("{")[0]: value for name, value in values.items() if 'datname="helios"' in name}
    assert (of_helios["pg_stat_database_tup_inserted"], of_helios["pg_stat_database_tup_deleted"]) == (3, 1)
    assert "level=error" not in (tmp_path / "log").read_text()


def test_promtool_objects_only_to_a_name_that_earlier_releases_have(start_server: StartServer, tmp_path: Path) -> None:
    server = start_server("--audit-file", str(tmp_path / "audit"), "--archive", str(tmp_path / "archive"))
    page = scrape(server.http_port)
    remarks = promtool("check", "metrics", page=page).stderr.splitlines()
    assert [line.split()[0] for line in remarks] == ["heliosdb_storage_oldest_snapshot_age_milliseconds"]
    values = samples(page)
    assert values["process_resident_memory_bytes"] > 1 << 20
    assert 0 < values["process_open_fds"] < values["process_max_fds"]
    assert values["process_cpu_seconds_total"] > 0


def test_the_alert_rules_are_valid_and_fire() -> None:
    for result in (
        promtool("check", "rules", str(RULES)),
        promtool("test", "rules", str(Path(__file__).with_name("alerts_test.yml"))),
    ):
        assert result.returncode == 0, result.stdout + result.stderr


def test_the_alert_rules_name_metrics_that_exist(start_server: StartServer, tmp_path: Path) -> None:
    options = ("--audit-file", str(tmp_path / "audit"), "--archive", str(tmp_path / "archive"), "--mysql-port", "0")
    server = start_server(*options, "--tds-port", "0", "--oracle-port", "0", "--db2-port", "0")
    there = {name.split("{")[0] for name in samples(scrape(server.http_port))}
    named = set(re.findall(r"\b(?:heliosdb|process)_\w+", RULES.read_text()))
    assert {name for name in named - there if "_group_" not in name and "_cluster_" not in name} == set()


def test_a_full_server_keeps_places_for_superusers_and_says_so(start_server: StartServer) -> None:
    server = start_server("--max-connections", "4", "--mysql-port", "0")
    first = psycopg.connect(server.info.dsn, autocommit=True)
    first.execute("CREATE ROLE app LOGIN")
    app = server.info.with_user("app").dsn
    held = [first, *(psycopg.connect(app) for _ in range(3))]
    with pytest.raises(psycopg.OperationalError, match="too many clients"):
        psycopg.connect(app)
    held += [psycopg.connect(server.info.dsn) for _ in range(2)]
    last = pymysql.connect(host="127.0.0.1", port=server.mysql_port, user="helios")
    with last, pytest.raises(psycopg.OperationalError, match="too many clients"):
        psycopg.connect(server.info.dsn)
    alert = first.execute("SELECT severity, message FROM helios_alerts WHERE name = 'HeliosDBConnectionsFill'")
    rules = {rule["alert"]: rule for rule in yaml.safe_load(RULES.read_text())["groups"][0]["rules"]}
    rule = rules["HeliosDBConnectionsFill"]
    assert alert.fetchall() == [(rule["labels"]["severity"], rule["annotations"]["summary"])]
    with pytest.raises(psycopg.errors.InsufficientPrivilege):
        held[1].execute("TABLE helios_alerts")
    for connection in held:
        connection.close()
