"""Reads sqllogictest files.

The format is SQLite's, with three additions for our own files (`test/sql`):

* `skipif groups` leaves out a record where HELIOSDB_GROUPS is set, `skipif shards` where HELIOSDB_SHARDS
  is set too. Where HELIOSDB_COMPUTE is set, `skipif groups` and `skipif compute` do.
* `statement error 23505` wants exactly that SQLSTATE.
* A result block may hold one line per row with tabs between the columns, instead of one line per
  value.
"""

import dataclasses
import os
from collections.abc import Iterator
from pathlib import Path

# The names that `skipif` and `onlyif` call us by.
ENGINES = frozenset(
    {"postgresql"}
    # Tables lie in several groups: each in one of them, or all of them in several.
    | ({"groups"} if "HELIOSDB_GROUPS" in os.environ else set())
    | ({"groups", "compute"} if "HELIOSDB_COMPUTE" in os.environ else set())
    | ({"shards"} if "HELIOSDB_SHARDS" in os.environ else set())
)
# Whether the next record is for the engines that the word names, or for all others.
CONDITIONS = {"onlyif": True, "skipif": False}


@dataclasses.dataclass(frozen=True)
class Statement:
    line: int
    sql: str
    fails: bool
    sqlstate: str = ""


@dataclasses.dataclass(frozen=True)
class Query:
    line: int
    sql: str
    types: str
    sort: str
    label: str
    expected: tuple[str, ...]
    hash_threshold: int


class FormatError(Exception):
    """The file is not a sqllogictest file."""


def read_records(path: Path) -> Iterator[Statement | Query]:
    """Yields the records meant for us, up to `halt`."""
    lines = path.read_text(encoding="utf-8", errors="replace").split("\n")
    hash_threshold = 0
    index = 0
    wanted = True
    while index < len(lines):
        words = lines[index].split("#")[0].split()
        number = index + 1
        index += 1
        if not words:
            continue
        if words[0] in CONDITIONS:
            wanted = wanted and CONDITIONS[words[0]] == (words[1] in ENGINES)
            continue
        record: Statement | Query | None = None
        match words[0]:
            case "halt" | "hash-threshold":
                hash_threshold = int(words[1]) if len(words) > 1 else hash_threshold
            case "statement":
                sql, index = _block(lines, index)
                record = _statement(number, words, sql)
            case "query":
                body, index = _block(lines, index)
                record = _query(number, words, body, hash_threshold)
            case _:
                raise FormatError(f"{path}:{number}: unknown record {words[0]!r}")
        if wanted and words[0] == "halt":
            return
        if wanted and record is not None:
            yield record
        wanted = True


def _statement(number: int, words: list[str], sql: str) -> Statement:
    fails = words[1] == "error"
    return Statement(number, sql, fails, words[2] if fails and len(words) > 2 else "")


def _query(number: int, words: list[str], body: str, hash_threshold: int) -> Query:
    sql, _, expected = body.partition("\n----")
    results = tuple(expected.strip("\n").split("\n")) if expected.strip("\n") else ()
    types, order, label = (*words[1:4], *("", "nosort", "")[len(words[1:4]) :])
    return Query(number, sql, types, order, label, results, hash_threshold)


def _block(lines: list[str], index: int) -> tuple[str, int]:
    """The lines up to the next empty one, and the index behind them."""
    start = index
    while index < len(lines) and lines[index].rstrip("\r"):
        index += 1
    return "\n".join(line.rstrip("\r") for line in lines[start:index]), index
