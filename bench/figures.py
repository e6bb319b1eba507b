"""Medians and percentiles, rounds of several sides, and what processes use."""

import os
import statistics
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, TypeVar

from tests.process import Running
from tests.servers.guard import tree

Result = TypeVar("Result")


def spread(values: Sequence[float]) -> dict[str, float]:
    """The median, the 99th percentile and the largest."""
    ordered = sorted(values)
    return {
        "p50": round(statistics.median(ordered), 2),
        "p99": round(ordered[int(len(ordered) * 0.99)], 2),
        "max": round(ordered[-1], 2),
    }


def in_turns(sides: Mapping[str, Callable[[], Result]], rounds: int) -> dict[str, list[Result]]:
    """The results of each side, measured in the order A B, B A, A B and so on.

    Anything that changes during the rounds then affects all sides alike.
    """
    results: dict[str, list[Result]] = {name: [] for name in sides}
    for number in range(rounds):
        for name in sorted(sides, reverse=bool(number % 2)):
            results[name].append(sides[name]())
    return results


def compare_rates(sides: Mapping[str, Callable[[], float]], rounds: int) -> dict[str, Any]:
    """The median events per second of each side, and Samtal's as a multiple of the others'."""
    runs = in_turns(sides, rounds)
    medians = {name: round(statistics.median(rates), 1) for name, rates in runs.items()}
    print(f"  events a second: {medians}", file=sys.stderr)
    ratios = {name: round(medians["samtal"] / medians[name], 2) for name in medians}
    del ratios["samtal"]
    return {"per_second": medians, "rounds": runs, "samtal_is": ratios}


def read_ms(running: Running, service: str, path: str, token: str) -> float:
    """Milliseconds of one GET request."""
    start = time.perf_counter()
    running.call("GET", service, path, token=token).raise_for_status()
    return (time.perf_counter() - start) * 1000


def resident(pid: int) -> float:
    """The resident memory of a process, in MB."""
    status = Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
    line = next(line for line in status.splitlines() if line.startswith("VmRSS"))
    return round(int(line.split()[1]) / 1024, 1)


def processor(roots: Sequence[int]) -> float:
    """The processor seconds of processes and of all their descendants, ended or not."""
    ticks = 0
    for pid in {descendant for root in roots for descendant in tree(root)}:
        with suppress(OSError):
            stat = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8")
            # The fields after the name, which may hold anything: user, system, and ended children.
            ticks += sum(int(field) for field in stat.rpartition(")")[2].split()[11:15])
    return ticks / os.sysconf("SC_CLK_TCK")


def time_loop() -> float:
    """Seconds for five million additions, as a measure of the machine's speed.

    It is the mean of many loops, since a shared machine changes its speed from second to second.
    """
    loops, start = 30, time.perf_counter()
    for _ in range(loops):
        total = 0
        for number in range(5_000_000):
            total += number
    return round((time.perf_counter() - start) / loops, 2)
