from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress

from cryptography.fernet import InvalidToken
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, NotFound, Unavailable, invalid
from infra.events.feed_table import Page
from infra.localisation import clock
from infra.programme.tree import ROOT
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.validation.schema import UNSET, from_attributes
from services.access.connections.models import Connection
from services.access.connections.use_cases import (
    check_may_change,
    get_connection,
    is_operator,
    member_id_of,
    record_change,
    take_over,
)
from services.access.webhooks import schemas, signing_secrets
from services.access.webhooks.models import NO_FAILURE, OPERATOR_EVENTS, FeedPosition, Webhook


def check_may_follow(caller: Caller, events: Iterable[str]) -> None:
    if _has_operator_events(events) and not is_operator(caller):
        raise Forbidden(
            "Only the operator manages a webhook for events on leaving. Ask them.",
            missing_scope="ops",
        )


def check_party_wide(connection: Connection) -> None:
    if connection.unit != ROOT:
        raise Conflict(
            "webhook_needs_whole_party",
            "A webhook gets all units' events. Give its connection the whole party.",
        )


def check_may_redirect(caller: Caller, webhook: Webhook, request: schemas.WebhookChange) -> None:
    """Raise Conflict if a chair would send an active webhook that is not theirs to another URL.

    They would go on receiving its events after losing their role. A suspension that is not final
    counts as active, because the owner's re-election lifts it.
    """
    is_owner_or_operator = member_id_of(caller) in (None, webhook.owner_id)
    if _redirects(webhook, request) and not (is_owner_or_operator or webhook.is_suspension_final):
        raise Conflict(
            "webhook_has_other_owner",
            "Only its owner can change the URL or header. First take it over with a new secret.",
        )


def grants_more(webhook: Webhook, request: schemas.WebhookChange) -> bool:
    added = set(request.events).difference(webhook.events)
    return _redirects(webhook, request) or not all(map(webhook.subscribes_to, added))


def _redirects(webhook: Webhook, request: schemas.WebhookChange) -> bool:
    # At a shared service, the key decides whose account gets the events.
    return request.url != webhook.url or bool(request.header)


def check_not_suspended(webhook: Webhook) -> None:
    if webhook.suspended_at is not None:
        raise Conflict("webhook_suspended", "The webhook is suspended. Give it a new secret.")


def create(session: Session, caller: Caller, cipher: Cipher, name: str) -> tuple[Webhook, str]:
    """Return a new, unsaved webhook and its signing secret. Pass the webhook to `configure`."""
    check_may_change(session, caller, ())
    check_party_wide(get_connection(session, name))
    if session.get(Webhook, name) is not None:
        raise Conflict(
            "webhook_exists", "The webhook exists already. Change it, or rotate its secret."
        )
    stored = signing_secrets.generate()
    webhook = Webhook(name=name, secret=cipher.encrypt(stored))
    take_over(session, caller, webhook, name, "changed")
    return webhook, stored["secret"]


def configure(
    session: Session,
    caller: Caller,
    cipher: Cipher,
    webhook: Webhook,
    request: schemas.WebhookChange,
    starts: Mapping[str, Page],
) -> None:
    """Set a webhook's URL, event types and header, and retry its failed deliveries now.

    `starts` maps each newly added service to the last page of its event feed. Only events after
    that page are delivered.
    """
    events = sorted(set(request.events))
    has_new_header = _set_header(cipher, webhook, request)
    if has_new_header or (webhook.url, webhook.events) != (request.url, events):
        # A new webhook is not in the session yet, and `create` has recorded it.
        if webhook in session:
            record_change(session, caller, webhook.name, "changed")
        webhook.url = request.url
        webhook.events = events
        session.add(webhook)
        session.flush()
    feeds = {feed.source: feed for feed in _feeds_of(session, webhook.name)}
    for source in feeds.keys() - {event.partition(".")[0] for event in events}:
        session.delete(feeds[source])
    for source in starts.keys() - feeds.keys():
        epoch = starts[source].epoch
        head = starts[source].head
        place = {"epoch": epoch, "position": head, "start_position": head}
        session.add(FeedPosition(webhook=webhook.name, source=source, **place))
    session.flush()
    replay(session, webhook, schemas.ReplayRequest())


def _set_header(cipher: Cipher, webhook: Webhook, request: schemas.WebhookChange) -> bool:
    """Store or remove the secret header if the request says so, and return whether it did."""
    if request.header is UNSET:
        if request.url != webhook.url and _header_name(cipher, webhook):
            raise invalid("header", "The URL is new. Give the secret header again, or remove it.")
        return False
    stored = _decrypt(cipher, webhook)
    header = request.header
    headers = {request.url: {header.name: header.value}} if header else {}
    if headers == stored.get("headers", {}):
        return False
    stored["headers"] = headers
    webhook.secret = cipher.encrypt(stored)
    return True


def _header_name(cipher: Cipher, webhook: Webhook) -> str | None:
    # A webhook whose data key is lost must still be listed.
    with suppress(Unavailable):
        return next(iter(signing_secrets.header_for(_decrypt(cipher, webhook), webhook.url)), None)
    return None


def _decrypt(cipher: Cipher, webhook: Webhook) -> signing_secrets.SigningSecrets:
    try:
        return cipher.decrypt_as(signing_secrets.SigningSecrets, webhook.secret)
    except InvalidToken as error:
        raise Unavailable(
            "No key decrypts the webhook's secret. Add its key to SAMTAL_DATA_KEY."
        ) from error


def lock(session: Session, caller: Caller, name: str) -> Webhook:
    """Lock and return a webhook, after checking that the caller may manage integrations."""
    check_may_change(session, caller, ())
    webhook = session.get(Webhook, name, with_for_update=True)
    if webhook is None:
        raise NotFound("There is no webhook with this name. List the webhooks.")
    return webhook


def rotate_secret(
    session: Session, caller: Caller, cipher: Cipher, name: str, overlap_seconds: int
) -> str:
    """Give a webhook a new signing secret, and return it. The caller becomes the owner.

    The secrets of a suspended webhook stop signing at once, because a former chair knows them.
    """
    webhook = lock(session, caller, name)
    check_may_follow(caller, webhook.events)
    overlap = 0 if webhook.suspended_at else overlap_seconds
    stored = signing_secrets.rotate(_decrypt(cipher, webhook), clock.now(), overlap)
    webhook.secret = cipher.encrypt(stored)
    take_over(session, caller, webhook, name, "secret_replaced")
    return stored["secret"]


def replay(session: Session, webhook: Webhook, request: schemas.ReplayRequest) -> None:
    """Clear the webhook's failures so that delivery resumes, from `request.after` if it is set."""
    statement = update(FeedPosition).filter_by(webhook=webhook.name).values(NO_FAILURE)
    if request.source is not None:
        statement = statement.filter_by(source=request.source)
    if request.after is not None:
        statement = statement.values(position=request.after, start_position=request.after)
    sources = session.scalars(statement.returning(FeedPosition.source)).all()
    if not sources:
        raise invalid("source", "The webhook gets no events from this service. Name another.")
    # Each feed numbers its own events. Moving all feeds to training's position 500 could skip
    # membership's events, such as an erasure. Only 0, the beginning, means the same in all feeds.
    if len(sources) > 1 and request.after not in (None, 0):
        raise invalid("source", "The webhook gets events from several services. Name one of them.")


def remove(session: Session, caller: Caller, name: str) -> None:
    session.delete(lock(session, caller, name))
    record_change(session, caller, name, "changed")


def describe(session: Session, cipher: Cipher, webhook: Webhook) -> schemas.WebhookResponse:
    feeds = [
        from_attributes(schemas.FeedDelivery, feed) for feed in _feeds_of(session, webhook.name)
    ]
    events = [event_type for event_type in webhook.events if event_type in schemas.EVENT.choices]
    is_reserved = _has_operator_events(events)
    return from_attributes(
        schemas.WebhookResponse,
        webhook,
        events=events,
        feeds=feeds,
        header_name=_header_name(cipher, webhook),
        has_operator_events=is_reserved,
    )


def _has_operator_events(events: Iterable[str]) -> bool:
    return any(event.startswith(OPERATOR_EVENTS) for event in events)


def _feeds_of(session: Session, name: str) -> Collection[FeedPosition]:
    query = select(FeedPosition).filter_by(webhook=name).order_by(FeedPosition.source)
    return session.scalars(query).all()
