"""Opens snapshots of the databases, and lists the events in them that metrics has not yet counted.

`samtal verify` subtracts these events from the records before it compares them with the counters.
The snapshot of metrics is opened first, so everything that it has counted is also in the others.
"""

import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from typing import Any
from uuid import UUID

import click
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import migrate
from infra.events import feed_table, inbox
from infra.events.cursor import Cursor
from infra.events.event import Event, decode, routing_key
from infra.events.outbox import OutboxRow
from samtal.backup.snapshots import begin_snapshot
from samtal.installation.migrate import open_database
from services.metrics.counting import verification

COUNTED_SERVICES = ("membership", "campaign", "training")
UNIT_EVENTS = ("membership.unit_registered.v1", "membership.unit_changed.v1")
ROUTING_KEYS = [
    routing_key(event_type) for event_type in (*verification.COMPARED_EVENTS, *UNIT_EVENTS)
]
MAX_EVENTS = 30_000
"""The most uncounted events to read from one service. With more, the command waits."""
POLL_SECONDS = 1.0


@contextmanager
def wait_for_snapshots(
    settings: Config, wait_seconds: int
) -> Iterator[tuple[dict[str, Session], list[Event[Any]]]]:
    """Wait for metrics to count its present backlog, then yield snapshots and uncounted events.

    Without the wait, events that are never counted would be subtracted too, and a stalled metrics
    service would pass. Events that are published during the wait may remain uncounted.

    For example, events 1 and 2 are uncounted at first, and so are the backlog. A second later, 2
    and 3 are uncounted, so the wait goes on. It ends when 2 is counted, even if 3 is not.
    """
    deadline = time.monotonic() + wait_seconds
    # The events that were uncounted at the first listing and still are. None before that listing.
    backlog: set[UUID] | None = None
    while True:
        with open_snapshots(settings) as sessions:
            uncounted = list_uncounted(sessions)
            if uncounted is not None:  # None means that they were too many to list.
                uncounted_ids = {event.id for event in uncounted}
                if backlog is None:
                    backlog = uncounted_ids
                backlog &= uncounted_ids
                if not backlog:
                    yield sessions, uncounted
                    return
        if time.monotonic() >= deadline:
            raise click.ClickException(
                f"The counters were not compared, because metrics has not caught up in "
                f"{wait_seconds} s. Find the cause with samtal doctor, and then run: samtal verify"
            )
        time.sleep(POLL_SECONDS)


@contextmanager
def open_snapshots(settings: Config) -> Iterator[dict[str, Session]]:
    """Yield a read-only session for each service, whose data stays as it was when it was opened."""
    with ExitStack() as stack:
        sessions = {}
        for service in ("metrics", *COUNTED_SERVICES):
            database = stack.enter_context(open_database(settings, service))
            connection = stack.enter_context(database.engine.connect())
            begin_snapshot(connection)
            if not migrate.is_ready(connection, service):
                raise click.ClickException(
                    f"The schema of {service} is not current. Run: samtal migrate"
                )
            sessions[service] = stack.enter_context(Session(connection))
        yield sessions


def list_uncounted(sessions: Mapping[str, Session]) -> list[Event[Any]] | None:
    """Return the events that metrics has not counted, or None if they exceed MAX_EVENTS.

    They are either in a service's feed, or still in its outbox.
    """
    bodies = []
    for source in COUNTED_SERVICES:
        session = sessions[source]
        # Metrics has handled every event up to its cursor, and possibly some later ones.
        cursor = sessions["metrics"].get(Cursor, ("metrics", source))
        after = feed_table.resume_position(session, cursor.position, cursor.epoch) if cursor else 0
        page = feed_table.read(session, after, MAX_EVENTS, ROUTING_KEYS)
        feed_has_more = page.next < page.head
        outbox_is_too_long = page.pending > MAX_EVENTS
        if feed_has_more or outbox_is_too_long:
            return None
        unprocessed = inbox.unprocessed(sessions["metrics"], "metrics", source, page.entries)
        bodies += [entry.body for entry in unprocessed]
        unsent = session.scalars(select(OutboxRow.body).where(OutboxRow.name.in_(ROUTING_KEYS)))
        # An unsent event has no position in the feed yet. `decode` needs one, so make one up.
        bodies += [feed_table.with_position(body, page.head + 1, page.epoch) for body in unsent]
    return [decode(body) for body in bodies]
