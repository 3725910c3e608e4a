"""The reference servers that Debian 12 lacks, as conda-forge builds them. Run as a program, it installs them.

    python3 test/harness/peers.py postgresql-18 mysql-8.4
"""

import dataclasses
import os
import shutil
import subprocess
import sys
from pathlib import Path

# Root starts PostgreSQL as another user, who cannot enter root's home.
CACHE = Path("/var/cache" if os.geteuid() == 0 else os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")


@dataclasses.dataclass(frozen=True)
class Peer:
    name: str
    packages: tuple[str, ...]

    @property
    def _prefix(self) -> Path:
        return CACHE / "heliosdb" / "peers" / self.name

    @property
    def _stamp(self) -> Path:
        return self._prefix / "heliosdb-packages.txt"

    def why_missing(self) -> str | None:
        """How to get it; None if it is installed."""
        if self._stamp.exists() and self._stamp.read_text() == " ".join(self.packages):
            return None
        return f"{self.name} is missing: install micromamba, then run python3 test/harness/peers.py {self.name}"

    def programs(self) -> Path:
        """Their folder. Raises FileNotFoundError if the peer is missing."""
        if reason := self.why_missing():
            raise FileNotFoundError(reason)
        return self._prefix / "bin"

    def install(self) -> None:
        print(f"installing {', '.join(self.packages)} from conda-forge into {self._prefix}", flush=True)
        shutil.rmtree(self._prefix, ignore_errors=True)
        options = ["--yes", "--quiet", "--prefix", str(self._prefix), "--override-channels", "--channel", "conda-forge"]
        subprocess.run(["micromamba", "create", *options, *self.packages], check=True, umask=0o022)
        self._stamp.write_text(" ".join(self.packages))


POSTGRESQL_16 = Peer("postgresql-16", ("postgresql=16", "pgvector>=0.7"))
POSTGRESQL_18 = Peer("postgresql-18", ("postgresql=18", "pgvector=0.8.1"))
MYSQL = Peer("mysql-8.4", ("mysql-server=8.4",))


def main(names: list[str]) -> None:
    """Without micromamba it only says so: the tests that need a peer then do not run."""
    peers = {peer.name: peer for peer in (POSTGRESQL_16, POSTGRESQL_18, MYSQL)}
    if not set(names) <= peers.keys():
        sys.exit(f"usage: test/harness/peers.py [{' | '.join(peers)}]...")
    for peer in (peers[name] for name in names or peers):
        if reason := peer.why_missing():
            if shutil.which("micromamba"):
                peer.install()
            else:
                print(reason)


if __name__ == "__main__":
    main(sys.argv[1:])
