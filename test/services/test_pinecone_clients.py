"""Pinecone's other clients, each in a program of its own: Node's, an older Python one, and two frameworks."""

from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.services import TOOLS_BIN, run_client
from harness.target import ConnInfo
from pinecone_support import environment_for

HERE = Path(__file__).parent


@pytest.mark.checklist(1, 16, 18)
@pytest.mark.parametrize(
    ("program", "left_ids"),
    [
        ("node/pinecone.js", ["b"]),
        ("tools/pinecone_older.py", ["b"]),
        ("tools/pinecone_langchain.py", ["async", "pear"]),
        ("tools/pinecone_llamaindex.py", ["second#pear"]),
    ],
)
def test_a_program_passes_its_own_checks(
    server: HeliosServer, database: ConnInfo, pg: psycopg.Connection, program: str, left_ids: list[str]
) -> None:
    interpreter = "node" if program.endswith(".js") else TOOLS_BIN / "python"
    run_client(interpreter, HERE / program, environment=environment_for(server, database))
    assert [row[0] for row in pg.execute("SELECT id FROM items ORDER BY id")] == left_ids
