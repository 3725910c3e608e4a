"""Rules choose how a client proves who it is, at every door alike; client certificates."""

import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path

import psycopg
import pytest
from harness.certificates import DAY, Authority
from harness.doors import Doors, rule
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN

Start = Callable[..., HeliosServer]


def trusting(authority: Authority) -> str:
    return f'[tls]\nclient_ca_file = "{authority.certificate}"\nclient_crl_file = "{authority.revocations}"\n'


def test_a_certificate_opens_every_door_and_nothing_else_does(start_server: Start, tmp_path: Path) -> None:
    authority = Authority(tmp_path / "ours")
    doors = Doors(start_server, tmp_path, trusting(authority) + rule("cert", roles=["ann"]))
    doors.admin("CREATE ROLE ann LOGIN PASSWORD 'stored'; CREATE ROLE bob LOGIN PASSWORD 'stored'")
    [(token,)] = doors.admin("SELECT helios_create_token('t', 'ann')")
    ann = authority.issue("ann")

    query = "SELECT current_user, client_dn, issuer_dn FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    dsn = f"{doors.server.info.with_user('ann').dsn} sslmode=require sslcert={ann.certificate} sslkey={ann.key}"
    psql = subprocess.run([POSTGRES_BIN / "psql", "-XAtwc", query, dsn], capture_output=True, text=True, check=True)
    assert psql.stdout == "ann|CN=ann|CN=ours\n"
    assert doors.everywhere("ann", "", ann) == doors.everywhere("ann", "anything", ann) == {"ann"}
    assert doors.pinecone(token, ann) == 200

    assert doors.everywhere("ann", "stored") == doors.everywhere("ann", token) == {"refused"}
    assert doors.databricks("", token).startswith("refused: 403")
    assert doors.snowflake("ann", token, way="PROGRAMMATIC_ACCESS_TOKEN").startswith("refused")
    # Although a session of hers is open there.
    assert doors.pinecone(token) == 401

    strangers = {
        "that of": authority.issue("bob"),
        "certificate has expired": authority.issue("ann", life=-DAY),
        "unable to": Authority(tmp_path / "theirs").issue("ann"),
    }
    for reason, shown in strangers.items():
        assert doors.everywhere("ann", "stored", shown) == {"refused"}, reason
        doors.await_log(reason)
    assert doors.everywhere("ann", "", authority.issue("ann\0.example")) == {"refused"}
    # A certificate is no proof where the rules want a password, and a bad one is no obstacle.
    assert doors.everywhere("bob", "wrong", strangers["that of"]) == {"refused"}
    assert doors.everywhere("bob", "stored", strangers["unable to"]) == {"bob"}

    authority.revoke(ann)
    doors.reload()
    assert doors.everywhere("ann", "", ann) == {"refused"}
    doors.await_log("certificate revoked")
    assert doors.everywhere("ann", "", authority.issue("ann")) == {"ann"}


def test_the_first_rule_for_role_database_and_address_decides(start_server: Start, tmp_path: Path) -> None:
    rules = (
        f'socket_dir = "{tmp_path}"\n'
        + rule("reject", roles=["ann"], addresses=["10.0.0.0/8", "127.0.0.2"])
        + rule("trust", roles=["ann"], addresses=["local"])
        + rule("reject", roles=["+interns"], databases=["payroll"])
    )
    doors = Doors(start_server, tmp_path, rules)
    doors.admin("CREATE ROLE interns; CREATE ROLE summer IN ROLE interns")
    doors.admin("CREATE ROLE ann LOGIN PASSWORD 'a' IN ROLE summer; CREATE ROLE bob LOGIN PASSWORD 'b'")
    doors.admin("CREATE DATABASE payroll")
    [(token,)] = doors.admin("SELECT helios_create_token('t', 'ann')")

    assert doors.everywhere("ann", "a") == {"ann"}
    assert doors.everywhere("ann", "wrong") == {"refused"}
    psycopg.connect(host=os.fspath(tmp_path), port=doors.server.info.port, user="ann", dbname="payroll").close()
    for door in (doors.postgres, doors.databricks):
        assert "rejects user" in door("ann", "a", database="payroll")
        assert door("bob", "b", database="payroll") == "bob"
    assert doors.pinecone(token) == 200
    assert doors.pinecone(f"{token}@payroll") in (401, 403)

    doors.reload(rules + rule("reject", roles=["bob"], addresses=["127.0.0.0/8"]))
    assert doors.everywhere("bob", "b") == {"refused"}
    doors.reload(rules + rule("kerberos"), answer="the old values stay")
    assert doors.everywhere("bob", "b") == {"refused"}
    doors.reload(f'socket_dir = "{tmp_path}"\n')
    assert doors.everywhere("bob", "b") == {"bob"}


def test_a_session_over_http_cannot_move_into_a_closed_database(start_server: Start, tmp_path: Path) -> None:
    doors = Doors(start_server, tmp_path, rule("reject", roles=["ann"], databases=["payroll"]))
    doors.admin("CREATE ROLE ann LOGIN PASSWORD 'a'")
    doors.admin("CREATE DATABASE payroll")
    assert "SUCCEEDED" in doors.databricks_state("ann", "a", "USE CATALOG postgres")
    assert "rejects user" in doors.databricks_state("ann", "a", "USE CATALOG payroll")


def test_a_rule_that_trusts_does_not_open_the_console_to_other_sites(start_server: Start, tmp_path: Path) -> None:
    doors = Doors(start_server, tmp_path, rule("trust", roles=["ann"], addresses=["127.0.0.1"]))
    doors.admin("CREATE ROLE ann LOGIN")
    assert doors.everywhere("ann") == {"ann"}
    assert doors.everywhere("helios") == {"refused"}
    assert doors.console("ann", host="elsewhere.test").startswith("refused: 403")


def test_the_audit_log_has_each_refusal_once_and_each_method(start_server: Start, tmp_path: Path) -> None:
    authority, audit = Authority(tmp_path / "ours"), tmp_path / "audit"
    doors = Doors(
        start_server, tmp_path, f'[audit]\nfile = "{audit}"\n' + trusting(authority) + rule("cert", roles=["ann"])
    )
    doors.admin("CREATE ROLE ann LOGIN PASSWORD 'stored'; CREATE ROLE bob LOGIN PASSWORD 'stored'")
    [(token,)] = doors.admin("SELECT helios_create_token('t', 'bob')")
    assert doors.everywhere("bob", "wrong") == doors.everywhere("ann", "stored") == {"refused"}
    assert doors.everywhere("ann", "", authority.issue("ann")) == {"ann"}
    assert doors.everywhere("bob", "stored") == {doors.databricks("", token)} == {"bob"}

    lines = [json.loads(line) for line in audit.read_text().splitlines()]
    assert [line["user"] for line in lines if line["event"] == "login_refused"] == ["bob"] * 6 + ["ann"] * 6
    methods = {(line["user"], line["method"]) for line in lines if line["event"] == "login"}
    assert methods == {("helios", "password"), ("ann", "certificate"), ("bob", "password"), ("bob", "token")}


@pytest.mark.parametrize(
    ("config", "message"),
    [
        (rule("cert"), "needs tls.client_ca_file"),
        ('[tls]\nclient_ca_file = "/nonexistent"\n', "could not load authorities"),
    ],
)
def test_a_server_with_rules_that_cannot_work_does_not_start(tmp_path: Path, config: str, message: str) -> None:
    (tmp_path / "heliosdb.toml").write_text(config)
    server = HeliosServer(options=["--config", str(tmp_path / "heliosdb.toml")])
    with pytest.raises(RuntimeError, match=message):
        server.start()
    with pytest.raises(RuntimeError, match="ended by itself"):
        server.close()
