"""Samtal loses no events in the situations where a plain nameko service does."""

import signal
from contextlib import closing

import pika
import psycopg2
import pytest

from infra.transport.rabbitmq.topology import queues
from tests.chaos.proxy import Withheld, withheld
from tests.e2e.shared_platform import Platform
from tests.support.process import eventually

FAILS = "the commit fails"


@pytest.mark.extended
def test_event_is_not_lost_when_handler_raises(platform: Platform, count_before: int) -> None:
    dead_letters_before = platform.dead_letter_count()
    add_failing_trigger(platform, "BEFORE INSERT ON day_counter", "TRIGGER", "")
    try:
        platform.report(4, unit="0114")
        eventually(
            lambda: platform.dead_letter_count() > dead_letters_before, "the event is dead-lettered"
        )
    finally:
        drop_failing_trigger(platform)
    platform.assert_count(count_before + 4)


@pytest.mark.extended
def test_event_is_not_lost_when_commit_fails(platform: Platform, count_before: int) -> None:
    dead_letters_before = platform.dead_letter_count()
    deferred = "DEFERRABLE INITIALLY DEFERRED"
    add_failing_trigger(platform, "AFTER INSERT ON day_counter", "CONSTRAINT TRIGGER", deferred)
    try:
        platform.report(6, unit="0180")
        eventually(
            lambda: platform.dead_letter_count() > dead_letters_before, "the event is dead-lettered"
        )
    finally:
        drop_failing_trigger(platform)
    platform.assert_count(count_before + 6)


def add_failing_trigger(platform: Platform, when: str, kind: str, deferred: str) -> None:
    """Add a trigger that makes `day_counter` inserts fail, immediately or at commit."""
    platform.database.execute(
        "CREATE FUNCTION fails() RETURNS trigger LANGUAGE plpgsql "
        f"AS $$ BEGIN RAISE EXCEPTION '{FAILS}'; END $$",
        f"CREATE {kind} fails {when} {deferred} FOR EACH ROW EXECUTE FUNCTION fails()",
        database="metrics",
    )


def drop_failing_trigger(platform: Platform) -> None:
    """Remove the trigger that `add_failing_trigger` installed."""
    platform.database.execute(
        "DROP TRIGGER fails ON day_counter", "DROP FUNCTION fails", database="metrics"
    )


CONTENT_TYPES = (
    {},
    {"content_type": "application/cloudevents+json"},
    {"content_type": "text/html"},
    {"content_type": "application/x-python-serialize"},
    {"content_type": "application/json", "content_encoding": "no-such-encoding"},
)


@pytest.mark.extended
def test_valid_event_is_counted_regardless_of_content_type(
    platform: Platform, count_before: int
) -> None:
    platform.report()
    platform.publish_raw(
        *((platform.forged_event(count=3), properties) for properties in CONTENT_TYPES)
    )
    platform.assert_count(count_before + 1 + 3 * len(CONTENT_TYPES))


def test_event_is_counted_even_if_published_before_queue_exists(
    platform: Platform, count_before: int
) -> None:
    platform.running["metrics"].stop()
    platform.delete_queues("metrics.subscription", "metrics.subscription.dead")
    platform.report(7)
    eventually(platform.is_published, "campaign has published all")
    platform.start("metrics")
    platform.assert_count(count_before + 7)


@pytest.mark.extended
def test_event_is_counted_once_when_broker_confirmation_is_lost(
    platform: Platform, count_before: int
) -> None:
    platform.report(2)
    platform.assert_count(count_before + 2)
    lost = Withheld("broker", b"campaign.events")
    platform.to_broker.withhold(lost)
    platform.report(9)
    with withheld([platform.to_broker], lost):
        pass
    eventually(platform.is_published, "campaign has published all")
    platform.assert_count(count_before + 11)


@pytest.mark.extended
def test_service_does_not_ack_messages_of_another_service(
    platform: Platform, count_before: int
) -> None:
    for name in ("training", "metrics"):
        platform.running[name].stop()
    both = platform.host(["training", "metrics"], platform.ports)
    platform.running |= {"training": both, "metrics": both}
    with closing(psycopg2.connect(platform.database.url("metrics"))) as held:
        held.cursor().execute("LOCK TABLE processed_events")
        platform.join()
        platform.report(8)
        eventually(lambda: platform.is_current("training"), "training is current")
        both.kill()
    platform.start("training", "metrics")
    platform.assert_count(count_before + 8)


@pytest.mark.extended
def test_no_event_is_lost_when_active_queue_is_deleted(
    platform: Platform, count_before: int
) -> None:
    platform.delete_queues("metrics.subscription")
    for _ in range(5):
        platform.report(2)
    platform.assert_count(count_before + 10)


@pytest.mark.extended
def test_queue_left_unbound_by_another_replica_is_bound(
    platform: Platform, count_before: int
) -> None:
    metrics = platform.running["metrics"].process
    metrics.send_signal(signal.SIGSTOP)
    try:
        platform.delete_queues("metrics.subscription")
        # A replica schedules the catch-up, declares the queue, and is killed.
        platform.database.execute("UPDATE cursor SET behind = true", database="metrics")
        _, queue = queues("metrics")
        with closing(pika.BlockingConnection(pika.URLParameters(platform.broker.uri))) as other:
            other.channel().queue_declare(queue.name, durable=True, arguments=queue.declared())
        platform.report(2)
    finally:
        metrics.send_signal(signal.SIGCONT)
    platform.assert_count(count_before + 2)
    platform.report(3)
    platform.assert_count(count_before + 5)
