"""Logins with the passwords of a directory: OpenLDAP's slapd."""

import dataclasses
import socket
import subprocess
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness.certificates import Authority
from harness.doors import SECONDS_MAX, Doors, rule
from harness.helios import HeliosServer
from harness.ports import free_port
from harness.target import wait_until

Start = Callable[..., HeliosServer]

PEOPLE = "ou=people,dc=test"
ODD_NAME = "o'n, (x)*+é"
BIND = f'bind_dn = "uid={{user}},{PEOPLE}"\n'

# As some directories do, this one takes a name without a password as anonymous.
SLAPD_CONFIG = """
include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
modulepath /usr/lib/ldap
moduleload back_mdb
allow bind_anon_dn
TLSCertificateFile {certificate}
TLSCertificateKeyFile {key}
database mdb
suffix "dc=test"
directory {folder}
access to attrs=userPassword by anonymous auth
access to * by users read by anonymous auth
"""


@dataclasses.dataclass(frozen=True)
class Slapd:
    port: int
    tls_port: int
    authority: Authority

    def config(self, url: str = "") -> str:
        url = url or f"ldap://127.0.0.1:{self.port}"
        return f'[ldap]\nurl = "{url}"\nca_file = "{self.authority.certificate}"\n'


def entries() -> str:
    text = "dn: dc=test\nobjectClass: domain\ndc: test\n\n"
    for unit in ("people", "guests"):
        text += f"dn: ou={unit},dc=test\nobjectClass: organizationalUnit\nou: {unit}\n\n"
    for uid, unit in [(name, "people") for name in ("ann", "twin", "reader", ODD_NAME)] + [("twin", "guests")]:
        escaped = uid.replace(",", "\\,").replace("+", "\\+")
        text += f"dn: uid={escaped},ou={unit},dc=test\nobjectClass: account\nobjectClass: simpleSecurityObject\n"
        text += f"uid: {uid}\nuserPassword: in-directory\n\n"
    return text


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@pytest.fixture(scope="module")
def slapd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Slapd]:
    folder = tmp_path_factory.mktemp("slapd")
    made = Slapd(free_port(), free_port(), Authority(folder / "authority"))
    own = made.authority.issue("directory", address="127.0.0.1")
    config = folder / "slapd.conf"
    config.write_text(SLAPD_CONFIG.format(certificate=own.certificate, key=own.key, folder=folder))
    subprocess.run(["/usr/sbin/slapadd", "-q", "-f", config], input=entries().encode(), check=True)
    urls = f"ldap://127.0.0.1:{made.port} ldaps://127.0.0.1:{made.tls_port} ldaps://127.0.0.2:{made.tls_port}"
    command = ["setpriv", "--pdeathsig", "KILL", "/usr/sbin/slapd", "-d", "0", "-f", str(config), "-h", urls]
    with subprocess.Popen(command) as process:
        try:
            wait_until(lambda: listens(made.port), SECONDS_MAX, "slapd")
            yield made
        finally:
            process.terminate()


def doors_for(start_server: Start, folder: Path, config: str) -> Doors:
    doors = Doors(start_server, folder, config + rule("ldap"))
    for name in ("ann", "twin", "nobody", "a*", ODD_NAME):
        doors.admin(f"""CREATE ROLE "{name}" LOGIN PASSWORD 'stored'""")
    return doors


def test_the_directory_decides_at_every_door(start_server: Start, tmp_path: Path, slapd: Slapd) -> None:
    doors = doors_for(start_server, tmp_path, slapd.config() + BIND)
    assert doors.everywhere("ann", "in-directory") == {"ann"}
    assert doors.mysql("ann", "in-directory", tls=False) == "ann"
    assert doors.postgres(ODD_NAME, "in-directory") == ODD_NAME

    [(token,)] = doors.admin("SELECT helios_create_token('t', 'ann')")
    for secret in ("wrong", "", "stored", token):
        assert doors.everywhere("ann", secret) == {"refused"}, secret
    assert doors.pinecone(token) == 401
    assert doors.everywhere("nobody", "in-directory") == {"refused"}
    assert "does not exist" in doors.postgres("reader", "in-directory")
    assert "in-directory" not in doors.log()

    doors.reload(slapd.config() + BIND + 'start_tls = "off"\n' + rule("ldap"))
    assert doors.postgres("ann", "in-directory") == "ann"


def test_a_search_must_find_one_entry(start_server: Start, tmp_path: Path, slapd: Slapd) -> None:
    password = tmp_path / "password"
    password.write_text("in-directory\n")
    password.chmod(0o600)
    search = f'search_base = "dc=test"\nsearch_dn = "uid=reader,{PEOPLE}"\nsearch_password_file = "{password}"\n'
    doors = doors_for(start_server, tmp_path, slapd.config(f"ldaps://127.0.0.1:{slapd.tls_port}") + search)
    for user in ("ann", ODD_NAME):
        assert doors.postgres(user, "in-directory") == user
    for user, secret in (("ann", "wrong"), ("twin", "in-directory"), ("a*", "in-directory"), ("ann)(uid=*", "x")):
        assert "ldap authentication failed" in doors.postgres(user, secret), user
    assert doors.databricks("ann", "").startswith("refused")

    password.write_text("outdated\n")
    doors.reload()
    assert "not available now" in doors.postgres("ann", "in-directory")


def test_passwords_do_not_go_to_an_impostor(start_server: Start, tmp_path: Path, slapd: Slapd) -> None:
    other_name = slapd.config(f"ldaps://127.0.0.2:{slapd.tls_port}")
    doors = doors_for(start_server, tmp_path, other_name + BIND)
    assert "not available now" in doors.postgres("ann", "in-directory")
    distrusted = dataclasses.replace(slapd, authority=Authority(tmp_path / "other"))
    doors.reload(distrusted.config() + BIND + rule("ldap"))
    assert "not available now" in doors.postgres("ann", "in-directory")
    doors.await_log("check of the directory's certificate", 2)


@pytest.mark.parametrize("scheme", ["ldap", "ldaps"])
def test_a_silent_directory_holds_up_nobody_else(
    start_server: Start, tmp_path: Path, slapd: Slapd, scheme: str
) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent, ThreadPoolExecutor(1) as pool:
        url = f"{scheme}://127.0.0.1:{silent.getsockname()[1]}"
        doors = doors_for(start_server, tmp_path, slapd.config(url) + BIND + 'timeout = "500ms"\n')
        waiting = pool.submit(doors.postgres, "ann", "in-directory")
        with silent.accept()[0]:
            assert doors.everywhere("helios", doors.server.info.password) == {"helios"}
            assert "not available now" in waiting.result()
        doors.await_log("no answer in time")

        second = f"{url}, ldap://127.0.0.1:{slapd.port}"
        doors.reload(slapd.config(second) + BIND + 'timeout = "2s"\n' + rule("ldap"))
        assert doors.postgres("ann", "in-directory") == "ann"
