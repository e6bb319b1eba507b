"""A volunteer's phone on `/ute`, behind a network that can fail."""

from typing import Any

from playwright.sync_api import BrowserContext, Page, expect

from tests.access.client import ok
from tests.chaos.proxy import Proxy
from tests.conftest import System

ALL_SENT = "Allt är skickat"
DOUBLE_TAP_MS = 450

HAS_ASKED = """async () => {
  const { readState } = await import("/web/canvass/storage.js");
  return (await readState("log"))?.hasAsked;
}"""


def outlast_double_tap(page: Page) -> None:
    """The page ignores a second tap within 0.4 seconds. A moved clock would misdate the reports."""
    page.wait_for_timeout(DOUBLE_TAP_MS)


def count_conversations(system: System, unit: str) -> int:
    """Return this year's conversations on the unit's board."""
    system.settle()
    return int(ok(system.call("GET", "metrics", f"/goals/conversations?unit={unit}"))["value"])


class Phone:
    def __init__(self, context: BrowserContext, system: System, proxy: Proxy, link: dict[str, Any]):
        self.system = system
        self.proxy = proxy
        self.link = link
        self.address = f"http://localhost:{proxy.port}"
        self._count_before = count_conversations(system, link["unit"])
        self.use(context)

    def use(self, context: BrowserContext) -> None:
        """Go on in this browser."""
        self.context = context
        self.page = self.new_tab()

    def new_tab(self) -> Page:
        page = self.context.new_page()
        page.set_viewport_size({"width": 320, "height": 568})
        page.set_default_timeout(60_000)
        page.add_init_script("localStorage.lang ??= 'sv'")
        return page

    def begin(self, link: dict[str, Any]) -> None:
        """Open a link, and wait until the page also works offline."""
        self.page.goto(f"{self.address}/start#k={link['token']}")
        # With a token, the page can send although no answer comes back.
        with self.page.expect_response(lambda r: r.url.endswith("/access/token") and r.ok):
            self.page.get_by_role("button", name="Börja").click()
        self.page.wait_for_url("**/ute")
        self.wait_until_installed()

    def wait_until_installed(self) -> None:
        expect(self.page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        self.page.evaluate("navigator.serviceWorker.ready.then(() => true)")

    def tap(self, times: int = 1, page: Page | None = None) -> None:
        """Save conversations one by one, each when the page has confirmed the last one."""
        page = page or self.page
        for _ in range(times):
            count = int(page.locator("h1").inner_text().split()[0])
            outlast_double_tap(page)
            page.locator(".primary").click()
            expect(page.locator("h1")).to_have_text(f"{count + 1} samtal i dag")

    def send(self) -> None:
        """Make the page send everything at once, as if it were being left."""
        self.page.evaluate("dispatchEvent(new Event('pagehide')), null")
        self.page.evaluate("dispatchEvent(new Event('online')), null")

    def moved(self) -> int:
        """Return how far the unit's goal has moved since the phone was created."""
        return count_conversations(self.system, self.link["unit"]) - self._count_before

    def wait_until_sent(self) -> None:
        self.send()
        expect(self.page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
