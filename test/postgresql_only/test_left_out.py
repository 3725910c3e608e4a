"""A server that is built with HELIOS_DIALECTS=OFF, on data that all dialects have written."""

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.paths import HELIOSDB, RELEASES


@pytest.fixture(scope="module")
def session(tmp_path_factory: pytest.TempPathFactory) -> Iterator[psycopg.Connection]:
    folder = tmp_path_factory.mktemp("samples")
    subprocess.run(["tar", "--zstd", "-C", folder, "-xf", RELEASES / "format-4/samples.tar.zst"], check=True)
    with contextlib.closing(HeliosServer(data_dir=folder / "plain", options=["--any-port", "0"])) as server:
        server.start()
        with psycopg.connect(server.info.dsn, port=server.any_port, autocommit=True) as connection:
            yield connection


@pytest.mark.parametrize("table", ["my_item", "ms_item", "or_item", "sf_item"])
def test_tables_can_be_read(session: psycopg.Connection, table: str) -> None:
    assert session.execute(f"SELECT * FROM {table}").fetchall()


@pytest.mark.parametrize("source", ["my_view", "ms_view", "or_view", "sf_view", "ms_len('a')"])
def test_views_and_routines_are_refused(session: psycopg.Connection, source: str) -> None:
    with pytest.raises(psycopg.errors.FeatureNotSupported, match="this build leaves out"):
        session.execute(f"SELECT * FROM {source}")


@pytest.mark.parametrize("protocol", ["mysql", "tds", "oracle", "db2"])
def test_ports_are_refused(protocol: str, tmp_path: Path) -> None:
    command = [HELIOSDB, "start", "--data-dir", tmp_path, "--pg-port=0", "--http-port=0", f"--{protocol}-port=0"]
    result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert result.returncode == 1
    assert "HELIOS_DIALECTS" in result.stderr
