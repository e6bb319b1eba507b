"""Measures how soon the overview is complete in a large party, after an election year."""

import re
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple

from playwright.sync_api import Browser

from bench.history import MEMBERS, start_party
from bench.results import Results, Row, interleave, size
from bench.screens import CHAIRS, CONTENT_OBSERVER, sign_in, site_of
from bench.system import System
from bench.unrecorded_tab import Profile
from tests.support import browser

ROUNDS = size(3, smoke=1)
FETCHES = """performance.getEntriesByType("resource")
  .filter((request) => request.initiatorType === "fetch")
  .filter((request, _, all) => all.find((first) => first.name === request.name) === request)
  .map((request) => request.toJSON())"""
"""A script that lists the page's requests for data, without the repeats that keep it live."""

COMPLETION = """{
  const shown = new Promise((resolve) => { console.log = resolve; });
  const send = fetch;
  const requests = [];
  globalThis.fetch = (...parts) => {
    requests.push(send(...parts));
    return requests.at(-1);
  };
  globalThis.completion = shown.then(async (line) => {
    while (requests.length) {
      await Promise.all(requests.splice(0));
      await new Promise((resume) => setTimeout(resume, 500));
    }
    return line;
  });
}"""
"""A script whose `completion` gives CONTENT_OBSERVER's line, once the requests have stopped."""

HAS_WHOLE_WEEK = 'document.querySelector(".week:not(:has(.ds-alert))") !== null'

MENU_COUNTS = re.compile(r"/(counts|summary|consultations|hosting)\?")
"""The requests for the numbers in the menu, which are sent after any screen has loaded."""


def measure(home: Path) -> Results:
    with start_party(home, years=1) as system, browser.headless_browser() as chromium:
        visits: dict[str, Callable[[], float]] = {}
        for chair, unit in CHAIRS.items():
            reader = open_as_chair(chromium, system, unit)
            visits[chair] = partial(time_overview, reader)
            visits[f"{chair}, first"] = partial(time_overview, reader, is_first=True)
        return {"members": MEMBERS, "milliseconds": interleave(visits, ROUNDS)}


class Chair(NamedTuple):
    profile: Profile
    site: str


def open_as_chair(chromium: Browser, system: System, unit: str) -> Chair:
    """Return a browser profile in which the unit's chair has signed in and seen the overview."""
    access = system.services["access"]
    with chromium.new_context(base_url=site_of(access)) as context:
        sign_in(context.new_page(), access, unit)
        chair = Chair(Profile(chromium, context), site_of(access))
    time_overview(chair)
    return chair


def time_overview(chair: Chair, *, is_first: bool = False) -> float:
    """Return the milliseconds until the overview is drawn and all its data has arrived.

    Both are needed, because some parts, such as the checklist, show no sign that they are loading.
    """
    profile = chair.profile
    with profile.new_tab():
        profile.add_script(COMPLETION + CONTENT_OBSERVER)
        if is_first:
            profile.send("Network.clearBrowserCache")
        profile.send("Page.navigate", url=chair.site)
        _, outcome, shown = profile.evaluate("completion").split()
        fetches = [e for e in profile.evaluate(FETCHES) if not MENU_COUNTS.search(e["name"])]
        failed = [fetch["name"] for fetch in fetches if fetch["responseStatus"] >= 400]
        if outcome != "shown" or failed or not profile.evaluate(HAS_WHOLE_WEEK):
            text = profile.evaluate("document.body.innerText")
            raise AssertionError(f"The overview is incomplete. Failed requests: {failed}\n{text}")
    slowest = max(fetches, key=lambda fetch: fetch["duration"])
    print(f"    slowest request: {slowest['duration']:.0f} ms, {slowest['name']}", file=sys.stderr)
    return float(max(float(shown), *(fetch["responseEnd"] for fetch in fetches)))


def rows(results: Results) -> Iterator[Row]:
    times = results["milliseconds"]
    first = max(median(times[f"{chair}, first"]) for chair in CHAIRS)
    later = max(median(times[chair]) for chair in CHAIRS)
    label = f"the overview with {results['members']:,} members: first and later visit"
    yield Row(label, f"{first:,.0f} and {later:,.0f} ms")
