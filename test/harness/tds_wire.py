"""A client of TDS that sends what it is told to, for what no driver sends."""

import dataclasses
import socket
import ssl
import struct
from typing import Self

BATCH, CALL, ATTENTION, BULK_LOAD, TRANSACTION, LOGIN, PRELOGIN = 1, 3, 6, 7, 0x0E, 0x10, 0x12
LAST, IGNORE, RESET = 1, 2, 8
HEADERS = struct.pack("<IIHQI", 22, 18, 2, 0, 1)
NO_ENCRYPTION = bytes.fromhex("0100060001ff02")
SECONDS_MAX = 30


def wide(text: str) -> bytes:
    return text.encode("utf-16le")


def packet(kind: int, body: bytes, status: int = LAST) -> bytes:
    return struct.pack(">BBHHBB", kind, status, len(body) + 8, 0, 1, 0) + body


def login_message(user: str, password: str, database: str = "", packet_bytes: int = 4096) -> bytes:
    scrambled = bytes((byte << 4 & 0xFF | byte >> 4) ^ 0xA5 for byte in wide(password))
    message = bytearray(94)
    for place, value in ((40, wide(user)), (44, scrambled), (68, wide(database))):
        struct.pack_into("<HH", message, place, len(message), len(value) // 2)
        message += value
    struct.pack_into("<III", message, 0, len(message), 0x74000004, packet_bytes)
    return bytes(message)


def call(number: int, *arguments: int | str, outputs: int = 0) -> bytes:
    """Of a procedure of the server. The first `outputs` arguments are outputs."""
    body = struct.pack("<HHH", 0xFFFF, number, 0)
    for index, value in enumerate(arguments):
        body += bytes([0, index < outputs])
        if isinstance(value, int):
            body += struct.pack("<BBBi", 0x26, 4, 4, value)
        else:
            body += struct.pack("<BH5xH", 0xE7, 8000, len(wide(value))) + wide(value)
    return body


@dataclasses.dataclass
class Answer:
    """Its results may only have integers."""

    packet_sizes: list[int]
    rows: list[tuple[int | None, ...]] = dataclasses.field(default_factory=list)
    outputs: list[int | None] = dataclasses.field(default_factory=list)
    errors: list[int] = dataclasses.field(default_factory=list)
    texts: list[str] = dataclasses.field(default_factory=list)
    changes: list[int] = dataclasses.field(default_factory=list)
    # Token, status and count of each.
    dones: list[tuple[int, int, int]] = dataclasses.field(default_factory=list)

    def read(self, data: bytes) -> Self:
        def take(count: int) -> bytes:
            nonlocal at
            at += count
            return data[at - count : at]

        def integer() -> int | None:
            size = take(1)[0]
            return int.from_bytes(take(size), "little", signed=True) if size else None

        at = column_count = 0
        while at < len(data):
            token = take(1)[0]
            if token >= 0xFD:
                status, _, count = struct.unpack("<HHQ", take(12))
                self.dones.append((token, status, count))
            elif token == 0x81:
                column_count = int.from_bytes(take(2), "little")
                for _ in range(column_count):
                    assert take(8)[6] == 0x26
                    take(2 * take(1)[0])
            elif token == 0xD1:
                self.rows.append(tuple(integer() for _ in range(column_count)))
            elif token == 0x79:
                take(4)
            elif token == 0xAC:
                take(2 * take(3)[2] + 9)
                self.outputs.append(integer())
            else:
                self._note(token, take(int.from_bytes(take(2), "little")))
        return self

    def _note(self, token: int, body: bytes) -> None:
        if token == 0xAA:
            number, length = struct.unpack_from("<i2xH", body)
            self.errors.append(number)
            self.texts.append(body[8 : 8 + 2 * length].decode("utf-16le"))
        elif token == 0xE3:
            self.changes.append(body[0])


class Wire:
    def __init__(self, port: int, tls: ssl.SSLContext | None = None) -> None:
        """With `tls` it begins with the handshake, as TDS 8 does."""
        self.socket = socket.create_connection(("127.0.0.1", port), SECONDS_MAX)
        if tls is not None:
            tls.set_alpn_protocols(["tds/8.0"])
            self.socket = tls.wrap_socket(self.socket)
        self._input = self.socket.makefile("rb")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._input.close()
        self.socket.close()

    def send(self, kind: int, body: bytes, status: int = LAST) -> None:
        self.socket.sendall(packet(kind, body, status))

    def read_message(self) -> tuple[bytes, list[int]]:
        """With the sizes of its packets."""
        data, sizes = b"", []
        while True:
            _, status, size = struct.unpack(">BBH4x", self._input.read(8))
            data += self._input.read(size - 8)
            sizes.append(size)
            if status & LAST:
                return data, sizes

    def answer(self) -> Answer:
        data, sizes = self.read_message()
        return Answer(sizes).read(data)

    def log_in(self, message: bytes) -> Answer:
        self.send(PRELOGIN, NO_ENCRYPTION)
        self.read_message()
        self.send(LOGIN, message)
        return self.answer()

    def ask(self, text: str, status: int = LAST) -> Answer:
        self.send(BATCH, HEADERS + wide(text), status)
        return self.answer()

    def call(self, *calls: bytes) -> Answer:
        self.send(CALL, HEADERS + b"\xff".join(calls))
        return self.answer()

    def await_end(self) -> None:
        """Reads until the server has closed the connection."""
        try:
            self._input.read()
        except ConnectionResetError:
            return
