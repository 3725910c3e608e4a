"""Columns that pgcrypto encrypted stay readable after a move, in both directions."""

import contextlib
import hashlib
import itertools
import subprocess
import tempfile
from collections.abc import Iterator

import psycopg
import pytest
from harness.helios import HeliosServer
from harness.postgres import PostgresServer

TEXTS = ["", "é\r\nb\n", "x" * 300, hashlib.shake_128(b"").hexdigest(40000)]


@pytest.fixture(scope="module")
def connections() -> Iterator[list[psycopg.Connection]]:
    with contextlib.closing(HeliosServer()) as helios, contextlib.closing(PostgresServer()) as postgres:
        helios.start()
        postgres.start()
        with (
            psycopg.connect(helios.info.dsn, autocommit=True) as ours,
            psycopg.connect(postgres.info.dsn, autocommit=True) as theirs,
        ):
            for connection in (ours, theirs):
                connection.execute("CREATE EXTENSION pgcrypto")
            yield [ours, theirs]


@pytest.mark.parametrize(
    "options",
    [
        "",
        "compress-algo=1, cipher-algo=aes256",
        "compress-algo=2, compress-level=1, cipher-algo=3des, s2k-mode=1",
        "sess-key=1, s2k-cipher-algo=aes192, s2k-digest-algo=md5, s2k-count=1024",
        "s2k-mode=0, convert-crlf=1, unicode-mode=1",
    ],
)
def test_each_reads_what_the_other_wrote(connections: list[psycopg.Connection], options: str) -> None:
    for (writer, reader), text in itertools.product(itertools.permutations(connections), TEXTS):
        [(message,)] = writer.execute("SELECT armor(pgp_sym_encrypt(%s, 'key', %s))", [text, options])
        query = "SELECT pgp_sym_decrypt(dearmor(%s), 'key', %s), armor(dearmor(%s))"
        assert reader.execute(query, [message, options, message]).fetchone() == (text, message)


def test_a_wrong_key_and_any_damage_are_noticed(connections: list[psycopg.Connection]) -> None:
    ours = connections[0]
    [(message,)] = ours.execute("SELECT pgp_sym_encrypt_bytea('secret', 'key')")
    query = "SELECT pgp_sym_decrypt_bytea(%s, %s)"
    assert ours.execute(query, [message, "key"]).fetchone() == (b"secret",)
    attempts = [(message, "other")]
    for at, byte in enumerate(message):
        attempts += [(message[:at], "key"), (message[:at] + bytes([byte ^ 1]) + message[at + 1 :], "key")]
    for attempt in attempts:
        with pytest.raises(psycopg.errors.ExternalRoutineInvocationException):
            ours.execute(query, attempt)


def make_keys(algorithm: str, password: str) -> tuple[bytes, bytes]:
    """A public and a secret key, as GnuPG exports them."""
    with tempfile.TemporaryDirectory() as home:

        def gpg(*words: str, given: str = "") -> bytes:
            command = ["gpg", "--homedir", home, "--batch", "--pinentry-mode=loopback", "--passphrase", password]
            return subprocess.run([*command, *words], input=given.encode(), capture_output=True, check=True).stdout

        lines = ["Key-Type: RSA", "Key-Length: 1024", f"Subkey-Type: {algorithm}", "Subkey-Length: 1024"]
        lines += ["Name-Real: test key", f"Passphrase: {password}" if password else "%no-protection"]
        try:
            gpg("--generate-key", given="\n".join(lines) + "\n")
            return gpg("--export"), gpg("--export-secret-keys")
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=True)


@pytest.mark.parametrize(("algorithm", "password"), [("RSA", "words"), ("ELG-E", "")])
def test_public_keys_of_gnupg(connections: list[psycopg.Connection], algorithm: str, password: str) -> None:
    public, secret = make_keys(algorithm, password)
    for writer, reader in itertools.permutations(connections):
        [(message, key_id)] = writer.execute("SELECT pgp_pub_encrypt('é', %s), pgp_key_id(%s)", [public, secret])
        query = "SELECT pgp_pub_decrypt(%s, %s, %s), pgp_key_id(%s)"
        assert reader.execute(query, [message, secret, password, message]).fetchone() == ("é", key_id)
        damaged = message[:40] + bytes([message[40] ^ 1]) + message[41:]
        for attempt in ([message, public], [damaged, secret]):
            with pytest.raises(psycopg.errors.ExternalRoutineInvocationException):
                reader.execute(query, [*attempt, password, message])


def test_headers_of_armor(connections: list[psycopg.Connection]) -> None:
    query = "SELECT a, dearmor(a), h.* FROM armor('x', '{Version,Comment}', '{1,a: b}') a, pgp_armor_headers(a) h"
    ours, theirs = (connection.execute(query).fetchall() for connection in connections)
    assert ours == theirs
