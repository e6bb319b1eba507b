"""Keeps the versions and revisions in events rising, even if the database has lost commits.

Subscribers ignore an event whose number is lower than one that they have seen, and they may have
seen numbers that the database has lost. So after a possible loss, all numbers continue from a
floor, which comes from the clock:

1. An activity has version 4, and two changes publish versions 5 and 6.
2. A failover loses both changes, and the floor becomes 31,536,000.
3. The activity's next changes get versions 31,536,000 and 31,536,001, instead of 5 and 6 again.

This assumes that no record changes more than once a second, on average, between two losses.
"""

from datetime import UTC, datetime

from sqlalchemy import ColumnElement, case, func, select, table, text, update
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.events.feed_table import HEAD
from infra.localisation import clock

ORIGIN = datetime(2026, 1, 1, tzinfo=UTC)
"""The floor counts seconds from here, so it fits 32-bit columns and iCalendar until 2094."""

CACHED_FLOOR = "version_floor"
"""The `session.info` key that saves a batch from reading the floor for each of its records."""

STORAGE_ID = """concat_ws(' ',
    (SELECT oid FROM pg_database WHERE datname = current_database()),
    pg_relation_filenode('recovery_canary'))"""
"""SQL for the part of a `RecoveryCanary`'s id that an orderly restart leaves unchanged."""

CANARY_COUNT = (
    select(func.count())
    .select_from(table("recovery_canary"))
    .where(text(f"recovery_canary.id LIKE '% ' || {STORAGE_ID}"))
    .scalar_subquery()
)
"""This is 0 after a crash, a failover or a restored dump, until the next epoch begins."""


def next_version(session: Session, current: int | None) -> int:
    """Return the version or revision of a record's next change. None counts as 0."""
    return max((current or 0) + 1, _floor(session))


def next_version_in_sql(session: Session, column: InstrumentedAttribute[int]) -> ColumnElement[int]:
    """Return `next_version` as an SQL expression, for an update of many rows."""
    floor = _floor(session)
    return case((column < floor, floor), else_=column + 1)


def may_be_outdated(session: Session, revision: int | None) -> bool:
    """Return whether subscribers may have a higher revision of a record than this stored one."""
    return (revision or 0) < _floor(session)


def raise_floor(session: Session) -> None:
    """Record that the database may have lost commits."""
    floor = session.scalars(select(HEAD.c.version_floor).with_for_update()).one()
    session.execute(update(HEAD).values(version_floor=_raised(floor)))
    session.info.pop(CACHED_FLOOR, None)


def _raised(floor: int) -> int:
    return max(floor + 1, int((clock.now() - ORIGIN).total_seconds()))


def _floor(session: Session) -> int:
    if CACHED_FLOOR not in session.info:
        session.info[CACHED_FLOOR] = _read_floor(session)
    return int(session.info[CACHED_FLOOR])


def _read_floor(session: Session) -> int:
    # Unlike the session, the connection does not flush the caller's unfinished changes.
    connection = session.connection()
    if connection.dialect.name == "sqlite":
        return int(connection.scalars(select(HEAD.c.version_floor)).one())
    query = select(HEAD.c.version_floor, HEAD.c.head, CANARY_COUNT)
    floor, head, canary_count = connection.execute(query).one()
    # The first writes after a failover come before the relay has noticed it and raised the floor.
    is_loss_unrecorded = head > 0 and canary_count == 0
    return _raised(floor) if is_loss_unrecorded else int(floor)
