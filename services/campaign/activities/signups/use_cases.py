"""Sign-ups to activities, with a waiting list.

A sign-up is `signed_up` (it has a seat), `waiting` or `cancelled`. When a seat becomes free,
`fill_free_seats` gives it to the first person who waits. To announce a change is to publish the
event from which the mail service tells the person. Sign-ups from the public page are made in
`public_signups.py`, and do not count towards the activity's capacity.
"""

from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Annotated, Any, NamedTuple
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import Select, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid, recheck_after_pending_events
from infra.core.ids import new_id
from infra.database import Created
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import equality_filters
from infra.localisation import clock
from infra.validation.fields import ChoiceField, NewId, StrictInt
from infra.validation.query_strings import Paging
from services.campaign.activities.announcements import announce
from services.campaign.activities.boards import is_hidden_from_member
from services.campaign.activities.events import SeatAssigned, SeatReleased, SignupRecorded
from services.campaign.activities.models import Activity, Signup
from services.campaign.known_members import has_left, resolve_known_members

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")


@dataclass(frozen=True, kw_only=True)
class SignupRequest:
    id: NewId = field(default_factory=new_id)
    member_id: UUID | None = None
    prospect_id: UUID | None = None
    remote: bool | None = None

    def __post_init__(self) -> None:
        if (self.member_id is None) == (self.prospect_id is None):
            raise ValidationError("Name a member or a prospect.", "member_id")


@dataclass(frozen=True, kw_only=True)
class SignupResponse:
    id: UUID
    activity_id: UUID
    number: Annotated[int, StrictInt(1)]
    member_id: UUID | None
    prospect_id: UUID | None
    remote: bool
    status: Annotated[str, ChoiceField(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class SignupsQuery(Paging):
    status: Annotated[str | None, ChoiceField(*SIGNUP_STATUSES)] = None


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
        prospect_id=request.prospect_id,
        remote=activity.mode == "remote" or bool(request.remote),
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


def announce_signup(session: Session, activity: Activity, signup: Signup) -> None:
    activity.seat_changes += 1
    event = SignupRecorded(**_event_ids(activity, signup), waiting=signup.status == "waiting")
    announce(session, activity, event)


def _announce_seat(session: Session, activity: Activity, signup: Signup) -> None:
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


def release_seat(session: Session, activity: Activity, signup: Signup) -> None:
    """Cancel a sign-up, and publish SeatReleased if it had a seat."""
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


def store_participants(session: Session, activity: Activity) -> None:
    """Record who is signed up when an activity is cancelled, so that they can be told by mail."""
    for signup in session.scalars(select(Signup).where(Signup.activity_id == activity.id)).all():
        is_told = holder_may_see(session, activity, signup)
        signup.status_at_cancellation = signup.status if is_told else None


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
    if signup.status != "cancelled":
        activity.check_planned()
        release_seat(session, activity, signup)
        fill_free_seats(session, activity)
    return signup


def fill_free_seats(
    session: Session, activity: Activity, restored: Collection[Signup] = ()
) -> None:
    """Fill free seats from the waiting list, in sign-up order, unless it is too late to come.

    `restored` are sign-ups whose cancellation was just undone. Each is announced as a new sign-up
    (SignupRecorded), and not as a seat from the waiting list. The caller must lock the activity.
    """
    session.flush()
    waiting = (
        select_active_signups(activity).where(Signup.status == "waiting").order_by(Signup.number)
    )
    if _is_too_late_to_come(activity):
        waiting = waiting.limit(0)
    elif activity.capacity is not None:
        waiting = waiting.limit(count_free_seats(session, activity))
    for signup in session.scalars(waiting).all():
        signup.status = "signed_up"
        if signup not in restored:
            _announce_seat(session, activity, signup)
    for signup in restored:
        announce_signup(session, activity, signup)


def _is_too_late_to_come(activity: Activity) -> bool:
    """Return whether the activity has started, and its last day has begun (in UTC).

    For a meeting from 18:00 to 20:00, that is at 18:00. For a conference from Friday to Sunday,
    seats are still handed out on Saturday.
    """
    last_day_begins_at = clock.start_of(clock.day_of(activity.ends_at))
    return clock.now() >= max(activity.starts_at, last_day_begins_at)


def update_signups(session: Session, activity: Activity) -> None:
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
