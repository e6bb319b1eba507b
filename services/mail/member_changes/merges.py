"""Carries choices and waiting mail to the id that a person has now."""

from collections.abc import Mapping, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.events.event import Event
from infra.organisation.merges import MergeData, follow_merges, store_merges
from services.mail.choices.models import Choice, MergedPerson
from services.mail.choices.use_cases import lock_choices, save_choices
from services.mail.deliveries.models import Delivery
from services.mail.deliveries.use_cases import add_deliveries, settle_waiting
from services.mail.messages.models import Message


def apply_merges(session: Session, events: Sequence[Event[MergeData]]) -> None:
    """Apply merges and their reversals. After a reversal, the survivor keeps what it got."""
    lock_choices(session)
    member_ids = {event.data.member_id for event in events}
    before = follow_merges(session, MergedPerson, member_ids)
    store_merges(session, MergedPerson, events)
    after = follow_merges(session, MergedPerson, member_ids)
    # One merge can have several events. A late one must not undo what the survivor chose since.
    _carry(session, {each for each in member_ids if after[each] != before[each]})


def follow_prospects(session: Session, member_ids: Mapping[UUID, UUID]) -> None:
    """Give members the choices that they made as prospects. The keys are the prospects' ids."""
    if member_ids:
        lock_choices(session)
        rows = [{"member_id": old, "into_id": new} for old, new in member_ids.items()]
        _carry(session, insert_ignore(session, MergedPerson, rows, "member_id"))


def _carry(session: Session, old_ids: set[UUID]) -> None:
    ends = follow_merges(session, MergedPerson, old_ids)
    new_ids = {each: ends[each].last_id for each in old_ids if ends[each].last_id != each}
    _carry_choices(session, new_ids)
    _carry_news(session, new_ids)


def _carry_choices(session: Session, new_ids: Mapping[UUID, UUID]) -> None:
    """A choice that either id turned off stays off."""
    query = select(Choice.person_id, Choice.name).where(Choice.person_id.in_(new_ids))
    for old_id, name in session.execute(query.where(~Choice.wanted)).all():
        save_choices(session, new_ids[old_id], {name: False})


def _carry_news(session: Session, new_ids: Mapping[UUID, UUID]) -> None:
    """Sign-ups move to the new id, so the messages about them that still wait must follow."""
    query = select(Delivery, Message).join(Message).where(Delivery.person_id.in_(new_ids))
    news = query.where(Message.audience.is_(None), Message.about_id.is_not(None))
    for delivery, message in session.execute(news.with_for_update(of=Delivery)).all():
        if delivery.state == "waiting" and delivery.person_id:
            settle_waiting(session, Delivery.id == delivery.id, "suppressed", "not_member")
            add_deliveries(session, message, [new_ids[delivery.person_id]])
