"""The tables of courses, their prerequisites and their sessions."""

from datetime import UTC, date, datetime, timedelta
from typing import Annotated, cast
from uuid import UUID

from marshmallow import validate
from sqlalchemy import JSON, ColumnElement, ForeignKey, String, false, func, literal, types
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, mapped_column

from infra.contracts.occasions import Mode
from infra.core.errors import Conflict
from infra.database import Base, UtcDateTime
from infra.database.idempotent_create import Replayable
from infra.domain.revisions import Revisable
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import TRAINING_OBLIGATIONS
from infra.validation.fields import ChoiceField, Text

OBLIGATION_KINDS = tuple(kind for kind in TRAINING_OBLIGATIONS if kind in PROGRAMME.obligations)
COURSE_KINDS = tuple(PROGRAMME.course_kinds)
CourseKind = Annotated[str, ChoiceField(*COURSE_KINDS)]

Link = Annotated[
    str, Text(max_length=500), validate.URL(schemes={"https"}, error="Must start with https://.")
]

INTRODUCTION_ID = UUID("00000000-0000-4000-8000-000000000001")
"""The id of the built-in introductory course, which members take online on their own pages."""


class Course(Replayable):
    """A course owned by a unit. Each change increments `version`.

    A course in several parts is stored as one course that has the parts as prerequisites.

    If `always_open` is true, the course is self-paced. A self-paced course has one CourseSession,
    with the same id and `link` as the course.
    """

    __tablename__ = "course"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(String(40))
    title: Mapped[str] = mapped_column(String(200))
    unit: Mapped[str] = mapped_column(String(64))
    description: Mapped[str | None] = mapped_column(types.Text)
    partner_names: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    always_open: Mapped[bool] = mapped_column(server_default=false())
    link: Mapped[str | None] = mapped_column(String(500))
    version: Mapped[int] = mapped_column(server_default="1")
    digest: Mapped[bytes | None]  # A hash of the creating request, by which a retry is recognised.


class Requirement(Base):
    """A member must complete one course before enrolling in another."""

    __tablename__ = "course_requirement"

    course_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)
    required_id: Mapped[UUID] = mapped_column(ForeignKey("course.id"), primary_key=True)


STATUSES = ("planned", "cancelled")
CANCEL_REASONS = ("too_few", "illness", "weather", "premises", "moved", "other")
MAX_LENGTH = timedelta(days=400)
# When and where a session is held. Changing any of these moves the session.
MOVING_FIELDS = ("starts_on", "starts_at", "ends_at", "mode", "place", "address", "link")
CHANGEABLE_FIELDS = (*MOVING_FIELDS, "ends_on", "capacity", "open")


BEFORE_ANY_TIME = datetime(1970, 1, 1, tzinfo=UTC)


class CourseSession(Replayable, Revisable):
    """A scheduled session of a course, held by a unit.

    `place` is the municipality code, and `address` is the venue. If `open` is true, members of
    other units can attend.

    `version` rises with each change to the session, and `seat_changes` counts the events about its
    enrolments. The mail service uses their sum as the version of its calendar invitations.
    """

    __tablename__ = "course_session"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    course_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    starts_on: Mapped[date]
    starts_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    ends_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    ends_on: Mapped[date | None]
    """The day of `ends_at` in local time, which SQL cannot derive."""
    mode: Mapped[Mode] = mapped_column(String(20))
    place: Mapped[str | None] = mapped_column(String(64))
    address: Mapped[str | None] = mapped_column(String(200))
    link: Mapped[str | None] = mapped_column(String(500))
    capacity: Mapped[int | None]
    open: Mapped[bool]
    status: Mapped[str] = mapped_column(String(20), server_default="planned")
    cancel_reason: Mapped[str | None] = mapped_column(String(20))
    # The organiser has reported that there are no more completions to record.
    nobody_completed: Mapped[bool] = mapped_column(default=False, server_default=false())
    version: Mapped[int] = mapped_column(server_default="1")
    seat_changes: Mapped[int] = mapped_column(server_default="0")
    digest: Mapped[bytes | None]  # A hash of the creating request, by which a retry is recognised.

    @property
    def always_open(self) -> bool:
        """Whether this is the single, unscheduled session that stands for a self-paced course."""
        return self.id == self.course_id

    @classmethod
    def dated_condition(cls) -> ColumnElement[bool]:
        """`not always_open` as an SQL condition."""
        return cls.id != cls.course_id

    @hybrid_property
    def order_in_day(self) -> datetime:
        """`starts_at` as a sort key, in which a session without a time of day comes first."""
        return self.starts_at or BEFORE_ANY_TIME

    @order_in_day.inplace.expression
    @classmethod
    def _order_in_day_in_sql(cls) -> ColumnElement[datetime]:
        return func.coalesce(cls.starts_at, literal(BEFORE_ANY_TIME, UtcDateTime))

    @property
    def calendar_uid(self) -> str:
        return f"{self.id}@session.samtal"

    @property
    def has_begun(self) -> bool:
        if self.starts_at is None:
            return self.starts_on <= clock.today()
        return self.starts_at <= clock.now()

    @classmethod
    def begun_condition(cls) -> ColumnElement[bool]:
        """`has_begun` as an SQL condition."""
        timed_condition = cls.starts_at.is_not(None)
        return (timed_condition & (cls.starts_at <= clock.now())) | (
            ~timed_condition & (cls.starts_on <= clock.today())
        )

    @property
    def is_over(self) -> bool:
        if self.always_open:
            return False
        if self.ends_at is None:
            return self.starts_on < clock.today()
        return self.ends_at <= clock.now()

    @property
    def is_upcoming(self) -> bool:
        """Whether the session has a date, and is neither over nor cancelled."""
        return self.status == "planned" and not (self.always_open or self.is_over)

    @property
    def last_day(self) -> date:
        return self.ends_on or self.starts_on

    @property
    def is_queue_closed(self) -> bool:
        """Whether it is too late for a waiting member to get a seat.

        That is so once a one-day session has begun, and from the last day of a longer session.
        """
        return not self.always_open and self.has_begun and self.last_day <= clock.today()

    @property
    def last_offer_day(self) -> date:
        """The last day on which an offer of this session counts."""
        if self.always_open:
            return date.max  # Every offer counts.
        if self.status != "planned":
            return date.min  # No offer counts.
        return self.last_day

    def check_not_self_paced(self) -> None:
        if self.always_open:
            raise Conflict(
                "course_always_open",
                "The course is always open. Change `always_open` of the course instead.",
            )

    def check_planned(self) -> None:
        if self.status == "cancelled":
            raise Conflict(
                "course_session_cancelled",
                "The session was cancelled. Choose or create another one.",
            )

    def has_details_of(self, other: "CourseSession") -> bool:
        return all(getattr(self, name) == getattr(other, name) for name in CHANGEABLE_FIELDS)

    def change(self, changed: "CourseSession") -> None:
        """Copy the editable fields from the given course session."""
        self.check_not_self_paced()
        self.check_planned()
        for name in CHANGEABLE_FIELDS:
            setattr(self, name, getattr(changed, name))
        if not self.has_begun:
            # The session was moved into the future, so a report on who completed it is void.
            self.nobody_completed = False

    def cancel(self, reason: str) -> bool:
        """Cancel the course session.

        Returns False if it was already cancelled for the same reason.
        """
        self.check_not_self_paced()
        if self.cancel_reason == reason:
            return False
        self.check_planned()
        self.status = "cancelled"
        self.cancel_reason = reason
        return True


EARLIEST_FIRST = (
    CourseSession.starts_on,
    cast("ColumnElement[datetime]", CourseSession.order_in_day),
    CourseSession.id,
)
