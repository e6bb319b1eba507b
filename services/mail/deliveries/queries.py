from collections import Counter, defaultdict
from collections.abc import Collection
from uuid import UUID

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session

from infra import clock
from services.mail.deliveries.models import SENDING, Delivery
from services.mail.messages.kinds import CODE
from services.mail.messages.models import Message

Counts = Counter[tuple[str, str | None]]
"""The number of deliveries for each state and reason."""


def count_deliveries(session: Session, message_ids: Collection[UUID]) -> dict[UUID, Counts]:
    columns = (Delivery.message_id, Delivery.state, Delivery.reason)
    query = select(*columns, func.count()).where(Delivery.message_id.in_(message_ids))
    counts: dict[UUID, Counts] = defaultdict(Counter)
    for message_id, state, reason, count in session.execute(query.group_by(*columns)):
        counts[message_id]["waiting" if state == SENDING else state, reason] += count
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
    count = session.scalar(select(func.sum(untried.c[1]))) or 0
    is_waiting = or_(~Message.is_prepared, Message.id.in_(select(untried.c.message_id)))
    oldest = session.scalar(select(func.min(Message.due_at)).where(is_waiting))
    return int(count), max(0.0, (now - (oldest or now)).total_seconds())
