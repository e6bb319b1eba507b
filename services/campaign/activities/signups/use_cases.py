"""Sign-ups to activities, with a waiting list."""

from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Annotated, Any, NamedTuple
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import Select, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound, invalid, recheck_after_pending_events
from infra.core.ids import new_id
from infra.database import Created
from infra.database.idempotent_create import create_one, matches_request
from infra.database.paging import Page, page
from infra.database.queries import equality_filters
from infra.localisation import clock
from infra.validation.fields import ChoiceField, NewId, StrictInt
from infra.validation.query_strings import Paging
from services.campaign.activities.announcements import announce, grouped_announcements
from services.campaign.activities.boards import is_hidden_from_member
from services.campaign.activities.events import SeatAssigned, SeatReleased, SignupRecorded
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity, lock_later_dates
from services.campaign.known_members import has_left, is_erased, resolve_known_members

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")
public_id = func.coalesce(Signup.first_signup_id, Signup.id)
"""SQL for the id of a public sign-up. A sign-up for a series has this id on every date."""


@dataclass(frozen=True, kw_only=True)
class WithdrawnSignupData:
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignedUpData(WithdrawnSignupData):
    prospect_id: UUID
    series: bool = False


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
        number=_next_number(session, activity),
        member_id=member_id,
        prospect_id=request.prospect_id,
        remote=activity.mode == "remote" or bool(request.remote),
    )
    is_full = signup.needs_seat(activity.mode) and count_free_seats(session, activity) == 0
    signup.status = "waiting" if is_full else "signed_up"
    created = create_one(
        session,
        signup,
        check=lambda: _check_signup(session, activity, signup),
        is_replay=lambda stored: matches_request(
            stored, request, activity_id=activity.id, member_id=member_id, remote=signup.remote
        ),
    )
    if created.is_new:
        announce_signup(session, activity, created.value)
    return created


def announce_signup(session: Session, activity: Activity, signup: Signup) -> None:
    event = SignupRecorded(**_count_change(activity, signup), waiting=signup.status == "waiting")
    announce(session, activity, event)


def announce_release(
    session: Session, activity: Activity, signup: Signup, member_id: UUID | None = None
) -> None:
    """Publish SeatReleased for `member_id` or the sign-up's holder, if the activity is upcoming."""
    if activity.status == "planned" and activity.ends_at > clock.now():
        ids = _count_change(activity, signup) | {"member_id": member_id or signup.member_id}
        announce(session, activity, SeatReleased(**ids, seat_changes=activity.seat_changes))


def _count_change(activity: Activity, signup: Signup) -> dict[str, Any]:
    """Count one more sign-up event for the activity, and return the ids to put in that event."""
    activity.seat_changes += 1
    person = {"member_id": signup.member_id, "prospect_id": signup.prospect_id}
    return {"activity_id": activity.id, "signup_id": signup.id, **person}


def release_seat(session: Session, activity: Activity, signup: Signup) -> None:
    """Cancel a sign-up, and publish SeatReleased if it had a seat."""
    if signup.status == "signed_up" and is_participant(session, activity, signup):
        announce_release(session, activity, signup)
    signup.status = "cancelled"


def is_participant(session: Session, activity: Activity, signup: Signup) -> bool:
    """Return whether the sign-up belongs to somebody who is allowed to see the activity.

    It may not, because a member who leaves a unit's board keeps their sign-ups for board meetings.
    """
    person_id = signup.member_id or signup.prospect_id
    return person_id is not None and not is_hidden_from_member(session, activity, person_id)


def store_participants(session: Session, activity: Activity) -> None:
    """Record who is signed up when an activity is cancelled, so that they can be told by mail."""
    for signup in session.scalars(select(Signup).where(Signup.activity_id == activity.id)).all():
        is_told = is_participant(session, activity, signup)
        signup.status_at_cancellation = signup.status if is_told else None


def sign_up_prospect(
    session: Session, activity_id: UUID, prospect_id: UUID, signup_id: UUID, *, series: bool = False
) -> None:
    """Sign up a prospect from the public page. With `series`, also for the activity's later dates.

    Invalid sign-ups are silently ignored, because anyone can submit any ids on that page. A
    repeated `signup_id` does nothing, unless the guest has cancelled a date through their link.
    """
    if is_erased(session, prospect_id) or (first := session.get(Activity, activity_id)) is None:
        return
    later = lock_later_dates(session, first) if series else []
    first = get_activity(session, activity_id, lock=True)
    same_signup_condition = Signup.activity_id.in_(
        [activity.id for activity in (first, *later)]
    ) & (public_id == signup_id)
    stored = {
        stored_signup.activity_id: stored_signup
        for stored_signup in session.scalars(select(Signup).where(same_signup_condition))
    }
    if session.get(Signup, signup_id) and not any(s.cancelled_by_guest for s in stored.values()):
        return
    with grouped_announcements(session):
        for activity in (first, *later):
            row_id = signup_id if activity is first else new_id()
            if earlier := stored.get(activity.id):
                row_id = earlier.id
            if earlier is None or earlier.cancelled_by_guest:
                signup = Signup(id=row_id, prospect_id=prospect_id, first_signup_id=signup_id)
                _add_public(session, activity, signup)


def _add_public(session: Session, activity: Activity, signup: Signup) -> None:
    # A new sign-up replaces an earlier one, whose withdrawal event may still be on its way.
    earlier_condition = Signup.public & (public_id < (signup.first_signup_id or signup.id))
    theirs = _active_signups(activity).where(Signup.prospect_id == signup.prospect_id)
    replaced = session.scalars(theirs.where(earlier_condition)).all()
    for earlier in replaced:
        earlier.status = "cancelled"
    signup.number = _next_number(session, activity)
    signup.activity_id = activity.id
    signup.remote = activity.mode == "remote"
    signup.status = "signed_up"
    signup.public = True
    try:
        _check_signup(session, activity, signup)
    except (Conflict, Invalid):
        for earlier in replaced:
            announce_release(session, activity, earlier)
        return
    signup.cancelled_by_guest = False
    session.merge(signup)
    announce_signup(session, activity, signup)


def withdraw_public_signup(session: Session, activity_id: UUID, signup_id: UUID) -> None:
    """Cancel a sign-up made on the public page, for every activity in the series that it covers.

    Held activities are skipped. If the sign-up has not arrived yet, a cancelled row blocks its id.
    """
    if (first := session.get(Activity, activity_id)) is None:
        return
    lock_later_dates(session, first)
    if session.get(Signup, signup_id) is None:
        number = _next_number(session, first)
        values = {"number": number, "remote": False, "public": True, "status": "cancelled"}
        session.add(Signup(id=signup_id, activity_id=activity_id, **values))
    series_condition = Activity.id == first.id
    if first.series_id:
        series_condition = Activity.series_id == first.series_id
    query = select(Activity, Signup).join(Signup).where(series_condition, public_id == signup_id)
    with grouped_announcements(session):
        for activity, signup in session.execute(query.where(Activity.status != "held")).all():
            release_seat(session, activity, signup)
            signup.cancelled_by_guest = False


def _next_number(session: Session, activity: Activity) -> int:
    last_number = select(func.max(Signup.number)).where(Signup.activity_id == activity.id)
    return (session.scalar(last_number) or 0) + 1


def _check_signup(session: Session, activity: Activity, signup: Signup) -> None:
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
    if session.scalars(_active_signups(activity).where(same_person_condition)).first() is not None:
        raise Conflict("already_signed_up", "The person has signed up before.")


def _active_signups(activity: Activity) -> Select[Signup]:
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

    `restored` are sign-ups whose cancellation was just undone, and each gets a SignupRecorded
    event. The caller must have locked the activity.
    """
    session.flush()
    waiting = _active_signups(activity).where(Signup.status == "waiting").order_by(Signup.number)
    closes_at = max(activity.starts_at, clock.start_of(clock.day_of(activity.ends_at)))
    free = count_free_seats(session, activity) if closes_at > clock.now() else 0
    for signup in session.scalars(waiting.limit(free)).all():
        signup.status = "signed_up"
        if signup not in restored:
            announce(session, activity, SeatAssigned(**_count_change(activity, signup)))
    for signup in restored:
        announce_signup(session, activity, signup)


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
    for activity_id, *numbers in session.execute(
        query.where(signed_up_condition).group_by(Signup.activity_id)
    ):
        counts[activity_id] = SignupCounts(*numbers)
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
