from infra.service.unit_handlers import UnitHandlers
from services.access.connections.entrypoints import ConnectionEntrypoints
from services.access.invitations.entrypoints import InvitationEntrypoints
from services.access.links.entrypoints import LinkEntrypoints
from services.access.members.entrypoints import MemberEntrypoints
from services.access.pages.entrypoints import PageEntrypoints
from services.access.public_pages.entrypoints import PublicPageEntrypoints
from services.access.sessions.entrypoints import SessionEntrypoints
from services.access.sign_in.entrypoints import SignInEntrypoints
from services.access.webhooks.entrypoints import WebhookEntrypoints


class AccessService(
    SignInEntrypoints,
    SessionEntrypoints,
    InvitationEntrypoints,
    LinkEntrypoints,
    ConnectionEntrypoints,
    WebhookEntrypoints,
    PageEntrypoints,
    PublicPageEntrypoints,
    MemberEntrypoints,
    UnitHandlers,
):
    name = "access"
    hosts_others = True
