from datetime import datetime
from uuid import UUID

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class UnionConsent(Base):
    """A member's consent to be contacted about union work. It names no union.

    A merge leaves the row with the duplicate, so a mistaken merge shows nobody's contact details.
    """

    __tablename__ = "union_consent"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    consent_at: Mapped[datetime] = mapped_column(Instant)
