from datetime import date, timedelta
from uuid import UUID

from sqlalchemy import ForeignKey, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

DAYS_TO_NEXT_CALL = {"will_pay": 14, "later": 7, "no_reply": 2, "wants_to_leave": None}
"""Maps a member's answer to the number of days until the next call.

Payments take a few days to be registered. Members who want to leave the party are not called again.
"""

ANSWERS = tuple(DAYS_TO_NEXT_CALL)


class FeeCall(Base):
    """The latest phone call to remind a member to renew their membership fee.

    `paid_until` is the fee's expiry date at the time of the call. The row is ignored once the
    member has paid again.
    """

    __tablename__ = "fee_call"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    paid_until: Mapped[date]
    called_on: Mapped[date]
    answer: Mapped[str] = mapped_column(String(20))
    call_again_on: Mapped[date | None]


def next_call(called_on: date, answer: str) -> date | None:
    days = DAYS_TO_NEXT_CALL[answer]
    return None if days is None else called_on + timedelta(days=days)
