"""Links lead somewhere, and the manual has the words that administrators search for."""

import re
import subprocess
from pathlib import Path

import pytest
from change import ROOT

LINK = re.compile(r"\[([^]]*)\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)")
TERMS = (
    *("high availability", "failover", "point-in-time", "pitr", "cdc", "change data capture", "migration"),
    *("sharding", "quorum", "read replica", "rolling upgrade", "disaster recovery", "rpo", "mvcc", "columnar", "htap"),
)


def prose(page: Path) -> str:
    return re.sub(r"```.*?```", "", page.read_text(), flags=re.DOTALL)


def anchors(page: Path) -> set[str]:
    headings = re.findall(r"^#+ (.*)", prose(page), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_each_link_has_its_file_and_heading() -> None:
    broken = []
    for name in subprocess.check_output(["git", "ls-files", "*.md"], cwd=ROOT, text=True).splitlines():
        page = ROOT / name
        for _, path, anchor in LINK.findall(re.sub(r"`[^`]*`", "", prose(page))):
            target = page.parent / path if path else page
            if not target.exists() or (anchor and anchor not in anchors(target)):
                broken.append(f"{name}: {path}#{anchor}")
    assert not broken, "\n".join(broken)


@pytest.mark.parametrize("term", TERMS)
def test_a_term_leads_from_the_index_to_a_page_about_it(term: str) -> None:
    pages = [path for text, path, _ in LINK.findall(prose(ROOT / "docs/README.md")) if term in text.lower()]
    assert pages
    assert all(term in prose(ROOT / "docs" / path).lower() for path in pages)


def test_each_page_is_in_an_index() -> None:
    indexes = ROOT.glob("docs/**/README.md")
    listed = {(index.parent / path).resolve() for index in indexes for _, path, _ in LINK.findall(prose(index))}
    assert set(ROOT.glob("docs/*/*.md")) - listed == set()


def test_compatibility_pages_have_the_same_headings() -> None:
    pages = ROOT.glob("docs/compatibility/*.md")
    assert len({tuple(re.findall(r"^## .*", prose(page), re.MULTILINE)) for page in pages}) == 1
