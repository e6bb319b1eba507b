"""The requests and responses of the routes for course sessions."""

from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, validate

from infra.contracts.occasions import Mode
from infra.core.ids import new_id
from infra.domain.revisions import Revised, derive_revision
from infra.localisation.clock import TIME_ZONE
from infra.validation.fields import ChoiceField, Code, IsoDate, NewId, StrictInt, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.courses.models import (
    CANCEL_REASONS,
    STATUSES,
    CourseKind,
    CourseSession,
    Link,
)

FIRST_START = datetime(1900, 1, 2, tzinfo=TIME_ZONE)
LAST_END = datetime(2100, 1, 1, tzinfo=UTC)
MAX_CAPACITY = 10_000

Municipality = Annotated[str | None, Code(data_key="municipality")]
"""The column `place`, which has another name in the API, where a place is a venue."""

SessionTime = Annotated[
    datetime, validate.Range(FIRST_START, LAST_END, error="Is before 1900 or after 2099.")
]


@dataclass(frozen=True, kw_only=True)
class SessionRequest:
    """A course session to plan, with either a date or start and end times."""

    id: NewId = field(default_factory=new_id)
    course_id: UUID
    unit: UnitCode
    """The code of the unit that holds the session."""
    starts_on: date | None = None
    """The first day. It defaults to the day of `starts_at` in local time."""
    starts_at: SessionTime | None = None
    """When the session starts, or null if it only has a day."""
    ends_at: SessionTime | None = None
    """When the session ends. Required with `starts_at`."""
    mode: Mode
    """Whether members attend in person, online or in either way."""
    place: Municipality = None
    """The code of the municipality where it is held."""
    address: Annotated[str | None, Text(max_length=200)] = None
    """The venue."""
    link: Link | None = None
    """The online meeting's URL. Required for a remote or hybrid session with a start time."""
    capacity: Annotated[int | None, StrictInt(1, MAX_CAPACITY)] = None
    """The number of seats, or null for no limit."""
    open: bool = True
    """Whether members of other units can attend."""

    def __post_init__(self) -> None:
        if self.starts_on is None and self.starts_at is None:
            raise ValidationError("Send `starts_on`, or `starts_at` and `ends_at`.", "starts_on")


@dataclass(frozen=True, kw_only=True)
class SessionChange(Revised):
    """The fields to change. Omitted fields keep their values."""

    starts_on: date = UNSET
    """The new day of a session without times. Otherwise the day follows `starts_at`."""
    starts_at: SessionTime = UNSET
    """When the session starts."""
    ends_at: SessionTime = UNSET
    """When the session ends."""
    mode: Mode = UNSET
    """Whether members attend in person, online or in either way."""
    place: Municipality = UNSET
    """The code of the municipality where it is held."""
    address: Annotated[str | None, Text(max_length=200)] = UNSET
    """The venue."""
    link: Link | None = UNSET
    """The online meeting's URL."""
    capacity: Annotated[int | None, StrictInt(1, MAX_CAPACITY)] = UNSET
    """The number of seats, or null for no limit. It cannot be below the seats that are taken."""
    open: bool = UNSET
    """Whether members of other units can attend."""


@dataclass(frozen=True, kw_only=True)
class SessionResponse(SessionRequest):
    """A course session, with its numbers of participants."""

    title: str
    """The course's title."""
    kind: CourseKind
    """The course's kind."""
    enrolled: int
    """The number of members with a seat."""
    waiting: int
    """The number of members on the waiting list."""
    completed: int
    """The number of members who completed the course in this session."""
    nobody_completed: bool
    """Whether the organiser reported that nobody completed it, except those in `completed`."""
    status: Annotated[str, ChoiceField(*STATUSES)]
    """The session's status. It remains `planned` even after the session has taken place."""
    cancel_reason: Annotated[str | None, ChoiceField(*CANCEL_REASONS)]
    """Why the session was cancelled."""
    version: Annotated[int, StrictInt(1)]
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(CourseSession, SessionResponse)


@dataclass(frozen=True, kw_only=True)
class SessionsQuery(UnitPageQuery):
    stage: Annotated[str | None, ChoiceField("upcoming", "begun", "unreported")] = None
    """Only sessions that are `upcoming`, or have `begun` (latest first). Omits self-paced ones.

    A session is `unreported` from its end until it has a completion on its last day or later, or
    is reported as `nobody_completed`.
    """
    course_id: UUID | None = None
    """Only sessions of this course."""
    from_: Annotated[date | None, IsoDate(data_key="from")] = None
    """Only sessions that start on this day or later."""
    to: Annotated[date | None, IsoDate()] = None
    """Only sessions that start on this day or earlier."""


@dataclass(frozen=True, kw_only=True)
class SessionCancelRequest(Revised):
    reason: Annotated[str, ChoiceField(*CANCEL_REASONS)]
    """Why the session is cancelled."""
