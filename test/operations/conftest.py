"""What the tests of operations share."""

from collections.abc import Callable, Iterator

import pytest
from harness.helios import HeliosServer


@pytest.fixture
def start_server() -> Iterator[Callable[..., HeliosServer]]:
    """Starts servers with the options given, and closes them when the test is over."""
    servers: list[HeliosServer] = []

    def start(*options: str, auth: str = "trust") -> HeliosServer:
        servers.append(HeliosServer(auth=auth, options=list(options)))
        servers[-1].start()
        return servers[-1]

    yield start
    for server in servers:
        server.close()
