"""Updates opt-outs and unsent mail when members are merged or erased, or prospects join.

A merge gives a person a new id, that of the *survivor*. So does a prospect's joining, which is
therefore stored as a merge too. `MergedPerson` maps each old id to the new one, and `follow_merges`
returns the person's current id as `last_id`.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy import Text, cast, delete, select, update
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.domain.organisation.erasures import find_erased
from infra.domain.organisation.merges import MergeData, follow_merges, store_merges, with_duplicates
from infra.events.event import Event
from services.mail.choices.preferences import (
    Choice,
    MergedPerson,
    inherit_opt_out,
    lock_choices,
    remove_inherited_opt_outs,
    save_choices,
)
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.households import SharedCopy
from services.mail.messages.models import Message
from services.mail.sending.queueing import add_deliveries


@dataclass(frozen=True, kw_only=True)
class ErasedData:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ProspectData:
    prospect_id: UUID


@dataclass(frozen=True, kw_only=True)
class LinkedData(ProspectData):
    member_id: UUID


def apply_merges(session: Session, events: Sequence[Event[MergeData]]) -> None:
    """Store merges and their voids, and give each survivor the duplicate's opt-outs and notices.

    A void takes the copied opt-outs away from the former survivor again.
    """
    lock_choices(session)
    member_ids = {
        member_id for event in events for member_id in (event.data.member_id, event.data.into_id)
    }
    before = follow_merges(session, MergedPerson, member_ids)
    store_merges(session, MergedPerson, events)
    after = follow_merges(session, MergedPerson, member_ids)
    # Handle only the members whose current id has changed, because a merge can be announced more
    # than once. If Anna has turned an inherited opt-out on again, a second event must not copy it.
    moved_ids = {member_id for member_id in member_ids if after[member_id] != before[member_id]}
    _transfer(session, moved_ids, can_be_undone=True)
    for former_survivor_id in sorted({before[member_id].last_id for member_id in moved_ids}):
        remove_inherited_opt_outs(session, former_survivor_id)
    erase_again_if_erased(session, member_ids)


def merge_joined_prospects(session: Session, member_ids: Mapping[UUID, UUID]) -> None:
    """Give new members the opt-outs they had as prospects, given {prospect id: member id}."""
    if not member_ids:
        return
    lock_choices(session)
    rows = [{"member_id": old, "into_id": new} for old, new in member_ids.items()]
    newly_linked_ids = insert_ignore(session, MergedPerson, rows, returning="member_id")
    _transfer(session, newly_linked_ids, can_be_undone=False)
    erase_again_if_erased(session, set(member_ids.values()))


def _transfer(session: Session, old_ids: set[UUID], *, can_be_undone: bool) -> None:
    """Give the opt-outs and unsent notices of each old id to the person's current id."""
    ends = follow_merges(session, MergedPerson, old_ids)
    new_ids = {old_id: ends[old_id].last_id for old_id in old_ids if ends[old_id].last_id != old_id}
    _transfer_choices(session, new_ids, can_be_undone)
    _transfer_waiting_mail(session, new_ids)


def _transfer_choices(session: Session, new_ids: Mapping[UUID, UUID], can_be_undone: bool) -> None:
    query = select(Choice.person_id, Choice.name).where(Choice.person_id.in_(new_ids))
    for old_id, name in session.execute(query.where(~Choice.wanted)).all():
        if can_be_undone:
            inherit_opt_out(session, new_ids[old_id], name)
        else:
            save_choices(session, new_ids[old_id], {name: False})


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


def erase_again_if_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Call `erase_people` for those of the members whose erasure has been recorded.

    Call this after handling an event, which may have arrived late and stored data about them.
    """
    lock_choices(session)
    erased = find_erased(session, member_ids)
    if erased:
        erase_people(session, erased)


def erase_people(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase members' mail data, also under ids from before a merge. Deliveries are anonymised."""
    lock_choices(session)
    ids = with_duplicates(session, MergedPerson, member_ids)
    _remove_from_audiences(session, {str(person_id) for person_id in ids})
    session.execute(update(Message).where(Message.creator.in_(ids)).values(creator=None))
    ordered = update(Message).where(Message.ordered_by.in_([str(person_id) for person_id in ids]))
    session.execute(ordered.values(ordered_by=None))
    session.execute(delete(Choice).where(Choice.person_id.in_(ids)))
    session.execute(delete(SharedCopy).where(SharedCopy.person_id.in_(ids)))
    session.execute(delete(MergedPerson).where(MergedPerson.member_id.in_(ids)))
    settle_waiting(session, Delivery.addressee_id.in_(ids), "suppressed", "not_member")
    statement = update(Delivery).where(Delivery.addressee_id.in_(ids))
    session.execute(
        statement.values(addressee_id=None, address_id=None, token_digest=None, secret=None)
    )


def revoke_unsubscribe_tokens(session: Session, member_id: UUID, sent_before: datetime) -> None:
    """Stop the unsubscribe links in a member's earlier mail from changing the member's choices."""
    ids = with_duplicates(session, MergedPerson, [member_id])
    # A SharedCopy lets the link in a mailing to somebody else at the same e-mail address
    # unsubscribe this member too. All of them are deleted, whenever the mailing was sent.
    session.execute(delete(SharedCopy).where(SharedCopy.person_id.in_(ids)))
    recipient_condition = Delivery.addressee_id.in_(ids)
    earlier_condition = Delivery.sent_at.is_(None) | (Delivery.sent_at < sent_before)
    with_token = update(Delivery).where(
        recipient_condition, earlier_condition, Delivery.token_digest.is_not(None)
    )
    session.execute(with_token.values(token_digest=None))


def _remove_from_audiences(session: Session, ids: set[str]) -> None:
    """Remove the ids from the JSON that says whom each message is for.

    An id can be among the chosen `member_ids`. It can also be in `after`, which is the last
    recipient for whom a delivery has been created.
    """
    message_ids = _find_messages_naming(session, ids)
    query = select(Message).where(Message.id.in_(message_ids)).order_by(Message.id)
    for message in session.scalars(query.with_for_update()):
        audience = dict(message.audience or {})
        if audience.get("after") in ids:
            # Starting again is harmless, because a recipient gets only one delivery.
            audience["after"] = None
        if audience.get("member_ids"):
            audience["member_ids"] = [
                member_id for member_id in audience["member_ids"] if member_id not in ids
            ]
            if not audience["member_ids"]:
                message.is_prepared = True  # Nobody is left to create a delivery for.
        message.audience = audience
    session.flush()


def _find_messages_naming(session: Session, ids: set[str]) -> list[UUID]:
    """Scan all audiences, and return the messages whose audience has any of the ids."""
    audiences = select(Message.id, cast(Message.audience, Text)).where(
        Message.audience.is_not(None)
    )
    message_ids = []
    for message_id, json_text in session.execute(audiences.execution_options(yield_per=1000)):
        # An id is a JSON string, so splitting at the quotes finds it without parsing.
        if ids.intersection(json_text.split('"')):
            message_ids.append(message_id)
    return message_ids
