"""Sends the same scripts to HeliosDB and to a PostgreSQL 15, and compares every answer.

    run.py                      all files
    run.py --match joins        files whose name contains the word
    run.py --messages           compare error messages, details, hints and positions too
    run.py --show               print what PostgreSQL answers, to write scripts by
    run.py --version 18         the files for PostgreSQL 15 beside 18, with postgresql_version at 18

Compared are column names, type OIDs, rows in text form, command tags, SQLSTATEs and the names of
violated constraints. Rows are compared in order where the statement orders them.

Files named vector_* are compared with a PostgreSQL 18 that has pgvector, error messages included.
Files named pg18_* or alone_pg18_* are compared with it too, with postgresql_version at 18.
Files named alone_* change what every session meets: they run after all others, one by one.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import os
import sys
from collections.abc import Iterator
from pathlib import Path

from compare import describe, outcome
from harness.groups import HAS_SHARDS, is_refusal
from harness.script import split_script
from harness.target import ConnInfo, Server, add_target_option, running
from harness.wire import ConnectionLost, Result, ServerError
from sessions import Cast, read_steps

HERE = Path(__file__).resolve().parent
KNOWN_DIFFERENCES = HERE / "known_differences.txt"
KNOWN_FROM_18 = HERE / "known_differences_from_18.txt"
KNOWN_WITH_SHARDS = HERE / "known_with_shards.txt"

# A server that answers nothing right should not bury the reader.
DIFFERENCES_SHOWN_MAX = 1000
PREPARED_COUNT_MAX = 20


@dataclasses.dataclass(frozen=True)
class Answer:
    """What one server said to one statement."""

    line: int
    sql: str
    is_ordered: bool
    result: Result
    with_texts: bool = False


@dataclasses.dataclass
class Difference:
    line: int
    sql: str
    reference: str
    ours: str


@dataclasses.dataclass
class FileReport:
    path: Path
    agreed: int = 0
    accepted: int = 0
    differences: list[Difference] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class Options:
    ours: ConnInfo
    reference: ConnInfo
    with_messages: bool
    known: frozenset[tuple[str, str]]
    # Behind the file's own schema.
    search_path: str = ""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    add_target_option(parser)
    parser.add_argument("--match", default="", help="only files whose name contains this")
    parser.add_argument("--reference", choices=("pg", "pgvector"), help="only the files that this one answers")
    parser.add_argument("--version", choices=("15", "18"), default="15", help="of the reference for plain files")
    parser.add_argument("--messages", action="store_true", help="compare error texts too")
    parser.add_argument("--show", action="store_true", help="print PostgreSQL's answers only")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    arguments = parser.parse_args()
    files = sorted(
        path
        for path in [*HERE.glob("scripts/*.sql"), *HERE.glob("scripts/*.sessions")]
        if arguments.match in path.name and arguments.reference in (None, reference_of(group_of(path)))
    )
    if arguments.show:
        for name, group in group_files(files).items():
            with run_server(reference_of(name, arguments.version)) as reference:
                show(group, reference.info, create_extension(reference.info) if name == "vector" else "")
        return 0
    reports = []
    for name, group in group_files(files).items():
        with contextlib.ExitStack() as stack:
            options = start_servers(stack, arguments, name)
            reports += run_all(group, options, arguments.jobs)
    agreed = sum(report.agreed for report in reports)
    differing = sum(len(report.differences) for report in reports)
    accepted = sum(report.accepted for report in reports)
    print(f"{agreed + differing + accepted} statements in {len(files)} files")
    print(f"{agreed} passed, {differing} failed, {accepted} skipped")
    return 1 if differing else 0


def group_of(path: Path) -> str:
    """Files of one group share their servers."""
    prefix = path.name.removeprefix("alone_").partition("_")[0]
    return prefix if prefix in ("vector", "pg18") else "pg"


def reference_of(group: str, version: str = "15") -> str:
    return "pg" if group == "pg" and version == "15" else "pgvector"


def group_files(files: list[Path]) -> dict[str, list[Path]]:
    groups: dict[str, list[Path]] = {}
    for path in files:
        groups.setdefault(group_of(path), []).append(path)
    return groups


def run_server(target: str) -> contextlib.AbstractContextManager[Server]:
    """Lets transactions be prepared, which servers refuse otherwise."""
    return running(target, prepared_count_max=PREPARED_COUNT_MAX)


def start_servers(
    stack: contextlib.ExitStack, arguments: argparse.Namespace, group: str
) -> Options:
    kind = reference_of(group, arguments.version)
    reference = stack.enter_context(run_server(kind)).info
    target = arguments.target if arguments.target == "helios" else kind
    ours = stack.enter_context(run_server(target)).info
    known = read_known_differences(KNOWN_DIFFERENCES)
    if HAS_SHARDS:
        known |= read_known_differences(KNOWN_WITH_SHARDS)
    if arguments.version == "18":
        known |= read_known_differences(KNOWN_FROM_18)
    if kind != "pg" and group != "vector" and target == "helios":
        with ours.connect() as connection:
            connection.query("ALTER SYSTEM SET postgresql_version = 18")
    if group != "vector":
        return Options(ours, reference, arguments.messages, known)
    create_extension(reference)
    return Options(ours, reference, True, known, create_extension(ours))


def create_extension(info: ConnInfo) -> str:
    """Returns what a search path needs to find the extension's types."""
    with info.connect() as connection:
        connection.query("CREATE EXTENSION vector SCHEMA public")
    return ", public"


def read_known_differences(path: Path) -> frozenset[tuple[str, str]]:
    """Pairs of file name and statement; each line is `file | statement | reason`."""
    known = set()
    for line in path.read_text().splitlines():
        if line.strip() and not line.startswith("#"):
            name, _, rest = line.partition(" | ")
            statement, _, reason = rest.rpartition(" | ")
            if not reason.strip() or not statement:
                raise ValueError(f"{path}: no reason in {line!r}")
            known.add((name.strip(), statement.strip()))
    return frozenset(known)


def show(files: list[Path], reference: ConnInfo, search_path: str) -> None:
    for path in files:
        for answer in answers(path, reference, "shown", search_path):
            print(f"{path.name}:{answer.line}: {flatten(answer.sql)}")
            print(f"    {describe(answer.result)}")


def run_all(files: list[Path], options: Options, jobs: int) -> list[FileReport]:
    reports = []
    alone = [path for path in files if path.name.startswith("alone_")]
    together = [path for path in files if path not in alone]
    with concurrent.futures.ProcessPoolExecutor(max_workers=jobs) as pool:
        tasks = [
            pool.submit(run_file, path, options, f"diff_{number}")
            for number, path in enumerate(together)
        ]
        for task in concurrent.futures.as_completed(tasks):
            reports.append(task.result())
            report_file(reports, len(files))
    for path in alone:
        reports.append(run_file(path, options, "diff_alone"))
        report_file(reports, len(files))
    return reports


def report_file(reports: list[FileReport], file_count: int) -> None:
    """Says how the last of them went."""
    report = reports[-1]
    verdict = "DIFF" if report.differences else "ok"
    print(
        f"[{len(reports)}/{file_count}] {verdict:4} {report.path.name}: "
        f"{report.agreed} agree, {len(report.differences)} differ, "
        f"{report.accepted} accepted",
        flush=True,
    )
    for difference in report.differences[:DIFFERENCES_SHOWN_MAX]:
        print(f"  {report.path.name}:{difference.line}: {flatten(difference.sql)}")
        print(f"    pg:   {difference.reference}")
        print(f"    ours: {difference.ours}", flush=True)


def run_file(path: Path, options: Options, schema: str) -> FileReport:
    report = FileReport(path)
    # Two generators in step: each statement runs on both servers before the next one.
    theirs, ours = (
        answers(path, info, schema, options.search_path)
        for info in (options.reference, options.ours)
    )
    was_refused = False
    try:
        for wanted, got in zip(theirs, ours, strict=True):
            was_refused |= is_refusal(got.result)
            if comparable(wanted, options) == comparable(got, options):
                report.agreed += 1
            elif was_refused or (path.name, flatten(wanted.sql)) in options.known:
                report.accepted += 1
            else:
                report.differences.append(
                    Difference(
                        wanted.line, wanted.sql, describe(wanted.result), describe(got.result)
                    )
                )
    except (ConnectionLost, OSError, ServerError) as lost:
        report.differences.append(Difference(0, "(the rest of the file)", "", f"lost: {lost}"))
    return report


def comparable(answer: Answer, options: Options) -> tuple[object, ...]:
    texts = "MDHP" if options.with_messages else "MDH" if answer.with_texts else ""
    # The query of a COPY stands in parentheses.
    is_ordered_copy = bool(answer.result.copy_data) and "order by" in answer.sql.lower()
    return outcome(answer.result, is_ordered=answer.is_ordered or is_ordered_copy, texts=texts)


def answers(path: Path, info: ConnInfo, schema: str, search_path: str) -> Iterator[Answer]:
    if path.suffix == ".sessions":
        return session_answers(path, info, schema)
    return script_answers(path, info, schema, search_path)


def script_answers(
    path: Path, info: ConnInfo, schema: str, search_path: str
) -> Iterator[Answer]:
    session = info.connect()
    session.query(f"DROP SCHEMA IF EXISTS {schema} CASCADE")
    session.query(f"CREATE SCHEMA {schema}")
    session.query(f"SET search_path TO {schema}{search_path}")
    for statement in split_script(path.read_text()):
        try:
            result = session.try_query(statement.sql, statement.copy_data)[-1]
        except (ConnectionLost, OSError) as lost:
            # One crash must not hide what the rest of the file would show.
            result = Result(tag=f"connection lost: {lost}")
            session.close()
            session = info.connect()
            session.query(f"SET search_path TO {schema}{search_path}")
        yield Answer(statement.line, statement.sql, statement.is_ordered, result)
    session.try_query("ROLLBACK")
    session.try_query(f"DROP SCHEMA {schema} CASCADE")
    session.terminate()


def session_answers(path: Path, info: ConnInfo, schema: str) -> Iterator[Answer]:
    cast = Cast(info, schema)
    for step in read_steps(path.read_text()):
        label = f"@{' '.join(step.sessions)} {step.kind} {step.sql}"
        is_ordered = "order by" in step.sql.lower()
        yield Answer(step.line, label, is_ordered, cast.run(step), step.with_texts)
    cast.close()


def flatten(sql: str) -> str:
    return " ".join(sql.split())


if __name__ == "__main__":
    sys.exit(main())
