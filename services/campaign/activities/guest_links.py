"""The link that is mailed to a guest, so that they can cancel a sign-up without an account.

The link's token is the encrypted id of the sign-up, so no token needs to be stored, and the links
in earlier messages keep working.
"""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, TypedDict
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.security.encryption import Cipher
from infra.validation.fields import Text
from infra.validation.schema import from_attributes
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity, lock_series
from services.campaign.activities.signups.use_cases import cancel_signup

WRONG_LINK = "`token` is wrong or too old. Use the whole link of your latest message."


@dataclass(frozen=True, kw_only=True)
class GuestTokenRequest:
    token: Annotated[str, Text(1, 300)]


@dataclass(frozen=True, kw_only=True)
class GuestWithdrawalRequest(GuestTokenRequest):
    """A guest's request to cancel a sign-up. `series` also cancels later dates of the series."""

    series: bool = False


@dataclass(frozen=True, kw_only=True)
class GuestSignup:
    """A guest's sign-up for an activity. `is_over` is true if the activity ended or was cancelled.

    `later_dates` counts the guest's sign-ups for later activities in the same series.
    """

    title: str
    starts_at: datetime
    all_day: bool
    is_over: bool
    is_withdrawn: bool
    later_dates: int


class GuestToken(TypedDict):
    """The encrypted content of a guest's link: the id of the sign-up."""

    signup: str


def create_guest_paths(session: Session, cipher: Cipher, activity: Activity) -> dict[str, str]:
    """Map each guest's prospect id to the URL path where they can cancel their sign-up."""
    query = select(Signup.prospect_id, Signup.id).where(
        Signup.activity_id == activity.id,
        Signup.prospect_id.is_not(None),
        Signup.status != "cancelled",
    )
    page = f"{ADDRESSES['meet']}/{activity.unit}"
    return {
        str(prospect_id): f"{page}#s={cipher.encrypt(GuestToken(signup=signup_id.hex)).decode()}"
        for prospect_id, signup_id in session.execute(query)
    }


def get_guest_signup(session: Session, cipher: Cipher, token: str) -> GuestSignup:
    signup = _find_signup(session, cipher, token)
    return _describe(session, get_activity(session, signup.activity_id), signup)


def withdraw_guest_signup(
    session: Session, cipher: Cipher, token: str, *, series: bool = False
) -> GuestSignup:
    """Cancel the sign-up in a guest's link, and with `series` its later dates. Idempotent."""
    signup = _find_signup(session, cipher, token)
    activity = get_activity(session, signup.activity_id)
    lock_series(session, activity)
    session.refresh(signup)
    dates = _later_signups(session, activity, signup) if series else []
    if signup.status != "cancelled":
        if activity.ends_at <= clock.now():
            raise Conflict(
                "activity_over", "The activity is over. There is nothing to withdraw from."
            )
        dates.insert(0, (activity, signup))
    with grouped_announcements(session):
        for series_date, its_signup in dates:
            cancel_signup(session, series_date, its_signup.id)
    return _describe(session, activity, signup)


def _later_signups(
    session: Session, activity: Activity, signup: Signup
) -> list[tuple[Activity, Signup]]:
    """Return the guest's sign-ups for upcoming activities later in the same series."""
    if activity.series_id is None or signup.prospect_id is None:
        return []
    query = select(Activity, Signup).join(Signup).order_by(Activity.starts_at)
    query = query.where(
        Activity.series_id == activity.series_id,
        Activity.starts_at > max(activity.starts_at, clock.now()),
        Activity.status == "planned",
        Signup.prospect_id == signup.prospect_id,
        Signup.status != "cancelled",
    )
    return [(later_activity, its_signup) for later_activity, its_signup in session.execute(query)]


def _find_signup(session: Session, cipher: Cipher, token: str) -> Signup:
    try:
        signup = session.get(Signup, UUID(cipher.decrypt_as(GuestToken, token.encode())["signup"]))
    except (InvalidToken, KeyError):
        signup = None
    # A sign-up without either id belonged to a person who was erased.
    if signup is None or not (signup.prospect_id or signup.member_id):
        raise NotFound(WRONG_LINK)
    if signup.status == "cancelled" and _has_other_signup(session, signup):
        # The guest has proved to be somebody who was signed up already, and who still is.
        raise NotFound(WRONG_LINK)
    return signup


def _has_other_signup(session: Session, signup: Signup) -> bool:
    query = select(Signup.id).filter_by(
        activity_id=signup.activity_id, member_id=signup.member_id, prospect_id=signup.prospect_id
    )
    return session.scalar(query.where(Signup.status != "cancelled")) is not None


def _describe(session: Session, activity: Activity, signup: Signup) -> GuestSignup:
    is_over = activity.status != "planned" or activity.ends_at <= clock.now()
    is_withdrawn = signup.status == "cancelled"
    return from_attributes(
        GuestSignup,
        activity,
        is_over=is_over,
        is_withdrawn=is_withdrawn,
        later_dates=len(_later_signups(session, activity, signup)),
    )
