"""Measures the load time, tap latency and size of the volunteer page on a slow phone."""

import gzip
import re
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

from playwright.sync_api import Browser, Page

from bench.results import Results, Row, limit_row, size
from infra.config import SERVICES
from services.access.pages.files import WORKER, load_web_files, text_of
from tests.support import browser, process
from tests.support.process import ServiceProcess

BYTES_PER_SECOND = 700_000 / 8
NETWORK_LATENCY_MS = 300
PROCESSOR_SLOWDOWN = 6
VISITS = size(3, smoke=1)
TAPS = size(10, smoke=2)
DOUBLE_TAP_MS = 450
MAIN_BUTTON = ".primary"

USABLE = """new MutationObserver((_, observer) => {
  if (!document.querySelector(".primary")) return;
  observer.disconnect();
  requestAnimationFrame(() => console.log(`usable ${performance.now()}`));
}).observe(document, { childList: true, subtree: true })"""
"""A script that logs the time when the main button appears.

Waiting with Playwright instead would slow the page down by 0.1 s.
"""

TAP = """() => new Promise((resolve) => {
  const start = performance.now();
  new MutationObserver(() => resolve(performance.now() - start))
    .observe(document.querySelector("h1"), { characterData: true, childList: true, subtree: true });
  document.querySelector(".primary").click();
})"""
"""A script that taps the main button.

It returns the milliseconds until the page confirms that the report is stored.
"""


def measure(home: Path) -> Results:
    """Return the slowest load and tap times, and the page's compressed size."""
    running = process.start(SERVICES, home)
    try:
        with browser.headless_browser() as chromium:
            visit(chromium, running)  # Warm-up run.
            visits = [visit(chromium, running) for _ in range(VISITS)]
            taps = tap(chromium, running)
    finally:
        running.close()
    files = load_web_files().by_name
    names = re.findall(r'"/web/([^"]+)"', text_of(files[WORKER]))
    bodies = [body for name in names if isinstance(body := files[name].body, bytes)]
    return {
        "first_ms": round(max(first for first, _ in visits)),
        "later_ms": round(max(later for _, later in visits)),
        "tap_ms": round(max(taps)),
        "compressed_bytes": sum(len(gzip.compress(body)) for body in bodies),
    }


def visit(chromium: Browser, running: ServiceProcess) -> tuple[float, float]:
    """Return the page's load time in milliseconds, for a first visit and a repeat visit."""
    page = open_slow_page(chromium)
    first = time_usable(page, lambda: page.goto(create_link(running), wait_until="commit"))
    time_usable(page, page.locator(MAIN_BUTTON).click)
    page.evaluate("navigator.serviceWorker.ready.then(() => true)")
    address = f"{running.url('access')}/ute"
    later = time_usable(page, lambda: page.goto(address, wait_until="commit"))
    page.context.close()
    return first, later


def tap(chromium: Browser, running: ServiceProcess) -> list[float]:
    page = open_slow_page(chromium)
    page.goto(create_link(running))
    page.locator(MAIN_BUTTON).click()
    page.wait_for_url("**/ute")
    page.locator(MAIN_BUTTON).wait_for()
    times = []
    for _ in range(TAPS):
        page.wait_for_timeout(DOUBLE_TAP_MS)
        times.append(float(page.evaluate(TAP)))
    page.context.close()
    return times


def open_slow_page(chromium: Browser) -> Page:
    """Open a page with an empty cache, throttled to emulate a slow phone."""
    page = chromium.new_context(viewport={"width": 360, "height": 640}).new_page()
    page.add_init_script(USABLE)
    devtools = page.context.new_cdp_session(page)
    devtools.send("Emulation.setCPUThrottlingRate", {"rate": PROCESSOR_SLOWDOWN})
    conditions: dict[str, float] = {"offline": False, "latency": NETWORK_LATENCY_MS}
    conditions |= {"downloadThroughput": BYTES_PER_SECOND, "uploadThroughput": BYTES_PER_SECOND}
    devtools.send("Network.emulateNetworkConditions", conditions)
    return page


def create_link(running: ServiceProcess) -> str:
    until = datetime.now(UTC) + timedelta(hours=5)
    body = {"unit": "1280", "until": until.isoformat()}
    token = running.call("POST", "access", "/canvass-links", body).json()["token"]
    return f"{running.url('access')}/start#k={token}"


def time_usable(page: Page, open_next: Callable[[], object]) -> float:
    """Milliseconds from the start of the navigation until the main button is drawn."""
    with page.expect_console_message(lambda message: "usable" in message.text) as message:
        open_next()
    return float(message.value.text.split()[1])


def rows(results: Results) -> Iterator[Row]:
    label = "the volunteer's page: first visit, later visit and tap"
    yield Row(label, "{first_ms:,}, {later_ms:,} and {tap_ms:,} ms".format(**results))
    kilobytes = round(results["compressed_bytes"] / 1000, 1)
    yield limit_row("… its files, compressed", kilobytes, "kB", "kilobytes of the volunteer's page")
