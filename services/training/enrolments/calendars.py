"""Lists a member's course sessions for their calendar, and checks who may read them."""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.correspondence.occasions import OwnOccasions, OwnOccasionsRequest
from infra.domain.tree import ROOT, Tree
from infra.errors import NO_SUCH_MEMBER, NotFound, based_on_copy
from services.training.courses.models import CourseSession
from services.training.enrolments.invitations import details_of
from services.training.enrolments.models import Enrolment
from services.training.known_members import resolve_merged_ids
from services.training.obligations.queries import units_of_members


def check_member_within(session: Session, tree: Tree, member_id: UUID, unit: str) -> None:
    """Check that the member belongs to `unit` or one of its descendants.

    Raises the same NotFound for an unknown member as for a member of another unit.
    """
    member_unit = _unit_of_member(session, member_id)
    if member_unit is None or (unit != ROOT and not tree.within(member_unit, unit)):
        raise based_on_copy(NotFound(NO_SUCH_MEMBER))


def _unit_of_member(session: Session, member_id: UUID) -> str | None:
    current_id = resolve_merged_ids(session, [member_id])[member_id]
    return units_of_members(session, [current_id]).get(current_id)


def list_own_occasions(session: Session, tree: Tree, request: OwnOccasionsRequest) -> OwnOccasions:
    """Return the course sessions in which the member has a seat, oldest first."""
    current_id = resolve_merged_ids(session, [request.member_id])[request.member_id]
    query = (
        select(CourseSession)
        .join(Enrolment, Enrolment.session_id == CourseSession.id)
        .where(Enrolment.member_id == current_id, Enrolment.state == "enrolled")
        # Skip always-open courses, which have no date.
        .where(CourseSession.id != CourseSession.course_id)
        .where(CourseSession.starts_on >= request.since)
        .order_by(CourseSession.starts_on, CourseSession.id)
    )
    return OwnOccasions(items=[details_of(session, tree, each) for each in session.scalars(query)])
