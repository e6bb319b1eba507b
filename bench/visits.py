"""Counts what the overview and a member's home load, and times the home on a slow network.

Run it with `python -m bench.visits`. The home comes through the gateway, over HTTP/2. The network
is slowed SLOWDOWN times more and the time is divided again, so that the machine matters little.
"""

import sys
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Page, sync_playwright

from bench.screens import CONTENT_OBSERVER
from infra.config import SERVICES
from tests.access.client import Member, signed_in
from tests.conftest import System
from tests.servers.pebble import self_signed
from tests.support import browser, process
from tests.support.gateway import gateway

LATENCY_MS = 150
BYTES_PER_SECOND = 1_600_000 / 8
SLOWDOWN = 12
REQUESTS = 'performance.getEntriesByType("resource").map((request) => request.toJSON())'
WITHOUT_POLLING = 'Object.defineProperty(document, "hidden", { value: true });'


def main(home: Path) -> None:
    """Print the figures, and list the transfers on standard error."""
    self_signed(home / "site.pem", "DNS:localhost")
    with (
        closing(process.start(SERVICES, home)) as running,
        gateway(home, tls="on", services=running.ports) as (url, _),
        sync_playwright() as playwright,
    ):
        options = [*browser.OPTIONS, "--ignore-certificate-errors"]
        chromium = playwright.chromium.launch(executable_path=browser.browser_path(), args=options)
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        site = url.replace("http://127.0.0.1", "https://localhost")
        # Chromium keeps fetched files out of its cache if it distrusts the certificate.
        direct = system.url("access")
        for name, unit in {"party": "SE", "branch": "1280"}.items():
            with open_page(chromium, direct, signed_in(system, "chair", unit)) as page:
                visit(page, "/")
                report(f"overview of a new {name}, later visit", visit(page, "/")[1])
        with open_page(chromium, site, signed_in(system, "member")) as page:
            visit(page, "/me")  # Fills the gateway's cache.
            empty_cache_and_slow_down(page)
            milliseconds, requests = visit(page, "/me")
            report(f"home, first visit, shown after {milliseconds / SLOWDOWN:.0f} ms", requests)


@contextmanager
def open_page(chromium: Browser, site: str, member: Member) -> Iterator[Page]:
    with chromium.new_context(base_url=site, locale="sv-SE") as context:
        for cookie in member.http.cookies:
            context.add_cookies([{"name": cookie.name, "value": cookie.value or "", "url": site}])
        context.add_init_script(WITHOUT_POLLING + CONTENT_OBSERVER)
        context.set_default_timeout(120_000)
        yield context.new_page()


def empty_cache_and_slow_down(page: Page) -> None:
    page.goto("about:blank")
    devtools = page.context.new_cdp_session(page)
    devtools.send("Network.enable")
    devtools.send("Network.clearBrowserCache")
    conditions: dict[str, float] = {"offline": False, "latency": LATENCY_MS * SLOWDOWN}
    rates = dict.fromkeys(("downloadThroughput", "uploadThroughput"), BYTES_PER_SECOND / SLOWDOWN)
    devtools.send("Network.emulateNetworkConditions", conditions | rates)


def visit(page: Page, path: str) -> tuple[float, list[dict[str, Any]]]:
    """Return the milliseconds until no part of the page is loading, and all its requests."""
    with page.expect_console_message(lambda line: line.text.startswith("content shown")) as shown:
        page.goto(path, wait_until="commit")
    milliseconds = float(shown.value.text.split()[-1])
    requests: list[dict[str, Any]] = []
    while requests != (latest := page.evaluate(REQUESTS)):
        requests = latest
        page.wait_for_timeout(2 * LATENCY_MS * SLOWDOWN)
    return milliseconds, requests


def report(label: str, requests: list[dict[str, Any]]) -> None:
    calls = [request["name"] for request in requests if request["name"].split("/")[3] in SERVICES]
    size = sum(request["transferSize"] for request in requests) / 1000
    for request in requests:
        if request["transferSize"]:
            print(request["transferSize"], request["name"], file=sys.stderr)
    repeated = len(calls) - len(set(calls))
    print(f"{label}: {len(calls)} API calls, {repeated} repeated, {size:.0f} kB with the files")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
        main(Path(folder))
