"""Delivers events to webhooks in order, and retries failures with backoff."""

import time
from collections.abc import Callable, Collection, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import timedelta
from threading import Event
from typing import Any, NamedTuple

import click
import structlog
from cryptography.fernet import InvalidToken
from sqlalchemy import or_, select, update

from infra import clock
from infra.config import SERVICES
from infra.database import DATABASE_ERRORS, Database
from infra.observability import outages
from infra.observability.logging import DEDUPLICATOR
from infra.security.encryption import Cipher
from samtal.client import Refused, Unreachable
from samtal.webhook import signing_secrets
from samtal.webhook.sender import SendFailed, send
from samtal.webhook.store import NAME, FeedPosition, Webhook
from samtal.webhook.url_policy import Network

RETRY_DELAYS_SECONDS = (5, 60, 300, 1800, 7200, 18_000, 36_000, 72_000, 86_400)
"""The retry delays, nearly three days in total.

After the last retry, delivery stops until an operator runs `samtal webhook replay`.
"""

PARALLEL_DELIVERIES = 20
POLL_SECONDS = 0.5
ERROR_PAUSE_SECONDS = 5.0
"""The pause after an error in reading a feed or using the database."""

LOG_SUMMARY_SECONDS = 60.0

ReadFeed = Callable[[str, int, str], Mapping[str, Any]]
"""A function that takes a source, position and epoch and returns the next feed page."""

log = structlog.get_logger("samtal.webhook")


class Key(NamedTuple):
    webhook: str
    source: str


class Deliverer:
    """Delivers feed events to all webhooks. Only one process may run it at a time."""

    def __init__(
        self, database: Database, cipher: Cipher, read: ReadFeed, allowed: Collection[Network]
    ) -> None:
        self._database, self._cipher, self._read, self._allowed = database, cipher, read, allowed

    def run(self, stop: Event) -> None:
        """Deliver until `stop` is set. A slow webhook does not delay the others."""
        running: dict[Key, Future[None]] = {}
        summary_at = time.monotonic() + LOG_SUMMARY_SECONDS
        with ThreadPoolExecutor(PARALLEL_DELIVERIES) as pool:
            while not stop.wait(POLL_SECONDS):
                for key in self._due():
                    if key not in running or running[key].done():
                        running[key] = pool.submit(self._deliver_all, key, stop)
                outages.log_reminders()
                if time.monotonic() >= summary_at:
                    DEDUPLICATOR.log_repeats()
                    summary_at = time.monotonic() + LOG_SUMMARY_SECONDS
        DEDUPLICATOR.log_repeats()

    def deliver(self, key: Key) -> bool:
        """Deliver the next page of events to one webhook.

        Returns False if there were no new events, or if the page was not delivered completely.
        """
        with self._database.read_only() as session:
            feed, webhook = session.get(FeedPosition, key), session.get(Webhook, key.webhook)
        if feed is None or webhook is None:
            # The webhook was removed concurrently.
            return False
        events = self._read(key.source, feed.position, feed.epoch)["items"]
        outages.feed(NAME, key.source).succeeded()
        for event in events:
            is_subscribed = event["type"] in webhook.events
            if is_subscribed:
                try:
                    send(webhook.url, self._secrets(webhook), event, self._allowed)
                except SendFailed as error:
                    self._record_failure(feed, error)
                    return False
            if (is_subscribed or event is events[-1]) and not self._advance(feed, event):
                return False
        return bool(events)

    def _secrets(self, webhook: Webhook) -> list[str]:
        # Read them for each event, because a rotation can happen in the middle of a page.
        with self._database.read_only() as session:
            encrypted = (session.get(Webhook, webhook.name) or webhook).secret
        try:
            return signing_secrets.valid_at(self._cipher.decrypt(encrypted), clock.now())
        except InvalidToken as error:
            raise SendFailed("no data key decrypts its secret") from error

    def _due(self) -> list[Key]:
        is_due = or_(FeedPosition.failures == 0, FeedPosition.retry_at <= clock.now())
        query = select(FeedPosition.webhook, FeedPosition.source).where(is_due)
        try:
            with self._database.read_only() as session:
                due = [Key(*row) for row in session.execute(query)]
        except DATABASE_ERRORS as error:
            outages.database(NAME).failed(error)
            return []
        outages.database(NAME).succeeded()
        for source in set(SERVICES) - {key.source for key in due}:
            # Nothing reads this feed any more, so no read would end its outage.
            outages.feed(NAME, source).succeeded()
        return due

    def _deliver_all(self, key: Key, stop: Event) -> None:
        try:
            while not stop.is_set() and self.deliver(key):
                pass
        except Exception as error:
            # Log the error here, because the thread pool would swallow it.
            _log_pause(key, error)
            stop.wait(ERROR_PAUSE_SECONDS)

    def _record_failure(self, feed: FeedPosition, error: SendFailed) -> None:
        failures = feed.failures + 1
        stopped = error.gone or failures > len(RETRY_DELAYS_SECONDS)
        retry_at = None
        if not stopped:
            retry_at = clock.now() + timedelta(seconds=RETRY_DELAYS_SECONDS[failures - 1])
        # Truncate the error to fit the column, because it can contain a long host name.
        self._update(feed, failures=failures, retry_at=retry_at, error=str(error)[:200])
        log.warning(
            "webhook_failed",
            webhook=feed.webhook,
            source=feed.source,
            position=feed.position,
            failures=failures,
            set_aside=stopped,
            error=str(error),
        )

    def _advance(self, feed: FeedPosition, event: Mapping[str, Any]) -> bool:
        new = {"position": event["position"], "epoch": event["epoch"]}
        updated = self._update(feed, **new, failures=0, retry_at=None, error=None)
        feed.position, feed.failures = event["position"], 0
        return updated

    def _update(self, feed: FeedPosition, **values: Any) -> bool:
        """Update the webhook's feed position row, and return True on success.

        Returns False if the stored position no longer equals `feed.position`. This keeps the
        deliverer from overwriting an operator's change.
        """
        statement = update(FeedPosition).where(
            FeedPosition.webhook == feed.webhook,
            FeedPosition.source == feed.source,
            FeedPosition.position == feed.position,
        )
        with self._database.transaction() as session:
            result = session.execute(statement.values(**values))
            return bool(result.rowcount)  # type: ignore[attr-defined]


def _log_pause(key: Key, error: Exception) -> None:
    if isinstance(error, DATABASE_ERRORS):
        outages.database(NAME).failed(error)
    elif isinstance(error, Unreachable) or (isinstance(error, Refused) and error.status >= 500):
        outages.feed(NAME, key.source).failed(ConnectionError(error.message))
    else:
        message = error.message if isinstance(error, click.ClickException) else type(error).__name__
        log.warning("webhook_paused", webhook=key.webhook, source=key.source, error=message)
