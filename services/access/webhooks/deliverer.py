"""Delivers events to webhooks in order, and retries failures with backoff.

A webhook has one FeedPosition row for each service whose feed it follows. Every second, `run`
starts a thread for each row that is due. The thread reads a page of the feed from the row's
position, and leases the row, so that no other replica sends the same events. For each event:

1. It sends the event, outside any transaction.
2. It records the new position and renews the lease. After the page's last event it releases the
   lease instead, as it does after recording a failure and when to retry.
"""

from collections.abc import Collection, Mapping
from contextlib import closing
from contextvars import copy_context
from datetime import datetime, timedelta
from http import HTTPStatus
from threading import Event, Thread
from typing import Any

import orjson
import structlog
from cryptography.fernet import InvalidToken
from sqlalchemy import select

from infra import tracing
from infra.core.concurrency import time_limit
from infra.core.ids import new_id
from infra.database import DATABASE_ERRORS, Database
from infra.events import spans
from infra.events.event import type_of
from infra.events.feed import Feed
from infra.events.feed_table import Entry
from infra.localisation import clock
from infra.observability import outages
from infra.observability.correlation_ids import trace_fields
from infra.security.encryption import Cipher
from services.access.webhooks import signing_secrets
from services.access.webhooks.leases import (
    Key,
    Lease,
    due_condition,
    record_and_release,
    record_and_renew,
    take_lease,
)
from services.access.webhooks.models import (
    KEPT_ATTEMPTS,
    NO_FAILURE,
    FeedPosition,
    StoredAttempt,
    Webhook,
)
from services.access.webhooks.sender import Sender, SendFailed
from services.access.webhooks.url_policy import Network

RETRY_DELAYS_SECONDS = (5, 60, 300, 1800, 7200, 18_000, 36_000, 72_000, 86_400)
"""The delays between retries, nearly three days in total. Delivery then stops until resumed."""

MAX_RETRY_AFTER_SECONDS = 6 * 3600
TEST_EVENT = "samtal.webhook_test.v1"
TEST_SECONDS = 10
"""The time limit for a test event. The page that asked for it gives up after 15 seconds."""

PAGE_SIZE = 100
POLL_SECONDS = 1.0
ERROR_PAUSE_SECONDS = 5.0
"""The pause after an error in reading a feed or using the database."""

log = structlog.get_logger(__name__)


class Deliverer:
    """Delivers feed events to all webhooks. Each replica of access runs one."""

    def __init__(
        self,
        database: Database,
        cipher: Cipher,
        feeds: Mapping[str, Feed],
        allowed: Collection[Network],
    ) -> None:
        self._database = database
        self.cipher = cipher
        self._feeds = feeds
        self.allowed = allowed
        self._outage = outages.database(database.service)
        """Logs a database outage once. Each reporter names itself: `self`, or a thread's Key."""
        self.stopping = Event()

    def run(self) -> None:
        """Deliver until `stopping` is set. A slow webhook does not delay the others."""
        threads: dict[Key, Thread] = {}
        while not self.stopping.wait(POLL_SECONDS):
            threads = {key: thread for key, thread in threads.items() if thread.is_alive()}
            for key in self._due() - threads.keys():
                arguments = (self._deliver_all, key)
                threads[key] = Thread(target=copy_context().run, args=arguments, daemon=True)
                threads[key].start()
        for thread in threads.values():
            thread.join()

    def deliver(self, key: Key) -> bool:
        """Deliver the next page of events to one webhook.

        Returns False if there were no new events, or if the page was not delivered completely.
        """
        # A connection lasts for only one page, so that a change of the host's address is noticed.
        with closing(Sender(self.allowed)) as sender:
            return self._deliver_page(key, sender)

    def _deliver_page(self, key: Key, sender: Sender) -> bool:
        with self._database.read_only() as session:
            feed_position = session.get(FeedPosition, key)
            webhook = session.get(Webhook, key.webhook)
        if feed_position is None or webhook is None:
            # The webhook was removed concurrently.
            return False
        feed = self.feed_of(key.source)
        entries = feed.read(feed_position.position, PAGE_SIZE, epoch=feed_position.epoch).entries
        if not entries or self.stopping.is_set():
            return False
        lease = take_lease(self._database, key, feed_position.position)
        for entry in entries:
            if lease is None:
                break
            # Skip unwanted events without writing to the database. The page's last entry is always
            # recorded, though, or the same page would be read again.
            is_last = entry is entries[-1]
            if not (is_last or _is_wanted(webhook, feed_position, entry)):
                continue
            try:
                columns = self._send_if_wanted(sender, lease, feed_position, entry)
            except SendFailed as error:
                self._record_failure(lease, entry, error)
                break
            if is_last or self.stopping.is_set():
                record_and_release(self._database, lease, columns)
                return is_last
            lease = record_and_renew(self._database, lease, columns)
        return False

    def send_test(self, webhook: Webhook) -> int:
        """Send a test event, which is in no feed. Returns and raises as `Sender.send` does."""
        event_id = new_id()
        event = {
            "specversion": "1.0",
            "id": event_id,
            "source": "/access",
            "type": TEST_EVENT,
            "time": clock.rfc3339(clock.now()),
            "data": {"webhook": webhook.name},
        }
        body = orjson.dumps(event)
        entry = Entry(position=0, event_id=event_id, name=TEST_EVENT, body=body, epoch="")
        with time_limit(TEST_SECONDS), closing(Sender(self.allowed)) as sender:
            return self._send(sender, webhook, entry)

    def feed_of(self, source: str) -> Feed:
        """Return a service's feed. Raises OSError if that service has not started."""
        if source not in self._feeds:
            raise ConnectionError(f"{source} does not run in this process")
        return self._feeds[source]

    def _due(self) -> set[Key]:
        query = select(FeedPosition.webhook, FeedPosition.source).where(due_condition())
        try:
            with self._database.read_only() as session:
                due = {Key(*row) for row in session.execute(query)}
        except DATABASE_ERRORS as error:
            self._outage.failed(error, self)
            return set()
        self._outage.succeeded(self)
        return due

    def _deliver_all(self, key: Key) -> None:
        """Deliver page after page. After an error, pause before `run` can start a new thread."""
        try:
            may_have_more = True
            while may_have_more and not self.stopping.is_set():
                may_have_more = self.deliver(key)
                self._outage.succeeded(key)
        except Exception as error:
            if isinstance(error, DATABASE_ERRORS):
                self._outage.failed(error, key)
            elif not isinstance(error, OSError):  # A feed logs its own outage.
                log.warning("webhook_paused", **key._asdict(), error=type(error).__name__)
            self.stopping.wait(ERROR_PAUSE_SECONDS)

    def _send_if_wanted(
        self, sender: Sender, lease: Lease, feed_position: FeedPosition, entry: Entry
    ) -> dict[str, Any]:
        """Send `entry` if the webhook wants it, and return the columns that move past it."""
        webhook = lease.webhook  # Read again with the lease, so it may no longer want the event.
        columns: dict[str, Any] = {"position": entry.position, "epoch": entry.epoch, **NO_FAILURE}
        if _is_wanted(webhook, feed_position, entry):
            status = self._send(sender, webhook, entry)
            columns["delivered_at"] = clock.now()
            columns["attempts"] = _with_attempt(lease, entry, status)
            _log_delivery(lease.key, entry, status)
        return columns

    def _record_failure(self, lease: Lease, entry: Entry, error: SendFailed) -> None:
        """Schedule a retry or stop the delivery. Logs the failure even if the database is down."""
        failures = lease.earlier_failures + 1
        retry_at = _next_retry(failures, error)
        # Truncate the error to fit the column, because it can contain a long host name.
        reason = str(error)[:200]
        columns = {
            "failures": failures,
            "failing_since": lease.failing_since or clock.now(),
            "retry_at": retry_at,
            "error": reason,
            "attempts": _with_attempt(lease, entry, error.status, reason),
        }
        has_stopped_delivery = False
        try:
            is_recorded = record_and_release(self._database, lease, columns)
            has_stopped_delivery = is_recorded and retry_at is None
        finally:
            log.warning(
                "webhook_failed",
                **lease.key._asdict(),
                status=error.status,
                **_identify_in_log(lease.key, entry),
                failures=failures,
                exhausted=has_stopped_delivery,
                error=str(error),
            )

    def _send(self, sender: Sender, webhook: Webhook, entry: Entry) -> int:
        # The span names the webhook and not its URL, whose path or query may be a secret.
        name = f"POST webhook {webhook.name}"
        span = spans.start_sending(self._database.service, name, "CLIENT", entry)
        with tracing.finishing(span):
            try:
                status = sender.send(
                    webhook.url, webhook.content_type, self._secrets(webhook), entry
                )
            except SendFailed as error:
                tracing.describe(span, attributes={tracing.HTTP_STATUS: error.status})
                raise
            tracing.describe(span, attributes={tracing.HTTP_STATUS: status})
            return status

    def _secrets(self, webhook: Webhook) -> signing_secrets.SigningSecrets:
        try:
            return self.cipher.decrypt_as(signing_secrets.SigningSecrets, webhook.secret)
        except InvalidToken as error:
            raise SendFailed("no data key decrypts its secret") from error


def _is_wanted(webhook: Webhook, feed_position: FeedPosition, entry: Entry) -> bool:
    """Return whether the webhook subscribes to the event, and the event is newer than the webhook.

    The event's position normally shows which is newer. Suppose, however, that a webhook starts at
    position 500, and the service is then restored from a backup that ends at 450. The next event
    gets position 451, so only its time shows that it is newer than the webhook.
    """
    if not webhook.subscribes_to(type_of(feed_position.source, entry.name)):
        return False
    if entry.position > feed_position.start_position:
        return True
    if entry.has_only_day:  # An anonymous event hides its time of day.
        return entry.time.date() >= clock.day_of(feed_position.started_at)
    return entry.time >= feed_position.started_at


def _next_retry(failures: int, error: SendFailed) -> datetime | None:
    """Return when to retry after this many failures in a row, or None to stop delivering."""
    if error.status == HTTPStatus.GONE or failures > len(RETRY_DELAYS_SECONDS):
        return None
    asked_seconds = min(error.retry_after_seconds, MAX_RETRY_AFTER_SECONDS)
    return clock.now() + timedelta(seconds=max(asked_seconds, RETRY_DELAYS_SECONDS[failures - 1]))


def _with_attempt(
    lease: Lease, entry: Entry, status: int | None, error: str | None = None
) -> list[StoredAttempt]:
    """Return the latest attempts, with a new one first. An anonymous event's time is not kept."""
    request_id = orjson.loads(entry.body).get("correlationid")
    if not trace_fields(request_id):
        return list(lease.earlier_attempts)
    attempt = StoredAttempt(
        at=clock.rfc3339(clock.now()),
        position=entry.position,
        event_id=str(entry.event_id),
        type=type_of(lease.key.source, entry.name),
        request_id=request_id,
        http_status=status,
        error=error,
    )
    return [attempt, *lease.earlier_attempts][:KEPT_ATTEMPTS]


def _log_delivery(key: Key, entry: Entry, status: int) -> None:
    """Log a delivery, except of an anonymous event, whose time the log line would reveal."""
    event_fields = _identify_in_log(key, entry)
    is_anonymous = not event_fields
    if not is_anonymous:
        log.info("webhook_delivered", **key._asdict(), status=status, **event_fields)


def _identify_in_log(key: Key, entry: Entry) -> dict[str, object]:
    """Return the log fields that identify an event. An anonymous event gets none."""
    envelope = orjson.loads(entry.body)
    return trace_fields(
        envelope.get("correlationid"),
        envelope.get("traceparent"),
        type=type_of(key.source, entry.name),
        event_id=str(entry.event_id),
        position=entry.position,
    )
