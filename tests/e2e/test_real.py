"""With RabbitMQ and PostgreSQL, every event is counted once despite common failures."""

import pytest

from tests.e2e.shared import Platform
from tests.process import eventually


@pytest.mark.long
def test_reports_sent_while_broker_is_down_are_counted_later(
    platform: Platform, before: int
) -> None:
    platform.broker.settle()
    platform.broker.kill()
    for _ in range(50):
        platform.report()
    assert platform.running["campaign"].call("GET", "campaign", "/health/ready").ok
    platform.broker.start()
    platform.counts(before + 50)


@pytest.mark.long
def test_service_can_start_while_broker_is_down(platform: Platform, before: int) -> None:
    platform.running["campaign"].stop()
    platform.broker.settle()
    platform.broker.kill()
    platform.start("campaign")
    platform.report(5)
    platform.broker.start()
    platform.counts(before + 5)


@pytest.mark.parametrize("service", ["campaign", "metrics"])
@pytest.mark.long
def test_counts_stay_exact_when_service_is_killed_under_load(
    platform: Platform, before: int, service: str
) -> None:
    reporter = platform.replica("campaign")
    for number in range(120):
        platform.report(to=reporter)
        if number == 60:
            platform.running[service].kill()
    platform.start(service)
    platform.counts(before + 120)
    reporter.stop()


@pytest.mark.long
def test_multiple_replicas_count_each_event_once(platform: Platform, before: int) -> None:
    extra = [platform.replica(name) for name in ("campaign", "metrics", "metrics")]
    for number in range(200):
        platform.report(to=extra[0] if number % 2 else None)
    platform.counts(before + 200)
    for running in extra:
        assert running.stop() == 0


def test_poison_messages_are_dead_lettered_without_blocking_others(
    platform: Platform, before: int
) -> None:
    had = platform.kept()
    platform.offer(
        (b"\xff\xfe", {}),
        (b"{}", {"content_type": "text/html"}),
        (b'{"specversion":"1.0"}', {"headers": {"nameko.call_id_stack": 5}}),
    )
    platform.report(7)
    eventually(lambda: platform.conversations() == before + 7, "the good one is counted")
    eventually(lambda: platform.kept() == had + 3, "the bad ones are kept")
