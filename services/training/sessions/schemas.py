from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, validate

from infra.clock import STOCKHOLM
from infra.ids import new_id
from infra.security.cell_suppression import MIN_PEOPLE
from infra.validation.fields import Count, Day, NewId, Text, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.courses.models import CourseKind
from services.training.courses.schemas import Link
from services.training.sessions.models import CANCEL_REASONS, MODES, STATUSES

FIRST_START = datetime(1900, 1, 2, tzinfo=STOCKHOLM)
LAST_END = datetime(2100, 1, 1, tzinfo=UTC)
MAX_CAPACITY = 10_000


SessionTime = Annotated[
    datetime, validate.Range(FIRST_START, LAST_END, error="Is before 1900 or after 2099.")
]


@dataclass(frozen=True, kw_only=True)
class SessionRequest:
    """A course session to plan, with either a date or start and end times.

    `place` is the municipality code, and `address` is the venue. Members of all units can attend
    unless `open` is false.
    """

    id: NewId = field(default_factory=new_id)
    course_id: UUID
    unit: UnitCode
    starts_on: date | None = None
    starts_at: SessionTime | None = None
    ends_at: SessionTime | None = None
    mode: Annotated[str, Word(*MODES)]
    place: UnitCode | None = None
    address: Annotated[str | None, Text(high=200)] = None
    link: Link | None = None
    capacity: Annotated[int | None, Count(1, MAX_CAPACITY)] = None
    open: bool = True

    def __post_init__(self) -> None:
        if self.starts_on is None and self.starts_at is None:
            raise ValidationError("Send `starts_on`, or `starts_at` and `ends_at`.", "starts_on")


@dataclass(frozen=True, kw_only=True)
class SessionChange:
    """The fields to change. Omitted fields keep their values."""

    starts_at: SessionTime = UNSET
    ends_at: SessionTime = UNSET
    place: UnitCode | None = UNSET
    address: Annotated[str | None, Text(high=200)] = UNSET
    link: Link | None = UNSET
    capacity: Annotated[int | None, Count(1, MAX_CAPACITY)] = UNSET
    open: bool = UNSET


@dataclass(frozen=True, kw_only=True)
class SessionResponse(SessionRequest):
    """A course session, with its numbers of participants.

    `grade` is its mean rating, or null with too few reviews.
    """

    title: str
    kind: CourseKind
    enrolled: int
    waiting: int
    completed: int
    status: Annotated[str, Word(*STATUSES)]
    cancel_reason: Annotated[str | None, Word(*CANCEL_REASONS)]
    version: Annotated[int, Count(1)]
    grade: Annotated[float | None, validate.Range(1, 5)]
    reviews: Annotated[int | None, Count(MIN_PEOPLE)]


@dataclass(frozen=True, kw_only=True)
class SessionsQuery(UnitPageQuery):
    """`stage` leaves out courses that are always open. `begun` lists the latest first."""

    stage: Annotated[str | None, Word("upcoming", "begun")] = None
    course_id: UUID | None = None
    from_: Annotated[date | None, Day(data_key="from")] = None


@dataclass(frozen=True, kw_only=True)
class SessionCancelRequest:
    reason: Annotated[str, Word(*CANCEL_REASONS)]
