"""Lets a signed-in member sign up for an activity or its whole series, and cancel again.

Each date of a series is a separate activity, with a sign-up of its own.
"""

from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Annotated
from uuid import UUID, uuid5

from marshmallow.validate import Length
from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.core.ids import new_id
from infra.database.attempts import count_own_action
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import NewId
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.boards import boards_of_member
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity, lock_later_dates
from services.campaign.activities.series_dates import MAX_DATES
from services.campaign.activities.signups import use_cases as signups
from services.campaign.activities.signups.schemas import SignupRequest
from services.campaign.known_members import CurrentMember

NO_ACTIVITY = "There is no such activity for you. Choose one from your list."


@dataclass(frozen=True, kw_only=True)
class OwnSignupRequest:
    """A member's request to sign up. `series` also signs up for the later dates of a series."""

    id: NewId = field(default_factory=new_id)
    """Names the request, so that a repetition is told which sign-ups it added."""
    activity_id: UUID
    remote: bool | None = None
    series: bool = False

    def signup_id_for(self, activity_id: UUID, member_id: UUID) -> UUID:
        return uuid5(self.id, f"{activity_id} {member_id}")


@dataclass(frozen=True, kw_only=True)
class OwnCancelRequest:
    """A cancellation of a sign-up. With `series`, it also covers the later dates of the series."""

    series: bool = False
    only_ids: Annotated[list[UUID] | None, Length(max=MAX_DATES)] = None
    """Leaves the other sign-ups as they are."""


def sign_up(
    session: Session, tree: Tree, member: CurrentMember, request: OwnSignupRequest
) -> Signup:
    """Sign a member up for an open activity, or for a closed one that is meant for them.

    If the member is already signed up, that sign-up is returned.
    """
    own_units = tree.path(member.require_unit())
    if session.get(Activity, request.activity_id) is None:
        raise NotFound(NO_ACTIVITY)
    first, *later = _lock_dates(session, request.activity_id, series=request.series)
    # Checking the first date is enough, because the later dates have the same series and unit.
    may_attend_closed = _may_attend_closed(session, member, own_units, first)
    if not first.open and not may_attend_closed:
        raise NotFound(NO_ACTIVITY)
    dates = [first, *(activity for activity in later if activity.open or may_attend_closed)]
    if not all(_find_signup(session, activity, member.id) for activity in dates):
        count_own_action(session, "sign_up", member.id)  # Raises if over the daily limit.
    with grouped_announcements(session):  # One mail for the series, and not for each date.
        signup = _sign_up_once(session, first, member.id, request, request.remote)
        for activity in dates[1:]:
            # Only a hybrid activity lets the member choose whether to take part remotely.
            are_both_hybrid = first.mode == "hybrid" and activity.mode == "hybrid"
            remote = signup.remote if are_both_hybrid else None
            _sign_up_once(session, activity, member.id, request, remote)
    return signup


def _may_attend_closed(
    session: Session, member: CurrentMember, own_units: Collection[str], activity: Activity
) -> bool:
    """A board meeting is for the board, and other closed activities are for confirmed members.

    `own_units` are the member's unit and the units above it.
    """
    if activity.board_only:
        return activity.unit in boards_of_member(session, member.id)
    return member.confirmed_at is not None and activity.unit in own_units


def _lock_dates(session: Session, activity_id: UUID, *, series: bool) -> list[Activity]:
    """Lock and return the activity. If `series` is true, also include its upcoming later dates."""
    later = lock_later_dates(session, get_activity(session, activity_id)) if series else []
    first = get_activity(session, activity_id, lock=True)
    return [first, *(activity for activity in later if activity.ends_at > clock.now())]


def _sign_up_once(
    session: Session,
    activity: Activity,
    member_id: UUID,
    own: OwnSignupRequest,
    remote: bool | None,
) -> Signup:
    existing = _find_signup(session, activity, member_id)
    if existing is not None:
        return existing
    request = SignupRequest(
        id=own.signup_id_for(activity.id, member_id), member_id=member_id, remote=remote
    )
    return signups.sign_up(session, activity, request).value


def _find_signup(session: Session, activity: Activity, member_id: UUID) -> Signup | None:
    query = select(Signup).where(Signup.activity_id == activity.id, own_signup_condition(member_id))
    return session.scalars(query).first()


def cancel_signup(
    session: Session,
    member: CurrentMember,
    signup_id: UUID,
    *,
    series: bool = False,
    only_ids: Collection[UUID] | None = None,
) -> Signup:
    own = select(Signup.activity_id).filter_by(id=signup_id, member_id=member.id)
    activity_id = session.scalar(own)
    if activity_id is None:
        raise NotFound("You have no such sign-up. Choose one from your list.")
    first, *later = _lock_dates(session, activity_id, series=series)
    if first.ends_at <= clock.now():
        raise Conflict(
            "activity_over", "The activity is over. Ask its organiser to correct the participants."
        )
    with grouped_announcements(session):
        cancelled = signups.cancel_own_signup(session, first, signup_id)
        for activity in later:
            signup = _find_signup(session, activity, member.id)
            if signup is not None and (only_ids is None or signup.id in only_ids):
                signups.cancel_own_signup(session, activity, signup.id)
    return cancelled


def own_signup_condition(member_id: UUID) -> ColumnElement[bool]:
    return (Signup.member_id == member_id) & (Signup.status != "cancelled")
