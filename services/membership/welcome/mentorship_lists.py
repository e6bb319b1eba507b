"""Lists and counts mentorships and mentors.

A mentor is a member who holds the role `mentor`. A mentorship is *open* until it has an `ended_on`.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import Row, Select, func, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import bool_filter, subtree_condition
from infra.programme.tree import Tree
from infra.validation.fields import QueryBool, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.member_details.views import ContactResponse
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import (
    Mentorship,
    MentorshipResponse,
    involved_condition,
    took_place_condition,
)


@dataclass(frozen=True, kw_only=True)
class ListedMentorship(MentorshipResponse):
    """A mentorship in a list. The names need `X-Purpose` and the scope `membership:names`."""

    mentor_name: str | None = UNSET
    mentee_name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class ListedMentor:
    """A member who holds the role of mentor. `mentees` counts their open mentorships.

    The name requires the `X-Purpose` header and the `membership:names` scope.
    """

    id: UUID
    member_id: UUID
    unit: UnitCode
    started_on: date
    mentees: int
    name: str | None = UNSET


@dataclass(frozen=True, kw_only=True)
class Mentor:
    """A member who is a mentor in `unit`. `mentees` is the number of people they now mentor."""

    member_id: UUID
    unit: UnitCode
    mentees: int
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class MentorsResponse:
    mentors: list[Mentor]


@dataclass(frozen=True, kw_only=True)
class MentorshipsQuery(UnitPageQuery):
    """Filters for listing mentorships. `member_id` matches the mentor or the mentee."""

    member_id: UUID | None = None
    open: QueryBool | None = None


def list_mentorships(session: Session, tree: Tree, query: MentorshipsQuery) -> Page[Mentorship]:
    """Return the mentorships of a unit and its descendants, latest start first."""
    statement = select_mentorships(tree, query)
    return page(session, statement, (Mentorship.started_on, Mentorship.id), query)


def select_mentorships(tree: Tree, query: MentorshipsQuery) -> Select[Mentorship]:
    statement: Select[Mentorship] = select(Mentorship).where(
        subtree_condition(Mentorship.unit, tree, query.unit),
        took_place_condition(),
        bool_filter(Mentorship.ended_on.is_(None), query.open),
    )
    if query.member_id is not None:
        statement = statement.where(involved_condition(query.member_id))
    return statement


def count_mentees(
    session: Session, tree: Tree, unit: str, mentor_ids: Collection[UUID]
) -> dict[UUID, int]:
    """Count each mentor's open mentorships in a unit and its descendants."""
    rows = select_mentorships(tree, MentorshipsQuery(unit=unit, open=True)).subquery()
    query = select(rows.c.mentor_id, func.count()).where(rows.c.mentor_id.in_(mentor_ids))
    counts = session.execute(query.group_by(rows.c.mentor_id)).all()
    return dict.fromkeys(mentor_ids, 0) | dict(counts)


def list_mentors(session: Session, units: Sequence[str]) -> Sequence[Row[UUID, str, int]]:
    """Return the mentors of these units, those with the fewest mentees first."""
    mentee_conditions = Mentorship.mentor_id == HeldRole.member_id, Mentorship.ended_on.is_(None)
    mentees = select(func.count()).where(*mentee_conditions).scalar_subquery().label("mentees")
    query = (
        select(HeldRole.member_id, func.min(HeldRole.unit).label("unit"), mentees)
        .where(HeldRole.role == "mentor", HeldRole.ended_on.is_(None))
        .where(HeldRole.unit.in_(units))
        .group_by(HeldRole.member_id)
    )
    return session.execute(query.order_by(mentees, HeldRole.member_id)).all()
