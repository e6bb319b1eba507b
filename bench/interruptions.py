"""How long a service takes to stop, and until events flow after the broker's return."""

import time
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from bench import board, figures, table
from bench.flow import under_load
from bench.real import Real, real
from bench.table import Row
from infra.config import SERVICES
from tests.process import Running
from tests.stuck_request import unanswered

ROUNDS = 3
BATCHES_PER_SECOND = 20
BATCH_SIZE = 10
LOAD_SECONDS = 15
OUTAGE_SECONDS = (0.0, 5.0, 20.0, 60.0)
"""After a longer outage, services try to connect less often."""


def measure(home: Path) -> dict[str, Any]:
    with real(home, hosted=SERVICES) as system:
        recoveries = [recover(system, seconds) for seconds in OUTAGE_SECONDS]
        return {
            "returned": figures.spread(recoveries),
            "stopped": figures.spread(stop_under_load(system, home)),
            "stopped_unanswered": figures.spread(stop_with_open_request(system, home)),
        }


def recover(system: Real, outage_seconds: float) -> float:
    """Seconds from the broker's return until the board shows a report from the outage."""
    campaign, metrics = (system.services.running[name] for name in ("campaign", "metrics"))
    token, unit = campaign.token(), next(iter(board.branches()))
    before = board.conversations(metrics, unit, token)
    system.broker.settle()
    system.broker.kill()
    time.sleep(outage_seconds)
    report = new_report(unit)
    campaign.call("POST", "campaign", "/conversations", report, token).raise_for_status()
    system.broker.start()
    start = time.perf_counter()
    board.wait_for(metrics, {unit: before + 1}, token)
    return time.perf_counter() - start


def stop_under_load(system: Real, home: Path) -> list[float]:
    """Seconds in which the other services stop while campaign publishes."""
    campaign = system.services.running["campaign"]
    others = [name for name in SERVICES if name != "campaign"]
    port, units = campaign.ports["campaign"], list(board.branches())
    times = []
    for _ in range(ROUNDS):
        token = campaign.token()
        with under_load(port, token, units, BATCHES_PER_SECOND, LOAD_SECONDS, BATCH_SIZE):
            time.sleep(1)  # Until the load is steady.
            times += [time_stop(system.services.running[name]) for name in others]
        for name in others:
            system.start_again(name, home)
    return times


def stop_with_open_request(system: Real, home: Path) -> list[float]:
    """Seconds in which campaign stops while it waits for its database."""
    times = []
    for _ in range(ROUNDS):
        campaign = system.services.running["campaign"]
        with unanswered(new_report("1280"), campaign, system.databases):
            times.append(time_stop(campaign))
        system.start_again("campaign", home)
    return times


def new_report(unit: str) -> dict[str, str]:
    return {"unit": unit, "arena": "door", "held_on": datetime.now(UTC).date().isoformat()}


def time_stop(running: Running) -> float:
    start = time.perf_counter()
    if status := running.stop():
        raise RuntimeError(f"{running.services} ended with {status}")
    return time.perf_counter() - start


def rows(results: dict[str, Any]) -> Iterator[Row]:
    yield table.slowest_run("From the broker's return until events flow", results["returned"], 2)
    yield table.slowest_run("From SIGTERM to gone, in the midst of events", results["stopped"], 10)
    unanswered_stops = results["stopped_unanswered"]
    yield table.slowest_run("… with a request that is not answered", unanswered_stops, 10)
