from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class ConsultationLink(Base):
    """Lets one member answer a consultation.

    Only the hash of its key is stored. `unit` is that of its creator's token: the creator of a
    link could use it, so it reaches no further. `member_id` is None once the member has left, or
    was erased or merged.
    """

    __tablename__ = "consultation_link"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    consultation_id: Mapped[UUID]
    member_id: Mapped[UUID | None]
    unit: Mapped[str] = mapped_column(String(64))
    created_at: Mapped[datetime] = mapped_column(Instant)
