"""Waves, invitations and answers. Nothing links an answer to a member."""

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
    """A survey that is open from `opens_on` to `closes_on`; `sample` limits its invitations."""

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


class Drawn(Base):
    """A member was drawn for a wave, so that nobody is drawn twice. It has no link to a token."""

    __tablename__ = "panel_drawn"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True)


class Invitation(Base):
    """The hash of a token, and the unit where its answer counts. It has no link to a member.

    When the wave closes, all become `used`, so that the table does not show who answered.
    """

    __tablename__ = "panel_invitation"

    token: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"))
    unit: Mapped[str] = mapped_column(String(64))
    used: Mapped[bool]


class Tally(Base):
    """The invitations and the answers of a district in a wave.

    An answer is a text with one digit for each of QUESTIONS, 0 if it was not asked. The answers
    are sorted, and removed once they are published.
    """

    __tablename__ = "panel_tally"

    wave_id: Mapped[UUID] = mapped_column(ForeignKey("panel_wave.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    invited: Mapped[int]
    answered: Mapped[int]
    answers: Mapped[list[str]] = mapped_column(JSON)

    def add(self, request: object) -> None:
        """Add an answer; `request` has a field for each of QUESTIONS."""
        digits = "".join(str(int(getattr(request, name) or 0)) for name in QUESTIONS)
        self.answers = sorted([*self.answers, digits])
        self.answered += 1
