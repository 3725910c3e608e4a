"""The SQL examples of the README and the guides run, each page on a new server.

Only paths and the addresses of other servers are replaced. test/protocol checks the answers of some pages.
"""

import re
import secrets
from collections.abc import Callable
from pathlib import Path

import pytest
from archive_store import KEY_ID, REGION, SECRET, Store
from harness.helios import HeliosServer
from harness.paths import ROOT
from harness.script import split_script

GUIDES = ("start", "migrate", "develop", "operate", "security")
PAGES = [ROOT / "README.md", *(page for guide in GUIDES for page in sorted(ROOT.glob(f"docs/{guide}/*.md")))]
ORDERS = "CREATE TABLE orders (id int PRIMARY KEY, tenant int, customer int, total int, day date);"
# What a page takes for granted.
TABLES = {
    "audit": "CREATE TABLE salary (); CREATE TABLE person (birthday date); SELECT lo_create(4711)",
    "authentication": "CREATE ROLE etl LOGIN",
    "authorization": ORDERS + "CREATE ROLE reports",
    "cdc": ORDERS + "CREATE TABLE customers (id int PRIMARY KEY)",
    "distributed-queries": """CREATE TABLE orders (o_custkey int, o_totalprice int);
        CREATE TABLE customer (c_custkey int, c_mktsegment text)""",
    "loading": """CREATE TABLE t AS SELECT 'FR' AS country, 5 AS price, 2024 AS year;
        COPY t TO '/data/orders.csv' (FORMAT csv, HEADER); COPY t TO '/data/orders.parquet';
        COPY t TO '/data/2024/1.parquet'; CREATE ROLE analyst""",
    "manual-placement": "CREATE TABLE account (id int)",
    "subscriptions": ORDERS,
    "tracing": "CREATE TABLE cart (id int)",
    "tuning": "CREATE TABLE address (city text, postal_code text)",
}


def examples(page: Path) -> str:
    return "".join(re.findall(r"```sql\n(.*?)```", page.read_text(), re.DOTALL))


def with_store(script: str, store: Store, keys: Path) -> str:
    keys.touch(mode=0o600)
    keys.write_text(f"aws_access_key_id = {KEY_ID}\naws_secret_access_key = {SECRET}\n")
    script = re.sub(r"endpoint '.*?'", f"endpoint '{store.endpoint}', region '{REGION}'", script)
    script = re.sub(r"credentials_file '.*?'", f"credentials_file '{keys}'", script)
    return script.replace("s3://data/", f"s3://{store.bucket}/")


@pytest.mark.parametrize("page", [page for page in PAGES if examples(page)], ids=lambda page: page.stem)
def test_examples_run(
    page: Path,
    start_server: Callable[..., HeliosServer],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    request: pytest.FixtureRequest,
) -> None:
    for folder in ("2024", "archive"):
        (tmp_path / folder).mkdir()
    key = tmp_path / "key"
    key.touch(mode=0o600)
    key.write_text(secrets.token_hex(32))
    options = {"backup-and-pitr": [f"--archive={tmp_path}/archive"], "encryption": [f"--encryption-key-file={key}"]}
    if page.stem in {"manual-placement", "sharding"}:
        monkeypatch.setenv("HELIOSDB_GROUPS", "g1,g2")
    script = re.sub(r"'/(data|tmp|srv)/", f"'{tmp_path}/", f"{TABLES.get(page.stem, '')};\n{examples(page)}")
    if re.search(r"\bhost[= ]", script):
        other = start_server().info
        with other.connect() as source:
            source.query(ORDERS + "CREATE ROLE shop LOGIN SUPERUSER; CREATE PUBLICATION shop FOR TABLE orders")
        script = re.sub(r"CONNECTION '([^']|'')*'", f"CONNECTION '{other.dsn}'", script)
        script = re.sub(r"\(host .*?\)", f"(host '127.0.0.1', port '{other.port}', dbname 'helios')", script)
    if "WRAPPER s3" in script:
        store = Store()
        request.addfinalizer(store.close)
        script = with_store(script, store, tmp_path / "keys")
    with start_server(*options.get(page.stem, [])).info.connect() as connection:
        for statement in split_script(script):
            assert connection.query(statement.sql), statement.sql
