"""What the tests of the sending side share: queries, and a stream of changes on the raw wire."""

import struct
from collections.abc import Callable

from harness.target import ConnInfo, wait_until
from harness.wire import Connection

WAIT_SECONDS = 60
Row = tuple[str | None, ...]

# A text that no compression makes small enough to stay in its row.
LARGE_TEXT = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 4000) i)"


def run(info: ConnInfo, *statements: str) -> list[Row]:
    """Runs each text as a transaction of its own, and returns the rows of the last."""
    with info.connect() as connection:
        results = [connection.query(statement) for statement in statements]
    return results[-1][-1].text_rows()


def wait_for(condition: Callable[[], bool], what: str) -> None:
    wait_until(condition, WAIT_SECONDS, what)


def sqlstate_of(connection: Connection, text: str) -> str:
    """Empty when the text has no error."""
    error = connection.try_query(text)[-1].error
    return "" if error is None else error.sqlstate


def lsn_text(position: int) -> str:
    return f"{position >> 32:X}/{position & 0xFFFFFFFF:X}"


def start_stream(connection: Connection, slot: str, options: str = "", start: int = 0) -> None:
    connection.send("Q", f"START_REPLICATION SLOT {slot} LOGICAL {lsn_text(start)} {options}\0".encode())
    connection.expect("W")


def next_data(connection: Connection) -> tuple[int, bytes]:
    """The position and the plugin's message. Keepalives are passed over."""
    while True:
        body = connection.expect("d")[0].body
        if body.startswith(b"w"):
            return struct.unpack_from("!Q", body, 1)[0], body[25:]


def report(connection: Connection, flushed: int, *, wants_reply: bool = False) -> None:
    connection.send("d", struct.pack("!cQQQq?", b"r", flushed, flushed, flushed, 1, wants_reply))


def end_stream(connection: Connection) -> list[str]:
    """Returns the tags that follow the stream."""
    connection.send("c")
    return [message.body[:-1].decode() for message in connection.until_ready() if message.kind == "C"]
