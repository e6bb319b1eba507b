from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, Select, func, or_, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within
from infra.organisation.tree import Tree
from services.membership.members.queries import is_hidden_role
from services.membership.mentorships.models import Mentorship
from services.membership.mentorships.schemas import MentorshipsQuery


def lock_open_mentorships(session: Session, member_id: UUID) -> Sequence[Mentorship]:
    """Lock and return the open mentorships in which the member is mentor or mentee."""
    query = select(Mentorship).where(involves(member_id), Mentorship.ended_on.is_(None))
    return session.scalars(query.order_by(Mentorship.id).with_for_update()).all()


def list_mentorships(session: Session, tree: Tree, query: MentorshipsQuery) -> Page[Mentorship]:
    """Return the mentorships of a unit and its descendants, latest start first."""
    statement = select_mentorships(tree, query)
    return page(session, statement, (Mentorship.started_on, Mentorship.id), query)


def select_mentorships(tree: Tree, query: MentorshipsQuery) -> Select[Mentorship]:
    statement: Select[Mentorship] = select(Mentorship).where(
        is_within(Mentorship.unit, tree, query.unit),
        agrees(Mentorship.ended_on.is_(None), query.open),
        ~is_hidden_role(Mentorship.mentor_id, Mentorship.unit),
        ~is_hidden_role(Mentorship.mentee_id, Mentorship.unit),
    )
    if query.member_id is not None:
        statement = statement.where(involves(query.member_id))
    return statement


def count_mentees(
    session: Session, tree: Tree, unit: str, mentor_ids: Collection[UUID]
) -> dict[UUID, int]:
    """Count each mentor's open mentorships in a unit and its descendants."""
    rows = select_mentorships(tree, MentorshipsQuery(unit=unit, open=True)).subquery()
    query = select(rows.c.mentor_id, func.count()).where(rows.c.mentor_id.in_(mentor_ids))
    counts = session.execute(query.group_by(rows.c.mentor_id)).all()
    return dict.fromkeys(mentor_ids, 0) | dict(counts)


def involves(member_id: UUID) -> ColumnElement[bool]:
    return or_(Mentorship.mentor_id == member_id, Mentorship.mentee_id == member_id)
