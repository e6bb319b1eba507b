from collections.abc import Iterable
from datetime import date
from itertools import count, repeat
from types import SimpleNamespace
from unittest.mock import Mock

import click
import pytest
import requests

from samtal.client import Refused
from samtal.demo import filler, organisation
from samtal.demo.progress import Progress
from samtal.demo.story_events import BatchItem, Request, Stage, StoryEvent
from tests.samtal.demo.plans import plan_of


@pytest.fixture(autouse=True)
def slow_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let ten seconds pass whenever the clock is read."""
    timing = SimpleNamespace(sleep=lambda _: None, monotonic=count(step=10).__next__)
    monkeypatch.setattr(filler, "time", timing)


def client_reporting(positions: Iterable[int], head: int) -> Mock:
    reports = ({"sources": [{"position": at, "behind_events": head - at}]} for at in positions)
    return Mock(get=Mock(side_effect=reports))


def test_demo_waits_for_subscriber_while_it_makes_progress() -> None:
    client = client_reporting(range(101), head=100)
    filler.wait_for_events(client, "training")
    assert client.get.call_count == 101


def test_demo_names_subscriber_that_has_stalled() -> None:
    with pytest.raises(click.ClickException, match="training has stopped handling events"):
        filler.wait_for_events(client_reporting(repeat(5, 100), head=100), "training")


def fill(client: Mock, *events: StoryEvent, filled_until: date | None = None) -> list[str]:
    demo = filler.Filler(client, Progress("Filling"), filled_until)
    demo.fill([Stage("Events", events)])
    return demo.refusals


def refusal(status: int) -> Refused:
    response = requests.Response()
    response.status_code = status
    return Refused("campaign", "POST /first", response)


def test_only_new_days_are_sent_and_items_share_batch() -> None:
    client = Mock(post=Mock(return_value={"rejected": 0}))
    events = [
        StoryEvent(date(2026, 1, n), [BatchItem("campaign", "/batch", {"n": n})]) for n in (1, 2, 3)
    ]
    fill(client, *events, filled_until=date(2026, 1, 1))
    client.post.assert_called_once_with("campaign", "/batch", {"items": [{"n": 2}, {"n": 3}]})


def test_conflict_is_skipped_but_server_error_is_raised() -> None:
    event = StoryEvent(
        date(2026, 1, 1), [Request("campaign", path, {}) for path in ("/first", "/next")]
    )
    client = Mock(call=Mock(side_effect=[refusal(409), {}]))
    assert len(fill(client, event)) == 1
    assert client.call.call_count == 2
    with pytest.raises(Refused):
        fill(Mock(call=Mock(side_effect=refusal(500))), event)


def test_missing_branches_are_added_and_unused_ones_closed() -> None:
    plan = plan_of(date(2026, 7, 1), 0.0005)
    stored = {plan.demo.code: True, "0509": True, "0512": False}
    client = Mock(pages=Mock(return_value=[{"code": c, "open": o} for c, o in stored.items()]))
    (event,) = organisation.units(plan)
    event.steps[0](client)
    added = {call.args[2]["code"] for call in client.post.call_args_list}
    assert added == {branch.code for branch in plan.branches[1:]}
    assert [call.args[2] for call in client.call.call_args_list] == ["/units/0509"]
