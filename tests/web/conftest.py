"""Browsers for the web application, and ways to sign in."""

import csv
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from axe_playwright_python.sync_playwright import Axe  # type: ignore[import-untyped]
from playwright.sync_api import Browser, Page, Playwright, expect, sync_playwright

from tests.access.conftest import Device, device, new_link  # noqa: F401
from tests.access.people import Member, ok, signed_in
from tests.browser import OPTIONS, installed
from tests.conftest import System
from tests.process import ORGANISATION

POLICY_VIOLATION = re.compile(".*Content Security Policy.*")
WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"]


@pytest.fixture(scope="package")
def playwright() -> Iterator[Playwright]:
    if installed() is None:
        pytest.skip("needs Chromium or Chrome")
    expect.set_options(timeout=120_000)
    with sync_playwright() as running:
        yield running


@pytest.fixture(scope="package")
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
