"""Runs each fuzz target of the preset asan for a while.

    run.py                            all of them, a minute each
    run.py --seconds 600 json_fuzz    some

A target goes on from the inputs that its earlier runs kept in ~/.cache/heliosdb/fuzz. A dialect's parser also
begins with the statements in src/dialect/all/corpus. An input that fails is left in build/asan/findings.
"""

import argparse
import concurrent.futures
import os
import re
import subprocess
import sys
from pathlib import Path

from harness.paths import BUILD, CACHE, ROOT

FINDINGS = BUILD / "asan" / "findings"
INPUT_SECONDS_MAX = 60
SHOWN_LINE_COUNT = 40
DIALECTS = {f"{name}_parser_fuzz": name for name in ("databricks", "mysql", "oracle", "snowflake", "tsql")} | {
    "plsql_reader_fuzz": "oracle", "db2_parser_fuzz": "oracle", "parser_fuzz": "snowflake", "shape_fuzz": "snowflake",
}


def corpus_of(target: str) -> Path:
    corpus = CACHE / "fuzz" / target
    corpus.mkdir(parents=True, exist_ok=True)
    if target in DIALECTS:
        statements = (ROOT / "src/dialect/all/corpus" / f"{DIALECTS[target]}.sql").read_text().split("\n;\n")
        for number, statement in enumerate(statements):
            (corpus / f"statement-{number}").write_text(statement)
    return corpus


def fuzz(target: str, seconds: int) -> subprocess.CompletedProcess[str]:
    options = [f"-max_total_time={seconds}", f"-timeout={INPUT_SECONDS_MAX}", f"-artifact_prefix={FINDINGS}/{target}-"]
    return subprocess.run(
        [BUILD / "asan" / "bin" / target, *options, "-print_funcs=0", corpus_of(target)],
        cwd=FINDINGS, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False,
    )


def main() -> int:
    known = sorted(path.stem for path in (ROOT / "src").rglob("*_fuzz.cc"))
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    parser.add_argument("targets", nargs="*", default=known)
    parser.add_argument("--seconds", type=int, default=60, help="for each target")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    arguments = parser.parse_args()
    targets = arguments.targets
    if unknown := set(targets) - set(known):
        parser.error(f"unknown target: {', '.join(sorted(unknown))}")
    FINDINGS.mkdir(parents=True, exist_ok=True)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        for index, done in enumerate(pool.map(lambda target: fuzz(target, arguments.seconds), targets)):
            place = f"[{index + 1}/{len(targets)}]"
            ended = re.search(r"^#(\d+)\s+DONE\s+cov: (\d+)", done.stdout, re.MULTILINE)
            if done.returncode == 0 and ended:
                print(f"{place} ok   {targets[index]}: {ended[1]} inputs, {ended[2]} edges", flush=True)
            else:
                failed += 1
                last_lines = done.stdout.splitlines()[-SHOWN_LINE_COUNT:]
                print(f"{place} FAIL {targets[index]}", *last_lines, sep="\n  ", flush=True)
    print(f"{len(targets) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
