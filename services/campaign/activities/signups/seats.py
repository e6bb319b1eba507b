"""Counts an activity's seats, passes free seats to those who wait, and announces the changes.

A sign-up is `signed_up` (it has a seat), `waiting` or `cancelled`. Two kinds of sign-up do not use
up the activity's capacity: those from the public page, and remote ones to a hybrid activity.

To announce a change is to publish the event from which the mail service tells the person. Each
announcement adds one to `activity.seat_changes`, so the caller must have locked the activity. Mail
versions its calendar invitations with that count, and recognises a repeated SeatReleased by it.
"""

from collections.abc import Collection, Sequence
from typing import Any
from uuid import UUID

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.campaign.activities.announcements import announce
from services.campaign.activities.boards import is_hidden_from_member
from services.campaign.activities.events import SeatAssigned, SeatReleased, SignupRecorded
from services.campaign.activities.models import Activity, Signup


def select_active_signups(activity: Activity) -> Select[Signup]:
    return select(Signup).where(Signup.activity_id == activity.id, Signup.status != "cancelled")


def count_free_seats(session: Session, activity: Activity) -> int | None:
    """Return the number of free seats, or None if there is no limit. Public sign-ups take none."""
    if activity.capacity is None:
        return None
    return max(0, activity.capacity - count_taken_seats(session, activity))


def count_taken_seats(session: Session, activity: Activity) -> int:
    signed_up = select(func.count()).where(
        Signup.activity_id == activity.id, Signup.status == "signed_up", ~Signup.public
    )
    if activity.mode == "hybrid":
        signed_up = signed_up.where(~Signup.remote)
    return session.scalar(signed_up) or 0


def fill_free_seats(
    session: Session, activity: Activity, restored: Collection[Signup] = ()
) -> None:
    """Fill free seats from the waiting list, in sign-up order, unless it is too late to come.

    `restored` are sign-ups whose cancellation was just undone. The caller has made them `waiting`,
    or `signed_up` if they need no seat. Each is announced as a new sign-up (SignupRecorded) with
    the status that it ends up with, even if it is too late to come.

    A former board member keeps their turn for a board meeting, but nothing is announced to them.
    """
    session.flush()
    for signup in _next_in_line(session, activity):
        signup.status = "signed_up"
        if signup not in restored and holder_may_see(session, activity, signup):
            _announce_seat_assigned(session, activity, signup)
    for signup in restored:
        if holder_may_see(session, activity, signup):
            announce_signup(session, activity, signup)


def _next_in_line(session: Session, activity: Activity) -> Sequence[Signup]:
    """Return the waiting sign-ups that get a seat now."""
    seat_limit = 0 if _is_too_late_to_come(activity) else count_free_seats(session, activity)
    waiting = select_active_signups(activity).where(Signup.status == "waiting")
    return session.scalars(waiting.order_by(Signup.number).limit(seat_limit)).all()


def _is_too_late_to_come(activity: Activity) -> bool:
    """Return whether the activity has started, and its last day has begun.

    For a meeting from 18:00 to 20:00, that is at 18:00. For a conference from Friday to Sunday,
    seats are still handed out on Saturday.
    """
    last_day_begins_at = clock.local_midnight(clock.day_of(activity.ends_at))
    return clock.now() >= max(activity.starts_at, last_day_begins_at)


def release_seat(session: Session, activity: Activity, signup: Signup) -> None:
    """Cancel a sign-up. A lost seat is announced if its holder may see the upcoming activity."""
    if signup.status == "signed_up" and holder_may_see(session, activity, signup):
        announce_release(session, activity, signup)
    signup.status = "cancelled"


def holder_may_see(session: Session, activity: Activity, signup: Signup) -> bool:
    """Return whether the person who holds the sign-up may see the activity, and be told about it.

    This is false if the person was erased. It is also false for a board meeting if the member has
    left the board, which does not cancel their sign-ups.
    """
    person_id = signup.member_id or signup.prospect_id
    return person_id is not None and not is_hidden_from_member(session, activity, person_id)


def announce_signup(session: Session, activity: Activity, signup: Signup) -> None:
    activity.seat_changes += 1
    event = SignupRecorded(**_event_ids(activity, signup), waiting=signup.status == "waiting")
    announce(session, activity, event)


def _announce_seat_assigned(session: Session, activity: Activity, signup: Signup) -> None:
    activity.seat_changes += 1
    announce(session, activity, SeatAssigned(**_event_ids(activity, signup)))


def announce_release(
    session: Session, activity: Activity, signup: Signup, *, member_id: UUID | None = None
) -> None:
    """Announce that the sign-up's holder has lost their seat, if the activity is upcoming.

    `member_id` names another member to tell instead. For example, Anna was merged into Bo, who got
    her sign-up. When the merge is undone, the sign-up is Anna's again, and Bo has lost the seat.
    """
    if activity.status != "planned" or activity.ends_at <= clock.now():
        return
    activity.seat_changes += 1
    ids = _event_ids(activity, signup)
    if member_id is not None:
        ids["member_id"] = member_id
    announce(session, activity, SeatReleased(**ids, seat_changes=activity.seat_changes))


def _event_ids(activity: Activity, signup: Signup) -> dict[str, Any]:
    return {
        "activity_id": activity.id,
        "signup_id": signup.id,
        "member_id": signup.member_id,
        "prospect_id": signup.prospect_id,
    }
