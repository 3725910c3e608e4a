"""What scripts/test tells of a stage that fails."""

import runpy
import sys
from pathlib import Path

RUNNER = runpy.run_path(str(Path(__file__).parents[2] / "scripts" / "test"))


def failures_of(*command: str) -> tuple[str, ...]:
    stage = RUNNER["Stage"]("sample", list(command), RUNNER["read_pytest"], takes_target=False)
    return RUNNER["run_stage"](stage, "helios", lambda _: None).failures


def test_a_failed_test_of_pytest_is_named_with_its_line(tmp_path: Path) -> None:
    sample = tmp_path / "test_sample.py"
    sample.write_text("def test_good():\n    assert 1 < 2\n\ndef test_bad():\n    assert 2 < 1\n")
    place, name = failures_of(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(sample))
    assert place.endswith("test_sample.py:5: AssertionError")
    assert "test_sample.py::test_bad" in name


def test_failed_tests_of_other_runners_are_named_once() -> None:
    named = (
        "../../src/a_test.cc:114: Failure",
        "[  FAILED  ] Suite.Bad (1005 ms)",
        "[2/27] FAIL test/sql/b.test: 3 passed, 1 failed in 0.1 s",
    )
    others = (
        "[       OK ] Suite.Good (3 ms)",
        "[  FAILED  ] 1 test, listed below:",
        "[  FAILED  ] Suite.Bad",
        "[1/27] ok   test/sql/a.test: 83 passed, 0 failed in 0.1 s",
    )
    assert failures_of("printf", r"%s\n", *others, *named) == named
