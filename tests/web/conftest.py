"""Browsers for the web application, and ways to sign in."""

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest
from axe_playwright_python.base import AXE_SCRIPT, AxeResults  # type: ignore[import-untyped]
from playwright.sync_api import (
    Browser,
    CDPSession,
    ConsoleMessage,
    Error,
    Page,
    Playwright,
    ViewportSize,
    expect,
    sync_playwright,
)

from infra.config import SERVICES
from infra.programme.current import PROGRAMME
from tests.access.client import Device, Member, ok, signed_in
from tests.access.conftest import device, new_link
from tests.conftest import System
from tests.support import fork_server
from tests.support.browser import OPTIONS, browser_path
from tests.support.own_installation import embedded

# These fixtures apply to all browser tests, so each file gets its own `embedded` installation.
__all__ = ["device", "embedded", "new_link"]

POLICY_VIOLATION = re.compile(".*Content Security Policy.*")
WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]
PHONE: ViewportSize = {"width": 320, "height": 568}
DESK: ViewportSize = {"width": 1280, "height": 800}
EXPECT_TIMEOUT_MS = 120_000
STORAGE = "local_storage,indexeddb,cache_storage,service_workers"

RUN_AXE = """async (tags) => {
  // Sticky bars cover what is scrolled behind them, and axe would report that as too small.
  const bars = document.querySelectorAll(".bottom, .list-actions");
  for (const bar of bars) bar.style.setProperty("position", "static");
  const { violations } = await axe.run({ runOnly: tags, reporter: "no-passes" });
  for (const bar of bars) bar.style.removeProperty("position");
  return { violations, fits: document.documentElement.scrollWidth <= innerWidth };
}"""

_spare_pages: dict[str, list[Page]] = {}
_authenticators: dict[Page, list[CDPSession]] = {}


@pytest.fixture(scope="package")
def playwright() -> Iterator[Playwright]:
    expect.set_options(timeout=EXPECT_TIMEOUT_MS)
    with sync_playwright() as running:
        yield running


@pytest.fixture(scope="package")
def browser(playwright: Playwright) -> Iterator[Browser]:
    browser = playwright.chromium.launch(executable_path=browser_path(), args=OPTIONS)
    yield browser
    _spare_pages.clear()
    browser.close()


def open_page(browser: Browser, site: str, **options: Any) -> Page:
    phone = {"locale": "sv-SE", "viewport": PHONE, "timezone_id": "America/Los_Angeles"}
    page = browser.new_context(base_url=site, **phone | options).new_page()
    page.set_default_timeout(60_000)
    return page


@contextmanager
def without_script_errors(page: Page) -> Iterator[None]:
    errors: list[str] = []

    def note_error(error: Error) -> None:
        errors.append(str(error))

    def note_violation(line: ConsoleMessage) -> None:
        errors.extend(POLICY_VIOLATION.findall(line.text))

    page.on("pageerror", note_error)
    page.on("console", note_violation)
    yield
    page.remove_listener("pageerror", note_error)
    page.remove_listener("console", note_violation)
    assert errors == []


def reset_page(page: Page, site: str) -> None:
    """Make the page forget everything but the application's cached files."""
    for tab in page.context.pages[1:]:
        tab.close()
    page.unroute_all(behavior="ignoreErrors")
    # This stops the scripts, and stays on the site, whose session storage is cleared.
    page.goto("/web/shell/icon.svg")
    page.evaluate("sessionStorage.clear()")
    page.context.clear_cookies()
    protocol = page.context.new_cdp_session(page)
    protocol.send("Storage.clearDataForOrigin", {"origin": site, "storageTypes": STORAGE})
    protocol.send("Page.resetNavigationHistory")
    protocol.detach()
    while _authenticators.get(page):
        _authenticators[page].pop().detach()
    page.set_viewport_size(PHONE)
    page.mouse.move(0, 0)
    page.emulate_media(color_scheme="light")


@contextmanager
def _reused_page(browser: Browser, site: str) -> Iterator[Page]:
    for other in _spare_pages.keys() - {site}:
        for spare in _spare_pages.pop(other):
            spare.context.close()
    spares = _spare_pages.get(site)
    page = spares.pop() if spares else open_page(browser, site)
    with ExitStack() as on_failure:
        on_failure.callback(page.context.close)
        yield page
        reset_page(page, site)
        on_failure.pop_all()
    _spare_pages.setdefault(site, []).append(page)


@contextmanager
def new_page(
    browser: Browser, system: System, *, reuse: bool = True, **options: Any
) -> Iterator[Page]:
    """Open a small phone in another time zone. Its scripts must not fail or break the policy.

    A page without `options` is reused, since a first visit costs twice as much as a later one. It
    loses its storage, history, routes and passkeys, but no clock, init script or listener. A test
    that adds one of those passes `reuse=False`.
    """
    with ExitStack() as stack:
        if reuse and not options:
            page = stack.enter_context(_reused_page(browser, site_of(system)))
        else:
            page = open_page(browser, site_of(system), **options)
            stack.enter_context(page.context)
        with without_script_errors(page):
            yield page


@pytest.fixture
def page(browser: Browser, embedded: System) -> Iterator[Page]:
    with new_page(browser, embedded) as page:
        yield page


def site_of(system: System) -> str:
    """The address of the pages. Passkeys need a host name."""
    return system.url("access").replace("127.0.0.1", "localhost")


def share_cookies(page: Page, simulated: Device) -> None:
    """Give the browser the sessions of a simulated one."""
    for cookie in simulated.http.cookies:
        page.context.add_cookies(
            [
                {
                    "name": cookie.name,
                    "value": str(cookie.value),
                    "domain": "localhost",
                    "path": cookie.path,
                }
            ]
        )


def end_first_day(system: System, unit: str) -> None:
    """Let the unit's chairs see the goals on their overview, and not the first day's checklist."""
    choice = {"unit": unit, "steps": ["first_day"], "is_skipped": True}
    ok(system.call("PUT", "mail", "/week/steps", choice))


def sign_in(
    page: Page,
    system: System,
    role: str = "chair",
    unit: str = "1280",
    *,
    is_first_day: bool = False,
    **details: Any,
) -> Member:
    """Sign the browser in as a new member with a role, without the start page. See `signed_in`.

    A chair's unit is past its first day, unless `is_first_day` is set.
    """
    branches = {unit.parent: unit.code for unit in PROGRAMME.units if unit.kind == "branch"}
    home = details.pop("home", {**branches, "SE": "1280", "skane": "1280"}.get(unit))
    person = signed_in(system, role, unit, home, **details)
    # An installation without the mail service has no checklist.
    if role == "chair" and not is_first_day and "mail" in system.running:
        end_first_day(system, unit)
    share_cookies(page, person)
    return person


def join_canvass(page: Page, system: System, link: dict[str, Any]) -> None:
    """Give the browser the session of a canvass link, without the start page."""
    simulated = Device(system)
    ok(simulated.open(link["token"]))
    share_cookies(page, simulated)


def add_authenticator(page: Page) -> Callable[..., Any]:
    """Give the page a device for passkeys, whose owner always agrees.

    Returns a function that sends the device a command of Chromium's `WebAuthn` domain.
    """
    protocol = page.context.new_cdp_session(page)
    _authenticators.setdefault(page, []).append(protocol)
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


def check_accessibility(page: Page) -> None:
    """Nothing is against WCAG 2.2 AA as far as axe knows, and nothing is wider than the screen."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(f"{AXE_SCRIPT}\n;null")
    result = page.evaluate(RUN_AXE, WCAG)
    assert not result["violations"], AxeResults(result).generate_report()
    assert result["fits"]


@pytest.fixture
def empty_installation(tmp_path: Path) -> Iterator[System]:
    running = fork_server.start(SERVICES, tmp_path)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()
