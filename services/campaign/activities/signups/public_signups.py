"""Stores the sign-ups that guests make on the public page, and their withdrawals.

The membership service receives the form, stores the guest as a prospect, and publishes an event
with a `signup_id`. A sign-up for a series gets one row for each date. For the `signup_id` S:

    date       id         first_signup_id
    3 March    S          S
    10 March   a new id   S

A public sign-up can end in two ways:

- The guest or an officer cancels a date, which sets `cancelled_by_guest`. If the guest sends the
  form again, the membership service reuses the `signup_id`, and that date is restored.
- The membership service withdraws the whole sign-up with an event. That is final, so a sign-up
  event with the same id, which can arrive after the withdrawal, restores nothing.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.core.ids import new_id
from infra.events import outbox
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity, lock_later_dates, lock_series
from services.campaign.activities.signups.seats import (
    announce_release,
    announce_signup,
    release_seat,
    select_active_signups,
)
from services.campaign.activities.signups.use_cases import check_signup, next_signup_number
from services.campaign.events import MailRequested
from services.campaign.member_merges import lock_and_resolve

event_signup_id = func.coalesce(Signup.first_signup_id, Signup.id)
"""SQL for a row's S. It is the row's own id if there is no `first_signup_id`."""


@dataclass(frozen=True, kw_only=True)
class WithdrawnSignupData:
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignedUpData:
    activity_id: UUID
    signup_id: UUID
    prospect_id: UUID
    series: bool = False


def sign_up_prospect(
    session: Session, activity_id: UUID, prospect_id: UUID, signup_id: UUID, *, series: bool = False
) -> None:
    """Sign up a prospect from the public page. With `series`, also for the activity's later dates.

    A guest who is too late for a public activity is told by mail. Other invalid sign-ups are
    silently ignored, because anyone can submit any ids on that page. A repeated
    `signup_id` does nothing, unless the guest or an officer has cancelled a date.
    """
    # The event that the prospect was merged or erased may have arrived before this one.
    current_id = lock_and_resolve(session, prospect_id)
    first = session.get(Activity, activity_id)
    if current_id is None or first is None:
        return
    prospect_id = current_id
    later = lock_later_dates(session, first) if series else []
    first = get_activity(session, activity_id, lock=True)
    dates = [first, *later]

    query = select(Signup).where(
        Signup.activity_id.in_([activity.id for activity in dates]), event_signup_id == signup_id
    )
    stored_by_activity = {signup.activity_id: signup for signup in session.scalars(query)}
    is_repeated = session.get(Signup, signup_id) is not None
    has_date_to_restore = any(signup.cancelled_by_guest for signup in stored_by_activity.values())
    if is_repeated and not has_date_to_restore:
        return  # The form was merely sent twice, or the sign-up was withdrawn for good.

    if first.public_stage != "upcoming" and first.is_public and not is_repeated:
        refusal = MailRequested(kind="signup_refused", to_ids=[prospect_id], about_id=first.id)
        outbox.append(session, refusal)

    with grouped_announcements(session):  # The guest gets one mail about all the dates.
        for activity in dates:
            stored = stored_by_activity.get(activity.id)
            if stored is None:
                row_id = signup_id if activity is first else new_id()
                _sign_up_for_date(session, activity, prospect_id, signup_id, row_id)
            elif stored.cancelled_by_guest:
                # Restore the date by overwriting its cancelled row.
                _sign_up_for_date(session, activity, prospect_id, signup_id, stored.id)


def _sign_up_for_date(
    session: Session, activity: Activity, prospect_id: UUID, signup_id: UUID, row_id: UUID
) -> None:
    """Store the sign-up for one date if it is valid, overwriting any row with the id `row_id`."""
    replaced = _cancel_older_signups(session, activity, prospect_id, signup_id)
    signup = Signup(
        id=row_id,
        first_signup_id=signup_id,
        activity_id=activity.id,
        prospect_id=prospect_id,
        number=next_signup_number(session, activity),
        remote=activity.mode == "remote",
        status="signed_up",
        public=True,
        cancelled_by_guest=False,
    )
    try:
        check_signup(session, activity, signup)
    except (Conflict, Invalid):
        # No new sign-up takes the place of the older ones, so the guest has lost their seat.
        for older in replaced:
            announce_release(session, activity, older)
        return
    session.merge(signup)  # Inserts the row, or overwrites the one with the same id.
    announce_signup(session, activity, signup)


def _cancel_older_signups(
    session: Session, activity: Activity, prospect_id: UUID, signup_id: UUID
) -> Sequence[Signup]:
    """Cancel and return the prospect's public sign-ups that were made before `signup_id`.

    Suppose that a guest signs up, withdraws, and signs up again, and that the withdrawal arrives
    last. If the first sign-up stayed, the second would be refused as a duplicate, and the
    withdrawal would then leave the guest with none.
    """
    # The ids are UUIDv7, which begin with the time, so a smaller id is older.
    older_condition = Signup.public & (event_signup_id < signup_id)
    query = select_active_signups(activity).where(
        Signup.prospect_id == prospect_id, older_condition
    )
    older_signups = session.scalars(query).all()
    for signup in older_signups:
        signup.status = "cancelled"
    return older_signups


def withdraw_public_signup(session: Session, activity_id: UUID, signup_id: UUID) -> None:
    """Cancel a public sign-up for good, on every date of the series that has not been held."""
    first = session.get(Activity, activity_id)
    if first is None:
        return
    lock_series(session, first)
    if session.get(Signup, signup_id) is None:
        # The withdrawal has overtaken the sign-up. This row makes `sign_up_prospect` ignore it.
        placeholder = Signup(
            id=signup_id,
            activity_id=activity_id,
            number=next_signup_number(session, first),
            remote=False,
            public=True,
            status="cancelled",
        )
        session.add(placeholder)

    if first.series_id:
        dates_condition = Activity.series_id == first.series_id
    else:
        dates_condition = Activity.id == first.id
    query = select(Activity, Signup).join(Signup)
    query = query.where(dates_condition, event_signup_id == signup_id, Activity.status != "held")
    with grouped_announcements(session):
        for activity, signup in session.execute(query).all():
            release_seat(session, activity, signup)
            # Clear the mark, so that not even a date that the guest cancelled can be restored.
            signup.cancelled_by_guest = False
