"""`heliosdb import mysql://`, from MariaDB and from MySQL 8.4."""

import contextlib
import dataclasses
import random
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pymysql
import pytest
from clients import Rows, ask, connect, in_new_database
from harness.helios import HeliosServer
from harness.mariadb import MariaDbServer
from harness.paths import HELIOSDB

VALUES = {
    "TINYINT": ("-128", "127"),
    "SMALLINT UNSIGNED": ("65535", "0"),
    "MEDIUMINT": ("-8388608", "1"),
    "INT(5) ZEROFILL": ("7", "4294967295"),
    "BIGINT UNSIGNED": ("18446744073709551615", "1"),
    "DECIMAL(30, 12)": ("-123456789012345678.000000000001", "0.5"),
    "DECIMAL(3, 3)": ("0.001", "-0.999"),
    "FLOAT": ("1.2345678", "-3e38"),
    "FLOAT(8, 2)": ("1.239", "-99.1"),
    "DOUBLE": ("0.1", "1e-300"),
    "BIT(10)": ("513", "0"),
    "BIT(64)": ("0xffffffffffffffff", "1"),
    "YEAR": ("2155", "0"),
    "DATE": ("'0000-00-00'", "'9999-12-31'"),
    "DATETIME(3)": ("'1000-01-01 23:59:59.007'", "'0000-00-00'"),
    "TIMESTAMP(6) NULL": ("'2038-01-19 03:14:07.000001'", "0"),
    "TIME(1)": ("'-838:59:58.9'", "'-00:00:00.1'"),
    "TIME(6)": ("'-01:00:00.000001'", "'100:00:00'"),
    "CHAR(100)": ("'ä😀'", "''"),
    "VARCHAR(9) CHARSET latin1": ("'€ÿ'", "'a '"),
    "TEXT": (r"'a\0b\\''c'", "REPEAT('x', 60000)"),
    "BINARY(4)": ("0x01", "0xff00ff00"),
    "LONGBLOB": ("0x00ff", "''"),
    "ENUM('1', '0', 'it''s')": ("'0'", "'it''s'"),
    "SET('a', 'b', 'c')": ("'a,c'", "''"),
    "JSON": (
        """'{"b": [1, -70000, 2.0, 1e30, null, true, "\\\\n"], "aa": {}, "c": 18446744073709551615}'""",
        "JSON_ARRAY(REPEAT('y', 70000), 100000, -1.50, DATE '2020-01-02', TIME '-01:02:03', NOW(3))",
    ),
    "POINT": ("POINT(1, 2)", "POINT(-1.5, 0)"),
}
COLUMNS = ", ".join(f"c{place} {name}" for place, name in enumerate(VALUES))
SHOP = (
    "SET sql_mode = ''",
    f"CREATE TABLE kinds ({COLUMNS})",
    (
        "CREATE TABLE parent (id INT AUTO_INCREMENT PRIMARY KEY, n INT, twice INT AS (n * 2),"
        " seen DATETIME DEFAULT '2001-01-01' ON UPDATE CURRENT_TIMESTAMP)"
    ),
    "CREATE TABLE child (code CHAR(3) PRIMARY KEY, id INT, FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE)",
    "CREATE TABLE audit (id INT)",
    "CREATE TRIGGER noted AFTER INSERT ON parent FOR EACH ROW INSERT INTO audit VALUES (NEW.id)",
    "CREATE FUNCTION half(n INT) RETURNS INT DETERMINISTIC RETURN n DIV 2",
    "CREATE VIEW z_inner AS SELECT half(twice) AS n FROM parent",
    "CREATE VIEW a_outer AS SELECT SUM(n) AS total FROM z_inner",
    "INSERT INTO parent (n) VALUES (1), (2)",
    "INSERT INTO child VALUES ('a', 1), ('b', 2)",
)


@dataclasses.dataclass
class Move:
    source: MariaDbServer
    target: HeliosServer

    def command(self, *options: str) -> list[str]:
        address = f"mysql://helios@127.0.0.1:{self.source.mysql_port}/shop"
        return [str(HELIOSDB), "import", address, "-h", "127.0.0.1", "-p", str(self.target.mysql_port), *options]

    def run(self, *options: str, code: int = 0) -> str:
        ended = subprocess.run(self.command(*options), capture_output=True, text=True, check=False)
        assert ended.returncode == code, ended.stdout + ended.stderr
        return ended.stdout + ended.stderr

    def there(self, *statements: str) -> Rows:
        with connect(self.source.mysql_port, "shop") as connection:
            return ask(connection, "SET sql_mode = ''", *statements)

    def here(self, *statements: str) -> Rows:
        with connect(self.target.mysql_port, "shop") as connection:
            return ask(connection, *statements)


@pytest.fixture(params=["mariadb", "mysql"])
def move(request: pytest.FixtureRequest, helios: HeliosServer) -> Iterator[Move]:
    source = request.getfixturevalue(request.param)
    with in_new_database(helios.mysql_port, "shop"), in_new_database(source.mysql_port, "shop") as connection:
        ask(connection, *SHOP, "CREATE USER IF NOT EXISTS app", "GRANT ALL ON shop.* TO app")
    made = Move(source, helios)
    yield made
    made.there("SET GLOBAL read_only = OFF", "RESET PERSIST" if request.param == "mysql" else "DO 0")


def test_all_types_arrive_by_the_copy_and_by_the_binlog(move: Move) -> None:
    fill = [f"INSERT INTO kinds VALUES ({', '.join(row)})" for row in (*zip(*VALUES.values(), strict=True), ())]
    move.there(*fill)
    move.run("--detach")
    move.there(*fill, "FLUSH BINARY LOGS", "UPDATE kinds SET c1 = 5", "DELETE FROM kinds WHERE c0 IS NULL LIMIT 1")
    move.there("DELETE FROM parent WHERE id = 1", "UPDATE parent SET n = 7, seen = seen", "UPDATE child SET code = 'B'")
    move.there("SET foreign_key_checks = 0", "INSERT INTO child VALUES ('x', 99)", "INSERT INTO parent () VALUES ()")
    move.there("BEGIN", "INSERT INTO parent () VALUES ()", "ROLLBACK")
    assert "All tables are equal" in move.run("--switch")
    assert move.here("SELECT * FROM a_outer") == [("7",)]
    assert move.here("INSERT INTO parent () VALUES ()", "SELECT COUNT(*), MAX(id) FROM audit") == [("4", "5")]


def test_a_switch_under_writes_loses_no_commit(move: Move) -> None:
    def write() -> int:
        count = 0
        with (
            pymysql.connect(host="127.0.0.1", port=move.source.mysql_port, user="app", database="shop") as app,
            contextlib.suppress(pymysql.OperationalError),
        ):
            while True:
                ask(app, "INSERT INTO parent (n) VALUES (0)", "COMMIT")
                count += 1
        return count

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            move.run("--switch")
        finally:
            move.there("SET GLOBAL read_only = ON")
    assert move.here("SELECT COUNT(*) FROM parent WHERE n = 0") == [(str(writer.result()),)]


def test_the_check_names_what_is_in_the_way(move: Move) -> None:
    move.there("CREATE TABLE old (a TEXT CHARSET koi8r) ENGINE MyISAM", "CREATE DEFINER = app VIEW v AS SELECT 1")
    move.here("CREATE TABLE mine (a INT)")
    move.there("SET GLOBAL binlog_row_image = MINIMAL")
    try:
        told = move.run("--switch", code=1)
    finally:
        move.there("SET GLOBAL binlog_row_image = FULL")
    for words in ("binlog_row_image is MINIMAL", "InnoDB", "koi8r", "definer app", "not empty"):
        assert words in told
    move.run("--abandon", code=1)
    assert move.here("SHOW TABLES") == [("mine",)]


def test_a_difference_or_a_definition_stops_the_switch(move: Move) -> None:
    move.run("--detach")
    move.here("UPDATE audit SET id = 9 LIMIT 1")
    assert "differ: audit" in move.run("--switch", code=3)
    move.there("TRUNCATE TABLE audit")
    assert "TRUNCATE TABLE" in move.run("--switch", code=1)
    move.run("--abandon")
    assert move.here("SHOW TABLES") == []
    move.run("--copy-only")
    assert move.there("SELECT @@read_only") == [("0",)]


@pytest.mark.skipif(not shutil.which("sysbench"), reason="needs sysbench")
@pytest.mark.parametrize("seed", range(10))
def test_imports_under_sysbench_survive_kills(move: Move, seed: int) -> None:
    sysbench = ["sysbench", "oltp_write_only", "--mysql-host=127.0.0.1", f"--mysql-port={move.source.mysql_port}"]
    sysbench += ["--mysql-user=app", "--mysql-db=shop", "--threads=4", "--rate=200", "--time=0"]
    subprocess.run([*sysbench, "prepare"], check=True, capture_output=True)
    with contextlib.ExitStack() as stack:

        def start(command: list[str]) -> subprocess.Popen[bytes]:
            process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.DEVNULL))
            stack.callback(process.kill)
            return process

        start([*sysbench, "run"])
        first = start(move.command())
        time.sleep(random.Random(seed).uniform(0.1, 2))
        if victim := (None, move.source, move.target)[seed % 3]:
            victim.kill()
            victim.restart()
            start([*sysbench, "run"])
        first.kill()
        print(re.findall("paused for [^,]*", move.run("--switch")))
    assert move.here("SELECT * FROM sbtest1 ORDER BY id") == move.there("SELECT * FROM sbtest1 ORDER BY id")
