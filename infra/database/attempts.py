"""Rate limits whose attempts are stored in the service's database, so that replicas share them."""

import hashlib
import math
from datetime import datetime, timedelta
from typing import Literal
from uuid import UUID

from sqlalchemy import LargeBinary, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import TooManyRequests
from infra.database.clock_leaps import due_condition, misdated_condition
from infra.database.columns import Base, BigKey, UtcDateTime
from infra.database.locks import advisory_lock_by_hash
from infra.localisation import clock

DAY = timedelta(days=1)

MAX_DAILY_OWN_ACTIONS = 50
"""How many times in 24 hours one person can take each OwnAction."""

OwnAction = Literal[
    "accept_to_lead",
    "add_passkey",
    "change_details",
    "complete_introduction",
    "enrol",
    "export",
    "opt_in",
    "report_attendance",
    "sign_up",
    "take_task",
]
"""The steps that people can repeat for themselves, and that send mail or store an event or a log.

Never add a step that cancels, opts out, withdraws consent or leaves, since it must always work.
"""


class Attempt(Base):
    """An attempt that counts against a limit until `expires_at`.

    `digest` is a hash of the limit's name and of who is limited.
    """

    __tablename__ = "attempt"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


def count_own_action(session: Session, action: OwnAction, person_id: UUID) -> None:
    """Count a step that a person takes, and raise TooManyRequests if it is over the daily limit.

    For example, a member who has signed up and cancelled 50 times since yesterday cannot sign up
    again, but can still cancel, or enrol in a course. A step that is rolled back does not count.
    """
    digest = hashlib.sha256(f"{action} {person_id}".encode()).digest()
    check_attempts(session, digest, MAX_DAILY_OWN_ACTIONS)
    record_attempt(session, digest, DAY)


def check_attempts(session: Session, digest: bytes, limit: int) -> None:
    """Raise TooManyRequests, with `Retry-After`, if `digest` has `limit` unexpired attempts."""
    now = clock.now()
    advisory_lock_by_hash(session, digest[:7])
    query = select(func.count(), func.min(Attempt.expires_at))
    query = query.where(Attempt.digest == digest, Attempt.expires_at > now)
    query = query.where(~misdated_condition(Attempt.expires_at))
    used, free_at = session.execute(query).one()
    if used >= limit:
        seconds = math.ceil((free_at - now).total_seconds())
        refusal = TooManyRequests(
            f"This has been done too many times, so nothing was changed. "
            f"Try again in {seconds} seconds."
        )
        refusal.headers["Retry-After"] = str(seconds)
        raise refusal


def record_attempt(session: Session, digest: bytes, period: timedelta) -> None:
    session.add(Attempt(digest=digest, expires_at=clock.now() + period))


def delete_expired_attempts(session: Session) -> None:
    session.execute(delete(Attempt).where(due_condition(Attempt.expires_at)))
