"""Prospects to contact, without those who are or were members of their unit."""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, Select, exists, false, func, or_, select, true
from sqlalchemy.orm import Session, aliased

from infra.database.paging import Page, page
from infra.database.queries import is_within, matches
from infra.organisation.tree import ROOT, Tree
from infra.organisation.units import Unit
from services.membership.members.models import Member
from services.membership.prospects.models import OPEN_STATUSES, Prospect
from services.membership.prospects.schemas import ProspectsQuery
from services.membership.vocabulary.filters import has_word


def list_prospects_to_contact(
    session: Session, tree: Tree, query: ProspectsQuery
) -> Page[Prospect]:
    """The prospects of a unit and all below it, the earliest consent first.

    Without a status, those who can be asked.
    """
    statuses = OPEN_STATUSES if query.status is None else (query.status,)
    statement: Select[Prospect] = select(Prospect).where(
        is_within(Prospect.unit, tree, query.unit),
        Prospect.status.in_(statuses),
        *matches(Prospect, query, "source"),
        has_word(session, Prospect.interests, "interest", query.interest),
        _is_to_contact(),
    )
    order = (Prospect.registered_on, Prospect.id)
    return page(session, statement, order, query, ascending=True)


def members_like(session: Session, tree: Tree, prospect: Prospect) -> Sequence[UUID]:
    """The members whose matching details keep the prospect off the unit's list."""
    marks = {Member.email_mark: prospect.email_mark, Member.phone_mark: prospect.phone_mark}
    same = or_(false(), *(column == mark for column, mark in marks.items() if mark is not None))
    return session.scalars(
        select(Member.id).where(same, is_within(Member.unit, tree, prospect.unit))
    ).all()


def count_not_yet_asked(
    session: Session, tree: Tree, unit: str = ROOT, selected: ColumnElement[bool] | None = None
) -> dict[str, int]:
    """The prospects whom nobody has asked, by unit; only the `selected` ones, if given."""
    rows = session.execute(
        select(Prospect.unit, func.count())
        .where(is_within(Prospect.unit, tree, unit), true() if selected is None else selected)
        .where(Prospect.status == "registered", _is_to_contact())
        .group_by(Prospect.unit)
    )
    return {row[0]: row[1] for row in rows}


def shares_contact_details(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """Whether a prospect has the e-mail address or the phone number of such a member.

    One of the two is enough: this may leave out a relative, but never asks an excluded member.
    """
    # Two subqueries, so that each uses its index.
    return or_(
        exists().where(Member.email_mark == Prospect.email_mark, *conditions),
        exists().where(Member.phone_mark == Prospect.phone_mark, *conditions),
    )


def _is_to_contact() -> ColumnElement[bool]:
    """Whether a prospect is listed and counted.

    People from the public page always are, even with the telephone number of a relative. Otherwise
    that page would let a caller try members' numbers without a row in the access log.
    """
    return or_(Prospect.wish.is_not(None), ~_is_known_member())


def _is_known_member() -> ColumnElement[bool]:
    """Whether a prospect is or was a member of the prospect's unit, or of one below it.

    Members of other units don't count: a list without the prospect would reveal them.
    """
    home, parent = aliased(Unit), aliased(Unit)
    return shares_contact_details(
        home.code == Member.unit,
        parent.code == home.parent,
        Prospect.unit.in_((home.code, parent.code, parent.parent, ROOT)),
        Member.is_visible(),
    )
