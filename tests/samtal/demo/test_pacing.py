"""Tests that the demo waits for a slow subscriber, but not for a stalled one."""

from collections.abc import Iterable
from itertools import count, repeat
from types import SimpleNamespace
from unittest.mock import Mock

import click
import pytest

from samtal.demo import pacing


@pytest.fixture(autouse=True)
def slow_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let ten seconds pass whenever the clock is read."""
    timing = SimpleNamespace(sleep=lambda _: None, monotonic=count(step=10).__next__)
    monkeypatch.setattr(pacing, "time", timing)


def client_reporting(positions: Iterable[int], head: int) -> Mock:
    reports = ({"sources": [{"position": at, "behind_events": head - at}]} for at in positions)
    return Mock(get=Mock(side_effect=reports))


def test_demo_waits_for_subscriber_while_it_makes_progress() -> None:
    client = client_reporting(range(101), head=100)
    pacing.wait_for_events(client, "training")
    assert client.get.call_count == 101


def test_demo_names_subscriber_that_has_stalled() -> None:
    with pytest.raises(click.ClickException, match="training has stopped handling events"):
        pacing.wait_for_events(client_reporting(repeat(5, 100), head=100), "training")
