from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.organisation.assignments import AssignmentTerm


class Post(AssignmentTerm, Base):
    """A member's officer role, copied from the membership service. It grants web access."""

    __tablename__ = "post"

    assignment_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))

    @property
    def is_held(self) -> bool:
        return self.started_on is not None and self.ended_on is None
