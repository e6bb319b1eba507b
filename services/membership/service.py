"""The membership service: the organisation, its members and their tasks."""

from services.membership.addresses.jobs import AddressJob
from services.membership.addresses.routes import AddressRoutes
from services.membership.applications.jobs import ApplicationJob
from services.membership.applications.routes import ApplicationRoutes
from services.membership.assignments.routes import AssignmentRoutes
from services.membership.audit.handlers import AuditHandlers
from services.membership.call_lists.routes import CallListRoutes
from services.membership.commitments.handlers import CommitmentHandlers
from services.membership.commitments.jobs import CommitmentJob
from services.membership.commitments.routes import CommitmentRoutes
from services.membership.correspondence.handlers import CorrespondenceHandlers
from services.membership.correspondence.routes import CorrespondenceRoutes
from services.membership.duplicates.jobs import MergeJob
from services.membership.duplicates.routes import DuplicateRoutes
from services.membership.follow_ups.routes import FollowUpRoutes
from services.membership.harassment.routes import HarassmentRoutes
from services.membership.history.routes import HistoryRoutes
from services.membership.imports.jobs import ImportJobs
from services.membership.imports.routes import ImportRoutes
from services.membership.interest_form.routes import InterestRoutes
from services.membership.journeys.handlers import JourneyHandlers
from services.membership.journeys.routes import JourneyRoutes
from services.membership.member_calls.routes import MemberCallRoutes
from services.membership.member_lists.routes import MemberListRoutes
from services.membership.members.routes import MemberRoutes
from services.membership.mentorships.routes import MentorshipRoutes
from services.membership.oversight.jobs import ReadingJob
from services.membership.oversight.routes import AuditRoutes
from services.membership.own_pages.routes import OwnPageRoutes
from services.membership.panel.jobs import WaveJob
from services.membership.panel.routes import PanelRoutes
from services.membership.path.routes import PathRoutes
from services.membership.privacy.routes import PersonalRoutes
from services.membership.profiles.routes import ProfileRoutes
from services.membership.prospects.jobs import ProspectJob
from services.membership.prospects.routes import ProspectRoutes
from services.membership.register.routes import RegisterRoutes
from services.membership.search.routes import SearchRoutes
from services.membership.segments.jobs import SegmentJobs
from services.membership.segments.routes import SegmentRoutes
from services.membership.tasks.routes import TaskRoutes
from services.membership.union_contacts.routes import UnionContactRoutes
from services.membership.units.routes import UnitRoutes
from services.membership.vocabulary.handlers import VocabularyHandlers
from services.membership.vocabulary.routes import VocabularyRoutes


class MembershipService(
    UnitRoutes,
    MemberRoutes,
    RegisterRoutes,
    ImportJobs,
    ImportRoutes,
    VocabularyHandlers,
    VocabularyRoutes,
    AddressJob,
    AddressRoutes,
    MergeJob,
    DuplicateRoutes,
    OwnPageRoutes,
    PersonalRoutes,
    HistoryRoutes,
    InterestRoutes,
    ApplicationJob,
    ApplicationRoutes,
    ProfileRoutes,
    ProspectJob,
    ProspectRoutes,
    SearchRoutes,
    MemberListRoutes,
    SegmentJobs,
    SegmentRoutes,
    AssignmentRoutes,
    MentorshipRoutes,
    TaskRoutes,
    JourneyHandlers,
    JourneyRoutes,
    PathRoutes,
    PanelRoutes,
    WaveJob,
    CommitmentHandlers,
    CommitmentJob,
    CommitmentRoutes,
    MemberCallRoutes,
    UnionContactRoutes,
    CallListRoutes,
    FollowUpRoutes,
    HarassmentRoutes,
    CorrespondenceHandlers,
    CorrespondenceRoutes,
    AuditHandlers,
    AuditRoutes,
    ReadingJob,
):
    """The membership service, composed of each feature's routes, handlers and jobs."""

    name = "membership"
