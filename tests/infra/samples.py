"""Sample events of a fictional service, and helpers to publish them."""

from dataclasses import dataclass
from typing import Any
from uuid import uuid4

from infra.database import Database
from infra.events import feed_table, outbox
from infra.events.event import DomainEvent, Event, decode


class SampleEvent(DomainEvent, source="sample"):
    """The base class for the sample service's events."""


@dataclass(frozen=True)
class ThingHappened(SampleEvent, subject="thing/{number}"):
    """A sample event, identified by `number`."""

    number: int
    note: str | None = None


@dataclass(frozen=True)
class ThingUntold(SampleEvent, subject="thing/{number}", anonymous=True):
    """A sample anonymous event."""

    number: int


def event(position: int, number: int = 1, *, epoch: str = "e", **data: Any) -> Event[Any]:
    """Build a sample event as a consumer would receive it."""
    found = {"number": number, **data}
    return Event(uuid4(), "sample", "sample.thing_happened.v1", "", found, position, epoch)


def published(database: Database, *numbers: int) -> list[Event[Any]]:
    """Publish one sample event per number, and return all events in the feed."""
    for number in numbers:
        with database.transaction() as session:
            outbox.append(session, ThingHappened(number))
    with database.transaction() as session:
        outbox.sequence(session)
    with database.read_only() as session:
        page = feed_table.read(session, 0, 5000)
    return [decode(entry.body) for entry in page.entries]
