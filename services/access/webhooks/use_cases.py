"""Creates, changes and removes webhooks. `deliverer.py` sends the events.

A connection has at most one webhook. The webhook has a URL, a list of event types or whole
services, and one FeedPosition for each service whose feed it follows. Its encrypted `secret` holds
the signing secrets, and optionally a secret header, such as an API key that the receiver requires.
"""

from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, Unavailable, invalid
from infra.localisation import clock
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from infra.validation.schema import UNSET, from_attributes
from services.access.connections.use_cases import (
    get_connection,
    lock_and_authorise,
    record_change,
    take_over,
)
from services.access.webhooks import schemas, signing_secrets
from services.access.webhooks.models import NO_FAILURE, FeedPosition, StoredAttempt, Webhook
from services.access.webhooks.permissions import (
    check_may_follow,
    check_party_wide,
    includes_operator_events,
)


class FeedStart(NamedTuple):
    """The place in a service's feed after which a webhook begins to get events."""

    epoch: str
    position: int


def create(
    session: Session,
    caller: Caller,
    cipher: Cipher,
    name: str,
    request: schemas.WebhookChange,
    starts: Mapping[str, FeedStart],
    secret: str,
) -> None:
    """Give the connection `name` a webhook that the caller owns, with the signing secret `secret`.

    If the connection has that very webhook already, the request is a repetition.
    """
    lock_and_authorise(session, caller, scopes=())
    check_party_wide(get_connection(session, name))
    if existing := session.get(Webhook, name):
        if _has_secret(cipher, existing, secret) and _matches(existing, request):
            return
        raise Conflict(
            "webhook_exists", "The webhook exists already. Change it, or rotate its secret."
        )
    stored = signing_secrets.SigningSecrets(secret=secret)
    webhook = Webhook(name=name, secret=cipher.encrypt(stored))
    take_over(session, caller, webhook, name, "changed")
    _set_header(cipher, webhook, request)
    _save_choices(session, webhook, request)
    _follow_feeds(session, webhook, starts)


def _has_secret(cipher: Cipher, webhook: Webhook, secret: str) -> bool:
    return _decrypt(cipher, webhook)["secret"] == secret


def _matches(webhook: Webhook, other: schemas.WebhookChange | schemas.KnownWebhook) -> bool:
    return (webhook.url, set(_public_events(webhook))) == (other.url, set(other.events))


def _public_events(webhook: Webhook) -> list[str]:
    """Leave out stored event types that are no longer public, and so are no longer sent."""
    return [event_type for event_type in webhook.events if event_type in schemas.EVENT.choices]


def check_unchanged(webhook: Webhook, request: schemas.WebhookEdit) -> None:
    """Raise Conflict if the webhook is neither as the caller read it, nor as they want it."""
    if request.earlier and not (_matches(webhook, request.earlier) or _matches(webhook, request)):
        raise Conflict(
            "stale_revision",
            "Somebody changed the webhook after you read it, so nothing was saved. "
            "Read it again, and repeat your change.",
        )


def change(
    session: Session,
    caller: Caller,
    cipher: Cipher,
    webhook: Webhook,
    request: schemas.WebhookChange,
    starts: Mapping[str, FeedStart],
) -> None:
    """Set a webhook's URL, events, header and content type, and retry failed deliveries now."""
    has_new_header = _set_header(cipher, webhook, request)
    has_new_events = webhook.events != sorted(set(request.events))
    has_new_type = request.content_type not in (UNSET, webhook.content_type)
    if has_new_header or has_new_events or has_new_type or webhook.url != request.url:
        record_change(session, caller, webhook.name, "changed")
        _save_choices(session, webhook, request)
    _follow_feeds(session, webhook, starts)


def sources_of(events: Iterable[str]) -> set[str]:
    """Return the services that publish `events`. An event type begins with its service's name."""
    return {event.partition(".")[0] for event in events}


def _save_choices(session: Session, webhook: Webhook, request: schemas.WebhookChange) -> None:
    webhook.url = request.url
    webhook.events = sorted(set(request.events))
    if request.content_type is not UNSET:
        webhook.content_type = request.content_type
    session.add(webhook)
    session.flush()


def _follow_feeds(session: Session, webhook: Webhook, starts: Mapping[str, FeedStart]) -> None:
    """Make the webhook follow the feeds that its events need, and resume any failed delivery.

    A new feed begins at its place in `starts`. A feed that is followed already keeps its position.
    """
    followed = {feed.source: feed for feed in feeds_of(session, webhook.name)}
    for source in followed.keys() - sources_of(webhook.events):
        session.delete(followed[source])
    for source in starts.keys() - followed.keys():
        epoch, position = starts[source]
        place = {"epoch": epoch, "position": position, "start_position": position}
        session.add(FeedPosition(webhook=webhook.name, source=source, **place))
    session.flush()
    resume(session, webhook.name)


def _set_header(cipher: Cipher, webhook: Webhook, request: schemas.WebhookChange) -> bool:
    """Store or remove the secret header if the request says so, and return whether it did.

    `request.header` is UNSET to keep the header, and None to remove it. The header is stored with
    the URL that it is meant for, so that it is never sent to another URL.
    """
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
        values_by_name = signing_secrets.header_for(_decrypt(cipher, webhook), webhook.url)
        return next(iter(values_by_name), None)
    return None


def _decrypt(cipher: Cipher, webhook: Webhook) -> signing_secrets.SigningSecrets:
    try:
        return cipher.decrypt_as(signing_secrets.SigningSecrets, webhook.secret)
    except InvalidToken as error:
        raise Unavailable(
            "No key decrypts the webhook's secret. Add its key to SAMTAL_DATA_KEY."
        ) from error


def get_for_change(session: Session, caller: Caller, name: str) -> Webhook:
    """Lock and return a webhook, after checking the caller's role and recent authentication."""
    lock_and_authorise(session, caller, scopes=())
    webhook = session.get(Webhook, name, with_for_update=True)
    if webhook is None:
        raise NotFound("There is no webhook with this name. List the webhooks.")
    return webhook


def rotate_secret(
    session: Session, caller: Caller, cipher: Cipher, name: str, overlap_seconds: int, secret: str
) -> None:
    """Give a webhook a new signing secret, unless it has it already. The caller becomes the owner.

    The secrets of a suspended webhook stop signing at once, because a former chair knows them.
    """
    webhook = get_for_change(session, caller, name)
    check_may_follow(caller, webhook.events)
    if _has_secret(cipher, webhook, secret):
        return
    overlap = 0 if webhook.suspended_at else overlap_seconds
    stored = signing_secrets.rotate(_decrypt(cipher, webhook), secret, clock.now(), overlap)
    webhook.secret = cipher.encrypt(stored)
    take_over(session, caller, webhook, name, "secret_replaced")


def resume(session: Session, name: str, source: str | None = None) -> None:
    """Clear a webhook's failures, so that it is retried now. `source` limits that to one feed."""
    # Only failing feeds are written, so that a repetition changes nothing.
    statement = update(FeedPosition).filter_by(webhook=name).where(FeedPosition.failures > 0)
    if source is not None:
        statement = statement.filter_by(source=source)
    session.execute(statement.values(NO_FAILURE))


def retry_now(session: Session, name: str) -> None:
    """Make the failed deliveries due, and begin their delays anew.

    Unlike `resume`, this keeps `failing_since`, so that a system which keeps retrying in vain does
    not hide its fault from the operator.
    """
    statement = update(FeedPosition).filter_by(webhook=name).where(FeedPosition.failures > 0)
    session.execute(statement.values(failures=1, retry_at=clock.now()))


def remove(session: Session, caller: Caller, name: str) -> None:
    session.delete(get_for_change(session, caller, name))
    record_change(session, caller, name, "changed")


def describe(session: Session, cipher: Cipher, webhook: Webhook) -> schemas.WebhookResponse:
    state = describe_state(session, webhook)
    return from_attributes(
        schemas.WebhookResponse,
        webhook,
        events=state.events,
        feeds=state.feeds,
        header_name=_header_name(cipher, webhook),
        has_operator_events=includes_operator_events(state.events),
    )


def describe_state(session: Session, webhook: Webhook) -> schemas.WebhookState:
    """Return what the connected system may know. The URL can hold a secret, so it is left out."""
    feeds = [
        from_attributes(schemas.FeedDelivery, feed, attempts=[*map(_load_attempt, feed.attempts)])
        for feed in feeds_of(session, webhook.name)
    ]
    return schemas.WebhookState(
        events=_public_events(webhook), suspended_at=webhook.suspended_at, feeds=feeds
    )


def _load_attempt(stored: StoredAttempt) -> schemas.DeliveryAttempt:
    return schemas.DeliveryAttempt(
        at=datetime.fromisoformat(stored["at"]),
        position=stored["position"],
        event_id=UUID(stored["event_id"]),
        type=stored["type"],
        request_id=stored["request_id"],
        http_status=stored["http_status"],
        error=stored["error"],
    )


def feeds_of(session: Session, name: str) -> Collection[FeedPosition]:
    query = select(FeedPosition).filter_by(webhook=name).order_by(FeedPosition.source)
    return session.scalars(query).all()
