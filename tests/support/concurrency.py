"""Helpers for testing two concurrent transactions on PostgreSQL."""

import re
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from sqlalchemy import event, text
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


def run_interrupted(
    database: Database, work: Callable[[], object], other: Callable[[], object], *, after: str
) -> None:
    """Pause `work` after a statement, and run `other` until it waits for a lock or is done.

    `after` is a regular expression for that statement. Raises the error of either function, such as
    a deadlock.
    """
    thread = threading.current_thread()
    started: list[Future[object]] = []

    def interrupt(statement: str, **_: object) -> None:
        is_first = threading.current_thread() is thread and not started
        if is_first and re.search(after, statement, re.DOTALL):
            started.append(pool.submit(other))
            eventually(lambda: started[0].done() or is_waiting_for_lock(database), "the other runs")

    with ThreadPoolExecutor(1) as pool:
        event.listen(database.engine, "after_cursor_execute", interrupt, named=True)
        try:
            work()
            (interruption,) = started
            interruption.result(timeout=90)
        finally:
            pool.shutdown()
            event.remove(database.engine, "after_cursor_execute", interrupt)
