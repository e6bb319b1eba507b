from infra.service.unit_handlers import UnitHandlers
from services.access.codes.routes import CodeRoutes
from services.access.consultation_links.routes import ConsultationLinkRoutes
from services.access.demo_roles.routes import TrialRoutes
from services.access.evenings.routes import EveningRoutes
from services.access.invitations.jobs import InvitationJob
from services.access.invitations.routes import InvitationRoutes
from services.access.links.routes import LinkRoutes
from services.access.member_changes.handlers import MemberHandlers
from services.access.organisation.routes import OrganisationRoutes
from services.access.pages.routes import PageRoutes
from services.access.party_accounts.routes import PartyAccountRoutes
from services.access.passkeys.routes import PasskeyRoutes
from services.access.phones.routes import PhoneRoutes
from services.access.privacy.routes import PrivacyRoutes
from services.access.retention.jobs import RetentionJob
from services.access.sessions.routes import SessionRoutes


class AccessService(
    SessionRoutes,
    CodeRoutes,
    PasskeyRoutes,
    PartyAccountRoutes,
    InvitationRoutes,
    InvitationJob,
    LinkRoutes,
    PhoneRoutes,
    EveningRoutes,
    ConsultationLinkRoutes,
    TrialRoutes,
    OrganisationRoutes,
    PageRoutes,
    PrivacyRoutes,
    MemberHandlers,
    RetentionJob,
    UnitHandlers,
):
    name = "access"
    hosts_others = True
