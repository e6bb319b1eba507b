"""Matches single sign-on accounts to members by id, member number or personal number.

Whoever has an account with a member's number can sign in as that member, so changing the number is
guarded like changing the e-mail address. The number that the identity provider states is trusted.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.config import SINGLE_SIGN_ON_FIELDS
from infra.contracts.sign_in import SingleSignOnMember
from infra.core.errors import Conflict
from infra.validation.fields import ChoiceField
from services.membership.member_details.formats import normalise_personal_number
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.addresses import NumberCause, check_and_record_change
from services.membership.roles.holders import has_roles


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMatching:
    """How well members can be matched to single sign-on accounts by `field`, such as their number.

    `missing` counts current members with no value in that field, and `repeated` non-unique values.
    """

    field: Annotated[str, ChoiceField(*SINGLE_SIGN_ON_FIELDS)]
    missing: int
    repeated: int


def find_single_sign_on_member(session: Session, vault: Vault, claim: str) -> SingleSignOnMember:
    """Find the current member whose id or number is `claim`, as stated by the identity provider.

    If several members match, the record entered by head office wins, since a branch could invent a
    member with somebody else's number. If that leaves no single match, nobody is returned.
    """
    try:
        if vault.single_sign_on_field == "id":
            named_condition = Member.id == UUID(claim)
        elif vault.single_sign_on_field == "member_number":
            named_condition = Member.member_number_index == vault.index("member_number", claim)
        else:
            number = normalise_personal_number(claim)
            named_condition = Member.personal_number_index == vault.index("personal_number", number)
    except ValueError:
        return SingleSignOnMember(member_id=None, problem="claim_format")
    query = select(Member.id, Member.identified_by).where(
        named_condition, Member.current_condition()
    )
    rows = session.execute(query).all()
    entered_by_head_office = [row for row in rows if row.identified_by is None]
    owners = entered_by_head_office or rows
    if len(owners) > 1:
        return SingleSignOnMember(member_id=None, problem="several_members")
    return SingleSignOnMember(member_id=owners[0].id if owners else None, problem=None)


def describe_matching(session: Session, field: str) -> SingleSignOnMatching:
    column = Member.id if field == "id" else getattr(Member, f"{field}_index")
    current = select(column).where(Member.current_condition())
    missing = current.where(column.is_(None))
    repeated = current.where(column.is_not(None)).group_by(column).having(func.count() > 1)
    return SingleSignOnMatching(
        field=field,
        missing=session.scalars(select(func.count()).select_from(missing.subquery())).one(),
        repeated=session.scalars(select(func.count()).select_from(repeated.subquery())).one(),
    )


def record_number_change(
    session: Session, vault: Vault, member: Member, before: PersonalData, after: PersonalData
) -> None:
    """If the number that identifies a member in single sign-on changed, audit it and mail them.

    Call `check_may_change` first.
    """
    if (former := _number_of(vault, before)) != _number_of(vault, after):
        cause: NumberCause = "number_changed" if former else "number_added"
        check_and_record_change(session, vault, member, before, cause)


def check_holder_keeps_number(
    session: Session, vault: Vault, member: Member, after: PersonalData
) -> None:
    """Raise Conflict if a merge or its undoing would change an officer's single sign-on number.

    Otherwise an attacker could register a duplicate of the officer with the attacker's own number,
    wait for a chair to merge the two, and then sign in as the officer.
    """
    before = _number_of(vault, vault.decrypt(member.personal))
    if _number_of(vault, after) not in (None, before) and has_roles(session, member):
        text = (
            "This would let another number sign in as a role holder. "
            "Remove the numbers from both records first, and enter the right one afterwards."
        )
        raise Conflict("merge_changes_officer_number", text, {vault.single_sign_on_field: [text]})


def _number_of(vault: Vault, personal: Mapping[str, object]) -> object:
    """Return the number that single sign-on matches on, or None if it matches on the id."""
    return personal.get(vault.single_sign_on_field)
