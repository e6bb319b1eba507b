"""The address with which a calendar app follows a member's own meetings or courses."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.security.url_keys import digest, new_key
from infra.validation.fields import Text

WRONG_KEY = "The address no longer works. Create a new one on your own page."


@dataclass(frozen=True, kw_only=True)
class OwnCalendarQuery:
    """The calendar's key, for callers without a token."""

    key: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class OwnCalendarRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class OwnCalendar:
    """`made_at` is null if the member has no address.

    `address` is the path at the gateway, with the secret key. It is returned only on creation.
    """

    made_at: datetime | None = None
    address: Annotated[str | None, Text(high=500)] = None


class OwnCalendarKey(Base):
    """The columns of a member's only calendar key, which is stored as a hash."""

    __abstract__ = True

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    made_at: Mapped[datetime] = mapped_column(Instant)

    @classmethod
    def describe(cls, session: Session, member_id: UUID) -> OwnCalendar:
        query = select(cls.made_at).where(cls.member_id == member_id)
        return OwnCalendar(made_at=session.scalar(query))

    @classmethod
    def replace(cls, session: Session, member_id: UUID, service: str) -> OwnCalendar:
        key, now = new_key(), clock.now()
        row = {"member_id": member_id, "digest": digest(key), "made_at": now}
        upsert_all(session, cls, [row], "digest", "made_at")
        return OwnCalendar(made_at=now, address=f"/{service}/me/calendar.ics?key={key}")

    @classmethod
    def owner(cls, session: Session, key: str) -> UUID | None:
        return session.scalar(select(cls.member_id).where(cls.digest == digest(key)))

    @classmethod
    def delete_all(cls, session: Session, member_ids: Collection[UUID]) -> None:
        session.execute(delete(cls).where(cls.member_id.in_(member_ids)))

    @classmethod
    def revoke(cls, session: Session, member_id: UUID, made_before: datetime) -> None:
        session.execute(delete(cls).where(cls.member_id == member_id, cls.made_at < made_before))
