"""The welcome officer's list of new members."""

from collections.abc import Sequence
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, Row, and_, exists, func, or_, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.schema import UNSET, from_attributes
from services.membership.assignments.models import Assignment
from services.membership.assignments.schemas import VacanciesQuery
from services.membership.assignments.vacancies import list_vacancies
from services.membership.journeys.models import Journey
from services.membership.journeys.queries import journey_steps
from services.membership.journeys.schemas import Newcomer, WelcomeQuery
from services.membership.members.models import Member
from services.membership.members.queries import member_has_words
from services.membership.mentorships.models import Mentorship

NEW_MEMBER_MONTHS = 6
OWED_MONTHS = 12
"""How many months a new member stays listed while a training offer is still due."""

NO_DUE_DAY = date(9999, 12, 31)


def list_new_members(session: Session, tree: Tree, query: WelcomeQuery) -> Page[Newcomer]:
    """Return the new members of a unit and its descendants.

    They are sorted by the deadline for offering them training, earliest first.
    """
    # Members without a deadline sort last. A cursor cannot hold NULL, so use a far-future date.
    order = func.coalesce(Journey.next_due_on, NO_DUE_DAY).label("due_order")
    statement = (
        select(Member.id, Member.unit, Member.joined_on, Journey.next_due_on, order)
        .outerjoin(Journey, Journey.member_id == Member.id)
        .where(Member.status == "member", Member.is_visible())
        .where(is_new_member())
        .where(is_within(Member.unit, tree, query.unit), *member_has_words(session, query))
    )
    page = page_of_rows(session, statement, (order, Member.id), query, ascending=True)
    steps = journey_steps(session, [row.id for row in page.items])
    items = [
        from_attributes(
            Newcomer,
            steps[row.id],
            member_id=row.id,
            unit=row.unit,
            joined_on=row.joined_on,
            due_on=row.next_due_on,
            contact=UNSET,
        )
        for row in page.items
    ]
    return Page(items, page.next)


def is_new_member() -> ColumnElement[bool]:
    """SQL condition for a member who is outer-joined with their `Journey`."""
    since = clock.add_months(clock.today(), -NEW_MEMBER_MONTHS)
    owed_since = clock.add_months(clock.today(), -OWED_MONTHS)
    return and_(
        Member.joined_on >= owed_since,
        or_(Member.joined_on >= since, Journey.next_due_on.is_not(None)),
    )


def units_without_welcome_officer(session: Session, tree: Tree, unit: str) -> Sequence[Row[Any]]:
    all_units = len(tree.subtree(unit))
    query = VacanciesQuery(unit=unit, role="welcome_officer", limit=all_units)
    return list_vacancies(session, tree, query).items


def list_free_mentors(session: Session, tree: Tree, unit: str) -> Sequence[UUID]:
    """Return the ids of mentors without a mentee, in a unit and its descendants."""
    has_mentee = exists().where(
        Mentorship.mentor_id == Assignment.member_id, Mentorship.ended_on.is_(None)
    )
    query = (
        select(Assignment.member_id)
        .join(Member, Member.id == Assignment.member_id)
        .where(Assignment.role == "mentor", Assignment.ended_on.is_(None), ~has_mentee)
        .where(Member.is_visible())
        .where(is_within(Assignment.unit, tree, unit))
        .distinct()
        .order_by(Assignment.member_id)
    )
    return session.scalars(query).all()
