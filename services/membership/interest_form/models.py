from uuid import UUID

from sqlalchemy import LargeBinary
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class InterestKey(Base):
    """With this key, of which only the hash is stored, a prospect withdraws their details.

    `person_mark` is the blind index of the person's details, to recognise them the next time.
    The row is deleted with the prospect's personal data.
    """

    __tablename__ = "interest_key"

    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(index=True)
    person_mark: Mapped[bytes] = mapped_column(LargeBinary, index=True)
