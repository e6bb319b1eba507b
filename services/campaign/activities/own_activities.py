"""Lets a signed-in member list upcoming local activities, sign up and cancel sign-ups."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import Mode, public_path_of
from infra.core.errors import Conflict, NotFound
from infra.database.attempts import count_own_action
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, StrictInt, Text, UnitCode
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.boards import boards_of_member, visible_to_boards_condition
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity, lock_later_dates
from services.campaign.activities.schemas import Organiser
from services.campaign.activities.signups import use_cases as signups
from services.campaign.activities.signups.use_cases import (
    SIGNUP_STATUSES,
    SignupRequest,
    count_free_seats,
)
from services.campaign.known_members import CurrentMember

NO_ACTIVITY = "There is no such activity for you. Choose one from your list."


@dataclass(frozen=True, kw_only=True)
class OwnSignupRequest:
    """A member's request to sign up. `series` also signs up for the later dates of a series."""

    activity_id: UUID
    remote: bool | None = None
    series: bool = False


@dataclass(frozen=True, kw_only=True)
class OwnCancelRequest:
    """A cancellation of a sign-up. With `series`, it also covers the later dates of the series."""

    series: bool = False


@dataclass(frozen=True, kw_only=True)
class OwnSignup:
    id: UUID
    remote: bool
    status: Annotated[str, ChoiceField(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class OwnActivity:
    """An upcoming activity, as a member sees it.

    `organiser` is null if the member's own unit organises the activity. The online meeting's `link`
    is given only to the leader and to members with a seat. `free_seats` is null if seats are
    unlimited. `waiting_position` is the member's place on the waiting list, starting at 1.
    `public_path` is the URL path of the activity's public page, if it has one.
    """

    id: UUID
    unit: UnitCode
    kind: str
    series_id: UUID | None
    title: str
    description: Annotated[str | None, Text(max_length=5000)]
    mode: Mode
    place: str | None
    link: Annotated[str | None, Text(max_length=500)]
    starts_at: datetime
    ends_at: datetime
    all_day: bool
    is_cancelled: bool
    organiser: Organiser | None
    has_leader: bool
    is_leader: bool
    partners: list[str]
    other_partners: list[str]
    free_seats: Annotated[int | None, StrictInt(0)]
    signup: OwnSignup | None
    waiting_position: Annotated[int | None, StrictInt(1)]
    public_path: str | None


def sign_up(
    session: Session, tree: Tree, member: CurrentMember, request: OwnSignupRequest
) -> Signup:
    """Sign a member up for a public activity, or for an activity of their own units. Idempotent."""
    units = tree.path(member.require_unit())
    if session.get(Activity, request.activity_id) is None:
        raise NotFound(NO_ACTIVITY)
    first, *later = _lock_dates(session, request.activity_id, series=request.series)
    is_invited = member.confirmed_at is not None and first.unit in units
    if first.board_only:
        is_invited = first.unit in boards_of_member(session, member.id)
    if not first.open and not is_invited:
        raise NotFound(NO_ACTIVITY)
    count_own_action(session, "sign_up", member.id)
    with grouped_announcements(session):
        signup = _sign_up_once(session, first, member.id, request.remote)
        for activity in later:
            if activity.open or is_invited:
                remote = signup.remote if first.mode == activity.mode == "hybrid" else None
                _sign_up_once(session, activity, member.id, remote)
    return signup


def _lock_dates(session: Session, activity_id: UUID, *, series: bool) -> list[Activity]:
    """Lock and return the activity. If `series` is true, also include its upcoming later dates."""
    later = lock_later_dates(session, get_activity(session, activity_id)) if series else []
    first = get_activity(session, activity_id, lock=True)
    return [first, *(activity for activity in later if activity.ends_at > clock.now())]


def _sign_up_once(
    session: Session, activity: Activity, member_id: UUID, remote: bool | None
) -> Signup:
    if signup := _find_signup(session, activity, member_id):
        return signup
    return signups.sign_up(
        session, activity, SignupRequest(member_id=member_id, remote=remote)
    ).value


def _find_signup(session: Session, activity: Activity, member_id: UUID) -> Signup | None:
    query = select(Signup).where(Signup.activity_id == activity.id, own_signup_condition(member_id))
    return session.scalars(query).first()


def cancel_signup(
    session: Session, member: CurrentMember, signup_id: UUID, *, series: bool = False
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
        cancelled = signups.cancel_signup(session, first, signup_id)
        for activity in later:
            if signup := _find_signup(session, activity, member.id):
                signups.cancel_signup(session, activity, signup.id)
    return cancelled


def own_signup_condition(member_id: UUID) -> ColumnElement[bool]:
    return (Signup.member_id == member_id) & (Signup.status != "cancelled")


def list_activities(
    session: Session, tree: Tree, member: CurrentMember, query: Paging
) -> Page[OwnActivity]:
    """Return the upcoming activities that a member can attend or has signed up for.

    A member can attend the activities of their unit and the units above it, public activities
    anywhere in their branch, and the meetings of any board on which they sit. A member whose
    membership is not yet confirmed is offered only public activities.
    """
    if member.unit is None:
        return Page([], None)
    open_in_branch_condition = Activity.open & Activity.unit.in_(tree.branch_units(member.unit))
    offered_condition = (Activity.unit.in_(tree.path(member.unit)) | open_in_branch_condition) & (
        Activity.status == "planned"
    )
    if member.confirmed_at is None:
        offered_condition &= Activity.open
    boards = boards_of_member(session, member.id)
    offered_condition |= Activity.board_only & (Activity.status == "planned")
    signed_up_condition = Activity.id.in_(
        select(Signup.activity_id).where(own_signup_condition(member.id))
    )
    statement = select(Activity).where(
        offered_condition | signed_up_condition,
        visible_to_boards_condition(boards),
        Activity.status != "held",
        Activity.ends_at > clock.now(),
    )
    activities = page(session, statement, (Activity.starts_at, Activity.id), query, ascending=True)
    own_signups = select(Signup).where(
        own_signup_condition(member.id),
        Signup.activity_id.in_([activity.id for activity in activities.items]),
    )
    signups = {signup.activity_id: signup for signup in session.scalars(own_signups)}
    items = [
        _describe(session, tree, member, activity, signups.get(activity.id))
        for activity in activities.items
    ]
    return Page(items, activities.next)


def _describe(
    session: Session, tree: Tree, member: CurrentMember, activity: Activity, signup: Signup | None
) -> OwnActivity:
    organiser = tree.get(activity.unit) if activity.unit != member.unit else None
    has_seat = signup is not None and signup.status == "signed_up"
    is_leader = activity.has_leader and activity.leader_id == member.id
    is_public = activity.open and activity.status == "planned"
    return from_attributes(
        OwnActivity,
        activity,
        has_leader=activity.has_leader or activity.is_hosted,
        is_leader=is_leader,
        link=activity.link if has_seat or is_leader else None,
        is_cancelled=activity.status == "cancelled",
        organiser=from_attributes(Organiser, organiser) if organiser else None,
        free_seats=count_free_seats(session, activity),
        signup=from_attributes(OwnSignup, signup) if signup else None,
        waiting_position=_position(session, signup) if signup and not has_seat else None,
        public_path=public_path_of(tree, activity.unit, activity.id) if is_public else None,
    )


def _position(session: Session, signup: Signup) -> int:
    ahead = select(func.count()).where(
        Signup.activity_id == signup.activity_id,
        Signup.status == "waiting",
        Signup.number < signup.number,
    )
    return (session.scalar(ahead) or 0) + 1
