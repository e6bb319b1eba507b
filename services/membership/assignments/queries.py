from collections.abc import Sequence
from datetime import date
from uuid import UUID

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within, matches
from infra.organisation.posts import POSTS
from infra.organisation.tree import Tree
from infra.organisation.units import Unit
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import AssignmentsQuery


def lock_open_assignments(session: Session, member_id: UUID) -> Sequence[Assignment]:
    """The member's open assignments, locked until the commit."""
    query = select(Assignment).where(
        Assignment.member_id == member_id, Assignment.ended_on.is_(None)
    )
    return session.scalars(query.order_by(Assignment.id).with_for_update()).all()


def first_assignment_day(session: Session, member_id: UUID) -> date | None:
    query = select(func.min(Assignment.started_on))
    return session.scalar(query.where(Assignment.member_id == member_id, ~Assignment.voided))


def list_assignments(session: Session, tree: Tree, query: AssignmentsQuery) -> Page[Assignment]:
    """Return the assignments of a unit and its descendants, latest start first."""
    children = select(Unit.code).where(Unit.parent == query.unit)
    statement: Select[Assignment] = select(Assignment).where(
        is_within(Assignment.unit, tree, query.unit),
        ~Assignment.voided,
        agrees(Assignment.ended_on.is_(None), query.open),
        agrees(Assignment.unit == query.unit, query.own),
        agrees(Assignment.unit.in_(children), query.children),
        agrees(Assignment.role.in_(POSTS), query.posts),
        *matches(Assignment, query, "role", "member_id"),
    )
    return page(session, statement, (Assignment.started_on, Assignment.id), query)
