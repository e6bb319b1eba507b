from datetime import date
from uuid import UUID

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.errors import Conflict
from infra.validation.date_checks import check_not_before, check_not_future


class FollowUp(Base):
    """An agreement to support a unit.

    The `until` column is only the planned end date. The follow-up stays open as long as `ended_on`
    is None.

    `text` is encrypted. `digest` is a hash of the create request, used to detect replays.

    `counted_for` is the unit above, if the agreement was made from above.
    """

    __tablename__ = "follow_up"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    agreed_on: Mapped[date]
    until: Mapped[date]
    text: Mapped[bytes | None] = mapped_column(LargeBinary)
    ended_on: Mapped[date | None]
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    counted_for: Mapped[str | None] = mapped_column(String(64))
    voided: Mapped[bool]

    def end(self, ended_on: date) -> None:
        self._check_not_voided()
        if self.ended_on not in (None, ended_on):
            raise Conflict("The follow-up has already ended, on another day. The first day stays.")
        check_not_future("ended_on", ended_on)
        check_not_before("ended_on", ended_on, self.agreed_on, "the follow-up was agreed")
        self.ended_on = ended_on

    def reopen(self) -> None:
        self._check_not_voided()
        self.ended_on = None

    def _check_not_voided(self) -> None:
        if self.voided:
            raise Conflict("The follow-up was voided. Record a new one.")
