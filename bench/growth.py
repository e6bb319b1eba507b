"""Compares the time per event in a small database and a large one.

The databases are filled with SQL, to 160,000 and 16 million events. New conversations are then
posted over HTTP. Timing runs from the first request until the goal board shows them all.
"""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from bench.load import new_conversation
from bench.results import Results, Row, interleave, median_ratio
from bench.system import DISTRICT_OF, System, start_system
from infra import clock
from tests.support import bulk_data

HISTORY_SIZES = {"small": 160_000, "large": 16_000_000}
SERVICES = ("membership", "campaign", "metrics")
ROUNDS = 10
BATCHES = 10
BATCH_SIZE = 500


def measure(home: Path) -> Results:
    with ExitStack() as stack:
        runs: dict[str, Callable[[], float]] = {}
        for name, size in HISTORY_SIZES.items():
            (home / name).mkdir()
            system = stack.enter_context(start_system(home / name, SERVICES))
            system.stop(*SERVICES)
            fill(system, size)
            system.start("campaign", "metrics")
            runs[name] = partial(microseconds_per_event, system)
        interleave(runs, 1)  # Warm-up run.
        times = interleave(runs, ROUNDS)
    return {**HISTORY_SIZES, "ratio": round(median_ratio(times["large"], times["small"]), 2)}


def fill(system: System, conversations: int) -> None:
    """Insert past conversations directly into the databases.

    PostgreSQL runs with `wal_level = minimal` during the inserts, to keep the write-ahead log
    small.
    """
    server, years = system.databases, bulk_data.Years(conversations, DISTRICT_OF, clock.today())
    server.execute("ALTER SYSTEM SET wal_level = minimal", "ALTER SYSTEM SET max_wal_senders = 0")
    server.restart()
    bulk_data.fill_campaign(server, "campaign", years)
    epoch = server.execute("SELECT epoch FROM feed_head", database="campaign")
    bulk_data.fill_metrics(server, "metrics", years, epoch)
    server.execute("ALTER SYSTEM RESET ALL")
    server.restart()


def microseconds_per_event(system: System) -> float:
    batches = [[new_conversation(n) for n in range(BATCH_SIZE)] for _ in range(BATCHES)]
    expected = system.goal("conversations") + BATCHES * BATCH_SIZE
    start = time.perf_counter()
    for batch in batches:
        system.post_batch("campaign", "/conversations/batch", batch)
    system.wait_for_goal("conversations", "SE", expected, interval_seconds=0.02)
    return (time.perf_counter() - start) * 1e6 / (BATCHES * BATCH_SIZE)


def rows(results: Results) -> Iterator[Row]:
    label = f"time per event after {results['large']:,} events, compared with {results['small']:,}"
    yield Row(label, f"{results['ratio']:.2f} ×", "at most 1.2 ×", results["ratio"] <= 1.2)
