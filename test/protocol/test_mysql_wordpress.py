"""WordPress, from Debian's package, installs itself and is used through its pages."""

import dataclasses
import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from harness.paths import TEST
from mysql_database import Database
from php_site import APPLICATIONS, PHP, Visitor, serve

HERE = TEST / "protocol" / "php" / "wordpress"
PASSWORD = "a long password for a test"

pytestmark = pytest.mark.timeout(300)


@dataclasses.dataclass(frozen=True)
class Site:
    admin: Visitor
    nonce: str
    php_options: tuple[str, ...]
    errors_path: Path

    def rest(self, route: str, form: dict[str, object] | None = None) -> Any:  # noqa: ANN401
        return json.loads(self.admin.open(f"/?_wpnonce={self.nonce}&rest_route=/wp/v2/{route}", form))

    def take_database_errors(self) -> list[str]:
        """WordPress logs a statement that fails, and goes on."""
        log = self.errors_path.read_text()
        self.errors_path.write_text("")
        return [entry[:600] for entry in log.split("\n[") if "database error" in entry]


@pytest.fixture(scope="module")
def installed(module_db: Database, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    root = tmp_path_factory.mktemp("wordpress")
    for file in (APPLICATIONS / "wordpress").iterdir():
        if file.name != "wp-config.php":
            (root / file.name).symlink_to(file)
    shutil.copy(HERE / "wp-config.php", root)
    # Otherwise WordPress follows the links, and looks for its settings there.
    (root / "first.php").write_text("<?php define('ABSPATH', __DIR__ . '/');")
    (root / "errors").touch()
    options = ("-d", f"auto_prepend_file={root / 'first.php'}", "-d", f"error_log={root / 'errors'}")
    with serve(root, root / "requests", module_db.environment, *options) as address:
        admin = Visitor(address)
        form = {"weblog_title": "Größe 🍎", "user_name": "admin", "admin_email": "admin@example.com"}
        form |= {"admin_password": PASSWORD, "admin_password2": PASSWORD}
        assert "Success!" in admin.open("/wp-admin/install.php?step=2", form)
        admin.open("/wp-login.php")
        assert "Dashboard" in admin.open("/wp-login.php", {"log": "admin", "pwd": PASSWORD})
        yield Site(admin, admin.open("/wp-admin/admin-ajax.php?action=rest-nonce"), options, root / "errors")


@pytest.fixture
def site(installed: Site) -> Iterator[Site]:
    yield installed
    assert installed.take_database_errors() == []


def test_it_installs_itself(site: Site, module_db: Database) -> None:
    assert len(module_db.ask("SHOW TABLES")) == 12
    front = Visitor(site.admin.address).open("/")
    assert "Größe 🍎" in front and "Hello world!" in front


def test_a_post_is_written_found_discussed_and_deleted(site: Site) -> None:
    reader = Visitor(site.admin.address)
    tag = site.rest("tags", {"name": "Fruit"})["id"]
    post = site.rest("posts", {"title": "Quinces", "content": "A first draft", "tags": tag})["id"]
    assert "Quinces" not in reader.open("/")
    site.rest(f"posts/{post}", {"status": "publish", "content": "Crème of 100% quince 🍐"})
    assert len(site.rest(f"posts/{post}/revisions")) >= 1
    for path in ("/", "/?s=CREME+quince", "/?tag=fruit", "/?feed=rss2", "/?author=1"):
        assert "Quinces" in reader.open(path), path
    assert "Quinces" not in reader.open("/?s=medlar")

    comment = {"comment_post_ID": post, "author": "A reader", "email": "reader@example.com", "comment": "Too sour"}
    reader.open("/wp-comments-post.php", comment)
    [held] = site.rest("comments&status=hold")
    site.rest(f"comments/{held['id']}", {"status": "approved"})
    assert "Too sour" in Visitor(site.admin.address).open(f"/?p={post}")

    assert site.rest(f"posts/{post}&_method=DELETE&force=true", {})["deleted"]
    assert site.rest(f"tags/{tag}")["count"] == 0
    assert "Quinces" not in reader.open("/")


def test_users_are_made_and_found(site: Site) -> None:
    site.rest("users", {"username": "editor", "email": "editor@example.com", "password": PASSWORD, "roles": "editor"})
    assert [user["slug"] for user in site.rest("users&search=EDIT")] == ["editor"]
    editor = Visitor(site.admin.address)
    editor.open("/wp-login.php")
    assert "Dashboard" in editor.open("/wp-login.php", {"log": "Editor", "pwd": PASSWORD})


@pytest.mark.parametrize(
    ("page", "text"),
    [
        ("edit.php", "Hello world!"),
        ("edit.php?post_type=page&orderby=date", "Sample Page"),
        ("post-new.php", "Add New Post"),
        ("edit-comments.php", "A WordPress Commenter"),
        ("edit-tags.php?taxonomy=category", "Uncategorized"),
        ("upload.php?mode=list", "Media Library"),
        ("users.php", "admin@example.com"),
        ("export.php?download=true&content=all", "<wp:post_name><![CDATA[hello-world]]>"),
        ("site-health.php?tab=debug", "Max connections number"),
    ],
)
def test_pages_of_the_administrator(site: Site, page: str, text: str) -> None:
    assert text in site.admin.open(f"/wp-admin/{page}")


@pytest.fixture(scope="module")
def plugin_parts(installed: Site, module_db: Database) -> dict[str, str]:
    return module_db.run_parts(*PHP, *installed.php_options, "-d", "error_log=/dev/null", HERE / "plugin.php")


@pytest.mark.parametrize(
    "part",
    [
        "meta_queries", "dates_and_terms", "pages_of_results", "random_order", "options", "own_tables",
        "nothing_to_upgrade",
    ],
)  # fmt: skip
def test_what_plugins_do(plugin_parts: dict[str, str], part: str) -> None:
    assert plugin_parts[part] == "ok"
