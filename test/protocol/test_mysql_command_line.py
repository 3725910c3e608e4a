"""The command line of MariaDB, which speaks to MySQL's servers too."""

import os
import re
import subprocess

from harness.helios import HeliosServer

# Its columns are as wide as their longest value has bytes.
TABLE = """\
+----+---------+-------+
| id | name    | price |
+----+---------+-------+
|  1 | apple   |  0.50 |
|  2 | pear    |  0.75 |
|  3 | grüße   |  NULL |
+----+---------+-------+
"""


def run(server: HeliosServer, *arguments: str, script: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["mariadb", "--no-defaults", "--host=127.0.0.1", f"--port={server.mysql_port}", "--user=helios",
         "--default-character-set=utf8mb4", "--database=shop", *arguments],
        env=os.environ | {"LC_ALL": "C.UTF-8"}, input=script, capture_output=True, check=False, text=True,
        timeout=60,
    )  # fmt: skip


def test_numbers_stand_on_the_right(mysql: HeliosServer) -> None:
    done = run(mysql, "--table", "--execute=SELECT * FROM items ORDER BY id")
    assert done.stdout == TABLE, done.stderr


def test_columns_are_described(mysql: HeliosServer) -> None:
    out = run(mysql, "--table", "--column-type-info", "--execute=SELECT id AS number FROM items").stdout
    assert "`number`" in out
    assert re.search(r"Org_table: +`items`", out)
    assert re.search(r"Type: +LONG\b", out)
    assert re.search(r"Flags: +NOT_NULL PRI_KEY", out)


def test_scripts_stop_at_an_error(mysql: HeliosServer) -> None:
    script = "SELECT 1;\nSELECT 1 FROM nowhere;\nSELECT 2;\n"
    stopped = run(mysql, "--batch", "--skip-column-names", script=script)
    assert stopped.returncode == 1
    assert stopped.stdout == "1\n"
    assert stopped.stderr.endswith("ERROR 1146 (42S02) at line 2: Table 'shop.nowhere' doesn't exist\n")
    assert run(mysql, "--batch", "--skip-column-names", "--force", script=script).stdout == "1\n2\n"


def test_database_and_status(mysql: HeliosServer) -> None:
    out = run(mysql, script="status;\nuse helios_nowhere\n")
    assert re.search(r"Current database:\s+shop\n", out.stdout)
    assert re.search(r"Uptime:\s+\d", out.stdout)
    assert "ERROR 1049 (42000)" in out.stderr
