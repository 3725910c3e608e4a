"""The schemas of Zabbix and Icinga with their data, which scripts/bootstrap unpacks from Debian's packages."""

import gzip
from collections.abc import Iterator

from harness.paths import ROOT
from harness.programs import run_script
from harness.target import ConnInfo

PRODUCTS = ("zabbix", "icinga2-ido", "icingadb")
SCHEMAS = ROOT / ".cache" / "schemas"
ZABBIX = SCHEMAS / "zabbix-server-pgsql"
# Of Zabbix's 173,000 lines of data, those that a few seconds suffice for: users, media types with
# their scripts, hosts, and the first hundreds of items, which triggers change.
DATA_LINES_MAX = 14_000


def first_statements(data: str) -> str:
    """As many whole INSERTs as DATA_LINES_MAX allows, in one transaction."""
    lines = data.splitlines(keepends=True)[:DATA_LINES_MAX]
    while not lines[-1].startswith("INSERT INTO "):
        lines.pop()
    return "".join(lines[:-1]) + "COMMIT;\n"


def scripts_of(product: str) -> Iterator[str]:
    if product != "zabbix":
        yield (SCHEMAS / f"{product}.sql").read_text()
        return
    for name in ("schema", "images", "data", "double"):
        script = gzip.decompress((ZABBIX / f"{name}.sql.gz").read_bytes()).decode()
        yield first_statements(script) if name == "data" else script


def load(info: ConnInfo, product: str) -> None:
    if not SCHEMAS.exists():
        raise FileNotFoundError(f"{SCHEMAS} is missing; run scripts/bootstrap test-full")
    for script in scripts_of(product):
        run_script(info, script)
