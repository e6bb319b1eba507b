"""Counts activities that have been held."""

from collections.abc import Iterator
from datetime import date
from typing import Self

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event
from services.metrics.counters.latest_state import LatestState
from services.metrics.counters.models import Increment


class CountedActivity(LatestState):
    __tablename__ = "counted_activity"

    unit: Mapped[str] = mapped_column(String(64))
    kind: Mapped[str] = mapped_column(String(40))
    held_on: Mapped[date]
    held: Mapped[bool]
    members: Mapped[int]
    guests: Mapped[int]

    @classmethod
    def from_event(cls, event: Event) -> Self:
        data = dict(event.data)
        return cls(
            id=data.pop("activity_id"), held=event.type == "campaign.activity_held.v1", **data
        )

    def increments(self, sign: int) -> Iterator[Increment]:
        if not self.held:
            return
        if self.kind == "decision_meeting":
            yield Increment(self.unit, "decision_meetings", self.held_on, sign)
        else:
            yield Increment(self.unit, f"activities.{self.kind}", self.held_on, sign)
            yield Increment(self.unit, "participants", self.held_on, sign * self.members)
            yield Increment(self.unit, "guests", self.held_on, sign * self.guests)
