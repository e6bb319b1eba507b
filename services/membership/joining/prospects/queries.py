"""Finds prospects, and lists the ones whom a unit should contact."""

from collections.abc import Collection, Sequence
from functools import cache
from typing import cast
from uuid import UUID

from sqlalchemy import ColumnElement, Select, exists, or_, select
from sqlalchemy.orm import Session, aliased

from infra.database.paging import Page, page
from infra.database.queries import equality_filters, get_row, subtree_condition
from infra.domain.organisation.units import Unit
from infra.programme.tree import ROOT, Tree
from infra.security.caller import Caller
from services.membership.joining.prospects.models import (
    OPEN_STATUSES,
    PERSONAL_FIELDS,
    VOUCHED_CONDITION,
    Prospect,
    ProspectData,
)
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import (
    same_person_condition,
    same_person_conditions,
)
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import word_condition


def get_prospect(session: Session, prospect_id: UUID, *, lock: bool = False) -> Prospect:
    """Return the prospect. Raises NotFound if it is unknown, deleted or withdrawn."""
    prospect = get_row(session, Prospect, prospect_id, lock=lock)
    prospect.check_not_deleted()
    return prospect


def check_prospect(caller: Caller, tree: Tree, prospect: Prospect) -> None:
    """Raise NotFound for a deleted prospect, and Forbidden outside the caller's units."""
    prospect.check_not_deleted()
    caller.require_access(tree, prospect.unit)


def decrypt_prospect(vault: Vault, prospect: Prospect) -> ProspectData:
    """Return a prospect's decrypted personal fields.

    Every field is None if the prospect has joined the party.
    """
    empty = cast("ProspectData", dict.fromkeys(PERSONAL_FIELDS))
    return empty | vault.decrypt_as(ProspectData, prospect.personal or b"")


def prospect_ids_of(session: Session, member_ids: Collection[UUID]) -> list[UUID]:
    """Return the ids that these members had as prospects."""
    return [*session.scalars(select(Prospect.id).where(Prospect.member_id.in_(member_ids)))]


def without_members(session: Session, prospect_ids: Collection[UUID]) -> list[UUID]:
    """Return the prospect ids that are not also a member's id.

    API clients choose a new prospect's id. Without this filter, a client could reuse a member's id,
    and then read or erase that member's data by exporting or erasing the prospect.
    """
    members = session.scalars(select(Member.id).where(Member.id.in_(prospect_ids)))
    return sorted(set(prospect_ids) - set(members))


def list_prospects_to_contact(
    session: Session, tree: Tree, query: ProspectsQuery
) -> Page[Prospect]:
    """Return a page of prospects in a unit and its sub-units, oldest consent first.

    Without a status filter, only prospects who have neither joined nor declined are listed.
    """
    statuses = OPEN_STATUSES if query.status is None else (query.status,)
    statement: Select[Prospect] = select(Prospect).where(
        subtree_condition(Prospect.unit, tree, query.unit),
        Prospect.status.in_(statuses),
        *equality_filters(Prospect, query, "source"),
        word_condition(session, Prospect.interests, "interest", query.interest),
        to_contact_condition(),
    )
    order = (Prospect.registered_on, Prospect.id)
    return page(session, statement, order, query, ascending=True)


def find_same_members(session: Session, tree: Tree, prospect: Prospect) -> Sequence[UUID]:
    """Return the ids of the members who are the same person as the prospect.

    Only the prospect's unit and its sub-units are searched.
    """
    in_unit_condition = subtree_condition(Member.unit, tree, prospect.unit)
    query = select(Member.id).where(same_person_condition(Member, prospect), in_unit_condition)
    return session.scalars(query).all()


def to_contact_condition() -> ColumnElement[bool]:
    """SQL condition: the prospect is not a known member, or came from the public form.

    Prospects from the public form are listed even if they are members. If they were hidden, a
    caller could submit a phone number and see whether it appears in the list. That would reveal
    membership without an access log entry.
    """
    return or_(Prospect.from_public_form, ~_member_condition(has_left=False))


def former_member_condition() -> ColumnElement[bool]:
    """SQL condition: the prospect is a former member, and not only by a public form's word."""
    return VOUCHED_CONDITION & _member_condition(has_left=True)


@cache  # Building an alias takes milliseconds, and every call list uses this.
def _member_condition(*, has_left: bool) -> ColumnElement[bool]:
    """SQL condition: the prospect is a member who has, or has not, left when last heard from.

    Somebody who asks to be contacted after leaving is called, whatever the reason for leaving was,
    because an officer could otherwise tell who was expelled. A request from before then is void.

    Only membership in the prospect's unit or its sub-units counts. Hiding a prospect who is a
    member elsewhere would reveal that membership to the unit.
    """
    home = aliased(Unit)
    parent = aliased(Unit)
    left_condition = (Member.left_on <= Prospect.heard_on).is_(True)
    conditions = (
        left_condition if has_left else ~left_condition,
        home.code == Member.unit,
        parent.code == home.parent,
        # The member's unit and the units above it, such as an association, its branch and district.
        Prospect.unit.in_((home.code, parent.code, parent.parent, ROOT)),
    )
    ways = same_person_conditions(Member, Prospect)
    return or_(*(exists().where(way, *conditions) for way in ways))
