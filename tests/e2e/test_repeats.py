"""What a plain nameko service does over and over, one test for each."""

import json
from contextlib import closing

import pika
import pytest

from tests.e2e.shared import Platform
from tests.example_counts import examples
from tests.process import eventually

QUEUE = "metrics.subscription"


def test_a_poisoned_message_is_delivered_once(platform: Platform, before: int) -> None:
    had, delivered = platform.kept(), platform.broker.counted("redelivered")
    platform.offer((b"poison", {}))
    eventually(lambda: platform.kept() == had + 1, "the poison is kept")
    platform.report(2)
    platform.counts(before + 2)
    assert platform.broker.counted("redelivered") == delivered


def test_a_stop_in_the_midst_of_a_flow_loses_and_repeats_nothing(
    platform: Platform, before: int
) -> None:
    reported = 0
    for _ in range(examples(3)):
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
def test_crashes_of_a_consumer_set_no_innocent_message_aside(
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
    # One by one: had one of them ended the process, it would have been counted against that one.
    log = platform.running["metrics"].log.read_text(encoding="utf-8").splitlines()
    handled = [json.loads(line) for line in log if '"events_handled"' in line]
    assert [line["count"] for line in handled][-50:] == [1] * 50


def take_all_and_crash(platform: Platform, count: int) -> None:
    """Somebody is delivered so many messages, and dies with them."""
    with closing(pika.BlockingConnection(pika.URLParameters(platform.broker.uri))) as connection:
        for number, _ in enumerate(connection.channel().consume(QUEUE), start=1):
            if number == count:
                break


def given_up(platform: Platform) -> int:
    """How many messages the broker has set aside by itself."""
    lines = platform.broker.ctl("list_queues", "--no-table-headers", "name", "messages")
    (found,) = [line for line in lines.splitlines() if line.startswith(f"{QUEUE}.dead")]
    return int(found.split()[1])


@pytest.mark.long
def test_events_flow_as_soon_as_the_broker_is_back(platform: Platform, before: int) -> None:
    platform.broker.settle()
    platform.broker.kill()
    platform.report(3)
    platform.broker.start()
    # nameko would try again after half a minute.
    eventually(lambda: platform.conversations() == before + 3, "all is counted", 25)
