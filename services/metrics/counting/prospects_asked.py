"""Counts prospects when they are first asked to join."""

from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.events.event import Event
from services.metrics.counters.models import Increment
from services.metrics.counting.schemas import AskData

MEASURE = "prospects_asked"


class CountedAsk(Base):
    __tablename__ = "counted_ask"

    prospect_id: Mapped[UUID] = mapped_column(primary_key=True)
    asked_on: Mapped[date]
    unit: Mapped[str] = mapped_column(String(64))


def apply_asks(session: Session, events: Sequence[Event[AskData]]) -> list[Increment]:
    """Store the date each prospect was first asked to join, and return the increments."""
    first: dict[UUID, tuple[date, str]] = {}
    for event in events:
        ask = event.data.asked_on, event.data.unit
        prospect_id = event.data.prospect_id
        first[prospect_id] = min(ask, first.get(prospect_id, ask))
    rows = [
        {"prospect_id": prospect_id, "asked_on": day, "unit": unit}
        for prospect_id, (day, unit) in first.items()
    ]
    new = insert_ignore(session, CountedAsk, rows, "prospect_id")
    increments = [Increment(unit, MEASURE, day, 1) for day, unit in map(first.__getitem__, new)]
    query = select(CountedAsk).where(CountedAsk.prospect_id.in_(first.keys() - new))
    for stored in session.scalars(query.order_by(CountedAsk.prospect_id).with_for_update()):
        day, unit = first[stored.prospect_id]
        if (day, unit) < (stored.asked_on, stored.unit):
            increments.append(Increment(stored.unit, MEASURE, stored.asked_on, -1))
            increments.append(Increment(unit, MEASURE, day, 1))
            stored.asked_on, stored.unit = day, unit
    session.flush()
    return increments
