"""Plans, changes and lists course sessions, such as member education in Malmö on 12 March.

A course session has either only a day, or also start and end times. A self-paced course
(`always_open`) instead has one placeholder session, whose id is the course's id.
"""

from dataclasses import replace
from datetime import UTC, date

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import Created
from infra.database.idempotent_create import create_one, digest
from infra.database.paging import Page, page
from infra.database.queries import equality_filters, subtree_condition
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.events.versions import next_version
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import UNSET, from_attributes, provided_fields
from services.training.courses.events import SessionChanged, SessionMoved
from services.training.courses.models import (
    EARLIEST_FIRST,
    MAX_LENGTH,
    MOVING_FIELDS,
    Course,
    CourseSession,
)
from services.training.courses.session_schemas import (
    SessionChange,
    SessionRequest,
    SessionResponse,
    SessionsQuery,
)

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
    return page(session, course_sessions, EARLIEST_FIRST, query, ascending=query.stage != "begun")


def plan_session(session: Session, tree: Tree, request: SessionRequest) -> Created[CourseSession]:
    planned = _new_session(request)
    planned.digest = digest(request)  # A retry is recognised by this hash of the request.

    def check() -> None:
        # A session is `always_open` if it has its course's id, which is reserved for that purpose.
        if planned.always_open:
            raise invalid("id", "This is the id of the course. Use another one.")
        _check_details(tree, planned)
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
    details = {name: value for name, value in provided_fields(change).items() if name != "revision"}
    request = replace(from_attributes(SessionRequest, course_session), **details)
    if request.starts_at is not None and change.starts_on is UNSET:
        # Clear the date, so that it is derived from the start time.
        request = replace(request, starts_on=None)
    requested = _new_session(request)  # Never stored: it is only checked, compared and copied from.
    if course_session.has_details_of(requested):
        return False
    _check_details(tree, requested)
    is_moved = any(
        getattr(course_session, name) != getattr(requested, name) for name in MOVING_FIELDS
    )
    course_session.change(requested)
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


def _check_details(tree: Tree, planned: CourseSession) -> None:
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
