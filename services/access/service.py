"""The access service owns sign-in, tokens, connections and webhooks, and serves the web pages.

Its main event is `TokensRevoked`, in `links/revocations.py`, which tells the other services to
refuse a member's tokens and links. The use case `revoke_tokens`, in the same module, publishes it.
The service's README lists all its events.
"""

from infra.service.unit_handlers import UnitHandlers
from services.access.connections.entrypoints import ConnectionEntrypoints
from services.access.demo.entrypoints import DemoEntrypoints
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
    DemoEntrypoints,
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
    """Access signs people in, and issues the tokens that the other services accept."""

    name = "access"
    hosts_others = True
