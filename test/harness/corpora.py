"""Public corpora of tests. They lie outside the repository and are never copied into it."""

import os
from pathlib import Path

from harness.paths import ROOT


def find_sqllogictest() -> Path | None:
    """A git worktree may lie deeper than a clone, so every parent is tried."""
    named = os.environ.get("HELIOSDB_SHARED")
    homes = [Path(named)] if named else [parent / "shared" for parent in ROOT.parents]
    return next(filter(Path.is_dir, (home / "data" / "sqllogictest" for home in homes)), None)


def why_sqllogictest_is_missing() -> str | None:
    if find_sqllogictest():
        return None
    return (
        "the sqllogictest corpus is missing: copy the files that test/slt/corpus.txt lists from the folder test of"
        " https://sqlite.org/sqllogictest to DIR/data/sqllogictest, and set HELIOSDB_SHARED=DIR"
    )
