"""The examples of docs/start/connect.md run as they stand; only the addresses differ."""

import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import BUILD, ROOT, TEST
from harness.script import split_script
from test_other_languages import need

HERE = TEST / "protocol"
PAGE = (ROOT / "docs/start/connect.md").read_text()
OPTION = re.compile(r"\| `(&\w+=[\w-]+)` \|")


def examples(language: str) -> list[str]:
    return re.findall(rf"```{language}\n(.*?)```", PAGE, re.DOTALL)


def of_group(example: str, row: str) -> str:
    """The example with the changes that the page's table has for a group."""
    line = next(line for line in PAGE.splitlines() if line.startswith(f"| {row}"))
    changed = example.replace("db1:5432", "db1:5432,db2:5432")
    changed = changed.replace("&sslrootcert=server.crt", "&sslrootcert=server.crt" + OPTION.search(line)[1])
    assert changed.count("db2:5432") == 1
    return changed


@pytest.fixture(scope="module")
def server() -> Iterator[HeliosServer]:
    """Wants a password, and has the role and the database of the page."""
    server = HeliosServer(auth="scram")
    try:
        server.start()
        with server.info.connect() as connection:
            for statement in split_script("\n".join(examples("sql"))):
                connection.query(statement.sql)
        yield server
    finally:
        server.close()


@pytest.fixture
def run(server: HeliosServer, tmp_path: Path) -> Iterator[Callable[[str, str, list[str]], str]]:
    """Writes a program to a file and runs a command beside it and the server's certificate."""
    shutil.copy(server.data_dir / "server.crt", tmp_path)
    # Bound without listening: refuses connections, as a member that is down does.
    with socket.socket() as down:
        down.bind(("127.0.0.1", 0))

        def run(program: str, file: str, command: list[str]) -> str:
            need(command[0])
            port = server.info.port
            if "db2:5432" in program:
                program = program.replace("db1:5432", f"127.0.0.1:{down.getsockname()[1]}")
            for host in ("db1:5432", "db2:5432"):
                program = program.replace(host, f"127.0.0.1:{port}")
            if file:
                (tmp_path / file).write_text(program)
            else:
                command = shlex.split(program)
            environment = {key: value for key, value in os.environ.items() if not key.startswith("PG")}
            done = subprocess.run(
                command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=110, check=False
            )
            assert done.returncode == 0, done.stdout + done.stderr
            return done.stdout

        yield run


@pytest.mark.parametrize("is_group", [False, True])
def test_psql(run: Callable[..., str], is_group: bool) -> None:
    [example] = examples("sh")
    answer = run(of_group(example, "psql") if is_group else example, "", ["psql"])
    assert answer.split() == ["current_user", "--------------", "shop", "(1", "row)"]


@pytest.mark.parametrize("is_group", [False, True])
def test_python(run: Callable[..., str], is_group: bool) -> None:
    [example] = examples("python")
    program = of_group(example, "psql, psycopg") if is_group else example
    assert run(program, "connect.py", [sys.executable, "connect.py"]) == "shop\n"


@pytest.mark.parametrize("number", [0, 1])
def test_node(run: Callable[..., str], tmp_path: Path, number: int) -> None:
    (tmp_path / "node_modules").symlink_to(HERE / "node" / "node_modules")
    assert run(examples("js")[number], "connect.mjs", ["node", "connect.mjs"]) == "shop\n"


@pytest.mark.parametrize("is_group", [False, True])
def test_java(run: Callable[..., str], is_group: bool) -> None:
    need("javac")  # `java` compiles a single source with it.
    [example] = examples("java")
    program = of_group(example, "JDBC") if is_group else example
    assert run(program, "Connect.java", ["java", "-cp", f"{BUILD / 'jdbc'}/*", "Connect.java"]) == "shop\n"


@pytest.mark.parametrize("is_group", [False, True])
def test_go(run: Callable[..., str], tmp_path: Path, is_group: bool) -> None:
    for file in ("go.mod", "go.sum"):
        shutil.copy(HERE / "go" / file, tmp_path)
    [example] = examples("go")
    program = of_group(example, "psql, psycopg, pgx") if is_group else example
    assert run(program, "main.go", ["go", "run", "."]) == "shop\n"
