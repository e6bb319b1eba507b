"""Lists expiring mandates, candidates and office holders for a nominating committee."""

from collections import defaultdict
from uuid import UUID

from sqlalchemy import Select, distinct, func
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page
from infra.organisation.tree import Tree
from services.membership.assignments.models import Assignment
from services.membership.assignments.queries import select_assignments
from services.membership.assignments.schemas import AssignmentsQuery
from services.membership.segments.published_numbers import share_of_holders
from services.membership.tasks.consents import TaskConsent, consenting_members
from services.membership.tasks.schemas import Candidates, Holders, NominationsQuery

MAX_CANDIDATES = 50
"""The maximum number of member ids listed per competence."""


def select_ending_mandates(tree: Tree, query: NominationsQuery) -> Select[Assignment]:
    until = clock.add_months(clock.today(), query.months)
    return _select_elected(tree, query.unit).where(Assignment.mandate_until <= until)


def ending_mandates(session: Session, tree: Tree, query: NominationsQuery) -> Page[Assignment]:
    """Return elected posts in the unit's subtree whose mandates end soon, earliest first."""
    order = (Assignment.mandate_until, Assignment.id)
    return page(session, select_ending_mandates(tree, query), order, query, ascending=True)


def candidates_by_competence(session: Session, tree: Tree, unit: str) -> list[Candidates]:
    """Return the members willing to stand for elected posts, grouped by competence."""
    by_competence: dict[str, list[UUID]] = defaultdict(list)
    for member in consenting_members(session, tree, [unit], TaskConsent.posts):
        for competence in member.competences:
            by_competence[competence].append(member.id)
    return [
        Candidates(competence=word, members=len(ids), member_ids=ids[:MAX_CANDIDATES])
        for word, ids in sorted(by_competence.items())
    ]


def office_holders(session: Session, tree: Tree, unit: str) -> Holders:
    """Count the members who hold elected posts in a unit and its sub-units.

    The result also gives the fractions of young members, union members and women. These fractions
    come from the latest published segment counts. They group officials by the unit of their
    membership, not by the unit of their post.
    """
    query = _select_elected(tree, unit).with_only_columns(
        func.count(distinct(Assignment.member_id))
    )
    return Holders(
        members=session.scalar(query) or 0,
        young=share_of_holders(session, unit, "young"),
        union=share_of_holders(session, unit, "union_active"),
        women=share_of_holders(session, unit, "women"),
    )


def _select_elected(tree: Tree, unit: str) -> Select[Assignment]:
    return select_assignments(tree, AssignmentsQuery(unit=unit, role="elected_post", open=True))
