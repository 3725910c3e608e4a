"""What tools/change.py takes for a change: its base, its files and their lines."""

from pathlib import Path

import pytest
from change import LINTED_COMMIT, read_change
from clone import Clone


@pytest.fixture
def clone(tmp_path: Path) -> Clone:
    return Clone(tmp_path / "clone")


def test_a_branch_changes_what_it_adds_to_main(clone: Clone) -> None:
    fork = clone.commit("a.cc", "one", "two", "three")
    clone.git("switch", "--quiet", "--create", "topic")
    clone.commit("a.cc", "one", "2", "three", "four", "five")
    clone.commit("b.cc", "new")
    clone.git("switch", "--quiet", "main")
    clone.commit("landed_since.cc", "of others")
    clone.git("switch", "--quiet", "topic")
    change = read_change(clone.root)
    assert change.base == fork
    assert change.lines == {"a.cc": [(2, 2), (4, 5)], "b.cc": [(1, 1)]}


def test_edits_count_before_they_are_committed(clone: Clone) -> None:
    clone.commit(".gitignore", "*.o")
    clone.write("staged.cc", "one")
    clone.git("add", "staged.cc")
    clone.write("unknown to git.cc", "one", "two")
    (clone.root / "open_end.cc").write_text("one\ntwo")
    clone.write("ignored.o", "one")
    (clone.root / "broken_link.cc").symlink_to("nowhere")
    assert read_change(clone.root).lines == {
        "staged.cc": [(1, 1)], "unknown to git.cc": [(1, 2)], "open_end.cc": [(1, 2)]
    }


def test_a_moved_file_counts_with_its_new_lines(clone: Clone) -> None:
    text = [f"line {number}" for number in range(20)]
    clone.commit("old.cc", *text)
    clone.commit("same.cc", *text[::-1])
    clone.git("switch", "--quiet", "--create", "topic")
    clone.git("mv", "old.cc", "new.cc")
    clone.git("mv", "same.cc", "moved.cc")
    clone.commit("new.cc", "another first line", *text[1:])
    assert read_change(clone.root).lines == {"new.cc": [(1, 1)]}


def test_a_file_that_only_lost_lines_is_touched(clone: Clone) -> None:
    clone.commit("a.py", "one", "two")
    clone.commit("removed.py", "one")
    clone.git("switch", "--quiet", "--create", "topic")
    clone.git("rm", "--quiet", "removed.py")
    clone.commit("a.py", "one")
    assert read_change(clone.root).lines == {"a.py": []}


def test_lines_that_look_like_a_diff_are_text(clone: Clone) -> None:
    clone.git("switch", "--quiet", "--create", "topic")
    (clone.root / "a.cc").write_text("one")
    clone.git("add", "--all")
    clone.git("commit", "--quiet", "--message=End without a newline")
    clone.git("branch", "main")
    clone.commit("a.cc", "++ b/other.cc", "@@ -1 +7 @@", "a carriage\rreturn and a form\ffeed", "four")
    clone.commit("é.cc", "one")
    assert read_change(clone.root).lines == {"a.cc": [(1, 4)], "é.cc": [(1, 1)]}


def test_the_settings_of_the_user_do_not_matter(clone: Clone) -> None:
    clone.commit("a.cc", "one", "two")
    clone.git("switch", "--quiet", "--create", "topic")
    clone.commit("a.cc", "one", "2")
    for name, value in {"noprefix": "true", "mnemonicPrefix": "true", "external": "false", "context": "9"}.items():
        clone.git("config", f"diff.{name}", value)
    clone.git("config", "color.ui", "always")
    assert read_change(clone.root).lines == {"a.cc": [(2, 2)]}


def test_a_clean_clone_of_main_changes_all_since_the_linted_commit(clone: Clone, tmp_path: Path) -> None:
    clone.commit("a.cc", "one")
    linted = clone.commit("a.cc", "one", "two")
    clone.commit(LINTED_COMMIT, linted)
    clone.commit("b.cc", "one")
    clone.git("tag", "v0.1.0")
    for number in range(40):
        clone.commit("c.cc", f"text {number}")
    clone.git("clone", "--quiet", ".", str(tmp_path / "clean"))
    change = read_change(tmp_path / "clean")
    assert change.base == linted
    assert change.lines == {"b.cc": [(1, 1)], "c.cc": [(1, 1)], LINTED_COMMIT: [(1, 1)]}


def test_all_commits_count_if_the_linted_one_is_unknown(clone: Clone) -> None:
    first = clone.commit("a.cc", "one")
    clone.commit("b.cc", "one")
    clone.commit(LINTED_COMMIT, 40 * "1")
    assert read_change(clone.root).base == first


def test_without_an_older_commit_only_open_edits_count(clone: Clone, tmp_path: Path) -> None:
    clone.commit("a.cc", "one")
    clone.commit("b.cc", "one")
    shallow = tmp_path / "shallow"
    clone.git("clone", "--quiet", "--depth=1", clone.root.as_uri(), str(shallow))
    assert read_change(shallow).lines == {}
    (shallow / "a.cc").write_text("1\n")
    assert read_change(shallow).lines == {"a.cc": [(1, 1)]}


def test_a_named_base_comes_first(clone: Clone) -> None:
    clone.commit("a.cc", "one")
    second = clone.commit("a.cc", "one", "two")
    clone.commit("a.cc", "one", "two", "three")
    change = read_change(clone.root, "HEAD~1")
    assert change.base == second
    assert change.lines == {"a.cc": [(3, 3)]}


def test_a_base_that_git_does_not_know_is_an_error(clone: Clone, tmp_path: Path) -> None:
    clone.commit("a.cc", "one")
    with pytest.raises(ValueError, match="with nowhere"):
        read_change(clone.root, "nowhere")
    with pytest.raises(ValueError, match="cannot compare"):
        read_change(tmp_path)
