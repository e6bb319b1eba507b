"""Updates training data when members leave, move or are erased.

Events can arrive in any order. So each handler locks the members, stores what the events say, and
then recomputes the members' obligations from everything that is stored.

`causes` maps each affected member's id to the event about them. Its keys say whom to lock and
recompute, and the events that training then publishes name that event as their cause.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.changes import note_changed
from infra.database.receipts import erase_receipts
from infra.domain.organisation.departures import JoinedData, LeftData, MemberData, store_departures
from infra.events.event import Event
from infra.validation.fields import UnitCode
from services.training.enrolments.queries import lock_sessions_of
from services.training.known_members import (
    MemberDeparture,
    MembershipEnd,
    Transfer,
    create_and_lock_members,
    erased_members,
    mark_erased,
    resolve_merged_ids,
    store_revisions,
)
from services.training.members.restorations import (
    delete_released_seats,
    erase_restorations,
    release_and_store_seats,
    restore_seats,
)
from services.training.members.seats import erase_participants
from services.training.obligations.offers import erase_offer_details
from services.training.obligations.records import Completion
from services.training.obligations.use_cases import recompute_members


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class TransferredData(MemberData):
    to_unit: UnitCode
    on: date


def lock_members_and_seats(session: Session, member_ids: Collection[UUID]) -> None:
    """Take the locks for changing these members' seats, and their survivors' after any merges.

    A handler calls this first, for its whole batch, since its steps would take them out of order.
    """
    ids = {*member_ids, *resolve_merged_ids(session, member_ids).values()}
    create_and_lock_members(session, ids)
    lock_sessions_of(session, ids)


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
    lock_members_and_seats(session, causes)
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
    erase_receipts(session, *erased_ids)
