"""Measures how long a reported conversation takes to reach the goal board under load."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle
from pathlib import Path

from bench.load import Load, new_conversation
from bench.results import Results, Row, limit_row, percentiles
from bench.system import BRANCHES, System, start_system

REPORTS_PER_SECOND = 200
SECONDS = 60
POLL_INTERVAL_SECONDS = 0.005


def measure(home: Path) -> Results:
    # The background load skips the probed branches, so only the probes change their totals.
    probed, loaded = cycle(BRANCHES[:20]), BRANCHES[20:]
    with (
        start_system(home, ["membership", "campaign", "metrics"]) as system,
        ThreadPoolExecutor(1) as pool,
    ):
        port, token = system.ports["campaign"], system.services["campaign"].token()
        load = Load(port, token, SECONDS, 16, max_per_second=REPORTS_PER_SECOND, units=loaded)
        rate = pool.submit(load.run)
        totals, times = dict.fromkeys(BRANCHES, 0), []
        while not rate.done():
            unit = next(probed)
            totals[unit] += 1
            times.append(probe(system, unit, totals[unit]))
        return {"per_second": round(rate.result()), "probes": len(times), **percentiles(times)}


def probe(system: System, unit: str, expected: int) -> float:
    """Report one conversation, and return the milliseconds until the goal board shows it."""
    body = new_conversation(0, [unit])
    system.services["campaign"].call("POST", "campaign", "/conversations", body).raise_for_status()
    start = time.perf_counter()
    system.wait_for_goal("conversations", unit, expected, POLL_INTERVAL_SECONDS)
    return (time.perf_counter() - start) * 1000


def rows(results: Results) -> Iterator[Row]:
    label = f"from a report to the board, at {results['per_second']} reports a second: median"
    yield Row(label, f"{results['p50']:,.0f} ms")
    yield limit_row("… 99th percentile", results["p99"], 500, "ms")
