from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, Select, or_, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import agrees, is_within
from infra.organisation.tree import Tree
from services.membership.mentorships.models import Mentorship
from services.membership.mentorships.schemas import MentorshipsQuery


def lock_open_mentorships(session: Session, member_id: UUID) -> Sequence[Mentorship]:
    """Lock and return the open mentorships in which the member is mentor or mentee."""
    query = select(Mentorship).where(involves(member_id), Mentorship.ended_on.is_(None))
    return session.scalars(query.order_by(Mentorship.id).with_for_update()).all()


def list_mentorships(session: Session, tree: Tree, query: MentorshipsQuery) -> Page[Mentorship]:
    """Return the mentorships of a unit and its descendants, latest start first."""
    statement: Select[Mentorship] = select(Mentorship).where(
        is_within(Mentorship.unit, tree, query.unit),
        agrees(Mentorship.ended_on.is_(None), query.open),
    )
    if query.member_id is not None:
        statement = statement.where(involves(query.member_id))
    return page(session, statement, (Mentorship.started_on, Mentorship.id), query)


def involves(member_id: UUID) -> ColumnElement[bool]:
    return or_(Mentorship.mentor_id == member_id, Mentorship.mentee_id == member_id)
