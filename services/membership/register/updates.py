"""Updates the details of a member, field by field."""

from contextlib import nullcontext
from dataclasses import replace
from typing import Final

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.change_log import record_effects
from infra.security import context
from infra.validation.partial_dates import last_day, updated
from infra.validation.schema import provided_fields
from services.membership.member_details.fee_status import record_payment
from services.membership.member_details.formats import birth_date_of, normalise_address
from services.membership.member_details.identities import (
    caller_unit,
    replace_name,
    update_identity_indexes,
)
from services.membership.member_details.member import (
    PERSONAL_FIELDS,
    UPDATABLE_COLUMNS,
    Member,
    PastMembership,
    check_born_first,
    personal_values,
)
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.recruiters import check_recruiter, find_possible_recruiters
from services.membership.member_details.schemas import (
    MemberPatch,
    check_not_erased_or_merged,
    check_personal_dates,
    personal_part,
)
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.member_details.vocabulary import check_words
from services.membership.register.addresses import (
    Cause,
    address_of,
    record_change,
    record_change_without_notice,
    record_unsharing,
)
from services.membership.register.fee_system.changes import note_update
from services.membership.register.single_sign_on import record_number_change
from services.membership.roles.holders import check_may_change

GUARDED_FIELDS: Final = ("email", "name", "personal_number", "member_number")
"""The fields that identify an officer, and that `check_may_change` therefore protects.

An import matches members by name and numbers. An officer who was given somebody else's name or
number would get that person's e-mail address from the party's next import.
"""


def update_member(
    session: Session, member: Member, changes: MemberPatch, vault: Vault, cause: Cause = "edit"
) -> Member:
    """Set the fields provided in `changes`. None removes a value.

    Raises Duplicate if the new details match another member. The member must be locked.
    A payment also confirms the member, and a new e-mail address mails a notice to the old one.
    """
    if member.status == "merged" and changes.paid_until:
        raise Conflict(
            "member_erased_or_merged",
            "The member has been merged. Send the payment with `PUT /members/{member_id}/fee`, "
            "which takes this id and credits the record that remains.",
        )
    check_not_erased_or_merged(member)
    member.check_no_code_name()
    with nullcontext() if cause == "import" else note_update(session, vault, member):
        _update(session, member, changes, vault, cause, caller_unit())
    return member


def update_own_member(session: Session, member: Member, changes: MemberPatch, vault: Vault) -> None:
    """Like `update_member`, for the signed-in member's changes on their own pages.

    Duplicates are sought only in the member's own unit, even if their token covers more, because
    the error could otherwise reveal a member of another unit.
    """
    member.check_no_code_name()
    with note_update(session, vault, member):
        _update(session, member, changes, vault, "edit", visible_unit=member.unit)


def _update(
    session: Session,
    member: Member,
    changes: MemberPatch,
    vault: Vault,
    cause: Cause,
    visible_unit: str | None,
) -> None:
    check_words(session, changes, member)
    check_personal_dates(changes)
    _check_birth_date(session, member, changes)
    if changes.recruited_by and changes.recruited_by != member.recruited_by:
        possible = find_possible_recruiters(session, [changes.recruited_by])
        check_recruiter(member.id, changes.recruited_by, possible)
    stored: PersonalData = vault.decrypt(member.personal) if changes_personal_data(changes) else {}
    changes = _keep_finer_dates(member, stored, changes)
    provided = dict(provided_fields(changes))
    if any(provided[name] != stored.get(name) for name in GUARDED_FIELDS if name in provided):
        check_may_change(session, member)
    if "paid_until" in provided:
        is_correction = bool(provided.get("revision"))
        record_payment(session, member, provided.pop("paid_until"), is_correction=is_correction)
    for name, value in provided.items():
        if name in UPDATABLE_COLUMNS:
            setattr(member, name, value)
    if (personal := normalise_address(_changed_details(stored, changes))) != stored:
        if personal["name"] != stored["name"]:
            keep_officer_name(session, vault, member)
            record_effects(session, [(str(member.id), "member_renamed", member.unit)])
        update_identity_indexes(session, vault, member.id, personal, visible_unit)
        replace_name(session, vault, member.id, personal["name"])
        member.personal = vault.encrypt(personal)
        record_number_change(session, vault, member, stored, personal)
        if address_of(stored) != address_of(personal):
            record_change(session, vault, member, stored, cause)
            record_unsharing(session, vault, member, address_of(stored))
        before = personal_values(stored)
        changed = {name for name, value in personal.items() if value != before.get(name)}
        if "name" in changed or (
            changed - {"email"} and context.current().caller != str(member.id)
        ):
            record_change_without_notice(session, [member.id], "details")


def _changed_details(stored: PersonalData, changes: MemberPatch) -> PersonalData:
    personal = stored | personal_part(changes)
    union = personal.get("union")
    stored_union = stored.get("union")
    if union and stored_union and union.items() <= stored_union.items():
        # Another system that sends back the same consent does not know its `notice_version`.
        personal["union"] = stored_union
    return personal


def changes_personal_data(changes: MemberPatch) -> bool:
    return not provided_fields(changes).keys().isdisjoint(PERSONAL_FIELDS)


def _keep_finer_dates(member: Member, stored: PersonalData, changes: MemberPatch) -> MemberPatch:
    if changes.birth_date:
        changes = replace(changes, birth_date=updated(stored["birth_date"], changes.birth_date))
    if changes.paid_until:
        paid_until = updated(member.paid_until, changes.paid_until)
        changes = replace(changes, paid_until=last_day(paid_until))
    return changes


def _check_birth_date(session: Session, member: Member, changes: MemberPatch) -> None:
    born = birth_date_of(changes.birth_date or None, changes.personal_number or None)
    if born is None:
        return
    earliest = session.get(PastMembership, (member.id, 1)) or member
    check_born_first(
        "birth_date" if changes.birth_date else "personal_number", born, earliest.joined
    )
