from uuid import UUID

from sqlalchemy import BigInteger, LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class BouncedAddress(Base):
    """The blind index of an address at which a member or prospect could not be reached.

    The row counts only while it equals the person's `email_mark`, so a new address clears it.
    """

    __tablename__ = "bounced_address"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    email_mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)


class CallChoice(Base):
    """A copy of a member's or prospect's latest choice about calls. Mail owns the choice."""

    __tablename__ = "call_choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    do_not_call: Mapped[bool]
    version: Mapped[int] = mapped_column(BigInteger)
