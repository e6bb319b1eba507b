"""Delivers events to webhooks in order, and retries failures with backoff."""

from collections.abc import Collection, Mapping
from contextvars import copy_context
from datetime import timedelta
from http import HTTPStatus
from threading import Event, Thread
from typing import Any, NamedTuple

import orjson
import structlog
from cryptography.fernet import InvalidToken
from sqlalchemy import ColumnElement, and_, or_, select, update

from infra.core.concurrency import time_limit
from infra.core.ids import new_id
from infra.database import DATABASE_ERRORS, Database
from infra.events.event import type_of
from infra.events.feed import Feed
from infra.events.feed_table import Entry, Page
from infra.localisation import clock
from infra.observability import outages
from infra.observability.correlation_ids import trace_fields
from infra.security.encryption import Cipher
from services.access.webhooks import signing_secrets
from services.access.webhooks.models import NO_FAILURE, FeedPosition, Webhook
from services.access.webhooks.sender import TOTAL_SECONDS, SendFailed, send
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

LEASE = timedelta(seconds=2 * TOTAL_SECONDS)
"""How long a replica reserves an event that it is sending. If it dies, another then resends it."""

log = structlog.get_logger(__name__)


class Key(NamedTuple):
    webhook: str
    source: str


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
        with self._database.read_only() as session:
            feed = session.get(FeedPosition, key)
            webhook = session.get(Webhook, key.webhook)
        if feed is None or webhook is None:
            # The webhook was removed concurrently.
            return False
        entries = self.read(key.source, feed.position, feed.epoch).entries
        for entry in entries:
            # Advance to the last entry even if it is unwanted, so the page is not read again.
            if _is_wanted(webhook, feed, entry) or entry is entries[-1]:
                if self.stopping.is_set() or not self._advance(feed, entry):
                    return False
                feed.position = entry.position
        return bool(entries)

    def send_test(self, webhook: Webhook) -> int:
        """Send a test event, which is in no feed. Returns and raises as `send` does."""
        event_id = new_id()
        event = {
            "specversion": "1.0",
            "id": event_id,
            "source": "/access",
            "type": TEST_EVENT,
            "time": clock.rfc3339(clock.now()),
            "data": {"webhook": webhook.name},
        }
        entry = Entry(0, event_id, TEST_EVENT, orjson.dumps(event), "")
        with time_limit(TEST_SECONDS):
            return send(webhook.url, self._secrets(webhook), entry, self.allowed)

    def read(self, source: str, after: int, epoch: str | None = None) -> Page:
        """Return a page of the source's feed. Raises OSError if the source is down."""
        if source not in self._feeds:
            raise ConnectionError(f"{source} does not run in this process")
        return self._feeds[source].read(after, PAGE_SIZE, epoch=epoch)

    def _due(self) -> set[Key]:
        query = select(FeedPosition.webhook, FeedPosition.source).where(_due_condition())
        try:
            with self._database.read_only() as session:
                due = {Key(*row) for row in session.execute(query)}
        except DATABASE_ERRORS as error:
            self._outage.failed(error, self)
            return set()
        self._outage.succeeded(self)
        return due

    def _deliver_all(self, key: Key) -> None:
        try:
            while self.deliver(key):
                self._outage.succeeded(key)
        except Exception as error:
            if isinstance(error, DATABASE_ERRORS):
                self._outage.failed(error, key)
            elif not isinstance(error, OSError):  # A feed logs its own outage.
                log.warning("webhook_paused", **key._asdict(), error=type(error).__name__)
            self.stopping.wait(ERROR_PAUSE_SECONDS)
        else:
            self._outage.succeeded(key)

    def _advance(self, feed: FeedPosition, entry: Entry) -> bool:
        """Advance the feed position to `entry`, sending it first if the webhook wants it.

        Returns False if sending failed, or if the position had already moved or was not due.
        """
        lease = clock.now() + LEASE
        row = update(FeedPosition).filter_by(webhook=feed.webhook, source=feed.source)
        leasing = (
            row.filter_by(position=feed.position).where(_due_condition()).values(leased_until=lease)
        )
        with self._database.transaction() as session:
            failures = session.scalar(leasing.returning(FeedPosition.failures))
            if failures is None:
                return False
            # The webhook can change in the middle of a page.
            webhook = session.get_one(Webhook, feed.webhook)
        values: dict[str, Any] = {"position": entry.position, "epoch": entry.epoch, **NO_FAILURE}
        event_type = type_of(feed.source, entry.name)
        failure = None
        about = {"webhook": feed.webhook, "source": feed.source}
        trace = trace_fields(
            orjson.loads(entry.body).get("correlationid"),
            type=event_type,
            event_id=str(entry.event_id),
            position=entry.position,
        )
        try:
            if _is_wanted(webhook, feed, entry):
                status = send(webhook.url, self._secrets(webhook), entry, self.allowed)
                values["delivered_at"] = clock.now()
                if trace:
                    log.info("webhook_delivered", **about, status=status, **trace)
        except SendFailed as error:
            failure = error
            values = _schedule_retry(failures + 1, error)
        leased = row.filter_by(leased_until=lease)
        recording = leased.filter_by(position=feed.position).values(**values)
        is_recorded = False
        try:
            with self._database.transaction() as session:
                is_recorded = session.scalar(recording.returning(FeedPosition.source)) is not None
                session.execute(leased.values(leased_until=None))
        finally:
            if failure is not None:
                log.warning(
                    "webhook_failed",
                    **about,
                    status=failure.status,
                    **trace,
                    failures=values["failures"],
                    # A replay may have moved the position meanwhile, and then delivery goes on.
                    exhausted=is_recorded and values["retry_at"] is None,
                    error=str(failure),
                )
        return not values["failures"]

    def _secrets(self, webhook: Webhook) -> signing_secrets.SigningSecrets:
        try:
            return self.cipher.decrypt_as(signing_secrets.SigningSecrets, webhook.secret)
        except InvalidToken as error:
            raise SendFailed("no data key decrypts its secret") from error


def _is_wanted(webhook: Webhook, feed: FeedPosition, entry: Entry) -> bool:
    """Return whether the webhook subscribes to the event, and had begun when it happened."""
    if not webhook.subscribes_to(type_of(feed.source, entry.name)):
        return False
    if entry.position > feed.start_position:
        return True
    # A restored feed can be read from its beginning, and can give new events old positions.
    if entry.has_only_day:
        return entry.time.date() >= clock.day_of(feed.started_at)
    return entry.time >= feed.started_at


def _due_condition() -> ColumnElement[bool]:
    now = clock.now()
    return and_(
        FeedPosition.webhook.in_(select(Webhook.name).filter_by(suspended_at=None)),
        or_(FeedPosition.failures == 0, FeedPosition.retry_at <= now),
        or_(FeedPosition.leased_until.is_(None), FeedPosition.leased_until <= now),
    )


def _schedule_retry(failures: int, error: SendFailed) -> dict[str, Any]:
    """Return the column values that record a failed delivery and when, if ever, to retry it."""
    is_stopped = error.status == HTTPStatus.GONE or failures > len(RETRY_DELAYS_SECONDS)
    retry_at = None
    if not is_stopped:
        asked = min(error.retry_after_seconds, MAX_RETRY_AFTER_SECONDS)
        retry_at = clock.now() + timedelta(seconds=max(asked, RETRY_DELAYS_SECONDS[failures - 1]))
    # Truncate the error to fit the column, because it can contain a long host name.
    return {"failures": failures, "retry_at": retry_at, "error": str(error)[:200]}
