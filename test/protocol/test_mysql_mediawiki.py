"""MediaWiki, from Debian's package, installs itself and is used through its pages and its API."""

import dataclasses
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from mysql_database import HOST, USER, Database
from php_site import APPLICATIONS, PHP, Visitor, serve

MEDIAWIKI = APPLICATIONS / "mediawiki"
PASSWORD = "a long password for a test"
# Jobs run when a test says so.
SETTINGS = """
$wgServer = WebRequest::detectServer();
$wgJobRunRate = 0;
$wgShowExceptionDetails = true;
$wgDBerrorLog = __DIR__ . '/errors';
"""

pytestmark = pytest.mark.timeout(300)


@dataclasses.dataclass(frozen=True)
class Wiki:
    admin: Visitor
    database: Database
    home: Path

    def api(self, action: str, **form: object) -> Any:  # noqa: ANN401
        form |= {"action": action, "format": "json", "formatversion": 2}
        answer = json.loads(self.admin.open("/api.php", form))
        assert "error" not in answer, answer["error"]
        return answer.get(action)

    def change(self, action: str, **form: object) -> Any:  # noqa: ANN401
        return self.api(action, **form, token=self.api("query", meta="tokens")["tokens"]["csrftoken"])

    def titles(self, name: str, **form: object) -> list[str]:
        return [page["title"] for page in self.api("query", list=name, **form)[name]]

    def maintain(self, script: str, *arguments: str) -> str:
        settings = f"--conf={self.home / 'LocalSettings.php'}"
        return self.database.run(*PHP, MEDIAWIKI / "maintenance" / script, settings, *arguments)


@pytest.fixture(scope="module")
def installed(module_db: Database, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Wiki]:
    home = tmp_path_factory.mktemp("mediawiki")
    module_db.run(
        *PHP, MEDIAWIKI / "maintenance" / "install.php", f"--confpath={home}", f"--server=http://{HOST}",
        "--scriptpath=", f"--dbserver={HOST}:{module_db.port}", f"--dbname={module_db.name}", f"--dbuser={USER}",
        "--dbpass=", "--skins=Vector", f"--pass={PASSWORD}", "Orchard", "Admin",
    )  # fmt: skip
    settings = home / "LocalSettings.php"
    settings.write_text(settings.read_text() + SETTINGS)
    with serve(MEDIAWIKI, home / "requests", module_db.environment | {"MW_CONFIG_FILE": str(settings)}) as address:
        wiki = Wiki(Visitor(address), module_db, home)
        token = wiki.api("query", meta="tokens", type="login")["tokens"]["logintoken"]
        login = wiki.api("clientlogin", username="Admin", password=PASSWORD, logintoken=token, loginreturnurl=address)
        assert login["status"] == "PASS"
        yield wiki


@pytest.fixture
def wiki(installed: Wiki) -> Iterator[Wiki]:
    """What MediaWiki does after it has sent a page can fail in its log alone."""
    errors = installed.home / "errors"
    errors.write_text("")
    yield installed
    assert errors.read_text()[:3000] == ""


def test_it_installs_itself(wiki: Wiki) -> None:
    assert "MediaWiki has been installed" in wiki.admin.open("/index.php?title=Main_Page")


def test_pages_are_written_linked_moved_and_deleted(wiki: Wiki) -> None:
    wiki.change("edit", title="Äpfel", text="Like [[Pears]] 🍎 [[Category:Fruit]]")
    wiki.change("edit", title="Pears", text="Sweet [[Category:Fruit]]")
    wiki.change("edit", title="Pears", appendtext=" and soft", summary="More", watchlist="watch")
    wiki.maintain("runJobs.php")
    assert wiki.titles("categorymembers", cmtitle="Category:Fruit") == ["Pears", "Äpfel"]
    assert wiki.titles("backlinks", bltitle="Pears") == ["Äpfel"]
    [page] = wiki.api("query", prop="revisions", titles="Pears", rvlimit=5, rvprop="comment|size")["pages"]
    assert [revision["size"] for revision in page["revisions"]] == [33, 24]

    wiki.change("move", to="Pear", **{"from": "Pears"})
    assert "and soft" in wiki.admin.open("/index.php?title=Pears")
    wiki.change("delete", title="Äpfel")
    assert wiki.titles("allpages", apprefix="Ä") == []
    assert wiki.change("undelete", title="Äpfel")["revisions"] == 1
    assert "🍎" in wiki.admin.open("/index.php?title=%C3%84pfel")
    assert wiki.titles("logevents", letype="move") == ["Pears"]


def test_texts_are_searched(wiki: Wiki) -> None:
    wiki.change("edit", title="Quince", text="A yellow fruit for marmalade")
    wiki.change("edit", title="Lemon", text="A yellow fruit for lemonade")
    assert sorted(wiki.titles("search", srsearch="yellow", srwhat="text")) == ["Lemon", "Quince"]
    assert wiki.titles("search", srsearch="yellow lemonade", srwhat="text") == ["Lemon"]
    assert wiki.titles("search", srsearch="marma*", srwhat="text") == ["Quince"]


@pytest.mark.parametrize(
    ("page", "text"),
    [
        ("Special:RecentChanges", "Recent changes"),
        ("Special:Contributions/MediaWiki_default", "Main Page"),
        ("Special:ListUsers", "Admin"),
        ("Special:Watchlist", "Watchlist"),
        ("Special:Statistics", "Content pages"),
        ("Special:Log", "All public logs"),
        ("Main_Page&action=history", "MediaWiki default"),
        ("Main_Page&action=info", "Total number of edits"),
    ],
)
def test_special_pages(wiki: Wiki, page: str, text: str) -> None:
    assert text in wiki.admin.open(f"/index.php?title={page}")


def test_its_reports_and_its_dump(wiki: Wiki) -> None:
    assert "Wantedpages" in wiki.maintain("updateSpecialPages.php")
    assert "<title>Main Page</title>" in wiki.maintain("dumpBackup.php", "--full", "--quiet")


def test_the_updater_finds_the_tables_as_they_should_be(wiki: Wiki) -> None:
    tables = wiki.database.ask("SHOW TABLES")
    assert "Done in" in wiki.maintain("update.php", "--quick")
    assert wiki.database.ask("SHOW TABLES") == tables
