"""Updates training data when members leave, move, are merged or are erased.

Events can arrive in any order. So each handler locks the members, stores what the events say, and
then recomputes the members' obligations from everything that is stored.

`causes` maps each affected member's id to the event about them. Its keys say whom to lock and
recompute, and the events that training then publishes name that event as their cause.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.changes import note_changed
from infra.domain.organisation.departures import JoinedData, LeftData, MemberData, store_departures
from infra.domain.organisation.merges import MergeData, store_merges
from infra.events.event import Event
from infra.validation.fields import UnitCode
from services.training.known_members import (
    MemberDeparture,
    MembershipEnd,
    MergedMember,
    Transfer,
    create_and_lock_members,
    erased_members,
    former_members,
    mark_erased,
    resolve_merged_ids,
    store_revisions,
)
from services.training.members.merge_reversal import return_records
from services.training.members.restorations import (
    delete_released_seats,
    erase_restorations,
    release_and_store_seats,
    restore_seats,
)
from services.training.members.seats import erase_participants, reassign_enrolments_and_completions
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.offers import erase_offer_details
from services.training.obligations.records import Completion, Offer, remember_offer_owners
from services.training.obligations.use_cases import recompute_leader_education, recompute_members


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date


def apply_membership_changes(
    session: Session, events: Sequence[Event[JoinedData | LeftData]]
) -> None:
    """Update enrolments after members join or leave.

    A member who leaves loses their course seats. The seats are restored if the departure was
    recorded by mistake, but not if the member rejoins later. The caller must have locked the
    members.
    """
    changes = store_departures(session, MemberDeparture, events)
    if changes.left:
        release_and_store_seats(session, changes.left)
    if changes.reinstated:
        restore_seats(session, changes.reinstated)
    if changes.rejoined:
        delete_released_seats(session, changes.rejoined)


def apply_departures(session: Session, departures: Sequence[Event[LeftData]]) -> None:
    """Free the course seats of members who left, and cancel the duty to offer them training."""
    causes = {departure.data.member_id: departure for departure in departures}
    create_and_lock_members(session, causes)
    store_revisions(session, departures)
    _store_membership_ends(session, departures)
    apply_membership_changes(session, departures)
    recompute_members(session, causes)


def _store_membership_ends(session: Session, departures: Sequence[Event[LeftData]]) -> None:
    rows = [
        MembershipEnd(
            member_id=departure.data.member_id,
            left_on=departure.data.left_on,
            revision=departure.data.revision,
        )
        for departure in departures
    ]
    insert_ignore(session, MembershipEnd, rows, returning="member_id")
    # A correction publishes the member's departures again, even those that it did not change. Such
    # a departure is already stored, and needs the new revision in order to stay valid.
    corrections = [departure.data for departure in departures if departure.data.is_correction]
    for correction in corrections:
        outdated = update(MembershipEnd).where(
            MembershipEnd.member_id == correction.member_id,
            MembershipEnd.left_on == correction.left_on,
            MembershipEnd.revision < correction.revision,
        )
        session.execute(outdated.values(revision=correction.revision))


def apply_transfers(session: Session, transfers: Sequence[Event[TransferredData]]) -> None:
    """When members change unit, move the duty to offer them training to the new unit."""
    causes = {transfer.data.member_id: transfer for transfer in transfers}
    create_and_lock_members(session, causes)
    store_revisions(session, transfers)
    rows = [
        Transfer(
            member_id=transfer.data.member_id,
            moved_on=transfer.data.on,
            event_id=transfer.id,
            to_unit=transfer.data.to_unit,
            revision=transfer.data.revision,
        )
        for transfer in transfers
    ]
    insert_ignore(session, Transfer, rows, returning="member_id")
    recompute_members(session, causes)


def apply_merges(session: Session, merges: Sequence[Event[MergeData]]) -> None:
    """Move training records from duplicate members to the surviving members.

    The records are enrolments, completions, training offers and elected offices. All of a
    duplicate's training obligations are cancelled, even those already met.
    """
    causes = {merge.data.member_id: merge for merge in merges}
    create_and_lock_members(session, {*causes, *(merge.data.into_id for merge in merges)})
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
    create_and_lock_members(session, causes)
    store_revisions(session, voids)
    for void in voids:
        holder_id = _undo_merge(session, void)
        causes[holder_id] = void
    # A member who was merged again after the void may already have that newer merge stored.
    _move_to_survivors(session, causes)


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


def erase_members(session: Session, members: Collection[UUID]) -> None:
    """Erase the members' personal data, keeping only ids, dates and kinds of training."""
    mark_erased(session, members)
    # If Bo was merged into Anna, his records are now hers, and erasing him leaves them alone. But
    # if she is erased too, erase her records again: she may have received his after her erasure.
    survivor_ids = resolve_merged_ids(session, members).values()
    erased_ids = {*members, *erased_members(session, survivor_ids)}
    # The API no longer shows these completions, so subscribers are told that they have changed.
    hidden = select(Completion.id).where(Completion.member_id.in_(erased_ids))
    note_changed(session, Completion, session.scalars(hidden))
    erase_participants(session, erased_ids)
    erase_offer_details(session, erased_ids)
    erase_restorations(session, erased_ids)
