"""How many tests passed, from the output of each kind of runner."""

import dataclasses
import re


@dataclasses.dataclass(frozen=True)
class Totals:
    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: "Totals") -> "Totals":
        return Totals(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def read_plain(lines: list[str]) -> Totals | None:
    """The closing line of our own runners."""
    for line in reversed(lines):
        match = re.fullmatch(r"(\d+) passed, (\d+) failed, (\d+) skipped", line.strip())
        if match:
            passed, failed, skipped = map(int, match.groups())
            return Totals(passed, failed, skipped)
    return None


def read_pytest(lines: list[str]) -> Totals | None:
    for line in reversed(lines):
        counts = {word: int(n) for n, word in re.findall(r"(\d+) (passed|failed|skipped)\b", line)}
        counts |= {word: int(n) for n, word in re.findall(r"(\d+) (xfailed|error)s?\b", line)}
        if counts and " in " in line:
            failed = counts.get("failed", 0) + counts.get("error", 0)
            skipped = counts.get("skipped", 0) + counts.get("xfailed", 0)
            return Totals(counts.get("passed", 0), failed, skipped)
    return None


def read_ctest(lines: list[str]) -> Totals | None:
    for line in reversed(lines):
        match = re.search(r"(\d+) tests? failed out of (\d+)", line)
        if match:
            failed, count = map(int, match.groups())
            return Totals(count - failed, failed, 0)
    return None


def read_exit_only(_: list[str]) -> Totals | None:
    return Totals(1, 0, 0)
