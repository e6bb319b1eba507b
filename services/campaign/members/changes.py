"""Updates campaign data when a member leaves, is erased or is merged."""

from collections.abc import Collection, Sequence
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
from services.campaign.annual_plans.calendars import replace_creators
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
from services.campaign.members.signups import (
    erase_signups,
    make_cancellations_final,
    reassign_signups,
    release_signups,
    restore_signups,
    return_signups,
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
class JoinedProspectData(JoinedData):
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
        _release(session, changes.left)
    if changes.reinstated:
        restore_signups(session, changes.reinstated)
    if changes.rejoined:
        make_cancellations_final(session, changes.rejoined)
    joins = [event.data for event in events if isinstance(event.data, JoinedProspectData)]
    if links := [(join.prospect_id, join.member_id) for join in joins if join.prospect_id]:
        move_prospect_records(session, links)


def move_prospect_records(session: Session, links: Sequence[tuple[UUID, UUID]]) -> None:
    """Move sign-ups and attendance to the new member, for each (prospect id, member id).

    The join event can arrive late. If the member has been erased since joining, the sign-ups are
    anonymised instead. If the member has left, they are cancelled.
    """
    # Take the lock exclusively, so that attendance that is recorded concurrently is not missed.
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    ids = resolve_member_ids(session, {member for _, member in links})
    if erased := {prospect for prospect, member in links if ids[member] is None}:
        erase_signups(session, erased)
    # A prospect's first link counts.
    members = {
        prospect: current_id for prospect, member in reversed(links) if (current_id := ids[member])
    }
    query = select(Signup.prospect_id).where(Signup.prospect_id.in_(members))
    for prospect_id in sorted(members.keys() & session.scalars(query).all()):
        transfer_prospect_signups(session, prospect_id, members[prospect_id])
    link_prospects(
        session, {prospect: member for prospect, member in reversed(links) if ids[member]}
    )
    if left := departed(session, MemberDeparture, {*members.values()}):
        release_signups(session, left)


def erase_members(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase these members or prospects, but keep the totals. `erase_authors` handles proposals."""
    store_erased(session, member_ids)
    delete_known_members(session, member_ids)
    _erase_records(session, member_ids)


def _erase_records(session: Session, member_ids: Collection[UUID]) -> None:
    erase_assignees(session, member_ids)
    erase_attendance(session, member_ids)
    with_duplicates = with_merged_ids(session, member_ids)
    erase_respondents(session, with_duplicates)
    erase_seats(session, with_duplicates)
    cancel_hosted_by(session, member_ids)
    release_leaders(session, member_ids)
    session.execute(delete(HostOffer).where(HostOffer.member_id.in_(member_ids)))
    erase_volunteers(session, member_ids)
    erase_signups(session, member_ids)
    replace_creators(session, member_ids, None)


def merge_members(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    """Store a merge, and move the merged member's records to the surviving member, `into_id`."""
    if not is_merge_outdated(session, member_id, revision):
        # A higher revision means that an earlier merge was undone, even if that event is late.
        if revision and void_merge(session, member_id, revision):
            _return_records(session, member_id)
        store_merge(session, member_id, into_id, revision)
        move_to_survivor(session, member_id)


def undo_merge(session: Session, member_id: UUID, into_id: UUID, revision: int) -> None:
    """Undo a merge, and give the member their sign-ups and attendance back."""
    if not void_merge(session, member_id, revision):
        return
    _return_records(session, member_id)
    # The two may have been merged the other way round since.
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
    """Move a merged member's records to the surviving member, or erase them with that member."""
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id == member_id:
        return
    if current_id is None:
        # The member is not marked as erased, because a later event may void the merge.
        _erase_records(session, {member_id})
        return
    reassign_areas(session, member_id, current_id)
    reassign_attendance(session, member_id, current_id)
    reassign_conversations(session, member_id, current_id)
    reassign_signups(session, member_id, current_id)
    reassign_leader(session, member_id, current_id)
    # A mistaken merge must not publish the surviving member's name.
    offers = update(HostOffer).filter_by(member_id=member_id)
    session.execute(offers.values(member_id=current_id, leader_is_public=False))
    replace_creators(session, {member_id}, current_id)
    if has_left(session, current_id):
        _release(session, {current_id})


def _release(session: Session, member_ids: Collection[UUID]) -> None:
    release_areas_of(session, member_ids)
    release_signups(session, member_ids)
    cancel_hosted_by(session, member_ids)
    release_leaders(session, member_ids, Activity.status != "held")
    session.execute(delete(HostOffer).where(HostOffer.member_id.in_(member_ids)))
