"""Where a server puts its Unix sockets, and what it leaves alone. HeliosDB only."""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.ports import free_port


@pytest.fixture(autouse=True)
def _only_for_helios(target: str) -> None:
    if target == "pg":
        pytest.skip("about HeliosDB's own program")


@contextlib.contextmanager
def started(*options: str) -> Iterator[HeliosServer]:
    server = HeliosServer(options=list(options))
    try:
        server.start()
        yield server
    finally:
        server.close()


def socket_dirs(server: HeliosServer, host: str | Path = "127.0.0.1") -> list[str]:
    with psycopg.connect(server.info.dsn, host=str(host)) as connection:
        (text,) = connection.execute("SHOW unix_socket_directories").fetchall()[0]
    return text.split(",") if text else []


def files_of(port: int) -> list[Path]:
    names = (f".s.PGSQL.{port}", f".s.PGSQL.{port}.lock")
    paths = (Path(folder, name) for folder in ("/tmp", "/var/run/postgresql") for name in names)
    return [path for path in paths if path.exists()]


def test_a_fixed_port_gets_a_socket_where_clients_look() -> None:
    port = free_port()
    with started("--pg-port", str(port)) as server:
        dirs = socket_dirs(server, "/tmp")
        assert "/tmp" in dirs
        assert ("/var/run/postgresql" in dirs) == os.access("/var/run/postgresql", os.W_OK)
        for folder in dirs:
            assert f"psql -h {folder} -p {port} " in server.log_path.read_text()
    assert files_of(port) == []


@pytest.mark.parametrize("word", ["off", ""])
def test_sockets_can_be_switched_off(word: str) -> None:
    port = free_port()
    with started("--pg-port", str(port), "--socket-dir", word) as server:
        assert socket_dirs(server) == []
        assert files_of(port) == []


def test_any_free_port_gets_no_socket_unasked() -> None:
    with started() as server:
        assert socket_dirs(server) == []


def test_the_lock_of_another_server_stops_only_a_start_that_asked_for_the_directory() -> None:
    port = free_port()
    lock = Path(f"/tmp/.s.PGSQL.{port}.lock")
    text = f"{os.getpid()}\n/data\n0\n{port}\n/tmp\n"
    with lock.open("x") as file:
        file.write(text)
    try:
        with started("--pg-port", str(port)) as server:
            assert "/tmp" not in socket_dirs(server)
            assert "another server holds socket" in server.log_path.read_text()
        with (
            pytest.raises(RuntimeError, match="another server holds socket"),
            started("--pg-port", str(port), "--socket-dir", "/tmp"),
        ):
            pass
        assert lock.read_text() == text
    finally:
        lock.unlink()


def test_a_killed_server_gets_its_sockets_back(tmp_path_factory: pytest.TempPathFactory) -> None:
    dirs = [tmp_path_factory.mktemp("s") for _ in range(2)]
    with started("--pg-port", str(free_port()), "--socket-dir", f"{dirs[0]},{dirs[1]}") as server:
        server.kill()
        assert len(list(dirs[0].iterdir())) == 2
        server.restart()
        for folder in dirs:
            assert socket_dirs(server, folder) == [str(each) for each in dirs]
    assert [list(folder.iterdir()) for folder in dirs] == [[], []]
