"""Counts deliveries: by state for an officer's message, and the whole queue for monitoring."""

from collections import defaultdict
from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from prometheus_client import Gauge
from sqlalchemy import (
    func,
    or_,
    select,
)
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.mail.messages.deliveries import SENDING, Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import CODE

# Sign-in codes are left out, because only members get one, so a count would reveal who is a member.
WAITING = Gauge("samtal_mail_waiting", "Deliveries that wait for their first attempt")
WAIT = Gauge("samtal_mail_wait_seconds", "Age of the oldest message that waits")


Counts = dict[tuple[str, str | None], int]
"""The number of deliveries for each state and reason."""


def count_deliveries(session: Session, message_ids: Collection[UUID]) -> dict[UUID, Counts]:
    columns = (Delivery.message_id, Delivery.state, Delivery.reason)
    query = select(*columns, func.count()).where(Delivery.message_id.in_(message_ids))
    counts: dict[UUID, Counts] = defaultdict(lambda: defaultdict(int))
    for message_id, state, reason, count in session.execute(query.group_by(*columns)):
        shown_state = "waiting" if state == SENDING else state
        counts[message_id][shown_state, reason] += count
    return counts


def measure_queue(session: Session) -> tuple[int, float]:
    """Return how many deliveries await a first attempt, and the oldest message's age in seconds.

    Deferred deliveries are left out, since a single full mailbox can defer one for days.
    """
    now = clock.now()
    query = select(Delivery.message_id, func.count()).group_by(Delivery.message_id)
    untried = query.where(
        Delivery.state.in_(("waiting", SENDING)),
        Delivery.reason.is_(None),
        Delivery.priority != CODE,
    ).subquery()
    _, count_per_message = untried.c
    count = session.scalar(select(func.sum(count_per_message))) or 0
    waiting_condition = or_(~Message.is_prepared, Message.id.in_(select(untried.c.message_id)))
    oldest = session.scalar(select(func.min(Message.due_at)).where(waiting_condition))
    age = now - oldest if oldest else timedelta(0)
    return int(count), max(0.0, age.total_seconds())
