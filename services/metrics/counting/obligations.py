"""Counts the members who are owed training, who got an offer on time, and who took part."""

from collections.abc import Iterator
from datetime import date
from typing import Self

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event
from services.metrics.counting.counters import Increment
from services.metrics.counting.latest_state import LatestState
from services.metrics.counting.measures import MeasureFamily
from services.metrics.counting.schemas import ObligationData

LEADER_EDUCATION = "leader_education"
CANCELLED_EVENT = "training.obligation_cancelled.v1"

DUE = MeasureFamily(".due")
MET = MeasureFamily(".met")
"""A share's numerator. Only a call or offer in time counts, except for leader education."""
TOOK_PART = MeasureFamily(".took_part")


class CountedObligation(LatestState):
    """The latest state of a training obligation. `counted` is false if it is cancelled."""

    __tablename__ = "counted_obligation"

    unit: Mapped[str] = mapped_column(String(64))
    kind: Mapped[str] = mapped_column(String(40))
    due_on: Mapped[date | None]
    counted: Mapped[bool]
    on_time: Mapped[bool]
    took_part: Mapped[bool]

    @classmethod
    def from_event(cls, event: Event[ObligationData]) -> Self:
        data = event.data
        return cls(
            id=data.obligation_id,
            version=data.version,
            unit=data.unit,
            kind=data.kind,
            due_on=data.due_on,
            counted=event.type != CANCELLED_EVENT,
            on_time=bool(data.on_time),
            took_part=data.completed_on is not None,
        )

    def increments(self, sign: int) -> Iterator[Increment]:
        if self.counted and self.due_on is not None:
            yield Increment(self.unit, DUE.of(self.kind), self.due_on, sign)
            if self.on_time:
                yield Increment(self.unit, MET.of(self.kind), self.due_on, sign)
            if self.took_part:
                yield Increment(self.unit, TOOK_PART.of(self.kind), self.due_on, sign)
