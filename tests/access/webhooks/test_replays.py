"""Tests where a replay moves a webhook and what it says, and the metrics, with a real feed."""

from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from math import isnan
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import time_machine
from prometheus_client import REGISTRY
from sqlalchemy import insert

from infra.core.errors import Invalid, Unavailable
from infra.database import Database
from infra.events import epochs, outbox
from infra.events.feed import LocalFeed
from infra.formats import json
from services.access.webhooks import replays
from services.access.webhooks.deliverer import Deliverer
from services.access.webhooks.gauges import read_webhook_gauges
from services.access.webhooks.models import FeedPosition, Webhook
from services.access.webhooks.schemas import FeedReplay, ReplayRequest
from tests.access.webhooks.deliverers import CIPHER, FEED, HERE
from tests.access.webhooks.sample_site import Site, site, with_atlas
from tests.support.databases import new_database

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""


def day(number: int) -> datetime:
    return datetime(2026, 5, number, 12, tzinfo=UTC)


def publish(campaign: Database, number: int, name: str = "conversation_logged") -> None:
    event_id = uuid4()
    body = json.dumps({"id": event_id, "time": day(number)}).decode()
    row = {"event_id": event_id, "name": name, "time": day(number), "body": body}
    with campaign.transaction() as session:
        session.execute(insert(outbox.OUTBOX), row)
        outbox.sequence(session)


@pytest.fixture
def campaign(tmp_path: Path) -> Iterator[Database]:
    """A feed whose event n is from n May. The webhook wants all five except the fourth."""
    with closing(new_database(f"sqlite:///{tmp_path}/campaign.db", "campaign")) as database:
        for number in range(1, 6):
            publish(database, number, "area_assigned" if number == 4 else "conversation_logged")
        yield database


class Atlas:
    """The webhook `atlas`, which begins at the start of campaign's feed."""

    def __init__(self, database: Database, campaign: Database, site: Site) -> None:
        self.database = database
        self.deliverer = Deliverer(database, CIPHER, {"campaign": LocalFeed(campaign)}, HERE)
        self._site = site

    def deliver(self) -> list[int]:
        """Deliver what is waiting, and return those events' positions."""
        self._site.events.clear()
        while self.deliverer.deliver(FEED):
            pass
        return [event["position"] for event in self._site.events]

    def replay(self, **fields: Any) -> FeedReplay:
        request = ReplayRequest(**fields)
        with self.database.transaction() as session:
            (feed,) = replays.choose_feeds(session, "atlas", request)
            move = replays.plan(self.deliverer, session.get_one(Webhook, "atlas"), feed, request)
            (replay,) = replays.apply(session, "atlas", request, [move])
        return replay

    def gauge(self, name: str) -> float | None:
        read_webhook_gauges(self.database, self.deliverer)
        return REGISTRY.get_sample_value(f"samtal_webhook_{name}", FEED._asdict())


@pytest.fixture
def atlas(tmp_path: Path, campaign: Database, site: Site) -> Iterator[Atlas]:
    with closing(with_atlas(f"sqlite:///{tmp_path}/access.db", CIPHER, site.url)) as database:
        yield Atlas(database, campaign, site)


def test_replay_since_sends_the_events_that_it_has_counted(atlas: Atlas) -> None:
    atlas.deliver()
    assert atlas.replay(since=day(2)) == FeedReplay(
        source="campaign", from_position=5, to_position=1, count=3, is_count_exact=True
    )
    assert atlas.deliver() == [2, 3, 5]


def test_replay_since_skips_no_waiting_event(atlas: Atlas) -> None:
    assert atlas.replay(since=day(3)).count == 0
    assert atlas.deliver() == [1, 2, 3, 5]


def test_replay_since_reaches_before_the_webhook_was_added(atlas: Atlas) -> None:
    with atlas.database.transaction() as session:
        feed = session.get_one(FeedPosition, FEED)
        feed.position = feed.start_position = 5
        feed.started_at = day(6)
    atlas.replay(since=day(3))
    assert atlas.deliver() == [3, 5]


def test_replay_after_counts_the_skipped_events(atlas: Atlas) -> None:
    assert atlas.replay(after=4).count == 3
    assert atlas.deliver() == [5]


def test_replay_after_skips_an_event_of_a_new_epoch(atlas: Atlas, campaign: Database) -> None:
    atlas.deliver()
    with campaign.transaction() as session:
        epochs.begin(session)
    publish(campaign, 6)
    publish(campaign, 7)
    atlas.replay(after=6)
    assert atlas.deliver() == [7]


def test_long_replay_gives_an_upper_limit(atlas: Atlas, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(replays, "MAX_COUNTED_EVENTS", 2)
    atlas.deliver()
    replay = atlas.replay(after=0)
    assert replay.count == 5
    assert not replay.is_count_exact


def test_position_beyond_the_feed_is_refused(atlas: Atlas) -> None:
    with pytest.raises(Invalid, match="ends at position 5"):
        atlas.replay(after=6)
    assert atlas.deliver() == [1, 2, 3, 5]
    assert atlas.replay(after=5).count == 0


def test_time_and_position_cannot_be_combined(atlas: Atlas) -> None:
    with pytest.raises(Invalid, match="not both"):
        atlas.replay(after=1, since=day(1))


def test_replay_needs_the_feed(atlas: Atlas) -> None:
    atlas.deliverer = Deliverer(atlas.database, CIPHER, {}, HERE)
    with pytest.raises(Unavailable, match="campaign does not answer"):
        atlas.replay(after=0)


def test_metrics_show_failures_and_the_age_of_the_next_wanted_event(
    atlas: Atlas, site: Site
) -> None:
    atlas.replay(after=3)
    site.status = 500
    atlas.deliver()
    assert atlas.gauge("failures") == 1
    with time_machine.travel(day(5) + timedelta(seconds=90), tick=False):
        assert atlas.gauge("lag_seconds") == 90

    site.status = 204
    atlas.replay(after=3)
    atlas.deliver()
    assert atlas.gauge("failures") == 0
    assert atlas.gauge("lag_seconds") == 0


def test_lag_is_unknown_without_the_feed(atlas: Atlas) -> None:
    atlas.deliverer = Deliverer(atlas.database, CIPHER, {}, HERE)
    assert isnan(atlas.gauge("lag_seconds") or 0)


def test_removed_webhook_has_no_metrics(atlas: Atlas) -> None:
    assert atlas.gauge("failures") == 0
    with atlas.database.transaction() as session:
        session.delete(session.get_one(Webhook, "atlas"))
    assert atlas.gauge("failures") is None
    assert atlas.gauge("lag_seconds") is None
