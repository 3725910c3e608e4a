"""Which sources cmake/batch_sources.py compiles as one, and that they keep their meaning there."""

import re
import subprocess
import sys
from pathlib import Path

import batch_sources


def batches_of(root: Path, files: dict[str, str], cold: str = "", lines_max: int = 100) -> dict[str, str]:
    """Writes the files into a module m. Returns the names of each batch's sources, joined."""
    (root / "src/m").mkdir(parents=True)
    for name, text in ({"CMakeLists.txt": ""} | files).items():
        (root / "src/m" / name).write_text(text + "\n")
    (root / "cold.txt").write_text(cold)
    command = [sys.executable, batch_sources.__file__, "src", "out", "cold.txt", str(lines_max)]
    subprocess.run(command, cwd=root, check=True)
    return {path.stem: "".join(re.findall(r"m/(\w+)\.cc", path.read_text())) for path in root.glob("out/m/*")}


def test_own_names_and_macros_end_with_their_source(tmp_path: Path) -> None:
    files = {
        "pick.h": "#pragma once\nconstexpr int Pick(int) { return 0; }",
        "c.cc": '#include "m/pick.h"\nstatic_assert(Pick(1L) == 0);',
    }
    for name, number in (("a.cc", 1), ("b.cc", 2)):
        files[name] = (
            f"namespace {{\n#define HELIOS_NUMBER {number}\nconstexpr int Pick(long) {{ return HELIOS_NUMBER; }}\n}}\n"
            f"static_assert(Pick(1) == {number});"
        )
    assert batches_of(tmp_path, files) == {"library-0": "abc"}
    subprocess.run(["g++", "-Werror", "-fsyntax-only", "-Isrc", "out/m/library-0.cc"], cwd=tmp_path, check=True)


def test_what_reaches_beyond_a_source_keeps_it_from_the_others(tmp_path: Path) -> None:
    files = {"a.cc": "", "b.cc": "using namespace ast;", "c.cc": "using namespace ast;", "d.cc": "#define XXH_INLINE"}
    assert batches_of(tmp_path, files) == {"library-0": "a", "library-1": "bc"}


def test_the_header_of_another_source_hides_no_function(tmp_path: Path) -> None:
    files = {
        "outer.h": "namespace helios {\nint Pick();\n}",
        "inner.h": "namespace helios::m {\nint Pick();\n}",
        "beside.h": "namespace helios {\nnamespace other {\nint Pick();\n}\n}",
        "a.cc": '#include "m/outer.h"\nnamespace helios::m {\nint Use() { return Pick(); }\n}',
        "b.cc": '#include "m/inner.h"',
        "c.cc": '#include "m/beside.h"',
    }
    assert batches_of(tmp_path, files) == {"library-0": "ac", "library-1": "b"}


def test_kinds_stay_apart_and_batches_within_their_size(tmp_path: Path) -> None:
    files = dict.fromkeys(("a.cc", "b.cc", "c.cc", "d.cc", "e_test.cc"), "")
    found = batches_of(tmp_path, files, cold="# Why.\n\nm/\n!m/b\n", lines_max=2)
    assert found == {"cold-0": "ac", "cold-1": "d", "library-0": "b", "test-0": "e_test"}
