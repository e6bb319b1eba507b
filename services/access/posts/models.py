from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.organisation.assignments import AssignmentTerm

RECIPIENT = "harassment_recipient"
"""Counts as a post in the party for invitations and passkeys. It has no scopes."""


class Post(AssignmentTerm, Base):
    """A member's post, copied from the register. `changed_at` is when that copy last changed."""

    __tablename__ = "post"

    assignment_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    changed_at: Mapped[datetime] = mapped_column(Instant)

    @classmethod
    def is_held(cls) -> ColumnElement[bool]:
        return cls.started_on.is_not(None) & cls.ended_on.is_(None)
