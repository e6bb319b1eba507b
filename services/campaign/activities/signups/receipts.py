"""Tells a member what they have just signed up for, which may differ from what their page had."""

from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.validation.schema import from_attributes, not_none
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.own_activities import OwnSignup
from services.campaign.activities.own_signups import OwnSignupRequest, own_signup_condition


@dataclass(frozen=True, kw_only=True)
class SignupReceipt(OwnSignup):
    """A member's sign-up, with the activity as it is now.

    `dates` counts this date and, for a request about a series, the member's later dates in it.
    `waiting_dates` counts those of them on which the member is on the waiting list.
    `added_ids` are the sign-ups that this request made, earliest date first.
    """

    title: str
    starts_at: datetime
    all_day: bool
    place: str | None
    dates: int
    waiting_dates: int
    added_ids: list[UUID]


def describe_receipt(session: Session, signup: Signup, request: OwnSignupRequest) -> SignupReceipt:
    activity = session.get_one(Activity, signup.activity_id)
    member_id = not_none(signup.member_id)
    signups = [signup]
    if request.series and activity.series_id:
        later = select(Signup).join(Activity, Activity.id == Signup.activity_id)
        signups += session.scalars(
            later.where(
                Activity.series_id == activity.series_id,
                Activity.starts_at > activity.starts_at,
                Activity.status == "planned",
                own_signup_condition(member_id),
            ).order_by(Activity.starts_at)
        )
    statuses = [signup.status for signup in signups]
    added_ids = [
        signup.id
        for signup in signups
        if signup.id == request.signup_id_for(signup.activity_id, member_id)
    ]
    return from_attributes(
        SignupReceipt,
        signup,
        title=activity.title,
        starts_at=activity.starts_at,
        all_day=activity.all_day,
        place=activity.place,
        dates=len(statuses),
        waiting_dates=statuses.count("waiting"),
        added_ids=added_ids,
    )
