from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError, fields, validate

from infra.clock import STOCKHOLM
from infra.security.cell_suppression import MIN_PEOPLE
from infra.validation.fields import Code, Count, Day, Flag, Id, Moment, NewId, Text, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.training.sessions.models import CANCEL_REASONS, MODES, STATUSES

FIRST_START = datetime(1900, 1, 2, tzinfo=STOCKHOLM)
LAST_END = datetime(2100, 1, 1, tzinfo=UTC)
MAX_CAPACITY = 10_000


class SessionTime(Moment):
    def __init__(self, **kwargs: Any) -> None:
        bounds = validate.Range(FIRST_START, LAST_END, error="Is before 1900 or after 2099.")
        super().__init__(validate=bounds, **kwargs)


class SessionLink(Text):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=500, **kwargs)
        self.validators.append(validate.URL(schemes={"https"}, error="Must start with https://."))


@dataclass(frozen=True, kw_only=True)
class SessionRequest:
    """A course session to plan, with either a date or start and end times.

    `place` is the municipality code, and `address` is the venue. Members of all units can attend
    unless `open` is false.
    """

    id: Annotated[UUID, NewId()]
    course_id: Annotated[UUID, Id(required=True)]
    unit: Annotated[str, Code(required=True)]
    starts_on: Annotated[date | None, Day(load_default=None)]
    starts_at: Annotated[datetime | None, SessionTime(load_default=None, allow_none=True)]
    ends_at: Annotated[datetime | None, SessionTime(load_default=None, allow_none=True)]
    mode: Annotated[str, Word(*MODES, required=True)]
    place: Annotated[str | None, Code(load_default=None, allow_none=True)]
    address: Annotated[str | None, Text(high=200, load_default=None, allow_none=True)]
    link: Annotated[str | None, SessionLink(load_default=None, allow_none=True)]
    capacity: Annotated[int | None, Count(1, MAX_CAPACITY, load_default=None, allow_none=True)]
    open: Annotated[bool, Flag(load_default=True)]

    def __post_init__(self) -> None:
        if self.starts_on is None and self.starts_at is None:
            raise ValidationError("Send `starts_on`, or `starts_at` and `ends_at`.", "starts_on")


@dataclass(frozen=True, kw_only=True)
class SessionChange:
    """The fields to change. Omitted fields keep their values."""

    starts_at: Annotated[datetime, SessionTime()] = UNSET
    ends_at: Annotated[datetime, SessionTime()] = UNSET
    place: Annotated[str | None, Code(allow_none=True)] = UNSET
    address: Annotated[str | None, Text(high=200, allow_none=True)] = UNSET
    link: Annotated[str | None, SessionLink(allow_none=True)] = UNSET
    capacity: Annotated[int | None, Count(1, MAX_CAPACITY, allow_none=True)] = UNSET
    open: Annotated[bool, Flag()] = UNSET


@dataclass(frozen=True, kw_only=True)
class SessionResponse(SessionRequest):
    """A course session. `grade` is its mean rating, or null with too few reviews."""

    status: Annotated[str, Word(*STATUSES)]
    cancel_reason: Annotated[str | None, Word(*CANCEL_REASONS, allow_none=True)]
    version: Annotated[int, Count(1)]
    grade: Annotated[float | None, fields.Float(allow_none=True, validate=validate.Range(1, 5))]
    reviews: Annotated[int | None, Count(MIN_PEOPLE, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class SessionsQuery(UnitPageQuery):
    course_id: Annotated[UUID | None, Id(load_default=None)]
    from_: Annotated[date | None, Day(data_key="from", load_default=None)]


@dataclass(frozen=True, kw_only=True)
class SessionCancelRequest:
    reason: Annotated[str, Word(*CANCEL_REASONS, required=True)]
