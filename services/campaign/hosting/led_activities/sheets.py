"""Lets an activity's leader record who attended it.

The leader ticks names on a *sheet*, which lists the leader and those who signed up. Its `guests`
are the non-members who came and are not listed, whereas `Activity.guests` counts all non-members.
If two listed prospects and three strangers come, the sheet has 3 guests and the activity has 5.
"""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.leaders import Sheet, SheetEntry, SheetRequest
from infra.core.errors import Conflict, invalid
from infra.database.attempts import count_own_action
from infra.localisation import clock
from infra.validation.fields import StrictInt
from services.campaign.activities.attendance import get_attendees, is_recorded, record_attendance
from services.campaign.activities.events import MAX_GUESTS
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.schemas import MAX_MEMBERS, AttendanceRequest
from services.campaign.hosting.led_activities.use_cases import lock_led, may_see_sheet, select_led


@dataclass(frozen=True, kw_only=True)
class SheetReport:
    """An activity's attendance, as its leader reports it.

    `present` lists the people on the attendance sheet who came, and `guests` counts everyone else
    who came. To change a recorded attendance, send the activity's current `version`.
    """

    present: Annotated[list[UUID], Length(max=MAX_MEMBERS)]
    # The limit leaves room for the prospects in `present`, who are added to the activity's guests.
    guests: Annotated[int, StrictInt(0, MAX_GUESTS - MAX_MEMBERS)]
    version: Annotated[int, StrictInt(0)] = 0


def get_sheet(session: Session, request: SheetRequest) -> Sheet:
    """Return the activity's sheet. If the member may not see it now, it has no unit or entries."""
    activity = session.scalar(select_led(request.leader_id).filter_by(id=request.activity_id))
    if activity is None or not may_see_sheet(activity):
        return Sheet(unit=None, entries=[], guests=0)
    attendees = get_attendees(session, activity)
    came_ids = {*attendees.member_ids, *attendees.prospect_ids}
    leader_id = request.leader_id
    leader = SheetEntry(id=leader_id, is_member=True, is_waiting=False, came=leader_id in came_ids)
    entries = {leader_id: leader}
    signups = select(Signup).filter_by(activity_id=activity.id).where(Signup.status != "cancelled")
    for signup in session.scalars(signups.order_by(Signup.number)):
        person_id = signup.member_id or signup.prospect_id
        if person_id and person_id not in entries:
            entries[person_id] = SheetEntry(
                id=person_id,
                is_member=signup.member_id is not None,
                is_waiting=signup.status == "waiting",
                came=person_id in came_ids,
            )
    listed_prospects = len(entries.keys() & attendees.prospect_ids)
    unlisted_guests = max(0, activity.guests - listed_prospects)
    return Sheet(unit=activity.unit, entries=list(entries.values()), guests=unlisted_guests)


def report_sheet(
    session: Session, member_id: UUID, activity_id: UUID, report: SheetReport
) -> Activity:
    """Record who on the sheet came or was absent. Attendees who are not on the sheet are kept."""
    activity = lock_led(session, member_id, activity_id)
    if not may_see_sheet(activity) or activity.starts_at > clock.now():
        raise Conflict(
            "attendance_not_open",
            "You can tick who came once you have accepted, and the activity has begun.",
        )
    sheet = get_sheet(session, SheetRequest(activity_id=activity_id, leader_id=member_id))
    attendance = _attendance_of(activity, sheet, report)
    if not is_recorded(session, activity, attendance):
        record_attendance(session, activity, attendance)
        count_own_action(session, "report_attendance", member_id)  # Raises if over the daily limit.
    return activity


def _attendance_of(activity: Activity, sheet: Sheet, report: SheetReport) -> AttendanceRequest:
    """Turn the leader's report into the request that an officer would send."""
    present_ids = set(report.present)
    if not present_ids <= {entry.id for entry in sheet.entries}:
        raise invalid("present", "Somebody is not on the sheet. Count them among the guests.")
    present = [entry for entry in sheet.entries if entry.id in present_ids]
    prospect_ids = [entry.id for entry in present if not entry.is_member]
    return AttendanceRequest(
        member_ids=[entry.id for entry in present if entry.is_member],
        prospect_ids=prospect_ids,
        absent=[entry.id for entry in sheet.entries if entry.id not in present_ids],
        guests=report.guests + len(prospect_ids),
        held_on=activity.held_on,
        version=report.version,
    )
