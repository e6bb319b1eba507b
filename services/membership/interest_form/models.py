from datetime import datetime
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant


class InterestKey(Base):
    """One request from the public form.

    `digest` is the hash of the withdrawal key. `person_mark` is a blind index that recognises the
    same person in later requests. A prospect's requests for the same activity share one
    `signup_id`. The row is deleted with the prospect's personal data.
    """

    __tablename__ = "interest_key"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(index=True)
    person_mark: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    sent_at: Mapped[datetime] = mapped_column(Instant, index=True)
    wish: Mapped[str] = mapped_column(String(10))
    conversation_id: Mapped[UUID | None]
    activity_id: Mapped[UUID | None]
    signup_id: Mapped[UUID | None]
