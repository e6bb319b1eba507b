"""Measures how much processor time the services use while nobody uses them."""

import os
import time
from collections.abc import Collection, Iterator
from pathlib import Path

from bench.results import Results, Row
from bench.system import start_system
from infra.config import SERVICES
from tests.support import process

SETTLE_SECONDS = 75
"""The wait before measuring, in which the jobs that run at start-up finish."""

MEASURED_SECONDS = 120


def measure(home: Path) -> Results:
    """Return the percentage of one core used embedded, and by one process for each service."""
    (home / "embedded").mkdir()
    embedded = process.start(SERVICES, home / "embedded")
    try:
        with start_system(home, SERVICES) as system:
            groups = {
                "embedded": [embedded.process.pid],
                "separate": [each.process.pid for each in system.services.values()],
            }
            time.sleep(SETTLE_SECONDS)
            before = {name: cpu_seconds(pids) for name, pids in groups.items()}
            time.sleep(MEASURED_SECONDS)
            used = {name: cpu_seconds(pids) - before[name] for name, pids in groups.items()}
    finally:
        embedded.close()
    return {name: round(100 * seconds / MEASURED_SECONDS, 1) for name, seconds in used.items()}


def cpu_seconds(pids: Collection[int]) -> float:
    """Return the user and system time that the processes have used so far (see proc(5))."""
    ticks = 0
    for pid in pids:
        fields = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
        ticks += int(fields[11]) + int(fields[12])
    return ticks / os.sysconf("SC_CLK_TCK")


def rows(results: Results) -> Iterator[Row]:
    yield Row("an idle installation, embedded", f"{results['embedded']} % of a core")
    yield Row("… as six processes, without their servers", f"{results['separate']} % of a core")
