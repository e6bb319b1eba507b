"""The table, request and response of a rebuild, which recounts all statistics from the events."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, TypedDict
from uuid import UUID

from sqlalchemy import JSON, String, select, types, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.ids import new_id
from infra.database import Base, BigKey, UtcDateTime
from infra.localisation import clock
from infra.validation.fields import ChoiceField, NewId, Text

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
    started_at: Mapped[datetime] = mapped_column(UtcDateTime)
    finished_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    error: Mapped[str | None] = mapped_column(types.Text)


def begin(session: Session, rebuild_id: UUID) -> Rebuild:
    """Record that a recount of all statistics has begun, and mark unfinished ones as failed.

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


def lock_running(session: Session, rebuild_id: UUID) -> Rebuild | None:
    """Lock and return the rebuild, or None if it is no longer running."""
    query = select(Rebuild).where(Rebuild.id == rebuild_id, Rebuild.state == "running")
    return session.scalars(query.with_for_update()).one_or_none()


def record_progress(session: Session, rebuild_id: UUID, sources: Sequence[SourceStatus]) -> None:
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


@dataclass(frozen=True, kw_only=True)
class RebuildRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class SourceResponse:
    source: str
    position: int
    head: int


@dataclass(frozen=True, kw_only=True)
class RebuildResponse:
    """The status of the latest recount of all statistics. `state` is idle if none has been run."""

    id: UUID | None
    state: Annotated[str, ChoiceField("idle", "running", "done", "failed")]
    sources: list[SourceResponse]
    started_at: datetime | None
    finished_at: datetime | None
    error: Annotated[str | None, Text(max_length=1000)]
