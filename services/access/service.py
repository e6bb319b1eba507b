from infra.service.unit_handlers import UnitHandlers
from services.access.consultation_links.routes import ConsultationLinkRoutes
from services.access.demo_roles.routes import TrialRoutes
from services.access.links.routes import LinkRoutes
from services.access.organisation.routes import OrganisationRoutes
from services.access.pages.routes import PageRoutes
from services.access.party_accounts.routes import PartyAccountRoutes
from services.access.posts.handlers import PostHandlers
from services.access.sessions.routes import SessionRoutes


class AccessService(
    ConsultationLinkRoutes,
    LinkRoutes,
    OrganisationRoutes,
    PageRoutes,
    PartyAccountRoutes,
    PostHandlers,
    SessionRoutes,
    TrialRoutes,
    UnitHandlers,
):
    name = "access"
    hosts_others = True
