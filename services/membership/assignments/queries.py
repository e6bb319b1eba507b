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
from services.membership.assignments.events import TASK_ROLES
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import AssignmentsQuery
from services.membership.members.queries import is_hidden_role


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
    statement = select_assignments(tree, query)
    return page(session, statement, (Assignment.started_on, Assignment.id), query)


def select_assignments(tree: Tree, query: AssignmentsQuery) -> Select[Assignment]:
    """A hidden member's posts are included, because a chair above must be able to end them."""
    children = select(Unit.code).where(Unit.parent == query.unit)
    return select(Assignment).where(
        is_within(Assignment.unit, tree, query.unit),
        ~Assignment.voided,
        Assignment.role.in_(POSTS) | ~is_hidden_role(Assignment.member_id, Assignment.unit),
        agrees(Assignment.ended_on.is_(None), query.open),
        agrees(Assignment.unit == query.unit, query.own),
        agrees(Assignment.unit.in_(children), query.children),
        agrees(Assignment.role.in_(POSTS), query.posts),
        agrees(Assignment.role.in_(TASK_ROLES), query.tasks),
        *matches(Assignment, query, "role", "member_id"),
    )
