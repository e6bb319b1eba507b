"""Compares a large party after ten years with the same party after one year.

Both installations run at once and take turns, so that a slow minute affects them equally.
"""

import json
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple

from playwright.sync_api import Browser

from bench.history import MEMBERS, start_party
from bench.load import new_conversation
from bench.overview import open_as_chair, time_overview
from bench.register import time_request
from bench.results import Results, Row, interleave, median_ratio
from bench.screens import CHAIRS
from bench.system import System
from services.metrics.goals.board_cache import SLOW_CHANGING
from tests.support import browser, process

YEARS = {"one": 1, "ten": 10}
BATCHES = 5
BATCH_SIZE = 500
COMMAND_TIMEOUT_SECONDS = 7200


class Figure(NamedTuple):
    """How to measure something, and by what factor it may grow in ten years."""

    measure: Callable[[], float]
    unit: str = "ms"
    rounds: int = 7
    max_ratio: float | None = 2


def measure(home: Path) -> Results:
    with ExitStack() as stack:
        chromium = stack.enter_context(browser.launched())
        figures: dict[str, dict[str, Figure]] = {}
        for age, years in YEARS.items():
            (home / age).mkdir()
            system = stack.enter_context(start_party(home / age, years))
            figures[age] = list_figures(system, chromium)
        results = {}
        for label, figure in figures["one"].items():
            print(f" {label}, in {figure.unit}", file=sys.stderr)
            values = interleave({age: figures[age][label].measure for age in YEARS}, figure.rounds)
            results[label] = {"unit": figure.unit, "max_ratio": figure.max_ratio, **values}
    return {"members": MEMBERS, "figures": results}


def list_figures(system: System, chromium: Browser) -> dict[str, Figure]:
    def once(measure: Callable[[System], float], unit: str = "s") -> Figure:
        return Figure(partial(measure, system), unit, rounds=1, max_ratio=None)

    figures = {"disk space": once(megabytes_used, "MB")}
    for chair, unit in CHAIRS.items():
        reader = open_as_chair(chromium, system, unit)
        figures[f"the {chair}'s overview"] = Figure(partial(time_overview, reader))
        figures[f"the {chair}'s goal board"] = Figure(partial(time_goal_board, system, unit))
    return figures | {
        "a search for a common name": Figure(partial(time_search, system, "an")),
        "a search for a whole name": Figure(partial(time_search, system, "Omar Ekblad")),
        "time per new report": Figure(partial(microseconds_per_report, system), "µs", 11, 1.2),
        "all periodic jobs, once each": once(time_jobs),
        "a backup": once(time_backup),
        # This comes last, since it drops the counts of activities, which have no events here.
        "a rebuild of the counters": once(time_rebuild),
    }


def megabytes_used(system: System) -> float:
    query = "SELECT sum(pg_database_size(oid)) / 1e6 FROM pg_database WHERE NOT datistemplate"
    return float(system.databases.execute(query))


def time_goal_board(system: System, unit: str) -> float:
    time.sleep(SLOW_CHANGING.max_age_seconds)  # Let the cached goal board expire.
    return time_request(system.services["metrics"], "metrics", f"/goals?unit={unit}")


def time_search(system: System, name: str) -> float:
    membership = system.services["membership"]
    return time_request(membership, "membership", "/member-list/search", {"name": name})


def microseconds_per_report(system: System) -> float:
    """Post conversation reports, and time them until the goal board shows them all."""
    batches = [[new_conversation(n) for n in range(BATCH_SIZE)] for _ in range(BATCHES)]
    expected = system.goal("conversations") + BATCHES * BATCH_SIZE
    start = time.perf_counter()
    for batch in batches:
        system.post_batch("campaign", "/conversations/batch", batch)
    system.wait_for_goal("conversations", "SE", expected, interval_seconds=0.02)
    seconds = time.perf_counter() - start
    system.wait_for_consumers()  # Otherwise their work would slow down the other installation.
    return seconds * 1e6 / (BATCHES * BATCH_SIZE)


def time_jobs(system: System) -> float:
    path = system.home / "jobs.json"
    command = [sys.executable, "-m", "bench.jobs", str(path)]
    subprocess.run(command, cwd=process.PROJECT, env=system.env, stdout=sys.stderr, check=True)
    times: dict[str, int] = json.loads(path.read_text(encoding="utf-8"))
    print(f"    milliseconds: {times}", file=sys.stderr)
    return sum(times.values()) / 1000


def time_backup(system: System) -> float:
    return time_command(system, "backup", str(system.home / "backup"))


def time_rebuild(system: System) -> float:
    """Time a rebuild. Fails unless the events give the totals that were written with SQL."""
    goals = ("conversations", "members_total", "members_recruited", "members_left")
    before = list(map(system.goal, goals))
    seconds = time_command(system, "rebuild")
    if (after := list(map(system.goal, goals))) != before:
        raise AssertionError(f"The rebuild changed {goals} from {before} to {after}.")
    return seconds


def time_command(system: System, *arguments: str) -> float:
    start = time.perf_counter()
    process.samtal(arguments, system.home, system.env, seconds=COMMAND_TIMEOUT_SECONDS)
    return time.perf_counter() - start


def rows(results: Results) -> Iterator[Row]:
    prefix = f"ten years with {results['members']:,} members, compared with one year:"
    for label, figure in results["figures"].items():
        ten, one, limit = figure["ten"], figure["one"], figure["max_ratio"]
        ratio = median_ratio(ten, one)
        result = f"{ratio:.2f} × ({median(ten):,.0f} and {median(one):,.0f} {figure['unit']})"
        row = Row(f"{prefix} {label}", result)
        yield row._replace(target=f"at most {limit} ×", met=ratio <= limit) if limit else row
        prefix = "…"
