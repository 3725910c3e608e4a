"""Runs the integration tests of Pinecone's Python client, unmodified, against a server.

    run_pinecone.py --source CHECKOUT
    run_pinecone.py --source CHECKOUT --match namespace

The client's source distribution has no tests: name a checkout of pinecone-io/pinecone-python-client,
version 9. That version is installed into an environment of its own in .cache/. The tests of
Pinecone's other services are left out, and those that name a host of their own are skipped.
`exclusions/pinecone.txt` lists the tests that cannot pass and why, as for run.py.
"""

import argparse
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

from harness.helios import HeliosServer
from run import CACHE, HERE, read_exclusions, report, run_pytest

# "search" is that of text which Pinecone embeds. Its asynchronous tests call Pinecone's own host.
OTHER_SERVICES = ("admin", "assistants", "backups", "imports", "inference", "search")
TEST_PACKAGES = ("pytest==9.2.0", "pytest-timeout==2.4.0", "pytest-asyncio==1.5.0", "python-dotenv", "respx")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("--source", type=Path, required=True, help="a checkout of the client")
    parser.add_argument("--match", default="", help="pytest's -k expression")
    arguments = parser.parse_args()
    home = install(arguments.source)
    exclusions = read_exclusions("pinecone")
    command = ["tests/integration", "-k", arguments.match, "-p", "pinecone_plugin", "--tb=short", "-rs"]
    command += ["--timeout=60", "-o", "anyio_mode=auto", "-p", "no:asyncio", "-c", "/dev/null"]
    command += [f"--ignore-glob=*/test_{service}*.py" for service in OTHER_SERVICES]
    server = HeliosServer(auth="scram")
    try:
        server.start()
        with server.info.connect() as connection:
            [(token,)] = connection.query("SELECT helios_create_token('suite')")[0].text_rows()
        environment = {
            "PINECONE_API_KEY": str(token),
            # With TLS, since the tests' gRPC clients insist on it.
            "PINECONE_CONTROLLER_HOST": f"https://127.0.0.1:{server.http_port}",
            "SSL_CERT_FILE": str(server.data_dir / "server.crt"),
            "NO_PROXY": "127.0.0.1",
            "PYTHONPATH": str(HERE),
            "LEFT_OUT_TESTS": " ".join(name for name, why in exclusions.items() if why.startswith("not run:")),
        }
        outcomes = run_pytest("pinecone", command, home, environment, python=home / "venv/bin/python")
    finally:
        server.close()
    return report(outcomes, exclusions, "helios")


def install(source: Path) -> Path:
    """A folder with the checkout's tests and its version of the client. Its sources lack the compiled part."""
    version = tomllib.loads((source / "pyproject.toml").read_text())["project"]["version"]
    home = CACHE / f"pinecone-{version}"
    if not (home / "tests").exists():
        subprocess.run([sys.executable, "-m", "venv", home / "venv"], check=True)
        packages = [f"pinecone=={version}", *TEST_PACKAGES]
        subprocess.run([home / "venv/bin/python", "-m", "pip", "install", "--quiet", *packages], check=True)
    shutil.copytree(source / "tests", home / "tests", dirs_exist_ok=True)
    return home


if __name__ == "__main__":
    sys.exit(main())
