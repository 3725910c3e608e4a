"""How the drivers of Snowflake, Databricks and Pinecone are run: on loopback, and nowhere else."""

import os
import subprocess
from collections.abc import Mapping
from pathlib import Path

from harness.paths import ROOT

TOOLS_BIN = ROOT / ".venv-service-tools" / "bin"

# Without these, drivers ask the metadata addresses of clouds at login, and report to their makers.
# Databricks' drivers have no such variable: pass enable_telemetry=False, or telemetryEnabled: false.
LOOPBACK_ONLY = {
    "SNOWFLAKE_DISABLE_PLATFORM_DETECTION": "true",
    "SNOWFLAKE_DISABLE_MINICORE": "true",
    "SF_OCSP_RESPONSE_CACHE_SERVER_ENABLED": "false",
    "AWS_EC2_METADATA_DISABLED": "true",
    "NO_GCE_CHECK": "true",
    "GOOGLE_CLOUD_PROJECT": "none",
    "DO_NOT_TRACK": "1",
    "DBT_SEND_ANONYMOUS_USAGE_STATS": "false",
    "DBT_VERSION_CHECK": "false",
    "LANGSMITH_TRACING": "false",
    "NO_PROXY": "127.0.0.1,localhost",
}


def keep_drivers_on_loopback() -> None:
    """Holds for this process and its children. Call it before a driver is imported."""
    os.environ.update(LOOPBACK_ONLY)


def run_client(
    *command: str | Path, environment: Mapping[str, str] | None = None, cwd: Path | None = None
) -> str:
    """Runs a program to its end and returns what it printed. If it fails, so does the test, with all output."""
    done = subprocess.run(
        command,
        env={**os.environ, **(environment or {}), **LOOPBACK_ONLY},
        cwd=cwd,
        capture_output=True,
        text=True,
        timeout=290,
        check=False,
    )
    assert done.returncode == 0, f"{command[0]} ended with {done.returncode}:\n{done.stdout}\n{done.stderr}"
    return done.stdout
