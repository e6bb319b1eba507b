"""The limit of the public form.

A number has no limit of its own. A refusal would reveal that the number is known, and both a
refusal and a merge would let a stranger suppress the request of the number's owner.
"""

from datetime import timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import TooManyRequests
from services.membership.interest_form.models import InterestKey
from services.membership.prospects.models import Prospect

MAX_DAILY_REQUESTS_PER_UNIT = 200
RETRY_SECONDS = 3600


def check_unit_limit(session: Session, unit: str) -> None:
    """Counts requests, not people: otherwise a sender could tell whether a person was new."""
    since = clock.now() - timedelta(days=1)
    query = select(func.count()).where(
        InterestKey.sent_at > since, InterestKey.prospect_id == Prospect.id, Prospect.unit == unit
    )
    if session.scalars(query).one() >= MAX_DAILY_REQUESTS_PER_UNIT:
        message = "The unit has had too many requests in 24 hours. Try again tomorrow."
        error = TooManyRequests(message, {"unit": [message]})
        error.headers["Retry-After"] = str(RETRY_SECONDS)
        raise error
