"""Which files and lines tools/lint_cpp.py lints, in a small repository with the tool and our rules."""

import json
import subprocess
from pathlib import Path

import pytest
from clone import Clone

GOOD = "int Twice(int number) { return 2 * number; }"
BAD = "int Again(int Number) { return Number; }"


class Project(Clone):
    """Has landed `src/old.cc` with a breach of the rules, and is on a branch."""

    def __init__(self, root: Path) -> None:
        super().__init__(root)
        self.take("tools/change.py", "tools/lint_cpp.py", ".clang-tidy")
        self.write(".gitignore", "/build/", "/.cache/")
        self.compile("src/old.cc")
        self.commit("src/old.cc", BAD, "")
        self.git("switch", "--quiet", "--create", "topic")

    def compile(self, *sources: str) -> None:
        """Gives the sources a command as CMake does, and no other ones."""
        commands = [
            {
                "directory": str(self.root),
                "command": f"clang++-19 -Wall -Werror -I{self.root}/src -c {self.root / source}",
                "file": str(self.root / source),
            }
            for source in sources
        ]
        self.write("build/lint/compile_commands.json", json.dumps(commands))

    def lint(self) -> subprocess.CompletedProcess[str]:
        return self.run("tools/lint_cpp.py")


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Project:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    return Project(tmp_path / "project")


def test_old_lines_of_a_changed_file_get_no_complaint(project: Project) -> None:
    # The second line is one that the compiler itself warns of.
    project.git("switch", "--quiet", "main")
    project.commit("src/old.cc", BAD, "static int Unused() { return 1; }")
    project.git("switch", "--quiet", "--force-create", "topic")
    project.commit("src/old.cc", BAD, "static int Unused() { return 1; }", GOOD)
    result = project.lint()
    assert result.returncode == 0, result.stdout
    assert "files: 1 linted, 0 with complaints" in result.stdout


def test_new_lines_get_complaints(project: Project) -> None:
    project.commit("src/old.cc", BAD, "int Half(int Whole) { return Whole / 2; }")
    result = project.lint()
    assert result.returncode == 1
    assert "invalid case style for parameter 'Whole'" in result.stdout
    assert "'Number'" not in result.stdout


def test_a_view_of_a_temporary_gets_a_complaint(project: Project) -> None:
    function = 'char First(const std::string* text) { std::string_view view = text ? *text : "-"; return view[0]; }'
    project.commit("src/old.cc", "#include <string>", function)
    result = project.lint()
    assert result.returncode == 1
    assert "clang-diagnostic-dangling-gsl" in result.stdout


def test_a_header_is_linted_by_itself(project: Project) -> None:
    project.compile("src/old.cc", "build/lint/headers/new.h.cc")
    project.write("build/lint/headers/new.h.cc", '#include "new.h"')
    project.commit("src/new.h", "#pragma once", "inline " + BAD)
    result = project.lint()
    assert result.returncode == 1
    assert "invalid case style for parameter 'Number'" in result.stdout


def test_a_file_that_does_not_compile_fails_wherever_the_error_is(project: Project) -> None:
    project.git("switch", "--quiet", "main")
    project.commit("src/old.cc", "Unknown value;")
    project.git("switch", "--quiet", "--force-create", "topic")
    project.commit("src/old.cc", "Unknown value;", GOOD)
    result = project.lint()
    assert result.returncode == 1
    assert "unknown type name 'Unknown'" in result.stdout


def test_a_large_change_is_linted_whole(project: Project) -> None:
    project.compile("src/large.cc", "src/small.cc")
    project.write("src/small.cc", BAD)
    project.write("src/large.cc", GOOD, "//" + 20_000_000 * "x")
    result = project.lint()
    assert result.returncode == 1
    assert "files: 2 linted, 1 with complaints" in result.stdout


def test_what_has_passed_is_not_linted_again_in_another_checkout(project: Project, tmp_path: Path) -> None:
    other = Project(tmp_path / "other")
    for checkout in (project, other):
        checkout.commit("src/old.cc", BAD, "", GOOD)
    assert "files: 1 linted, 0 with complaints" in project.lint().stdout
    assert "files: 0 linted, 0 with complaints, 1 had passed before" in other.lint().stdout


@pytest.mark.parametrize("path", ["src/example.cc", "test/sim/example.h"])
def test_a_file_without_a_command_is_linted_too(project: Project, path: str) -> None:
    project.write(path, "inline " + BAD)
    result = project.lint()
    assert result.returncode == 1
    assert "invalid case style for parameter 'Number'" in result.stdout


def test_comments_alone_are_not_linted_but_code_beside_one_is(project: Project) -> None:
    project.commit("src/old.cc", BAD, "// A remark.")
    assert "0 linted" in project.lint().stdout
    project.commit("src/old.cc", BAD + "  // A remark.", "")
    assert project.lint().returncode == 1
