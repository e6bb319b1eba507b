"""The tables for changes that affect who can sign in as a member, and for the mailed notices."""

from datetime import date, datetime
from typing import Literal, TypedDict
from uuid import UUID, uuid4

from sqlalchemy import ForeignKey, LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.contracts.mail_requests import MembershipChange
from infra.database import Base, UtcDateTime
from infra.domain.mailed_codes import MailedCode


class FormerAddressData(TypedDict):
    """A member's former e-mail address, with their language and unit at the time of the change."""

    email: str
    language: str | None
    unit: str


class SignInChange(Base):
    """A change of a member's e-mail address, or of the details that say who the member is.

    `who` made the change. `appoints_in` is the unit, if any, in which `who` was allowed to appoint
    officers. `former` is the old e-mail address, encrypted. It is kept for a while, so that a
    notice can be mailed to it.
    """

    __tablename__ = "sign_in_change"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    # None if the member has been erased, and the row is kept only for mailing the notice.
    member_id: Mapped[UUID | None] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    who: Mapped[str | None] = mapped_column(Text)
    appoints_in: Mapped[str | None] = mapped_column(String(64))
    cause: Mapped[str] = mapped_column(String(20))
    former: Mapped[bytes | None] = mapped_column(LargeBinary)


NoticeChange = MembershipChange | Literal["corrected"]


class MembershipNotice(Base):
    """A mail that tells a member that their membership was ended, moved, restored or corrected.

    `notices.py` creates these. `address` is None for the member's current e-mail address. When that
    is replaced, the old one is stored here, as an encrypted FormerAddressData.
    """

    __tablename__ = "membership_notice"

    id: Mapped[UUID] = mapped_column(primary_key=True, default=uuid4)
    member_id: Mapped[UUID] = mapped_column(index=True)
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    change: Mapped[NoticeChange] = mapped_column(String(20))
    from_unit: Mapped[str] = mapped_column(String(64))
    unit: Mapped[str] = mapped_column(String(64))
    left_on: Mapped[date | None]
    address: Mapped[bytes | None] = mapped_column(LargeBinary)
    is_published: Mapped[bool] = mapped_column(default=False, index=True)


class AddressRequest(MailedCode):
    """A member's request to change e-mail address, pending until they enter the mailed code.

    `wanted` holds the new address, encrypted, until the member's address changes.
    """

    __tablename__ = "address_request"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    wanted: Mapped[bytes | None] = mapped_column(LargeBinary)
