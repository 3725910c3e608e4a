"""pgvector's packages for node-postgres and pgx: each runs a program of its own."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest
from harness.paths import BUILD, TEST
from vector_space import Space

HERE = TEST / "protocol"


def need(command: str) -> None:
    if shutil.which(command) is None:
        pytest.fail(f"{command} is missing; run scripts/bootstrap test-full")


def run(command: list[str], directory: Path, space: Space) -> str:
    done = subprocess.run(
        [*command, space.schema], cwd=directory, env=os.environ | space.info.environment,
        capture_output=True, text=True, timeout=110, check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_node_postgres(space: Space) -> None:
    need("node")
    assert run(["node", "vectors.mjs"], HERE / "node", space) == "done\n"


def test_pgx(space: Space) -> None:
    need("go")
    version = subprocess.run(["go", "env", "GOVERSION"], capture_output=True, text=True, check=True).stdout
    if version.startswith("go1.") and int(version.split(".")[1]) < 21:
        pytest.skip(f"pgvector-go wants Go 1.21 or newer, this is {version.strip()}")
    program = BUILD / "pgx_vectors"
    program.parent.mkdir(exist_ok=True)
    folder = HERE / "go" / "vectors"
    subprocess.run(["go", "build", "-o", str(program), "."], cwd=folder, check=True, timeout=110)
    assert run([str(program)], folder, space) == "done\n"
