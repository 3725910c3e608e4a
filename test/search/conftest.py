"""Servers for the tests of indexes on disk."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import encryption
from harness.helios import HeliosServer


@pytest.fixture
def server(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[HeliosServer]:
    """With little memory, which an index soon outgrows. The parameter tells its kind."""
    kind = getattr(request, "param", "plain")
    if kind in {"sharded", "groups"}:
        monkeypatch.setenv("HELIOSDB_GROUPS", "3" if kind == "sharded" else "g1,g2")
        monkeypatch.setenv("HELIOSDB_FRAGMENTS", "bytes")
    if kind == "sharded":
        monkeypatch.setenv("HELIOSDB_SHARDS", "4")
    keys = encryption.write_keys(tmp_path / "master.key") if kind == "encrypted" else []
    started = HeliosServer(options=["--memory-limit", "256MB", *keys])
    started.start()
    yield started
    started.close()
