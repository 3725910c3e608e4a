"""The stages of the two tiers. test/README.md says what each one proves."""

import dataclasses

from harness import peers
from harness.corpora import why_sqllogictest_is_missing
from harness.paths import ROOT
from harness.tiers import listed_for_full_tier

from testing.runner import Phase, Stage
from testing.totals import read_ctest, read_exit_only, read_pytest

PYTHON = ".venv/bin/python"
SERVICES_PYTHON = ".venv-services/bin/python"
SIMULATOR = "build/release/bin/helios_sim"

SQL = (PYTHON, "test/slt/run.py")
DIFFERENTIAL = (PYTHON, "test/differential/run.py")
RANDOM = (PYTHON, "test/differential/random_run.py")
CRASH = (PYTHON, "test/crash/crash.py", "--rounds", "5")
DRIVER_SUITE = (PYTHON, "test/compat_suites/run.py", "--suite")
CTEST = ("ctest", "--output-on-failure", "--no-tests=error", "--timeout", "7200")
# Each new table has four shards in three groups, and calls of data groups are messages.
SHARDED = ("HELIOSDB_GROUPS=3", "HELIOSDB_SHARDS=4", "HELIOSDB_FRAGMENTS=bytes")
FIRST_TIER_UNITS = "-" + ":".join(sorted(listed_for_full_tier(ROOT / "src")))
# The modules of storage and cluster, whose unit tests run under ThreadSanitizer.
THREADED_MODULES = (
    *("common_sys", "common_rpc", "storage_kv", "storage_txn", "storage_node"),
    *("cluster_sessions", "cluster_raft", "cluster_router", "cluster_membership"),
)


def comparable(name: str, *command: str) -> Stage:
    """A stage that can test PostgreSQL in HeliosDB's place."""
    return Stage(name, command, takes_target=True)


def first_tier(*, is_whole: bool) -> list[Stage]:
    """The longest come first. `is_whole`: with the tests that each full_tier.txt lists, and all seeds."""

    def pytest(name: str, folder: str, python: str = PYTHON, *, takes_target: bool = False) -> Stage:
        tier = () if is_whole else ("-p", "harness.first_tier")
        return Stage(name, (python, "-m", "pytest", "-q", "-rfEs", *tier, folder), read_pytest, takes_target)

    units = "*" if is_whole else FIRST_TIER_UNITS
    joins = (*SHARDED, *RANDOM, "--count", "500", "--off", "enable_gathered_join")
    return [
        pytest("drivers", "test/protocol", takes_target=True),
        Stage("unit", (f"GTEST_FILTER={units}", *CTEST, "--test-dir", "build/release"), read_ctest),
        pytest("cluster", "test/cluster"),
        pytest("operations", "test/operations"),
        pytest("logical", "test/logical"),
        Stage("check", ("tools/check",), read_exit_only),
        Stage("slt", (*SQL, "--corpus"), takes_target=True, why_missing=why_sqllogictest_is_missing),
        pytest("services", "test/services", SERVICES_PYTHON),
        pytest("group", "test/group"),
        pytest("plans", "test/plans"),
        pytest("search", "test/search"),
        comparable("differential", *DIFFERENTIAL, "--reference", "pg"),
        Stage("mutants", (SIMULATOR, "--mutants")),
        Stage("sim", (SIMULATOR, "--seeds", "2000" if is_whole else "200")),
        comparable("sql", *SQL, "test/sql"),
        comparable("shards", *SHARDED, *SQL, "test/sql"),
        comparable("storage", PYTHON, "test/differential/storage_rounds.py"),
        pytest("releases", "test/releases", SERVICES_PYTHON),
        Stage("mysql", (PYTHON, "test/mysql/run.py")),
        pytest("mysql-sessions", "test/mysql"),
        comparable("crash", *CRASH),
        Stage("encrypted-crash", (*CRASH, "--encrypted")),
        comparable("vectors-crash", PYTHON, "test/crash/vectors_crash.py", "--rounds", "5"),
        comparable("vectors", PYTHON, "test/vectors/random_search.py"),
        comparable("across-groups", "HELIOSDB_GROUPS=g1,g2", PYTHON, "test/differential/group_transactions.py"),
        comparable("random", *RANDOM),
        Stage("mysql-random", (PYTHON, "test/mysql/random_run.py")),
        Stage(
            "pgvector",
            (*DIFFERENTIAL, "--reference", "pgvector"),
            takes_target=True,
            why_missing=peers.POSTGRESQL_18.why_missing,
        ),
        comparable("sharded-tables", "HELIOSDB_GROUPS=g1,g2,g3", *SQL, "test/shards"),
        comparable("tablespaces", "HELIOSDB_GROUPS=g1,g2", *SQL, "test/tablespaces"),
        comparable("broadcasts", *joins, "enable_repartition"),
        comparable("repartitions", *joins, "enable_broadcast"),
        pytest("tools", "test/tools"),
    ]


def sanitized(preset: str, *targets: str) -> tuple[str, ...]:
    """What a command begins with to run on these targets of a preset."""
    return ("scripts/sanitized", preset, *targets, "--")


def on_other_builds() -> list[Stage]:
    """The longest come first."""
    asan_server = sanitized("asan", "heliosdb")
    lean = sanitized("postgresql-only", "heliosdb")
    # The others build many vector indexes, which takes hours under ASan.
    asan_unit = (f"GTEST_FILTER={FIRST_TIER_UNITS}", *sanitized("asan", "all"), *CTEST, "--test-dir", "build/asan")
    threaded = [f"helios_{module}" for module in THREADED_MODULES]
    tsan = (*sanitized("tsan", *(f"{name}_test" for name in threaded)), *CTEST, "-R", f"^({'|'.join(threaded)})$")
    stages = [
        Stage("asan-unit", asan_unit, read_ctest),
        Stage("tsan", (*tsan, "--test-dir", "build/tsan"), read_ctest),
        Stage("fuzz", (*sanitized("asan", "fuzzers"), PYTHON, "test/fuzz/run.py")),
        Stage("asan-sql", (*asan_server, *SQL, "test/sql")),
        Stage("asan-differential", (*asan_server, *DIFFERENTIAL, "--reference", "pg")),
        Stage("asan-statements", (*asan_server, PYTHON, "test/fuzz/statements.py")),
        Stage("asan-mysql", (*asan_server, PYTHON, "test/mysql/run.py")),
        Stage("postgresql-only", (*lean, PYTHON, "-m", "pytest", "test/postgresql_only"), read_pytest),
        Stage("postgresql-only-sql", (*lean, *SQL, "test/sql")),
    ]
    return [dataclasses.replace(stage, phase=Phase.OTHER_BUILDS) for stage in stages]


def only_in_full_tier() -> list[Stage]:
    upgrade = 'HELIOSDB_OTHER_BINARY=$(scripts/last-release) && export HELIOSDB_OTHER_BINARY && exec "$@"'
    upgrades = {"group": "test/operations/test_upgrade.py", "cluster": "test/cluster/test_rolling_upgrade.py"}
    return [
        Stage("packages", (PYTHON, "test/packages/run.py")),
        comparable("fragments", "HELIOSDB_FRAGMENTS=bytes", *SQL, "test/sql"),
        comparable("groups", "HELIOSDB_GROUPS=3", *SQL, "test/sql"),
        Stage("compute", ("HELIOSDB_COMPUTE=2", *SQL, "test/sql")),
        Stage("compute-sessions", ("HELIOSDB_COMPUTE=1", *DIFFERENTIAL, "--reference", "pg", "--match", ".sessions")),
        Stage("differential-18", (*DIFFERENTIAL, "--reference", "pg", "--version", "18"),
              why_missing=peers.POSTGRESQL_18.why_missing),
        Stage("mysql-8.4", (PYTHON, "test/mysql/run.py", "--reference", "mysql"), why_missing=peers.MYSQL.why_missing),
        Stage("spark", (SERVICES_PYTHON, "test/spark/run.py")),
        Stage("layers", ("python3", "tools/check_layers.py"), read_exit_only),
        Stage("mysqlclient", (PYTHON, "test/compat_suites/run_mysql.py", "--suite", "mysqlclient")),
        *(
            Stage(suite, (*DRIVER_SUITE, suite), takes_target=True, phase=Phase.ONE_BY_ONE)
            for suite in ("asyncpg", "sqlalchemy", "psycopg2", "pgx")
        ),
        *(
            Stage(
                f"{name}-upgrade",
                ("sh", "-c", upgrade, "sh", PYTHON, "-m", "pytest", "-qs", "-k", "release", path),
                read_pytest,
                phase=Phase.ONE_BY_ONE,
            )
            for name, path in upgrades.items()
        ),
        *on_other_builds(),
    ]
