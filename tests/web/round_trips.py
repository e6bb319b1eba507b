"""Checks that a tap in the menu needs only the page and two rounds of API calls."""

from contextlib import suppress

from playwright.sync_api import Page
from playwright.sync_api import TimeoutError as WaitTimeout

from tests.web.conftest import wait_until_loaded

GATE = """
// A hidden page does not poll.
Object.defineProperty(document, "hidden", { value: true });
const realFetch = fetch;
const gate = { requested: [], held: [], isClosed: sessionStorage.getItem("gate") === "closed" };
window.gate = gate;
window.fetch = async (url, options) => {
  if (String(url).includes("/web/")) return realFetch(url, options);
  gate.requested.push(url);
  const turn = gate.isClosed && new Promise((release) => gate.held.push(release));
  const response = await realFetch(url, options);
  // The network is not idle until the body has been read.
  await response.clone().blob();
  await turn;
  return response;
};
"""
"""A script that notes each API call and, while the gate is closed, holds back its response."""

HAS_REQUESTED = "urls => urls.every((url) => gate.requested.includes(url))"


def list_slow_taps(page: Page) -> dict[str, set[str]]:
    """Return the API calls that need a fourth round trip, by the URL of the menu's entry."""
    page.add_init_script(GATE)
    page.goto("/")
    wait_until_loaded(page)
    links = page.locator(".side .menu a")
    urls = links.evaluate_all("links => links.map((link) => link.getAttribute('href'))")
    assert urls
    late_calls = {url: _list_late_calls(page, url) for url in urls}
    return {url: calls for url, calls in late_calls.items() if calls}


def _list_late_calls(page: Page, url: str) -> set[str]:
    """Tap once to learn the screen's calls, and once more with only the first round answered."""
    page.evaluate("sessionStorage.removeItem('gate')")
    _tap(page, url)
    wait_until_loaded(page)
    needed = page.evaluate("gate.requested")

    page.evaluate("sessionStorage.setItem('gate', 'closed')")
    _tap(page, url)
    page.wait_for_function("() => gate.held.length")
    page.evaluate("gate.held.splice(0).forEach((release) => release())")
    with suppress(WaitTimeout):
        page.wait_for_function(HAS_REQUESTED, arg=needed, timeout=10_000)
    requested = page.evaluate("gate.requested")
    page.evaluate("gate.isClosed = false; gate.held.forEach((release) => release())")
    return set(needed) - set(requested)


def _tap(page: Page, url: str) -> None:
    with page.expect_navigation(wait_until="networkidle"):
        page.locator(f".side .menu a[href='{url}']").click()
