"""Measures how soon every screen shows its content, in a party of full size and in the demo.

If BENCH_DEMOS names a folder, the played demos are kept there and used again.
"""

import os
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from playwright.sync_api import Browser, Page

from bench.results import Results, Row, limit_row
from infra.config import SERVICES
from infra.secrets import stored_data_keys
from samtal.demo.state import DEFAULT_SCALE
from tests.access.authenticator import Authenticator
from tests.support import browser, process
from tests.support.process import Running

SCALES = {"full": 1, "default": DEFAULT_SCALE}
LARGEST_BRANCH = "0180"
CHAIRS = {"party": "SE", "district": "blekinge", "largest branch": LARGEST_BRANCH}
VARIANTS = (
    *("/goals?goal=members_total", "/activities?list=held", "/units?list=agreements"),
    *("/calls?list=offers", "/calls?list=fees", "/calls?list=done"),
)
BY_LINK = ("/svara", "/avregistrera", "/link", "/link/{unit}", "/signature/{id}")
"""Screens that need a token from a message."""

LISTS = {
    "/doors/areas/{id}": "/doors",
    "/doors/campaigns/{id}": "/doors/results",
    "/me/activities/{id}": "/me",
    "/prospects/{id}": "/calls",
    "/activities/{id}": "/activities?list=held",
}
"""The screens that link to a thing's screen, where that is not the address above it."""

CONTENT_OBSERVER = """new MutationObserver((_, observer) => {
  if (!document.querySelector("h1") || document.querySelector(".loading")) return;
  observer.disconnect();
  const failure = document.querySelector(".failure, main .buttons a[href='/']");
  const outcome = failure ? "failed" : "shown";
  requestAnimationFrame(() => console.log(`content ${outcome} ${performance.now()}`));
}).observe(document, { childList: true, subtree: true })"""
"""A script that logs the time when the screen has its heading, and no part of it is loading.

A button to the start page is the way out of a screen that refuses to open.
"""


def measure(home: Path) -> Results:
    """Return the milliseconds of a first and a later visit, by size, chair and screen."""
    demos = Path(os.environ.get("BENCH_DEMOS") or home / "demos")
    results: Results = {}
    for size, scale in SCALES.items():
        if not (demos / size).exists():
            play_demo(home / "played", scale)
            shutil.move(home / "played", demos / size)
        shutil.copytree(demos / size, home / size)
        keys = ",".join(stored_data_keys(home / size)) or process.DATA_KEY
        running = process.start(SERVICES, home / size, {"SAMTAL_DATA_KEY": keys})
        try:
            with browser.launched() as chromium:
                results[size] = {
                    chair: visit_screens(chromium, running, unit) for chair, unit in CHAIRS.items()
                }
        finally:
            running.close()
    return results


def play_demo(home: Path, scale: float) -> None:
    running = process.start(SERVICES, home)
    try:
        process.samtal(["demo", "--scale", str(scale), "--exit"], home, running.env, seconds=7200)
        running.stop()
    finally:
        running.close()


def list_screens(page: Page, unit: str) -> dict[str, str]:
    """Return an address for each entry in the table of routes that the unit's chair can open."""
    time_shown(page, "/")
    routes = page.evaluate("import('/web/routes.js').then((module) => module.ROUTES)")
    paths = [route["path"] for route in routes if unit == "SE" or not route.get("isPartyWide")]
    screens: dict[str, str] = {}
    for path in (*paths, *VARIANTS):
        prefix, has_id, suffix = path.partition("{id}")
        if path in BY_LINK:
            continue
        if has_id:
            time_shown(page, LISTS.get(path, prefix.rstrip("/")))
            links = page.eval_on_selector_all("main a", "links => links.map((a) => a.pathname)")
            for link in filter(re.compile(prefix + r"[0-9a-f-]{36}").fullmatch, links):
                screens.setdefault(path, link + suffix)
        else:
            screens[path] = path.format(code=unit)
    return screens


def visit_screens(chromium: Browser, running: Running, unit: str) -> dict[str, list[int]]:
    """Open each screen twice. The first visit starts with an empty browser cache."""
    context = chromium.new_context(base_url=site_of(running), locale="sv-SE")
    context.add_init_script(CONTENT_OBSERVER)
    with context.new_page() as page:
        sign_in(page, running, unit)
        screens = list_screens(page, unit)
    times = {}
    for name, address in screens.items():
        # In one tab, the same screen's first visit takes twice as long after 30 quick visits.
        with context.new_page() as page:
            context.new_cdp_session(page).send("Network.clearBrowserCache")
            times[name] = [time_shown(page, address) for _ in range(2)]
        print(f"  {unit} {name}: {times[name]}", file=sys.stderr)
    context.close()
    return times


def site_of(running: Running) -> str:
    return str(running.call("GET", "access", "/sign-in").json()["address"])


def sign_in(page: Page, running: Running, unit: str) -> None:
    """Sign in as the demo's chair of the unit, with a new passkey."""
    holders = running.call("GET", "access", f"/holders?unit={unit}&own=true&role=chair").json()
    chair = holders["items"][0]
    setup = running.call("POST", "access", "/invitations/setup", {"member_id": chair["member_id"]})
    token = setup.json()["token"]
    options = page.request.post("/access/invitations/preview", data={"token": token}).json()[
        "options"
    ]
    credential = Authenticator(site_of(running)).create(options)
    body = {"token": token, "credential": credential, "is_own_device": True}
    response = page.request.post("/access/invitations/accept", data=body)
    if not response.ok:
        raise AssertionError(response.text())


def time_shown(page: Page, address: str) -> int:
    """Milliseconds from the start of the navigation until the whole content is drawn."""
    with page.expect_console_message(lambda line: line.text.startswith("content ")) as message:
        page.goto(address, wait_until="commit")
    _, outcome, milliseconds = message.value.text.split()
    if outcome != "shown":
        raise AssertionError(f"{address}: {page.inner_text('main')}")
    return round(float(milliseconds))


def rows(results: Results) -> Iterator[Row]:
    for chair in CHAIRS:
        for number, visit in enumerate(("first visit", "later visit")):
            full, default = (
                {name: times[number] for name, times in results[size][chair].items()}
                for size in SCALES
            )
            slowest = max(full, key=full.__getitem__)
            screen = "…" if number else f"the slowest screen for the {chair}'s chair:"
            row = limit_row(f"{screen} {visit} (`{slowest}`)", full[slowest], 1000, "ms")
            beside = f"median {median(full.values()):,.0f}; small demo {max(default.values()):,}"
            yield row._replace(result=f"{row.result} ({beside})")
