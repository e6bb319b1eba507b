"""Service faults: crashes, rolling restarts and extra replicas."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from random import Random

import psycopg2

from infra.config import SERVICES
from tests.chaos.faults.fault import ALONE, Fault, keep_active
from tests.chaos.proxy import Withheld, withheld
from tests.chaos.stage import Stage
from tests.support.process import eventually


def kill(service: str, stage: Stage, chance: Random, pace: float) -> None:
    """Kill the service with SIGKILL and restart it shortly afterwards, like a supervisor."""
    stage.kill(stage.running[service])
    keep_active(chance, pace, 0.0, 2.0)
    stage.start(service)


def rolling_restart(stage: Stage, chance: Random, pace: float) -> None:
    """Restart the services one by one, without waiting for each startup to finish."""
    with ThreadPoolExecutor() as pool:
        starts = []
        for service in SERVICES:
            keep_active(chance, pace, 0.2, 1.0)
            stage.stop(stage.running[service])
            starts.append(pool.submit(stage.start, service))
        for start in starts:
            start.result()


def kill_unconfirmed(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the campaign service while it waits for a publisher confirm."""
    with withheld(stage.to_broker, Withheld("broker", b"campaign.events")):
        stage.kill(stage.running["campaign"])
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("campaign")


def kill_unacknowledged(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the metrics service between committing a batch and acknowledging it."""
    with withheld(stage.to_broker, Withheld("client", b"metrics.subscription")):
        stage.kill(stage.running["metrics"])
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("metrics")


def kill_uncommitted(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the metrics service while its transaction waits for a table lock."""
    with closing(psycopg2.connect(stage.database.url("metrics"))) as held:
        cursor = held.cursor()
        cursor.execute("LOCK TABLE processed_events")
        eventually(lambda: is_held_up(cursor), "a transaction of metrics waits", 60)
        stage.kill(stage.running["metrics"])
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("metrics")


def is_held_up(cursor: psycopg2.extensions.cursor) -> bool:
    """Return whether any database session is waiting for a lock."""
    cursor.execute("SELECT count(*) FROM pg_locks WHERE NOT granted")
    (waiting,) = cursor.fetchone() or (0,)
    return bool(waiting)


def kill_three(stage: Stage, chance: Random, pace: float) -> None:
    """Kill three replicas of the metrics service at once, then restart one."""
    more = [stage.replica("metrics"), stage.replica("metrics")]
    keep_active(chance, pace, 0.5, 4.0)
    stage.kill(stage.running["metrics"], *more)
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("metrics")


def replicas(stage: Stage, chance: Random, pace: float) -> None:
    """Start two extra metrics replicas, then kill one and stop the other gracefully."""
    killed = stage.replica("metrics")
    stopped = stage.replica("metrics")
    keep_active(chance, pace, 1.0, 4.0)
    stage.kill(killed)
    keep_active(chance, pace, 1.0, 4.0)
    stage.stop(stopped)


FAULTS = [
    *(Fault(f"kill-{name}", "services", partial(kill, name)) for name in SERVICES),
    Fault("kill-unconfirmed", "services", kill_unconfirmed),
    Fault("kill-unacknowledged", "services", kill_unacknowledged),
    Fault("kill-uncommitted", ALONE, kill_uncommitted),
    Fault("kill-three-replicas", "services", kill_three),
    Fault("rolling-restart", ALONE, rolling_restart),
    Fault("replicas", "services", replicas),
]
