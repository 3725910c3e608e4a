"""Where things lie, seen from the repository's root."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TEST = ROOT / "test"
BUILD = ROOT / "build"
HELIOSDB = Path(os.environ.get("HELIOSDB_BINARY", BUILD / "release" / "bin" / "heliosdb"))
POSTGRES_BIN = Path(os.environ.get("POSTGRES_BIN", "/usr/lib/postgresql/15/bin"))
RELEASES = TEST / "releases"
# What all checkouts of a user share, beside the compiler cache.
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "heliosdb"
