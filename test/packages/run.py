"""Installs what `make package` makes where there is no checkout, and uses it as a new user does.

The Debian package goes into a fresh Debian, the wheel into a fresh virtual environment, and so does a
wheel that pip builds from this repository's git URL. The first needs root, and is skipped without.
"""

import itertools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING

from harness.paths import BUILD, HELIOSDB, RELEASES, ROOT
from pip._vendor.packaging.version import Version

if TYPE_CHECKING:
    from collections.abc import Callable

TOUR = ROOT / "test" / "packages" / "tour.sh"
PACKAGES = BUILD / "package"
EMBEDDED = """
import heliosdb, subprocess, sys
with heliosdb.start(sys.argv[1]) as url:
    subprocess.run(["heliosdb", "sql", "-Atc", "SELECT 6 * 7", url], check=True)
    print(url.split("@")[1].split(":")[0], flush=True)
with heliosdb.start(sys.argv[1]) as url:
    subprocess.run(["heliosdb", "sql", "-Atc", "SELECT 'again'", url], check=True)
"""

# What the package says on machines that it does not fit, which this one plays.
UNSUITABLE = """
import platform
from heliosdb.program import program
for machine, libc in (("aarch64", ("glibc", "2.36")), ("x86_64", ("glibc", "2.31"))):
    platform.machine, platform.libc_ver = lambda: machine, lambda: libc
    try:
        program()
    except RuntimeError as error:
        print(error)
"""


def run(command: list[str], **options: object) -> str:
    done = subprocess.run(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, **options
    )
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(command)} ended with {done.returncode}:\n{done.stdout[-3000:]}")
    return done.stdout


def release_directory(target: Path) -> None:
    """The data that an earlier release has left."""
    archive = RELEASES / "format-2" / "killed.tar.zst"
    target.mkdir(parents=True)
    unpacked = subprocess.run(["zstd", "-dc", str(archive)], capture_output=True, check=True)
    subprocess.run(["tar", "-x", "-C", str(target)], input=unpacked.stdout, check=True)


def debian_package(folder: Path) -> None:
    root = folder / "root"
    package = next(PACKAGES.glob("heliosdb_*_amd64.deb"))
    # Only what the package itself asks for.
    install = f'chroot "$1" apt-get install --yes --no-install-recommends /tmp/{package.name}'
    run(["mmdebstrap", "--variant=apt", f"--customize-hook=copy-in {package} /tmp",
         f"--customize-hook={install}", "bookworm", str(root)])
    shutil.copy(TOUR, root / "tmp" / "tour.sh")
    release_directory(root / "tmp" / "older")
    enter = 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"'
    inside = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", enter, str(root)]
    run([*inside, "chown", "-R", "heliosdb", "/tmp/older"])
    told = run([*inside, "setpriv", "--reuid=heliosdb", "--regid=heliosdb", "--clear-groups",
                "env", "-i", "PATH=/usr/bin:/bin", "HOME=/tmp", "sh", "/tmp/tour.sh", "/tmp/data", "/tmp/older"])
    assert told.endswith("tour complete\n"), told
    assert "lib/heliosdb" not in run([*inside, "ldd", "/usr/bin/heliosdb"])
    assert (root / "usr/share/man/man1/heliosdb-start.1.gz").exists()
    assert (root / "lib/systemd/system/heliosdb.service").exists()


def in_fresh_environment(folder: Path, *requirement: str) -> None:
    venv = folder / "venv"
    run([sys.executable, "-m", "venv", str(venv)])
    started = time.monotonic()
    run([str(venv / "bin" / "pip"), "install", "--quiet", "--disable-pip-version-check", *requirement])
    environment = {"PATH": f"{venv / 'bin'}:/usr/bin:/bin", "HOME": str(folder)}
    options = {"cwd": folder, "env": environment}
    told = run([str(venv / "bin" / "python"), "-c", EMBEDDED, str(folder / "embedded")], **options)
    print(f"   from pip install to the first answers: {time.monotonic() - started:.1f} s")
    assert told.split() == ["42", "127.0.0.1", "again"], told
    told = run([str(venv / "bin" / "python"), "-c", UNSUITABLE], **options)
    assert "this is Linux on aarch64" in told, told
    assert "needs glibc 2.36 or newer, and this system has glibc 2.31" in told, told
    release_directory(folder / "older")
    told = run(["sh", str(TOUR), str(folder / "data"), str(folder / "older")], **options)
    assert told.endswith("tour complete\n"), told


def wheel(folder: Path) -> None:
    in_fresh_environment(folder, str(next(PACKAGES.glob("heliosdb-*.whl"))))


def git_url(folder: Path) -> None:
    # The compiler has run already: pip gets the program, and packs it as it would its own.
    in_fresh_environment(folder, "--config-settings", f"binary={HELIOSDB}", f"git+file://{ROOT}")


def versions(folder: Path) -> None:
    """Each build replaces the ones before it, for dpkg as for pip, and knows its commit without git."""
    source = folder / "source"
    for name in ("CMakeLists.txt", "scripts/version", "packaging/source.txt", ".gitattributes"):
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, source / name)
    git = ["git", "-C", str(source), "-c", "user.name=x", "-c", "user.email=x@x.invalid"]
    number = re.search(r"VERSION (\d+\.\d+)\.(\d+)", (source / "CMakeLists.txt").read_text())
    assert number is not None
    release, later = f"{number[1]}.{number[2]}", f"{number[1]}.{int(number[2]) + 1}"

    def commit(day: int) -> str:
        date = {"GIT_COMMITTER_DATE": f"2030-01-0{day} 12:00:00 +0100"}
        run([*git, "commit", "--quiet", "--allow-empty", "-m", "x"], env=os.environ | date)
        return told()

    def told() -> str:
        return run([str(source / "scripts" / "version")]).split()[0]

    run([*git, "init", "--quiet"])
    run([*git, "add", "."])
    found = ["0.1.0", commit(1), commit(2)]
    run([*git, "tag", f"v{release}"])
    found += [told(), commit(3), commit(4), later]
    assert found[3] == release, found
    for older, newer in itertools.pairwise(found):
        run(["dpkg", "--compare-versions", older, "lt", newer])
        assert Version(older.replace("~", ".")) < Version(newer.replace("~", ".")), (older, newer)
    archive = folder / "source.tar"
    run([*git, "archive", f"--output={archive}", "HEAD"])
    shutil.rmtree(source)
    source.mkdir()
    run(["tar", "-xf", str(archive), "-C", str(source)])
    assert told() == found[5], told()


def main() -> int:
    failed = skipped = 0
    if sys.argv[1:] != ["versions"]:
        options = os.environ | {"DEB_BUILD_OPTIONS": "noautodbgsym"}
        run([str(ROOT / "scripts" / "package")], env=options)
    checks: list[Callable[[Path], None]] = [versions, debian_package, wheel, git_url]
    if len(sys.argv) > 1:
        checks = [check for check in checks if check.__name__ in sys.argv[1:]]
    for check in checks:
        if check is debian_package and os.geteuid() != 0:
            skipped += 1
            continue
        with tempfile.TemporaryDirectory(prefix="heliosdb-package-") as folder:
            Path(folder).chmod(0o755)
            try:
                check(Path(folder))
                print(f"{check.__name__}: passed", flush=True)
            except (AssertionError, RuntimeError, StopIteration) as error:
                failed += 1
                print(f"{check.__name__}: failed: {error}", flush=True)
    print(f"{len(checks) - failed - skipped} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
