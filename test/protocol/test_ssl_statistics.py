"""pg_stat_ssl says of a session what its client sees."""

import contextlib

import psycopg2
import pytest
from harness.target import ConnInfo


@pytest.mark.parametrize("mode", ["disable", "require"])
def test_the_view_agrees_with_the_client(info: ConnInfo, mode: str) -> None:
    with contextlib.closing(psycopg2.connect(info.dsn, sslmode=mode)) as connection:
        cursor = connection.cursor()
        cursor.execute("SELECT ssl, version, cipher, bits::text FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
        agreed = map(connection.info.ssl_attribute, ("protocol", "cipher", "key_bits"))
        assert cursor.fetchall() == [(mode == "require", *agreed)]
