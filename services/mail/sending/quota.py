"""Keeps all replicas together within the SMTP relay's quota of messages per period.

Less important mail stops earlier, which leaves room for more important mail. For example, with a
quota of 600 messages an hour:

- Mailings and reminders wait when 420 messages have been sent in the last hour.
- Most of the visitors' mail waits at 450, or when 100 of the messages are its own.
- Urgent visitors' mail, such as a code for joining or a meeting's cancellation, waits at 480, or
  when 200 of the messages are visitors' mail of any kind.
- Security notices, invitations to a role and confirmations wait at 540.

Visitors' mail is the mail that anybody can cause: that of the public forms, and all automatic mail
to prospects and unconfirmed members, even a confirmation. `screening.py` applies that rule.

Sign-in codes are not counted, and the last tenth is left for them. Anybody can request a code for
any e-mail address, but only a member is sent one. If codes were counted, a change in the room that
is left would therefore reveal that the address is a member's.
"""

from datetime import datetime
from fractions import Fraction
from typing import NamedTuple
from uuid import UUID, uuid4

from sqlalchemy import delete, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config.mail_settings import Quota
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from services.mail.messages.priorities import (
    BULK,
    CODE,
    OTHER_SECRET,
    OTHER_VISITOR,
    TIMELY,
    URGENT,
    URGENT_VISITOR,
    VISITOR_PRIORITIES,
)


class Limit(NamedTuple):
    """A limit is reached when mail of the `counted` priorities has used `share` of the quota."""

    share: Fraction
    counted: tuple[int, ...] = (OTHER_SECRET, URGENT, URGENT_VISITOR, OTHER_VISITOR, TIMELY, BULK)


VISITORS_LIMIT = Limit(Fraction(1, 3), counted=VISITOR_PRIORITIES)
OTHER_VISITORS_LIMIT = Limit(Fraction(1, 6), counted=(OTHER_VISITOR,))

LIMITS: dict[int, list[Limit]] = {
    CODE: [],
    OTHER_SECRET: [Limit(Fraction(90, 100))],
    URGENT: [Limit(Fraction(90, 100))],
    URGENT_VISITOR: [Limit(Fraction(80, 100)), VISITORS_LIMIT],
    OTHER_VISITOR: [Limit(Fraction(75, 100)), VISITORS_LIMIT, OTHER_VISITORS_LIMIT],
    TIMELY: [Limit(Fraction(70, 100))],
    BULK: [Limit(Fraction(70, 100))],
}
"""Mail of each priority waits while any of its limits is reached."""


class QuotaUse(Base):
    """How much of the sending quota one batch of mail uses. It is reserved before sending."""

    __tablename__ = "quota_use"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    used_at: Mapped[datetime] = mapped_column(UtcDateTime)
    messages: Mapped[int]
    priority: Mapped[int]


def count_remaining(session: Session, quota: Quota) -> dict[int, int]:
    """Return how many messages of each priority may be sent now."""
    query = select(QuotaUse.priority, func.sum(QuotaUse.messages)).group_by(QuotaUse.priority)
    rows = session.execute(query.where(QuotaUse.used_at > clock.now() - quota.period))
    used = dict(rows.all())
    remaining = {}
    for priority, limits in LIMITS.items():
        rooms = [_room_within(limit, quota, used) for limit in limits]
        remaining[priority] = min(rooms, default=quota.messages)
    return remaining


def _room_within(limit: Limit, quota: Quota, used: dict[int, int]) -> int:
    # Even the smallest quota allows one message, or some mail would never be sent.
    allowed = max(1, int(quota.messages * limit.share))
    counted = sum(used.get(priority, 0) for priority in limit.counted)
    return max(0, allowed - counted)


def find_renewal(session: Session, quota: Quota) -> datetime | None:
    """Return when the oldest use of the sending quota expires, or None if there is no use."""
    query = select(func.min(QuotaUse.used_at))
    first = session.scalar(query.where(QuotaUse.used_at > clock.now() - quota.period))
    return first + quota.period if first else None


def reserve(session: Session, messages: int, priority: int) -> UUID | None:
    """Reserve room for a batch, and return the reservation's id. Sign-in codes need none."""
    if priority == CODE:
        return None
    use = QuotaUse(id=uuid4(), used_at=clock.now(), messages=messages, priority=priority)
    session.add(use)
    return use.id


def record_use(session: Session, quota: Quota, use_id: UUID, messages: int) -> None:
    """Replace a batch's reserved quota with `messages`, the number sent or possibly sent."""
    now = clock.now()
    reservation = update(QuotaUse).where(QuotaUse.id == use_id)
    session.execute(reservation.values(used_at=now, messages=messages))
    void_condition = (QuotaUse.used_at <= now - quota.period) | (QuotaUse.messages == 0)
    session.execute(delete(QuotaUse).where(void_condition))
