"""Reads the goal board after ten years, on PostgreSQL.

SQL gives metrics the counters of everything that was reported, and of all joins and leaves. The
other services run at the same time.
"""

import sys
import time
from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from bench import board, figures, real, table
from bench.table import Row
from infra.config import SERVICES
from tests import bulk_data
from tests.process import Running

CONVERSATIONS = 16_000_000
MEMBERSHIPS = 500_000
READS = 500
WARM_UP_READS = 20

YEAR = datetime.now(UTC).year
PATHS = {
    "board": "/goals?unit=SE",
    "districts": "/goals/conversations/breakdown?unit=SE",
    "branches": "/goals/conversations/breakdown?unit=SE&level=branch",
    "series": f"/goals/conversations/series?unit=SE&from={YEAR}-01-01&to={YEAR}-12-31",
}
MAX_P99_MS = {"board": 20, "districts": 30, "branches": 100, "series": 50}


def measure(home: Path) -> dict[str, Any]:
    with real.real(home, real.POSTGRES_SETTINGS, SERVICES) as system:
        system.services.running["metrics"].stop()
        fill(system)
        metrics = system.start_again("metrics", home)
        token = metrics.token(seconds=7200)
        if not board.conversations(metrics, "SE", token):
            raise AssertionError("the board shows nothing")
        processes = [metrics.process.pid, system.databases.pid]
        return {
            "conversations": CONVERSATIONS,
            "memberships": MEMBERSHIPS,
            "read_ms": {name: read(metrics, PATHS[name], token, processes) for name in PATHS},
        }


def fill(system: real.Real) -> None:
    server, start = system.databases, time.perf_counter()
    years = bulk_data.Years(CONVERSATIONS, board.branches(), datetime.now(UTC).date())
    epoch = server.execute("SELECT epoch FROM feed_head", database="campaign")
    bulk_data.fill_metrics(server, "metrics", years, epoch)
    bulk_data.fill_members(server, "metrics", years, MEMBERSHIPS)
    print(f"  filled in {time.perf_counter() - start:.0f} s", file=sys.stderr)


def read(metrics: Running, path: str, token: str, processes: Sequence[int]) -> dict[str, float]:
    """The spread of the milliseconds of a read, and its processor milliseconds."""
    before, count = figures.processor(processes), WARM_UP_READS + READS
    times = [figures.read_ms(metrics, "metrics", path, token) for _ in range(count)]
    processor_ms = (figures.processor(processes) - before) * 1000 / count
    return {**figures.spread(times[WARM_UP_READS:]), "processor": round(processor_ms, 1)}


def rows(results: dict[str, Any]) -> Iterator[Row]:
    conversations, memberships = results["conversations"], results["memberships"]
    labels = {
        "board": f"GET /goals with {conversations:,} conversations, {memberships:,} joins and "
        "leaves behind it",
        "districts": "… a goal of the party's 26 districts",
        "branches": "… of all 290 branches",
        "series": "… a year by day",
    }
    for name, label in labels.items():
        yield table.latency(label, results["read_ms"][name], MAX_P99_MS[name])
