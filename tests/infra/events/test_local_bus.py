"""Tests the embedded bus under continuous load."""

from unittest.mock import Mock

from infra.events.local_bus import Bus, Consumer


def test_continuous_publishing_does_not_block_retries() -> None:
    subscription = Mock(sources=["campaign"])
    bus = Bus()
    bus.feeds["campaign"] = Mock()
    consumer = Consumer(subscription, bus)
    rounds = []

    def publish_again(source: str, _: object) -> None:
        rounds.append(source)
        assert len(rounds) < 10, "the round does not end"
        consumer._wake(source)

    consumer._reader = Mock(run=publish_again, epochs={})
    consumer._losses = Mock()
    consumer._read_feeds()
    subscription.retry.assert_called_once()
    consumer._read_feeds()
    assert rounds == ["campaign", "campaign"], "what came meanwhile has the next round"
