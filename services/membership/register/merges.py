"""Merges a duplicate member into another member.

A merge first stores a snapshot of both members, with which `merge_undo.py` can undo it for 30 days.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any, Final, TypedDict, cast
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, func, or_, select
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
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.use_cases import reassign_prospect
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
    published_memberships,
    republish_if_outdated,
)
from services.membership.register.single_sign_on import (
    check_holder_keeps_number,
    record_number_change,
)
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import reassign_roles
from services.membership.roles.holders import check_may_change
from services.membership.roles.models import HeldRole
from services.membership.roles.nominees import Nomination, reassign_nominations
from services.membership.roles.willingness import (
    ConsentSnapshot,
    reassign_consents,
    snapshot_consent,
)
from services.membership.welcome.calls import MemberCall, publish_welcomes, reassign_calls
from services.membership.welcome.mentorships import Mentorship, reassign_mentorships
from services.membership.welcome.onboarding import merge_journeys

REFERENCES = {
    "held_roles": HeldRole.member_id,
    "mentors": Mentorship.mentor_id,
    "mentees": Mentorship.mentee_id,
    "calls": MemberCall.member_id,
    "nominators": Nomination.nominator_id,
    "nominees": Nomination.nominee_id,
    "prospects": Prospect.member_id,
}
"""The foreign keys that a merge moves from the merged member to the target."""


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
"""Each function moves one feature's rows from the merged member to the target."""


class MemberSnapshot(TypedDict):
    """A member's data before a merge. `columns` has the `mergeable_values`, in their JSON form."""

    personal: PersonalData
    columns: dict[str, Any]


class MergeSnapshot(TypedDict):
    """The data needed to undo a merge. `moved_ids` has the rows' ids for each key of REFERENCES."""

    moved_ids: dict[str, list[str]]
    rejoined_after: str | None
    member_own_paid_until: str | None
    member: MemberSnapshot
    target: MemberSnapshot
    member_consent: ConsentSnapshot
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


ERASURE_WAIT_START = func.coalesce(
    select(func.max(MergeDetails.merged_on))
    .where(MergeDetails.into_id == Member.id, MergeDetails.merged_on > Member.departure_recorded_on)
    .scalar_subquery(),
    Member.departure_recorded_on,
)
"""SQL expression: the day on which a departure was recorded, or of a later merge into the member.

It is not stored with the request, or a merge on the last day of the wait would destroy a member.
"""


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
    member = members.get(member_id)
    if member is None:
        raise NotFound("There is no such member.")
    require_access(member.unit)
    if member.status == "merged" and member.merged_into == into_id:
        return Updated(member, has_changed=False)
    target = _check_mergeable(session, member, members.get(into_id), require_access)
    for affected_member, revision in zip((member, target), revisions, strict=True):
        check_revision(affected_member, revision)
        affected_member.check_no_code_name()
    keep_officer_name(session, vault, member)
    republish_if_outdated(session, member)
    for voided in published_memberships(session, member):
        merged = from_attributes(MemberMerged, voided, into_id=into_id, revision=member.revision)
        outbox.append(session, merged)
    _store_snapshot(session, vault, member, target, rejoined_after)
    keeps_address = target.email_index is not None or member.email_index is None
    record_merge(session, vault, member, target, "merge", keeps_address=keeps_address)
    _move_details(session, vault, member, target)
    with publish_welcomes(session, member, target):
        for reassign in REASSIGN_FUNCTIONS:
            reassign(session, member_id, into_id)
    if target.left_on is not None:
        end_roles_and_mentorships(session, into_id, target.left_on)
    member.status = "merged"
    member.merged_into = into_id
    if member.confirmed_at is not None:
        # Confirm as of now: with the earlier time, both records could answer an open consultation.
        confirm_member(session, target)
    return Updated(member, has_changed=True)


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
    member = get_row(session, Member, member_id)
    require_access(member.unit)
    if member.merged_into == request.into:
        return member
    target = _check_mergeable(session, member, members.get(request.into), require_access)
    check_revision(member, request.revision)
    check_revision(target, request.into_revision)
    left_on = target.left_on
    if member.status != "member" or left_on is None:
        raise invalid("rejoins", "Use this only to merge a current member into a former member.")
    values = personal_values(vault.decrypt(member.personal))
    joined_on = max(member.joined_on, left_on)
    rejoin = RejoinRequest(unit=member.unit, joined_on=joined_on, source=member.source)
    with without_notice(target):
        rejoin_member(session, tree, target, rejoin)
        copy_transfers(session, member, target)
    merge_members(session, vault, member.id, target.id, require_access, rejoined_after=left_on)
    changes = filled_in_fields(values, "email", "phone", "language")
    if changes:
        update_member(session, target, MemberPatch(**changes), vault)
    return member


def filled_in_fields(values: Mapping[str, Any], *names: str) -> dict[str, Any]:
    """Return the named fields that have a value, and the whole postal address if a part has one."""
    fields = {name: values[name] for name in names if values[name]}
    address = {name: values[name] for name in POSTAL_ADDRESS}
    return fields | address if any(address.values()) else fields


def lock_members(session: Session, *ids: UUID | None) -> dict[UUID, Member]:
    """Lock and reload members. Locking in id order keeps two merges from deadlocking."""
    query = select(Member).where(Member.id.in_(ids)).order_by(Member.id).with_for_update()
    members = session.scalars(query.execution_options(populate_existing=True))
    return {member.id: member for member in members}


def _check_mergeable(
    session: Session, member: Member, target: Member | None, require_access: RequireUnit
) -> Member:
    """Return the target, if the caller may merge the member into it."""
    check_not_erased_or_merged(member)
    if target is None or target is member:
        raise invalid("into", "Use the id of another member.")
    require_access(target.unit)
    if target.status not in MERGEABLE_STATUSES:
        raise Conflict(
            "member_erased_or_merged",
            "The target member has been erased or merged. Choose another one.",
        )
    for affected_member in (member, target):
        check_may_change(session, affected_member, moves_roles=True)
    return target


def _store_snapshot(
    session: Session, vault: Vault, member: Member, target: Member, rejoined_after: date | None
) -> None:
    moved_ids = {}
    for name, column in REFERENCES.items():
        ids = session.scalars(select(column.class_.id).where(column == member.id))
        moved_ids[name] = [str(moved_id) for moved_id in ids]
    snapshot = MergeSnapshot(
        moved_ids=moved_ids,
        rejoined_after=str(rejoined_after) if rejoined_after else None,
        member_own_paid_until=str(member.own_paid_until) if member.own_paid_until else None,
        member=_snapshot_of(vault, member),
        target=_snapshot_of(vault, target),
        member_consent=snapshot_consent(session, member.id),
        target_consent=snapshot_consent(session, target.id),
    )
    today = clock.today()
    details = vault.encrypt(snapshot)
    session.add(MergeDetails(id=member.id, into_id=target.id, merged_on=today, details=details))


def _snapshot_of(vault: Vault, member: Member) -> MemberSnapshot:
    return MemberSnapshot(personal=vault.decrypt(member.personal), columns=mergeable_values(member))


def _move_details(session: Session, vault: Vault, member: Member, target: Member) -> None:
    """Copy the details that `target` lacks from the duplicate, then clear the duplicate."""
    before = vault.decrypt(target.personal)
    own = vault.decrypt(member.personal)
    personal = _merged_personal(before, own)
    # The fee system knows the details of whichever record has the member number.
    takes_number = own.get("member_number") and not before.get("member_number")
    filed = details_of(member, own) if takes_number else details_of(target, before)
    for affected_member in (member, target):
        check_holder_keeps_number(session, vault, affected_member, personal)
    record_number_change(session, vault, target, before, personal)
    # Keep the blind indexes that identify a person for certain, such as the member number, so that
    # importing an old file does not recreate the duplicate.
    erase_identity_indexes(session, member.id, LIKELY_INDEXES)
    erase_name(session, member.id)
    update_identity_indexes(
        session, vault, target.id, personal, caller_unit(), apart_from=member.id
    )
    target.personal = vault.encrypt(personal)
    member.is_fee_exempt &= member.status == "member"
    target.own_paid_until = target.own_paid_until or target.paid_until or date.min
    for name, value in merged_values(mergeable_values(target), mergeable_values(member)).items():
        setattr(target, name, value)
    target.once_paid_until = latest(target.once_paid_until, member.once_paid_until)
    if target.status == "left":
        target.erasure_unit = target.erasure_unit or member.erasure_unit
    note_details(session, vault, target.id, filed, details_of(target, personal))
    is_retired = own.get("member_number") != personal.get("member_number")
    note_merge(
        session, vault, member.id, target.id, own.get("member_number") if is_retired else None
    )
    # Keep the digest, so that a replay of the original registration request is still recognised.
    erase_columns(member, keep="digest")


def _merged_personal(target: Mapping[str, object], own: Mapping[str, object]) -> PersonalData:
    """Return the target's personal data, with gaps filled from `own`, the duplicate's data."""
    personal = dict(target)
    # Copy the postal address whole or not at all, so that two addresses are never mixed.
    skipped = POSTAL_ADDRESS if any(target.get(name) for name in POSTAL_ADDRESS) else ()
    for name in own.keys() - skipped:
        personal[name] = combine_field(name, personal.get(name), own[name])
    return cast("PersonalData", personal)


def combine_field(name: str, kept: Any, other: Any) -> Any:
    """Combine two values of a field. A more exact birth date replaces a year or month."""
    return other if name == "birth_date" and includes(kept, other) else combine(kept, other)


def has_voidable_merge(session: Session, into_id: UUID) -> bool:
    """Return whether a duplicate was merged into this member recently enough to be undone."""
    return bool(session.scalar(select(exists().where(MergeDetails.into_id == into_id))))


def earliest_erasure_day(session: Session, member: Member) -> date:
    """Return the first day on which an officer's erasure of this former member may take effect."""
    start = session.scalars(select(ERASURE_WAIT_START).where(Member.id == member.id)).one()
    return start + RETENTION.requested_erasures


def planned_erasure_day(session: Session, member: Member) -> date | None:
    """Return the day on which a waiting request erases the member, or None if none is waiting."""
    return earliest_erasure_day(session, member) if member.erasure_unit else None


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
