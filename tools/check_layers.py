#!/usr/bin/env python3
"""Checks what docs/style.md asks of the source tree and a compiler does not see.

Includes go down the layers only. Third-party headers stay in the module that owns them. Only `sys`
asks for clocks, threads, sockets and random numbers. Every module has a README, and the sources that
it names exist. Files keep their size. The engine names no dialect, protocols parse no SQL, and
dialects write none.

Prints one line for each breach, and exits with 1 if there is any.
"""

import functools
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SRC = ROOT / "src"
OVERSIZE = ROOT / "tools" / "tidy" / "oversize.txt"

# Lowest first; a module includes modules of lower levels only.
LEVELS = [
    ["common/base"],
    ["common/distance"],
    ["common/sys", "common/types"],
    ["common/textsearch", "common/s3"],
    [
        *("common/catalog", "common/expr", "common/rpc", "common/telemetry", "query/files"),
        *("storage/kv", "storage/ann", "cluster/placement", "cdc/pgclient"),
    ],
    ["storage_api", "cluster/sessions"],
    ["cluster/raft", "storage/column", "storage/txn"],
    ["query/sql"],
    ["query/exec", "query/pl"],
    ["query/session"],
    ["query/ddl", "cdc/publisher"],
    ["query/engine"],
    ["dialect/common", "storage/node", "cdc/subscriber"],
    ["dialect/*"],
    ["dialect/db2"],
    ["dialect/oracle"],
    ["dialect/all"],
    ["protocol/auth"],
    ["protocol/common", "protocol/testing"],
    ["protocol/http"],
    ["protocol/gateway"],
    ["dialect/snowflake/statements"],
    ["protocol/*", "tools/*"],
    ["backup/archive", "backup/full", "cluster/membership", "cluster/router"],
    ["server/demo"],
    ["server"],
]

# Modules of these two roles meet only in the contract of `hidb`, whatever their levels.
ROLES = [
    ["query/session", "query/ddl", "cdc/publisher", "query/engine", "dialect/*", "cdc/subscriber"],
    ["storage/node", "storage/column", "storage/txn", "storage/kv"],
]

# Header prefixes of outside libraries and the modules that may include them.
OWNERS = {
    "rocksdb/": ["storage/kv"],
    "pg_query": ["query/sql"],
    "postgres.h": ["query/sql"],
    "libxml/": ["common/types"],
    "protobuf": ["common/rpc", "storage_api"],
    "google/protobuf": ["common/rpc", "storage_api", "protocol/pinecone"],
    "grpc": ["common/rpc", "storage_api"],
    "rdma/": ["common/rpc"],
    "boost/asio": ["common/sys", "protocol/http"],
    "nghttp2/": ["protocol/http"],
    "flatbuffers/": ["protocol/gateway"],
    "boost/beast": ["protocol/http"],
    "boost/multiprecision": ["common/types"],
    "boost/": ["common/sys", "protocol/http"],
    "openssl/": ["common/sys"],
    "curl/": ["common/sys"],
    "ldap.h": ["common/sys"],
    "openldap.h": ["common/sys"],
    "faiss/": ["storage/ann"],
    "roaring": ["common/base"],
    "lz4": ["storage/column", "query/files", "common/base"],
    "snappy": ["query/files"],
    "zlib": ["query/files", "common/base", "common/expr"],
    "zstd": ["storage/column", "query/files", "common/base"],
    "re2/": ["common/expr"],
    "unicode/": ["common/expr", "common/textsearch", "common/types", "query/files"],
    "libstemmer": ["common/textsearch"],
    "date/": ["common/types"],
    "spdlog/": ["common/sys"],
    "prometheus/": ["common/sys"],
    "toml++": ["server"],
    "CLI/": ["server"],
    "mimalloc": ["server"],
    "libpq-fe": ["tools/shell", "cdc/pgclient"],
    "mariadb/": ["tools/importer"],
    "readline/": ["tools/shell"],
    "xxhash": ["common/base"],
    "sys/socket.h": ["common/sys"],
    "netinet/": ["common/sys"],
    "arpa/": ["common/sys", "common/types"],
    "sys/epoll.h": ["common/sys"],
    "poll.h": ["common/sys"],
    "pthread.h": ["common/sys", "common/base"],
}

# What only `sys` may ask the machine for: pattern, and what to use instead.
BANS = [
    (re.compile(r"\bstd::(thread|jthread|async)\b"), "sys::Thread"),
    (re.compile(r"(?<!\w)(system_clock|steady_clock|high_resolution_clock)::now\b"), "a sys::Clock"),
    (re.compile(r"(?<![\w.>:])(clock_gettime|gettimeofday|nanosleep|usleep)\s*\("), "a sys::Clock"),
    (re.compile(r"\bsleep_(for|until)\b"), "a wait with a deadline"),
    (re.compile(r"\bstd::(random_device|mt19937(_64)?|rand)\b|(?<![\w.>:])s?rand\s*\("),
     "common/sys/randomness.h"),
    (re.compile(r"(?<![\w.>:])(getrandom|arc4random)\s*\("), "common/sys/randomness.h"),
    (re.compile(r"(?<![\w.>])::?(socket|accept4?|connect|bind|listen)\s*\("), "common/sys/net.h"),
    (re.compile(r"\bstd::(ifstream|ofstream|fstream)\b|(?<![\w.>])fopen\s*\("), "common/sys/files.h"),
    (re.compile(r"\bpthread_(create|join|self)\b"), "sys::Thread"),
]
# The shell is a program of its own, a client: it works with standard streams and may wait.
# What lies below sys may ask for the end of its thread's stack all the same, and the time zones beside
# it for the files of the system's tz database, which their library reads too.
UNBANNED = ("src/tools/shell/", "src/common/base/stack.cc", "src/common/types/datetime/zone_file.cc")
STYLE_BANS = [
    (re.compile(r"\b(TODO|FIXME)\b"), "do it, or name it in the README"),
]

# Only these folders may name a dialect in their code (docs/adr/0091-registered-dialects.md).
KNOW_DIALECTS = ("src/dialect/", "src/protocol/", "src/server/", "src/tools/")
DIALECT_NAME = re.compile(
    r"[Mm]y[Ss]ql|\btsql|TSql|[Pp]l[Ss]ql|[Ss]nowflake|[Dd]atabricks|[Dd]b2|\bOracle|oracle::|pg_oracle"
)
# And these sources: collations, options and logins that stored data depend on, and the lexer's escapes.
NAME_DIALECTS = re.compile(
    r".*/(collation|field_options|mysql_(collations|letters|weights)|lexer/lexer|lexer/lexis|setting_definitions"
    r"|privileges/roles|engine/engine|access/(account_hosts|oracle_verifiers|password|privileges))\.(h|cc)"
)
SQL_READER = re.compile(r"\bdialect::(Parser|Lexer)\b|\b(TokenReader|LexemeScanner|ParserOf)\b|\bsql::Parse\(")

# Dialects build trees (docs/adr/0093-dialects-build-trees.md).
BUILD_TREES = ("src/dialect/", "src/protocol/pinecone/")
SQL_WRITER = re.compile(r"\b(Quote(Literal|Identifier|QualifiedName)|Deparse)\(")
# Those that print definitions for people, names as values, or bodies of routines.
WRITE_SQL = re.compile(
    r"src/dialect/(pg/.*|\w+/procedural/.*|.*/(column_types|dictionary|server_query|shown_expression|sql_functions)\.cc)"
)

SIZE_MAX = {".cc": 600, ".h": 250}
# Sources that a page names, as in `node.h` or `internal/read_point.h`.
NAMED_SOURCE = re.compile(r"`([\w./-]+\.(?:h|cc|def))`")
INCLUDE = re.compile(r'^\s*#\s*include\s+(["<])([^">]+)[">]')


@functools.cache
def module_of(path: str) -> str | None:
    """The module that a path below src belongs to."""
    return next((str(folder) for folder in Path(path).parents if (SRC / folder / "CMakeLists.txt").exists()), None)


def is_among(module: str, names: list[str]) -> bool:
    """Whether the list has the module, or its folder with a star."""
    return module in names or f"{module.partition('/')[0]}/*" in names


def level_of(module: str) -> int | None:
    exact = next((level for level, names in enumerate(LEVELS) if module in names), None)
    if exact is not None:
        return exact
    return next((level for level, names in enumerate(LEVELS) if is_among(module, names)), None)


def role_of(module: str) -> int | None:
    return next((number for number, names in enumerate(ROLES) if is_among(module, names)), None)


def oversize_entries() -> dict[str, int]:
    """Files that may be longer, with the length that they may have."""
    entries = {}
    if OVERSIZE.exists():
        for line in OVERSIZE.read_text().splitlines():
            fields = line.split("#")[0].split()
            if len(fields) == 2:
                entries[fields[0]] = int(fields[1])
    return entries


def check_include(module: str, is_system: bool, header: str) -> str | None:
    target = None if is_system else module_of(header)
    if target is not None and (SRC / header).exists():
        if target == module:
            return None
        ours, theirs = level_of(module), level_of(target)
        if ours is None or theirs is None:
            return f"module {module if ours is None else target} has no level in tools/check_layers.py"
        if theirs > ours:
            return f"{module} includes {header}, which is above it"
        if theirs == ours:
            return f"{module} includes {header}, which is beside it"
        if "/internal/" in header:
            return f"{header} is private to {target}"
        roles = {role_of(module), role_of(target)}
        if None not in roles and len(roles) > 1:
            return f"{module} includes {header}, which belongs to another role"
        return None
    for prefix, owners in OWNERS.items():
        if header.startswith(prefix):
            return None if module in owners else f"<{header}> belongs behind {', '.join(owners)}"
    return None


def strip_comment(line: str) -> str:
    return line.split("//", maxsplit=1)[0]


def check_dialect_use(name: str, code: str) -> str | None:
    if name.startswith("src/protocol/") and SQL_READER.search(code):
        return "a protocol parses no SQL: ask its dialect"
    if name.startswith(BUILD_TREES) and SQL_WRITER.search(code) and not WRITE_SQL.fullmatch(name):
        return "a dialect writes no SQL: build a tree"
    if not name.startswith(KNOW_DIALECTS) and DIALECT_NAME.search(code) and not NAME_DIALECTS.fullmatch(name):
        return "the engine names no dialect: ask query/sql/dialect_registry.h"
    return None


def check_file(path: Path, module: str, oversize: dict[str, int]) -> list[str]:
    name = str(path.relative_to(ROOT))
    is_test = path.name.endswith(("_test.cc", "_fuzz.cc", "_bench.cc"))
    is_banned = not (module == "common/sys" or is_test or path.name.startswith("test_") or name.startswith(UNBANNED))
    lines = path.read_text(encoding="utf-8", errors="replace").splitlines()
    breaches = []
    for number, line in enumerate(lines, 1):
        include = INCLUDE.match(line)
        if include is not None:
            problem = check_include(module, include[1] == "<", include[2])
            # A test may use what its module's tests are linked with.
            if problem is not None and not is_test:
                breaches.append(f"{name}:{number}: {problem}")
            continue
        if not is_test and (problem := check_dialect_use(name, strip_comment(line))):
            breaches.append(f"{name}:{number}: {problem}")
        breaches += [f"{name}:{number}: {reason}" for pattern, reason in STYLE_BANS if pattern.search(line)]
        if is_banned:
            code = strip_comment(line)
            breaches += [f"{name}:{number}: outside sys use {use}" for pattern, use in BANS if pattern.search(code)]
    limit = oversize.get(name, SIZE_MAX[path.suffix])
    if len(lines) > limit and not path.name.endswith(".gen.cc"):
        breaches.append(f"{name}: {len(lines)} lines, {limit} are allowed")
    return breaches


def check_modules(modules: set[str]) -> list[str]:
    breaches = []
    for module in sorted(modules):
        if level_of(module) is None:
            breaches.append(f"src/{module}: no level in tools/check_layers.py")
        if not (SRC / module / "README.md").exists():
            breaches.append(f"src/{module}: README.md is missing")
        for include in sorted((SRC / module).glob("CMakeLists.txt")):
            text = include.read_text()
            declared = re.search(r"helios_module\([^)]*?(?<!_)DEPS ([^)]*?)(?:LIBS|WITHOUT|TEST_|\))", text)
            for dependency in declared[1].split() if declared else []:
                ours, theirs = level_of(module), level_of(dependency)
                if ours is not None and theirs is not None and theirs >= ours:
                    breaches.append(f"src/{module}/CMakeLists.txt: {dependency} is not below {module}")
    return breaches


def check_pages() -> list[str]:
    """A source is named from the page's folder, or a folder below it, or from src."""
    sources = [str(path) for path in SRC.rglob("*") if path.suffix in (".h", ".cc", ".def")]
    breaches = []
    for page in sorted(SRC.rglob("README.md")):
        nearby = [source for source in sources if source.startswith(f"{page.parent}/")]
        for number, line in enumerate(page.read_text().splitlines(), 1):
            for name in NAMED_SOURCE.findall(line):
                is_there = (SRC / name).exists() or any(path.endswith(f"/{name}") for path in nearby)
                if not is_there:
                    breaches.append(f"{page.relative_to(ROOT)}:{number}: {name} does not exist")
    return breaches


def main() -> int:
    oversize = oversize_entries()
    breaches = []
    modules = set()
    for path in sorted(SRC.rglob("*")):
        if path.suffix not in SIZE_MAX:
            continue
        module = module_of(str(path.relative_to(SRC)))
        if module is None:
            breaches.append(f"{path.relative_to(ROOT)}: belongs to no module")
            continue
        modules.add(module)
        breaches.extend(check_file(path, module, oversize))
    breaches.extend(check_modules(modules))
    breaches.extend(check_pages())
    for name in oversize:
        path = ROOT / name
        if not path.exists():
            breaches.append(f"tools/tidy/oversize.txt: {name} is gone, and its entry should be")
        elif len(path.read_text(errors="replace").splitlines()) <= SIZE_MAX[path.suffix]:
            breaches.append(f"tools/tidy/oversize.txt: {name} keeps to {SIZE_MAX[path.suffix]} lines")
    print("\n".join(breaches) if breaches else f"layers: {len(modules)} modules, no breach")
    return 1 if breaches else 0


if __name__ == "__main__":
    sys.exit(main())
