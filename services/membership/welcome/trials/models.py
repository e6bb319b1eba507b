from datetime import date, datetime
from typing import Any, Literal
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.database.idempotent_create import Replayable

Outcome = Literal["did_introduction", "attended", "took_task", "paid", "stayed"]
Status = Literal["enrolling", "waiting", "finished", "stopped"]
RUNNING: tuple[Status, ...] = ("enrolling", "waiting")


class Trial(Replayable):
    """A randomised trial, which enrols `size` new members and observes each for `days` days.

    `ends_on` is set once the trial is full or stopped. `groups` holds each arm's final counts.
    `hoped_points` is the smallest worthwhile difference between the arms, in percentage points.
    """

    __tablename__ = "trial"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(200))
    arms: Mapped[list[dict[str, Any]]] = mapped_column(JSON)
    outcome: Mapped[Outcome] = mapped_column(String(20))
    days: Mapped[int]
    size: Mapped[int]
    hoped_points: Mapped[int]
    started_at: Mapped[datetime] = mapped_column(Instant)
    status: Mapped[Status] = mapped_column(String(10))
    enrolled: Mapped[int]
    ends_on: Mapped[date | None]
    groups: Mapped[list[dict[str, Any]]] = mapped_column(JSON)


class RandomAssignment(Base):
    """The arm of an A/B test that a member was randomly assigned to. Deleted when the test ends.

    The boolean columns keep the member's results if the member is erased. `has_outcome` is also set
    when a member pays their fee, because the payment's date cannot be looked up later. If two
    members are merged, the row keeps its original `member_id`.
    """

    __tablename__ = "random_assignment"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    trial_id: Mapped[UUID] = mapped_column(ForeignKey("trial.id"), index=True)
    member_id: Mapped[UUID | None] = mapped_column(ForeignKey("member.id"), unique=True)
    number: Mapped[int | None]
    arm: Mapped[int]
    enrolled_on: Mapped[date | None]
    last_day: Mapped[date | None]
    opted_out: Mapped[bool] = mapped_column(default=False)
    was_called: Mapped[bool] = mapped_column(default=False)
    was_reached: Mapped[bool] = mapped_column(default=False)
    has_address: Mapped[bool] = mapped_column(default=False)
    has_outcome: Mapped[bool] = mapped_column(default=False)
