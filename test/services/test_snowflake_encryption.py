"""Stages and kept results of an encrypted server cannot be read on its disk. A plain one shows them."""

import secrets
from pathlib import Path

import pytest
from harness import encryption
from harness.helios import HeliosServer
from snowflake_clients import connect, rows

pytestmark = pytest.mark.checklist(12)


@pytest.mark.parametrize("is_encrypted", [False, True])
def test_stages_and_results_are_readable_only_without_a_key(
    is_encrypted: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv(encryption.VARIABLE, raising=False)
    staged, kept = secrets.token_hex(12), secrets.token_hex(12)
    (tmp_path / "a.csv").write_text(f"1,{staged}\n")
    server = HeliosServer(options=encryption.write_keys(tmp_path / "key") if is_encrypted else [])
    try:
        server.start()
        with connect(server) as connection:
            rows(connection, "CREATE TABLE t (id INT, name STRING)")
            rows(connection, f"PUT 'file://{tmp_path}/a.csv' @%t AUTO_COMPRESS = FALSE")
            rows(connection, "COPY INTO t FROM @%t")
            assert rows(connection, "SELECT * FROM t") == [(1, staged)]
            result = connection.cursor().execute(
                f"SELECT '{kept}' || repeat(md5(seq4()::string), 30) FROM TABLE(GENERATOR(ROWCOUNT => 40000))"
            )
            on_disk = [
                *encryption.contents_below(server.data_dir / "spill"),
                *encryption.spilled_contents(server.pid, server.data_dir),
            ]
            assert sum(map(len, on_disk)) > 100_000
            found = encryption.found_in(on_disk, {"stage": staged.encode(), "result": kept.encode()})
            assert found == (set() if is_encrypted else {"stage", "result"})
            assert sum(row[0].startswith(kept) for row in result) == 40000
    finally:
        server.close()
