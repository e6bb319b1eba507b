from infra.service.unit_handlers import UnitHandlers
from services.training.calendars.routes import ParticipantCalendarRoutes
from services.training.completions.routes import CompletionRoutes
from services.training.courses.routes import CourseRoutes
from services.training.enrolments.routes import EnrolmentRoutes
from services.training.introduction.jobs import IntroductionJob
from services.training.introduction.routes import IntroductionRoutes
from services.training.mailed_offers.handlers import MailedOfferHandlers
from services.training.member_changes.handlers import MemberHandlers
from services.training.obligations.jobs import DeadlineJobs
from services.training.obligations.routes import ObligationRoutes
from services.training.occasions.routes import OccasionRoutes
from services.training.offers.routes import OfferRoutes
from services.training.own_courses.routes import OwnCourseRoutes
from services.training.privacy.routes import PrivacyRoutes
from services.training.sessions.routes import SessionRoutes
from services.training.study_plans.routes import StudyPlanRoutes


class TrainingService(
    OfferRoutes,
    DeadlineJobs,
    ObligationRoutes,
    CourseRoutes,
    SessionRoutes,
    EnrolmentRoutes,
    OwnCourseRoutes,
    CompletionRoutes,
    IntroductionJob,
    IntroductionRoutes,
    StudyPlanRoutes,
    ParticipantCalendarRoutes,
    OccasionRoutes,
    PrivacyRoutes,
    MailedOfferHandlers,
    MemberHandlers,
    UnitHandlers,
):
    name = "training"
    # Keep batches small, because requests wait while a batch runs. A `member_joined` event takes
    # ten times as long to handle as other events.
    batch_size = 500
