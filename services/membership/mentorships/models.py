from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database.idempotent_create import Replayable
from services.membership.assignments.models import Term


class Mentorship(Term, Replayable):
    """Links a mentee to a mentor. A mentee can have only one open mentorship."""

    __tablename__ = "mentorship"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    mentor_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    mentee_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    unit: Mapped[str] = mapped_column(String(64))
