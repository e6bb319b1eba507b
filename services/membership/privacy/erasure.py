"""Erases the personal data of a former member or a prospect. Statistics are not affected.

`erase_member` decides whether the member is erased now, or by a job after a wait. `erase_records`
does the work, for the member and each merged duplicate, and publishes `member_erased`, on which the
other services erase their own data. The member's row stays, without anything personal.
`erase_automatically` does the same for a batch of members whose retention period has passed.
"""

from collections.abc import Container, Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import Protocol
from uuid import UUID

from sqlalchemy import case, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Updated
from infra.database.changes import note_changed
from infra.database.clock_leaps import trusted_now
from infra.database.queries import get_row
from infra.database.receipts import erase_receipts
from infra.domain.organisation.units import load_tree
from infra.domain.revisions import Revised
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security import context
from services.membership.importing.erasure import erase_files, erase_import_rows
from services.membership.joining.applications.erasure import erase_applications
from services.membership.joining.petitions.signers import erase_signatures
from services.membership.joining.prospects.models import DELETED, WITHDRAWN, Prospect
from services.membership.joining.prospects.queries import prospect_ids_of, without_members
from services.membership.joining.prospects.retention import (
    delete_prospect,
    delete_same_person,
    erase_prospects,
)
from services.membership.member_details.audit_log import erase_from_changes, record
from services.membership.member_details.contact_flags import erase_flags
from services.membership.member_details.erased_people import keep_erased_indexes
from services.membership.member_details.events import MemberErased
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    LIKELY_INDEXES,
)
from services.membership.member_details.matches import is_trusted_in
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import erase_columns
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.name_index import unindex_name
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.schemas import MemberResponse
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import erase_contact_addresses
from services.membership.panel.use_cases import erase_panel
from services.membership.privacy.references import erase_references
from services.membership.register.address_retention import erase_sign_in_changes
from services.membership.register.erasure_wait import earliest_erasure_day
from services.membership.register.fee_system.retention import erase_changes
from services.membership.register.lapses.endings import erase_ended_lapse
from services.membership.register.merging.snapshots import erase_details
from services.membership.register.merging.stored_pairs import EXPELLED, erase_pairs
from services.membership.register.unions.union_contacts import erase_union_consent
from services.membership.roles.holders import check_may_change
from services.membership.roles.member_changes import erase_roles
from services.membership.roles.nominee_privacy import erase_nominations, erase_unmatched_nominations
from services.membership.roles.willingness import erase_consents
from services.membership.welcome.calls import erase_calls
from services.membership.welcome.contacts import erase_visibility
from services.membership.welcome.mentorship_upkeep import erase_mentorships
from services.membership.welcome.onboarding import erase_journey
from services.membership.welcome.prospect_to_active import keep_step_counts


def _erase_indexes(session: Session, *member_ids: UUID) -> None:
    """Erase members' blind indexes, except an expelled member's index of name and date of birth.

    That index puts the erased record on the list of possible duplicates if the person joins again.
    """
    values: dict[str, object] = dict.fromkeys((*IDENTIFYING_INDEXES, *LIKELY_INDEXES))
    expelled_condition = Member.departure_reason == EXPELLED
    values["name_birth_index"] = case((expelled_condition, Member.name_birth_index), else_=None)
    session.execute(update(Member).where(Member.id.in_(member_ids)).values(values))


class EraseFunction(Protocol):
    """Erases one feature's data about these members."""

    def __call__(self, session: Session, *member_ids: UUID) -> None: ...


ERASE_FUNCTIONS: tuple[EraseFunction, ...] = (
    keep_step_counts,  # Saves anonymous totals, from data that the functions below erase.
    erase_prospects,  # The member's records from before joining.
    _erase_indexes,
    erase_nominations,
    unindex_name,  # The hashes for searching by name.
    erase_roles,
    erase_mentorships,
    erase_consents,  # Their willingness to take on tasks.
    erase_union_consent,
    erase_visibility,  # Their choice about being shown as a contact.
    erase_calls,
    erase_journey,  # Their first steps as a new member.
    erase_panel,
    erase_flags,  # Bounces and opt-outs.
    erase_pairs,  # Their possible duplicates.
    erase_details,  # The snapshots for undoing merges.
    erase_sign_in_changes,
    erase_changes,  # Old values that the fee system may still have.
    erase_ended_lapse,
    erase_references,  # Their id in other people's records, such as a recruit's.
    erase_receipts,  # The answers that are kept for systems that repeat a write.
)
"""The functions that erase members' data, one per feature. The access and audit logs are kept."""


@dataclass(frozen=True, kw_only=True)
class EraseRequest(Revised):
    """A request to erase a former member."""


@dataclass(frozen=True, kw_only=True)
class ErasureResponse(MemberResponse):
    erases_on: date | None
    """The day on which an officer's request erases the member. Null if the member is erased."""


@dataclass(frozen=True, kw_only=True)
class ErasedProspectResponse:
    id: UUID


def erase_member(
    session: Session,
    vault: Vault,
    member: Member,
    can_access: UnitAccessCheck,
    spared: Container[str] = (),
) -> Updated[Member]:
    """Erase the personal data of a former member and of their merged duplicates.

    If an officer asks before `earliest_erasure_day`, the request is only stored, and a job carries
    it out later. `has_changed` is False in that case, and if everything was already erased.

    Dates, units, source and reason for leaving are kept for statistics. Keyed hashes of details
    such as the personal number are kept, so that an old import cannot restore the person.

    The caller must take `lock_identities`, and then lock the member.
    """
    if member.status == "member":
        raise Conflict(
            "not_former_member", "The membership has not ended. End it before you erase the member."
        )
    check_may_change(session, member)
    if _must_wait(session, member):
        _store_request(session, member, can_access)
        return Updated(member, has_changed=False)
    has_changed = erase_records(session, vault, member, can_access, spared)
    if has_changed:
        record(session, "member_erased", member.unit, [member.id])
    return Updated(member, has_changed=has_changed)


def _must_wait(session: Session, member: Member) -> bool:
    """Return whether an officer's request must wait, as the departure or a merge may be undone."""
    is_officer = context.current().person is not None
    if not is_officer or member.status != "left":
        return False
    return clock.day_of(trusted_now(session)) < earliest_erasure_day(session, member)


def _store_request(session: Session, member: Member, can_access: UnitAccessCheck) -> None:
    """Store the caller's request to erase, unless one from the same or a higher unit is waiting.

    A request is stored as the caller's unit, in `erasure_unit`. For example, Malmö's registrar asks
    first, and then Skåne's. Skåne's request replaces Malmö's, but not the other way round.
    """
    earlier_unit = member.erasure_unit
    unit = context.current().unit
    # A caller who can access another unit is above it, and so reaches more of the member's data.
    is_from_higher_unit = earlier_unit and earlier_unit != unit and can_access(earlier_unit)
    if earlier_unit is None or is_from_higher_unit:
        member.erasure_unit = unit
        record(session, "erasure_requested", member.unit, [member.id])


def erase_records(
    session: Session,
    vault: Vault,
    member: Member,
    can_access: UnitAccessCheck,
    spared: Container[str] = (),
) -> bool:
    """Erase a locked member and their merged duplicates. Returns False if already erased.

    Prospects and units' contact addresses that have the member's details are erased only in the
    units that `can_access` allows. No copy of the member's details is erased whose id is in
    `spared`, which a restore uses to leave what the original erasure left.
    """
    records = _begin_erasure(session, member, lambda unit: can_access(unit) and unit not in spared)
    for member_record in records:
        delete_same_person(session, member_record.id, can_access, spared)
        erase_applications(session, member_record, spared)
        erase_signatures(session, member_record, spared)
        erase_unmatched_nominations(session, vault, member_record, spared)
        erase_files(session, member_record, spared)
    _finish_erasure(session, load_tree(session), records)
    return bool(records)


def erase_automatically(session: Session, tree: Tree, members: Iterable[Member]) -> None:
    """Erase locked members whose retention period has passed, and their merged duplicates.

    This leaves the prospects, forms, unmatched nominations and uploaded files that have a member's
    details. They may be recent or somebody else's, and expire by themselves.
    """
    records = []
    for member in members:
        # A unit may use the member's e-mail address as its contact address. It keeps the address
        # if another unit's officer entered it in the member's record, which may be fake.
        loses_address = partial(is_trusted_in, tree, member.identified_by)
        records += _begin_erasure(session, member, loses_address)
    _finish_erasure(session, tree, records)


def _begin_erasure(session: Session, member: Member, can_access: UnitAccessCheck) -> list[Member]:
    """Lock and return those of the member and their merged duplicates that have data to erase.

    Their e-mail addresses stop being the contact addresses of the units that `can_access` allows.
    """
    members = [
        get_row(session, Member, member_id, lock=True)
        for member_id in merged_ids_of(session, member.id)
    ]
    not_erased = [member_record for member_record in members if member_record.has_data_to_erase]
    keep_erased_indexes(session, member, not_erased)
    for member_record in not_erased:
        erase_contact_addresses(session, member_record, can_access)
    if not_erased:
        # `pseudonymise` erases the records and then changes them all, which publishes
        # `member_changed` for each. Other systems must not be able to tell that from an ordinary
        # erasure, so we publish the event for every record, even for one that did not change.
        note_changed(session, Member, (member_record.id for member_record in members))
    return not_erased


def _finish_erasure(session: Session, tree: Tree, records: Sequence[Member]) -> None:
    """Erase the records' own data together. After this, their blind indexes find nothing."""
    if not records:
        return
    for member_record in records:
        erase_import_rows(session, tree, member_record)
    ids = [member_record.id for member_record in records]
    erase_from_changes(session, [*ids, *prospect_ids_of(session, ids)])
    for erase in ERASE_FUNCTIONS:
        erase(session, *ids)
    for member_record in records:
        if member_record.status != "merged":
            member_record.status = "erased"
        erase_columns(member_record)
    outbox.append(session, *(MemberErased(member_id=member_id) for member_id in ids))


def erase_prospect(session: Session, prospect: Prospect, spared: Container[str] = ()) -> None:
    """Erase a prospect who has not joined. First take `lock_identities` and lock the prospect."""
    prospect.check_not_joined()
    if prospect.status not in (DELETED, WITHDRAWN):
        erase_applications(session, prospect, spared)
        erase_signatures(session, prospect, spared)
        delete_prospect(session, prospect.id)
        erase_from_changes(session, without_members(session, [prospect.id]))
        # The audit entry names no person, so it has None in place of an id.
        record(session, "prospect_erased", prospect.unit, [None])
