"""Every linked number in the demo opens a list with exactly that total, for each role.

The filled demo also shows how many screens a busy branch gets, and their round trips.
"""

import re
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
from playwright.sync_api import Browser, Page, Request

from infra.config import SERVICES
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from services.access.demo.roles import DEMO_BRANCH, DEMO_ROLES
from tests.samtal.demo.plans import SMALL
from tests.support import fork_server
from tests.support.process import TIMEOUT_SECONDS, eventually
from tests.web.conftest import DESK, wait_until_loaded
from tests.web.menus import list_screens
from tests.web.round_trips import list_slow_taps

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800), pytest.mark.extended]

ID = re.compile(r"\w{8}(-\w+){4}|(?<=/units/).+")
FILTERS = ("list", "goal", "kind", "stage")
"""The query values that make another screen of an address. Others, such as a unit, only vary it."""

READ_SCREEN = """async () => {
  await new Promise(requestAnimationFrame);
  const client = document.querySelector("[href$='/client.js']").href;
  const { ROUTES } = await import(new URL("../routes.js", client));
  const { findRoute } = await import(new URL("../ui/url.js", client));
  const isOffice = (link) => link.origin === location.origin
    && ![undefined, null, "me"].includes(findRoute(ROUTES, link.pathname)?.route.scope);
  const links = [...document.querySelectorAll("a[href]")].filter(isOffice).map((link) => ({
    address: link.pathname + link.search,
    text: link.textContent.trim().replace(/\\s+/g, " "),
    count: link.dataset.count ?? null,
    is_menu: Boolean(link.closest(".menu, .tabs, .lists")),
    is_row: Boolean(link.closest("tbody")),
  }));
  return { links, total: document.querySelector("main [data-total]")?.dataset.total ?? null };
}"""


@dataclass(frozen=True)
class Link:
    address: str
    text: str
    count: str | None
    is_menu: bool
    is_row: bool

    def is_about(self, unit: str) -> bool:
        """Whether it stays in this unit and this year."""
        query = dict(parse_qsl(urlsplit(self.address).query))
        return query.get("unit", unit) == unit and "year" not in query

    @property
    def screen(self) -> str:
        parts = urlsplit(self.address)
        query = [(name, value * (name in FILTERS)) for name, value in parse_qsl(parts.query)]
        return f"{ID.sub('*', parts.path)} {sorted(query)}"


class Reader:
    """Opens each address once."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.links: dict[str, list[Link]] = {}
        self.totals: dict[str, str | None] = {}
        self._pending: set[Request] = set()
        page.on("framenavigated", lambda _: self._pending.clear())
        page.on("request", self._begin)
        page.on("response", lambda response: self._end(response.request))
        page.on("requestfailed", self._end)

    def open(self, address: str) -> None:
        if address not in self.links:
            self.page.goto(address, timeout=TIMEOUT_SECONDS * 1000)
            wait_until_loaded(self.page)
            screen = eventually(self._read_settled, f"{address} has all its numbers")
            self.links[address] = [Link(**link) for link in screen["links"]]
            self.totals[address] = screen["total"]

    def _begin(self, request: Request) -> None:
        self._pending.add(request)

    def _end(self, request: Request) -> None:
        self._pending.discard(request)

    def _read_settled(self) -> Any:
        """The menu's counts arrive after the screen's content."""
        first = self.page.evaluate(READ_SCREEN)
        is_settled = not self._pending and first == self.page.evaluate(READ_SCREEN)
        return first if is_settled and not self._pending else None


def follow_numbers(page: Page, unit: str, *, is_thorough: bool) -> dict[str, bool]:
    """Return each linked number, in words, and whether its list has that total.

    The screens are those of the menus, or one of each kind if `is_thorough`.
    A table's column is alike in all rows, so only its first two numbers are followed.
    """
    reader = Reader(page)
    screens = {"/ []"}
    results = {}
    addresses = ["/"]
    for address in addresses:
        reader.open(address)
        rows: Counter[str] = Counter()
        for link in reader.links[address]:
            if link.screen not in screens and (link.is_menu or is_thorough) and link.is_about(unit):
                screens.add(link.screen)
                addresses.append(link.address)
            rows[link.screen] += link.is_row and link.count is not None
            if link.count is not None and (not link.is_row or rows[link.screen] <= 2):
                reader.open(link.address)
                total = reader.totals[link.address]
                words = f"'{link.text}' counts {link.count}, and {link.address} has {total}"
                results[words] = link.count == total
    return results


@pytest.fixture(scope="module")
def demo_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    home = tmp_path_factory.mktemp("demo")
    with closing(fork_server.start(SERVICES, home)) as running:
        fork_server.samtal([*SMALL, "--exit"], home, running.env, seconds=4 * TIMEOUT_SECONDS)
        yield running.url("access").replace("127.0.0.1", "localhost")


@pytest.mark.parametrize(
    ("role", "unit"), [demo_role for demo_role in DEMO_ROLES if demo_role[0] in OFFICER_ROLES]
)
def test_linked_numbers_equal_their_lists(
    browser: Browser, demo_site: str, role: str, unit: str
) -> None:
    with browser.new_context(base_url=demo_site, locale="sv-SE", viewport=DESK) as context:
        body = {"role": role, "unit": unit}
        context.request.post("/access/demo-roles/sign-in", data=body, fail_on_status_code=True)
        results = follow_numbers(context.new_page(), unit, is_thorough=role in LEADERS)
    assert results
    assert [words for words, agrees in results.items() if not agrees] == []


def test_chair_of_a_busy_branch_gets_at_most_20_screens(browser: Browser, demo_site: str) -> None:
    with browser.new_context(base_url=demo_site, locale="sv-SE", viewport=DESK) as context:
        body = {"role": "chair", "unit": DEMO_BRANCH}
        context.request.post("/access/demo-roles/sign-in", data=body, fail_on_status_code=True)
        screens = list_screens(context.new_page())
    assert "/consultations/proposals" in screens
    assert len(screens) <= 20, screens


@pytest.mark.parametrize(
    ("role", "unit"), [("member", DEMO_BRANCH), ("chair", DEMO_BRANCH), ("chair", "SE")]
)
def test_tap_on_a_filled_screen_takes_at_most_three_round_trips(
    browser: Browser, demo_site: str, role: str, unit: str
) -> None:
    with browser.new_context(base_url=demo_site, locale="sv-SE", viewport=DESK) as context:
        body = {"role": role, "unit": unit}
        context.request.post("/access/demo-roles/sign-in", data=body, fail_on_status_code=True)
        assert list_slow_taps(context.new_page()) == {}
