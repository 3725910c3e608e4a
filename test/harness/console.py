"""The web console, as a browser sees it and as plain requests do."""

import contextlib
import http.client
import json
import shutil
import urllib.parse
from collections.abc import Iterator
from pathlib import Path

from playwright.sync_api import Browser, Page, expect, sync_playwright

AXE = Path(__file__).parent.parent / "operations/node/node_modules/axe-core/axe.min.js"
PAGES = ("overview", "sql", "activity", "progress", "statements", "plans", "storage", "vectors", "replication")
PATIENCE_MS = 30_000


@contextlib.contextmanager
def open_browser() -> Iterator[Browser]:
    """Debian's Chromium. It looks for no updates, and can resolve no name."""
    options = [
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ]
    expect.set_options(timeout=PATIENCE_MS)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"), args=options)
        yield browser
        browser.close()


class Tab:
    """One person's browser. It notes every request to another origin, and every fault of a script."""

    def __init__(self, browser: Browser, port: int, scheme: str = "http") -> None:
        self.origin = f"{scheme}://127.0.0.1:{port}"
        self.context = browser.new_context(viewport={"width": 1440, "height": 900}, ignore_https_errors=True)
        self.page: Page = self.context.new_page()
        self.faults: list[str] = []
        self.context.on("request", lambda request: self._note_request(request.url))
        self.page.on("pageerror", lambda error: self.faults.append(str(error)))
        self.page.on("dialog", lambda dialog: self.faults.append(f"a script ran: {dialog.message}"))
        self.page.on("console", lambda message: self._note_message(message.type, message.text))

    def _note_request(self, url: str) -> None:
        if not url.startswith(f"{self.origin}/"):
            self.faults.append(f"a request left the server: {url}")

    def _note_message(self, kind: str, text: str) -> None:
        # Tests ask for refusals, and the browser reports each. Breaches of the content policy count.
        if kind == "error" and "the server responded with a status" not in text:
            self.faults.append(text)

    def submit_login(self, user: str, password: str) -> None:
        self.page.get_by_label("Role").fill(user)
        self.page.get_by_label("Password").fill(password)
        self.page.keyboard.press("Enter")

    def log_in(self, user: str = "helios", password: str = "") -> Page:
        self.page.goto(self.origin)
        self.submit_login(user, password)
        self.await_page()
        return self.page

    def await_page(self) -> None:
        expect(self.page.get_by_role("navigation")).to_be_visible()
        expect(self.page.locator("[aria-busy]")).to_have_count(0)

    def go(self, place: str) -> None:
        self.page.goto(f"{self.origin}/console/#/{place}")
        expect(self.page.locator("nav [aria-current]")).to_have_attribute("href", f"#/{place.partition('/')[0]}")
        self.await_page()

    def start(self, button: str, text: str) -> None:
        self.page.get_by_role("textbox", name="SQL").fill(text)
        self.page.get_by_role("button", name=button, exact=True).click()

    def run(self, button: str, text: str) -> None:
        self.start(button, text)
        expect(self.page.get_by_role("status")).not_to_have_text("Running")

    def violations(self) -> list[str]:
        """What axe-core finds in the page as it is now."""
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate(AXE.read_text())
        found = self.page.evaluate("axe.run({resultTypes: ['violations']}).then((result) => result.violations)")
        return [f"{rule['id']}: {node['html'][:120]}" for rule in found for node in rule["nodes"]]


class Client:
    """Requests as the console's pages send them, with headers that a test may change."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.headers = {"Origin": f"http://127.0.0.1:{port}"}
        self.answer_headers = http.client.HTTPMessage()

    def ask(self, method: str, path: str, body: str = "", **changed: str | None) -> tuple[int, str]:
        headers = self.headers | {name.replace("_", "-"): value for name, value in changed.items()}
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request(method, path, body, {name: value for name, value in headers.items() if value})
            answer = connection.getresponse()
            self.answer_headers = answer.headers
            return answer.status, answer.read().decode()

    def get(self, route: str, **fields: str | int) -> tuple[int, str]:
        return self.ask("GET", f"/console/api/{route}?{urllib.parse.urlencode(fields)}")

    def post(self, route: str, **fields: str | int) -> tuple[int, str]:
        return self.ask("POST", f"/console/api/{route}", urllib.parse.urlencode(fields))

    def log_in(self, user: str = "helios", password: str = "") -> "Client":
        status, body = self.post("login", user=user, password=password)
        assert status == http.HTTPStatus.OK, body
        self.headers["Cookie"] = self.answer_headers["Set-Cookie"].partition(";")[0]
        self.headers["X-CSRF-Token"] = json.loads(body)["csrf_token"]
        return self

    def open_editor(self) -> int:
        return json.loads(self.post("editor/open")[1])["editor"]

    def run(self, editor: int, text: str, mode: str = "run") -> list[dict]:
        """All events of a statement."""
        answer = json.loads(self.post("sql/start", editor=editor, mode=mode, text=text, parameters=0)[1])
        events = answer["events"]
        while not answer["has_ended"]:
            answer = json.loads(self.post("sql/follow", editor=editor, id=answer["id"], next=answer["next"])[1])
            events += answer["events"]
        return events
