from dataclasses import replace
from datetime import UTC

from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.errors import invalid
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes, provided_fields
from services.training.courses.models import Course
from services.training.sessions.events import SessionMoved
from services.training.sessions.models import MAX_LENGTH, MOVING_FIELDS, CourseSession
from services.training.sessions.schemas import SessionChange, SessionRequest


def plan_session(
    session: Session, tree: Tree, request: SessionRequest
) -> tuple[CourseSession, bool]:
    planned = _new_session(request)

    def check() -> None:
        if planned.always_open:
            raise invalid("id", "This is the id of the course. Use another one.")
        _check(tree, planned)
        if session.get(Course, planned.course_id) is None:
            raise invalid("course_id", "There is no such course.")

    return create_one(
        session, planned, check=check, is_replay=lambda each: each.planned_as(planned)
    )


def change_session(
    session: Session, tree: Tree, course_session: CourseSession, change: SessionChange
) -> bool:
    """Apply the requested edits to the course session. Return whether anything changed.

    The caller must hold the row lock on the course session.
    """
    request = replace(from_attributes(SessionRequest, course_session), **provided_fields(change))
    if request.starts_at is not None:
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
    if is_moved:
        outbox.append(
            session, SessionMoved(session_id=course_session.id, version=course_session.version)
        )
    return True


def open_always(session: Session, course: Course) -> None:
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
        "starts_at": request.starts_at and request.starts_at.astimezone(UTC),
        "ends_at": request.ends_at and request.ends_at.astimezone(UTC),
    }
    return CourseSession(
        **(vars(request) | times),
        status="planned",
        version=1,
        grades=0,
        grade_sum=0,
        shown_grades=0,
        shown_grade_sum=0,
    )


def _check(tree: Tree, planned: CourseSession) -> None:
    _check_times(planned)
    if planned.mode == "physical" and planned.link is not None:
        raise invalid("link", "A physical session has no link. Remove it.")
    # The meeting link is required only once the course session has a start time.
    if planned.mode != "physical" and planned.link is None and planned.starts_at is not None:
        raise invalid("link", "A remote or hybrid session needs a link.")
    for field in ("place", "address"):
        if planned.mode == "remote" and getattr(planned, field) is not None:
            raise invalid(field, f"A remote session has no {field}. Remove it.")
    if planned.place is not None and tree.check_known(planned.place, "place").kind != "branch":
        raise invalid(
            "place", "Use the code of a municipality's branch, and `address` for the rest."
        )
    tree.check_active_on(planned.unit, planned.starts_on)


def _check_times(planned: CourseSession) -> None:
    starts_at, ends_at = planned.starts_at, planned.ends_at
    if starts_at is None and ends_at is None:
        return
    if starts_at is None or ends_at is None:
        missing = "starts_at" if starts_at is None else "ends_at"
        raise invalid(missing, "Send both `starts_at` and `ends_at`.")
    if clock.day_of(starts_at) != planned.starts_on:
        problem = "The session starts on another day in Stockholm. Correct it or leave it out."
        raise invalid("starts_on", problem)
    if ends_at <= starts_at:
        raise invalid("ends_at", "The session ends before it starts. Use a later end.")
    # Compare calendar days, because a day with a daylight saving change has 23 or 25 hours.
    if clock.day_of(ends_at) - planned.starts_on > MAX_LENGTH:
        raise invalid(
            "ends_at",
            f"The session lasts more than {MAX_LENGTH.days} days. Divide it into several.",
        )
