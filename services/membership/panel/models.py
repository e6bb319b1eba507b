"""Survey rounds (waves), invitations and answers. No answer is linked to a member."""

from datetime import date
from uuid import UUID

from sqlalchemy import JSON, ForeignKey, LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.database.idempotent_create import Replayable

QUESTIONS = (
    "participated",
    "rewarding",
    "voice_matters",
    "influence_local",
    "influence_regional",
    "influence_national",
)


class Wave(Replayable):
    """One round of the survey, open from `opens_on` to `closes_on`.

    `sample` is the maximum number of invitations.
    """

    __tablename__ = "panel_wave"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(String(200))
    opens_on: Mapped[date]
    closes_on: Mapped[date]
    sample: Mapped[int | None]
    closed_on: Mapped[date | None]

    def is_over(self, today: date) -> bool:
        return self.closed_on is not None or self.closes_on < today

    def is_open(self, today: date) -> bool:
        return self.opens_on <= today and not self.is_over(today)


class SampledMember(Base):
    """Records that a member was sampled for a survey round, so they are invited only once.

    `unit` is where their answer counts. For anonymity, their invitation token is not stored here.
    """

    __tablename__ = "panel_drawn"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    draw_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))


class UsedToken(Base):
    """The hash of an invitation token that has been used to answer the survey.

    The rows are deleted when the survey round closes, which hides which tokens were used.
    """

    __tablename__ = "panel_used_token"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)


class Tally(Base):
    """A district's invitation count and answers for one survey round.

    Each answer is a string with one digit per question in QUESTIONS. A skipped question is stored
    as 0. The answers are kept sorted, and are deleted after publication.
    """

    __tablename__ = "panel_tally"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    invited: Mapped[int]
    answered: Mapped[int]
    answers: Mapped[list[str]] = mapped_column(JSON)

    def add(self, request: object) -> None:
        """Add one survey answer. `request` has an attribute for each question in QUESTIONS."""
        digits = "".join(str(int(getattr(request, name) or 0)) for name in QUESTIONS)
        self.answers = sorted([*self.answers, digits])
        self.answered += 1
