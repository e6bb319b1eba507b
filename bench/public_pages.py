"""Measures a first visit to the public pages on a slow network, and a cached petition's rate."""

import asyncio
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from statistics import median

from playwright.sync_api import Browser

from bench.load import CONTENT_LENGTH
from bench.results import Results, Row, limit_row, size
from infra.config import SERVICES
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from tests.support import browser, process
from tests.support.process import ServiceProcess

BRANCH = "1280"
BYTES_PER_SECOND = 1_600_000 / 8
SLOW_NETWORK = {
    "offline": False,
    "latency": 150,
    "downloadThroughput": BYTES_PER_SECOND,
    "uploadThroughput": BYTES_PER_SECOND / 2,
}
VISITS = size(3, smoke=1)
LOAD_SECONDS = size(3, smoke=1)
CONNECTIONS = 16

FORM_OBSERVER = """new MutationObserver(() => { window.formAt ??= performance.now(); })
  .observe(document, { subtree: true, attributeFilter: ["data-started"] })"""
"""A script that notes the time when the page's script has started, and enabled its buttons."""

READ_TIMES = """() => {
  const [paint] = performance.getEntriesByName("first-contentful-paint");
  return paint && window.formAt && [paint.startTime, window.formAt];
}"""


def measure(home: Path) -> Results:
    running = process.start(SERVICES, home)
    try:
        paths = create_pages(running)
        with browser.headless_browser() as chromium:
            visits = {
                name: [visit(chromium, running.url("access") + path) for _ in range(VISITS)]
                for name, path in paths.items()
            }
        port = int(running.url("access").rpartition(":")[2])
        rate = asyncio.run(measure_rate(port, paths["petition"]))
    finally:
        running.close()
    medians = {
        name: [*map(median, zip(*page_visits, strict=True))] for name, page_visits in visits.items()
    }
    return {"visits": medians, "per_second": round(rate)}


def create_pages(running: ServiceProcess) -> dict[str, str]:
    """Give a branch a petition and six weekly activities, and return the pages' paths."""
    words = {"title": "Keep the evening bus", "text": "We need it. " * 80, "recipient": "Council"}
    body = {"unit": BRANCH, "last_day": str(clock.today() + timedelta(days=30)), **words}
    petition = running.call("POST", "membership", "/petitions", body).json()["id"]
    for days in range(1, 7):
        start = clock.now() + timedelta(days=days)
        times = {
            "starts_at": start.isoformat(),
            "ends_at": (start + timedelta(hours=1)).isoformat(),
        }
        series = {"unit": BRANCH, "kind": "theme_meeting", "mode": "physical", "title": "Buses"}
        weekly = {**series, **times, "every": "week", "count": 5}
        activity = running.call("POST", "campaign", "/activities/series", weekly).json()["id"]
    return {
        "branch": f"{ADDRESSES['meet']}/{BRANCH}",
        "meeting": f"{ADDRESSES['meet']}/{BRANCH}/{activity}",
        "petition": f"{ADDRESSES['petition']}/{petition}",
        "joining": f"{ADDRESSES['join']}/{BRANCH}",
    }


def visit(chromium: Browser, url: str) -> tuple[int, int, int]:
    """Return the milliseconds until the content and until the form works, and the requests."""
    with chromium.new_context(viewport={"width": 390, "height": 844}) as context:
        page = context.new_page()
        requests: list[str] = []
        page.on("request", lambda request: requests.append(request.url))
        page.add_init_script(FORM_OBSERVER)
        protocol = context.new_cdp_session(page)
        protocol.send("Network.enable")
        protocol.send("Network.emulateNetworkConditions", SLOW_NETWORK)
        page.goto(url, wait_until="networkidle")
        content, form = page.wait_for_function(READ_TIMES).json_value()
        # Playwright does not report the request for the tab's icon.
        return round(content), round(form), len(requests) + 1


async def measure_rate(port: int, path: str) -> float:
    """Return how many times a second the page is served. Fails unless every request succeeds."""
    request = f"GET {path} HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\n\r\n".encode()
    start = time.perf_counter()

    async def read_pages() -> int:
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        count = 0
        while time.perf_counter() < start + LOAD_SECONDS:
            writer.write(request)
            head = await reader.readuntil(b"\r\n\r\n")
            await reader.readexactly(int(CONTENT_LENGTH.findall(head)[0]))
            if not head.startswith(b"HTTP/1.1 200"):
                raise AssertionError(head)
            count += 1
        writer.close()
        return count

    counts = await asyncio.gather(*(read_pages() for _ in range(CONNECTIONS)))
    return sum(counts) / (time.perf_counter() - start)


def rows(results: Results) -> Iterator[Row]:
    content, form, requests = map(max, zip(*results["visits"].values(), strict=True))
    yield Row("a public page: content, and working form", f"{content:,.0f} and {form:,.0f} ms")
    yield limit_row("… its first visit", requests, "requests", "requests of a public page")
    yield Row("… served from the cache", f"{results['per_second']:,} a second")
