from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import ForeignKey, String, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Instant
from infra.database.idempotent_create import Replayable
from services.membership.personal_data.actors import Acted

DAYS_TO_NEXT_CALL = {
    "reached": 14,
    "will_pay": 14,
    "later": 7,
    "no_reply": 2,
    "wants_to_leave": None,
}
"""Maps a member's answer to the number of days until the next call.

Payments take a few days to be registered. Members who want to leave the party are not called again.
"""

ANSWERS = tuple(DAYS_TO_NEXT_CALL)

TALKED_ANSWERS = ("reached", "will_pay", "wants_to_leave")
"""The answers that complete a welcome call. After the others, the member is called again."""

WELCOME_WITHIN = timedelta(days=7)


class MemberCall(Acted, Replayable):
    """A phone call to welcome a member, or to remind them of the fee.

    `paid_until` is the fee's expiry date at the time of the call. The lists ignore the row once the
    member has paid again. `voided` marks a call that was recorded by mistake.
    """

    __tablename__ = "member_call"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), index=True)
    paid_until: Mapped[date | None]
    called_on: Mapped[date]
    answer: Mapped[str] = mapped_column(String(20))
    call_again_on: Mapped[date | None] = mapped_column(index=True)
    recorded_at: Mapped[datetime] = mapped_column(Instant)
    voided: Mapped[bool] = mapped_column(server_default=false())


def next_call(called_on: date, answer: str) -> date | None:
    days = DAYS_TO_NEXT_CALL[answer]
    return None if days is None else called_on + timedelta(days=days)
