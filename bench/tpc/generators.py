"""Asks DuckDB's extensions for queries and data, in a process with the DuckDB that they fit."""

import json
import os
import subprocess
import sys
from pathlib import Path

import duckdb

# Where scripts/bootstrap installs requirements-generators.txt.
PACKAGES = Path(sys.prefix) / "generators"


def ask_extension(extension: str, *statements: str) -> list[list]:
    """Runs the statements with the extension loaded, and returns the rows of the last one."""
    done = subprocess.run(
        [sys.executable, __file__, extension, *statements],
        env=os.environ | {"PYTHONPATH": str(PACKAGES)},
        check=True,
        stdout=subprocess.PIPE,
    )
    return json.loads(done.stdout.splitlines()[-1])


def main(extension: str, *statements: str) -> None:
    connection = duckdb.connect(config={"allow_unsigned_extensions": "true"})
    connection.execute(f"LOAD '{next(PACKAGES.rglob(f'{extension}.duckdb_extension'))}'")
    for statement in statements:
        connection.execute(statement)
    print("\n" + json.dumps(connection.fetchall()))


if __name__ == "__main__":
    main(*sys.argv[1:])
