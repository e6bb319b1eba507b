from datetime import date, datetime
from uuid import UUID

from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.database import Instant
from infra.database.idempotent_create import Replayable
from infra.errors import Conflict
from infra.validation.date_checks import check_not_before, check_not_future

STATUSES = ("received", "taken_up", "answered")


class PolicyInput(Replayable):
    """A proposal or an opinion from a unit, and the answer to it.

    `to_unit` is the unit that is to answer. `member_id` is the member who proposed it on their own
    pages, and no officer sees it.
    """

    __tablename__ = "policy_input"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    to_unit: Mapped[str] = mapped_column(String(64))
    member_id: Mapped[UUID | None]
    topic: Mapped[str] = mapped_column(String(50))
    text: Mapped[str] = mapped_column(Text)
    origin: Mapped[str] = mapped_column(String(20))
    received_at: Mapped[datetime] = mapped_column(Instant)
    taken_up_at: Mapped[datetime | None] = mapped_column(Instant)
    answer: Mapped[str | None] = mapped_column(Text)
    answered_on: Mapped[date | None]

    @property
    def status(self) -> str:
        if self.answered_on is not None:
            return "answered"
        return "received" if self.taken_up_at is None else "taken_up"

    def take_up(self) -> None:
        self.taken_up_at = self.taken_up_at or clock.now()

    def pass_to(self, unit: str) -> None:
        """Let another unit answer. It has not taken the input up yet."""
        if self.answered_on is not None:
            raise Conflict("The input is answered. Submit a new one to the other unit.")
        self.to_unit, self.taken_up_at = unit, None

    def set_answer(self, answer: str, answered_on: date) -> bool:
        """Store the answer. Return False if the same answer was already stored.

        Raises Conflict if the input already has a different answer.
        """
        if self.answered_on is not None:
            if (self.answer, self.answered_on) != (answer, answered_on):
                raise Conflict(
                    "The input was answered before, with another answer. The first answer stays."
                )
            return False
        check_not_future("answered_on", answered_on)
        received_on = clock.day_of(self.received_at)
        check_not_before("answered_on", answered_on, received_on, "the input was received")
        self.take_up()
        self.answer, self.answered_on = answer, answered_on
        return True
