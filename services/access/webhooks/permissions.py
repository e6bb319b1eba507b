"""Decides who may read, create or change a webhook, and whether a change sends more events.

The caller is a party chair or the operator. A webhook's owner is the chair who last saw its secret,
and the webhook is suspended when that chair loses the role. The "operator events" reveal why a
member left the party, so only the operator may send them to a webhook.
"""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden
from infra.programme.tree import ROOT
from infra.security.caller import Caller
from infra.security.scopes import STABLE_ONLY
from infra.validation.schema import UNSET
from services.access.connections.models import Connection
from services.access.connections.use_cases import (
    check_manager,
    has_operator_rights,
    member_id_of,
)
from services.access.webhooks import schemas
from services.access.webhooks.models import OPERATOR_EVENTS, Webhook


def check_may_watch(session: Session, caller: Caller, name: str) -> None:
    """Raise Forbidden unless the caller is the connection `name`, a party chair or the operator."""
    if STABLE_ONLY not in caller.scopes:
        check_manager(session, caller)
    elif caller.subject != name:
        raise Forbidden("A connection can only use its own webhook. Put its client id in the URL.")


def check_may_follow(caller: Caller, events: Iterable[str]) -> None:
    """Raise Forbidden if a chair asks for events that reveal why a member left the party."""
    if includes_operator_events(events) and not has_operator_rights(caller):
        raise Forbidden(
            "Only the operator manages a webhook for events on leaving. Ask them.",
            missing_scope="ops",
        )


def includes_operator_events(events: Iterable[str]) -> bool:
    return any(event.startswith(OPERATOR_EVENTS) for event in events)


def check_party_wide(connection: Connection) -> None:
    if connection.unit != ROOT:
        raise Conflict(
            "webhook_needs_whole_party",
            "A webhook gets all units' events. Give its connection the whole party.",
        )


def check_not_suspended(webhook: Webhook) -> None:
    if webhook.suspended_at is not None:
        raise Conflict("webhook_suspended", "The webhook is suspended. Give it a new secret.")


def check_may_redirect(caller: Caller, webhook: Webhook, request: schemas.WebhookChange) -> None:
    """Raise Conflict if a chair would send the events of somebody else's webhook elsewhere.

    Suppose that Bo points Anna's webhook at his own server, and then loses his role. Only its
    owner's role keeps a webhook running, so Bo would still get the events. A webhook whose
    suspension is final may be redirected, because it sends nothing until somebody takes it over.
    """
    chair_id = member_id_of(caller)
    is_other_chair = chair_id is not None and chair_id != webhook.owner_id
    if is_other_chair and _redirects(webhook, request) and not webhook.is_suspension_final:
        raise Conflict(
            "webhook_has_other_owner",
            "Only its owner can change the URL or header. First take it over with a new secret.",
        )


def grants_more(webhook: Webhook, request: schemas.WebhookChange) -> bool:
    """Return whether a change sends events to a new receiver, or sends more types of event."""
    added = set(request.events).difference(webhook.events)
    # An added type is nothing new if the webhook already follows that type's whole service.
    adds_events = not all(map(webhook.subscribes_to, added))
    return _redirects(webhook, request) or adds_events


def _redirects(webhook: Webhook, request: schemas.WebhookChange) -> bool:
    # A new header can also mean a new receiver. A hosted product may have one URL for all its
    # customers, and choose the account by the API key in the header.
    sets_header = request.header is not UNSET and request.header is not None
    return request.url != webhook.url or sets_header
