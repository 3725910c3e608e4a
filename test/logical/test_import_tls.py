"""An import whose every connection checks the certificate of the other side."""

import contextlib
import dataclasses
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.helios import HeliosServer
from harness.postgres import PostgresServer
from harness.target import ConnInfo
from moves import SOURCE_SETTINGS, Move, Servers, rows, takes_writes
from streams import wait_for

# Its rows span many TLS records, and the server sends them in a burst.
LARGE_ROWS = """INSERT INTO note SELECT {} + i, (SELECT string_agg(md5(i || '/' || j), '')
                FROM generate_series(1, 3000) j) FROM generate_series(1, 20) i"""
SENDERS_USE_TLS = "SELECT ssl FROM pg_stat_ssl JOIN pg_stat_replication USING (pid)"


@dataclasses.dataclass(frozen=True)
class VerifiedInfo(ConnInfo):
    """A database whose server has to show this certificate."""

    certificate: Path

    @property
    def url(self) -> str:
        return f"{super().url}?sslmode=verify-full&sslrootcert={self.certificate}"


def verified(info: ConnInfo, certificate: Path) -> VerifiedInfo:
    return VerifiedInfo(info.host, info.port, info.user, info.password, info.database, certificate)


def certificate_of(info: ConnInfo) -> Path:
    assert isinstance(info, VerifiedInfo)
    return info.certificate


@pytest.fixture(scope="module")
def servers() -> Iterator[Servers]:
    with contextlib.ExitStack() as stack:
        postgres = PostgresServer(auth="scram", tls=True, settings=SOURCE_SETTINGS)
        stack.enter_context(contextlib.closing(postgres)).start()
        helios = HeliosServer(auth="scram")
        stack.enter_context(contextlib.closing(helios)).start()
        # PostgreSQL runs as another user, and reads the target's certificate for the way back.
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)
        infos = []
        for server in (postgres, helios):
            certificate = folder / f"{server.name}.crt"
            shutil.copyfile(server.data_dir / "server.crt", certificate)
            certificate.chmod(0o644)
            infos.append(verified(server.info, certificate))
        yield Servers(*infos)


def test_changes_flow_there_and_back_over_tls(servers: Servers) -> None:
    move = servers.new_move()
    rows(move.source, "CREATE TABLE note (id int PRIMARY KEY, body text)")
    rows(move.source, LARGE_ROWS.format(0))
    assert "--source-for-target 'sslrootcert=...'" in move.run("--way-back", "--detach", exit_code=1)
    certificates = (
        *("--source-for-target", f"sslrootcert={certificate_of(move.source)}"),
        *("--target-for-source", f"sslrootcert={certificate_of(move.target)}"),
    )
    move.run("--way-back", "--detach", *certificates)
    wait_for(lambda: bool(rows(move.source, SENDERS_USE_TLS)), "the sender")
    assert rows(move.source, SENDERS_USE_TLS) == [("t",)]
    rows(move.source, LARGE_ROWS.format(100))
    move.run("--switch")
    rows(move.target, LARGE_ROWS.format(200))
    move.run("--switch-back")
    assert takes_writes(move.source)
    assert rows(move.source, "SELECT count(*) FROM note") == [("60",)]
    move.assert_equal()


def test_a_source_with_another_certificate_is_refused(servers: Servers) -> None:
    move = servers.new_move()
    impostor = Move(verified(move.source, certificate_of(move.target)), move.target)
    assert "certificate verify failed" in impostor.run("--check", exit_code=1)
    assert not move.has_target()
