"""A batch of events deadlocks neither with a request nor with another replica's batch."""

from functools import partial

import pytest
from sqlalchemy import event as sqlalchemy_event
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra.database import Database, advisory_lock_by_hash
from infra.events.event import Event
from infra.events.inbox import BLOCK_POSITIONS
from infra.events.subscription import Handler, Subscription
from tests.infra.fake_subscriber import TYPE, FakeSubscriber, ThingData
from tests.infra.samples import event
from tests.support.concurrency import run_interrupted

pytestmark = pytest.mark.parametrize("database", ["postgresql"], indirect=True)

MEMBER = b"member"
SEAT = b"seat"


def locking_subscription(database: Database, *, share: bool = False) -> Subscription:
    """Return a subscription with one handler that locks a member, and one that locks a seat."""

    def lock(name: bytes, session: Session, _events: object) -> None:
        advisory_lock_by_hash(session, name)
        session.connection().exec_driver_sql(f"SELECT '{name.decode()} is locked'")

    subscription = Subscription("sub", database, handlers_share_commit=share)
    for name in (MEMBER, SEAT):
        subscription.add(Handler(name.decode(), ThingData, partial(lock, name)))
    return subscription


def batch(*names: bytes, source: str = "sample") -> list[Event[object]]:
    return [
        event(position)._replace(type=name.decode(), source=source)
        for position, name in enumerate(names, 1)
    ]


def test_second_handler_of_a_batch_does_not_deadlock_with_a_request(database: Database) -> None:
    subscription = locking_subscription(database)
    events = batch(SEAT, MEMBER)
    handled: list[Event[object]] = []

    def enrol() -> None:
        with database.transaction() as session:
            advisory_lock_by_hash(session, MEMBER)
            advisory_lock_by_hash(session, SEAT)

    run_interrupted(
        database, lambda: handled.extend(subscription.handle(events)), enrol, after="seat is locked"
    )

    assert handled == events


def test_replicas_with_different_sources_do_not_deadlock_in_their_handlers(
    database: Database,
) -> None:
    subscription = locking_subscription(database, share=True)
    one = batch(SEAT, MEMBER)
    other = batch(MEMBER, SEAT, source="other")
    handled: list[Event[object]] = []

    run_interrupted(
        database,
        lambda: handled.extend(subscription.handle(one)),
        lambda: handled.extend(subscription.handle(other)),
        after="seat is locked",
    )

    assert {new.id for new in handled} == {new.id for new in one + other}


def test_replicas_do_not_deadlock_on_a_stored_and_a_new_block_of_markers(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    def handle(*positions: int) -> None:
        events = [event(number)._replace(data=ThingData(number=number)) for number in positions]
        fake_subscriber.subscription.handle(events)

    def handle_two_batches() -> None:
        handle(2)
        handle(3, stored + 2)

    stored = BLOCK_POSITIONS + 1
    handle(stored)

    run_interrupted(
        database, partial(handle, 1, stored + 1), handle_two_batches, after="FOR UPDATE"
    )

    assert sorted(fake_subscriber.handled) == [1, 2, 3, stored, stored + 1, stored + 2]


def test_outage_in_one_handler_leaves_only_its_own_events_to_be_handled_again(
    database: Database, fake_subscriber: FakeSubscriber
) -> None:
    subscription = locking_subscription(database)
    subscription.add(Handler(TYPE, ThingData, fake_subscriber.handle))
    events = [*batch(SEAT), event(2)._replace(data=ThingData(number=2))]
    fake_subscriber.is_database_down = True
    with pytest.raises(OperationalError):
        subscription.handle(events)
    fake_subscriber.is_database_down = False

    assert subscription.handle(events) == events[1:]


@pytest.mark.parametrize(("share", "expected"), [(False, 2), (True, 1)])
def test_batch_takes_one_commit_for_each_handler_unless_they_share_one(
    database: Database, share: bool, expected: int
) -> None:
    commits: list[object] = []
    sqlalchemy_event.listen(database.engine, "commit", commits.append)

    locking_subscription(database, share=share).handle(batch(SEAT, MEMBER, SEAT, MEMBER))

    assert len(commits) == expected
