"""Merges a duplicate member into another member, the target, who remains.

The target gets the duplicate's roles, calls and other rows, and any details that it lacks. The
duplicate's row stays, emptied and with the status "merged", and its memberships no longer count.

A merge first stores a snapshot of both members, with which `merge_undo.py` can undo it for 30 days.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any, Final, TypedDict, cast
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Base, Updated
from infra.database.queries import get_row
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.validation.fields import Text
from infra.validation.partial_dates import includes
from infra.validation.schema import from_attributes
from services.membership.joining.prospects.linking import reassign_prospect
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.contact_flags import merge_bounces
from services.membership.member_details.events import MemberMerged
from services.membership.member_details.identities import (
    LIKELY_INDEXES,
    caller_unit,
    erase_identity_indexes,
    erase_name,
    lock_identities,
    update_identity_indexes,
)
from services.membership.member_details.member import (
    NOTHING_PAID,
    Member,
    combine,
    erase_columns,
    latest,
    mergeable_values,
    merged_values,
    personal_values,
)
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.schemas import (
    MemberPatch,
    Revised,
    check_not_erased_or_merged,
    check_revision,
)
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.register.addresses import record_merge
from services.membership.register.duplicates import copy_matches
from services.membership.register.fee_system.changes import details_of, note_details, note_merge
from services.membership.register.memberships import (
    RejoinRequest,
    copy_transfers,
    end_roles_and_mentorships,
    rejoin_member,
)
from services.membership.register.notices import without_notice
from services.membership.register.published_history import (
    describe_memberships,
    republish_if_outdated,
)
from services.membership.register.single_sign_on import (
    check_holder_keeps_number,
    record_number_change,
)
from services.membership.register.updates import update_member
from services.membership.roles.holders import check_may_change
from services.membership.roles.member_changes import reassign_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.nominees import Nomination, reassign_nominations
from services.membership.roles.willingness import (
    ConsentSnapshot,
    reassign_consents,
    snapshot_consent,
)
from services.membership.welcome.calls import MemberCall, publish_welcomes, reassign_calls
from services.membership.welcome.mentorship_upkeep import reassign_mentorships
from services.membership.welcome.mentorships import Mentorship
from services.membership.welcome.onboarding_events import merge_journeys

REFERENCES = {
    "held_roles": HeldRole.member_id,
    "mentors": Mentorship.mentor_id,
    "mentees": Mentorship.mentee_id,
    "calls": MemberCall.member_id,
    "nominators": Nomination.nominator_id,
    "nominees": Nomination.nominee_id,
    "prospects": Prospect.member_id,
}
"""The foreign keys that undoing a merge points back at the duplicate.

The snapshot lists these rows' ids. The merge itself moves them with REASSIGN_FUNCTIONS.
"""


MERGEABLE_STATUSES = ("member", "left")
POSTAL_ADDRESS: Final = ("street", "postal_code", "city", "country")

REASSIGN_FUNCTIONS: tuple[Callable[[Session, UUID, UUID], None], ...] = (
    reassign_prospect,
    reassign_roles,
    reassign_mentorships,
    reassign_consents,
    reassign_nominations,
    reassign_calls,
    merge_journeys,
    merge_bounces,
    copy_matches,
)
"""Each function moves one feature's rows from the duplicate to the target.

A new table with a member id needs a function here. If an undo should move its rows back, it also
needs an entry in REFERENCES.
"""


class MemberSnapshot(TypedDict):
    """A member's data before a merge. `columns` has the `mergeable_values`, in their JSON form."""

    personal: PersonalData
    columns: dict[str, Any]


class MergeSnapshot(TypedDict):
    """The data needed to undo a merge. In its keys, "member" means the duplicate."""

    moved_ids: dict[str, list[str]]  # The ids of the duplicate's rows, for each key of REFERENCES.
    rejoined_after: str | None  # The day on which the target had left, if the merge readmitted it.
    member_own_paid_until: str | None
    member: MemberSnapshot
    target: MemberSnapshot
    member_consent: ConsentSnapshot  # The consent to be asked about tasks and offices.
    target_consent: ConsentSnapshot


class MergeDetails(Base):
    """A snapshot of two members, taken before they were merged.

    `id` is the duplicate's member id. `details` holds both members' personal data, encrypted.
    """

    __tablename__ = "merge_details"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    into_id: Mapped[UUID] = mapped_column(index=True)
    merged_on: Mapped[date]
    details: Mapped[bytes] = mapped_column(LargeBinary)


@dataclass(frozen=True, kw_only=True)
class MergeRequest(Revised):
    """`into` is the id of the member who remains after the merge.

    Set `rejoins` if `into` is a former member, and the duplicate is their new membership. `into`
    then rejoins in the duplicate's unit, and gets the duplicate's contact details.
    """

    into: UUID
    into_revision: Annotated[str | None, Text(max_length=16)] = None
    rejoins: bool = False


def merge_members(
    session: Session,
    vault: Vault,
    member_id: UUID,
    into_id: UUID,
    require_access: RequireUnit,
    *,
    revisions: tuple[str | None, str | None] = (None, None),
    rejoined_after: date | None = None,
) -> Updated[Member]:
    """Merge a duplicate member into the target member `into_id`. Return the duplicate.

    Personal data that the target lacks is copied from the duplicate. Raises Duplicate if the target
    would then match a third member. `revisions` are the versions of the two records that the caller
    last read, and the merge is refused if either has changed. If the target is a former member who
    was readmitted for this merge, `rejoined_after` is the day on which they had left.
    """
    lock_identities(session)
    members = lock_members(session, member_id, into_id)
    duplicate = members.get(member_id)
    if duplicate is None:
        raise NotFound("There is no such member.")
    require_access(duplicate.unit)
    if duplicate.status == "merged" and duplicate.merged_into == into_id:
        return Updated(duplicate, has_changed=False)
    target = _check_mergeable(session, duplicate, members.get(into_id), require_access)
    for member, revision in zip((duplicate, target), revisions, strict=True):
        check_revision(member, revision)
        member.check_no_code_name()

    keep_officer_name(session, vault, duplicate)  # So that the logs can still name an officer.
    _publish_merge(session, duplicate, target)
    _store_snapshot(session, vault, duplicate, target, rejoined_after)
    _record_sign_in_change(session, vault, duplicate, target)
    _move_details(session, vault, duplicate, target)
    with publish_welcomes(session, duplicate, target):  # The moved calls may count as welcomes.
        for reassign in REASSIGN_FUNCTIONS:
            reassign(session, member_id, into_id)
    if target.left_on is not None:
        end_roles_and_mentorships(session, into_id, target.left_on)
    duplicate.status = "merged"
    duplicate.merged_into = into_id
    if duplicate.confirmed_at is not None:
        # The target is confirmed as of now, and does not inherit the duplicate's `confirmed_at`.
        # With that earlier time, the person might answer an open consultation a second time.
        confirm_member(session, target)
    return Updated(duplicate, has_changed=True)


def _publish_merge(session: Session, duplicate: Member, target: Member) -> None:
    """Publish one MemberMerged for each of the duplicate's memberships, which stop counting."""
    republish_if_outdated(session, duplicate)
    for membership in describe_memberships(session, duplicate):
        event = from_attributes(
            MemberMerged, membership, into_id=target.id, revision=duplicate.revision
        )
        outbox.append(session, event)


def _record_sign_in_change(
    session: Session, vault: Vault, duplicate: Member, target: Member
) -> None:
    """Audit the merge and mail both e-mail addresses, since it affects who can sign in."""
    target_gains_email = target.email_index is None and duplicate.email_index is not None
    record_merge(session, vault, duplicate, target, "merge", keeps_address=not target_gains_email)


def merge_as_rejoin(
    session: Session,
    tree: Tree,
    vault: Vault,
    member_id: UUID,
    request: MergeRequest,
    require_access: RequireUnit,
) -> Member:
    """Merge a returning member's new record into their former record, and return the duplicate.

    The former member rejoins, so both memberships stay in the statistics. Voiding the merge also
    undoes the rejoin and the change of contact details.
    """
    lock_identities(session)
    members = lock_members(session, member_id, request.into)
    duplicate = get_row(session, Member, member_id)
    require_access(duplicate.unit)
    if duplicate.merged_into == request.into:
        return duplicate
    target = _check_mergeable(session, duplicate, members.get(request.into), require_access)
    check_revision(duplicate, request.revision)
    check_revision(target, request.into_revision)
    left_on = target.left_on
    if duplicate.status != "member" or left_on is None:
        raise invalid("rejoins", "Use this only to merge a current member into a former member.")
    values = personal_values(vault.decrypt(duplicate.personal))
    joined_on = max(duplicate.joined_on, left_on)  # The two memberships must not overlap.
    rejoin = RejoinRequest(unit=duplicate.unit, joined_on=joined_on, source=duplicate.source)
    with without_notice(target):  # The merge sends a mail of its own.
        rejoin_member(session, tree, target, rejoin)
        copy_transfers(session, duplicate, target)
    merge_members(session, vault, duplicate.id, target.id, require_access, rejoined_after=left_on)
    # A merge only fills gaps, but here the duplicate's contact details are the newer ones.
    changes = filled_in_fields(values, "email", "phone", "language")
    if changes:
        update_member(session, target, MemberPatch(**changes), vault)
    return duplicate


def filled_in_fields(values: Mapping[str, Any], *names: str) -> dict[str, Any]:
    """Return the named fields that have a value, and the whole postal address if a part has one."""
    fields = {name: values[name] for name in names if values[name]}
    address = {name: values[name] for name in POSTAL_ADDRESS}
    if any(address.values()):
        fields |= address
    return fields


def lock_members(session: Session, *ids: UUID | None) -> dict[UUID, Member]:
    """Lock and reload members. Locking in id order keeps two merges from deadlocking."""
    query = select(Member).where(Member.id.in_(ids)).order_by(Member.id).with_for_update()
    members = session.scalars(query.execution_options(populate_existing=True))
    return {member.id: member for member in members}


def _check_mergeable(
    session: Session, duplicate: Member, target: Member | None, require_access: RequireUnit
) -> Member:
    """Return the target, if the caller may merge the duplicate into it."""
    check_not_erased_or_merged(duplicate)
    if target is None or target is duplicate:
        raise invalid("into", "Use the id of another member.")
    require_access(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict(
            "member_erased_or_merged",
            "The target member has been erased or merged. Choose another one.",
        )
    for member in (duplicate, target):
        check_may_change(session, member, moves_roles=True)
    return target


def _store_snapshot(
    session: Session, vault: Vault, duplicate: Member, target: Member, rejoined_after: date | None
) -> None:
    moved_ids = {}
    for name, column in REFERENCES.items():
        ids = session.scalars(select(column.class_.id).where(column == duplicate.id))
        moved_ids[name] = [str(moved_id) for moved_id in ids]
    snapshot = MergeSnapshot(
        moved_ids=moved_ids,
        rejoined_after=str(rejoined_after) if rejoined_after else None,
        member_own_paid_until=str(duplicate.own_paid_until) if duplicate.own_paid_until else None,
        member=_snapshot_of(vault, duplicate),
        target=_snapshot_of(vault, target),
        member_consent=snapshot_consent(session, duplicate.id),
        target_consent=snapshot_consent(session, target.id),
    )
    today = clock.today()
    details = vault.encrypt(snapshot)
    session.add(MergeDetails(id=duplicate.id, into_id=target.id, merged_on=today, details=details))


def _snapshot_of(vault: Vault, member: Member) -> MemberSnapshot:
    return MemberSnapshot(personal=vault.decrypt(member.personal), columns=mergeable_values(member))


def _move_details(session: Session, vault: Vault, duplicate: Member, target: Member) -> None:
    """Copy the details that the target lacks from the duplicate, then clear the duplicate."""
    target_personal = vault.decrypt(target.personal)
    duplicate_personal = vault.decrypt(duplicate.personal)
    merged = _merged_personal(target_personal, duplicate_personal)
    known_to_fee_system = _details_in_fee_system(
        duplicate, duplicate_personal, target, target_personal
    )

    # Single sign-on may identify people by a number, so a change of number is guarded and logged.
    for member in (duplicate, target):
        check_holder_keeps_number(session, vault, member, merged)
    record_number_change(session, vault, target, target_personal, merged)

    _move_indexes(session, vault, duplicate, target, merged)
    target.personal = vault.encrypt(merged)
    _merge_columns(duplicate, target)

    # The fee system must be told of the changed details, and of the duplicate's member number if
    # that is no longer in use.
    note_details(session, vault, target.id, known_to_fee_system, details_of(target, merged))
    duplicate_number = duplicate_personal.get("member_number")
    retired_number = None if duplicate_number == merged.get("member_number") else duplicate_number
    note_merge(session, vault, duplicate.id, target.id, retired_number)

    # Keep the digest, so that a replay of the original registration request is still recognised.
    digest = duplicate.digest
    erase_columns(duplicate)
    duplicate.digest = digest


def _details_in_fee_system(
    duplicate: Member,
    duplicate_personal: PersonalData,
    target: Member,
    target_personal: PersonalData,
) -> dict[str, Any]:
    """Return the details of the record whose member number remains, which the fee system knows."""
    if duplicate_personal.get("member_number") and not target_personal.get("member_number"):
        return details_of(duplicate, duplicate_personal)
    return details_of(target, target_personal)


def _move_indexes(
    session: Session, vault: Vault, duplicate: Member, target: Member, merged: PersonalData
) -> None:
    # The duplicate keeps the blind indexes that identify a person for certain, such as the member
    # number, so that importing an old file does not recreate the duplicate.
    erase_identity_indexes(session, duplicate.id, LIKELY_INDEXES)
    erase_name(session, duplicate.id)
    update_identity_indexes(
        session, vault, target.id, merged, caller_unit(), may_match_id=duplicate.id
    )


def _merge_columns(duplicate: Member, target: Member) -> None:
    """Combine the unencrypted columns. For example, the target gets the later `paid_until`."""
    if duplicate.status != "member":
        # An exemption from the fee ends with the membership, so the target must not inherit it.
        duplicate.is_fee_exempt = False
    is_first_merge = target.own_paid_until is None
    if is_first_merge:
        # Remember how long the target had paid without any duplicate, in case of an undo.
        target.own_paid_until = target.paid_until or NOTHING_PAID
    combined = merged_values(mergeable_values(target), mergeable_values(duplicate))
    for name, value in combined.items():
        setattr(target, name, value)
    target.once_paid_until = latest(target.once_paid_until, duplicate.once_paid_until)
    if target.status == "left" and not target.erasure_unit:
        # If an officer's request to erase the duplicate is waiting, it now applies to the target.
        target.erasure_unit = duplicate.erasure_unit


def _merged_personal(target: Mapping[str, object], duplicate: Mapping[str, object]) -> PersonalData:
    """Return the target's personal data, with gaps filled from the duplicate's."""
    personal = dict(target)
    # Copy the postal address whole or not at all, so that two addresses are never mixed.
    has_postal_address = any(target.get(name) for name in POSTAL_ADDRESS)
    skipped = POSTAL_ADDRESS if has_postal_address else ()
    for name in duplicate.keys() - skipped:
        personal[name] = combine_field(name, personal.get(name), duplicate[name])
    return cast("PersonalData", personal)


def combine_field(name: str, kept: Any, other: Any) -> Any:
    """Return `kept`, or `other` if `kept` is None. Two lists are joined.

    A more exact birth date, such as 1980-01-02, also replaces a year or a month, such as 1980.
    """
    if name == "birth_date" and includes(kept, other):
        return other
    return combine(kept, other)


def has_voidable_merge(session: Session, into_id: UUID) -> bool:
    """Return whether a duplicate was merged into this member recently enough to be undone."""
    return bool(session.scalar(select(exists().where(MergeDetails.into_id == into_id))))


def delete_old_details(session: Session) -> None:
    old_condition = MergeDetails.merged_on < clock.today() - RETENTION.merged_duplicates
    session.execute(delete(MergeDetails).where(old_condition))


def export_details(session: Session, vault: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Export a duplicate's data from before its merge, without the surviving member's data."""
    merge = session.get(MergeDetails, member_id)
    if merge is None:
        return []
    details = vault.decrypt_as(MergeSnapshot, merge.details)
    own = {"personal": details["member"]["personal"], **details["member"]["columns"]}
    return [{"merged_on": merge.merged_on, **details["member_consent"], **own}]


def erase_details(session: Session, member_id: UUID) -> None:
    own_merge_condition = or_(MergeDetails.id == member_id, MergeDetails.into_id == member_id)
    session.execute(delete(MergeDetails).where(own_merge_condition))
