from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey, LargeBinary, String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class AddressChange(Base):
    """A change of a member's e-mail address.

    `who` is the subject of the caller's token, and `way` is `edit`, `import` or `merge`. `former`
    holds the replaced address and the name that went with it, encrypted, while mail may need them.
    """

    __tablename__ = "address_change"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(Instant)
    who: Mapped[str | None] = mapped_column(Text)
    way: Mapped[str] = mapped_column(String(10))
    former: Mapped[bytes | None] = mapped_column(LargeBinary)


class AddressRequest(Base):
    """A member's request for a new address. It waits for the code that is mailed there.

    `wanted` holds the address, encrypted, until it is confirmed or replaced by a newer request.
    """

    __tablename__ = "address_request"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    at: Mapped[datetime] = mapped_column(Instant)
    attempts_left: Mapped[int]
    wanted: Mapped[bytes | None] = mapped_column(LargeBinary)
