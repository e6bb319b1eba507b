"""The mail service's part of a person's data export and history."""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import case, null, select
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section
from infra.contracts.privacy import HistoryEntry
from infra.localisation import clock
from services.mail.messages.deliveries import Delivery
from services.mail.messages.households import SharedCopy
from services.mail.messages.models import Message
from services.mail.preferences.preferences import Choice
from services.mail.texts.kinds import names_where

_SUBJECT = case((Message.board_only, null()), else_=Message.subject).label("subject")

_DELIVERIES = select(
    Message.created_at,
    Message.kind,
    _SUBJECT,
    Message.role,
    Message.day,
    Message.connection_name,
    Message.unit,
    Delivery.sent_at,
    Delivery.state,
    Delivery.reason,
).join_from(Delivery, Message)

_NOTICE_CONDITION = Message.kind.in_(names_where(lambda kind: kind.is_security))

SECTIONS = {
    "deliveries": Section(_DELIVERIES.where(~_NOTICE_CONDITION), Delivery.addressee_id),
    "notices": Section(_DELIVERIES.where(_NOTICE_CONDITION), Delivery.addressee_id, is_secret=True),
    # Secret, or an officer could invent a member to learn whether an e-mail address is in use.
    "shared_copies": Section(
        select(Delivery.sent_at).join_from(SharedCopy, Delivery),
        SharedCopy.person_id,
        is_secret=True,
    ),
    "choices": Section(
        select(Choice.changed_at, Choice.name.label("choice"), Choice.wanted), Choice.person_id
    ),
    "written": Section(
        select(Message.created_at, Message.kind, Message.unit, _SUBJECT),
        Message.creator,
        Message.ordered_by,
    ),
}


_IN_HISTORY_CONDITION = Message.kind.in_(names_where(lambda kind: kind.is_in_history))


def history_of(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    """Return the messages sent to the person as history entries, without saying if any bounced."""
    query = (
        select(Delivery.sent_at, Message.kind, Message.subject, Message.unit)
        .join_from(Delivery, Message)
        .where(Delivery.addressee_id.in_(ids), _IN_HISTORY_CONDITION, ~Message.board_only)
        .order_by(Delivery.sent_at, Delivery.id)
    )
    return [
        HistoryEntry(on=clock.day_of(at), kind="mailed", word=kind, title=subject, unit=unit)
        for at, kind, subject, unit in session.execute(query)
        if at is not None
    ]
