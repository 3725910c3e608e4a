"""The two servers, and a client that costs little beside a search.

Searches are prepared and binary. Their messages are made beforehand and the answers read afterwards:
what is timed is one send and the wait for the answer.
"""

import os
import struct
import sys
import time
from collections.abc import Iterable
from pathlib import Path

import numpy as np
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN
from harness.peers import POSTGRESQL_18
from harness.postgres import PostgresServer
from harness.target import Server
from harness.wire import ServerError, frame, parse_fields, parse_row

Array = np.ndarray

# What a careful administrator sets for a machine of this size; commits are durable on both sides.
POSTGRES_SETTINGS = {
    "shared_buffers": "4GB",
    "effective_cache_size": "8GB",
    "work_mem": "64MB",
    "maintenance_work_mem": "2GB",
    "max_parallel_maintenance_workers": str(max(1, (os.cpu_count() or 2) - 1)),
    "max_wal_size": "8GB",
    "checkpoint_timeout": "30min",
    "random_page_cost": "1.1",
    "jit": "off",
}
READY = b"Z\0\0\0\5"
SYNC = frame("S")
INT4, BINARY = 23, 1


def postgres_programs() -> Path:
    """Where a PostgreSQL with pgvector is: the user's, or conda-forge's."""
    if "POSTGRES_BIN" in os.environ:
        return POSTGRES_BIN
    if reason := POSTGRESQL_18.why_missing():
        raise SystemExit(f"{reason}; or set POSTGRES_BIN")
    return POSTGRESQL_18.programs()


def make_server(name: str) -> Server:
    if name == "pg":
        return PostgresServer(durable=True, settings=POSTGRES_SETTINGS, programs=postgres_programs())
    return HeliosServer()


class Client:
    """One session."""

    def __init__(self, server: Server) -> None:
        self.server = server
        self.connection = server.info.connect()
        # A build of a large index takes longer than an answer should.
        self.connection.socket.settimeout(None)
        self.vector_oid = 0
        self._names: dict[str, str] = {}
        self.bytes_sent = self.bytes_received = 0

    def close(self) -> None:
        self.connection.terminate()

    def execute(self, sql: str) -> list[tuple[str | None, ...]]:
        return self.connection.query(sql)[-1].text_rows()

    def copy(self, table: str, data: bytes) -> None:
        sql = f"COPY {table} FROM STDIN (FORMAT binary)"
        for result in self.connection.try_query(sql, copy_data=data):
            if result.error is not None:
                raise result.error

    def prepare(self, sql: str, type_oids: tuple[int, ...]) -> str:
        if sql not in self._names:
            name = f"s{len(self._names)}"
            self.connection.parse(sql, name, type_oids)
            self.connection.sync()
            raise_error(self.connection.until_ready())
            self._names[sql] = name
        return self._names[sql]

    def run(self, messages: Iterable[bytes]) -> tuple[Array, list[bytes]]:
        """Sends one message after the other; nanoseconds of each and the raw answers."""
        socket = self.connection.socket
        send, receive, clock = socket.sendall, socket.recv, time.perf_counter_ns
        times, answers = [], []
        for message in messages:
            started = clock()
            send(message)
            answer = receive(65536)
            while answer[-6:-1] != READY:
                more = receive(65536)
                if not more:
                    raise RuntimeError(f"{self.server.name} closed the connection")
                answer += more
            times.append(clock() - started)
            answers.append(answer)
            self.bytes_sent += len(message)
            self.bytes_received += len(answer)
        return np.array(times), answers


def request(statement: str, values: Iterable[bytes]) -> bytes:
    """Bind, Execute and Sync of a prepared statement, all binary."""
    body = b"\0" + statement.encode() + b"\0" + struct.pack("!Hh", 1, BINARY)
    values = list(values)
    body += struct.pack("!H", len(values))
    body += b"".join(struct.pack("!i", len(value)) + value for value in values)
    body += struct.pack("!Hh", 1, BINARY)
    return frame("B", body) + frame("E", b"\0" + bytes(4)) + SYNC


def first_numbers(answer: bytes) -> list[int]:
    """The first column of each row, an int4. Raises what the server complains of."""
    numbers, position = [], 0
    while position < len(answer):
        kind, length = chr(answer[position]), int.from_bytes(answer[position + 1 : position + 5], "big")
        body = answer[position + 5 : position + 1 + length]
        if kind == "D":
            numbers.append(int.from_bytes(parse_row(body)[0] or b"", "big"))
        elif kind == "E":
            raise ServerError(parse_fields(body))
        position += 1 + length
    return numbers


def raise_error(messages: list) -> None:
    for message in messages:
        if message.kind == "E":
            raise ServerError(parse_fields(message.body))


def processes(server: Server) -> list[Path]:
    """The server's process and its children."""
    found = [Path(f"/proc/{server.pid}")]
    for path in Path("/proc").glob("[0-9]*"):
        try:
            if int((path / "stat").read_text().rpartition(")")[2].split()[1]) == server.pid:
                found.append(path)
        except (FileNotFoundError, ProcessLookupError):
            continue  # It ended meanwhile.
    return found


def processor_seconds(server: Server) -> float:
    """Of the threads that live; one that ended takes its time along."""
    nanoseconds = 0
    for process in processes(server):
        for task in process.glob("task/*/schedstat"):
            try:
                nanoseconds += int(task.read_text().split()[0])
            except (FileNotFoundError, ProcessLookupError):
                continue
    return nanoseconds / 1e9


def resident_mib(server: Server) -> float:
    """Proportional: what processes share counts once."""
    kib = 0
    for process in processes(server):
        try:
            for line in (process / "smaps_rollup").read_text().splitlines():
                if line.startswith("Pss:"):
                    kib += int(line.split()[1])
        except (FileNotFoundError, ProcessLookupError, PermissionError):
            print(f"no memory figure of {process}", file=sys.stderr)
    return kib / 1024
