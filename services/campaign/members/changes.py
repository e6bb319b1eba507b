"""Updates campaign's records when a member joins, leaves, is erased or is merged.

The membership service's events can arrive in any order. Each function therefore first stores the
event in `known_members`, and then brings the sign-ups, attendance, areas and so on into line with
everything that is known about the member by now.

Merges are ordered by the merged member's `revision`, which rises when a merge is undone:

    1. member_merged   Anna into Bo      revision 0
    2. merge_voided    Anna into Bo      revision 1
    3. member_merged   Anna into Cilla   revision 1

If event 3 arrives before event 2, its revision shows that the first merge was undone. It then takes
Anna's records back from Bo before it moves them to Cilla, and event 2 is ignored when it arrives.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID

from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.domain.organisation.departures import JoinedData, LeftData, MemberData, departed
from infra.events.event import Event
from infra.validation.fields import UnitCode
from services.campaign.activities.attendance import (
    erase_attendance,
    link_prospects,
    reassign_attendance,
    return_attendance,
)
from services.campaign.activities.boards import erase_seats
from services.campaign.activities.leaders import reassign_leader, release_leaders
from services.campaign.activities.models import Activity, Signup
from services.campaign.annual_plans.calendar_tokens import revoke_and_replace_creator
from services.campaign.areas.assignments import erase_assignees, reassign_areas, release_areas_of
from services.campaign.consultations.ballots import erase_respondents
from services.campaign.conversations.use_cases import (
    erase_volunteers,
    reassign_conversations,
)
from services.campaign.hosting.offers import HostOffer, cancel_hosted_by
from services.campaign.known_members import (
    MemberDeparture,
    delete_known_members,
    has_left,
    is_merge_outdated,
    resolve_member_ids,
    store_erased,
    store_membership_changes,
    store_merge,
    void_merge,
    with_merged_ids,
)
from services.campaign.members.merged_signups import reassign_signups, return_signups
from services.campaign.members.signups import (
    erase_signups,
    make_cancellations_final,
    release_signups,
    restore_signups,
    transfer_prospect_signups,
)


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ConfirmedData:
    member_id: UUID
    confirmed_at: datetime


@dataclass(frozen=True, kw_only=True)
class AddressData:
    member_id: UUID
    is_imposed: bool


@dataclass(frozen=True, kw_only=True)
class WithdrawnData:
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class LinkedData:
    prospect_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class MemberJoinedData(JoinedData):
    # `prospect_id` is set if the new member was a prospect before.
    confirmed_at: datetime | None = None
    prospect_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date


def apply_membership_changes(
    session: Session, events: Sequence[Event[JoinedData | LeftData]]
) -> None:
    """Handle events about members joining and leaving the party.

    When a member leaves, their areas are released, and their sign-ups and the activities that they
    host are cancelled. If the departure is later voided, only the sign-ups are restored. A member
    who leaves and then joins again gets nothing back.
    """
    changes = store_membership_changes(session, events)
    if changes.left:
        _release_commitments(session, changes.left)
    if changes.reinstated:
        restore_signups(session, changes.reinstated)
    if changes.rejoined:
        make_cancellations_final(session, changes.rejoined)
    joins = [event.data for event in events if isinstance(event.data, MemberJoinedData)]
    links = [(join.prospect_id, join.member_id) for join in joins if join.prospect_id]
    if links:
        move_prospect_records(session, links)


def move_prospect_records(session: Session, links: Sequence[tuple[UUID, UUID]]) -> None:
    """Move sign-ups and attendance to the new member, for each (prospect id, member id).

    The join event can arrive late. If the member has been erased since joining, the sign-ups are
    anonymised instead. If the member has left, they are cancelled.
    """
    # Take the lock exclusively, so that attendance that is recorded concurrently is not missed.
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    current_ids = resolve_member_ids(session, {member_id for _, member_id in links})
    erased_prospects = {prospect for prospect, member in links if current_ids[member] is None}
    if erased_prospects:
        erase_signups(session, erased_prospects)

    # Suppose that a prospect joined as Anna, who has since been merged into Bo. The sign-ups go to
    # Bo. The link names Anna, because it is permanent, whereas the merge can be undone.
    joined_as: dict[UUID, UUID] = {}  # {prospect: Anna}
    current_member: dict[UUID, UUID] = {}  # {prospect: Bo}
    for prospect_id, member_id in links:
        current_id = current_ids[member_id]
        if current_id is not None:
            joined_as.setdefault(prospect_id, member_id)
            current_member.setdefault(prospect_id, current_id)
    _move_signups(session, current_member)
    link_prospects(session, joined_as)

    departed_ids = departed(session, MemberDeparture, set(current_member.values()))
    if departed_ids:
        release_signups(session, departed_ids)


def _move_signups(session: Session, member_by_prospect: Mapping[UUID, UUID]) -> None:
    query = select(Signup.prospect_id).where(Signup.prospect_id.in_(member_by_prospect))
    prospects_with_signups = set(session.scalars(query))
    for prospect_id in sorted(member_by_prospect):
        if prospect_id in prospects_with_signups:
            transfer_prospect_signups(session, prospect_id, member_by_prospect[prospect_id])


def erase_members(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase these members or prospects, but keep the totals to which they contributed.

    The authors of proposals are encrypted, so the caller, which has the key, erases those.
    """
    store_erased(session, member_ids)
    delete_known_members(session, member_ids)
    _erase_records(session, member_ids)


def _erase_records(session: Session, member_ids: Collection[UUID]) -> None:
    erase_assignees(session, member_ids)
    erase_attendance(session, member_ids)
    # A merge leaves consultations' respondents and board seats under the duplicate's id, so these
    # two need the duplicates' ids as well.
    ids_with_duplicates = with_merged_ids(session, member_ids)
    erase_respondents(session, ids_with_duplicates)
    erase_seats(session, ids_with_duplicates)
    cancel_hosted_by(session, member_ids)
    release_leaders(session, member_ids)
    session.execute(delete(HostOffer).where(HostOffer.member_id.in_(member_ids)))
    erase_volunteers(session, member_ids)
    erase_signups(session, member_ids)
    revoke_and_replace_creator(session, member_ids, None)  # Their calendar subscriptions.


def merge_members(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    """Store a merge, and move the merged member's records to the surviving member, `into_id`."""
    if is_merge_outdated(session, member_id, revision):
        return
    if revision > 0:
        # This may be event 3 of the example above, so first do the work of event 2. If the member
        # was never merged before, there are no records to return.
        is_voided_now = void_merge(session, member_id, revision)
        if is_voided_now:
            _return_records(session, member_id)
    store_merge(session, member_id, into_id, revision)
    move_to_survivor(session, member_id)


def undo_merge(session: Session, member_id: UUID, into_id: UUID, revision: int) -> None:
    """Undo a merge, and give the member their sign-ups and attendance back."""
    is_voided_now = void_merge(session, member_id, revision)
    if not is_voided_now:
        return
    _return_records(session, member_id)
    # Suppose that Anna's merge into Bo was undone, Bo was then merged into Anna, and that second
    # merge arrived first. The two then seemed merged into each other, in which case the lower id
    # survives. If that was Bo's, his records have not moved yet.
    move_to_survivor(session, into_id)


def _return_records(session: Session, member_id: UUID) -> None:
    return_attendance(session, member_id)
    return_signups(session, member_id)
    if has_left(session, member_id):
        release_signups(session, [member_id])
    else:
        # The merge cancelled the sign-ups if the surviving member had left.
        restore_signups(session, [member_id])


def move_to_survivor(session: Session, member_id: UUID) -> None:
    """Move a merged member's records to the surviving member. Does nothing if not merged."""
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id == member_id:
        return
    if current_id is None:
        # The surviving member was erased, so these records must go too. Unlike `erase_members`,
        # this does not mark the id as erased, so it can be used again if the merge is undone.
        _erase_records(session, {member_id})
        return
    reassign_areas(session, member_id, current_id)
    reassign_attendance(session, member_id, current_id)
    reassign_conversations(session, member_id, current_id)
    reassign_signups(session, member_id, current_id)
    reassign_leader(session, member_id, current_id)
    # The duplicate may have agreed to be named publicly as a host. That consent is dropped, because
    # the surviving member is another person if the merge is a mistake.
    offers = update(HostOffer).filter_by(member_id=member_id)
    session.execute(offers.values(member_id=current_id, leader_is_public=False))
    revoke_and_replace_creator(session, {member_id}, current_id)
    if has_left(session, current_id):
        _release_commitments(session, {current_id})


def _release_commitments(session: Session, member_ids: Collection[UUID]) -> None:
    """Free members who have left from their areas, sign-ups, and activities to host or lead."""
    release_areas_of(session, member_ids)
    release_signups(session, member_ids)
    cancel_hosted_by(session, member_ids)
    release_leaders(session, member_ids, Activity.status != "held")
    session.execute(delete(HostOffer).where(HostOffer.member_id.in_(member_ids)))
