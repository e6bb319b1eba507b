"""Notices that a service keeps restarting, although a process that is killed can log nothing.

A process notes its start and its orderly stop in the service's database. If it starts where no stop
was noted, the process before it has crashed.
"""

import socket
from contextlib import suppress
from datetime import datetime, timedelta

from sqlalchemy import Text, delete, func, select, update
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config import Config
from infra.database import Base, Database, UtcDateTime
from infra.database.clock_leaps import misdated_condition
from infra.localisation import clock

MIN_CRASHES = 3
"""After this many crashes in a row, `count_crashes` reports them, which raises an alarm."""

MAX_GAP = timedelta(hours=1)
"""Crashes are counted together while no more than this passes between two starts."""

MIN_ALARM = timedelta(minutes=5)
KEPT = timedelta(days=1)


class ProcessStart(Base):
    """The latest start at one `place`: a host name and a port, which two replicas cannot share."""

    __tablename__ = "process_start"

    place: Mapped[str] = mapped_column(Text, primary_key=True)
    started_at: Mapped[datetime] = mapped_column(UtcDateTime)
    has_stopped: Mapped[bool]
    crashes: Mapped[int]
    alarm_until: Mapped[datetime | None] = mapped_column(UtcDateTime)


def record_start(database: Database, settings: Config) -> None:
    """Note that this process starts. Does nothing if the database is down or not migrated."""
    now = clock.now()
    place = _place(database, settings)
    with suppress(SQLAlchemyError), database.transaction() as session:
        old_condition = ProcessStart.started_at < now - KEPT
        session.execute(
            delete(ProcessStart).where(old_condition | misdated_condition(ProcessStart.started_at))
        )
        row = session.get(ProcessStart, place)
        if row is None:
            row = ProcessStart(place=place, crashes=0)
        elif not row.has_stopped:
            # The previous process crashed.
            gap = now - row.started_at
            row.crashes = row.crashes + 1 if gap <= MAX_GAP else 1
            if row.crashes >= MIN_CRASHES:
                # Keep the alarm on until the next crash. Docker and Kubernetes double their delay
                # before each restart, so that crash may take twice as long as this one.
                row.alarm_until = now + MIN_ALARM + 2 * gap
        elif row.alarm_until is None or row.alarm_until < now:
            # An orderly stop resets the count, unless the alarm is still on.
            row.crashes = 0
        row.started_at = now
        row.has_stopped = False
        session.add(row)


def record_stop(database: Database, settings: Config) -> None:
    """Note that this process stops because it was asked to."""
    own = update(ProcessStart).filter_by(place=_place(database, settings))
    with suppress(SQLAlchemyError), database.transaction() as session:
        session.execute(own.values(has_stopped=True))


def count_crashes(session: Session) -> int:
    """Return how often a replica that keeps restarting has crashed, or 0 if there is none."""
    query = select(func.max(ProcessStart.crashes)).where(ProcessStart.alarm_until > clock.now())
    return session.scalar(query) or 0


def _place(database: Database, settings: Config) -> str:
    return f"{socket.gethostname()} {settings.listen_address(database.service)}"
