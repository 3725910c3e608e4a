"""A program's side of the talk with run.py."""

import os
import sys
from collections.abc import Callable, Mapping

ROW_COUNT = int(os.environ["ROW_COUNT"])


def serve(operations: Mapping[str, Callable[[int], object]]) -> None:
    """Each operation gets the number of its run."""
    print(*operations, flush=True)
    for line in sys.stdin:
        name, number = line.split()
        print(repr(operations[name](int(number))), flush=True)
