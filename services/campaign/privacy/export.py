"""What campaign stores about a person."""

from sqlalchemy import select

from infra.privacy.sections import Section
from services.campaign.activities.attendance import Attendance, ProspectAttendance
from services.campaign.activities.models import Activity, Signup
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.calendars.keys import CalendarKey
from services.campaign.campaigns.models import Campaign
from services.campaign.consultations.models import Answer, Consultation
from services.campaign.conversations.models import Conversation, Participation
from services.campaign.members.former_members import MemberDeparture
from services.campaign.members.known_members import MemberUnit
from services.campaign.own_meetings.models import MemberCalendar
from services.campaign.policy_inputs.models import PolicyInput

_ACTIVITIES = select(Activity.held_on, Activity.title, Activity.unit)

SECTIONS = {
    "signups": Section(
        _ACTIVITIES.add_columns(Signup.status, Signup.remote).join(
            Signup, Signup.activity_id == Activity.id
        ),
        Signup.member_id,
        Signup.prospect_id,
    ),
    "attendance": Section(
        _ACTIVITIES.join(Attendance, Attendance.activity_id == Activity.id), Attendance.member_id
    ),
    "guest_attendance": Section(
        _ACTIVITIES.join(ProspectAttendance, ProspectAttendance.activity_id == Activity.id),
        ProspectAttendance.prospect_id,
    ),
    # Without topics and areas, which are about the voters.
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
    "consultation_answers": Section(
        select(
            Answer.answered_at,
            Consultation.question,
            Consultation.options,
            Answer.option,
            Answer.unit,
        ).join_from(Answer, Consultation),
        Answer.member_id,
        is_secret=True,
    ),
    # Officers read the texts, but never who proposed them.
    "proposals": Section(
        select(PolicyInput.received_at, PolicyInput.topic, PolicyInput.text, PolicyInput.unit),
        PolicyInput.member_id,
        is_secret=True,
    ),
    "calendars": Section(
        select(CalendarKey.made_at, CalendarKey.revoked_at, CalendarKey.unit), CalendarKey.creator
    ),
    "own_calendar": Section(select(MemberCalendar.made_at), MemberCalendar.member_id),
    "units": Section(select(MemberUnit.since, MemberUnit.unit), MemberUnit.member_id),
    "departures": Section(select(MemberDeparture.left_on), MemberDeparture.member_id),
}
