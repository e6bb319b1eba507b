from infra.service.unit_handlers import UnitHandlers
from services.campaign.activities.handlers import SignupHandlers
from services.campaign.activities.routes import ActivityRoutes
from services.campaign.areas.jobs import AreaAssignmentJobs
from services.campaign.areas.routes import AreaRoutes
from services.campaign.calendars.routes import CalendarRoutes
from services.campaign.campaigns.routes import CampaignRoutes
from services.campaign.conferences.routes import ConferenceRoutes
from services.campaign.consultations.jobs import ConsultationJob
from services.campaign.consultations.routes import ConsultationRoutes
from services.campaign.conversation_counts.routes import ConversationCountRoutes
from services.campaign.conversations.routes import ConversationRoutes
from services.campaign.door_results.routes import DoorResultRoutes
from services.campaign.election_districts.routes import ElectionDistrictRoutes
from services.campaign.guides.routes import GuideRoutes
from services.campaign.hand_outs.routes import HandOutRoutes
from services.campaign.member_events.handlers import MemberHandlers
from services.campaign.occasions.routes import OccasionRoutes
from services.campaign.own_conversations.routes import OwnConversationRoutes
from services.campaign.own_meetings.routes import OwnMeetingRoutes
from services.campaign.policy_inputs.routes import PolicyInputRoutes
from services.campaign.privacy.routes import PrivacyRoutes
from services.campaign.series.routes import SeriesRoutes
from services.campaign.signups.routes import SignupRoutes
from services.campaign.templates.routes import TemplateRoutes
from services.campaign.topics.routes import TopicRoutes
from services.campaign.visits.jobs import VisitJobs
from services.campaign.visits.routes import VisitRoutes
from services.campaign.volunteers.jobs import VolunteerJobs
from services.campaign.wheel.routes import WheelRoutes
from services.campaign.workplace_records.routes import WorkplaceRecordRoutes
from services.campaign.workplaces.routes import WorkplaceRoutes


class CampaignService(
    ActivityRoutes,
    SeriesRoutes,
    SignupRoutes,
    AreaAssignmentJobs,
    AreaRoutes,
    ElectionDistrictRoutes,
    CalendarRoutes,
    CampaignRoutes,
    ConferenceRoutes,
    ConsultationJob,
    ConsultationRoutes,
    ConversationCountRoutes,
    ConversationRoutes,
    DoorResultRoutes,
    GuideRoutes,
    HandOutRoutes,
    MemberHandlers,
    OccasionRoutes,
    OwnConversationRoutes,
    OwnMeetingRoutes,
    PolicyInputRoutes,
    PrivacyRoutes,
    SignupHandlers,
    TemplateRoutes,
    TopicRoutes,
    UnitHandlers,
    VisitJobs,
    VisitRoutes,
    VolunteerJobs,
    WheelRoutes,
    WorkplaceRecordRoutes,
    WorkplaceRoutes,
):
    name = "campaign"
