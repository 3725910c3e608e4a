"""HeliosDB servers of the test's own that share a log: two with the data and a witness."""

import contextlib
import dataclasses
import http.client
import json
import os
import secrets
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Self

from harness import encryption
from harness.helios import DATABASE, START_SECONDS_MAX, STOP_SECONDS_MAX, USER
from harness.paths import HELIOSDB
from harness.ports import free_port
from harness.target import ConnInfo, wait_until

MEMBER_COUNT = 3
# Until a member that was dead, paused or cut off has caught up.
WHOLE_SECONDS_MAX = 60.0
HTTP_SECONDS_MAX = 2.0
# How far behind a copy may be that has caught up with a leader under load.
LAG_RECORDS_MAX = 100

# What a member's health says while it lets nobody in.
NOT_READY = "not ready"


@dataclasses.dataclass(frozen=True)
class Host:
    """Where a member runs: its address, and what its command begins with to run there."""

    address: str = "127.0.0.1"
    prefix: tuple[str, ...] = ()


class Member:
    """One server of a group: its directory, its ports and, while it runs, its process."""

    # One with the role storage does not.
    serves_sql = True
    # One with the role compute has not.
    has_data = True

    def __init__(self, name: str, home: Path, host: Host, options: list[str], password: str) -> None:
        self.name = name
        self.home = home
        self.host = host
        self.hidb_port, self.http_port = free_port(), free_port()
        self.info = ConnInfo(host.address, free_port(), USER, password, DATABASE)
        # All but what names the group, which a test may want to get wrong.
        self.options = options
        self.group_options: list[str] = []
        # The program of the next start.
        self.binary = HELIOSDB
        self._process: subprocess.Popen | None = None
        home.mkdir()

    @property
    def address(self) -> str:
        """What the group calls it."""
        return f"{self.host.address}:{self.hidb_port}"

    @property
    def data_dir(self) -> Path:
        return self.home / "data"

    @property
    def log_path(self) -> Path:
        return self.home / "log"

    @property
    def ready_path(self) -> Path:
        return self.home / "ready.json"

    @property
    def pid(self) -> int:
        assert self._process is not None
        return self._process.pid

    def launch(self) -> None:
        """Starts the process; `await_ready` returns once it takes part."""
        if not self.binary.exists():
            raise FileNotFoundError(f"{self.binary} is missing; run `make build` first")
        # A file of an earlier start would say ready too soon.
        self.ready_path.unlink(missing_ok=True)
        listen = "127.0.0.1" if self.host.address == "127.0.0.1" else "*"
        with self.log_path.open("ab") as log:
            # No server outlives a test that died. All of these commands replace themselves by the
            # next, so that the process is the server.
            self._process = subprocess.Popen(
                [*self.host.prefix, "setpriv", "--pdeathsig", "KILL", str(self.binary), "start"]
                + ["--listen", listen]
                + (["--data-dir", str(self.data_dir), "--hidb-port", str(self.hidb_port)] if self.has_data else [])
                + (["--pg-port", str(self.info.port), "--socket-dir", ""] if self.serves_sql else [])
                + ["--http-port", str(self.http_port), "--ready-file", str(self.ready_path)]
                + [*self.options, *self.group_options]
                + encryption.wanted_options(self.home, self.options),
                stdout=log,
                stderr=log,
                # What a killed server without data leaves behind goes with the test's folder.
                env=None if self.has_data else {**os.environ, "TMPDIR": str(self.home)},
                start_new_session=True,
            )

    def is_ready(self) -> bool:
        """Whether the member takes part; raises if it has ended."""
        assert self._process is not None
        if self._process.poll() is not None:
            raise RuntimeError(f"{self.name} did not start:\n{self.log_tail()}")
        return self.ready_path.exists()

    def await_ready(self) -> None:
        wait_until(self.is_ready, START_SECONDS_MAX, f"{self.name}, see {self.log_path}")

    def start(self) -> None:
        self.launch()
        self.await_ready()

    def kill(self) -> None:
        self._end(signal.SIGKILL)

    def stop(self) -> None:
        self._end(signal.SIGTERM)

    def pause(self) -> None:
        os.kill(self.pid, signal.SIGSTOP)
        # On a busy machine, threads still answer until one of them has taken the signal.
        os.waitid(os.P_PID, self.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def resume(self) -> None:
        os.kill(self.pid, signal.SIGCONT)

    def await_exit(self) -> int:
        """The exit code of a server that ends by itself."""
        assert self._process is not None
        code = self._process.wait(timeout=START_SECONDS_MAX)
        self._process = None
        return code

    def is_alive(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def health(self) -> dict:
        """What /health/readiness says; empty: the member does not answer."""
        text = self.fetch("/health/readiness")
        return json.loads(text) if text else {}

    def metrics(self) -> dict[str, float]:
        """The member's metrics that have no labels; empty: it does not answer."""
        pairs = (line.split() for line in self.fetch("/metrics").splitlines() if line[:1] != "#")
        return {pair[0]: float(pair[1]) for pair in pairs if len(pair) == 2 and "{" not in pair[0]}

    def log_tail(self, line_count: int = 40) -> str:
        return "\n".join(self.log_path.read_text(errors="replace").splitlines()[-line_count:])

    def fetch(self, path: str) -> str:
        """A page for operators; empty: the member does not answer."""
        connection = http.client.HTTPConnection(self.host.address, self.http_port, timeout=HTTP_SECONDS_MAX)
        try:
            connection.request("GET", path)
            return connection.getresponse().read().decode()
        except (OSError, http.client.HTTPException):
            return ""
        finally:
            connection.close()

    def _end(self, signal_number: int) -> None:
        if self._process is None:
            return
        process, self._process = self._process, None
        if process.poll() is not None:
            raise RuntimeError(f"{self.name} ended by itself with {process.returncode}:\n{self.log_tail()}")
        process.send_signal(signal_number)
        try:
            process.wait(timeout=STOP_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
            raise


def _leads(health: dict) -> bool:
    return health.get("role") == "leader" and health["status"] != NOT_READY


class StorageMember(Member):
    """One server of a data group."""

    serves_sql = False


class ComputeMember(Member):
    """A server that only runs SQL."""

    has_data = False


class Group:
    """Owns a folder in the temporary one and three servers; the last of them is the witness.

    Without a witness all three hold the data. With `storage_options` it is a data group.
    """

    name = "group"

    def __init__(
        self,
        *,
        hosts: list[Host] | None = None,
        memory_limit: str = "512MB",
        has_witness: bool = True,
        options: list[str] | None = None,
        storage_options: list[str] | None = None,
    ) -> None:
        hosts = hosts or [Host()] * MEMBER_COUNT
        self._home = Path(tempfile.mkdtemp(prefix="heliosdb-group-"))
        self._has_witness = has_witness
        password = ""
        shared = ["--memory-limit", memory_limit, *(options or []), *(storage_options or [])]
        is_local = all(host.address == "127.0.0.1" for host in hosts)
        if not is_local and "--group-secret-file" not in shared:
            shared += ["--group-secret-file", str(self._secret("secret", secrets.token_hex(16)))]
        if not storage_options and is_local:
            shared += ["--auth", "trust"]
        elif not storage_options:
            password = secrets.token_hex(8)
            shared += ["--auth", "scram"]
            shared += ["--superuser-password-file", str(self._secret("password", password))]
        kind = StorageMember if storage_options else Member
        self.members = [
            kind(f"server-{number}", self._home / str(number), host, shared, password)
            for number, host in enumerate(hosts, start=1)
        ]
        for member in self.members:
            member.group_options = self.group_options()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def witness(self) -> Member | None:
        return self.members[-1] if self._has_witness else None

    @property
    def copies(self) -> list[Member]:
        """The members that hold the data."""
        return [member for member in self.members if member is not self.witness]

    def group_options(self) -> list[str]:
        addresses = ",".join(member.address for member in self.members)
        options = ["--group-members", addresses]
        return options + (["--witness", self.witness.address] if self.witness else [])

    def start(self) -> None:
        """Returns once the group has formed, or found itself again, and both copies serve."""
        try:
            for member in self.members:
                member.launch()
            # All at once: the others wait for one that has refused to start.
            wait_until(
                lambda: False not in [member.is_ready() for member in self.members],
                START_SECONDS_MAX,
                f"a group in {self._home}",
            )
            self.await_whole()
        except BaseException:
            self.close()
            raise

    def stop(self) -> None:
        """Stops all members as an operator would; their data stay."""
        with contextlib.ExitStack() as stack:
            for member in self.members:
                if member.is_alive():
                    member.resume()
                # Each of them ends, also after another one that did not go in good order.
                stack.callback(member.stop)

    def close(self) -> None:
        """Stops all members and removes their data."""
        try:
            self.stop()
        finally:
            shutil.rmtree(self._home, ignore_errors=True)

    def keep_logs(self) -> Path:
        """Copies the members' logs to a folder that stays."""
        folder = Path(tempfile.mkdtemp(prefix="heliosdb-logs-"))
        for member in self.members:
            shutil.copy(member.log_path, folder / f"{member.name}.log")
        return folder

    def replace(self, lost: Member) -> Member:
        """A new server takes the place of a member that does not lead, whether or not that one runs."""
        name = f"{lost.name}-new"
        new = Member(name, lost.home.parent / name, lost.host, lost.options, lost.info.password)
        new.group_options = ["--group-self", new.address, "--group-join", self.await_leader().address]
        new.group_options += ["--group-replace", lost.address]
        if lost is self.witness:
            new.group_options += ["--witness", new.address]
        new.start()
        self.members[self.members.index(lost)] = new
        self.await_whole()
        # From now on the directory knows the group.
        new.group_options = []
        return new

    def leader(self) -> Member | None:
        """The member that says it leads and serves; of several that do, the one elected last."""
        leading = [
            (member.metrics().get("heliosdb_group_term", 0.0), number)
            for number, member in enumerate(self.members)
            if _leads(member.health())
        ]
        return self.members[max(leading)[1]] if leading else None

    def await_leader(self, seconds: float = WHOLE_SECONDS_MAX) -> Member:
        found: list[Member] = []

        def is_led() -> bool:
            leader = self.leader()
            if leader is not None:
                found.append(leader)
            return bool(found)

        wait_until(is_led, seconds, "a leader")
        return found[0]

    def followers(self) -> list[Member]:
        """The copies that do not lead."""
        leader = self.await_leader()
        return [member for member in self.copies if member is not leader]

    def await_whole(self, seconds: float = WHOLE_SECONDS_MAX) -> None:
        """Returns once one copy leads, the other has caught up and the witness votes."""
        try:
            wait_until(self._is_whole, seconds, "a whole group")
        except TimeoutError as error:
            raise TimeoutError(f"{error}; its members say {self._healths()}") from None

    def await_applied(self, seconds: float = WHOLE_SECONDS_MAX) -> None:
        """Returns once all followers have applied what the leader had applied at the call."""
        position = self.await_leader().metrics()["heliosdb_group_applied_position"]
        for follower in self.followers():
            wait_until(
                lambda follower=follower: follower.metrics().get("heliosdb_group_applied_position", 0.0) >= position,
                seconds,
                f"{follower.name} to apply record {position:.0f}",
            )

    def dsn(self, **options: str | int) -> str:
        """For libpq: all members, the writable one wanted unless `options` say otherwise."""
        settings = {
            "host": ",".join(member.info.host for member in self.members),
            "port": ",".join(str(member.info.port) for member in self.members),
            "user": USER,
            "dbname": DATABASE,
            "target_session_attrs": "read-write",
        }
        if self.members[0].info.password:
            settings["password"] = self.members[0].info.password
        return " ".join(f"{name}={value}" for name, value in (settings | options).items())

    def _healths(self) -> list[dict]:
        return [member.health() for member in self.members]

    def _is_whole(self) -> bool:
        for member in self.members:
            if not member.is_alive():
                raise RuntimeError(f"{member.name} is not running:\n{member.log_tail()}")
        healths = self._healths()
        roles = ["follower", "leader", "witness" if self._has_witness else "follower"]
        if sorted(health.get("role", "") for health in healths) != sorted(roles):
            return False
        if len({health["leader"] for health in healths}) != 1:
            return False
        # A witness never lets anybody in.
        if any(health["status"] == NOT_READY and health["role"] != "witness" for health in healths):
            return False
        leader = next(m for m, health in zip(self.members, healths, strict=True) if health["role"] == "leader")
        metrics = leader.metrics()
        return (
            metrics.get("heliosdb_group_degraded") == 0
            and metrics.get("heliosdb_group_copy_lag_records", LAG_RECORDS_MAX) < LAG_RECORDS_MAX
        )

    def _secret(self, name: str, text: str) -> Path:
        path = self._home / name
        path.write_text(text + "\n")
        path.chmod(0o600)
        return path
