"""Lets a member accept or decline to lead an activity, and record who attended it."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from infra.contracts.leaders import Sheet, SheetEntry, SheetRequest
from infra.contracts.occasions import Mode, public_path_of
from infra.core.errors import Conflict, Forbidden, NotFound, invalid
from infra.database.attempts import count_own_action
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import ChoiceField, NoticeVersion, StrictInt, Text
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes, not_none
from services.campaign.activities.attendance import get_attendees, record_attendance
from services.campaign.activities.events import MAX_GUESTS
from services.campaign.activities.models import LEADER_ANSWERS, STATUSES, Activity, Signup
from services.campaign.activities.queries import lock_later_dates
from services.campaign.activities.schemas import MAX_MEMBERS, AttendanceRequest
from services.campaign.activities.signups.use_cases import count_signups
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.annual_plans.template_queries import latest_texts
from services.campaign.annual_plans.template_schemas import VersionRequest

SHEET_PERIOD = timedelta(days=7)
"""How long before an activity's start, and after its end, the leader sees participants' names."""


@dataclass(frozen=True, kw_only=True)
class LeaderAnswerRequest:
    """A member's answer when asked to lead an activity. `series` applies it to later repeats."""

    accepts: bool
    is_public: bool = False
    notice_version: NoticeVersion = None
    series: bool = False


@dataclass(frozen=True, kw_only=True)
class SheetReport:
    """An activity's attendance, as its leader reports it.

    `present` lists the people on the attendance sheet who came, and `guests` counts everyone else
    who came. To change a recorded attendance, send the activity's current `version`.
    """

    present: Annotated[list[UUID], Length(max=MAX_MEMBERS)]
    guests: Annotated[int, StrictInt(0, MAX_GUESTS - MAX_MEMBERS)]
    version: Annotated[int, StrictInt(0)] = 0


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
    plan: VersionRequest | None
    public_path: str | None
    signed_up: int
    has_sheet: bool
    version: int


def _select_led(member_id: UUID) -> Select[Activity]:
    recent_condition = Activity.ends_at > clock.now() - SHEET_PERIOD
    return select(Activity).where(Activity.leader_id == member_id, recent_condition)


def _get_led(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    """Return an activity that the member leads, locking its series. Call `lock_merges` first."""
    query = _select_led(member_id).filter_by(id=activity_id)
    if activity := session.scalar(query):
        lock_later_dates(session, activity)
        # An officer may have replaced the leader while this request waited for the lock.
        if activity.leader_id == member_id:
            return activity
    raise NotFound("You lead no such activity. Choose one from your list.")


def get_accepted(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    """Return an activity that the member has agreed to lead, without locking it."""
    activity = session.scalar(_select_led(member_id).filter_by(id=activity_id))
    if activity is None or not activity.has_leader:
        raise NotFound("You lead no such activity. Choose one from your list.")
    return activity


def _has_sheet(activity: Activity) -> bool:
    is_near = activity.starts_at - SHEET_PERIOD <= clock.now()
    return is_near and activity.has_leader and activity.status != "cancelled"


def list_led(session: Session, tree: Tree, member_id: UUID, query: Paging) -> Page[LedActivity]:
    key = (Activity.starts_at, Activity.id)
    activities = page(session, _select_led(member_id), key, query, ascending=True)
    items = [describe_led(session, tree, activity) for activity in activities.items]
    return Page(items, activities.next)


def describe_led(session: Session, tree: Tree, activity: Activity) -> LedActivity:
    template_id = activity.template_id if activity.is_hosted else None
    return from_attributes(
        LedActivity,
        activity,
        unit_name=tree.check_known(activity.unit).name,
        link=activity.link if activity.has_leader else None,
        signed_up=sum(count_signups(session, [activity.id])[activity.id]),
        plan=latest_texts(session, template_id) if template_id else None,
        has_sheet=_has_sheet(activity),
        public_path=public_path_of(tree, activity.unit, activity.id) if activity.open else None,
        leader_answer=not_none(activity.leader_answer),
    )


def answer_request(
    session: Session, member_id: UUID, activity_id: UUID, request: LeaderAnswerRequest
) -> Activity:
    """Store the answer. `series` includes the leader's later dates that had the same answer."""
    first = _get_led(session, member_id, activity_id)
    if first.is_hosted and first.leader_answer == "declined" and not request.accepts:
        return first  # A repeated answer must not cancel what an officer has restored.
    first.check_planned()
    if first.is_hosted and not request.accepts and first.ends_at > clock.now():
        cancel_activity(session, first, "no_leader")
    later = lock_later_dates(session, first) if request.series else []
    # A leader who accepts again without `is_public` withdraws the consent to be named.
    if request.accepts and (request.is_public or first.leader_answer != "accepted"):
        count_own_action(session, "accept_to_lead", member_id)
    state = (member_id, first.leader_answer)
    for activity in [first, *(one for one in later if (one.leader_id, one.leader_answer) == state)]:
        activity.leader_answer = "accepted" if request.accepts else "declined"
        activity.leader_is_public = request.accepts and request.is_public
        activity.leader_notice_version = (
            request.notice_version if activity.leader_is_public else None
        )
    return first


def cancel_hosted(session: Session, member_id: UUID, activity_id: UUID) -> Activity:
    activity = _get_led(session, member_id, activity_id)
    if not (activity.is_hosted and activity.has_leader):
        raise Forbidden("You are not the activity's host. Ask its organiser to cancel it.")
    cancel_activity(session, activity, "no_leader")
    return activity


def get_sheet(session: Session, request: SheetRequest) -> Sheet:
    """Return the ids of the leader and those signed up, or no entries if the sheet is closed."""
    activity = session.scalar(_select_led(request.leader_id).filter_by(id=request.activity_id))
    if activity is None or not _has_sheet(activity):
        return Sheet(unit=None, entries=[], guests=0)
    attendees = get_attendees(session, activity)
    came = {*attendees.member_ids, *attendees.prospect_ids}
    people = {request.leader_id: (True, False)}
    signups = select(Signup).filter_by(activity_id=activity.id).where(Signup.status != "cancelled")
    for signup in session.scalars(signups.order_by(Signup.number)):
        if person_id := signup.member_id or signup.prospect_id:
            people.setdefault(person_id, (bool(signup.member_id), signup.status == "waiting"))
    entries = [
        SheetEntry(id=person_id, is_member=is_member, is_waiting=waits, came=person_id in came)
        for person_id, (is_member, waits) in people.items()
    ]
    listed_guests = len(people.keys() & attendees.prospect_ids)
    return Sheet(
        unit=activity.unit, entries=entries, guests=max(0, activity.guests - listed_guests)
    )


def report_sheet(
    session: Session, member_id: UUID, activity_id: UUID, report: SheetReport
) -> Activity:
    """Record who on the sheet came or was absent. Attendees who are not on the sheet are kept."""
    activity = _get_led(session, member_id, activity_id)
    if not _has_sheet(activity) or activity.starts_at > clock.now():
        raise Conflict(
            "attendance_not_open",
            "You can tick who came once you have accepted, and the activity has begun.",
        )
    sheet = get_sheet(session, SheetRequest(activity_id=activity_id, leader_id=member_id))
    entries = sheet.entries
    present = set(report.present)
    is_same = (present, report.guests) == (
        {entry.id for entry in entries if entry.came},
        sheet.guests,
    )
    if activity.status == "held" and report.version != activity.version and not is_same:
        raise Conflict(
            "attendance_changed",
            "Somebody has recorded the attendance meanwhile. Read the sheet again.",
        )
    if not present <= {entry.id for entry in entries}:
        raise invalid("present", "Somebody is not on the sheet. Count them among the guests.")
    prospects = [entry.id for entry in entries if entry.id in present and not entry.is_member]
    request = AttendanceRequest(
        member_ids=[entry.id for entry in entries if entry.id in present and entry.is_member],
        prospect_ids=prospects,
        absent=[entry.id for entry in entries if entry.id not in present],
        guests=report.guests + len(prospects),
        held_on=activity.held_on,
    )
    record_attendance(session, activity, request)
    count_own_action(session, "report_attendance", member_id)
    return activity
