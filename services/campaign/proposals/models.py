from datetime import date
from uuid import UUID

from sqlalchemy import TEXT, ColumnElement, ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock


class Proposal(Base):
    """A short statement that waits for, or has got, an outcome from the unit `to_unit`.

    `unit` is where the proposal came from. To protect the author, the row has no sender, its id is
    unrelated to time, and `week` (a Monday) is all that it says about when it arrived. Only a
    member's proposal has an `author`, which `authors.py` encrypts.

    A duplicate has the `original_id` of the proposal that it was joined to, and shares that
    proposal's outcome. `statement_id` is set while the proposal is in a consultation or its draft.
    `handled_on` is the day of the answer, or the day when the consultation opened.
    """

    __tablename__ = "proposal"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    to_unit: Mapped[str] = mapped_column(String(64))
    source: Mapped[str] = mapped_column(String(20))
    topic: Mapped[str] = mapped_column(String(50))
    text: Mapped[str] = mapped_column(TEXT)
    week: Mapped[date]
    meeting_on: Mapped[date | None]
    author: Mapped[bytes | None] = mapped_column(LargeBinary)
    author_index: Mapped[str | None] = mapped_column(String(64))
    original_id: Mapped[UUID | None] = mapped_column(ForeignKey("proposal.id", ondelete="SET NULL"))
    statement_id: Mapped[UUID | None] = mapped_column(
        ForeignKey("consultation_statement.id", ondelete="SET NULL")
    )
    answer: Mapped[str | None] = mapped_column(TEXT)
    is_declined: Mapped[bool]
    handled_on: Mapped[date | None]
    is_counted: Mapped[bool]
    """Whether ProposalAnswered was published, so that a second outcome is not counted too."""

    @property
    def status(self) -> str:
        if self.answer is not None:
            return "declined" if self.is_declined else "answered"
        return "waiting" if self.statement_id is None else "included"

    @classmethod
    def waiting_condition(cls) -> ColumnElement[bool]:
        return cls.answer.is_(None) & cls.statement_id.is_(None)


def lock_proposals(session: Session) -> None:
    """Block other changes to proposals until commit. Lock any other rows before calling this.

    Proposals change seldom, and joined proposals must change together, so one lock covers all.
    """
    advisory_lock(session, AdvisoryLock.PROPOSALS)
