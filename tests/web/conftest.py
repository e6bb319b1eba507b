"""Browsers for the web application, and ways to sign in."""

import csv
import json
import os
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest
from axe_playwright_python.sync_playwright import Axe  # type: ignore[import-untyped]
from playwright.sync_api import Browser, Page, Playwright, expect, sync_playwright

from infra.clock import today
from tests.access.conftest import Device, device, new_link  # noqa: F401
from tests.access.people import Member, ok, signed_in
from tests.browser import OPTIONS, installed
from tests.chaos.proxy import Network, Proxy
from tests.conftest import System
from tests.process import ORGANISATION, eventually

UNIT = "1282"
"""A branch, Landskrona, that no other test reports from."""

ALL_SENT = "Allt är skickat"
POLICY_VIOLATION = re.compile(".*Content Security Policy.*")
WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]


class Phone:
    """A browser with a profile of its own, which outlives the browser's process."""

    def __init__(self, playwright: Playwright, system: System, network: Network, profile: Path):
        self.system = system
        self.proxy: Proxy = network.proxy(int(system.url("access").rpartition(":")[2]))
        self.address = f"http://127.0.0.1:{self.proxy.port}"
        self._playwright = playwright
        self._profile = profile
        self._count_before = self.goal()
        self.switch_on()

    def switch_on(self) -> None:
        """Start the browser, with what its profile has stored."""
        port_file = self._profile / "DevToolsActivePort"
        port_file.unlink(missing_ok=True)
        options = ["--headless=new", "--no-sandbox", "--remote-debugging-port=0", "--lang=sv-SE"]
        options += ["--no-first-run", "--disable-gpu", f"--user-data-dir={self._profile}"]
        self._process = subprocess.Popen(
            [str(installed()), *options, *OPTIONS, "about:blank"],
            stderr=subprocess.DEVNULL,
            process_group=0,
        )
        port = eventually(lambda: port_file.exists() and port_file.read_text(), "the browser runs")
        address = f"http://127.0.0.1:{port.splitlines()[0]}"
        self.browser: Browser = self._playwright.chromium.connect_over_cdp(address)
        self.page = self.new_tab()

    def new_tab(self) -> Page:
        page = self.browser.contexts[0].new_page()
        page.set_viewport_size({"width": 320, "height": 568})
        page.set_default_timeout(60_000)
        page.add_init_script("localStorage.lang ??= 'sv'")
        return page

    def kill(self) -> None:
        """End the browser at this very instruction."""
        if self._process.poll() is None:
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()

    def begin(self, link: dict[str, Any]) -> None:
        """Open a link, and wait until the page also works without coverage."""
        self.link = link
        self.page.goto(f"{self.address}/start#k={link['key']}")
        # With a token, the page can send although no answer comes back.
        with self.page.expect_response(lambda r: r.url.endswith("/access/token") and r.ok):
            self.page.get_by_role("button", name="Börja").click()
        self.page.wait_for_url("**/ute")
        expect(self.page.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        self.page.evaluate("navigator.serviceWorker.ready.then(() => true)")

    def tap(self, times: int = 1, page: Page | None = None) -> None:
        """Save conversations one by one, each when the page has confirmed the last one."""
        page = page or self.page
        for _ in range(times):
            count = int(page.locator("h1").inner_text().split()[0])
            # The page ignores a second tap within 0.4 seconds.
            page.wait_for_timeout(450)
            page.locator(".primary").click()
            expect(page.locator("h1")).to_have_text(f"{count + 1} samtal i dag")

    def send(self) -> None:
        """Tell the page that there is coverage: it sends at once."""
        self.page.evaluate("dispatchEvent(new Event('online')), null")

    def goal(self) -> int:
        self.system.settle()
        query = f"unit={UNIT}&year={today().year}"
        response = self.system.call("GET", "metrics", f"/goals/conversations?{query}")
        return int(json.loads(response.text)["value"])

    def moved(self) -> int:
        """How far the goal has moved since the phone was switched on first."""
        return self.goal() - self._count_before

    def wait_until_sent(self) -> None:
        self.send()
        expect(self.page.get_by_text(ALL_SENT, exact=True)).to_be_visible()


@pytest.fixture(scope="module")
def playwright() -> Iterator[Playwright]:
    if installed() is None:
        pytest.skip("needs Chromium or Chrome")
    expect.set_options(timeout=120_000)
    with sync_playwright() as running:
        yield running


@pytest.fixture
def phone(
    playwright: Playwright,
    embedded: System,
    new_link: Callable[..., dict[str, Any]],  # noqa: F811
    tmp_path: Path,
) -> Iterator[Phone]:
    """A phone that reports from UNIT."""
    with ExitStack() as stack:
        network = Network()
        stack.callback(network.close)
        phone = Phone(playwright, embedded, network, tmp_path)
        stack.callback(phone.kill)
        # The page asks for an area by itself, once: it must not get one that a test adds later.
        with phone.page.expect_response("**/areas/hand-out"):
            phone.begin(new_link(unit=UNIT))
        yield phone


@pytest.fixture(scope="module")
def browser(playwright: Playwright) -> Iterator[Browser]:
    browser = playwright.chromium.launch(executable_path=installed(), args=OPTIONS)
    yield browser
    browser.close()


@contextmanager
def new_page(browser: Browser, system: System, **options: Any) -> Iterator[Page]:
    """Open a small phone in another time zone. Its scripts must not fail or break the policy."""
    phone = {"locale": "sv-SE", "viewport": {"width": 320, "height": 568}}
    options = {**phone, "timezone_id": "America/Los_Angeles", **options}
    context = browser.new_context(base_url=site_of(system), **options)
    page = context.new_page()
    page.set_default_timeout(60_000)
    errors: list[str] = []
    page.on("pageerror", lambda error: errors.append(str(error)))
    page.on("console", lambda line: errors.extend(POLICY_VIOLATION.findall(line.text)))
    yield page
    context.close()
    assert errors == []


@pytest.fixture
def page(browser: Browser, embedded: System) -> Iterator[Page]:
    with new_page(browser, embedded) as page:
        yield page


def site_of(system: System) -> str:
    """The address of the pages. Passkeys need a host name."""
    return system.url("access").replace("127.0.0.1", "localhost")


def share_cookies(page: Page, simulated: Device) -> None:
    """Give the browser the sessions of a simulated one."""
    for each in simulated.http.cookies:
        page.context.add_cookies(
            [
                {
                    "name": each.name,
                    "value": str(each.value),
                    "domain": "localhost",
                    "path": each.path,
                }
            ]
        )


def sign_in(
    page: Page, system: System, role: str = "chair", unit: str = "1280", **details: Any
) -> Member:
    """Sign the browser in as a new member with a post, without the start page. See `signed_in`."""
    with ORGANISATION.open(encoding="utf-8") as file:
        branches = {row["district_code"]: row["municipality_code"] for row in csv.DictReader(file)}
    home = details.pop("home", {**branches, "SE": "1280", "skane": "1280"}.get(unit))
    person = signed_in(system, role, unit, home, **details)
    share_cookies(page, person)
    return person


def join_evening(page: Page, system: System, link: dict[str, Any]) -> None:
    """Give the browser the session of an evening's link, without the start page."""
    simulated = Device(system)
    ok(simulated.open(link["key"]))
    share_cookies(page, simulated)


def add_authenticator(page: Page) -> Callable[..., Any]:
    """Give the page a device for passkeys, whose owner always agrees.

    Returns a function that sends the device a command of Chromium's `WebAuthn` domain.
    """
    protocol = page.context.new_cdp_session(page)
    protocol.send("WebAuthn.enable")
    options = {"protocol": "ctap2", "transport": "internal", "hasResidentKey": True}
    owner = {"hasUserVerification": True, "isUserVerified": True}
    added = protocol.send("WebAuthn.addVirtualAuthenticator", {"options": {**options, **owner}})
    return lambda command, **values: protocol.send(f"WebAuthn.{command}", {**added, **values})


def wait_until_loaded(page: Page) -> None:
    expect(page.locator("h1")).to_be_visible()
    expect(page.locator(".loading")).to_have_count(0)


def expect_on_board(page: Page, system: System, query: str = "", **values: object) -> None:
    """Open the goal board, and expect these values of its goals and other figures."""
    system.settle()
    page.goto(f"/goals?{query}")
    for key, value in values.items():
        shown = page.locator(f"[data-goal={key}] .figure b, [data-figure={key}] b")
        expect(shown).to_have_text(str(value))


def check(page: Page) -> None:
    """Nothing is against WCAG 2.2 AA as far as axe knows, and nothing is wider than the screen."""
    # Sticky bars cover what is scrolled behind them, and axe would report that as too small.
    set_bar = """(to) => document.querySelectorAll(".bottom, .list-actions")
      .forEach((bar) => bar.style.setProperty("position", to))"""
    page.evaluate(set_bar, "static")
    # Without `resultTypes`, axe also describes every element that passes, which takes far longer.
    options = {"runOnly": {"type": "tag", "values": WCAG}, "resultTypes": ["violations"]}
    results = Axe().run(page, options=options)
    page.evaluate(set_bar, "")
    assert results.violations_count == 0, results.generate_report()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
