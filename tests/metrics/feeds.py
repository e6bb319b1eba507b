"""Runs the metrics handlers over in-memory feeds, without a running service or broker."""

from collections.abc import Callable, Collection, Sequence
from typing import Any
from uuid import uuid4

import orjson
from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from infra.database import Base, Database
from infra.events.event import Event
from infra.events.feed_table import Entry, Page
from infra.events.inbox import ProcessedEvents
from infra.events.subscription import Handler
from services.metrics.rebuilds.job import Plan, rebuilt_models
from services.metrics.service import MetricsService
from tests.infra.fake_subscriber import handle_messages
from tests.support.handlers import subscription_of


class MemoryFeed:
    """An in-memory event feed. Tests can set `before_read` to run code before each read."""

    def __init__(self, source: str) -> None:
        self.source = source
        self.epoch = "first"
        self.ends: dict[str, int] = {}
        """The last surviving position of each earlier epoch."""
        self.time = "2026-01-01T00:00:01Z"
        self.entries: list[Entry] = []
        self.before_read: Callable[[int], object] = lambda _: None

    def publish(self, name: str, data: dict[str, Any]) -> None:
        """Append a version 1 event to the feed."""
        position = len(self.entries) + 1
        event_id = uuid4()
        body = orjson.dumps(
            {
                "id": event_id,
                "source": f"/{self.source}",
                "type": f"{self.source}.{name}.v1",
                "time": self.time,
                "data": data,
                "position": position,
                "epoch": self.epoch,
            }
        )
        self.entries.append(Entry(position, event_id, name, body, self.epoch))

    def read(
        self, after: int, limit: int, names: Collection[str] | None = None, epoch: str | None = None
    ) -> Page:
        """Return a page of events after the given position, like `Feed.read`."""
        self.before_read(after)
        if epoch is not None and epoch != self.epoch:
            after = min(after, self.ends.get(epoch, 0))
        page = self.entries[after : after + limit]
        matching = [entry for entry in page if names is None or entry.name in names]
        return Page(matching, after + len(page), len(self.entries), self.epoch, 0)


class Metrics:
    """The metrics event handlers, connected to one database and in-memory feeds."""

    def __init__(self, database: Database) -> None:
        self.database = database
        self.feeds = {name: MemoryFeed(name) for name in ("membership", "campaign", "training")}
        self.subscription = subscription_of(MetricsService(), database)
        self.delivered = dict.fromkeys(self.feeds, 0)

    def deliver(self, limit: int = 10**9) -> None:
        """Handle the undelivered events. `limit` is the maximum number per feed."""
        for name, feed in self.feeds.items():
            after = self.delivered[name]
            news = feed.entries[after : after + limit]
            self.handle(news)
            self.delivered[name] = after + len(news)

    def handle(self, entries: Sequence[Entry]) -> None:
        """Pass the entries to the subscription in batches of 500."""
        for start in range(0, len(entries), 500):
            handle_messages(
                self.subscription, [entry.body for entry in entries[start : start + 500]]
            )

    def plan(self) -> Plan:
        """Return the plan for rebuilding all counter tables."""
        return Plan(self.subscription, self.feeds)

    def failing_once(self, event_type: str, error: Exception) -> Handler:
        """Replace the event type's handler with one that raises the given error.

        Returns the replaced handler, so that the test can restore it.
        """
        before = self.subscription.handlers[event_type]

        def fail(_session: Session, _events: list[Event[object]]) -> None:
            raise error

        self.subscription.add(Handler(event_type, before.data_class, fail))
        return before


def rows(database: Database, *models: type[Base]) -> dict[str, list[tuple[Any, ...]]]:
    """Return the sorted rows of the given models' tables, keyed by table name.

    Without models, reads all counter tables and the table of handled events. Counter rows that are
    zero are omitted, because their presence depends on how events were batched.
    """
    rows_by_table = {}
    with database.read_only() as session:
        for model in models or (*rebuilt_models(), ProcessedEvents):
            table = model.__table__
            keys = list(table.primary_key.columns)  # type: ignore[attr-defined]
            query = select(table).order_by(*keys)
            if "value" in table.c:
                query = query.where(
                    or_(*(table.c[n] != 0 for n in ("value", "own") if n in table.c))
                )
            rows_by_table[model.__tablename__] = [tuple(row) for row in session.execute(query)]
    return rows_by_table
