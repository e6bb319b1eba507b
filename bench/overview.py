"""Measures how soon the overview is complete in a large party, after an election year.

A party with three members takes turns with it, which shows how much of the time is due to the size.
"""

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median

from playwright.sync_api import Browser, BrowserContext

from bench.history import MEMBERS, start_party
from bench.results import Results, Row, interleave, limit_row
from bench.screens import CHAIRS, CONTENT_OBSERVER, sign_in, site_of, time_shown
from bench.system import System
from tests.support import browser

ROUNDS = 5
FETCHES = """performance.getEntriesByType("resource")
  .filter((each) => each.initiatorType === "fetch")
  .filter((each, _, all) => all.find((first) => first.name === each.name) === each)
  .map((each) => each.toJSON())"""
"""A script that lists the page's requests for data, without the repeats that keep it live."""

MENU_COUNTS = re.compile(r"/(counts|summary|consultations)\?")
"""The requests for the numbers in the menu, which are sent after any screen has loaded."""


def measure(home: Path) -> Results:
    with browser.launched() as chromium, ExitStack() as stack:
        visits: dict[str, Callable[[], float]] = {}
        for size, years in {"large": 1, "small": 0}.items():
            (home / size).mkdir()
            system = stack.enter_context(start_party(home / size, years))
            for chair, unit in CHAIRS.items():
                context = open_as_chair(chromium, system, unit)
                visits[f"{size}, {chair}"] = partial(time_overview, context)
                visits[f"{size}, {chair}, first"] = partial(time_overview, context, is_first=True)
        return {"members": MEMBERS, "milliseconds": interleave(visits, ROUNDS)}


def open_as_chair(chromium: Browser, system: System, unit: str) -> BrowserContext:
    """Return a browser profile in which the unit's chair has signed in and seen the overview."""
    access = system.services["access"]
    context = chromium.new_context(base_url=site_of(access), locale="sv-SE")
    context.add_init_script(CONTENT_OBSERVER)
    with context.new_page() as page:
        sign_in(page, access, unit)
    time_overview(context)
    return context


def time_overview(context: BrowserContext, *, is_first: bool = False) -> float:
    """Return the milliseconds until the overview is drawn and all its data has arrived.

    Both are needed, because some parts, such as the curves, show no sign that they are loading.
    """
    with context.new_page() as page:
        if is_first:
            context.new_cdp_session(page).send("Network.clearBrowserCache")
        with page.expect_response("**/mail/week?*") as week:
            shown = time_shown(page, "/")
        page.wait_for_load_state("networkidle")
        fetches = [each for each in page.evaluate(FETCHES) if not MENU_COUNTS.search(each["name"])]
        failed = [each["name"] for each in fetches if each["responseStatus"] >= 400]
        if missing := failed or week.value.json()["missing"]:
            raise AssertionError(f"The overview lacks the data of {missing}.")
    slowest = max(fetches, key=lambda each: each["duration"])
    print(f"    slowest request: {slowest['duration']:.0f} ms, {slowest['name']}", file=sys.stderr)
    return float(max(shown, *(each["responseEnd"] for each in fetches)))


def rows(results: Results) -> Iterator[Row]:
    times = results["milliseconds"]
    for chair in CHAIRS:
        label = f"the overview of the {chair}'s chair, with {results['members']:,} members in all"
        for name, visit in ((label, chair), ("… first visit", f"{chair}, first")):
            row = limit_row(name, median(times[f"large, {visit}"]), 1000, "ms")
            small = median(times[f"small, {visit}"])
            yield row._replace(result=f"{row.result} (three members: {small:,.0f})")
