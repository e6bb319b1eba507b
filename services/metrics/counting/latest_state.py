"""Stores the latest version of each training obligation, training offer and activity.

Events may arrive in any order.
"""

from collections.abc import Collection, Iterator, Sequence
from typing import Any, Self, TypeVar
from uuid import UUID

from sqlalchemy import Row, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore, update_all
from infra.events.event import Event
from services.metrics.counting.counters import Increment


class LatestState(Base):
    __abstract__ = True

    id: Mapped[UUID] = mapped_column(primary_key=True)
    version: Mapped[int]

    @classmethod
    def from_event(cls, event: Event[Any]) -> Self:
        """Build the state that the event describes, with every column set."""
        raise NotImplementedError

    def increments(self, sign: int) -> Iterator[Increment]:
        """Yield what this record adds to the counters. With a `sign` of -1, subtract it."""
        raise NotImplementedError


State = TypeVar("State", bound=LatestState)


def apply_latest(
    session: Session, model: type[LatestState], events: Sequence[Event[Any]]
) -> list[Increment]:
    increments: list[Increment] = []
    for before, after in store_latest(session, model, events):
        if before is not None:
            increments.extend(before.increments(-1))
        increments.extend(after.increments(1))
    return increments


def store_latest(
    session: Session, model: type[State], events: Sequence[Event[Any]]
) -> list[tuple[State | None, State]]:
    """Store the newest version of each record (such as an activity) that the events describe.

    Returns an (old, new) pair for each record that changed. `old` is None for a new record.
    """
    newest: dict[UUID, State] = {}
    for event in events:
        state = model.from_event(event)
        if state.id not in newest or newest[state.id].version < state.version:
            newest[state.id] = state
    new = insert_ignore(session, model, list(newest.values()))
    replaced = [
        (model(**row._asdict()), newest[row.id])
        for row in _lock(session, model, newest.keys() - new)
        if row.version < newest[row.id].version
    ]
    names = [column.name for column in model.__table__.columns]
    rows = [{name: getattr(after, name) for name in names} for _, after in replaced]
    update_all(session, model, rows, *(name for name in names if name != "id"))
    return [*((None, newest[key]) for key in new), *replaced]


def _lock(session: Session, model: type[Base], ids: Collection[UUID]) -> Sequence[Row[Any]]:
    """Lock the stored states, and return plain rows, which are cheaper than ORM instances."""
    if not ids:
        return []
    table = model.__table__
    query = select(table).where(table.c.id.in_(ids)).order_by(table.c.id)
    return session.execute(query.with_for_update()).all()
