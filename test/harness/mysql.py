"""A MySQL 8.4 of the test's own."""

import subprocess
from pathlib import Path

from harness.mariadb import MariaDbServer, as_root
from harness.peers import MYSQL


class MySqlServer(MariaDbServer):
    """It starts, greets and stops as MariaDB does."""

    name = "mysql"
    own_options = ("--mysqlx=OFF", "--skip-log-bin")
    volatile_options = ("--innodb-flush-log-at-trx-commit=0", "--innodb-flush-method=nosync", "--innodb-doublewrite=0")

    def _program(self) -> Path:
        return MYSQL.programs() / "mysqld"

    def _initialise(self) -> None:
        options = ["--no-defaults", "--initialize-insecure", f"--datadir={self.data_dir}", *as_root()]
        subprocess.run([self._program(), *options, *self.volatile_options], check=True, capture_output=True)
