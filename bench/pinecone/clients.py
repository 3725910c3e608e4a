"""Six ways to ask for the same searches: three protocols, each by its driver and by a bare socket.

A bare client makes its messages beforehand and reads the answers afterwards, so it shows the server's speed.
"""

import dataclasses
import json
import re
import socket
import struct
from collections.abc import Callable
from typing import Any

import data
import psycopg
import servers
from harness.helios import HeliosServer
from harness.wire import parse_row
from pinecone import GrpcIndex, Index

INDEX = "items"
EF_SEARCH = "SET hnsw.ef_search = 100"  # What the door gives its own sessions.
TEXT, JSONB, VECTOR = 25, 3802, 11000


@dataclasses.dataclass(frozen=True)
class Search:
    vector: data.Array
    field: str  # Empty: no filter.
    bounds: list[int]  # The value that the field has, or the first and the last.

    def filter(self) -> dict[str, Any] | None:
        if not self.field:
            return None
        names = ["$eq"] if len(self.bounds) == 1 else ["$gte", "$lte"]
        return {self.field: dict(zip(names, self.bounds, strict=True))}

    def sql(self, operator: str) -> str:
        """As the door writes it; $1 is the vector, $2 the namespace."""
        value = f"metadata -> '{self.field}'"
        test = ["", f" AND {value} = $3", f" AND {value} >= $3 AND {value} <= $4"]
        condition = f"coalesce(namespace = $2{test[len(self.bounds)]}, false)"
        return f"SELECT id, embedding {operator} $1 FROM {INDEX} WHERE {condition} ORDER BY 2 LIMIT {data.K}"


@dataclasses.dataclass(frozen=True)
class Way:
    """Only `ask` is timed."""

    prepare: Callable[[Search], Any]
    ask: Callable[[Any], Any]
    read_ids: Callable[[Any], list[int]]


def by_psycopg(server: HeliosServer, operator: str) -> Way:
    connection = psycopg.connect(server.info.dsn, autocommit=True, cursor_factory=psycopg.RawCursor)
    connection.execute(EF_SEARCH)
    return Way(
        lambda search: (search.sql(operator), search.vector.tolist(), [str(bound) for bound in search.bounds]),
        lambda q: connection.execute(q[0], [json.dumps(q[1]), "", *q[2]], prepare=True).fetchall(),
        lambda rows: [int(row[0]) for row in rows],
    )


def by_pinecone(index: Index | GrpcIndex) -> Way:
    return Way(
        lambda search: (search.vector.tolist(), search.filter()),
        lambda query: index.query(vector=query[0], filter=query[1], top_k=data.K),
        lambda answer: [int(match.id) for match in answer.matches],
    )


def exchange(connection: socket.socket, message: bytes, is_whole: Callable[[bytes], bool]) -> bytes:
    connection.sendall(message)
    answer = b""
    while not answer or not is_whole(answer):
        more = connection.recv(65536)
        if not more:
            raise RuntimeError(f"the server closed the connection after {answer!r}")
        answer += more
    return answer


def bare_postgresql(server: HeliosServer, operator: str) -> Way:
    client = servers.Client(server)
    client.execute(EF_SEARCH)

    def prepare(search: Search) -> bytes:
        statement = client.prepare(search.sql(operator), (VECTOR, TEXT) + (JSONB,) * len(search.bounds))
        return servers.request(statement, [data.encode(search.vector), b"", *(b"\1%d" % n for n in search.bounds)])

    def read_ids(answer: bytes) -> list[int]:
        ids = []
        while answer:
            end = 1 + int.from_bytes(answer[1:5])
            if answer[:1] == b"D":
                ids.append(int(parse_row(answer[5:end])[0] or b""))
            answer = answer[end:]
        return ids

    def is_whole(answer: bytes) -> bool:
        return answer[-6:-1] == servers.READY

    return Way(prepare, lambda message: exchange(client.connection.socket, message, is_whole), read_ids)


def connect(server: HeliosServer) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", server.http_port))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def bare_rest(server: HeliosServer, key: str) -> Way:
    connection = connect(server)

    def prepare(search: Search) -> bytes:
        body = json.dumps({"topK": data.K, "vector": search.vector.tolist(), "filter": search.filter()})
        head = f"POST /pinecone/{INDEX}/query HTTP/1.1\r\nHost: 127.0.0.1\r\nApi-Key: {key}\r\n"
        return f"{head}Content-Length: {len(body)}\r\n\r\n{body}".encode()

    return Way(
        prepare,
        lambda message: exchange(connection, message, lambda answer: answer.endswith(b"}")),
        lambda answer: [int(match["id"]) for match in json.loads(answer.partition(b"\r\n\r\n")[2])["matches"]],
    )


def http2_frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3) + struct.pack("!BBI", kind, flags, stream) + payload


def field(number: int, payload: bytes) -> bytes:
    """Of a protobuf message, with fewer than 16,384 bytes."""
    size = len(payload)
    return bytes([number << 3 | 2, *([size] if size < 128 else [size & 127 | 128, size >> 7])]) + payload


def protobuf_struct(members: dict[str, Any]) -> bytes:
    def value(of: dict[str, Any] | float) -> bytes:
        return field(5, protobuf_struct(of)) if isinstance(of, dict) else b"\x11" + struct.pack("<d", of)

    return b"".join(field(1, field(1, name.encode()) + field(2, value(of))) for name, of in members.items())


def bare_grpc(server: HeliosServer, key: str) -> Way:
    """Sends one call at a time, so the server's window for them never closes."""
    data_kind, headers_kind, settings_kind, window_kind, end_stream, end_headers = 0, 1, 4, 8, 1, 4
    connection = connect(server)
    opening = http2_frame(settings_kind, 0, 0, b"") + http2_frame(window_kind, 0, 0, (2**31 - 2**17).to_bytes(4))
    exchange(connection, b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + opening, lambda _: True)
    connection.sendall(http2_frame(settings_kind, 1, 0, b""))
    headers = {":method": "POST", ":scheme": "http", ":path": "/VectorService/Query", ":authority": "127.0.0.1"}
    headers |= {"content-type": "application/grpc", "service-name": INDEX, "api-key": key}
    block = b"".join(b"\0%c%s%c%s" % (len(k), k.encode(), len(v), v.encode()) for k, v in headers.items())
    streams = iter(range(1, 2**31, 2))

    def prepare(search: Search) -> bytes:
        message = bytes([2 << 3, data.K]) + field(7, search.vector.astype("<f4").tobytes())
        message += field(3, protobuf_struct(search.filter() or {}))
        stream = next(streams)
        body = http2_frame(data_kind, end_stream, stream, b"\0" + len(message).to_bytes(4) + message)
        return http2_frame(headers_kind, end_headers, stream, block) + body

    def is_whole(answer: bytes) -> bool:
        at = 0
        while at + 9 <= len(answer):
            is_last = answer[at + 3] == headers_kind and answer[at + 4] & end_stream
            at += 9 + int.from_bytes(answer[at : at + 3])
            if is_last:
                return at <= len(answer)
        return False

    # A match is field 2 with an id of digits as its field 1, and then its score.
    match = re.compile(rb"\x12[\x08-\x10]\x0a[\x01-\x09](\d+)\x15")
    return Way(
        prepare,
        lambda message: exchange(connection, message, is_whole),
        lambda answer: [int(digits) for digits in match.findall(answer)],
    )
