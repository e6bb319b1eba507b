"""Helpers for testing two concurrent transactions on PostgreSQL."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from sqlalchemy import text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.organisation.tree import Tree
from infra.organisation.units import VersionCache, load_tree
from tests.process import eventually


def during(
    database: Database, first: Callable[[Session], Any], second: Callable[[Session], Any]
) -> Future[Any]:
    """Run `first`, and commit it only once `second` is blocked waiting for it.

    Returns the completed future of `second`.
    """
    with ThreadPoolExecutor(1) as pool:
        with database.transaction() as session:
            first(session)
            begun = threading.Event()
            later = pool.submit(_in_its_own, database, second, begun)
            assert begun.wait(90)
            eventually(lambda: later.done() or _waits(database), "the second waits")
            assert not later.done()
        later.exception(timeout=90)
    return later


def _in_its_own(database: Database, work: Callable[[Session], Any], begun: threading.Event) -> Any:
    with database.transaction() as session:
        begun.set()
        return work(session)


def _waits(database: Database) -> bool:
    query = text("SELECT count(*) FROM pg_locks WHERE NOT granted")
    with database.read_only() as session:
        return bool(session.scalar(query))


def locked_tree(session: Session) -> Tree:
    """Return the unit tree, locked until the commit."""
    return VersionCache(load_tree).get(session, lock=True)
