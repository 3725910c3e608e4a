"""What the other tests of this folder rely on."""

import json
import urllib.request

from harness.helios import HeliosServer
from harness.services import TOOLS_BIN, run_client


def test_the_http_port_answers(server: HeliosServer) -> None:
    with urllib.request.urlopen(f"http://127.0.0.1:{server.http_port}/health/readiness") as answer:
        assert answer.status == 200


def test_a_client_cannot_be_told_to_ask_the_clouds() -> None:
    name = "SNOWFLAKE_DISABLE_PLATFORM_DETECTION"
    program = "import json, os; print(json.dumps(dict(os.environ)))"
    assert json.loads(run_client(TOOLS_BIN / "python", "-c", program, environment={name: "false"}))[name] == "true"
