"""A PHP application behind PHP's own web server, and a visitor who keeps cookies."""

import contextlib
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator, Mapping
from pathlib import Path

from harness.paths import ROOT
from harness.target import wait_until
from mysql_database import HOST

APPLICATIONS = ROOT / ".cache" / "applications"
# The application reaches its database and nothing else.
PHP = (
    "php", "-d", "allow_url_fopen=0", "-d", "sendmail_path=/bin/true",
    "-d", "disable_functions=fsockopen,pfsockopen,stream_socket_client,curl_exec,curl_multi_exec",
)  # fmt: skip
START_SECONDS_MAX = 60
PAGE_SECONDS_MAX = 120


class Visitor:
    def __init__(self, address: str) -> None:
        self.address = address
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor)

    def open(self, path: str, form: Mapping[str, object] | None = None) -> str:
        """Gets a page, or posts a form to it."""
        body = None if form is None else urllib.parse.urlencode(form).encode()
        try:
            with self._opener.open(self.address + path, body, PAGE_SECONDS_MAX) as page:
                return page.read().decode()
        except urllib.error.HTTPError as error:
            text = re.sub(r"(?s)<(style|script).*?</\1>|<[^>]*>", "", error.read().decode())
            raise AssertionError(f"{path} answers {error.code}: {' '.join(text.split())[:3000]}") from None


@contextlib.contextmanager
def serve(root: Path, log_path: Path, environment: Mapping[str, str], *options: str) -> Iterator[str]:
    """Yields the address of the site."""

    def address() -> re.Match[str] | None:
        return re.search(r"\((http://[\d.:]+)\) started", log_path.read_text())

    command = ["setpriv", "--pdeathsig", "KILL", *PHP, *options, "-S", f"{HOST}:0", "-t", str(root)]
    with log_path.open("w") as log, subprocess.Popen(command, env=environment, stdout=log, stderr=log) as process:
        try:
            wait_until(lambda: address() is not None, START_SECONDS_MAX, f"PHP, see {log_path}")
            yield address()[1]
        finally:
            process.kill()
