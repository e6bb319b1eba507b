"""Measures the cost and the latency of a conversation, a new member and a completed course."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from statistics import median, quantiles
from typing import Any, NamedTuple
from uuid import uuid4

import psutil
import psycopg2

from bench.load import new_conversation
from bench.results import Results, Row, interleave, limit_row, median_ratio, size
from bench.system import BRANCHES, System, start_system, wait_until
from infra.config import SERVICES
from infra.localisation import clock
from services.training.courses.models import INTRODUCTION_ID

BATCH_SIZE = size(500, smoke=20)
ROUNDS = size(5, smoke=1)
QUIET_REQUESTS = size(15, smoke=2)
LOADED_REQUESTS = size(100, smoke=8)
QUIET_PER_SECOND = 3
CLIENTS = 8
POLL_INTERVAL_SECONDS = 0.01
REST_SECONDS = 0.25
RESTING_SHARE_OF_CORE = 0.15
TOTAL = "SELECT coalesce(sum(value), 0) FROM year_counter WHERE unit = %s AND measure LIKE %s"


class Kind(NamedTuple):
    service: str
    path: str
    batch_path: str
    measures: str


CONVERSATION = Kind("campaign", "/conversations", "/conversations/batch", "conversations.%")
JOIN = Kind("membership", "/members", "/members/batch", "members")
COMPLETION = Kind(
    "training", f"/sessions/{INTRODUCTION_ID}/completions", "/completions/batch", "courses.%"
)
KINDS = {"conversation": CONVERSATION, "new member": JOIN, "completed course": COMPLETION}

Item = dict[str, object]


def measure(home: Path) -> Results:
    with start_system(home, SERVICES) as system, connect(system) as client:
        latency = {name: client.measure_latency(kind) for name, kind in KINDS.items()}
        batches = {name: partial(client.batch_cost, kind) for name, kind in KINDS.items()}
        costs = interleave(batches, ROUNDS)
    return {"latency": latency, "batch_size": BATCH_SIZE, "batched_microseconds": costs}


@dataclass
class Client:
    """Sends the core events, and watches the counters in the metrics service's database."""

    system: System
    counters: Any
    untrained: list[Item] = field(default_factory=list)
    """The latest batch of new members, until they complete the course."""

    def new_items(self, kind: Kind, number: int) -> list[Item]:
        """Return items for BRANCHES in turn. For completions, this registers the members."""
        today = str(clock.today())
        if kind is CONVERSATION:
            return [new_conversation(n) for n in range(number)]
        if kind is JOIN:
            return [new_member(n) for n in range(number)]
        members = self.untrained
        self.untrained = []
        if len(members) != number:
            members = self.new_items(JOIN, number)
            self.post_batch(JOIN, members)
        return [{"id": str(uuid4()), "member_id": m["id"], "completed_on": today} for m in members]

    def total(self, kind: Kind, unit: str = "SE") -> int:
        with self.counters.cursor() as cursor:
            cursor.execute(TOTAL, (unit, kind.measures))
            return int(cursor.fetchone()[0])

    def post(self, kind: Kind, item: Item, *, has_key: bool = False) -> None:
        headers = {"Idempotency-Key": str(uuid4())} if has_key else {}
        service = self.system.services[kind.service]
        response = service.call("POST", kind.service, kind.path, item, headers=headers)
        if response.status_code != 201:
            raise AssertionError(f"{kind.path}: {response.text[:500]}")

    def post_batch(self, kind: Kind, items: list[Item]) -> None:
        """Post the items, and wait until they are counted."""
        if kind is COMPLETION:
            items = [item | {"session_id": str(INTRODUCTION_ID)} for item in items]
        expected = self.total(kind) + len(items)
        self.system.post_batch(kind.service, kind.batch_path, items)
        wait_until(lambda: self.total(kind) == expected)

    def batch_cost(self, kind: Kind) -> float:
        """Return the microseconds of processor time that all services spend per item of a batch."""
        items = self.new_items(kind, BATCH_SIZE)
        self.wait_until_quiet()
        start = self.processor_seconds()
        self.post_batch(kind, items)
        # Asking the services whether they have finished would add to their processor time.
        wait_until(self.is_resting)
        end = self.processor_seconds()
        if kind is JOIN:
            self.untrained = items
        return (end - start) / BATCH_SIZE * 1e6

    def wait_until_quiet(self) -> None:
        """Wait for earlier work, including the welcomes that mail prepares after its handler."""
        self.system.wait_for_consumers()
        wait_until(self.is_resting)

    def is_resting(self) -> bool:
        before = self.processor_seconds()
        time.sleep(REST_SECONDS)
        return self.processor_seconds() - before < REST_SECONDS * RESTING_SHARE_OF_CORE

    def processor_seconds(self) -> float:
        services = self.system.services.values()
        times = [psutil.Process(service.process.pid).cpu_times() for service in services]
        return float(sum(cpu_time.user + cpu_time.system for cpu_time in times))

    def measure_latency(self, kind: Kind) -> Results:
        quiet = self.latencies(kind, QUIET_REQUESTS, QUIET_PER_SECOND)
        rate = self.accepted_rate(kind)
        loaded = self.latencies(kind, LOADED_REQUESTS, rate / 2)
        return {
            "per_second": round(rate, 1),
            "quiet_ms": round(median(quiet)),
            "loaded_ms": round(median(loaded)),
            "loaded_p95_ms": round(quantiles(loaded, n=20, method="inclusive")[-1]),
        }

    def accepted_rate(self, kind: Kind) -> float:
        """Return how many single requests a second are accepted and counted."""
        items = self.new_items(kind, LOADED_REQUESTS)
        self.wait_until_quiet()
        expected = self.total(kind) + len(items)
        start = time.perf_counter()
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(partial(self.post, kind), items))
        return len(items) / (wait_until(lambda: self.total(kind) == expected) - start)

    def latencies(self, kind: Kind, number: int, per_second: float) -> list[float]:
        """Send requests at a fixed rate, and return the milliseconds until each one is counted.

        Each request has a branch of its own. Its time starts when it is due, so that a stall also
        shows in the requests that it holds up.
        """
        items = self.new_items(kind, number)
        self.wait_until_quiet()
        before = [self.total(kind, unit) for unit in BRANCHES[:number]]
        start = time.perf_counter()

        def probe(n: int) -> float:
            due = start + n / per_second
            time.sleep(max(0, due - time.perf_counter()))
            self.post(kind, items[n])
            wait_until(lambda: self.total(kind, BRANCHES[n]) > before[n], POLL_INTERVAL_SECONDS)
            return (time.perf_counter() - due) * 1000

        with ThreadPoolExecutor(2 * CLIENTS) as pool:
            return list(pool.map(probe, range(number)))


@contextmanager
def connect(system: System) -> Iterator[Client]:
    with closing(psycopg2.connect(system.databases.url("metrics"))) as counters:
        counters.autocommit = True
        yield Client(system, counters)


def new_member(number: int) -> Item:
    return {
        "id": str(uuid4()),
        "unit": BRANCHES[number % len(BRANCHES)],
        "joined_on": str(clock.today()),
        "source": "digital",
        "name": f"Medlem {uuid4().hex}",
    }


def rows(results: Results) -> Iterator[Row]:
    costs = results["batched_microseconds"]
    for name, times in results["latency"].items():
        yield Row(f"{name}s, one per request", f"{times['per_second']:,.0f} a second")
        latency = "{quiet_ms:,} and {loaded_ms:,} ms (95th percentile {loaded_p95_ms:,})"
        yield Row("… until counted, when quiet and at half that rate", latency.format(**times))
        label = f"… processor time each, in a batch of {results['batch_size']:,}"
        yield Row(label, f"{median(costs[name]) / 1000:.1f} ms")
    ratio = round(median_ratio(costs["completed course"], costs["conversation"]), 2)
    label = "… compared with a conversation in a batch"
    yield limit_row(label, ratio, "×", "cost of a batched completion")
