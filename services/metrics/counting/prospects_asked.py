"""Counts prospects when they are first asked to join."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import JSON, select
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.events.event import Event
from services.metrics.counting.counters import Increment
from services.metrics.counting.measures import claim_measure
from services.metrics.counting.schemas import AskData

MEASURE = claim_measure("prospects_asked")
VOIDED = "membership.prospect_ask_voided.v1"


class CountedAsk(Base):
    """The occasions on which a prospect was asked to join the party.

    `asks` maps "<day> <unit code>" to the number of occasions recorded minus the number voided.
    """

    __tablename__ = "counted_ask"

    prospect_id: Mapped[UUID] = mapped_column(primary_key=True)
    asks: Mapped[dict[str, int]] = mapped_column(JSON().with_variant(JSONB(), "postgresql"))

    def increments(self, amount: int) -> list[Increment]:
        """Return a counter change of `amount` on the day the prospect was first asked, if any."""
        first = min((key for key, count in self.asks.items() if count > 0), default=None)
        if first is None:
            return []
        day, unit = first.split(" ", 1)
        return [Increment(unit, MEASURE, date.fromisoformat(day), amount)]


def apply_asks(session: Session, events: Sequence[Event[AskData]]) -> list[Increment]:
    """Store when prospects were asked to join, in any order. Returns the counter changes."""
    changes: dict[UUID, Counter[str]] = defaultdict(Counter)
    for event in events:
        data = event.data
        change = -1 if event.type == VOIDED else 1
        changes[data.prospect_id][f"{data.asked_on} {data.unit}"] += change
    rows = [{"prospect_id": prospect_id, "asks": {}} for prospect_id in sorted(changes)]
    insert_ignore(session, CountedAsk, rows, returning="prospect_id")
    increments = []
    query = select(CountedAsk).where(CountedAsk.prospect_id.in_(changes))
    for stored in session.scalars(query.order_by(CountedAsk.prospect_id).with_for_update()).all():
        increments += stored.increments(-1)
        asks = changes[stored.prospect_id]
        asks.update(stored.asks)
        stored.asks = dict(asks)
        increments += stored.increments(1)
    session.flush()
    return increments
