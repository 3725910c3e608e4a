"""Logins with the tokens of an OpenID Connect provider."""

import base64
import contextlib
import http.server
import json
import ssl
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator
from pathlib import Path

import httpx
import pytest
from harness.certificates import Authority
from harness.doors import SECONDS_MAX, Doors, rule
from harness.helios import HeliosServer
from harness.target import wait_until
from joserfc import jwt
from joserfc.jwk import ECKey, Key, OctKey, OKPKey, RSAKey
from oidc_provider_mock import run_server_in_thread

Start = Callable[..., HeliosServer]


class Provider(http.server.ThreadingHTTPServer):
    """Offers keys of the test's choice by https, and signs whatever the test likes."""

    def __init__(self, authority: Authority) -> None:
        super().__init__(("127.0.0.1", 0), Documents)
        own = authority.issue("provider", address="127.0.0.1")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(own.certificate, own.key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.issuer = f"https://127.0.0.1:{self.server_port}"
        self.keys: list[Key] = [RSAKey.generate_key(2048, {"kid": "first"})]
        self.is_away = False
        self.fetch_count = 0
        self.config = f'[oidc]\nissuer = "{self.issuer}"\naudience = "db"\nca_file = "{authority.certificate}"\n'

    def token(self, algorithm: str = "RS256", key: Key | None = None, **claims: object) -> str:
        key = key or self.keys[0]
        usual = {"iss": self.issuer, "aud": "db", "sub": "ann", "exp": int(time.time()) + 600}
        present = {name: value for name, value in (usual | claims).items() if value is not None}
        return jwt.encode({"alg": algorithm, "kid": key.kid or "first"}, present, key, algorithms=[algorithm])


class Documents(http.server.BaseHTTPRequestHandler):
    server: Provider

    def do_GET(self) -> None:
        provider = self.server
        document: dict = {"issuer": provider.issuer, "jwks_uri": provider.issuer + "/keys"}
        if self.path == "/keys":
            provider.fetch_count += 1
            document = {"keys": [key.as_dict(private=False) for key in provider.keys]}
        self.send_response(503 if provider.is_away else 200)
        self.send_header("Content-Length", str(len(json.dumps(document))))
        self.end_headers()
        self.wfile.write(json.dumps(document).encode())


@pytest.fixture
def provider(tmp_path: Path) -> Iterator[Provider]:
    with Provider(Authority(tmp_path / "authority")) as made:
        threading.Thread(target=made.serve_forever, args=(0.01,)).start()
        yield made
        made.shutdown()


def doors_for(start_server: Start, folder: Path, config: str) -> Doors:
    doors = Doors(start_server, folder, config + rule("scram", roles=["bob"]) + rule("oidc"))
    doors.admin("CREATE ROLE ann LOGIN PASSWORD 'stored'; CREATE ROLE bob LOGIN; CREATE ROLE eve LOGIN")
    return doors


def sign_in(issuer: str, user: str) -> str:
    """The ID token at the end of the flow with an authorization code."""
    client = {"client_id": "db", "redirect_uri": "http://127.0.0.1/back"}
    query = client | {"response_type": "code", "scope": "openid"}
    back = httpx.post(f"{issuer}/oauth2/authorize", params=query, data={"sub": user}).headers["location"]
    [code] = urllib.parse.parse_qs(urllib.parse.urlsplit(back).query)["code"]
    form = client | {"grant_type": "authorization_code", "code": code}
    return httpx.post(f"{issuer}/oauth2/token", data=form, auth=("db", "secret")).json()["id_token"]


def test_a_token_of_the_provider_opens_every_door(start_server: Start, tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        issuer = f"http://localhost:{stack.enter_context(run_server_in_thread()).server_port}"
        doors = doors_for(start_server, tmp_path, f'[oidc]\nissuer = "{issuer}"\naudience = "db"\n')
        token, of_bob = sign_in(issuer, "ann"), sign_in(issuer, "bob")
        assert doors.everywhere("ann", token) == {"ann"}
    # The keys are kept.
    assert doors.mysql("ann", token, tls=False) == "ann"
    assert doors.databricks("", token) == doors.snowflake("ann", token, way="OAUTH") == "ann"
    assert doors.pinecone(token) == 200

    [(access_token,)] = doors.admin("SELECT helios_create_token('t', 'ann')")
    for user, secret in (("eve", token), ("bob", of_bob), ("ann", "stored"), ("ann", access_token), ("ann", "")):
        assert doors.everywhere(user, secret) == {"refused"}, user
    assert doors.pinecone(access_token) == doors.pinecone(of_bob) == 401
    assert token.split(".")[2] not in doors.log()


def test_only_what_the_provider_has_signed_for_us_holds(
    start_server: Start, tmp_path: Path, provider: Provider
) -> None:
    rsa = provider.keys[0]
    signers: dict[str, Key] = dict.fromkeys(("RS256", "RS384", "RS512", "PS256", "PS384", "PS512"), rsa)
    for algorithm, curve in (("ES256", "P-256"), ("ES384", "P-384"), ("ES512", "P-521")):
        signers[algorithm] = ECKey.generate_key(curve, {"kid": curve})
    signers["EdDSA"] = OKPKey.generate_key("Ed25519", {"kid": "edwards"})
    weak = RSAKey.generate_key(1024, {"kid": "weak"})
    provider.keys += [weak, *(key for key in signers.values() if key is not rsa)]
    doors = doors_for(start_server, tmp_path, provider.config)
    for algorithm, key in signers.items():
        assert doors.postgres("ann", provider.token(algorithm, key)) == "ann", algorithm
    assert doors.postgres("ann", provider.token(aud=["other", "db"])) == "ann"
    assert provider.fetch_count == 1

    header, claims, signature = provider.token().split(".")
    unsigned = base64.urlsafe_b64encode(b'{"alg":"none"}').decode().rstrip("=")
    bad = {
        "expired": provider.token(exp=int(time.time()) - 1),
        "no end": provider.token(exp=None),
        "an end that is no number": provider.token(exp="Infinity"),
        "too early": provider.token(nbf=int(time.time()) + 500),
        "other audience": provider.token(aud="other"),
        "no audience": provider.token(aud=None),
        "other issuer": provider.token(iss="https://127.0.0.1:1"),
        "no subject": provider.token(sub=None),
        "foreign key": provider.token(key=RSAKey.generate_key(2048, {"kid": "first"})),
        "weak key": provider.token(key=weak),
        "public key as a secret": provider.token("HS256", OctKey.import_key(b" " + rsa.as_der(private=False))),
        "alg none": f"{unsigned}.{claims}.",
        "alg none, signed": f"{unsigned}.{claims}.{signature}",
        "other claims": f"{header}.{claims}.{provider.token(sub='eve').split('.')[2]}",
        "no token": "a.b.c",
    }
    for what, token in bad.items():
        assert "oidc authentication failed" in doors.postgres("ann", token), what
        assert doors.pinecone(token) == 401, what


def test_keys_follow_the_provider_and_outlast_its_absence(
    start_server: Start, tmp_path: Path, provider: Provider
) -> None:
    provider.is_away = True
    doors = doors_for(start_server, tmp_path, provider.config + 'key_refresh = "1ms"\nrole_claim = "email"\n')
    old = provider.token(email="ann", email_verified=True)
    assert "not available now" in doors.postgres("ann", old)
    assert doors.admin("SELECT current_user") == [("helios",)]

    provider.is_away = False
    wait_until(lambda: doors.postgres("ann", old) == "ann", SECONDS_MAX, "the first keys")
    assert doors.postgres("ann", provider.token(email="ann")).startswith("refused")
    provider.keys = [RSAKey.generate_key(2048, {"kid": "second"})]
    wait_until(lambda: doors.postgres("ann", old) != "ann", SECONDS_MAX, "the end of the old key")
    new = provider.token(email="ann", email_verified=True)
    assert doors.postgres("ann", new) == "ann"

    provider.is_away = True
    failure_count = doors.log().count("could not fetch the keys")
    while doors.log().count("could not fetch the keys") == failure_count:
        assert doors.postgres("ann", new) == "ann"
    assert doors.postgres("ann", new) == "ann"


def test_keys_are_not_taken_from_an_impostor(start_server: Start, tmp_path: Path, provider: Provider) -> None:
    Authority(tmp_path / "other")
    doors = doors_for(start_server, tmp_path, provider.config.replace("/authority/", "/other/"))
    assert "not available now" in doors.postgres("ann", provider.token())
    assert provider.fetch_count == 0


def test_settings_admit_tokens_of_other_shapes(start_server: Start, tmp_path: Path, provider: Provider) -> None:
    shape = 'role_claim = "email"\ntrust_email = true\nlower_case = true\naudience_claim = "client_id"\n'
    doors = doors_for(start_server, tmp_path, provider.config + shape)
    assert doors.postgres("ann", provider.token(email="Ann", client_id="db")) == "ann"
    assert doors.postgres("ann", provider.token(email="ann")).startswith("refused")
    unverified = provider.token(email="ann", client_id="db", email_verified=False)
    assert doors.postgres("ann", unverified).startswith("refused")
