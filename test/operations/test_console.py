"""The console in Chromium. With CONSOLE_SHOTS=DIR the tests leave a picture of each screen there."""

import contextlib
import os
import re
import resource
import shutil
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from harness.cluster import Cluster
from harness.console import PAGES, Tab, open_browser
from harness.group import Group
from harness.helios import HeliosServer
from harness.target import wait_until
from harness.wire import Connection
from playwright.sync_api import Browser, expect

Start = Callable[..., HeliosServer]
Open = Callable[..., Tab]
SESSION_COUNT = 10_000
MARKUP = "<img src=x onerror=alert(1)>"
REPORT = (
    "SELECT name, sum(price) AS total\nFROM sales JOIN customer c ON c.id = customer\n"
    "WHERE sold > '2024-10-01'\nGROUP BY name ORDER BY total DESC"
)
ENDLESS = "SELECT count(*) FROM sales a JOIN sales b ON a.price + b.price = a.id - b.id"
DATA = f"""
    CREATE TABLE sales (id int PRIMARY KEY, region text, customer int, price numeric(10,2), sold date);
    INSERT INTO sales SELECT n, (ARRAY['north', 'south', 'east', 'west'])[1 + n % 4], n % 5000,
        (100 + hashint4(n / 3000) % 90) * (1 + n % 4 / 8.0), date '2024-01-01' + n / 1000
        FROM generate_series(1, 400000) n;
    CREATE TABLE customer AS SELECT n AS id, 'customer ' || n AS name FROM generate_series(0, 4999) n;
    CREATE EXTENSION IF NOT EXISTS vector;
    CREATE TABLE "<script>" (id int PRIMARY KEY, "{MARKUP}" text, embedding vector(3));
    INSERT INTO "<script>" SELECT n, '</td><script>alert(1)</script>', ARRAY[n, n % 7, 1]
        FROM generate_series(1, 500) n;
    CREATE INDEX "</script>" ON "<script>" USING hnsw (embedding vector_l2_ops);
    CREATE ROLE shop LOGIN;
    GRANT ALL ON ALL TABLES IN SCHEMA public TO shop
"""


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with open_browser() as opened:
        yield opened


@pytest.fixture
def open_tab(browser: Browser) -> Iterator[Open]:
    tabs: list[Tab] = []

    def open_one(port: int, scheme: str = "http") -> Tab:
        tabs.append(Tab(browser, port, scheme))
        return tabs[-1]

    yield open_one
    for tab in tabs:
        tab.context.close()
        assert [fault for fault in tab.faults if "ERR_CONNECTION" not in fault] == []


@pytest.fixture(scope="module")
def server() -> Iterator[HeliosServer]:
    started = HeliosServer(options=["--max-connections", str(SESSION_COUNT + 200)])
    started.start()
    with started.info.connect() as admin:
        admin.query(DATA)
        admin.query("VACUUM ANALYZE")
        # Whether a run is slow must not depend on the machine.
        admin.query("ALTER ROLE shop SET slow_statement_duration = -1")
    yield started
    started.close()


@pytest.fixture
def tab(open_tab: Open, server: HeliosServer) -> Tab:
    opened = open_tab(server.http_port)
    opened.log_in()
    return opened


def look(tab: Tab, name: str) -> None:
    if folder := os.environ.get("CONSOLE_SHOTS"):
        tab.page.screenshot(path=Path(folder) / f"{name}.png", animations="disabled")
    assert tab.violations() == [], name


def value(connection: Connection, sql: str) -> str | None:
    return connection.query(sql)[0].text_rows()[0][0]


def send(connection: Connection, sql: str) -> None:
    """Does not wait for the answer."""
    connection.send("Q", sql.encode() + b"\0")


def test_each_page_of_an_empty_server_over_tls(start_server: Start, open_tab: Open) -> None:
    server = start_server("--tls", "required", auth="scram")
    tab = open_tab(server.http_port, "https")
    tab.page.goto(tab.origin)
    tab.submit_login("helios", "wrong")
    expect(tab.page.get_by_role("alert")).to_have_text("The role or the password is wrong")
    look(tab, "login")
    tab.submit_login("helios", server.info.password)
    disk = shutil.disk_usage(server.data_dir)
    health = "Healthy" if disk.free >= disk.total / 10 else "Less than a tenth of the disk is free"
    expect(tab.page.get_by_text(health).first).to_be_visible()
    for name in PAGES:
        tab.go(name)
        expect(tab.page.get_by_role("alert")).to_have_count(0)
        look(tab, f"empty-{name}")
    tab.context.clear_cookies()
    tab.page.keyboard.type("ga")
    expect(tab.page.get_by_text("Your login has ended")).to_be_visible()
    tab.submit_login("helios", server.info.password)
    tab.page.get_by_role("button", name="Log out").click()
    expect(tab.page.get_by_role("button", name="Log in")).to_be_visible()
    plain = open_tab(server.http_port).page
    plain.goto(f"http://127.0.0.1:{server.http_port}")
    expect(plain.get_by_role("alert")).to_contain_text("use https")
    expect(plain.get_by_label("Password")).to_have_count(0)


def test_each_page_with_ten_thousand_sessions_and_markup_in_names(server: HeliosServer, tab: Tab) -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    shop = server.info.with_user("shop")
    with contextlib.ExitStack() as stack:
        crowd = [stack.enter_context(shop.connect(application_name="<b>web</b>")) for _ in range(SESSION_COUNT)]
        for number, session in enumerate(crowd[:300]):
            session.query(f'SELECT "{MARKUP}" FROM "<script>" WHERE id = {number}')
        crowd[0].query(REPORT)
        crowd[1].query('BEGIN; DELETE FROM "<script>" WHERE id = 1')
        for session in crowd[2:5]:
            send(session, 'UPDATE "<script>" SET id = id WHERE id = 1')
        waiting = "SELECT count(DISTINCT pid) FROM pg_locks WHERE NOT granted"
        wait_until(lambda: value(crowd[0], waiting) == "3", 30, "three waits")
        tab.page.get_by_label("Theme").select_option("dark")
        for name in reversed(PAGES):
            start = time.monotonic()
            tab.go(name)
            print(f"{name}: {time.monotonic() - start:.2f} s")
            expect(tab.page.get_by_role("alert")).to_have_count(0)
            if name not in ("sql", "plans", "replication"):
                expect(tab.page.get_by_role("main")).to_contain_text("<script>")
            look(tab, f"full-{name}")
        tab.go("activity")
        # The list may have the same length before the search, which goes back to its first page.
        with tab.page.expect_response(re.compile("search=")):
            tab.page.get_by_label("Search sessions").fill("<B>WEB")
        expect(tab.page.get_by_text("1–50 of 10,000")).to_be_visible()
        tab.page.get_by_role("button", name="Next").click()
        expect(tab.page.get_by_text("51–100 of 10,000")).to_be_visible()
        tab.go("storage")
        tab.page.get_by_role("link", name="<script>").click()
        expect(tab.page.get_by_role("cell", name=MARKUP)).to_be_visible()
        look(tab, "full-storage-table")
        assert tab.page.locator("main :is(script, img, b)").count() == 0


def test_each_page_works_for_a_plain_role(start_server: Start, open_tab: Open) -> None:
    server = start_server(auth="scram")
    with server.info.connect() as admin:
        admin.query("CREATE ROLE ann LOGIN PASSWORD 'a'")
    tab = open_tab(server.http_port)
    tab.log_in("ann", "a")
    for name in PAGES:
        tab.go(name)
        expect(tab.page.get_by_role("alert")).to_have_count(0)
    tab.go("activity")
    expect(tab.page.get_by_text("You see only your own sessions")).to_be_visible()


def test_a_blocker_is_found_and_ended(server: HeliosServer, tab: Tab) -> None:
    with server.info.connect() as holder, server.info.connect() as waiter:
        pid = value(holder, "SELECT pg_backend_pid()")
        holder.query("BEGIN; LOCK customer")
        send(waiter, "SELECT count(*) FROM customer")
        tab.go("activity")
        chains = tab.page.get_by_role("group", name="Who blocks whom")
        expect(chains).to_contain_text(re.compile(rf"{pid}.*blocks 1.*waits for public.customer"))
        chains.get_by_label(f"Stop session {pid}").click()
        look(tab, "activity-stop")
        tab.page.get_by_role("button", name="End session").click()
        assert waiter.collect()[0].text_rows() == [("5000",)]
        expect(chains).to_have_count(0)


def test_a_running_query_shows_its_steps_and_is_canceled(server: HeliosServer, tab: Tab) -> None:
    with server.info.connect() as runner:
        pid = value(runner, "SELECT pg_backend_pid()")
        runner.query("SET max_parallel_workers_per_gather = 0")
        send(runner, ENDLESS)
        tab.go("progress")
        tab.page.get_by_role("link", name=pid, exact=True).click()
        expect(tab.page.locator(".step", has_text="sales")).to_have_count(2)
        if os.environ.get("CONSOLE_SHOTS"):
            look(tab, "progress-steps")
        tab.page.get_by_label(f"Stop session {pid}").click()
        tab.page.get_by_role("button", name="Cancel statement").click()
        assert runner.collect()[-1].error.sqlstate == "57014"


def test_the_sql_page_by_keyboard(tab: Tab) -> None:
    page = tab.page
    page.keyboard.type("gq")
    expect(page.get_by_role("heading", level=1)).to_have_text("SQL")
    page.keyboard.type("/BEGIN; SELECT *, NULL AS nothing FROM \"<script>\", generate_series(1, 3) n ORDER BY 1, n")
    page.keyboard.press("Control+Enter")
    expect(page.get_by_text("1,500 rows, of which the first 1,000 are shown")).to_be_visible()
    expect(page.get_by_role("cell", name="</td><script>alert(1)</script>")).to_have_count(50)
    expect(page.get_by_text("in a transaction")).to_be_visible()
    look(tab, "sql-result")
    tab.run("Run", "SELECT '😀',\n  '😀', prize FROM sales")
    expect(page.locator("mark")).to_have_text("prize")
    expect(page.get_by_role("button", name="Line 2, column 8")).to_be_visible()
    look(tab, "sql-error")
    tab.run("Run", "ROLLBACK")
    tab.start("Run", "SELECT pg_sleep(600)")
    page.keyboard.press("Escape")
    expect(page.get_by_role("alert")).to_contain_text("57014")
    tab.run("Plan", "SELECT prize FROM sales")
    expect(page.locator("mark")).to_have_text("prize")


def test_a_lost_session_is_told_and_a_closed_tab_rolls_back(server: HeliosServer, tab: Tab) -> None:
    mine = "FROM pg_stat_activity WHERE query = 'BEGIN READ WRITE'"
    tab.go("sql")
    with server.info.connect() as admin:
        tab.run("Run", "BEGIN READ WRITE")
        admin.query(f"SELECT pg_terminate_backend(pid) {mine}")
        tab.run("Run", "BEGIN READ WRITE")
        expect(tab.page.get_by_role("alert")).to_contain_text("The statement has not run")
        tab.run("Run", "BEGIN READ WRITE")
        assert value(admin, f"SELECT count(*) {mine}") == "1"
        tab.page.goto("about:blank")
        wait_until(lambda: value(admin, f"SELECT count(*) {mine}") == "0", 30, "the end of the session")


def test_a_measured_plan_shows_spilling_and_skipped_segments(tab: Tab) -> None:
    tab.go("sql")
    tab.run("Run", "SET work_mem = '64kB'")
    tab.run("Measure", REPORT)
    expect(tab.page.locator(".step", has_text="spilled").first).to_be_visible()
    expect(tab.page.locator(".step", has_text="skipped")).to_contain_text(re.compile(r"sales.*125K rows.*estimated"))
    heads = " ".join(tab.page.locator(".step-head").all_inner_texts())
    shares = [float(share) for share in re.findall(r"([\d.]+)%", heads)]
    expect(tab.page.locator(".step[aria-pressed=true]")).to_contain_text(f"{max(shares):.0f}%")
    look(tab, "sql-plan")
    tab.run("Measure", "WITH nap AS MATERIALIZED (SELECT pg_sleep(0.3)::text FROM sales WHERE id = 1) TABLE nap")
    expect(tab.page.locator(".ranks li").first).to_contain_text("sales")


def test_statements_lead_to_their_plans(server: HeliosServer, tab: Tab) -> None:
    with server.info.with_user("shop").connect() as shop:
        shop.query("SELECT max(sold) FROM sales WHERE customer = 7 AND sold >= date '2024-01-01'")
    with server.info.connect() as admin:
        admin.query("SELECT pg_sleep(1.1) AS nap")
    tab.go("statements")
    tab.page.get_by_role("link", name="max(sold)").click()
    expect(tab.page.get_by_text("as shop in helios")).to_be_visible()
    expect(tab.page.get_by_text("the statement has not run")).to_be_visible()
    tab.page.get_by_label("$1").fill("7")
    tab.page.get_by_label("$2").fill("2024-01-01")
    tab.page.get_by_role("button", name="Measure").click()
    expect(tab.page.locator(".step", has_text="sales")).to_contain_text("80 rows")
    look(tab, "plans-measured")
    tab.go("statements/slow")
    expect(tab.page.get_by_role("link", name="AS nap")).to_be_visible()
    look(tab, "statements-slow")
    tab.page.get_by_role("link", name="AS nap").click()
    expect(tab.page.get_by_text("the statement has not run")).to_be_visible()


def test_functions_of_a_statement_never_get_its_readers_rights(server: HeliosServer, tab: Tab) -> None:
    with server.info.connect() as admin:
        admin.query("CREATE ROLE author LOGIN; CREATE SCHEMA AUTHORIZATION author")
        with server.info.with_user("author").connect() as author:
            author.query("""CREATE FUNCTION author.whoami() RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$
                BEGIN RAISE NOTICE 'called as % for %', current_user, session_user; RETURN ''; END $$""")
            author.query("SELECT author.whoami()")
        tab.go("statements")
        tab.page.get_by_role("link", name="SELECT author.whoami()", exact=True).click()
        expect(tab.page.get_by_text("the statement has not run")).to_be_visible()
        tab.page.get_by_role("button", name="Measure").click()
        expect(tab.page.get_by_text("called as").first).to_contain_text("called as author for author")
        admin.query("ALTER ROLE author NOLOGIN")
    tab.page.reload()
    expect(tab.page.get_by_text("Read it before you press Plan")).to_be_visible()
    expect(tab.page.get_by_role("status")).to_be_empty()


def test_the_overview_tells_of_backup_archive_and_keys(start_server: Start, open_tab: Open, tmp_path: Path) -> None:
    key = tmp_path / "key"
    key.write_text("5a" * 32)
    key.chmod(0o600)
    server = start_server("--archive", str(tmp_path / "archive"), "--encryption-key-file", str(key))
    with server.info.connect() as admin:
        admin.query(f"SELECT helios_backup('{tmp_path}/backup')")
        admin.query("SELECT helios_archive_sync()")
    tab = open_tab(server.http_port)
    tiles = tab.log_in().locator(".tiles")
    expect(tiles).to_contain_text(re.compile(r"Last backup(Just now|.* ago).*ArchivingUntil 2.*EncryptionOnKey 1"))
    look(tab, "overview-protected")


def test_an_estimate_ends_exact(tab: Tab) -> None:
    tab.go("sql")
    tab.run("Estimate", "SELECT region, avg(price), count(*) FROM sales GROUP BY region ORDER BY 1")
    expect(tab.page.get_by_role("heading", name="Exact answer")).to_be_visible()
    expect(tab.page.get_by_text(re.compile(r"\d answers"))).to_be_visible()
    look(tab, "sql-estimate")
    tab.page.get_by_role("button", name="count").click()
    expect(tab.page.get_by_role("cell", name="100,000")).to_have_count(4)
    tab.run("Estimate", "SELECT min(price) FROM sales")
    expect(tab.page.get_by_role("alert")).to_contain_text("0A000")


def test_members_and_data_groups(open_tab: Open) -> None:
    with Group() as group:
        group.await_whole()
        leader = group.await_leader()
        tab = open_tab(leader.http_port)
        tab.log_in("helios", leader.info.password)
        tab.go("replication")
        expect(tab.page.get_by_text("streaming")).to_have_count(2)
        expect(tab.page.get_by_text("In sync")).to_be_visible()
        look(tab, "replication-group")
        follower = open_tab(group.followers()[0].http_port)
        follower.log_in("helios", leader.info.password)
        follower.go("replication")
        expect(follower.page.get_by_text("Only the leader knows the members")).to_be_visible()
        expect(follower.page.get_by_role("alert")).to_have_count(0)
        follower.page.close()
        tab.page.close()
    with Cluster() as cluster:
        with cluster.sql.info.connect() as admin:
            admin.query("CREATE TABLE far (n int) TABLESPACE g1; INSERT INTO far SELECT generate_series(1, 1234)")
        tab = open_tab(cluster.sql.http_port)
        tab.log_in()
        tab.go("replication")
        expect(tab.page.get_by_role("row", name="g1")).to_contain_text("1,234")
        cluster.groups["g2"].kill()
        expect(tab.page.get_by_role("row", name="g2")).to_contain_text("unreachable")
        look(tab, "replication-cluster")
        tab.page.close()
