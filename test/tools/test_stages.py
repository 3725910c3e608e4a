"""What scripts/test runs, and what it tells of a stage that fails or cannot run."""

import sys
from pathlib import Path

import pytest
from testing.runner import Outcome, Stage, report, run_stage
from testing.stages import first_tier
from testing.totals import Totals, read_pytest

PYTEST = (sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider")


def outcome_of(logs: Path, *command: str) -> Outcome:
    return run_stage(Stage("sample", command, read_pytest), logs)


def test_a_failed_test_of_pytest_is_named_with_its_line(tmp_path: Path) -> None:
    sample = tmp_path / "test_sample.py"
    sample.write_text("def test_good():\n    assert 1 < 2\n\ndef test_bad():\n    assert 2 < 1\n")
    place, name = outcome_of(tmp_path, *PYTEST, str(sample)).failures
    assert place.endswith("test_sample.py:5: AssertionError")
    assert "test_sample.py::test_bad" in name


def test_failed_tests_of_other_runners_are_named_once(tmp_path: Path) -> None:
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
    assert outcome_of(tmp_path, "printf", r"%s\n", *others, *named).failures == named


@pytest.mark.parametrize(
    "script", ["true", "no-such-program", "echo 3 passed in 1s; exit 1", "echo 3 passed in 1s; kill -KILL $$"]
)
def test_a_stage_that_breaks_or_tests_nothing_fails(tmp_path: Path, script: str) -> None:
    assert outcome_of(tmp_path, "sh", "-c", script).totals.failed == 1


def test_a_missing_corpus_is_named_and_does_not_pass(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("HELIOSDB_SHARED", str(tmp_path))
    [stage] = (stage for stage in first_tier(is_whole=False) if stage.name == "slt")
    assert report([run_stage(stage, tmp_path)]) == Totals(skipped=1)
    assert "NOT RUN: the sqllogictest corpus is missing: copy" in capsys.readouterr().out


def test_the_first_tier_leaves_out_what_is_listed_and_refuses_unknown_names(tmp_path: Path) -> None:
    (tmp_path / "pytest.ini").write_text("[pytest]\n")
    for name in ("test_a.py", "test_b.py"):
        (tmp_path / name).write_text("def test_one():\n    assert 2 < 1\n\ndef test_one_more():\n    assert 1 < 2\n")
    command = (*PYTEST, "-p", "harness.first_tier", str(tmp_path))
    (tmp_path / "full_tier.txt").write_text("# Slow.\ntest_a.py\ntest_b.py::test_one\n")
    assert outcome_of(tmp_path, *command).totals == Totals(passed=1)
    (tmp_path / "full_tier.txt").write_text("test_a.py\ntest_b.py::test_one\ntest_b.py::test_gone\n")
    outcome = outcome_of(tmp_path, *command)
    assert outcome.totals == Totals(failed=1)
    assert any("do not exist: test_b.py::test_gone" in line for line in outcome.lines)
