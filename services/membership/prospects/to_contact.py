"""Lists prospects to contact, leaving out people who are or were members of the unit."""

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
    """Return a page of prospects in a unit and its sub-units, oldest consent first.

    Without a status filter, only prospects who have neither joined nor declined are listed.
    """
    statuses = OPEN_STATUSES if query.status is None else (query.status,)
    statement: Select[Prospect] = select(Prospect).where(
        is_within(Prospect.unit, tree, query.unit),
        Prospect.status.in_(statuses),
        *matches(Prospect, query, "source"),
        has_word(session, Prospect.interests, "interest", query.interest),
        is_to_contact(),
    )
    order = (Prospect.registered_on, Prospect.id)
    return page(session, statement, order, query, ascending=True)


def members_like(session: Session, tree: Tree, prospect: Prospect) -> Sequence[UUID]:
    """Return the ids of members who have the prospect's e-mail or phone.

    Only the prospect's unit and its sub-units are searched.
    """
    marks = {Member.email_mark: prospect.email_mark, Member.phone_mark: prospect.phone_mark}
    same = or_(false(), *(column == mark for column, mark in marks.items() if mark is not None))
    return session.scalars(
        select(Member.id).where(same, is_within(Member.unit, tree, prospect.unit))
    ).all()


def count_not_yet_asked(
    session: Session, tree: Tree, unit: str = ROOT, selected: ColumnElement[bool] | None = None
) -> dict[str, int]:
    """Count the prospects not yet asked to join, per unit.

    The `selected` argument is an optional extra SQL filter.
    """
    rows = session.execute(
        select(Prospect.unit, func.count())
        .where(is_within(Prospect.unit, tree, unit), true() if selected is None else selected)
        .where(Prospect.status == "registered", is_to_contact())
        .group_by(Prospect.unit)
    )
    return {row[0]: row[1] for row in rows}


def shares_contact_details(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """SQL condition: some member has the prospect's e-mail or phone.

    The member must also satisfy the given conditions. One shared detail is enough, so that an
    expelled member is never asked to join. As a side effect, a member's relative can match too.
    """
    # Use two subqueries, so that each can use its own index.
    return or_(
        exists().where(Member.email_mark == Prospect.email_mark, *conditions),
        exists().where(Member.phone_mark == Prospect.phone_mark, *conditions),
    )


def is_to_contact() -> ColumnElement[bool]:
    """SQL condition: the prospect is not a known member, or came from the public form.

    Prospects from the public form are listed even if they are members. If they were hidden, a
    caller could submit a phone number and see whether it appears in the list. That would reveal
    membership without an access log entry.
    """
    return or_(Prospect.wish.is_not(None), ~_is_known_member())


def _is_known_member() -> ColumnElement[bool]:
    """SQL condition: the prospect is a current or former member.

    Only membership in the prospect's unit or its sub-units counts. Hiding a prospect who is a
    member elsewhere would reveal that membership to the unit.
    """
    home, parent = aliased(Unit), aliased(Unit)
    return shares_contact_details(
        home.code == Member.unit,
        parent.code == home.parent,
        Prospect.unit.in_((home.code, parent.code, parent.parent, ROOT)),
        Member.is_visible(),
    )
