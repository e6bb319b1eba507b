"""Matches an imported row to the first chair, whom `samtal setup` registered before any import.

Setup stores only a name, an e-mail address and a branch, which the matching row replaces.
"""

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import among_condition
from infra.security import context
from services.membership.importing.register_row import RegisterRow
from services.membership.member_details.identities import Indexes
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import is_same_name
from services.membership.member_details.vault import Vault

SETUP = "samtal-setup"
"""The `registered_by` of the chair whom `samtal setup` created, until an import matches them."""


def is_unmatched_first_chair(member: Member) -> bool:
    is_from_setup = member.registered_by == SETUP and member.identified_by is None
    return is_from_setup and member.status == "member"


def mark_first_chair_matched(member: Member) -> None:
    """Replace SETUP with the uploader, so that later rows treat the chair as any other member."""
    member.registered_by = context.current().caller


def find_awaiting(session: Session, people: Sequence[Indexes]) -> list[Member]:
    """Return the members created by `samtal setup` who share an e-mail address with `people`."""
    blind_indexes = {indexes["email_index"] for indexes in people} - {None}
    query = select(Member).where(
        among_condition(session, Member.email_index, blind_indexes), Member.registered_by == SETUP
    )
    return list(session.scalars(query.order_by(Member.id))) if blind_indexes else []


def is_first_chairs_row(vault: Vault, member: Member, row: RegisterRow) -> bool:
    """Return whether the row matches the member whom `samtal setup` created before any import."""
    if not (is_unmatched_first_chair(member) and row.email and row.name) or row.left_on:
        return False
    personal = vault.decrypt(member.personal)
    has_address = row.email.casefold() == (personal.get("email") or "").casefold()
    return has_address and is_same_name(row.name, personal["name"])
