from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class ConsultationLink(Base):
    """A link that lets one member answer a consultation.

    Only the hash of its key is stored. `member_id` is None after the member is erased or merged.
    The campaign service rejects answers from members who have left.
    """

    __tablename__ = "consultation_link"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    consultation_id: Mapped[UUID]
    member_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(Instant)
