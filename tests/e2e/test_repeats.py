"""Samtal avoids the redelivery loops and slow retries of a plain nameko service."""

import json
from contextlib import closing

import pika
import pytest

from tests.e2e.shared import Platform
from tests.example_counts import examples
from tests.process import eventually

QUEUE = "metrics.subscription"


def test_poison_message_is_not_redelivered(platform: Platform, before: int) -> None:
    had, delivered = platform.kept(), platform.broker.counted("redelivered")
    platform.offer((b"poison", {}))
    eventually(lambda: platform.kept() == had + 1, "the poison is kept")
    platform.report(2)
    platform.counts(before + 2)
    assert platform.broker.counted("redelivered") == delivered


def test_counts_stay_exact_when_service_stops_under_load(platform: Platform, before: int) -> None:
    reported = 0
    for _ in range(examples(9)):
        stopping = platform.running["metrics"].process
        for n in range(10**6):
            platform.report()
            reported += 1
            if n == 20:
                stopping.terminate()
            if stopping.poll() is not None:
                break
        assert stopping.returncode == 0
        platform.start("metrics")
    platform.counts(before + reported)


@pytest.mark.long
def test_consumer_crashes_do_not_dead_letter_valid_messages(
    platform: Platform, before: int
) -> None:
    platform.running["metrics"].stop()
    for _ in range(50):
        platform.report()
    eventually(platform.is_published, "all is in the queue")
    for _ in range(10):
        take_all_and_crash(platform, 50)
    assert platform.broker.counted("redelivered") > 0
    platform.start("metrics")
    platform.counts(before + 50)
    assert given_up(platform) == 0
    # Redelivered messages are handled one at a time, so a crash raises only the faulty message's
    # delivery count.
    log = platform.running["metrics"].log.read_text(encoding="utf-8").splitlines()
    handled = [json.loads(line) for line in log if '"events_handled"' in line]
    assert [line["count"] for line in handled][-50:] == [1] * 50


def take_all_and_crash(platform: Platform, count: int) -> None:
    """Consume `count` messages, then disconnect without acknowledging them."""
    with closing(pika.BlockingConnection(pika.URLParameters(platform.broker.uri))) as connection:
        for number, _ in enumerate(connection.channel().consume(QUEUE), start=1):
            if number == count:
                break


def given_up(platform: Platform) -> int:
    """Return the number of messages in the metrics service's dead-letter queue."""
    lines = platform.broker.ctl("list_queues", "--no-table-headers", "name", "messages")
    (dead_queue_line,) = [line for line in lines.splitlines() if line.startswith(f"{QUEUE}.dead")]
    return int(dead_queue_line.split()[1])


@pytest.mark.long
def test_events_flow_promptly_after_broker_restart(platform: Platform, before: int) -> None:
    platform.broker.settle()
    platform.broker.kill()
    platform.report(3)
    platform.broker.start()
    # The timeout is shorter than plain nameko's 30-second reconnect delay.
    eventually(lambda: platform.conversations() == before + 3, "all is counted", 25)
