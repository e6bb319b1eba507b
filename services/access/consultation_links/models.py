from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class ConsultationLink(Base):
    """A link that lets one member answer a consultation.

    Only the hash of the link's key is stored. `member_id` is cleared when the member is erased or
    merged. If the member leaves the party, the link remains, but the campaign service rejects the
    answer.
    """

    __tablename__ = "consultation_link"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    consultation_id: Mapped[UUID]
    member_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(Instant)
