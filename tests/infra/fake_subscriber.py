"""A test subscription whose handler fails on demand, and dead letter helpers."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import select, update
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events import feed_table
from infra.events.dead_letters import DeadLetter
from infra.events.event import Event
from infra.events.subscription import Handler, Subscription
from infra.localisation import clock
from tests.infra.samples import published

TYPE = "sample.thing_happened.v1"


@dataclass(frozen=True, kw_only=True)
class ThingData:
    number: int


class FakeSubscriber:
    """A test subscription whose handler records the number in each sample event.

    Add a number to `self.poison` to make the handler fail on that event.
    """

    def __init__(self, database: Database) -> None:
        self.handled: list[int] = []
        self.poison: set[int] = set()
        self.is_database_down = False
        self.subscription = Subscription("sub", database)
        self.subscription.add(Handler(TYPE, ThingData, self.handle))

    def handle(self, session: Session, events: list[Event[ThingData]]) -> None:
        if self.is_database_down:
            raise OperationalError("", {}, Exception("the database is away"))
        numbers = [event.data.number for event in events]
        for number in numbers:
            if number in self.poison:
                raise RuntimeError(f"cannot take {number}")
        session.connection().exec_driver_sql("SELECT 1")
        self.handled += numbers


def handle_messages(subscription: Subscription, messages: Iterable[bytes]) -> None:
    """Decode and handle the messages, as a consumer does."""
    subscription.handle([subscription.read(body) for body in messages])


def stored_dead_letters(database: Database) -> list[DeadLetter]:
    with database.read_only() as session:
        return list(session.scalars(select(DeadLetter)))


def publish_bodies(database: Database, *numbers: int) -> list[bytes]:
    published(database, *numbers)
    with database.read_only() as session:
        return [entry.body for entry in feed_table.read(session, 0, 5000).entries]


def schedule_retry(database: Database) -> None:
    """Make all scheduled retries due now."""
    with database.transaction() as session:
        session.execute(
            update(DeadLetter)
            .where(DeadLetter.retry_at.is_not(None))
            .values(retry_at=clock.now() - timedelta(seconds=1))
        )
