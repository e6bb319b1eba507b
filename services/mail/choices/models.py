from datetime import datetime
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.organisation.merges import Merge

MAIL_CHOICES = ("reminders", "invitations", "questions", "mailings", "week")
"""The groups of messages that a person can turn off."""

CHOICES = (*MAIL_CHOICES, "calls")


class Choice(Base):
    """Whether a member or prospect wants one of CHOICES. Without a row, they do."""

    __tablename__ = "choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(20), primary_key=True)
    wanted: Mapped[bool]
    version: Mapped[int]
    changed_at: Mapped[datetime] = mapped_column(Instant)


class MergedPerson(Merge, Base):
    """A merged member, or a prospect who joined. The choices of `into_id` apply to them."""

    __tablename__ = "merged_person"
