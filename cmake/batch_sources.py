#!/usr/bin/env python3
"""Writes sources that include other sources, so that several are compiled as one.

    batch_sources.py SRC OUT COLD LINES

fills OUT/<module>/ with library-N.cc, cold-N.cc and test-N.cc. The file COLD names the cold sources. The
sources of a batch have at most LINES lines together.

Much of a source's compile time goes into its headers and their templates. A batch includes the headers
of all its sources first, then the sources. Each source may have names of its own, in anonymous
namespaces. The batch gives each of them a number, by a macro around the source. That works unless one
of its headers has the same name, or the source also uses it for a member. Sources whose names stay and
could be mistaken go to different batches. So do those that differ in `using namespace`, and those of which
one includes a header that would hide a name which the other takes from an outer namespace.

A source is compiled alone if the module's CMakeLists.txt names it, since it has options of its own
then, or if its directives for the preprocessor may change a header. Batches of an earlier run are kept
as far as they still hold, so that an edit compiles one batch again.
"""

import re
import sys
from dataclasses import dataclass
from functools import cache
from pathlib import Path

NOISE = re.compile(
    r'R"(\w*)\(.*?\)\1"|//[^\n]*|/\*.*?\*/|(?<!include )"(?:\\.|[^"\\\n])*"|(?<!\w)\'(?:\\.|[^\'\\\n])+\'',
    re.DOTALL,
)
INCLUDE_HEADER = re.compile(r'^#include (?:<.+>|".+\.h")', re.MULTILINE)
FAR_REACHING = re.compile(r"^\s*#\s*(?!include\b|(?:define|undef) HELIOS_|pragma GCC unroll)\w+", re.MULTILINE)
MACRO = re.compile(r"^#define (\w+)", re.MULTILINE)
DIRECTIVE = re.compile(r"^#(?:.*\\\n)*.*", re.MULTILINE)
USED_NAMESPACE = re.compile(r"^using namespace (?!std::)([\w:]+)", re.MULTILINE)
ANONYMOUS = re.compile(r"\bnamespace\s*\{")
BRACE = re.compile(r"[{}]")
SCOPE = re.compile(r"^namespace ([\w:]+) \{|[{}]", re.MULTILINE)
TEMPLATE = re.compile(r"template\s*<")
TYPE = re.compile(r"(?:struct|class|enum class|enum|union)\s+(\w+)[^(]*$", re.DOTALL)
ALIAS = re.compile(r"using\s+(\w+)\s*=")
FUNCTION_OR_VALUE = re.compile(r"[^(=]*?(\w+)\s*(?:\(|=|\[|$)", re.DOTALL)
# A name that a source brings into its namespace, and where from.
BROUGHT = re.compile(r"^using (?:(?P<from>[\w:]+)::)(?P<name>\w+);", re.MULTILINE)
TEST_SUITE = re.compile(r"^\w*TEST\w*\(\s*(\w+)", re.MULTILINE)
MEMBER = re.compile(r"(?:\.|->|::)\s*(\w+)")
# The formatter begins what stands in a namespace at the first column.
DECLARATION = re.compile(r"^[A-Za-z_][^\n;{(=]*?\b(\w+)\s*(?:\(|=|;|\{|:(?!:)|$)", re.MULTILINE)
# What stands where a declaration has its name, and is none, or is a name that GoogleTest looks for.
NO_NAME = re.compile(
    r"PrintTo|\d.*|.*_t|bool|char|double|float|int|operator|sizeof|static_assert|void|__\w+|HELIOS_\w+"
    r"|(TYPED_)?TEST(_\w+)?|INSTANTIATE_\w+"
)


@dataclass(frozen=True)
class Source:
    path: str
    includes: tuple[str, ...]
    headers: frozenset[str]
    words: frozenset[str]
    renamed: frozenset[str]
    kept: frozenset[str]
    brought: dict[str, str]
    # Headers that must not come before it.
    hiding: frozenset[str]
    namespaces: frozenset[str]
    macros: frozenset[str]
    line_count: int
    is_alone: bool


@cache
def code_of(path: Path) -> str:
    return NOISE.sub(" ", path.read_text(encoding="utf-8"))


@cache
def words_of(path: Path) -> frozenset[str]:
    return frozenset(re.findall(r"\w+", code_of(path)))


@cache
def included_by(root: Path, path: str) -> frozenset[str]:
    names = re.findall(r'^#include "(.+)"', code_of(root / path), re.MULTILINE)
    return frozenset(name for name in names if (root / name).exists())


class Tree:
    """The headers below a folder, and what they declare."""

    def __init__(self, root: Path, batch_lines_max: int) -> None:
        self._root = root
        self._batch_lines_max = batch_lines_max
        # For each name, the headers that declare it, each with the namespace.
        self.declaring: dict[str, dict[str, str]] = {}
        for header in sorted(root.rglob("*.h")):
            path = str(header.relative_to(root))
            for namespace, text in by_namespace(code_of(header)):
                for name in DECLARATION.findall(text):
                    self.declaring.setdefault(name, {})[path] = namespace
        self._in_several_namespaces = {
            name
            for name, places in self.declaring.items()
            if len(set(places.values())) > 1 and not name.islower() and not NO_NAME.fullmatch(name)
        }

    def headers_of(self, path: str) -> frozenset[str]:
        """The headers that a file includes, directly or not."""
        found: set[str] = set()
        waiting = [path]
        while waiting:
            new = included_by(self._root, waiting.pop()) - found
            found |= new
            waiting += new
        return frozenset(found)

    def read(self, path: Path, cmake: str) -> Source:
        text = code_of(path)
        name = str(path.relative_to(self._root))
        # GoogleTest makes texts of the names of suites. No two sources have the same.
        own = own_names(DIRECTIVE.sub("", text)) - set(TEST_SUITE.findall(text))
        headers = self.headers_of(name)
        kept = own & set(MEMBER.findall(text))
        if declared := own & self.declaring.keys():
            for header in headers:
                kept |= declared & words_of(self._root / header)
        return Source(
            path=name,
            includes=tuple(line.strip() for line in INCLUDE_HEADER.findall(text)),
            headers=headers,
            words=words_of(path),
            renamed=frozenset(own - kept),
            kept=frozenset(kept),
            brought={found["name"]: found["from"] for found in BROUGHT.finditer(text)},
            hiding=self._hiding_headers(path, headers),
            namespaces=frozenset(USED_NAMESPACE.findall(text)),
            macros=frozenset(MACRO.findall(text)),
            line_count=text.count("\n"),
            is_alone=FAR_REACHING.search(text) is not None or path.name in re.findall(r"\w+\.cc", cmake),
        )

    def _hiding_headers(self, path: Path, headers: frozenset[str]) -> frozenset[str]:
        """Those that declare a name of the source's own headers again, in a namespace closer to its code."""
        homes = {namespace for namespace, _ in by_namespace(code_of(path))}
        hiding: set[str] = set()
        for name in words_of(path) & self._in_several_namespaces:
            for home in homes:
                depths = {header: len(at) for header, at in self.declaring[name].items() if home.startswith(at)}
                if own := [depths[header] for header in headers & depths.keys()]:
                    hiding |= {header for header, depth in depths.items() if depth > max(own)}
        return frozenset(hiding)

    def mistakes(self, source: Source, other: Source) -> bool:
        """Whether a name that `source` keeps, brings or uses could mean another thing to it or to `other`."""
        new = other.headers - source.headers
        if new & source.hiding:
            return True
        if any(other.brought.get(name, origin) != origin for name, origin in source.brought.items()):
            return True
        return any(
            name in other.kept
            or (name in other.words and name in self.declaring and name not in other.renamed)
            or not new.isdisjoint(self.declaring.get(name, ()))
            for name in source.kept
        )

    def fit(self, batch: list[Source], source: Source) -> bool:
        if batch and sum(other.line_count for other in batch) + source.line_count > self._batch_lines_max:
            return False
        return not any(
            source.namespaces != other.namespaces or self.mistakes(source, other) or self.mistakes(other, source)
            for other in batch
        )


def by_namespace(text: str) -> list[tuple[str, str]]:
    """The pieces of a text, each behind the name of its namespace, such as "helios::sql::"."""
    pieces = []
    scopes = [""]
    begin = 0
    for found in SCOPE.finditer(text):
        before = scopes[-1]
        if found[0] != "}":
            scopes.append(f"{before}{found[1]}::" if found[1] else before)
        elif len(scopes) > 1:
            scopes.pop()
        if scopes[-1] != before:
            pieces.append((before, text[begin : found.start()]))
            begin = found.end()
    return [*pieces, (scopes[-1], text[begin:])]


def own_names(text: str) -> set[str]:
    names = set()
    for opening in ANONYMOUS.finditer(text):
        for piece in outline(text, opening.end()).split(";"):
            declaration = without_template(piece.strip())
            found = ALIAS.match(declaration) or TYPE.match(declaration)
            if not found and not declaration.startswith(("using", "namespace")):
                found = FUNCTION_OR_VALUE.match(declaration)
            if found:
                names.add(found[1])
    return {name for name in names if not NO_NAME.fullmatch(name)}


def without_template(declaration: str) -> str:
    """Leaves out `template <…>`, whose parameters may have parentheses and defaults."""
    while opening := TEMPLATE.match(declaration):
        depth = 1
        at = opening.end()
        while at < len(declaration) and depth > 0:
            depth += {"<": 1, ">": -1}.get(declaration[at], 0)
            at += 1
        declaration = declaration[at:].strip()
    return declaration


def outline(text: str, begin: int) -> str:
    """What stands from `begin` to the brace that closes it, with a semicolon for each inner block."""
    pieces = []
    depth = 1
    for brace in BRACE.finditer(text, begin):
        at = brace.start()
        if text[at] == "{":
            if depth == 1:
                pieces.append(text[begin:at])
            depth += 1
        else:
            depth -= 1
            if depth == 0:
                pieces.append(text[begin:at])
                break
            if depth == 1:
                pieces.append(";")
                begin = at + 1
    return "".join(pieces)


def text_of(batch: list[Source]) -> str:
    lines = list(dict.fromkeys(line for source in batch for line in source.includes))
    for number, source in enumerate(batch):
        lines += [f"#define {name} {name}_{number}" for name in sorted(source.renamed)]
        lines.append(f'#include "{source.path}"')
        lines += [f"#undef {name}" for name in sorted(source.renamed | source.macros)]
    return "\n".join(lines) + "\n"


def write(folder: Path, kind: str, sources: list[Source], tree: Tree) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    old = sorted(folder.glob(f"{kind}-*.cc"), key=lambda path: int(path.stem.rsplit("-", 1)[1]))
    waiting = {source.path: source for source in sources}
    batches: list[list[Source]] = []
    for path in old:
        batch: list[Source] = []
        for name in re.findall(r'^#include "(.+\.cc)"$', path.read_text(), re.MULTILINE):
            if name in waiting and tree.fit(batch, waiting[name]):
                batch.append(waiting.pop(name))
        batches.append(batch)
    for source in waiting.values():
        home = next((batch for batch in batches if tree.fit(batch, source)), None)
        if home is None:
            home = []
            batches.append(home)
        home.append(source)
    wanted = {folder / f"{kind}-{i}.cc": text_of(batch) for i, batch in enumerate(batches) if batch}
    for path in set(old) - wanted.keys():
        path.unlink()
    for path, text in wanted.items():
        if not path.exists() or path.read_text() != text:
            path.write_text(text)


def kind_of(path: str, cold_patterns: list[str]) -> str:
    """The last pattern that matches decides, as in HeliosCold.cmake."""
    if path.endswith("_test.cc"):
        return "test"
    matching = [pattern for pattern in cold_patterns if re.match(pattern.removeprefix("!"), path)]
    return "cold" if matching and not matching[-1].startswith("!") else "library"


def main() -> int:
    root, out = Path(sys.argv[1]), Path(sys.argv[2])
    cold_patterns = re.findall(r"^[^#\n].*", Path(sys.argv[3]).read_text(), re.MULTILINE)
    tree = Tree(root, int(sys.argv[4]))
    modules: dict[Path, list[Path]] = {}
    for path in sorted(root.rglob("*.cc")):
        if path.name != "main.cc" and not path.stem.endswith(("_fuzz", "_bench")):
            module = next(parent for parent in path.parents if (parent / "CMakeLists.txt").exists())
            modules.setdefault(module, []).append(path)
    for module, paths in modules.items():
        cmake = (module / "CMakeLists.txt").read_text()
        sources = [source for path in paths if not (source := tree.read(path, cmake)).is_alone]
        here = out / module.relative_to(root)
        for kind in ("library", "cold", "test"):
            write(here, kind, [source for source in sources if kind_of(source.path, cold_patterns) == kind], tree)
    return 0


if __name__ == "__main__":
    sys.exit(main())
