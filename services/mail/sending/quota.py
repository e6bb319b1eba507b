"""Keeps all replicas together within the SMTP relay's quota of messages per period."""

from datetime import datetime
from uuid import UUID, uuid4

from sqlalchemy import delete, func, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config.mail_settings import Quota
from infra.database import Base, UtcDateTime
from infra.localisation import clock
from services.mail.messages.kinds import (
    BULK,
    CODE,
    JOINING,
    OTHER_FORM,
    OTHER_SECRET,
    TIMELY,
    URGENT,
)

PERCENT = {
    CODE: 100,
    OTHER_SECRET: 90,
    URGENT: 90,
    JOINING: 90,
    OTHER_FORM: 90,
    TIMELY: 80,
    BULK: 80,
}
"""How much of the sending quota, in percent, may be used before mail of each priority must wait."""


class QuotaUse(Base):
    """How much of the sending quota one batch of mail uses. It is reserved before sending."""

    __tablename__ = "quota_use"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    used_at: Mapped[datetime] = mapped_column(UtcDateTime)
    messages: Mapped[int]
    priority: Mapped[int]


def count_remaining(session: Session, quota: Quota, priority: int) -> int:
    query = select(func.sum(QuotaUse.messages)).where(QuotaUse.used_at > clock.now() - quota.period)
    allowed = max(1, quota.messages * PERCENT[priority] // 100)
    return max(0, allowed - (session.scalar(query) or 0))


def find_renewal(session: Session, quota: Quota) -> datetime | None:
    """Return when the oldest use of the sending quota expires, or None if there is no use.

    Sign-in codes are ignored. Only members get them, so the time could reveal who is a member.
    """
    query = select(func.min(QuotaUse.used_at)).where(QuotaUse.priority != CODE)
    first = session.scalar(query.where(QuotaUse.used_at > clock.now() - quota.period))
    return first + quota.period if first else None


def reserve(session: Session, messages: int, priority: int) -> UUID:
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
