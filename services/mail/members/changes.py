"""Updates opt-outs and unsent mail when members are merged, or prospects join.

A merge gives a person a new id, that of the *survivor*. So does a prospect's joining, which is
therefore stored as a merge too. `MergedPerson` maps each old id to the new one, and `follow_merges`
returns the person's current id as `last_id`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.domain.organisation.merges import MergeData, follow_merges, store_merges
from infra.events.event import Event
from services.mail.members.erasure import erase_again_if_erased
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.models import Message
from services.mail.preferences.preferences import (
    Choice,
    MergedPerson,
    inherit_opt_out,
    lock_preferences,
    remove_inherited_opt_outs,
    save_preferences,
)
from services.mail.sending.queueing import add_deliveries


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectData:
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class WithdrawnData(ProspectData):
    into_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class LinkedData(ProspectData):
    member_id: UUID


def apply_merges(session: Session, events: Sequence[Event[MergeData]]) -> None:
    """Store merges and their voids, and give each survivor the duplicate's opt-outs and notices.

    A void takes the copied opt-outs away from the former survivor again.
    """
    lock_preferences(session)
    member_ids = {
        member_id for event in events for member_id in (event.data.member_id, event.data.into_id)
    }
    before = follow_merges(session, MergedPerson, member_ids)
    store_merges(session, MergedPerson, events)
    after = follow_merges(session, MergedPerson, member_ids)
    # Handle only the members whose current id has changed, because a merge can be announced more
    # than once. If Anna has turned an inherited opt-out on again, a second event must not copy it.
    moved_ids = {member_id for member_id in member_ids if after[member_id] != before[member_id]}
    _give_to_survivors(session, moved_ids, can_be_undone=True)
    for former_survivor_id in sorted({before[member_id].last_id for member_id in moved_ids}):
        remove_inherited_opt_outs(session, former_survivor_id)
    erase_again_if_erased(session, member_ids)


def merge_joined_prospects(session: Session, member_ids: Mapping[UUID, UUID]) -> None:
    """Give people the opt-outs they had as prospects, given {prospect id: their id from now on}."""
    if not member_ids:
        return
    lock_preferences(session)
    rows = [{"member_id": old, "into_id": new} for old, new in member_ids.items()]
    newly_linked_ids = insert_ignore(session, MergedPerson, rows, returning="member_id")
    _give_to_survivors(session, newly_linked_ids, can_be_undone=False)
    erase_again_if_erased(session, set(member_ids.values()))


def _give_to_survivors(session: Session, old_ids: set[UUID], *, can_be_undone: bool) -> None:
    """Give the opt-outs and unsent notices of each old id to the person's current id."""
    ends = follow_merges(session, MergedPerson, old_ids)
    new_ids = {old_id: ends[old_id].last_id for old_id in old_ids if ends[old_id].last_id != old_id}
    _transfer_preferences(session, new_ids, can_be_undone)
    _transfer_waiting_mail(session, new_ids)


def _transfer_preferences(
    session: Session, new_ids: Mapping[UUID, UUID], can_be_undone: bool
) -> None:
    query = select(Choice.person_id, Choice.name).where(Choice.person_id.in_(new_ids))
    for old_id, name in session.execute(query.where(~Choice.wanted)).all():
        if can_be_undone:
            inherit_opt_out(session, new_ids[old_id], name)
        else:
            save_preferences(session, new_ids[old_id], {name: False})


def _transfer_waiting_mail(session: Session, new_ids: Mapping[UUID, UUID]) -> None:
    """Readdress unsent notices about a record such as an activity, given {old id: new id}.

    An officer's invitation is not readdressed, because it goes to an `audience`, which is a list of
    members. Nor is a security warning, which has no `about_id`.
    """
    query = select(Delivery, Message).join(Message).where(Delivery.addressee_id.in_(new_ids))
    notices = query.where(Message.audience.is_(None), Message.about_id.is_not(None))
    for delivery, message in session.execute(notices.with_for_update(of=Delivery)).all():
        if delivery.state == "waiting" and delivery.addressee_id:
            settle_waiting(session, Delivery.id == delivery.id, "suppressed", "not_member")
            add_deliveries(session, message, [new_ids[delivery.addressee_id]])
