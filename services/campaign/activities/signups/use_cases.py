"""Makes, cancels, counts and lists sign-ups to activities.

A sign-up is `signed_up` (it has a seat), `waiting` or `cancelled`. `seats.py` passes free seats to
those who wait, and has the `announce_` functions, which have the person told by mail. Sign-ups from
the public page are made in `public_signups.py`.
"""

from collections.abc import Collection
from typing import NamedTuple
from uuid import UUID

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid, recheck_after_pending_events
from infra.database import Created
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import equality_filters
from infra.localisation import clock
from services.campaign.activities.boards import is_hidden_from_member
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.signups.schemas import SignupRequest, SignupsQuery
from services.campaign.activities.signups.seats import (
    announce_signup,
    count_free_seats,
    fill_free_seats,
    holder_may_see,
    release_seat,
    select_active_signups,
)
from services.campaign.known_members import has_left, resolve_known_members


class SignupCounts(NamedTuple):
    members: int
    prospects: int


def sign_up(session: Session, activity: Activity, request: SignupRequest) -> Created[Signup]:
    """Create a sign-up, on the waiting list if the activity is full.

    The caller must have locked the activity.
    """
    if request.remote is not None and activity.mode != "hybrid":
        raise invalid("remote", "Only hybrid activities have a choice.")
    member_id = request.member_id
    if member_id is not None:
        member_id = resolve_known_members(session, {"member_id": member_id})[member_id]
        if member_id is None:
            raise invalid("member_id", "The member was erased.")
    signup = Signup(
        id=request.id,
        activity_id=activity.id,
        number=next_signup_number(session, activity),
        member_id=member_id,
        merged_from=None if member_id == request.member_id else request.member_id,
        prospect_id=request.prospect_id,
        remote=activity.mode == "remote" or bool(request.remote),
        public=False,
    )
    is_full = signup.needs_seat(activity.mode) and count_free_seats(session, activity) == 0
    signup.status = "waiting" if is_full else "signed_up"
    created = create_one(
        session,
        signup,
        check=lambda: check_signup(session, activity, signup),
        is_replay=lambda stored: matches_request(
            stored, request, activity_id=activity.id, member_id=member_id, remote=signup.remote
        ),
    )
    if created.is_new:
        announce_signup(session, activity, created.value)
    return created


def store_statuses_at_cancellation(session: Session, activity: Activity) -> None:
    """Record each sign-up's status as the activity is cancelled, to decide who is told by mail.

    The status is left empty for a person who must not be told, such as a former board member.
    """
    for signup in session.scalars(select(Signup).where(Signup.activity_id == activity.id)).all():
        is_told = holder_may_see(session, activity, signup)
        signup.status_at_cancellation = signup.status if is_told else None


def clear_statuses_at_cancellation(session: Session, activity: Activity) -> None:
    of_activity = update(Signup).where(Signup.activity_id == activity.id)
    session.execute(of_activity.values(status_at_cancellation=None))


def next_signup_number(session: Session, activity: Activity) -> int:
    last_number = select(func.max(Signup.number)).where(Signup.activity_id == activity.id)
    return (session.scalar(last_number) or 0) + 1


def check_signup(session: Session, activity: Activity, signup: Signup) -> None:
    """Raise Conflict or Invalid unless this person can sign up for the activity now."""
    activity.check_planned()
    if activity.ends_at <= clock.now():
        raise Conflict("activity_over", "The activity is over. Choose a later one.")
    if signup.prospect_id is not None and not activity.open:
        raise invalid("prospect_id", "The activity is for members only.")
    if signup.member_id is not None and has_left(session, signup.member_id):
        raise recheck_after_pending_events(
            invalid("member_id", "The member has left. Only members can sign up.")
        )
    if signup.member_id is not None and is_hidden_from_member(session, activity, signup.member_id):
        raise recheck_after_pending_events(
            invalid("member_id", "The meeting is for the board. Choose one of its members.")
        )
    same_person_condition = Signup.member_id == signup.member_id
    if signup.member_id is None:
        same_person_condition = Signup.prospect_id == signup.prospect_id
    earlier_signups = select_active_signups(activity).where(same_person_condition)
    if session.scalars(earlier_signups).first() is not None:
        raise Conflict("already_signed_up", "The person has signed up before.")


def get_signup(session: Session, activity: Activity, signup_id: UUID) -> Signup:
    signup = session.get(Signup, signup_id)
    if signup is None or signup.activity_id != activity.id:
        raise NotFound("The activity has no such sign-up.")
    return signup


def cancel_signup(session: Session, activity: Activity, signup_id: UUID) -> Signup:
    """Cancel a sign-up and give its seat to the first person on the waiting list.

    The caller must have locked the activity.
    """
    signup = get_signup(session, activity, signup_id)
    # If a merge or a departure has cancelled the sign-up, undoing that must not restore it.
    signup.status_before_merge = None
    signup.cancelled_by_departure = False
    if signup.status != "cancelled":
        activity.check_planned()
        release_seat(session, activity, signup)
        # Whoever cancels, a guest can restore this date by sending the public form again.
        signup.cancelled_by_guest = signup.public
        fill_free_seats(session, activity)
    return signup


def cancel_own_signup(session: Session, activity: Activity, signup_id: UUID) -> Signup:
    """Cancel the member's sign-up. If a merge has lent it to them, its undo restores it."""
    status = get_signup(session, activity, signup_id).status
    signup = cancel_signup(session, activity, signup_id)
    if signup.merged_from and status != "cancelled":
        own = update(Signup).filter_by(activity_id=activity.id, member_id=signup.member_id)
        session.execute(own.filter_by(merged_from=None).values(status_before_merge=None))
        signup.status_before_merge = status
    return signup


def adjust_signups_to_activity(session: Session, activity: Activity) -> None:
    """Update the sign-ups after the activity's mode or capacity has changed.

    The caller must have locked the activity.
    """
    if activity.mode != "hybrid":
        is_remote = activity.mode == "remote"
        of_activity = update(Signup).where(Signup.activity_id == activity.id)
        session.execute(of_activity.where(Signup.remote != is_remote).values(remote=is_remote))
    fill_free_seats(session, activity)


def count_signups(session: Session, activity_ids: Collection[UUID]) -> dict[UUID, SignupCounts]:
    """Return the number of sign-ups for each activity, excluding the waiting list."""
    counts = dict.fromkeys(activity_ids, SignupCounts(0, 0))
    query = select(Signup.activity_id, func.count(Signup.member_id), func.count(Signup.prospect_id))
    signed_up_condition = Signup.activity_id.in_(activity_ids) & (Signup.status == "signed_up")
    query = query.where(signed_up_condition).group_by(Signup.activity_id)
    for activity_id, members, prospects in session.execute(query):
        counts[activity_id] = SignupCounts(members, prospects)
    return counts


def list_signups(session: Session, activity: Activity, query: SignupsQuery) -> Page[Signup]:
    statement = select(Signup).where(
        Signup.activity_id == activity.id, *equality_filters(Signup, query, "status")
    )
    return page(session, statement, (Signup.number, Signup.id), query, ascending=True)


def count_waiting(session: Session, activity: Activity) -> int:
    query = select(func.count()).where(
        Signup.activity_id == activity.id, Signup.status == "waiting"
    )
    return session.scalar(query) or 0
