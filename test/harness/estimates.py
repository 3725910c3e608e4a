"""Reads the answers of helios_estimate, and counts how often their bounds hold."""

import collections
import dataclasses
from typing import NamedTuple

import psycopg

Cell = tuple[tuple[object, ...], str]  # The values of a group, and the name of an aggregate.


class Bounded(NamedTuple):
    estimate: float | None
    low: float | None
    high: float | None


class Answer(NamedTuple):
    number: int
    share_read: float
    is_exact: bool
    elapsed_ms: float
    rows: list[dict[str, object]]

    def cells(self) -> dict[Cell, Bounded]:
        cells = {}
        for row in self.rows:
            group = tuple(value for value in row.values() if not isinstance(value, dict))
            for name, value in row.items():
                if isinstance(value, dict):
                    cells[group, name] = Bounded(**value)
        return cells


def answers(connection: psycopg.Connection, query: str, count: int | None = None) -> list[Answer]:
    """The first `count` answers; None: all."""
    rows = connection.execute("SELECT * FROM helios_estimate(%s) LIMIT %s", [query, count])
    return [Answer(*row) for row in rows]


@dataclasses.dataclass
class Coverage:
    """Of one aggregate of one group in one answer, over all runs."""

    bounded: int = 0  # Runs in which it had bounds.
    missed: int = 0  # Those in which the exact value lay outside.
    width_sum: float = 0.0  # Of the bounds, as shares of the exact value.


def measure_coverage(
    connection: psycopg.Connection, query: str, *, runs: int, seed: float, count: int | None = None
) -> dict[tuple[int, Cell], Coverage]:
    """By the number of the answer and the cell. The same seed draws the same units."""
    exact = answers(connection, query)[-1].cells()
    connection.execute("SELECT setseed(%s)", [seed])
    coverage: dict[tuple[int, Cell], Coverage] = collections.defaultdict(Coverage)
    for _ in range(runs):
        for answer in answers(connection, query, count):
            for cell, (_, low, high) in answer.cells().items():
                value = exact[cell].estimate
                if answer.is_exact or low is None or high is None or value is None:
                    continue
                counts = coverage[answer.number, cell]
                counts.bounded += 1
                counts.missed += not low <= value <= high
                counts.width_sum += (high - low) / abs(value or 1)
    return coverage
