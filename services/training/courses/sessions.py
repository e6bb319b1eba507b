"""Plans, changes and lists course sessions, such as member education in Malmö on 12 March.

A course session has either only a day, or also start and end times. A self-paced course
(`always_open`) instead has one placeholder session, whose id is the course's id.
"""

from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, timedelta
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, validate
from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import Mode
from infra.core.errors import invalid
from infra.core.ids import new_id
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, subtree_condition
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.events.versions import next_version
from infra.formats.ical import Occasion, local
from infra.localisation import clock
from infra.localisation.clock import TIME_ZONE
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.validation.fields import (
    ChoiceField,
    Code,
    IsoDate,
    NewId,
    StrictInt,
    Text,
    UnitCode,
    Version,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.training.courses.models import (
    CANCEL_REASONS,
    MAX_LENGTH,
    MOVING_FIELDS,
    STATUSES,
    Course,
    CourseKind,
    CourseSession,
    Link,
)
from services.training.events import TrainingEvent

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
class SessionChange:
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
class SessionCancelRequest:
    reason: Annotated[str, ChoiceField(*CANCEL_REASONS)]
    """Why the session is cancelled."""


@dataclass(frozen=True, kw_only=True)
class SessionEvent(TrainingEvent):
    session_id: UUID
    version: Version


@dataclass(frozen=True, kw_only=True)
class SessionMoved(SessionEvent, subject="session/{session_id}"):
    """A course session got another day, time, mode, place or link."""


@dataclass(frozen=True, kw_only=True)
class SessionCancelled(SessionEvent, subject="session/{session_id}"):
    """A course session was cancelled."""


@dataclass(frozen=True, kw_only=True)
class SessionChanged(TrainingEvent, subject="session/{session_id}"):
    """A course session was added, or its details or numbers of participants changed. Fetch it."""

    session_id: UUID


# Publish `session_changed` whenever a course session is added, or a field of its response changes.
announce_changes(CourseSession, lambda key: SessionChanged(session_id=key), SessionResponse)


def list_sessions(
    session: Session, tree: Tree, query: SessionsQuery, *conditions: ColumnElement[bool]
) -> Page[CourseSession]:
    """Return a page of a subtree's sessions, earliest first, or latest first for stage `begun`."""
    course_sessions = select(CourseSession).where(
        subtree_condition(CourseSession.unit, tree, query.unit),
        CourseSession.starts_on.between(query.from_ or date.min, query.to or date.max),
        *equality_filters(CourseSession, query, "course_id"),
        *conditions,
    )
    if query.stage is not None:
        begun_condition = CourseSession.begun_condition()
        course_sessions = course_sessions.where(
            CourseSession.dated_condition(),
            ~begun_condition if query.stage == "upcoming" else begun_condition,
        )
    order = (CourseSession.starts_on, CourseSession.id)
    return page(session, course_sessions, order, query, ascending=query.stage != "begun")


MODE_TEXTS = TEXTS["calendars"]["course_modes"]


def calendar_entry(tree: Tree, course_session: CourseSession, course: Course) -> Occasion:
    """Return a course session as an iCalendar entry.

    A session without start and end times becomes an all-day entry.
    """
    starts: date
    ends: date
    if course_session.starts_at is not None and course_session.ends_at is not None:
        starts = local(course_session.starts_at)
        ends = local(course_session.ends_at)
    else:
        # In iCalendar, the end of an all-day entry is the next day.
        starts = course_session.starts_on
        ends = course_session.starts_on + timedelta(days=1)
    about = [MODE_TEXTS.get(course_session.mode), course_session.link, course.description]
    return Occasion(
        uid=course_session.calendar_uid,
        title=course.title,
        starts=starts,
        ends=ends,
        sequence=course_session.version,
        cancelled=course_session.status == "cancelled",
        about="\n\n".join(filter(None, about)) or None,
        place=venue_of(tree, course_session),
    )


def venue_of(tree: Tree, course_session: CourseSession) -> str | None:
    municipality = tree.get(course_session.place) if course_session.place is not None else None
    parts = [course_session.address, municipality.name if municipality else None]
    return ", ".join(filter(None, parts)) or None


def plan_session(session: Session, tree: Tree, request: SessionRequest) -> Created[CourseSession]:
    planned = _new_session(request)
    planned.digest = digest(request)

    def check() -> None:
        # A session is `always_open` if it has its course's id, which is reserved for that purpose.
        if planned.always_open:
            raise invalid("id", "This is the id of the course. Use another one.")
        _check(tree, planned)
        if session.get(Course, planned.course_id) is None:
            raise invalid("course_id", "There is no such course.")

    return create_one(
        session, planned, check=check, is_replay=lambda stored: stored.digest == planned.digest
    )


def change_session(
    session: Session, tree: Tree, course_session: CourseSession, change: SessionChange
) -> bool:
    """Apply the requested edits to the course session. Return whether anything changed.

    The caller must hold the row lock on the course session.
    """
    request = replace(from_attributes(SessionRequest, course_session), **provided_fields(change))
    if request.starts_at is not None and change.starts_on is UNSET:
        # Clear the date, so that it is derived from the start time.
        request = replace(request, starts_on=None)
    changed = _new_session(request)
    if course_session.has_details_of(changed):
        return False
    _check(tree, changed)
    is_moved = any(
        getattr(course_session, name) != getattr(changed, name) for name in MOVING_FIELDS
    )
    course_session.change(changed)
    course_session.version = next_version(session, course_session.version)
    if is_moved:
        outbox.append(
            session, SessionMoved(session_id=course_session.id, version=course_session.version)
        )
    return True


def sync_self_paced_session(session: Session, course: Course) -> None:
    """Create, reopen or cancel the placeholder session of a self-paced course.

    The session is active while `course.always_open` is true, and cancelled otherwise.
    """
    course_session = session.get(CourseSession, course.id)
    if course_session is not None:
        course_session.status = "planned" if course.always_open else "cancelled"
        course_session.link = course.link
    elif course.always_open:
        request = SessionRequest(
            id=course.id,
            course_id=course.id,
            unit=course.unit,
            starts_on=clock.today(),
            starts_at=None,
            ends_at=None,
            mode="remote",
            place=None,
            address=None,
            link=course.link,
            capacity=None,
            open=True,
        )
        session.add(_new_session(request))


def _new_session(request: SessionRequest) -> CourseSession:
    starts_on = request.starts_on
    if starts_on is None and request.starts_at is not None:
        starts_on = clock.day_of(request.starts_at)
    times = {
        "starts_on": starts_on,
        "starts_at": request.starts_at.astimezone(UTC) if request.starts_at else None,
        "ends_at": request.ends_at.astimezone(UTC) if request.ends_at else None,
        "ends_on": clock.day_of(request.ends_at) if request.ends_at else None,
    }
    return CourseSession(
        **(vars(request) | times),
        status="planned",
        nobody_completed=False,
        version=1,
    )


def _check(tree: Tree, planned: CourseSession) -> None:
    _check_times(planned)
    if planned.mode == "physical" and planned.link is not None:
        raise invalid("link", "A physical session has no link. Remove it.")
    # The meeting link is required only once the course session has a start time.
    if planned.mode != "physical" and planned.link is None and planned.starts_at is not None:
        raise invalid("link", "A remote or hybrid session needs a link.")
    for name, value in (("municipality", planned.place), ("address", planned.address)):
        if planned.mode == "remote" and value is not None:
            raise invalid(name, f"A remote session has no {name}. Remove it.")
    if planned.place and tree.check_known(planned.place, "municipality").kind != "branch":
        raise invalid(
            "municipality", "Use the code of a municipality's branch, and `address` for the rest."
        )
    tree.check_active_on(planned.unit, planned.starts_on)


def _check_times(planned: CourseSession) -> None:
    starts_at = planned.starts_at
    ends_at = planned.ends_at
    if starts_at is None and ends_at is None:
        return
    if starts_at is None or ends_at is None:
        missing = "starts_at" if starts_at is None else "ends_at"
        raise invalid(missing, "Send both `starts_at` and `ends_at`.")
    if clock.day_of(starts_at) != planned.starts_on:
        problem = "The session starts on another day in local time. Correct it or leave it out."
        raise invalid("starts_on", problem)
    if ends_at <= starts_at:
        raise invalid("ends_at", "The session ends before it starts. Use a later end.")
    # Compare calendar days, because a day with a daylight saving change has 23 or 25 hours.
    if clock.day_of(ends_at) - planned.starts_on > MAX_LENGTH:
        raise invalid(
            "ends_at",
            f"The session lasts more than {MAX_LENGTH.days} days. Divide it into several.",
        )
