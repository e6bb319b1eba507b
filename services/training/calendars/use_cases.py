from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.errors import Conflict, Forbidden, NotFound, Unauthorized
from infra.formats.ical import Occasion
from infra.organisation.tree import ROOT, Tree
from infra.security.url_keys import digest, new_key
from services.training.calendars.models import ParticipantCalendar
from services.training.courses.models import Course
from services.training.enrolments.models import Enrolment
from services.training.members.queries import former_members, resolve_merged_ids
from services.training.obligations.queries import units_of_members
from services.training.sessions.calendar import calendar_entry
from services.training.sessions.models import CourseSession

HISTORY_PERIOD = timedelta(days=365)


def create_calendar(
    session: Session, tree: Tree, unit: str, member_id: UUID, calendar_id: UUID
) -> tuple[ParticipantCalendar, str | None]:
    """Create a member's calendar for a caller whose token is scoped to `unit`.

    Returns the calendar and its key. The key is None if the calendar already existed.
    """
    check_member_within(session, tree, member_id, unit)
    if _has_left(session, member_id):
        raise Conflict("The member has left the party. Only present members get a calendar.")
    key = new_key()
    calendar = ParticipantCalendar(
        id=calendar_id, member_id=member_id, digest=digest(key), made_at=clock.now(), unit=unit
    )
    stored, new = create_one(
        session, calendar, is_replay=lambda other: other.member_id == member_id
    )
    return stored, key if new else None


def check_member_within(session: Session, tree: Tree, member_id: UUID, unit: str) -> None:
    """Check that the member belongs to `unit` or one of its descendants.

    Raises NotFound for an unknown member, and Forbidden for a member of another unit.
    """
    member_unit = _unit_of_member(session, member_id)
    if member_unit is None:
        raise NotFound("There is no such member.")
    if unit != ROOT and not tree.within(member_unit, unit):
        raise Forbidden("The token does not reach the member's unit. Use one that does.")


def check_key(session: Session, tree: Tree, calendar: ParticipantCalendar, key: str) -> None:
    """Raise Unauthorized unless the key is valid for the calendar.

    The key stops working when the member leaves the party or moves out of the unit that created the
    calendar. This prevents a unit from tracking its former members.
    """
    unit = _unit_of_member(session, calendar.member_id) or ROOT
    has_moved = calendar.unit != ROOT and not tree.within(unit, calendar.unit)
    if has_moved or _has_left(session, calendar.member_id) or not calendar.is_opened_by(key):
        raise Unauthorized("The key is wrong or no longer valid. Create a new calendar.")


def _has_left(session: Session, member_id: UUID) -> bool:
    return bool(former_members(session, resolve_merged_ids(session, [member_id]).values()))


def _unit_of_member(session: Session, member_id: UUID) -> str | None:
    current_id = resolve_merged_ids(session, [member_id])[member_id]
    return units_of_members(session, [current_id]).get(current_id)


def delete_calendars(session: Session, members: Collection[UUID]) -> None:
    session.execute(delete(ParticipantCalendar).where(ParticipantCalendar.member_id.in_(members)))


def calendar_entries(session: Session, tree: Tree, member_id: UUID) -> tuple[Occasion, ...]:
    """Return the member's course sessions as calendar entries, oldest first."""
    current_id = resolve_merged_ids(session, [member_id])[member_id]
    query = (
        select(CourseSession, Course)
        .join(Course, Course.id == CourseSession.course_id)
        .join(Enrolment, Enrolment.session_id == CourseSession.id)
        .where(Enrolment.member_id == current_id, Enrolment.state == "enrolled")
        # Skip always-open courses, which have no date.
        .where(CourseSession.id != Course.id)
        .where(CourseSession.starts_on >= clock.today() - HISTORY_PERIOD)
        .order_by(CourseSession.starts_on.desc(), CourseSession.id.desc())
    )
    rows = session.execute(query).all()
    return tuple(
        calendar_entry(tree, course_session, course) for course_session, course in reversed(rows)
    )
