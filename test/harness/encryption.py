"""Master keys for servers of tests, and a search for what they have left readable on disk."""

import argparse
import contextlib
import os
import secrets
from collections.abc import Iterable, Iterator
from pathlib import Path

from harness.target import ConnInfo

# With "1" every server that the harness starts is encrypted, each with a key of its own.
VARIABLE = "HELIOSDB_TEST_ENCRYPTED"


def new_key() -> str:
    return secrets.token_hex(32)


def write_keys(path: Path, *keys: str) -> list[str]:
    """Writes a key file, with a new key if none is given. Returns the options that name it."""
    path.touch(mode=0o600)
    path.write_text("".join(f"{key}\n" for key in keys or [new_key()]))
    return ["--encryption-key-file", str(path)]


def is_wanted() -> bool:
    return os.environ.get(VARIABLE) == "1"


def wanted_options(home: Path, options: list[str]) -> list[str]:
    """What a server in this folder needs beside its `options`, if all are to be encrypted."""
    if not is_wanted() or any(option.startswith("--encryption-") for option in options):
        return []
    path = home / "master.key"
    return ["--encryption-key-file", str(path)] if path.exists() else write_keys(path)


def add_encrypted_option(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--encrypted", action="store_true", help="encrypt the data, and rotate the key in each round")


def encrypt_servers() -> None:
    """Holds for the servers that this process starts from now on."""
    os.environ[VARIABLE] = "1"


def rotate_if_wanted(info: ConnInfo) -> None:
    if is_wanted():
        with info.connect() as connection:
            connection.query("SELECT helios_rotate_key()")


def contents_below(directory: Path) -> Iterator[bytes]:
    """Of all files there. A running server may remove some meanwhile."""
    for folder, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                yield (Path(folder) / name).read_bytes()


def spilled_contents(pid: int, data_dir: Path) -> list[bytes]:
    """Of the files without a name that a server of the test has open in its spill directory."""
    contents = []
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if str(descriptor.readlink()).startswith(f"{data_dir}/spill/"):
                contents.append(descriptor.read_bytes())
    return contents


def found_in(contents: Iterable[bytes], markers: dict[str, bytes]) -> set[str]:
    """The names of the markers that occur."""
    return {name for content in contents for name, marker in markers.items() if marker in content}
