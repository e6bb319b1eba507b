"""The embedded mode: all services in one process, on SQLite."""

import time
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from uuid import uuid4

from bench import board, figures, table
from bench.table import Row
from infra.config import SERVICES
from tests import process
from tests.process import Running

BATCHES = 10
BATCH_SIZE = 1000
DEMO_SCALE = "0.02"


def measure(home: Path) -> dict[str, Any]:
    first_seconds, running = start(home / "embedded")
    try:
        batches = post_batches(running)
        resident = figures.resident(running.process.pid)
        running.stop()
        again_seconds, running = start(home / "embedded")
    finally:
        running.close()
    return {
        "start_first_seconds": first_seconds,
        "start_again_seconds": again_seconds,
        **batches,
        "resident_mb": resident,
        "resident_after_demo_mb": play_demo(home / "demo"),
    }


def start(home: Path) -> tuple[float, Running]:
    """Start `samtal run`; returns the seconds until all services are ready."""
    began = time.perf_counter()
    running = process.start(SERVICES, home)
    return round(time.perf_counter() - began, 2), running


def post_batches(running: Running) -> dict[str, Any]:
    """Seconds until batches are answered, and until the board shows them at every level."""
    token, districts = running.token(), board.branches()
    answer_seconds, board_seconds = [], []
    for _ in range(BATCHES):
        items, totals = new_batch(running, token, districts)
        began = time.perf_counter()
        path, body = "/conversations/batch", {"items": items}
        results = running.call("POST", "campaign", path, body, token).json()
        answer_seconds.append(time.perf_counter() - began)
        if results["created"] != BATCH_SIZE:
            raise AssertionError(f"only {results['created']} of {BATCH_SIZE} were created")
        board.wait_for(running, totals, token)
        board_seconds.append(time.perf_counter() - began)
    return {
        "batches": BATCHES,
        "answer_seconds": figures.spread(answer_seconds),
        "board_seconds": figures.spread(board_seconds),
    }


def new_batch(
    running: Running, token: str, districts: dict[str, str]
) -> tuple[list[dict[str, Any]], dict[str, int]]:
    """A batch over all branches, and the totals after it of the party, a district and a branch."""
    today = datetime.now(UTC).date().isoformat()
    codes = list(districts)
    units = [codes[number % len(codes)] for number in range(BATCH_SIZE)]
    items = [
        {"id": str(uuid4()), "unit": unit, "arena": "door", "held_on": today} for unit in units
    ]
    added: Counter[str] = Counter()
    for unit in units:
        added.update([unit, districts[unit], "SE"])
    levels = ("SE", districts[units[-1]], units[-1])
    return items, {unit: board.conversations(running, unit, token) + added[unit] for unit in levels}


def play_demo(home: Path) -> float:
    """Play the demo through the HTTP APIs; returns the memory after it, in MB."""
    _, running = start(home)
    try:
        process.samtal(["demo", "--scale", DEMO_SCALE, "--exit"], home, running.env)
        return figures.resident(running.process.pid)
    finally:
        running.close()


def rows(results: dict[str, Any]) -> Iterator[Row]:
    answer, on_board = results["answer_seconds"], results["board_seconds"]
    yield table.slowest_run("Batch of 1,000, embedded: answered", answer, 0.5)
    yield table.slowest_run("Batch of 1,000, embedded: on the board at all levels", on_board, 1)
    yield table.memory("All services embedded, after the batches", results["resident_mb"])
    yield table.memory("All services embedded, after a demo", results["resident_after_demo_mb"])
    yield Row("samtal run until ready, first time", f"{results['start_first_seconds']} s")
    yield Row("samtal run until ready, again", f"{results['start_again_seconds']} s")
