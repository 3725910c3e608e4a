"""A client of MySQL's protocol that hides nothing, for packets that no driver would send."""

import dataclasses
import socket
import struct
from typing import Self

# Capabilities.
CONNECT_WITH_DB = 1 << 3
LOCAL_FILES = 1 << 7
PROTOCOL_41 = 1 << 9
SECURE_CONNECTION = 1 << 15
PLUGIN_AUTH = 1 << 19
CAPABILITIES = 1 | CONNECT_WITH_DB | LOCAL_FILES | PROTOCOL_41 | SECURE_CONNECTION | PLUGIN_AUTH

# Commands.
QUERY = b"\x03"
PING = b"\x0e"
PREPARE = b"\x16"
EXECUTE = b"\x17"
FETCH = b"\x1c"

# The first byte of an answer.
OK = 0x00
MORE_DATA = 0x01
WANTS_FILE = 0xFB
SWITCH = 0xFE
ERROR = 0xFF

UTF8MB4 = 45
ANSWER_SECONDS_MAX = 60


@dataclasses.dataclass(frozen=True)
class Error:
    number: int
    sqlstate: str


def error_of(payload: bytes) -> Error:
    """Requires that the payload is an error. One during a login may lack the SQLSTATE."""
    assert payload[0] == ERROR, payload
    return Error(int.from_bytes(payload[1:3], "little"), payload[4:9].decode() if payload[3:4] == b"#" else "")


def header(length: int, sequence: int) -> bytes:
    return length.to_bytes(3, "little") + bytes([sequence])


class Wire:
    """A connection that has read the server's greeting."""

    def __init__(self, host: str, port: int) -> None:
        self.socket = socket.create_connection((host, port), ANSWER_SECONDS_MAX)
        self._reader = self.socket.makefile("rb")
        self._sequence = 0
        greeting = self.receive()
        self.id = struct.unpack_from("<I", greeting, greeting.index(b"\0") + 1)[0]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._reader.close()
        self.socket.close()

    def log_in(self, user: str, database: str) -> None:
        """Without a password."""
        fixed = struct.pack("<IIB23x", CAPABILITIES, 1 << 24, UTF8MB4)
        self.send(fixed + f"{user}\0\0{database}\0mysql_native_password\0".encode())
        while (answer := self.receive())[0] in {SWITCH, MORE_DATA}:
            if answer[0] == SWITCH:
                self.send(b"")
        assert answer[0] == OK, answer

    def send(self, payload: bytes) -> None:
        """Sends the next packet of the exchange that is under way."""
        self.socket.sendall(header(len(payload), self._sequence) + payload)
        self._sequence = (self._sequence + 1) % 256

    def receive(self) -> bytes:
        """Raises EOFError if the server has closed the connection."""
        try:
            start = self._reader.read(4)
        except ConnectionResetError:
            start = b""
        if len(start) < 4:
            raise EOFError
        self._sequence = (start[3] + 1) % 256
        return self._reader.read(int.from_bytes(start[:3], "little"))

    def command(self, payload: bytes) -> bytes:
        """Returns the first packet of the answer."""
        self._sequence = 0
        self.send(payload)
        return self.receive()

    def prepare(self, sql: bytes) -> bytes:
        """Returns the id of the statement, as commands name it."""
        answer = self.command(PREPARE + sql)
        assert answer[0] == OK, answer
        for count in struct.unpack_from("<HH", answer, 5):
            for _ in range(count + 1 if count else 0):
                self.receive()
        return answer[1:5]
