"""Ports for servers that must know theirs before they start."""

import atexit
import random
import socket

# Below the ports that Linux gives to outgoing connections: one of those could take the port of a
# server that is down, which then could not come back. Also below those of test/releases' cluster.
PORT_MIN, PORT_MAX = 12_000, 27_000
BLOCK_PORT_COUNT = 100

_unused: list[int] = []


def free_port() -> int:
    """A port of 127.0.0.1 that nobody listens on, and that no test gets again while this process lives."""
    while True:
        if not _unused:
            _claim_block()
        port = _unused.pop()
        with socket.socket() as probe:
            if _binds(probe, port):
                return port


def _claim_block() -> None:
    """A block belongs to the process that has bound its first port: several stages run at a time."""
    claim = socket.socket()
    atexit.register(claim.close)
    firsts = range(PORT_MIN, PORT_MAX, BLOCK_PORT_COUNT)
    for first in random.SystemRandom().sample(firsts, len(firsts)):
        if _binds(claim, first):
            _unused.extend(range(first + 1, first + BLOCK_PORT_COUNT))
            return
    raise OSError(f"all ports from {PORT_MIN} to {PORT_MAX} are taken")


def _binds(probe: socket.socket, port: int) -> bool:
    try:
        probe.bind(("127.0.0.1", port))
    except OSError:
        return False
    return True
