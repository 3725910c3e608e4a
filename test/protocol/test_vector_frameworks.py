"""LangChain and LlamaIndex keep their documents in vectors, each in a program of its own."""

import os
import subprocess

import pytest
from harness.paths import ROOT, TEST
from vector_space import Space

FOLDER = TEST / "protocol" / "frameworks"
# Their packages want an older pgvector than the other tests, hence an environment of their own.
PYTHON = ROOT / ".venv-frameworks" / "bin" / "python"


@pytest.mark.timeout(300)
@pytest.mark.parametrize("program", ["langchain_store", "langchain_collections", "llama_store"])
def test_framework(space: Space, program: str) -> None:
    if not PYTHON.exists():
        pytest.fail(f"{PYTHON} is missing; run scripts/bootstrap test-full")
    path = os.pathsep.join([str(TEST), str(FOLDER.parent)])
    done = subprocess.run(
        [str(PYTHON), f"{program}.py", space.info.url, space.schema],
        # Neither may look for a service on the network.
        cwd=FOLDER, env=os.environ | {"PYTHONPATH": path, "LANGSMITH_TRACING": "false"},
        capture_output=True, text=True, timeout=280, check=False,
    )
    assert done.returncode == 0 and done.stdout == "done\n", done.stdout + done.stderr
