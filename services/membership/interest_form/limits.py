"""Rate limits for the public form. They never reveal whether a person is registered."""

from datetime import timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import TooManyRequests
from services.membership.interest_form.schemas import InterestRequest
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import OPEN_STATUSES, InterestKey, Prospect

MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PROSPECTS_PER_NUMBER = 5
"""The maximum number of prospects in one unit with the same phone number.

Several are allowed because a family can share a phone.
"""

RETRY_SECONDS = 3600


def check_unit_limit(session: Session, unit: str) -> None:
    """Raise TooManyRequests if the unit has had too many form requests in 24 hours.

    Repeat requests from the same person also count, so the limit does not reveal who is already
    registered.
    """
    since = clock.now() - timedelta(days=1)
    query = select(func.count()).where(
        InterestKey.sent_at > since, InterestKey.prospect_id == Prospect.id, Prospect.unit == unit
    )
    if session.scalars(query).one() >= MAX_DAILY_REQUESTS_PER_UNIT:
        message = "The unit has had too many requests in 24 hours. Try again tomorrow."
        error = TooManyRequests(message, {"unit": [message]})
        error.headers["Retry-After"] = str(RETRY_SECONDS)
        raise error


def prospect_of_full_number(
    session: Session, vault: Vault, request: InterestRequest
) -> Prospect | None:
    """Return a prospect to reuse if the limit of prospects per phone number is reached.

    Returns None if a new prospect can be created. The prospect's row is locked. For a request
    without a phone number, the limit applies to the e-mail address.

    A prospect is reused because an error would reveal that the number is registered.
    """
    if request.phone is not None:
        is_same = Prospect.phone_mark == vault.index("phone", request.phone)
    else:
        email_mark = vault.index("email", str(request.email).casefold())
        is_same = Prospect.phone_mark.is_(None) & (Prospect.email_mark == email_mark)
    query = select(Prospect).where(
        is_same,
        Prospect.unit == request.unit,
        Prospect.status.in_(OPEN_STATUSES),
        Prospect.wish.is_not(None),
    )
    prospects = session.scalars(query.order_by(Prospect.id).with_for_update()).all()
    return prospects[0] if len(prospects) >= MAX_PROSPECTS_PER_NUMBER else None
