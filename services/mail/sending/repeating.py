"""Sends a notice again if its outcome is `unknown`, and counts the mail that may have been lost.

A *notice* is mail whose kind `must_arrive`.

For example, the connection breaks after the SMTP relay has got a cancellation, but before it has
replied. The delivery becomes `unknown`, and returns to the queue about a minute later. The second
e-mail has the first one's Message-ID, so that a mailbox which gets both can show only one.
"""

from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.localisation import clock
from services.mail.messages.deliveries import MAX_WAIT, Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import BULK, CODE
from services.mail.sending.transports import TIMEOUT_SECONDS
from services.mail.texts.kinds import names_where

MAX_REPEATS = 3
BATCH_SIZE = 500

PAUSE = timedelta(seconds=TIMEOUT_SECONDS)
"""The wait before a repeat, in which a late reply to the earlier attempt can still be recorded."""

UNCONFIRMED_PERIOD = timedelta(days=7)
LOST_NOTICE_PERIOD = timedelta(days=1)
"""How long a lost notice is counted. It is short, because the count alerts the operator."""


def find_due_repeats(session: Session) -> list[UUID]:
    """Return the ids of the next deliveries that are to be sent again now."""
    query = select(Delivery.id).join(Message).where(_recent_condition(MAX_WAIT, "unknown"))
    query = query.where(_awaits_repeat_condition(), Delivery.due_at <= clock.now() - PAUSE)
    return take_batch(session, query.limit(BATCH_SIZE), id_column=Delivery.id)


def requeue(session: Session, ids: Collection[UUID]) -> None:
    """Return deliveries to the queue, unless a reply or another replica has changed their state."""
    unknown = update(Delivery).where(Delivery.id.in_(ids), Delivery.state == "unknown")
    waiting = unknown.values(state="waiting", reason="deferred", due_at=clock.now(), sent_at=None)
    session.connection().execute(waiting.values(repeats=Delivery.repeats + 1))


def count_unconfirmed(session: Session) -> int:
    """Count the recent deliveries that may not have arrived, and that will not be sent again."""
    query = select(func.count()).select_from(Delivery).join(Message)
    query = query.where(
        _recent_condition(UNCONFIRMED_PERIOD, "unknown"), ~_awaits_repeat_condition()
    )
    return session.scalars(query).one()


def count_lost_notices(session: Session) -> int:
    """Count the recent notices that have failed, or that are unconfirmed and not sent again."""
    unknown_condition = (Delivery.state == "unknown") & ~_awaits_repeat_condition()
    failed_condition = Delivery.reason.in_(("expired", "error", "refused"))
    query = select(func.count()).select_from(Delivery).join(Message)
    query = query.where(_recent_condition(LOST_NOTICE_PERIOD, "unknown", "failed"))
    query = query.where(_notice_condition(), unknown_condition | failed_condition)
    return session.scalars(query).one()


def _recent_condition(period: timedelta, *states: str) -> ColumnElement[bool]:
    """Match the deliveries in these states that were last tried within `period`."""
    # Sign-in codes are left out, because only members get one. Listing the other priorities also
    # lets the query use the queue's index.
    priorities = [priority for priority in range(BULK + 1) if priority != CODE]
    state_condition = Delivery.state.in_(states) & Delivery.priority.in_(priorities)
    return state_condition & (Delivery.due_at > clock.now() - period)


def _notice_condition() -> ColumnElement[bool]:
    return Message.kind.in_(names_where(lambda kind: kind.must_arrive))


def _awaits_repeat_condition() -> ColumnElement[bool]:
    return (
        _notice_condition()
        & (Message.due_at > clock.now() - MAX_WAIT)
        & (Delivery.repeats < MAX_REPEATS)
        & Delivery.addressee_id.is_not(None)
    )
