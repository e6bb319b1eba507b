"""With RabbitMQ and PostgreSQL, every event is counted once despite common failures."""

import pytest

from tests.e2e.shared_platform import Platform
from tests.support.process import eventually

pytestmark = pytest.mark.extended


def test_reports_sent_while_broker_is_down_are_counted_promptly(
    platform: Platform, count_before: int
) -> None:
    members = members_total(platform)
    platform.running["membership"].stop()
    platform.broker.settle()
    platform.broker.kill()
    try:
        for _ in range(10):
            platform.report()
        assert platform.running["campaign"].call("GET", "campaign", "/health/ready").ok
        # A service can also start without the broker.
        platform.start("membership")
        platform.join()
    finally:
        platform.broker.start()
    # The timeout is shorter than plain nameko's 30-second reconnect delay.
    eventually(lambda: platform.conversations() == count_before + 10, "all is counted", 25)
    platform.assert_count(count_before + 10)
    assert members_total(platform) == members + 1


def members_total(platform: Platform) -> int:
    return int(platform.get("metrics", "/goals/members_total?unit=SE&year=2026")["value"])


def test_multiple_replicas_count_each_event_once(platform: Platform, count_before: int) -> None:
    extra = [platform.replica(name) for name in ("campaign", "metrics")]
    for number in range(40):
        platform.report(to=extra[0] if number % 2 else None)
    platform.assert_count(count_before + 40)
    for running in extra:
        assert running.stop() == 0
