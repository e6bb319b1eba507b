from uuid import UUID

from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

REASONS = ("personal_number", "member_number", "email", "phone", "name_and_birth_date")
"""The details that two possible duplicates can have in common."""


class DifferentMembers(Base):
    """Two members who are known to be different people; `first` is the smaller id."""

    __tablename__ = "different"

    first: Mapped[UUID] = mapped_column(primary_key=True)
    second: Mapped[UUID] = mapped_column(primary_key=True)
