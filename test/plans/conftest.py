"""One server, and one whose tables are spread over groups."""

from collections.abc import Iterator

import pytest
from harness.target import Server, running

SHARDED = {"HELIOSDB_GROUPS": "3", "HELIOSDB_SHARDS": "4", "HELIOSDB_FRAGMENTS": "bytes"}


@pytest.fixture(scope="module", params=[{}, SHARDED], ids=["alone", "groups"])
def server(request: pytest.FixtureRequest) -> Iterator[Server]:
    with pytest.MonkeyPatch.context() as patch:
        for name, value in request.param.items():
            patch.setenv(name, value)
        with running("helios") as started:
            yield started
