#!/usr/bin/env python3
"""Runs clang-tidy on the C++ that a change touches, tests too. Complaints count on changed lines only.

    tools/lint_cpp.py                     the change that tools/change.py tells
    tools/lint_cpp.py --base v0.2.0       the same since another commit
    tools/lint_cpp.py src/txn/txn.cc …    these files, with all of their lines
    tools/lint_cpp.py --all               every source, with all of its lines

A file is left out only if all its new lines are comments, or includes of our own headers. One that the
build does not compile gets the command of its nearest neighbour.

A header is linted through a source that includes nothing else, so that it has to compile by itself.
Clang's thread-safety analysis counts as a check (.clang-tidy).

A file that passed is remembered in ~/.cache/heliosdb/lint, for all checkouts, until its changed lines, a
header of ours that it includes, its command, clang-tidy or its settings change. Each file has a run of its
own, because clang-tidy misses unused using-declarations in a run over several.

An error of the compiler fails wherever it is, since clang-tidy then skips what depends on it.
"""

import argparse
import concurrent.futures
import functools
import hashlib
import json
import os
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from change import ROOT, Lines, count, git, read_change

BUILD = ROOT / "build" / "lint"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "heliosdb" / "lint"
TIDY = "clang-tidy-19"
# A moved header changes such lines in most files.
NO_CODE = re.compile(rb'\s*(#include ".*"|//.*)?')


@dataclass(frozen=True)
class Task:
    # From the root of the repository.
    path: str
    # None stands for all of them.
    lines: list[Lines] | None
    # What the compiler is given, and how.
    source: Path
    command: str

    def filter(self) -> list[str]:
        if self.lines is None:
            return []
        return ["--line-filter=" + json.dumps([{"name": self.path, "lines": self.lines}])]


@functools.cache
def content(path: Path) -> bytes:
    return path.read_bytes()


@functools.cache
def included(path: Path) -> tuple[Path, ...]:
    """Headers of ours that a file names itself; they are named from src, or from the root."""
    names = re.findall(rb'^\s*#\s*include\s+"([^"]+)"', content(path), re.MULTILINE)
    paths = (home / os.fsdecode(name) for name in names for home in (ROOT / "src", ROOT))
    return tuple(path for path in paths if path.exists())


@functools.cache
def read_with(path: Path) -> list[Path]:
    """The file and all headers of ours that it includes, directly or not."""
    seen = {path}
    pending = [path]
    while pending:
        new = set(included(pending.pop())) - seen
        seen |= new
        pending += new
    return sorted(seen)


def key_of(task: Task, settings: bytes) -> str:
    command = task.command.replace(str(ROOT), "")
    digest = hashlib.sha256(settings + command.encode() + repr(task.lines).encode())
    for path in read_with(ROOT / task.path):
        digest.update(b"\0%b\0" % os.fsencode(path.relative_to(ROOT)))
        digest.update(content(path))
    return digest.hexdigest()


def compiled_as(path: str) -> Path:
    """The source whose command compiles the file: for a header, the one that cmake/HeliosModule.cmake makes."""
    if not path.endswith(".h"):
        return ROOT / path
    return BUILD / "headers" / (path.removeprefix("src/").replace("/", "_") + ".cc")


def run(task: Task, passed: Path) -> str | None:
    """What clang-tidy complains of; None if nothing, which the file `passed` then remembers."""
    # The compiler's own warnings would pass the filter of lines if they were errors.
    command = [TIDY, "--quiet", "-p", str(BUILD), "--extra-arg=-Wno-error", *task.filter(), str(task.source)]
    result = subprocess.run(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False
    )
    if result.returncode != 0:
        return result.stdout
    passed.touch()
    return None


def lint(tasks: list[Task]) -> bool:
    """Whether there was nothing to complain of."""
    version = subprocess.run([TIDY, "--version"], capture_output=True, check=True).stdout
    settings = version + (ROOT / ".clang-tidy").read_bytes()
    CACHE.mkdir(parents=True, exist_ok=True)
    passed = {task.path: CACHE / key_of(task, settings) for task in tasks}
    pending = [task for task in tasks if not passed[task.path].exists()]
    failures = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        results = pool.map(lambda task: run(task, passed[task.path]), pending)
        for task, complaints in zip(pending, results, strict=True):
            if complaints is not None:
                failures += 1
                print(f"{task.path}:\n{complaints}", flush=True)
    print(f"files: {len(pending)} linted, {failures} with complaints, {len(tasks) - len(pending)} had passed before")
    return failures == 0


def tasks_of(lines_of: dict[str, list[Lines] | None]) -> list[Task]:
    database = json.loads((BUILD / "compile_commands.json").read_text())
    commands = {Path(entry["file"]): entry["command"] for entry in database}
    tasks = []
    for path, lines in lines_of.items():
        source = compiled_as(path)
        tasks.append(Task(path, lines, source if source in commands else ROOT / path, commands.get(source, "")))
    return tasks


def has_code(path: str, lines: list[Lines]) -> bool:
    text = content(ROOT / path).split(b"\n")
    return any(not NO_CODE.fullmatch(line) for first, last in lines for line in text[first - 1 : last])


def changed(base: str | None) -> dict[str, list[Lines] | None]:
    """Sources and headers with the lines that the change adds, most lines first."""
    change = read_change(ROOT, base)
    print(f"what changed since {change.base[:12]}, {change.reason}:")
    found = [(path, lines) for path, lines in change.lines.items() if path.endswith((".cc", ".h"))]
    found = [(path, lines) for path, lines in found if has_code(path, lines)]
    return dict(sorted(found, key=lambda item: (-count(item[1]), item[0])))


def main() -> int:
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n", maxsplit=1)[0])
    parser.add_argument("files", nargs="*", type=Path)
    parser.add_argument("--all", action="store_true", help="lint every source")
    parser.add_argument("--base", help="the commit that the change began at")
    arguments = parser.parse_args()
    if arguments.all:
        arguments.files = [ROOT / path for path in (git(ROOT, "ls-files", "*.cc") or "").splitlines()]
    if arguments.files:
        named: dict[str, list[Lines] | None] = {
            str(path.resolve().relative_to(ROOT)): None for path in arguments.files
        }
        return 0 if lint(tasks_of(named)) else 1
    return 0 if lint(tasks_of(changed(arguments.base))) else 1


if __name__ == "__main__":
    sys.exit(main())
