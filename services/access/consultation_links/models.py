from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class ConsultationLink(Base):
    """Lets one member answer a consultation.

    Only the hash of its key is stored. `member_id` is None once the member was erased or merged.
    Campaign refuses members who have left.
    """

    __tablename__ = "consultation_link"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    consultation_id: Mapped[UUID]
    member_id: Mapped[UUID | None]
    created_at: Mapped[datetime] = mapped_column(Instant)
