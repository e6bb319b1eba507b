"""Lets a member list the activities that they are asked to lead, and accept or decline each.

An activity's `leader_id` is set as soon as a member is asked, and `leader_answer` says whether they
have accepted. If the activity `is_hosted`, the leader offered to arrange it, and can cancel it.
The leader records the attendance on a *sheet* of the participants' names (see `sheets.py`).
"""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra.contracts.occasions import Mode, public_path_of
from infra.core.errors import Forbidden, NotFound
from infra.database.attempts import count_own_action
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, NoticeVersion, Text
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes, not_none
from services.campaign.activities.models import LEADER_ANSWERS, STATUSES, Activity
from services.campaign.activities.queries import lock_later_dates, lock_series
from services.campaign.activities.signups.use_cases import count_signups
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.annual_plans.templates.queries import latest_texts
from services.campaign.annual_plans.templates.schemas import VersionRequest

SHEET_PERIOD = timedelta(days=7)
"""How long before an activity's start, and after its end, the leader sees participants' names."""


@dataclass(frozen=True, kw_only=True)
class LeaderAnswerRequest:
    """A member's answer when asked to lead an activity. `series` applies it to later repeats."""

    accepts: bool | None = None
    """Leave it out to change only `is_public`."""
    is_public: bool = False
    notice_version: NoticeVersion = None
    series: bool = False


@dataclass(frozen=True, kw_only=True)
class LedActivity:
    """An activity as its leader sees it. The meeting `link` is included once the leader accepts.

    `has_sheet` is true while the leader may see the participants' names. Only a host gets `plan`.
    """

    id: UUID
    unit: str
    unit_name: str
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
    open: bool
    status: Annotated[str, ChoiceField(*STATUSES)]
    leader_answer: Annotated[str, ChoiceField(*LEADER_ANSWERS)]
    leader_is_public: bool
    is_hosted: bool
    # The title, instructions and links of the template from which the host arranges the activity.
    plan: VersionRequest | None
    public_path: str | None
    signed_up: int
    # How many of `signed_up` are not members.
    signed_up_prospects: int
    has_sheet: bool
    version: int


def select_led(member_id: UUID) -> Select[Activity]:
    recent_condition = Activity.ends_at > clock.now() - SHEET_PERIOD
    real_condition = Activity.cancel_reason.is_distinct_from("mistake")
    return select(Activity).where(Activity.leader_id == member_id, recent_condition, real_condition)


def lock_led(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    """Return an activity that the member leads, locking its series. Call `lock_merges` first."""
    query = select_led(member_id).filter_by(id=activity_id)
    activity = session.scalar(query)
    if activity is not None:
        lock_series(session, activity)  # This also reloads `activity`.
        # An officer may have replaced the leader while this request waited for the lock.
        if activity.leader_id == member_id:
            return activity
    raise NotFound("You lead no such activity. Choose one from your list.")


def get_accepted(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    """Return an activity that the member has agreed to lead, without locking it."""
    activity = session.scalar(select_led(member_id).filter_by(id=activity_id))
    if activity is None or activity.leader_answer != "accepted":
        raise NotFound("You lead no such activity. Choose one from your list.")
    return activity


def may_see_sheet(activity: Activity) -> bool:
    """Return whether the leader may see the sheet. `select_led` applies the end of the period."""
    is_near = activity.starts_at - SHEET_PERIOD <= clock.now()
    return is_near and activity.leader_answer == "accepted" and activity.status != "cancelled"


def list_led(session: Session, tree: Tree, member_id: UUID, query: Paging) -> Page[LedActivity]:
    key = (Activity.starts_at, Activity.id)
    activities = page(session, select_led(member_id), key, query, ascending=True)
    items = [describe_led(session, tree, activity) for activity in activities.items]
    return Page(items, activities.next)


def describe_led(session: Session, tree: Tree, activity: Activity) -> LedActivity:
    template_id = activity.template_id if activity.is_hosted else None
    signups = count_signups(session, [activity.id])[activity.id]
    return from_attributes(
        LedActivity,
        activity,
        unit_name=tree.check_known(activity.unit).name,
        link=activity.link if activity.leader_answer == "accepted" else None,
        signed_up=signups.members + signups.prospects,
        signed_up_prospects=signups.prospects,
        plan=latest_texts(session, template_id) if template_id else None,
        has_sheet=may_see_sheet(activity),
        public_path=public_path_of(tree, activity.unit, activity.id) if activity.open else None,
        leader_answer=not_none(activity.leader_answer),
    )


def answer_request(
    session: Session, member_id: UUID, activity_id: UUID, request: LeaderAnswerRequest
) -> Activity:
    """Store whether the member will lead the activity. A host who declines also cancels it."""
    activity = lock_led(session, member_id, activity_id)
    if request.accepts is None:
        if activity.leader_answer != "accepted":
            raise NotFound("You lead no such activity. Choose one from your list.")
        request = replace(request, accepts=True)
    host_declines = activity.is_hosted and not request.accepts
    if host_declines and activity.leader_answer == "declined":
        # The first answer cancelled the activity, but an officer may have restored it since. A
        # repeat of that answer must not cancel it again.
        return activity
    activity.check_planned()
    if host_declines and activity.ends_at > clock.now():
        cancel_activity(session, activity, "no_leader")
    repeats = _repeats_with_same_answer(session, activity) if request.series else []
    if _counts_towards_daily_limit(activity, request):
        count_own_action(session, "accept_to_lead", member_id)  # Raises if over the daily limit.
    for answered_activity in (activity, *repeats):
        _store_answer(answered_activity, request)
    return activity


def _repeats_with_same_answer(session: Session, activity: Activity) -> list[Activity]:
    """Return the later activities in the series that have the same leader and answer."""
    return [
        later
        for later in lock_later_dates(session, activity)
        if later.leader_id == activity.leader_id and later.leader_answer == activity.leader_answer
    ]


def _counts_towards_daily_limit(activity: Activity, request: LeaderAnswerRequest) -> bool:
    """Return False for the answers that must never be refused as too many.

    These are declining, repeating an answer, and withdrawing the consent to be named in public.
    """
    if activity.leader_answer == "accepted":
        return bool(request.accepts) and request.is_public and not activity.leader_is_public
    return bool(request.accepts)


def _store_answer(activity: Activity, request: LeaderAnswerRequest) -> None:
    is_public = bool(request.accepts) and request.is_public
    activity.leader_answer = "accepted" if request.accepts else "declined"
    activity.leader_is_public = is_public
    # The consent to be named is stored with the version of the privacy notice that was shown.
    activity.leader_notice_version = request.notice_version if is_public else None


def cancel_hosted(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    activity = lock_led(session, member_id, activity_id)
    if not (activity.is_hosted and activity.leader_answer == "accepted"):
        raise Forbidden("You are not the activity's host. Ask its organiser to cancel it.")
    cancel_activity(session, activity, "no_leader")
    return activity
