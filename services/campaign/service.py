from infra.service.unit_handlers import UnitHandlers
from services.campaign.activities.routes import ActivityRoutes
from services.campaign.activity_kinds.routes import ActivityKindRoutes
from services.campaign.area_assignments.jobs import AreaAssignmentJobs
from services.campaign.area_assignments.routes import AreaAssignmentRoutes
from services.campaign.areas.routes import AreaRoutes
from services.campaign.calendars.routes import CalendarRoutes
from services.campaign.campaigns.routes import CampaignRoutes
from services.campaign.conferences.routes import ConferenceRoutes
from services.campaign.consultations.jobs import ConsultationJob
from services.campaign.consultations.routes import ConsultationRoutes
from services.campaign.conversations.routes import ConversationRoutes
from services.campaign.guides.routes import GuideRoutes
from services.campaign.households.routes import HouseholdRoutes
from services.campaign.members.handlers import MemberHandlers
from services.campaign.policy_inputs.routes import PolicyInputRoutes
from services.campaign.signups.handlers import SignupHandlers
from services.campaign.signups.routes import SignupRoutes
from services.campaign.templates.routes import TemplateRoutes
from services.campaign.topic_months.routes import TopicMonthRoutes
from services.campaign.topics.routes import TopicRoutes
from services.campaign.visits.jobs import VisitJobs
from services.campaign.visits.routes import VisitRoutes
from services.campaign.volunteers.jobs import VolunteerJobs
from services.campaign.wheel.routes import WheelRoutes
from services.campaign.workplaces.routes import WorkplaceRoutes


class CampaignService(
    ActivityRoutes,
    ActivityKindRoutes,
    AreaAssignmentJobs,
    AreaAssignmentRoutes,
    AreaRoutes,
    CalendarRoutes,
    CampaignRoutes,
    ConferenceRoutes,
    ConsultationJob,
    ConsultationRoutes,
    ConversationRoutes,
    GuideRoutes,
    HouseholdRoutes,
    MemberHandlers,
    PolicyInputRoutes,
    SignupHandlers,
    SignupRoutes,
    TemplateRoutes,
    TopicMonthRoutes,
    TopicRoutes,
    UnitHandlers,
    VisitJobs,
    VisitRoutes,
    VolunteerJobs,
    WheelRoutes,
    WorkplaceRoutes,
):
    name = "campaign"
