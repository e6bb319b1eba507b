"""Database faults: restart, crash, connection exhaustion, a full disk and a refused event."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from random import Random

import psycopg2
from psycopg2.extensions import connection as Connection  # noqa: N812  it is a class

from tests.chaos import copies
from tests.chaos.faults.fault import ALONE, Fault, keep_active
from tests.chaos.stage import Stage
from tests.chaos.watch import COUNTED
from tests.support.process import eventually

SERVICES = "FROM pg_stat_activity WHERE application_name LIKE 'samtal-%'"

REFUSED_DAY = "2026-03-11"
"""A day for which the usual clients report nothing."""

REFUSE = f"""
CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN RAISE program_limit_exceeded; END $$;
CREATE TRIGGER refuse BEFORE INSERT OR UPDATE ON day_counter
FOR EACH ROW WHEN (NEW.day = '{REFUSED_DAY}' AND NEW.measure LIKE 'conversations.%')
EXECUTE FUNCTION refuse()
"""
"""Refuses only conversations, since the report may also fulfil a commitment on the same day."""

REFUSED_CONDITION = "error LIKE '%[54000]%'"


def restart(stage: Stage, chance: Random, pace: float) -> None:
    """Stop PostgreSQL cleanly and start it again shortly afterwards."""
    stage.database.stop()
    keep_active(chance, pace, 0.0, 3.0)
    stage.database.start()


def kill(stage: Stage, chance: Random, pace: float) -> None:
    """Kill PostgreSQL and its sessions with SIGKILL, then restart it with crash recovery."""
    stage.database.kill()
    keep_active(chance, pace, 0.0, 6.0)
    stage.database.start()


def exhaust(stage: Stage, chance: Random, pace: float) -> None:
    """Disconnect the services and occupy all database connections for a while."""
    with ExitStack() as held, superuser(stage) as ours:
        deadline = time.monotonic() + chance.uniform(3.0, 12.0) * pace
        eventually(lambda: _takes_what_is_free(stage, held, ours), "the services have none", 60)
        while time.monotonic() < deadline:
            _takes_what_is_free(stage, held, ours)
            time.sleep(0.1)


@contextmanager
def superuser(stage: Stage) -> Iterator[Connection]:
    """Open a superuser connection in autocommit mode."""
    with closing(psycopg2.connect(stage.database.url("postgres"))) as connection:
        connection.autocommit = True
        yield connection


def _takes_what_is_free(stage: Stage, held: ExitStack, ours: Connection) -> bool:
    """Disconnect the services and occupy all free database connections.

    Returns True if no service has a connection afterwards.
    """
    with ours.cursor() as cursor:
        cursor.execute(f"SELECT pg_terminate_backend(pid) {SERVICES}")
        try:
            while True:
                held.enter_context(closing(psycopg2.connect(stage.database.url("postgres"))))
        except psycopg2.OperationalError:
            cursor.execute(f"SELECT count(*) = 0 {SERVICES}")
            (none_left,) = cursor.fetchone() or (False,)
            return bool(none_left)


def fill(stage: Stage, chance: Random, pace: float) -> None:
    """Fill the database's disk for a while. Restart PostgreSQL afterwards if it stopped."""
    if stage.disk is None:
        raise LookupError("the database is on no disk that can be filled")
    stage.disk.fill()
    try:
        keep_active(chance, pace, 5.0, 20.0)
    finally:
        stage.disk.clear()
    if not stage.database.running:
        stage.database.kill()
        stage.database.start()


def refuse_event(stage: Stage, chance: Random, pace: float) -> None:
    """Make PostgreSQL refuse to count one report for a while, as if it exceeded a limit.

    That event alone must become a dead letter, while later ones are counted. The run expects it to
    be counted too, once PostgreSQL accepts it.
    """
    execute = partial(stage.database.execute, database="metrics")

    def count_refused() -> int:
        return int(execute(f"SELECT count(*) FROM dead_letter WHERE {REFUSED_CONDITION}"))

    if stage.has_lost_events:
        # The trigger would also refuse the rows of a rebuild.
        copies.await_losses(stage)
        eventually(lambda: not stage.get("metrics", "/freshness")["lost"], "metrics rebuilds", 180)
    execute(REFUSE)
    stage.reporters[0].report_on(REFUSED_DAY)
    eventually(count_refused, "the refused event is a dead letter", 120)
    counted = execute(COUNTED)
    eventually(lambda: execute(COUNTED) != counted, "later events are counted", 60)
    keep_active(chance, pace, 0.0, 3.0)
    if (count := count_refused()) != 1:
        stage.complaints.append(f"one refused event gave {count} dead letters")
    execute("DROP FUNCTION refuse CASCADE")
    execute(f"UPDATE dead_letter SET retry_at = now() WHERE {REFUSED_CONDITION}")
    eventually(lambda: count_refused() == 0, "the refused event is counted", 120)


DISK_FULL = Fault("disk-full", "database", fill)
FAULTS = [
    Fault("restart-database", "database", restart, after=2.0),
    Fault("kill-database", "database", kill, after=2.0),
    Fault("no-connections", "database", exhaust, after=2.0),
    DISK_FULL,
    Fault("refuse-event", ALONE, refuse_event),
]
