"""The cost of an event after 16 million others, and after 160,000, on two systems in turns.

SQL gives each system its history. Then batches are posted, and the time runs until the board shows
them: from the request over outbox, feed, broker and handled marks to the counters of three levels.
"""

import statistics
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from uuid import uuid4

from bench import board, figures, real
from bench.table import Row
from services.campaign.conversations.events import ARENAS
from tests import bulk_data
from tests.process import Running
from tests.servers import PostgresServer

HISTORY_SIZES = {"few": 160_000, "many": 16_000_000}
COSTS = ("time", "processor_time", "log")
"""Microseconds, processor microseconds of all processes, bytes of PostgreSQL's write-ahead log."""

ROUNDS = 10
BATCHES = 10
BATCH_SIZE = 500
POLL_SECONDS = 0.02
TIMEOUT_SECONDS = 120.0


@dataclass
class GrownSystem:
    """Two services with their history; `total` is what the board shows of this year."""

    campaign: Running
    metrics: Running
    databases: PostgresServer
    processes: list[int]
    token: str
    total: int

    def cost_per_event(self) -> dict[str, float]:
        """The `COSTS` of one event."""
        batches = [self._new_batch() for _ in range(BATCHES)]
        before = self._spent()
        for items in batches:
            self._post(items)
        self._wait_for_board()
        after = self._spent()
        return {cost: (after[cost] - before[cost]) / (BATCHES * BATCH_SIZE) for cost in COSTS}

    def _spent(self) -> dict[str, float]:
        log_position = "SELECT pg_current_wal_insert_lsn() - '0/0'"
        return {
            "time": time.perf_counter() * 1e6,
            "processor_time": figures.processor(self.processes) * 1e6,
            "log": float(self.databases.execute(log_position)),
        }

    def _new_batch(self) -> list[dict[str, Any]]:
        """Reports of today. Random ids spread them over the whole index."""
        units = list(board.branches())
        today = datetime.now(UTC).date().isoformat()
        return [
            {
                "id": str(uuid4()),
                "unit": units[number * 7 % len(units)],
                "arena": ARENAS[number % len(ARENAS)],
                "held_on": today,
                "count": 1 + number % 5,
                "topics": ["skola", "jobb"],
                "logged_by": f"volunteer-{number}",
            }
            for number in range(BATCH_SIZE)
        ]

    def _post(self, items: list[dict[str, Any]]) -> None:
        path, body = "/conversations/batch", {"items": items}
        results = self.campaign.call("POST", "campaign", path, body, self.token).json()
        if results["created"] != len(items):
            raise AssertionError(f"only {results['created']} of {len(items)} were created")
        self.total += sum(item["count"] for item in items)

    def _wait_for_board(self) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while (value := board.conversations(self.metrics, "SE", self.token)) != self.total:
            if value > self.total or time.monotonic() > deadline:
                raise AssertionError(f"the board shows {value} instead of {self.total}")
            time.sleep(POLL_SECONDS)


def measure(home: Path) -> dict[str, Any]:
    """The costs after both histories, and the medians of their ratios."""
    with ExitStack() as stack:
        systems = {}
        for name, count in HISTORY_SIZES.items():
            start = time.perf_counter()
            systems[name] = stack.enter_context(grown_system(count, home / name))
            print(f"  {count:,} events: {time.perf_counter() - start:.0f} s", file=sys.stderr)
        sides = {name: system.cost_per_event for name, system in systems.items()}
        figures.in_turns(sides, 1)  # Warms up.
        return summarise(figures.in_turns(sides, ROUNDS))


def summarise(runs: dict[str, list[dict[str, float]]]) -> dict[str, Any]:
    results: dict[str, Any] = {"behind": HISTORY_SIZES, "events_a_turn": BATCHES * BATCH_SIZE}
    for cost in COSTS:
        ratios = [
            many[cost] / few[cost] for few, many in zip(runs["few"], runs["many"], strict=True)
        ]
        medians = {name: round(statistics.median(run[cost] for run in runs[name])) for name in runs}
        results[cost] = {
            "ratio": round(statistics.median(ratios), 3),
            "ratios": [round(ratio, 3) for ratio in ratios],
            **medians,
        }
        print(f"  {cost}: {results[cost]}", file=sys.stderr)
    return results


@contextmanager
def grown_system(count: int, home: Path) -> Iterator[GrownSystem]:
    """A system with a history of `count` conversations."""
    home.mkdir()
    with real.real(home, real.POSTGRES_SETTINGS) as system:
        for name in real.HOSTED:
            system.services.running[name].stop()
        fill(system, bulk_data.Years(count, board.branches(), datetime.now(UTC).date()))
        campaign, metrics = (system.start_again(name, home) for name in ("campaign", "metrics"))
        processes = [
            campaign.process.pid,
            metrics.process.pid,
            system.databases.pid,
            system.broker.nodes[0].pid,
        ]
        token = campaign.token(seconds=7200)
        total = board.conversations(metrics, "SE", token)
        yield GrownSystem(campaign, metrics, system.databases, processes, token, total)


def fill(system: real.Real, years: bulk_data.Years) -> None:
    """Fill the databases with a minimal log, which would otherwise be as large as the data."""
    server = system.databases
    server.execute("ALTER SYSTEM SET wal_level = minimal", "ALTER SYSTEM SET max_wal_senders = 0")
    server.restart()
    bulk_data.fill_campaign(server, "campaign", years)
    epoch = server.execute("SELECT epoch FROM feed_head", database="campaign")
    bulk_data.fill_metrics(server, "metrics", years, epoch)
    server.execute("ALTER SYSTEM RESET ALL")
    server.restart()


def rows(results: dict[str, Any]) -> Iterator[Row]:
    few, many = results["behind"]["few"], results["behind"]["many"]
    for cost in ("time", "processor_time"):
        result = results[cost]
        yield Row(
            f"An event's {cost.replace('_', ' ')}, {many:,} events behind it",
            f"{result['ratio']:.2f} × behind {few:,} ({result['many']} and {result['few']} µs)",
            "at most 1.2 ×",
            result["ratio"] <= 1.2,
        )
