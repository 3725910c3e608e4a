"""Data directories of formats 2 and 3 open, and hold what they held."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.paths import POSTGRES_BIN, RELEASES
from harness.target import ConnInfo

# After a kill a sequence may go on by as many steps as were set aside for it.
SEQUENCE_STEPS_MAX = 32
SETVAL = re.compile(r"SELECT pg_catalog\.setval\('(?P<name>\S+)', (?P<value>\d+), true\);")
# What everybody may do from the beginning. Format 2 had it in its dumps.
GRANT_TO_ALL = re.compile(
    r"--\n-- Name: SCHEMA pg_catalog; Type: ACL; .*\n--\n\nGRANT USAGE ON SCHEMA pg_catalog TO PUBLIC;\n"
)
INCREMENT = re.compile(r"CREATE SEQUENCE (\S+)\n(?: .*\n)*? +INCREMENT BY (-?\d+)")
# The database that clients wrote to when a sample of format 3 was killed.
LOADED = re.compile(r'^-- Database "load" dump$.*?^-- Database "', re.MULTILINE | re.DOTALL)


def samples_of(folder: str) -> list[Path]:
    return [RELEASES / folder / f"{state}.tar.zst" for state in ("killed", "stopped")]


def name_of(archive: Path) -> str:
    return archive.name.removesuffix(".tar.zst")


def unpack(archive: Path, into: Path) -> str:
    """Unpacks a sample and returns the dump that its release made of it."""
    unpacked = subprocess.run(["zstd", "-dc", str(archive)], capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", str(into)], input=unpacked.stdout, check=True)
    dump = subprocess.run(["zstd", "-dc", str(archive.with_name("dump.sql.zst"))], capture_output=True, check=True)
    return dump.stdout.decode()


def shown(dump: str) -> tuple[list[str], dict[str, int]]:
    """What a dump says, without the versions that made it; the sequences apart."""
    lines = []
    sequences = {}
    for line in GRANT_TO_ALL.sub("", dump).splitlines():
        found = SETVAL.fullmatch(line)
        if found is not None:
            sequences[found["name"]] = int(found["value"])
        elif line and not line.startswith(("-- Dumped", "\\restrict", "\\unrestrict")):
            lines.append(line)
    return lines, sequences


def dump_of(info: ConnInfo, program: str = "pg_dump", *options: str) -> str:
    done = subprocess.run(
        [str(POSTGRES_BIN / program), *options],
        env=os.environ | info.environment, capture_output=True, text=True, timeout=120, check=True,
    )
    return done.stdout


def assert_gone_on(found: dict[str, int], released: dict[str, int], steps: dict[str, str]) -> None:
    assert found.keys() == released.keys()
    for name, value in found.items():
        skipped = (value - released[name]) / int(steps.get(name, "1"))
        assert 0 <= skipped <= SEQUENCE_STEPS_MAX


@pytest.mark.parametrize("archive", samples_of("format-2"), ids=name_of)
def test_a_directory_of_format_2(tmp_path: Path, archive: Path) -> None:
    expected, sequences = shown(unpack(archive, tmp_path))
    server = HeliosServer(data_dir=tmp_path, options=["--memory-limit", "256MB"])
    try:
        server.start()
        assert "old_format=2 new_format=5" in server.log_path.read_text()
        lines, found = shown(dump_of(server.info))
        assert lines == expected
        # The release had one database.
        with server.info.with_database("postgres").connect() as connection:
            connection.query("CREATE DATABASE later")
        assert_gone_on(found, sequences, dict(INCREMENT.findall("\n".join(lines))))
        # Older servers must not open it any more, and this one goes on with it.
        assert (tmp_path / "FORMAT").read_text().endswith("format 5\n")
        with server.info.connect() as connection:
            connection.query("UPDATE shop.customer SET vip = vip")
            connection.query("CREATE TABLE large AS SELECT g, repeat(g::text, 5000) AS v FROM generate_series(1, 9) g")
        server.kill()
        server.restart()
        with server.info.connect() as connection:
            answer = connection.query("SELECT count(*) FROM large WHERE v = repeat(g::text, 5000)")
            assert answer[0].text_rows() == [("9",)]
            connection.query("DROP TABLE large")
        lines, _ = shown(dump_of(server.info))
        assert lines == expected
    finally:
        server.close()


def assert_whole_load(info: ConnInfo) -> None:
    """Each transaction of the clients moved money and wrote the next line of their journal."""
    with info.with_database("load").connect() as connection:
        answer = connection.query("SELECT sum(balance) FROM account")
        assert answer[0].text_rows() == [("0",)]
        answer = connection.query("SELECT client FROM journal GROUP BY client HAVING max(n) <> count(*) OR min(n) <> 1")
        assert answer[0].text_rows() == []
        answer = connection.query("SELECT count(*) > 300 FROM journal")
        assert answer[0].text_rows() == [("t",)]


@pytest.mark.parametrize("archive", samples_of("format-3"), ids=name_of)
def test_a_directory_of_format_3(tmp_path: Path, archive: Path) -> None:
    is_killed = name_of(archive) == "killed"

    def comparable(dump: str) -> tuple[list[str], dict[str, int]]:
        return shown(LOADED.sub('-- Database "', dump) if is_killed else dump)

    expected, sequences = comparable(unpack(archive, tmp_path))
    server = HeliosServer(data_dir=tmp_path, options=["--memory-limit", "256MB", "--max-prepared-transactions", "10"])
    try:
        server.start()
        assert "old_format=3 new_format=5" in server.log_path.read_text()
        for _ in range(2):
            lines, found = comparable(dump_of(server.info, "pg_dumpall", "--no-role-passwords"))
            assert lines == expected
            assert_gone_on(found, sequences, dict(INCREMENT.findall("\n".join(lines))))
            if is_killed:
                assert_whole_load(server.info)
            server.kill()
            server.restart()
        with server.info.connect() as connection:
            connection.query("COMMIT PREPARED 'left open'")
            answer = connection.query("SELECT id, what FROM shop.promised ORDER BY id")
            assert answer[0].text_rows() == [("1", "after"), ("2", "prepared")]
    finally:
        server.close()
