"""A load balancer that gives each connection to the next server."""

import contextlib
import itertools
import select
import socket
import socketserver
import threading
from collections.abc import Iterator

BUFFER_BYTES = 65536


def _relay(one: socket.socket, other: socket.socket) -> None:
    """Returns when either side closes."""
    with contextlib.suppress(OSError):
        while True:
            for source in select.select([one, other], [], [])[0]:
                data = source.recv(BUFFER_BYTES)
                if not data:
                    return
                (other if source is one else one).sendall(data)


@contextlib.contextmanager
def balance(ports: list[int]) -> Iterator[int]:
    """Gives the port of a balancer in front of `ports`. All are ports of 127.0.0.1."""
    turns = itertools.cycle(ports)

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with socket.create_connection(("127.0.0.1", next(turns))) as upstream:
                for end in (self.request, upstream):
                    end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                _relay(self.request, upstream)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        thread = threading.Thread(target=server.serve_forever, args=(0.02,))
        thread.start()
        try:
            yield server.server_address[1]
        finally:
            server.shutdown()
            thread.join()
