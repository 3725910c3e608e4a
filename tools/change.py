#!/usr/bin/env python3
"""Prints what a change touches: the state that it began at, and the lines of each file that it adds.

    tools/change.py               a line for each file, such as "src/txn/txn.cc 10-12 40"
    tools/change.py --base v0.2.0    the same since another commit

A change is what the working tree adds to its base, new files included that git does not know yet. The
base is a state that has landed or was released:

1. On a branch, the commit at which it left `main`: that of the remote `origin`, or else the local one.
2. On `main` itself, as in a clean clone of it, the commit that tools/linted_commit.txt names. All up to
   that one has passed the linters: `tools/check --record` writes it.
3. The oldest commit of the clone, if it lacks that one, as a shallow clone may.

A file that was moved counts with the lines that are new in it.
"""

import argparse
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
LINTED_COMMIT = "tools/linted_commit.txt"

HUNK = re.compile(r"@@ -\d+(?:,(\d+))? \+(\d+)(?:,(\d+))? @@")

# First and last line, both counted from 1.
Lines = tuple[int, int]


@dataclass(frozen=True)
class Change:
    base: str
    # Why this commit is the base, for the reader of a report.
    reason: str
    # For each file that the change touches, the lines that it adds. They are none where it only removes.
    lines: dict[str, list[Lines]]


def git(root: Path, *arguments: str) -> str | None:
    """What git prints, or None if it fails."""
    result = subprocess.run(["git", *arguments], cwd=root, capture_output=True, check=False)
    # As bytes, since a carriage return must not begin a line. Paths come back as they are on disk.
    return os.fsdecode(result.stdout) if result.returncode == 0 else None


def find_base(root: Path) -> tuple[str, str]:
    """The commit that the change began at, and why it is that one."""
    head = (git(root, "rev-parse", "HEAD") or "").strip()
    for main in ("origin/main", "main"):
        fork = (git(root, "merge-base", "HEAD", main) or "").strip()
        if fork and fork != head:
            return fork, f"where the branch left {main}"
        if fork:
            break
    record = root / LINTED_COMMIT
    if record.exists() and (linted := git(root, "merge-base", "HEAD", record.read_text().strip())):
        return linted.strip(), "the last commit that was linted"
    oldest = git(root, "rev-list", "--first-parent", "--max-parents=0", "HEAD") or "HEAD"
    return oldest.strip(), "the oldest commit of this clone"


def read_change(root: Path, base: str | None = None) -> Change:
    """Raises ValueError if git does not know the base, or the folder is no clone."""
    if base:
        commit, reason = (git(root, "merge-base", "HEAD", base) or "").strip(), f"where the branch left {base}"
    else:
        commit, reason = find_base(root)
    # The user's settings of git must not change the form of the answer.
    form = ["--unified=0", "--no-color", "--no-ext-diff", "--no-textconv", "--src-prefix=a/", "--dst-prefix=b/"]
    settings = ["-c", "core.quotePath=false", "-c", "diff.suppressBlankEmpty=false"]
    diff = git(root, *settings, "diff", *form, "--find-renames", "-l0", "--diff-filter=d", commit, "--")
    untracked = git(root, "ls-files", "-z", "--others", "--exclude-standard")
    if not commit or diff is None or untracked is None:
        raise ValueError(f"git cannot compare {root} with {base or commit}")
    lines: dict[str, list[Lines]] = {}
    for path, added in added_lines(diff):
        lines.setdefault(path, []).extend(added)
    for path in filter(None, untracked.split("\0")):
        # A link may lead nowhere, and a clone within this one counts as a single path.
        text = (root / path).read_bytes() if (root / path).is_file() else b""
        if text:
            lines[path] = [(1, text.count(b"\n") + (not text.endswith(b"\n")))]
    return Change(commit, reason, lines)


def added_lines(diff: str) -> Iterator[tuple[str, list[Lines]]]:
    """Each hunk's file and the lines that it adds, if any, from a diff without context."""
    path = ""
    text_lines = iter(diff.split("\n"))
    for line in text_lines:
        if line.startswith("+++ b/"):
            # git ends a path that has spaces with a tab.
            path = line.removeprefix("+++ b/").removesuffix("\t")
        elif hunk := HUNK.match(line):
            removed, first, added = int(hunk[1] or 1), int(hunk[2]), int(hunk[3] or 1)
            # Skipped, since a line of the file may look like a line of the diff. Between them git may
            # remark, behind a backslash, that the file ends without a newline.
            left = removed + added
            while left > 0:
                left -= not next(text_lines).startswith("\\")
            yield path, [(first, first + added - 1)] if added > 0 else []


def count(lines: list[Lines]) -> int:
    return sum(last - first + 1 for first, last in lines)


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("--base", help="the commit that the change began at")
    try:
        change = read_change(ROOT, parser.parse_args().base)
    except ValueError as error:
        sys.exit(f"tools/change.py: {error}")
    print(f"since {change.base[:12]}: {change.reason}")
    for path, lines in sorted(change.lines.items()):
        print(path, *(f"{first}-{last}" if first < last else first for first, last in lines))
    return 0


if __name__ == "__main__":
    sys.exit(main())
