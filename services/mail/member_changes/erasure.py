from collections.abc import Collection
from uuid import UUID

from sqlalchemy import Text, cast, delete, select, update
from sqlalchemy.orm import Session

from services.mail.choices.models import Choice, MergedPerson
from services.mail.choices.use_cases import lock_choices
from services.mail.deliveries.models import Delivery
from services.mail.deliveries.use_cases import settle_waiting
from services.mail.messages.models import Message


def erase_people(session: Session, member_ids: Collection[UUID]) -> None:
    """Erase the members, also under their earlier ids. Deliveries stay, for the counts."""
    lock_choices(session)
    ids = _with_earlier_ids(session, member_ids)
    _remove_from_audiences(session, {str(each) for each in ids})
    session.execute(update(Message).where(Message.creator.in_(ids)).values(creator=None))
    session.execute(delete(Choice).where(Choice.person_id.in_(ids)))
    session.execute(delete(MergedPerson).where(MergedPerson.member_id.in_(ids)))
    settle_waiting(session, Delivery.person_id.in_(ids), "suppressed", "not_member")
    theirs = update(Delivery).where(Delivery.person_id.in_(ids))
    session.execute(theirs.values(person_id=None, address_id=None, key_digest=None, secret=None))


def _with_earlier_ids(session: Session, member_ids: Collection[UUID]) -> set[UUID]:
    ids, unread = set(member_ids), set(member_ids)
    while unread:
        query = select(MergedPerson.member_id).where(MergedPerson.into_id.in_(unread))
        unread = set(session.scalars(query)) - ids
        ids |= unread
    return ids


def _remove_from_audiences(session: Session, ids: set[str]) -> None:
    audiences = select(Message.id, cast(Message.audience, Text)).where(
        Message.audience.is_not(None)
    )
    rows = session.execute(audiences.execution_options(yield_per=1000))
    naming = [message_id for message_id, text in rows if not ids.isdisjoint(text.split('"'))]
    query = select(Message).where(Message.id.in_(naming)).order_by(Message.id)
    for message in session.scalars(query.with_for_update()):
        audience = dict(message.audience or {})
        if audience.get("after") in ids:
            # Starting again is harmless, because a recipient gets only one delivery.
            audience["after"] = None
        if audience.get("member_ids"):
            audience["member_ids"] = [each for each in audience["member_ids"] if each not in ids]
            message.is_prepared |= not audience["member_ids"]
        message.audience = audience
    session.flush()
