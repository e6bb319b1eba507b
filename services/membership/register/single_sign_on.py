"""Finds the member of a party account, and guards the number that it is matched on.

That number opens the member's pages and all their posts, so a change of it counts as a change of
address. The provider is trusted with the account's number.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.config import SINGLE_SIGN_ON_FIELDS
from infra.domain.correspondence.sign_in import SingleSignOnMember
from infra.errors import Conflict
from infra.validation.fields import Word
from services.membership.member_details.formats import normalise_personal_number
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.roles.holders import has_roles
from services.membership.register.addresses import NumberCause, record_change


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMatching:
    """The `field` that party accounts are matched on.

    `missing` counts the current members without it, and `repeated` the values that several have.
    """

    field: Annotated[str, Word(*SINGLE_SIGN_ON_FIELDS)]
    missing: int
    repeated: int


def find_single_sign_on_member(session: Session, vault: Vault, claim: str) -> SingleSignOnMember:
    """Find the current member whom the provider's claim names.

    A branch can give an invented member the number of somebody whom it cannot see. So a record
    from the party's level comes first. Among equals a guess could open a stranger's pages.
    """
    try:
        if vault.single_sign_on_field == "id":
            is_named = Member.id == UUID(claim)
        elif vault.single_sign_on_field == "member_number":
            is_named = Member.member_number_index == vault.index("member_number", claim)
        else:
            number = normalise_personal_number(claim)
            is_named = Member.personal_number_index == vault.index("personal_number", number)
    except ValueError:
        return SingleSignOnMember(member_id=None, problem="claim_format")
    query = select(Member.id, Member.identified_by).where(is_named, Member.is_current())
    rows = session.execute(query).all()
    owners = [row for row in rows if row.identified_by is None] or rows
    if len(owners) > 1:
        return SingleSignOnMember(member_id=None, problem="several_members")
    return SingleSignOnMember(member_id=owners[0].id if owners else None, problem=None)


def describe_matching(session: Session, field: str) -> SingleSignOnMatching:
    column = Member.id if field == "id" else getattr(Member, f"{field}_index")
    current = select(column).where(Member.is_current())
    missing = current.where(column.is_(None))
    repeated = current.where(column.is_not(None)).group_by(column).having(func.count() > 1)
    counts = [select(func.count()).select_from(each.subquery()) for each in (missing, repeated)]
    first, second = (session.scalars(each).one() for each in counts)
    return SingleSignOnMatching(field=field, missing=first, repeated=second)


def record_number_change(
    session: Session, vault: Vault, member: Member, before: PersonalData, after: PersonalData
) -> None:
    """Audit and report it if the member's number is added, replaced or removed.

    Call `check_may_change` first.
    """
    if (former := _number_of(vault, before)) != _number_of(vault, after):
        cause: NumberCause = "number_changed" if former else "number_added"
        record_change(session, vault, member, before, cause)


def check_holder_keeps_number(
    session: Session, vault: Vault, member: Member, after: PersonalData
) -> None:
    """Raise Conflict if a merge or its undoing would put the member's posts under another number.

    A lower officer can plant a duplicate with their own number, and wait for a chair to merge it.
    Unlike a false address, that needs no invitation.
    """
    before = _number_of(vault, vault.decrypt(member.personal))
    if _number_of(vault, after) not in (None, before) and has_roles(session, member):
        text = (
            "This would let another number sign in as a role holder. "
            "Remove the numbers from both records first, and enter the right one afterwards."
        )
        raise Conflict("merge_changes_officer_number", text, {vault.single_sign_on_field: [text]})


def _number_of(vault: Vault, personal: Mapping[str, object]) -> object:
    """Return None if accounts are matched on the id, which is no personal field."""
    return personal.get(vault.single_sign_on_field)
