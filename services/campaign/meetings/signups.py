"""Sign-ups to activities, with a waiting list."""

from collections.abc import Collection
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Annotated, NamedTuple
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import Select, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from infra.database.idempotent_create import create_one
from infra.database.paging import Page, page
from infra.database.queries import matches
from infra.errors import Conflict, Invalid, NotFound, invalid
from infra.events import outbox
from infra.ids import new_id
from infra.validation.fields import Count, NewId, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.known_members import has_left, is_erased, resolve_known_members
from services.campaign.meetings.boards import is_hidden_from_member
from services.campaign.meetings.events import SeatAssigned, SignupRecorded
from services.campaign.meetings.models import Activity, Signup
from services.campaign.meetings.queries import get_activity

SIGNUP_STATUSES = ("signed_up", "waiting", "cancelled")
request_values = attrgetter("activity_id", "member_id", "prospect_id", "remote")


@dataclass(frozen=True, kw_only=True)
class WithdrawnSignupData:
    activity_id: UUID
    signup_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignedUpData(WithdrawnSignupData):
    prospect_id: UUID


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
    number: Annotated[int, Count(1)]
    member_id: UUID | None
    prospect_id: UUID | None
    remote: bool
    status: Annotated[str, Word(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class SignupsQuery(Paging):
    status: Annotated[str | None, Word(*SIGNUP_STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class SignupCancelRequest:
    pass


class SignupCounts(NamedTuple):
    members: int
    prospects: int


def sign_up(session: Session, activity: Activity, request: SignupRequest) -> tuple[Signup, bool]:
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
    is_full = signup.needs_place(activity.mode) and free_places(session, activity) == 0
    signup.status = "waiting" if is_full else "signed_up"
    stored, is_new = create_one(
        session,
        signup,
        check=lambda: _check_signup(session, activity, signup),
        is_replay=lambda stored: request_values(stored) == request_values(signup),
    )
    if is_new:
        outbox.append(session, _recorded(stored))
    return stored, is_new


def _recorded(signup: Signup) -> SignupRecorded:
    is_waiting = signup.status == "waiting"
    return from_attributes(SignupRecorded, signup, signup_id=signup.id, waiting=is_waiting)


def sign_up_prospect(
    session: Session, activity_id: UUID, prospect_id: UUID, signup_id: UUID
) -> None:
    """Sign up a prospect who registered for an activity on the public page.

    Invalid sign-ups are silently ignored. They are expected, because anyone can submit any ids on
    that page.
    """
    if is_erased(session, prospect_id) or session.get(Activity, activity_id) is None:
        return
    activity = get_activity(session, activity_id, lock=True)
    if (stored := session.get(Signup, signup_id)) and not stored.cancelled_by_guest:
        return
    # A new sign-up means that the prospect withdrew the earlier one. That withdrawal event may
    # still be on its way.
    replaced = (Signup.prospect_id == prospect_id) & Signup.public & (Signup.id < signup_id)
    for earlier in session.scalars(_active_signups(activity).where(replaced)).all():
        earlier.status = "cancelled"
    signup = Signup(
        id=signup_id,
        activity_id=activity.id,
        number=_next_number(session, activity),
        prospect_id=prospect_id,
        remote=activity.mode == "remote",
        status="signed_up",
        public=True,
        cancelled_by_guest=False,
    )
    try:
        _check_signup(session, activity, signup)
    except (Conflict, Invalid):
        return
    session.merge(signup)
    outbox.append(session, _recorded(signup))


def withdraw_public_signup(session: Session, activity_id: UUID, signup_id: UUID) -> None:
    """Cancel a sign-up made on the public page.

    This also works if the withdrawal event arrives before the sign-up event.
    """
    if session.get(Activity, activity_id) is None:
        return
    activity = get_activity(session, activity_id, lock=True)
    signup = session.get(Signup, signup_id)
    if signup is None:
        number = _next_number(session, activity)
        values = {"number": number, "remote": False, "public": True, "status": "cancelled"}
        session.add(Signup(id=signup_id, activity_id=activity_id, **values))
    elif activity.status != "held":
        signup.status = "cancelled"
        signup.cancelled_by_guest = False


def _next_number(session: Session, activity: Activity) -> int:
    last_number = select(func.max(Signup.number)).where(Signup.activity_id == activity.id)
    return (session.scalar(last_number) or 0) + 1


def _check_signup(session: Session, activity: Activity, signup: Signup) -> None:
    activity.check_planned()
    if activity.ends_at <= clock.now():
        raise Conflict("The activity is over. Choose a later one.")
    if signup.prospect_id is not None and not activity.open:
        raise invalid("prospect_id", "The activity is for members only.")
    if signup.member_id is not None and has_left(session, signup.member_id):
        raise invalid("member_id", "The member has left. Only members can sign up.")
    if signup.member_id is not None and is_hidden_from_member(session, activity, signup.member_id):
        raise invalid("member_id", "The meeting is for the board. Choose one of its members.")
    is_same_person = Signup.member_id == signup.member_id
    if signup.member_id is None:
        is_same_person = Signup.prospect_id == signup.prospect_id
    if session.scalars(_active_signups(activity).where(is_same_person)).first() is not None:
        raise Conflict("The person has signed up before.")


def _active_signups(activity: Activity) -> Select[Signup]:
    return select(Signup).where(Signup.activity_id == activity.id, Signup.status != "cancelled")


def free_places(session: Session, activity: Activity) -> int | None:
    """Return the number of free seats, or None if the activity has no limit."""
    if activity.limit is None:
        return None
    signed_up = select(func.count()).where(
        Signup.activity_id == activity.id, Signup.status == "signed_up", ~Signup.public
    )
    if activity.mode == "hybrid":
        signed_up = signed_up.where(~Signup.remote)
    return max(0, activity.limit - (session.scalar(signed_up) or 0))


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
        signup.status = "cancelled"
        fill_free_places(session, activity)
    return signup


def fill_free_places(
    session: Session, activity: Activity, restored: Collection[Signup] = ()
) -> None:
    """Fill free seats from the waiting list, in sign-up order.

    The `restored` sign-ups are published as recorded, whether they get a seat or not. The caller
    must have locked the activity.
    """
    session.flush()
    waiting = _active_signups(activity).where(Signup.status == "waiting").order_by(Signup.number)
    seated = session.scalars(waiting.limit(free_places(session, activity))).all()
    for signup in seated:
        signup.status = "signed_up"
    assigned = [
        from_attributes(SeatAssigned, each, signup_id=each.id)
        for each in seated
        if each not in restored
    ]
    outbox.append(session, *assigned, *map(_recorded, restored))


def update_signups(session: Session, activity: Activity) -> None:
    """Update the sign-ups after the activity's mode or limit has changed.

    The caller must have locked the activity.
    """
    if activity.mode != "hybrid":
        is_remote = activity.mode == "remote"
        of_activity = update(Signup).where(Signup.activity_id == activity.id)
        session.execute(of_activity.where(Signup.remote != is_remote).values(remote=is_remote))
    fill_free_places(session, activity)


def count_signups(session: Session, activity_ids: Collection[UUID]) -> dict[UUID, SignupCounts]:
    """Return the number of sign-ups for each activity, excluding the waiting list."""
    counts = dict.fromkeys(activity_ids, SignupCounts(0, 0))
    query = select(Signup.activity_id, func.count(Signup.member_id), func.count(Signup.prospect_id))
    signed_up = Signup.activity_id.in_(activity_ids) & (Signup.status == "signed_up")
    for activity_id, *numbers in session.execute(
        query.where(signed_up).group_by(Signup.activity_id)
    ):
        counts[activity_id] = SignupCounts(*numbers)
    return counts


def list_signups(session: Session, activity: Activity, query: SignupsQuery) -> Page[Signup]:
    statement = select(Signup).where(
        Signup.activity_id == activity.id, *matches(Signup, query, "status")
    )
    return page(session, statement, (Signup.number, Signup.id), query, ascending=True)


def count_waiting(session: Session, activity: Activity) -> int:
    query = select(func.count()).where(
        Signup.activity_id == activity.id, Signup.status == "waiting"
    )
    return session.scalar(query) or 0
