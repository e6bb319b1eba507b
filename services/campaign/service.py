"""Campaign owns conversations, door-knocking, activities, consultations and proposals.

Its core event is `ConversationLogged`, in `conversations/events.py`. The use case
`log_conversations`, in `conversations/use_cases.py`, stores the conversation reports and publishes
their events in one transaction. The service's README lists all its events.
"""

from infra.service.unit_handlers import UnitHandlers
from services.campaign.activities.entrypoints import ActivityEntrypoints
from services.campaign.activities.mail_lookups.entrypoints import MailLookupEntrypoints
from services.campaign.activities.pictures.entrypoints import PictureEntrypoints
from services.campaign.activities.signups.entrypoints import SignupEntrypoints
from services.campaign.annual_plans.calendars.entrypoints import CalendarEntrypoints
from services.campaign.annual_plans.entrypoints import AnnualPlanEntrypoints
from services.campaign.annual_plans.templates.entrypoints import TemplateEntrypoints
from services.campaign.areas.entrypoints import AreaEntrypoints
from services.campaign.campaigns.entrypoints import CampaignEntrypoints
from services.campaign.consultations.entrypoints import ConsultationEntrypoints
from services.campaign.conversations.entrypoints import ConversationEntrypoints
from services.campaign.conversations.workplaces.entrypoints import WorkplaceEntrypoints
from services.campaign.counter_reports.entrypoints import CounterReportEntrypoints
from services.campaign.door_knocking.entrypoints import DoorKnockingEntrypoints
from services.campaign.hosting.entrypoints import HostingEntrypoints
from services.campaign.hosting.led_activities.entrypoints import LeaderEntrypoints
from services.campaign.members.entrypoints import MemberEntrypoints
from services.campaign.proposals.entrypoints import ProposalEntrypoints
from services.campaign.uploads.entrypoints import UploadEntrypoints


class CampaignService(
    AreaEntrypoints,
    UploadEntrypoints,
    CampaignEntrypoints,
    ConsultationEntrypoints,
    ConversationEntrypoints,
    WorkplaceEntrypoints,
    CounterReportEntrypoints,
    DoorKnockingEntrypoints,
    ActivityEntrypoints,
    SignupEntrypoints,
    MailLookupEntrypoints,
    PictureEntrypoints,
    LeaderEntrypoints,
    HostingEntrypoints,
    MemberEntrypoints,
    ProposalEntrypoints,
    AnnualPlanEntrypoints,
    TemplateEntrypoints,
    CalendarEntrypoints,
    UnitHandlers,
):
    """Campaign stores what the party does: its conversations with voters, and its activities.

    Use it to report conversations from a canvassing app, plan an activity, or record who came.
    """

    name = "campaign"
    core_operation = "log_conversation"
