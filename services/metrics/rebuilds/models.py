"""The table that records rebuilds. At most one rebuild runs at a time."""

from collections.abc import Sequence
from datetime import datetime
from typing import TypedDict
from uuid import UUID

from sqlalchemy import JSON, String, Text, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, BigKey, Instant

PROCESS_GONE = "The process that ran it has ended. Nothing was changed."


class SourceStatus(TypedDict):
    source: str
    position: int
    head: int


class Rebuild(Base):
    __tablename__ = "rebuild"

    number: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    id: Mapped[UUID] = mapped_column(unique=True)
    state: Mapped[str] = mapped_column(String(10))
    sources: Mapped[list[SourceStatus]] = mapped_column(JSON)
    started_at: Mapped[datetime] = mapped_column(Instant)
    finished_at: Mapped[datetime | None] = mapped_column(Instant)
    error: Mapped[str | None] = mapped_column(Text)


def begin(session: Session, rebuild_id: UUID) -> Rebuild:
    """Record a new running rebuild. Earlier unfinished rebuilds are marked as failed.

    The caller must hold the rebuild lock.
    """
    session.execute(
        update(Rebuild)
        .where(Rebuild.state == "running")
        .values(state="failed", finished_at=clock.now(), error=PROCESS_GONE)
    )
    rebuild = Rebuild(id=rebuild_id, state="running", sources=[], started_at=clock.now())
    session.add(rebuild)
    session.flush()
    return rebuild


def latest(session: Session) -> Rebuild | None:
    return session.scalars(select(Rebuild).order_by(Rebuild.number.desc()).limit(1)).one_or_none()


def running(session: Session, rebuild_id: UUID) -> Rebuild | None:
    """Lock and return the rebuild, or None if it is no longer running."""
    query = select(Rebuild).where(Rebuild.id == rebuild_id, Rebuild.state == "running")
    return session.scalars(query.with_for_update()).one_or_none()


def note(session: Session, rebuild_id: UUID, sources: Sequence[SourceStatus]) -> None:
    """Record the progress of a running rebuild."""
    session.execute(
        update(Rebuild)
        .where(Rebuild.id == rebuild_id, Rebuild.state == "running")
        .values(sources=list(sources))
    )


def finish(rebuild: Rebuild, state: str, error: str | None = None) -> None:
    rebuild.state = state
    rebuild.error = error
    rebuild.finished_at = clock.now()
