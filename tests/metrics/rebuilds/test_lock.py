"""Tests the release of the rebuild lock."""

from sqlalchemy import func, select

from infra.database import AdvisoryLock
from services.metrics.rebuilds import lock
from tests.metrics.feeds import Metrics

LOCK_NUMBER = AdvisoryLock.REBUILD.value


def test_released_lock_can_be_acquired_immediately(postgresql: Metrics) -> None:
    # Open the second connection first. It can then request the lock before the server has finished
    # closing the lock holder's connection.
    with postgresql.database.engine.connect() as other:
        for _ in range(30):
            release = lock.acquire(postgresql.database)
            assert release is not None
            release()
            assert other.scalar(select(func.pg_try_advisory_xact_lock(LOCK_NUMBER)))
            other.rollback()


def test_releasing_lock_after_lost_connection_does_not_raise(postgresql: Metrics) -> None:
    release = lock.acquire(postgresql.database)
    assert release is not None
    with postgresql.database.engine.connect() as other:
        ended = other.exec_driver_sql(
            "SELECT pg_terminate_backend(pid, 60000) FROM pg_locks "
            f"WHERE locktype = 'advisory' AND objid = {LOCK_NUMBER} AND database = "
            "(SELECT oid FROM pg_database WHERE datname = current_database())"
        )
        assert ended.scalars().all() == [True]
    release()
    assert not lock.is_held(postgresql.database)
