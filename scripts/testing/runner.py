"""Runs stages side by side, each with its output in a file, and reports on them."""

import concurrent.futures
import dataclasses
import enum
import os
import re
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from harness.paths import ROOT

from testing.totals import Totals, read_plain

# So many lines of each failed stage are shown before the totals, where a cut log still has them.
REPEATED_LINE_COUNT = 80

# The lines in which pytest, GoogleTest, test/slt and sanitizers tell what has failed, and where.
FAILURE = re.compile(
    r"(FAILED|ERROR) \S+\.py\b|\S+\.py:\d+: [A-Z]\w+$"
    r"|\[  FAILED  \] .* ms\)$|\S+:\d+: Failure$"
    r"|\[\d+/\d+\] FAIL\b|SUMMARY: \w+Sanitizer"
)
FAILURE_LINE_COUNT_MAX = 12


class Phase(enum.Enum):
    """Each begins when the one before has ended."""

    SIDE_BY_SIDE = enum.auto()
    # For tests that do not bear others beside them.
    ONE_BY_ONE = enum.auto()
    # Side by side again. Compilers and sanitizers would starve the stages above.
    OTHER_BUILDS = enum.auto()


@dataclasses.dataclass(frozen=True)
class Stage:
    name: str
    command: Sequence[str]
    read_totals: Callable[[list[str]], Totals | None] = read_plain
    # Whether the command takes `--target pg`.
    takes_target: bool = False
    # Tells what the stage needs from outside the repository and how to get it, or None if it is there.
    why_missing: Callable[[], str | None] = lambda: None
    phase: Phase = Phase.SIDE_BY_SIDE


@dataclasses.dataclass(frozen=True)
class Outcome:
    name: str
    totals: Totals
    lines: Sequence[str] = ()
    seconds: float = 0
    processor_seconds: float = 0
    # Why the stage did not run.
    missing: str | None = None

    @property
    def failures(self) -> tuple[str, ...]:
        """The lines that name a failed test."""
        return tuple(line.strip() for line in self.lines if FAILURE.match(line))

    def __str__(self) -> str:
        times = f"{self.seconds:.0f} s, processor {self.processor_seconds:.0f} s"
        return f"  {self.name:<17} " + (f"NOT RUN: {self.missing}" if self.missing else f"{self.totals} ({times})")


def run_stage(stage: Stage, logs: Path) -> Outcome:
    if missing := stage.why_missing():
        return Outcome(stage.name, Totals(skipped=1), missing=missing)
    log = logs / f"{stage.name}.log"
    started = time.monotonic()
    with log.open("w") as output:
        # Through env, a program that is missing fails its stage like any other fault.
        command = ["env", "PYTHONUNBUFFERED=1", *stage.command]
        process = subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    lines = log.read_text(errors="replace").splitlines()
    totals = stage.read_totals(lines) or Totals()
    if totals.failed == 0 and (process.returncode != 0 or totals.passed == 0):
        lines.append(f"{stage.name} ended with exit code {process.returncode} after {totals.passed} passed tests")
        totals += Totals(failed=1)
    return Outcome(stage.name, totals, lines, time.monotonic() - started, usage.ru_utime + usage.ru_stime)


def run_stages(stages: Sequence[Stage], logs: Path, job_count: int) -> list[Outcome]:
    """Starts them in their order, phase by phase. Prints a line as each one ends."""

    def run_and_tell(stage: Stage) -> Outcome:
        outcome = run_stage(stage, logs)
        print(outcome, flush=True)
        return outcome

    logs.mkdir(parents=True, exist_ok=True)
    outcomes: list[Outcome] = []
    for phase in Phase:
        with concurrent.futures.ThreadPoolExecutor(1 if phase is Phase.ONE_BY_ONE else job_count) as pool:
            outcomes += pool.map(run_and_tell, [stage for stage in stages if stage.phase is phase])
    return outcomes


def report(outcomes: Sequence[Outcome]) -> Totals:
    """Prints what failed or did not run, and the totals as the last line."""
    for outcome in outcomes:
        if outcome.totals.failed:
            # The mark keeps a stage's own totals from looking like the closing line.
            print(f"\n== {outcome.name} failed", *outcome.lines[-REPEATED_LINE_COUNT:], sep="\n | ")
    if unwell := [outcome for outcome in outcomes if outcome.totals.failed or outcome.missing]:
        print("\nStages that did not pass:")
    for outcome in unwell:
        print(outcome, *outcome.failures[:FAILURE_LINE_COUNT_MAX], sep="\n      ")
    totals = sum((outcome.totals for outcome in outcomes), Totals())
    print(f"\n{totals}")
    return totals
