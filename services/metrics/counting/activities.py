"""Counts activities that have been held."""

from collections.abc import Iterator
from datetime import date
from typing import Self

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event
from services.metrics.counting.counters import Increment
from services.metrics.counting.latest_state import LatestState
from services.metrics.counting.measures import MeasureFamily
from services.metrics.counting.schemas import ActivityData

ACTIVITIES = MeasureFamily("activities.")
PARTICIPANTS = MeasureFamily("participants.")
GUESTS = MeasureFamily("guests.")


class CountedActivity(LatestState):
    __tablename__ = "counted_activity"

    unit: Mapped[str] = mapped_column(String(64))
    kind: Mapped[str] = mapped_column(String(40))
    held_on: Mapped[date]
    held: Mapped[bool]
    members: Mapped[int]
    guests: Mapped[int]

    @classmethod
    def from_event(cls, event: Event[ActivityData]) -> Self:
        data = event.data
        return cls(
            id=data.activity_id,
            version=data.version,
            unit=data.unit,
            kind=data.kind,
            held_on=data.held_on,
            held=event.type == "campaign.activity_held.v1",
            members=data.members,
            guests=data.guests,
        )

    def increments(self, sign: int) -> Iterator[Increment]:
        """Yield the counter increments for this activity and its attendance, if it was held."""
        if self.held:
            amounts = {ACTIVITIES: 1, PARTICIPANTS: self.members, GUESTS: self.guests}
            for family, amount in amounts.items():
                yield Increment(self.unit, family.of(self.kind), self.held_on, sign * amount)
