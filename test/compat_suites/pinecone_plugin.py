"""A pytest plugin that keeps Pinecone's integration tests on loopback, and on what they ask of a server."""

import fnmatch
import inspect
import os
import re
import sys

import pytest

# Such a test names a host of its own and mocks it, or expects the client to fail before it calls.
OTHER_HOST = re.compile(r"pinecone\.io|example\.com|respx|(BASE|SEARCH|IMPORTS)_(URL|HOST)")


def refuse_other_hosts(event: str, arguments: tuple) -> None:
    if event == "socket.getaddrinfo" and arguments[0] not in ("127.0.0.1", b"127.0.0.1"):
        raise PermissionError(f"the suite must stay on loopback, but asks for {arguments[0]!r}")


def pytest_configure() -> None:
    sys.addaudithook(refuse_other_hosts)


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    left_out = os.environ["LEFT_OUT_TESTS"].split()
    for item in items:
        name = re.sub(r"\.py::|::|/", ".", item.nodeid)
        if any(fnmatch.fnmatchcase(name, pattern) for pattern in left_out):
            item.add_marker(pytest.mark.skip(reason="on the list of exclusions"))
        elif OTHER_HOST.search(inspect.getsource(item.function)):
            item.add_marker(pytest.mark.skip(reason="asks no server"))
