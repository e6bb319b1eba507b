"""The campaign service's part of a person's data export and history."""

from collections.abc import Collection, Iterator
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import case, null, select, union
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section
from infra.contracts.privacy import HistoryEntry, Rows
from infra.domain.organisation.departures import NEVER
from services.campaign.activities.attendance import Attendance, ProspectAttendance
from services.campaign.activities.boards import BoardSeat
from services.campaign.activities.edits.models import ActivityEdit
from services.campaign.activities.leader_offers import LeaderOffer
from services.campaign.activities.models import Activity, Signup
from services.campaign.annual_plans.calendars.tokens import CalendarToken
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.consultations.ballots import Respondent
from services.campaign.consultations.models import Consultation
from services.campaign.conversations.models import Conversation, Participation
from services.campaign.counter_reports.models import CounterReport
from services.campaign.hosting.offers import HostOffer
from services.campaign.imposed_addresses import ImposedAddress
from services.campaign.known_members import MemberConfirmation, MemberDeparture, MemberUnit

# Hide the titles of board meetings, because officers outside the board can export a member.
_TITLE = case((Activity.board_only, null()), else_=Activity.title).label("title")
_ACTIVITIES = select(Activity.held_on, _TITLE, Activity.unit)


class _LeaderInEdits(Section):
    """What the edits that can be undone store about a leader. The ids are inside JSON values."""

    def read(self, session: Session, ids: Collection[UUID]) -> Rows:
        own_ids = set(map(str, ids))
        return [
            {"changed_at": edit.made_at, "title": title, "unit": unit, **leading}
            for edit, title, unit in session.execute(self.query)
            if own_ids.intersection(edit.leader_ids)
            for leading in _leading_in(edit, own_ids)
        ]


def _leading_in(edit: ActivityEdit, own_ids: Collection[str]) -> Iterator[dict[str, Any]]:
    """Yield each date that the member led before the edit, or else the date that was edited."""
    states = [state for state in edit.states_before.values() if state["leader_id"] in own_ids]
    for state in states:
        yield {
            "held_on": date.fromisoformat(state["held_on"]),
            "answer": state["leader_answer"],
            "leader_is_public": state["leader_is_public"],
            "notice_version": state["leader_notice_version"],
        }
    if not states:
        yield {"held_on": date.fromisoformat(edit.states_before[str(edit.activity_id)]["held_on"])}


SECTIONS = {
    "signups": Section(
        _ACTIVITIES.add_columns(Signup.status, Signup.remote).join(
            Signup, Signup.activity_id == Activity.id
        ),
        Signup.member_id,
        Signup.prospect_id,
        Signup.merged_from,
    ),
    "attendance": Section(
        _ACTIVITIES.join(Attendance, Attendance.activity_id == Activity.id), Attendance.member_id
    ),
    "guest_attendance": Section(
        _ACTIVITIES.join(ProspectAttendance, ProspectAttendance.activity_id == Activity.id),
        ProspectAttendance.prospect_id,
    ),
    "led_activities": Section(
        _ACTIVITIES.add_columns(
            Activity.leader_answer.label("answer"),
            Activity.leader_is_public,
            Activity.leader_notice_version.label("notice_version"),
        ),
        Activity.leader_id,
    ),
    "leader_in_edits": _LeaderInEdits(
        select(ActivityEdit, _TITLE, Activity.unit)
        .join_from(ActivityEdit, Activity, Activity.id == ActivityEdit.activity_id)
        .order_by(ActivityEdit.made_at, ActivityEdit.series_id, ActivityEdit.number)
    ),
    "offer_to_lead": Section(
        select(LeaderOffer.member_id, LeaderOffer.topics), LeaderOffer.member_id
    ),
    "host_offers": Section(
        select(HostOffer.starts_at, HostOffer.ends_at, HostOffer.place, HostOffer.link)
        .add_columns(HostOffer.unit, HostOffer.template_id, HostOffer.answer)
        .add_columns(HostOffer.leader_is_public, HostOffer.notice_version),
        HostOffer.member_id,
    ),
    # Topics and areas are left out, because they describe the voters and not the member.
    "conversations": Section(
        select(
            Conversation.held_on,
            Conversation.unit,
            Conversation.arena,
            Conversation.workplace,
            Conversation.count,
            Conversation.voided_at,
        ),
        Conversation.logged_by,
    ),
    "counter_reports": Section(
        select(CounterReport.day, CounterReport.unit, CounterReport.counter).add_columns(
            CounterReport.count, CounterReport.voided_at
        ),
        CounterReport.entered_by,
    ),
    "campaigns": Section(
        select(Campaign.name, Participation.unit, Participation.conversations).join_from(
            Participation, Campaign, Campaign.id == Participation.campaign_id
        ),
        Participation.volunteer,
    ),
    "areas": Section(
        select(AreaAssignment.assigned_at, AreaAssignment.ended_at, Area.name, Area.unit).join_from(
            AreaAssignment, Area, Area.id == AreaAssignment.area_id
        ),
        AreaAssignment.assignee,
    ),
    "answered_consultations": Section(
        select(Consultation.question).join_from(Respondent, Consultation),
        Respondent.member_id,
        is_secret=True,
    ),
    "calendars": Section(
        select(CalendarToken.made_at, CalendarToken.revoked_at, CalendarToken.unit),
        CalendarToken.creator,
    ),
    "units": Section(select(MemberUnit.unit), MemberUnit.member_id),
    "roles": Section(
        select(BoardSeat.started_on, BoardSeat.ended_on, BoardSeat.role, BoardSeat.unit),
        BoardSeat.member_id,
    ),
    "confirmations": Section(
        select(MemberConfirmation.confirmed_at).where(~MemberConfirmation.is_voided),
        MemberConfirmation.member_id,
    ),
    "imposed_addresses": Section(select(ImposedAddress.changed_at), ImposedAddress.member_id),
    "latest_departure": Section(
        select(MemberDeparture.left_on).where(MemberDeparture.left_on > NEVER),
        MemberDeparture.member_id,
    ),
}


def history_of(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    """Return the person's attendance and sign-ups, except at cancelled or board-only activities."""
    came = union(
        select(Attendance.activity_id).where(Attendance.member_id.in_(ids)),
        select(ProspectAttendance.activity_id).where(ProspectAttendance.prospect_id.in_(ids)),
    )
    signups = select(Signup.activity_id).where(
        Signup.member_id.in_(ids) | Signup.prospect_id.in_(ids)
    )
    kinds = dict.fromkeys(session.scalars(signups.filter_by(status="waiting")), "waiting")
    kinds |= dict.fromkeys(session.scalars(signups.filter_by(status="signed_up")), "signed_up")
    kinds |= dict.fromkeys(session.scalars(came), "attended")
    query = select(Activity).where(
        Activity.id.in_(kinds), Activity.status != "cancelled", ~Activity.board_only
    )
    return [
        HistoryEntry(
            on=activity.held_on,
            kind=kinds[activity.id],
            title=activity.title,
            about_id=activity.id,
            # An entry with a unit is shown only to officers with access to that unit.
            unit=None if activity.open else activity.unit,
        )
        for activity in session.scalars(query.order_by(Activity.starts_at, Activity.id))
    ]
