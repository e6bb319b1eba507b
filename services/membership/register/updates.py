"""Updates the details of a member, field by field.

Most details are encrypted together in `Member.personal`, and the others are plain columns. Some
details decide who can sign in as the member, so changing them is guarded, logged and mailed.
"""

from dataclasses import replace
from typing import Final

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.change_log import record_effects
from infra.localisation import clock
from infra.security import context
from infra.validation.partial_dates import last_day, updated
from infra.validation.schema import provided_fields
from services.membership.member_details.birth_dates import birth_date_of
from services.membership.member_details.fee_payments import record_payment
from services.membership.member_details.formats import normalise_address
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.identity_changes import update_identity_indexes
from services.membership.member_details.member import (
    NOTHING_PAID,
    Member,
    check_born_first,
    check_not_erased_or_merged,
)
from services.membership.member_details.member_fields import (
    PERSONAL_FIELDS,
    UPDATABLE_COLUMNS,
    personal_values,
)
from services.membership.member_details.member_history import PastMembership
from services.membership.member_details.name_index import reindex_name
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.recruiters import check_recruiter, find_possible_recruiters
from services.membership.member_details.request_details import check_personal_dates, personal_part
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.member_details.vocabulary import check_words
from services.membership.register.address_models import SignInChange
from services.membership.register.addresses import (
    EmailCause,
    address_of,
    check_and_record_change,
    record_change_without_notice,
    record_unsharing,
    store_change,
)
from services.membership.register.fee_system.changes import note_update
from services.membership.register.merging.payments import store_lowered_fee, store_own_payments
from services.membership.register.notices import with_notice
from services.membership.register.reverted_edits import revertible_edit
from services.membership.register.single_sign_on import record_number_change
from services.membership.roles.holders import check_may_change

GUARDED_FIELDS: Final = ("email", "name", "personal_number", "member_number")
"""The fields that identify an officer, and that `check_may_change` therefore protects.

An import matches members by name and numbers. An officer who was given somebody else's name or
number would get that person's e-mail address from the party's next import.
"""


def update_member(
    session: Session, member: Member, changes: MemberPatch, vault: Vault, cause: EmailCause = "edit"
) -> Member:
    """Set the fields provided in `changes`. None removes a value.

    Raises Duplicate if the new details match another member. The member must be locked.
    A payment also confirms the member, and a new e-mail address mails a notice to the old one.
    `paid_until` can only rise, unless `changes` has a `revision`, which makes it a correction.
    """
    if member.status == "merged" and changes.paid_until:
        raise Conflict(
            "member_erased_or_merged",
            "The member has been merged. Send the payment with `PUT /members/{member_id}/fee`, "
            "which takes this id and credits the record that remains.",
        )
    check_not_erased_or_merged(member)
    member.check_no_code_name()
    if cause == "import":
        _update(session, member, changes, vault, cause, caller_unit())
    else:
        # The change was made in Samtal, so the fee system still has the old values. Remember them,
        # so that importing its next file does not bring them back.
        paid_before = member.paid_until or NOTHING_PAID
        with note_update(session, vault, member), revertible_edit(session, vault, member):
            _update(session, member, changes, vault, cause, caller_unit())
        if (member.paid_until or NOTHING_PAID) < paid_before:
            store_lowered_fee(session, vault, member)
        elif changes.paid_until:
            paid_until = last_day(updated(member.paid_until, changes.paid_until))
            store_own_payments(session, vault, {member.id: paid_until})
    return member


def update_own_member(session: Session, member: Member, changes: MemberPatch, vault: Vault) -> None:
    """Like `update_member`, for the signed-in member's changes on their own pages.

    Duplicates are sought only in the member's own unit, even if their token covers more, because
    the error could otherwise reveal a member of another unit.
    """
    member.check_no_code_name()
    with note_update(session, vault, member), revertible_edit(session, vault, member):
        _update(session, member, changes, vault, "edit", visible_unit=member.unit)


def repeat_sign_in_changes(
    session: Session,
    vault: Vault,
    member: Member,
    details: PersonalData,
    changes: list[SignInChange],
) -> None:
    """Give a member the `details` from changes that a restore has lost, under their own authors."""
    stored = vault.decrypt(member.personal)
    personal = stored | details
    with note_update(session, vault, member):
        _store_personal(session, vault, member, stored, personal, visible_unit=None)
    if address_of(stored) != address_of(personal):
        record_unsharing(session, vault, member, address_of(stored))
    for change in changes:
        store_change(session, member, change)


def _update(
    session: Session,
    member: Member,
    changes: MemberPatch,
    vault: Vault,
    cause: EmailCause,
    visible_unit: str | None,
) -> None:
    _check_values(session, member, changes)
    if not changes_personal_data(changes):
        _update_columns(session, member, changes)
        return
    stored = vault.decrypt(member.personal)
    if changes.birth_date and (cause == "import" or context.current().person is None):
        # `updated` keeps a stored 1980-01-02 if a file or a system knows only "1980". A person has
        # the stored date in the form, and means what they send.
        changes = replace(changes, birth_date=updated(stored["birth_date"], changes.birth_date))
    provided = provided_fields(changes)
    if any(provided[name] != stored.get(name) for name in GUARDED_FIELDS if name in provided):
        check_may_change(session, member)
    _update_columns(session, member, changes)
    personal = normalise_address(_changed_details(stored, changes))
    if personal != stored:
        _store_personal(session, vault, member, stored, personal, visible_unit)
        _record_identity_changes(session, vault, member, stored, personal, cause)


def _check_values(session: Session, member: Member, changes: MemberPatch) -> None:
    check_words(session, changes, member)  # The interests and competences must be known.
    check_personal_dates(changes)
    _check_birth_date(session, member, changes)
    if changes.recruited_by and changes.recruited_by != member.recruited_by:
        possible = find_possible_recruiters(session, [changes.recruited_by])
        check_recruiter(member.id, changes.recruited_by, possible)


def _update_columns(session: Session, member: Member, changes: MemberPatch) -> None:
    """Set the fields that are not encrypted, such as the fee and the interests."""
    provided = dict(provided_fields(changes))
    if "paid_until" in provided:
        paid_until = provided.pop("paid_until")
        if paid_until:
            # "2026" means 31 December, unless a day in 2026 is already stored.
            paid_until = last_day(updated(member.paid_until, paid_until))
        is_correction = bool(provided.get("revision"))  # Only a RevisedMemberPatch has this field.
        with with_notice(session, member):
            record_payment(session, member, paid_until, is_correction=is_correction)
    for name, value in provided.items():
        if name in UPDATABLE_COLUMNS:
            setattr(member, name, value)


def _store_personal(
    session: Session,
    vault: Vault,
    member: Member,
    stored: PersonalData,
    personal: PersonalData,
    visible_unit: str | None,
) -> None:
    """Replace the `stored` details with `personal`. Raises Duplicate if they match a member."""
    if personal["name"] != stored["name"]:
        # Keep the old name of an officer for the logs, and show the renaming in the change log.
        keep_officer_name(session, vault, member)
        member.renamed_on = clock.today()
        record_effects(session, [(str(member.id), "member_renamed", member.unit)])
    update_identity_indexes(session, vault, member.id, personal, visible_unit)
    reindex_name(session, vault, member.id, personal["name"])
    member.personal = vault.encrypt(personal)


def _record_identity_changes(
    session: Session,
    vault: Vault,
    member: Member,
    before: PersonalData,
    after: PersonalData,
    cause: EmailCause,
) -> None:
    """Record the changes with which somebody could take over the member's account."""
    # A new number for single sign-on, or a new e-mail address, is mailed to the old address.
    record_number_change(session, vault, member, before, after)
    if address_of(before) != address_of(after):
        check_and_record_change(session, vault, member, before, cause)
        # If an officer shares the old e-mail address, this member may still read their mail.
        record_unsharing(session, vault, member, address_of(before))

    # Other changes are not mailed, but a chair who later appoints the member is warned of them.
    # Of the changes that members make themselves, only a new name causes a warning.
    old_values = personal_values(before)
    changed = {name for name, value in after.items() if value != old_values.get(name)}
    changed.discard("email")
    is_own_change = context.current().caller == str(member.id)
    if "name" in changed or (changed and not is_own_change):
        record_change_without_notice(session, [member.id], "details")


def _changed_details(stored: PersonalData, changes: MemberPatch) -> PersonalData:
    personal = stored | personal_part(changes)
    union = personal.get("union")
    stored_union = stored.get("union")
    # Another system may send back the stored union without `notice_version`, which it does not
    # know. If everything that it sent is already stored, keep the stored union whole.
    if union and stored_union and union.items() <= stored_union.items():
        personal["union"] = stored_union
    return personal


def changes_personal_data(changes: MemberPatch) -> bool:
    return not provided_fields(changes).keys().isdisjoint(PERSONAL_FIELDS)


def _check_birth_date(session: Session, member: Member, changes: MemberPatch) -> None:
    """Refuse a date of birth that is after the member first joined."""
    born = birth_date_of(changes.birth_date or None, changes.personal_number or None)
    if born is None:
        return
    # Only a member who has rejoined has past memberships, which are numbered from 1.
    first_membership = session.get(PastMembership, (member.id, 1)) or member
    field = "birth_date" if changes.birth_date else "personal_number"
    check_born_first(field, born, first_membership.joined)
