"""Finds a member's nominations, in order to export or erase them.

A nomination begins as a typed name. It is *matched* once the nominating committee has set its
`nominee_id`. An export or an erasure must also find the unmatched nominations of a person.

The name is encrypted, so this takes two steps. Blind indexes of the first four letters of the first
and the last name select the similar names, and each of those is then decrypted and compared. For
Nora Norén, the first step also finds "Nora Norell", and the second step rejects it.
"""

from collections.abc import Collection, Container, Mapping
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    delete,
    select,
)
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.domain.organisation.units import load_tree
from services.membership.member_details.matches import is_trusted_in
from services.membership.member_details.member import Member
from services.membership.member_details.name_index import NameWord
from services.membership.member_details.name_words import name_parts, typed_words, words_of_name
from services.membership.member_details.vault import Vault
from services.membership.roles.nominees import Nomination, NominationContent


def export_nominations(
    session: Session, vault: Vault, member_id: UUID, without: Collection[UUID] = ()
) -> list[Mapping[str, object]]:
    """Export the nominations that the member made or is named in, without any member ids.

    A nominee gets the reason, but not the nominator's name. The form tells the nominator so.
    """
    query = select(Nomination).where(
        _made_by_or_matched_to_condition(member_id) | _similar_name_condition(session, member_id),
        Nomination.id.not_in(without),
    )
    rows: list[Mapping[str, object]] = []
    for nomination in session.scalars(query.order_by(Nomination.made_on, Nomination.id)):
        is_certain = member_id in (nomination.nominator_id, nomination.nominee_id)
        if is_certain or _name_fits_only_member(session, vault, nomination, member_id):
            rows.append(
                {
                    "on": nomination.made_on,
                    "unit": nomination.unit,
                    "is_by_member": nomination.nominator_id == member_id,
                    **vault.decrypt_as(NominationContent, nomination.content),
                }
            )
    return rows


def erase_nominations(session: Session, *member_ids: UUID) -> None:
    """Delete the nominations that the members made, or are matched to."""
    session.execute(delete(Nomination).where(_made_by_or_matched_to_condition(*member_ids)))


def erase_unmatched_nominations(
    session: Session, vault: Vault, member: Member, spared: Container[str] = ()
) -> None:
    """Delete the unmatched nominations whose first and last name are both in the member's name.

    Deleting reveals nothing, so this finds more than an export does. Erasing Nora Norén also
    deletes a nomination of "Nora Maria Norén", and it does so even if she has a namesake.
    """
    # `words_of_name` returns a set of spellings, so a name fits if the two sets overlap.
    own_words = words_of_name(vault.decrypt(member.personal).get("name", ""))
    similar = select(Nomination).where(_similar_name_condition(session, member.id))
    for nomination in session.scalars(similar).all():
        typed_names = name_parts(vault.decrypt_as(NominationContent, nomination.content)["name"])
        first_name_fits = words_of_name(typed_names[0]) & own_words
        last_name_fits = words_of_name(typed_names[-1]) & own_words
        if first_name_fits and last_name_fits and str(nomination.id) not in spared:
            session.execute(delete(Nomination).filter_by(id=nomination.id))


def _made_by_or_matched_to_condition(*member_ids: UUID) -> ColumnElement[bool]:
    return Nomination.nominator_id.in_(member_ids) | Nomination.nominee_id.in_(member_ids)


def _similar_name_condition(session: Session, member_id: UUID) -> ColumnElement[bool]:
    """SQL condition: the nomination is unmatched, and its unit and name indexes fit the member."""
    # NameWord has the same kind of index for every word in each member's name.
    name_indexes = select(NameWord.blind_index).where(NameWord.member_id == member_id)
    own_units = load_tree(session).path(session.get_one(Member, member_id).unit)
    return (
        Nomination.nominee_id.is_(None)
        & Nomination.unit.in_(own_units)
        & Nomination.first_name_index.in_(name_indexes)
        & Nomination.last_name_index.in_(name_indexes)
    )


def _name_fits_only_member(
    session: Session, vault: Vault, nomination: Nomination, member_id: UUID
) -> bool:
    """Return whether the typed name fits this member, and nobody else in the nomination's unit.

    A name fits if it has every typed word, so "Nora Norén" fits Nora Maria Norén. The test is
    strict, because an export must not give anybody what was written about a namesake.
    """
    member = session.get_one(Member, member_id)
    tree = load_tree(session)
    typed = typed_words(vault.decrypt_as(NominationContent, nomination.content)["name"])
    # The member's name must be trustworthy. Anybody can join under any name, and a branch's officer
    # could enter a member with the name of somebody who is nominated in the district. That member's
    # export would then reveal the nomination.
    is_name_trusted = is_trusted_in(tree, member.identified_by, nomination.unit)
    if member.confirmed_at is None or not is_name_trusted:
        return False
    query = select(Member.id, Member.personal).where(
        subtree_condition(Member.unit, tree, nomination.unit)
    )
    for blind_index in (nomination.first_name_index, nomination.last_name_index):
        query = query.where(
            Member.id.in_(select(NameWord.member_id).filter_by(blind_index=blind_index))
        )
    fitting_ids = []
    for row in session.execute(query.where(Member.current_condition() | (Member.id == member.id))):
        name_words = words_of_name(vault.decrypt(row.personal)["name"])
        if typed.issubset(name_words):
            fitting_ids.append(row.id)
    return fitting_ids == [member.id]
