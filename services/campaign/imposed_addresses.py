"""Records when somebody else, such as an officer, has changed a member's e-mail address.

Whoever imposes an address could sign in and vote as that member. The member therefore cannot answer
the consultations that were already open at the change.
"""

from collections.abc import Collection, Iterable
from datetime import datetime
from uuid import UUID

from sqlalchemy import bindparam, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, insert_ignore


class ImposedAddress(Base):
    """When somebody else changed the e-mail address or number with which a member signs in."""

    __tablename__ = "imposed_address"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)


def store_imposed_addresses(session: Session, times: Iterable[tuple[UUID, datetime]]) -> None:
    rows = [{"member_id": member_id, "changed_at": at} for member_id, at in set(times)]
    insert_ignore(session, ImposedAddress, rows, returning="member_id")


_LAST_IMPOSED = select(func.max(ImposedAddress.changed_at)).where(
    ImposedAddress.member_id == bindparam("id")
)


def has_imposed_address(session: Session, member_ids: Collection[UUID], since: datetime) -> bool:
    """Return whether somebody else has changed how one of these members signs in, after `since`.

    The member's own later changes do not undo this, because the other person could have made them.
    """
    times = (session.scalar(_LAST_IMPOSED, {"id": member_id}) for member_id in member_ids)
    return any(at is not None and at > since for at in times)
