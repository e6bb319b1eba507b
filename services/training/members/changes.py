"""Updates training data when members leave, move or are merged, in any order of events."""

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
    erased_members,
    former_members,
    lock_members,
    mark_erased,
    resolve_merged_ids,
    store_revisions,
)
from services.training.members.restorations import (
    delete_released_seats,
    erase_restorations,
    release_and_store_seats,
    restore_seats,
    return_records,
)
from services.training.members.seats import erase_participants, reassign_enrolments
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
    lock_members(session, causes)
    store_revisions(session, departures)
    rows = [
        MembershipEnd(
            member_id=departure.data.member_id,
            left_on=departure.data.left_on,
            revision=departure.data.revision,
        )
        for departure in departures
    ]
    insert_ignore(session, MembershipEnd, rows, returning="member_id")
    for departure in departures:
        member_id = departure.data.member_id
        left_on = departure.data.left_on
        revision = departure.data.revision
        same_end_condition = (MembershipEnd.member_id == member_id) & (
            MembershipEnd.left_on == left_on
        )
        if revision:
            renewed = update(MembershipEnd).where(
                same_end_condition, MembershipEnd.revision < revision
            )
            session.execute(renewed.values(revision=revision))
    apply_membership_changes(session, departures)
    recompute_members(session, causes)


def apply_transfers(session: Session, transfers: Sequence[Event[TransferredData]]) -> None:
    """When members change unit, move the duty to offer them training to the new unit."""
    causes = {transfer.data.member_id: transfer for transfer in transfers}
    lock_members(session, causes)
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
    lock_members(session, {*causes, *(merge.data.into_id for merge in merges)})
    store_merges(session, MergedMember, merges)
    _move_to_survivors(session, causes)


def _move_to_survivors(session: Session, causes: Mapping[UUID, Event[MergeData]]) -> None:
    """Move the records of those members who are merged, and recompute all their obligations."""
    current_ids = resolve_merged_ids(session, causes)
    lock_members(session, set(current_ids.values()))
    remember_offer_owners(session, current_ids)
    reassign_enrolments(session, current_ids)
    if former := former_members(session, set(current_ids.values())):
        release_and_store_seats(session, former)
    for merged, current in current_ids.items():
        values = {"member_id": current}
        session.execute(update(Offer).where(Offer.member_id == merged).values(values))
        session.execute(
            update(ElectedOffice).where(ElectedOffice.member_id == merged).values(values)
        )
    if erased := erased_members(session, causes):
        erase_members(session, erased)
    recompute_members(session, causes)
    recompute_leader_education(session, {current_ids[merged]: causes[merged] for merged in causes})


def void_merges(session: Session, voids: Sequence[Event[MergeData]]) -> None:
    """Undo mistaken merges, restoring each member's own obligations and records."""
    causes = {
        merged_id: void for void in voids for merged_id in (void.data.member_id, void.data.into_id)
    }
    lock_members(session, causes)
    store_revisions(session, voids)
    for void in voids:
        member_id = void.data.member_id
        into_id = void.data.into_id
        # If this event is late, later merges may have moved the records on from `into_id`.
        holder_id = resolve_merged_ids(session, [into_id])[into_id]
        lock_members(session, [holder_id])
        causes[holder_id] = void
        store_merges(session, MergedMember, [void])
        if resolve_merged_ids(session, [member_id])[member_id] != holder_id:
            return_records(session, member_id, holder_id)
    _move_to_survivors(session, causes)


def erase_members(session: Session, members: Collection[UUID]) -> None:
    """Erase the members' personal data, keeping only ids, dates and kinds of training."""
    mark_erased(session, members)
    # A late merge may have moved their records to a member who was already erased.
    members = {*members, *erased_members(session, resolve_merged_ids(session, members).values())}
    hidden = select(Completion.id).where(Completion.member_id.in_(members))
    note_changed(session, Completion, session.scalars(hidden))
    erase_participants(session, members)
    erase_offer_details(session, members)
    erase_restorations(session, members)
