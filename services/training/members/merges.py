"""Moves training records when members are merged, and back when a merge is undone.

In the examples, the duplicate Bo is merged into Anna, who is the *survivor*. Events can arrive in
any order. So each handler locks the members, stores what the events say, and then recomputes the
members' obligations from everything that is stored.

`causes` maps each affected member's id to the event about them. Its keys say whom to lock and
recompute, and the events that training then publishes name that event as their cause.
"""

from collections.abc import Mapping, Sequence
from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.domain.organisation.merges import MergeData, store_merges
from infra.events.event import Event
from services.training.known_members import (
    MergedMember,
    create_and_lock_members,
    erased_members,
    former_members,
    resolve_merged_ids,
    store_revisions,
)
from services.training.members.changes import erase_members, lock_members_and_seats
from services.training.members.merge_reversal import return_records
from services.training.members.restorations import release_and_store_seats, restore_seat_offers
from services.training.members.seats import reassign_enrolments_and_completions
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.records import Offer, remember_offer_owners
from services.training.obligations.use_cases import recompute_leader_education, recompute_members


def apply_merges(session: Session, merges: Sequence[Event[MergeData]]) -> None:
    """Move training records from duplicate members to the surviving members.

    The records are enrolments, completions, training offers and elected offices. All of a
    duplicate's training obligations are cancelled, even those already met.
    """
    causes = {merge.data.member_id: merge for merge in merges}
    lock_members_and_seats(session, {*causes, *(merge.data.into_id for merge in merges)})
    store_merges(session, MergedMember, merges)
    _move_to_survivors(session, causes)


def _move_to_survivors(session: Session, causes: Mapping[UUID, Event[MergeData]]) -> None:
    """Recompute these members' obligations, after moving the records of any who are merged.

    A member who is not merged is their own survivor, so their records stay where they are.
    """
    current_ids = resolve_merged_ids(session, causes)
    survivor_ids = set(current_ids.values())
    create_and_lock_members(session, survivor_ids)
    remember_offer_owners(session, current_ids)
    reassign_enrolments_and_completions(session, current_ids)
    # A survivor who has left must not keep the seats that they have just received.
    if former := former_members(session, survivor_ids):
        release_and_store_seats(session, former)
    _reassign_offers_and_offices(session, current_ids)
    # Erasures can arrive before the merge. If both members are erased already, the records that
    # have just been moved must be erased too.
    if erased := erased_members(session, causes):
        erase_members(session, erased)
    recompute_members(session, causes)
    recompute_leader_education(session, {current_ids[merged]: causes[merged] for merged in causes})


def _reassign_offers_and_offices(session: Session, current_ids: Mapping[UUID, UUID]) -> None:
    for member_id, survivor_id in current_ids.items():
        offers = update(Offer).where(Offer.member_id == member_id)
        session.execute(offers.values(member_id=survivor_id))
        offices = update(ElectedOffice).where(ElectedOffice.member_id == member_id)
        session.execute(offices.values(member_id=survivor_id))


def void_merges(session: Session, voids: Sequence[Event[MergeData]]) -> None:
    """Undo mistaken merges, restoring each member's own obligations and records."""
    causes = {}
    for void in voids:
        causes[void.data.member_id] = void
        causes[void.data.into_id] = void
    lock_members_and_seats(session, causes)
    store_revisions(session, voids)
    for void in voids:
        holder_id = _undo_merge(session, void)
        causes[holder_id] = void
    # A member who was merged again after the void may already have that newer merge stored.
    _move_to_survivors(session, causes)
    restore_seat_offers(session, set(causes))


def _undo_merge(session: Session, void: Event[MergeData]) -> UUID:
    """Undo Bo's merge into Anna, and return the id of the member who was holding his records.

    That is normally Anna. But if a merge of Anna into Cia was handled first, it is Cia.
    """
    duplicate_id = void.data.member_id
    holder_id = _survivor_of(session, void.data.into_id)
    create_and_lock_members(session, [holder_id])
    # This marks Bo as unmerged, unless a newer merge of him is already stored.
    store_merges(session, MergedMember, [void])
    is_merged_into_holder_again = _survivor_of(session, duplicate_id) == holder_id
    if not is_merged_into_holder_again:
        return_records(session, duplicate_id, holder_id)
    return holder_id


def _survivor_of(session: Session, member_id: UUID) -> UUID:
    return resolve_merged_ids(session, [member_id])[member_id]
