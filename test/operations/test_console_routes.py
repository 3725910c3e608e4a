"""The console's routes: who gets in, and what bad requests get."""

import json
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from harness.console import Client
from harness.helios import HeliosServer
from harness.target import wait_until

Start = Callable[..., HeliosServer]
READS = ("server", "overview", "activity", "activity/1", "statements", "slow", "plans/1", "progress", "progress/1")
READS += ("storage", "storage/1", "replication", "vectors")
CHANGES = ("cancel", "terminate", "logout", "editor/open", "editor/close", "sql/start", "sql/follow", "sql/cancel")


@pytest.fixture(scope="module")
def server() -> Iterator[HeliosServer]:
    started = HeliosServer(auth="scram")
    started.start()
    with started.info.connect() as admin:
        admin.query("CREATE ROLE ann LOGIN PASSWORD 'a'; CREATE TABLE kept (n int); INSERT INTO kept VALUES (1)")
    yield started
    started.close()


@pytest.fixture
def client(server: HeliosServer) -> Client:
    return Client(server.http_port).log_in("helios", server.info.password)


def codes(events: list[dict]) -> list[str]:
    return [event["error"]["code"] for event in events if "error" in event]


def rows(events: list[dict]) -> list[list[str]]:
    return [row for event in events for row in event.get("rows", [])]


def test_only_files_are_open_without_a_login(server: HeliosServer) -> None:
    stranger = Client(server.http_port)
    assert {stranger.get(route)[0] for route in READS} | {stranger.post(route)[0] for route in CHANGES} == {401}
    assert stranger.ask("GET", "/console/")[0] == 200
    assert "default-src 'self'" in stranger.answer_headers["Content-Security-Policy"]
    assert stranger.ask("GET", "/console/../console/app.js")[0] == 404


def test_a_wrong_password_and_an_unknown_role_look_alike(server: HeliosServer) -> None:
    stranger = Client(server.http_port)
    wrong = stranger.post("login", user="ann", password="b")
    assert wrong[0] == 401
    assert "Set-Cookie" not in stranger.answer_headers
    assert stranger.post("login", user="nobody", password="b") == wrong


def test_the_cookie_is_guarded_and_ends_with_the_logout(client: Client) -> None:
    assert {"HttpOnly", "Secure", "SameSite=Strict"} <= set(client.answer_headers["Set-Cookie"].split("; "))
    assert client.post("logout")[0] == 200
    assert client.get("server")[0] == 401


@pytest.mark.parametrize(
    "changed",
    [
        {"Origin": "https://other.example"},
        {"Origin": "http://127.0.0.1:1"},
        {"Origin": "null"},
        {"Origin": None},
        {"Sec_Fetch_Site": "same-site"},
        {"X_CSRF_Token": None},
        {"X_CSRF_Token": "0" * 64},
    ],
)
def test_a_change_needs_the_origin_and_the_token(client: Client, changed: dict[str, str | None]) -> None:
    assert {client.ask("POST", f"/console/api/{route}", "pid=1", **changed)[0] for route in CHANGES} == {403}
    assert client.get("cancel", pid=1)[0] == 405


def test_an_expired_cookie_is_refused(start_server: Start) -> None:
    client = Client(start_server("--http-console-login-time", "1ms").http_port).log_in()
    wait_until(lambda: client.get("server")[0] == 401, 30, "the end of the login")


@pytest.mark.parametrize(
    "change",
    [
        "ALTER ROLE leaver PASSWORD 'new'",
        "ALTER ROLE leaver VALID UNTIL '2000-01-01'",
        "ALTER ROLE leaver NOLOGIN; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'leaver'",
        "DROP ROLE leaver",
    ],
)
def test_a_login_ends_with_its_proof(server: HeliosServer, change: str) -> None:
    with server.info.connect() as admin:
        admin.query("DROP ROLE IF EXISTS leaver; CREATE ROLE leaver LOGIN PASSWORD 'old'")
        client = Client(server.http_port).log_in("leaver", "old")
        admin.query(change)
    assert client.get("server")[0] == 401


def test_a_trusting_server_answers_only_under_its_own_name(start_server: Start) -> None:
    client = Client(start_server().http_port)
    renamed = {"Host": "other.example", "Origin": "http://other.example"}
    assert client.ask("POST", "/console/api/login", "user=helios&password=", **renamed)[0] == 403


@pytest.mark.parametrize("option", ["--http-console", "--http-clients"])
def test_each_switch_removes_the_console(start_server: Start, option: str) -> None:
    client = Client(start_server(option, "off").http_port)
    assert client.ask("GET", "/console/")[0] == client.post("login", user="helios", password="")[0] == 404
    assert client.ask("GET", "/metrics")[0] == 200
    has_doors = client.ask("GET", "/indexes", Origin=None)[0] != 404
    assert has_doors == (option == "--http-console")


def test_every_statement_of_the_pages_runs(client: Client) -> None:
    assert {route: codes(json.loads(client.get(route)[1])["events"]) for route in READS} == {r: [] for r in READS}


def test_a_plain_role_sees_and_stops_nothing_of_others(server: HeliosServer) -> None:
    with server.info.connect() as admin:
        pid = admin.query("SELECT pg_backend_pid() AS confidential")[0].text_rows()[0][0]
        ann = Client(server.http_port).log_in("ann", "a")
        for route in (*READS, f"activity/{pid}"):
            assert "confidential" not in ann.get(route)[1], route
        assert rows(json.loads(ann.get(f"activity/{pid}")[1])["events"]) == []
        assert codes(json.loads(ann.post("terminate", pid=str(pid))[1])["events"]) == ["42501"]
        assert codes(ann.run(ann.open_editor(), "TABLE kept")) == ["42501"]
        admin.query("SELECT 1")


def test_sessions_and_statements_belong_to_their_login(server: HeliosServer, client: Client) -> None:
    editor = client.open_editor()
    started = client.post("sql/start", editor=editor, mode="run", text="SELECT pg_sleep(600)", parameters=0)
    statement = json.loads(started[1])["id"]
    ann = Client(server.http_port).log_in("ann", "a")
    for route in ("sql/follow", "sql/cancel"):
        assert ann.post(route, editor=editor, id=statement, next=0)[0] == 404
    assert ann.post("editor/open", role="helios")[0] == client.post("editor/open", role="pg_monitor")[0] == 403
    assert ann.post("sql/start", editor=editor, mode="run", text="SELECT 1", parameters=0)[0] == 410
    assert client.post("sql/cancel", editor=editor, id=statement)[0] == 200


@pytest.mark.parametrize("begin", ["", "BEGIN"])
@pytest.mark.parametrize(
    ("mode", "text", "expected"),
    [
        ("plan", "DELETE FROM kept", []),
        ("plan", "ANALYZE DELETE FROM kept", ["42601"]),
        ("plan", "SELECT 1; DELETE FROM kept", ["0A000"]),
        ("plan", "EXPLAIN ANALYZE DELETE FROM kept", ["0A000"]),
        ("measure", "DELETE FROM kept", ["25006"]),
        ("measure", "WITH gone AS (DELETE FROM kept RETURNING n) TABLE gone", ["25006"]),
        ("measure", "SELECT pg_temp.wipe()", ["25006"]),
    ],
)
def test_nothing_is_written_for_a_plan(client: Client, begin: str, mode: str, text: str, expected: list[str]) -> None:
    editor = client.open_editor()
    wipe = "CREATE FUNCTION pg_temp.wipe() RETURNS int LANGUAGE sql AS 'DELETE FROM kept RETURNING n'"
    assert codes(client.run(editor, wipe) + client.run(editor, begin)) == []
    assert codes(client.run(editor, text, mode)) == expected
    after = client.run(editor, "SELECT n, current_setting('transaction_read_only') FROM kept")
    assert rows(after) == [["1", "off"]]
    assert after[-1]["transaction"] == ("T" if begin else "I")
    client.post("logout")


def test_the_audit_log_names_who_opens_a_session_of_another_role(start_server: Start, tmp_path: Path) -> None:
    server = start_server("--audit-file", str(tmp_path / "audit"))
    with server.info.connect() as admin:
        admin.query("CREATE ROLE author LOGIN")
    assert Client(server.http_port).log_in().post("editor/open", role="author")[0] == 200
    lines = [json.loads(line) for line in (tmp_path / "audit").read_text().splitlines()]
    assert [line["method"] for line in lines if line.get("user") == "author"] == ["console of helios"]


def test_results_keep_their_limits(client: Client) -> None:
    editor = client.open_editor()
    events = client.run(editor, "SELECT generate_series(1, 100000)")
    assert len(rows(events)) == 1000
    assert {"done": "SELECT", "returned": 100000, "affected": None} in events
    wide = rows(client.run(editor, "SELECT repeat('€', 100000) FROM generate_series(1, 1000)"))
    assert wide[0] == ["€" * 5461 + "…"]
    assert len(wide) <= 257
    assert codes(client.run(editor, "COPY kept TO STDOUT")) == ["0A000"]


def test_bad_fields_are_refused_or_stay_values(client: Client) -> None:
    for body in ("", "mode=run&text=1", "mode=x&text=1&parameters=0", "mode=run&text=%ff", "mode=run&text=%"):
        assert client.ask("POST", "/console/api/sql/start", body)[0] == 400, body
    assert client.get("server", database="missing")[0] == client.get("server", database="")[0] == 400
    assert codes(json.loads(client.get("storage", offset="x")[1])["events"]) == ["22P02"]
    assert codes(json.loads(client.get("storage", search="'; SELECT 1/0; --")[1])["events"]) == []
    assert client.get("storage/%ff")[0] == 400
