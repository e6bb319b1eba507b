"""Personal calendars of the course sessions that a member is enrolled in."""

from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden, NotFound, Unauthorized
from infra.formats.ical import Occasion
from infra.organisation.own_calendars import WRONG_KEY, OwnCalendarKey
from infra.organisation.tree import ROOT, Tree
from services.training.courses.models import Course, CourseSession
from services.training.courses.sessions import calendar_entry
from services.training.enrolments.models import Enrolment
from services.training.known_members import former_members, merged_ids, resolve_merged_ids
from services.training.obligations.queries import units_of_members


class ParticipantCalendar(OwnCalendarKey):
    __tablename__ = "participant_calendar"


HISTORY_PERIOD = timedelta(days=365)


def check_member_within(session: Session, tree: Tree, member_id: UUID, unit: str) -> None:
    """Check that the member belongs to `unit` or one of its descendants.

    Raises NotFound for an unknown member, and Forbidden for a member of another unit.
    """
    member_unit = _unit_of_member(session, member_id)
    if member_unit is None:
        raise NotFound("There is no such member.")
    if unit != ROOT and not tree.within(member_unit, unit):
        raise Forbidden("The token does not reach the member's unit. Use one that does.")


def owner_of_key(session: Session, key: str) -> UUID:
    """Return the member whose calendar the key opens. Raises Unauthorized if it opens none."""
    member_id = ParticipantCalendar.owner(session, key)
    if member_id is None or not is_current(session, member_id):
        raise Unauthorized(WRONG_KEY)
    return member_id


def is_current(session: Session, member_id: UUID) -> bool:
    """Return whether the member has neither left nor been merged into another."""
    return not former_members(session, [member_id]) and not merged_ids(session, [member_id])


def _unit_of_member(session: Session, member_id: UUID) -> str | None:
    current_id = resolve_merged_ids(session, [member_id])[member_id]
    return units_of_members(session, [current_id]).get(current_id)


def delete_calendars(session: Session, members: Collection[UUID]) -> None:
    ParticipantCalendar.delete_all(session, members)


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
