"""Limits for the public form. They never reveal whether the party knows a person."""

from datetime import timedelta

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import for_update
from infra.errors import TooManyRequests
from services.membership.interest_form.schemas import InterestRequest
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import OPEN_STATUSES, InterestKey, Prospect

MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PROSPECTS_PER_NUMBER = 5
"""The limit applies per unit. It is above one because a family may share a phone."""

RETRY_SECONDS = 3600


def check_unit_limit(session: Session, unit: str) -> None:
    """Raise TooManyRequests if the unit has reached its limit for the last 24 hours.

    The limit counts requests, not people, so that it does not reveal whether a person is new.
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
    """Return a prospect to reuse if the request's phone number has reached its limit.

    The prospect is locked. Rejecting the request instead would reveal that the number is known, and
    would let a stranger block its owner. A request without a phone number is limited by its e-mail
    address.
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
    prospects = session.scalars(for_update(session, query.order_by(Prospect.id))).all()
    return prospects[0] if len(prospects) >= MAX_PROSPECTS_PER_NUMBER else None
