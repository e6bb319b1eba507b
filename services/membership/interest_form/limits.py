"""Rate limits for the public form. They never reveal whether a person is registered."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Literal

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import TooManyRequests
from services.membership.interest_form.schemas import InterestRequest
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import OPEN_STATUSES, InterestKey, Prospect

MAX_DAILY_REQUESTS_PER_UNIT = 200
MAX_PROSPECTS_PER_NUMBER = 5
"""The maximum number of prospects in one unit with the same phone number or e-mail address.

Several are allowed because a family can share a phone. One more can have the number and no address.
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


def prospect_to_reuse(session: Session, vault: Vault, request: InterestRequest) -> Prospect | None:
    """Lock and return a prospect to reuse, if the request's address or only number is full.

    An error would reveal that it is registered. The prospect has the request's address, or none,
    so that mail never goes to somebody else and never depends on who else uses the number.
    """
    prospects = _with_same(session, vault, request, "phone" if request.email is None else "email")
    if len(prospects) < MAX_PROSPECTS_PER_NUMBER:
        return None
    return next((each for each in prospects if request.email or each.email_mark is None), None)


def without_full_number(
    session: Session, vault: Vault, request: InterestRequest
) -> InterestRequest:
    """Leave out a number that is full, if the person can be reached by mail."""
    if request.phone is None or request.email is None:
        return request
    is_full = len(_with_same(session, vault, request, "phone")) >= MAX_PROSPECTS_PER_NUMBER
    return replace(request, phone=None) if is_full else request


def _with_same(
    session: Session, vault: Vault, request: InterestRequest, field: Literal["phone", "email"]
) -> Sequence[Prospect]:
    mark = Prospect.phone_mark if field == "phone" else Prospect.email_mark
    query = select(Prospect).where(
        mark == vault.index(field, getattr(request, field).casefold()),
        Prospect.unit == request.unit,
        Prospect.status.in_(OPEN_STATUSES),
        Prospect.wish.is_not(None),
    )
    return session.scalars(query.order_by(Prospect.id).with_for_update()).all()
