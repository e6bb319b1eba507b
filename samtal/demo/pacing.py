"""Keeps the demo at the services' pace: limits concurrent requests, and waits for subscribers."""

import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

import click
from rich.progress import Progress

from samtal.client import Client

PARALLEL_REQUESTS = 4
"""Enough to keep the services busy. They share one process, so further requests would only wait."""

PARALLEL_BATCHES = 2
"""The number of batches that a service runs at a time."""

STALLED_SECONDS = 30.0
POLL_SECONDS = 0.1
MAX_POLL_SECONDS = 3.0
EVENTS_PER_SECOND = 5000
"""More than a service handles in embedded mode."""

Item = TypeVar("Item")
Result = TypeVar("Result")


def run_all(
    bars: Progress,
    title: str,
    items: Sequence[Item],
    action: Callable[[Item], Result],
    threads: int = PARALLEL_REQUESTS,
) -> list[Result]:
    """Call `action` for each item, a few at a time, and return the results in order."""
    pool = ThreadPoolExecutor(threads)
    try:
        task = bars.add_task(title, total=len(items))
        results = []
        for result in pool.map(action, items):
            results.append(result)
            bars.advance(task)
        return results
    finally:
        # Cancel the queued requests after a signal or an error.
        pool.shutdown(cancel_futures=True)


def wait_for_events(client: Client, service: str) -> None:
    """Wait until the service has handled every published event. Fails only if it stalls."""
    last_positions, changed_at = None, time.monotonic()
    while True:
        sources = client.get(service, "/freshness")["sources"]
        if all(source["behind_events"] == 0 for source in sources):
            return
        lag = sum(source["behind_events"] or 0 for source in sources)
        positions = [source["position"] for source in sources]
        if positions != last_positions:
            last_positions, changed_at = positions, time.monotonic()
        elif time.monotonic() - changed_at > STALLED_SECONDS:
            raise click.ClickException(
                f"{service} has stopped handling events. Run samtal doctor to see why."
            )
        # Measuring a large lag takes time from the service, so ask less often then.
        time.sleep(min(MAX_POLL_SECONDS, POLL_SECONDS + lag / EVENTS_PER_SECOND))
