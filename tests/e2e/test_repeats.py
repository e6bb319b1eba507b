"""Samtal avoids the redelivery loops of a plain nameko service."""

import json
from contextlib import closing

import pika
import pytest

from tests.e2e.shared_platform import Platform
from tests.support.process import eventually

pytestmark = pytest.mark.extended

QUEUE = "metrics.subscription"


def test_poison_is_dead_lettered_without_redelivery_or_blocking(
    platform: Platform, count_before: int
) -> None:
    as_json = {"content_type": "application/json"}
    poison = [
        *((body, as_json) for body in (b"\xff\xfe bad UTF-8", b"no JSON", b"")),
        (b"poison", {}),
        (b"{}", {"content_type": "text/html"}),
        (b'{"specversion":"1.0"}', {"headers": {"nameko.call_id_stack": 5}}),
    ]
    had = platform.dead_letter_count()
    delivered = platform.broker.counted("redelivered")
    platform.publish_raw(*poison)
    platform.report(2)
    eventually(
        lambda: platform.dead_letter_count() == had + len(poison), "the poison is dead-lettered"
    )
    platform.assert_count(count_before + 2)
    assert platform.broker.counted("redelivered") == delivered


def test_consumer_crashes_do_not_dead_letter_valid_messages(
    platform: Platform, count_before: int
) -> None:
    platform.running["metrics"].stop()
    for _ in range(20):
        platform.report()
    eventually(platform.is_published, "all is in the queue")
    for _ in range(10):
        take_all_and_crash(platform, 20)
    platform.start("metrics")
    platform.assert_count(count_before + 20)
    assert platform.queue_status(f"{QUEUE}.dead").message_count == 0
    # Redelivered messages are handled one at a time, so a crash raises only the faulty message's
    # delivery count.
    log = platform.running["metrics"].log.read_text(encoding="utf-8").splitlines()
    handled = [json.loads(line) for line in log if '"events_handled"' in line]
    assert [line["count"] for line in handled][-20:] == [1] * 20


def take_all_and_crash(platform: Platform, count: int) -> None:
    """Consume `count` messages, then disconnect without acknowledging them."""
    with closing(pika.BlockingConnection(pika.URLParameters(platform.broker.uri))) as connection:
        for number, _ in enumerate(connection.channel().consume(QUEUE), start=1):
            if number == count:
                break
