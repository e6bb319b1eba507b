"""Helpers for testing two concurrent transactions on PostgreSQL."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from tests.support.process import eventually

WAITING = """
SELECT count(*) FROM pg_stat_activity
WHERE wait_event_type = 'Lock' AND datname = current_database()
"""


def is_waiting_for_lock(database: Database) -> bool:
    """Return whether any transaction in this database is waiting for a lock."""
    with database.read_only() as session:
        return bool(session.scalar(text(WAITING)))


def run_overlapping(
    database: Database, first: Callable[[Session], Any], second: Callable[[Session], Any]
) -> Future[Any]:
    """Run two functions in overlapping transactions.

    The first transaction stays open until the second one blocks on a lock, and then commits.
    Returns a completed future that holds the second function's result or exception.
    """
    begun = threading.Event()

    def run_second() -> Any:
        with database.transaction() as session:
            begun.set()
            return second(session)

    with ThreadPoolExecutor(1) as pool:
        with database.transaction() as session:
            first(session)
            later = pool.submit(run_second)
            assert begun.wait(90)
            eventually(lambda: later.done() or is_waiting_for_lock(database), "the second waits")
            assert not later.done()
        later.exception(timeout=90)
    return later
