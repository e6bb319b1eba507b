"""Moves a webhook back in its feeds to send events again, or forward to skip them.

`plan` reads the feeds of other services, so it runs outside any transaction. `apply` then moves the
webhook, and says how many events that concerns.
"""

from collections.abc import Iterable
from typing import NamedTuple

import structlog
from sqlalchemy.orm import Session

from infra.core.errors import Unavailable, invalid
from infra.events.feed import END_OF_FEED
from infra.events.feed_table import Page
from services.access.webhooks import schemas
from services.access.webhooks.deliverer import Deliverer
from services.access.webhooks.models import FeedPosition, Webhook
from services.access.webhooks.use_cases import feeds_of, resume

MAX_COUNTED_EVENTS = 1000
"""How many events a replay reads in order to count them. Beyond that, it gives an upper limit."""

log = structlog.get_logger(__name__)


class Move(NamedTuple):
    """The position after which a webhook is to continue in one feed."""

    source: str
    position: int
    wanted: Page
    """The first of the webhook's events after `position`, or after its own if that is lower."""


def choose_feeds(session: Session, name: str, request: schemas.ReplayRequest) -> list[FeedPosition]:
    """Return the webhook's feeds that the request is about. Raises Invalid if that is unclear."""
    if request.after is not None and request.since is not None:
        raise invalid("since", "Give either `since` or `after`, but not both.")
    feeds = [feed for feed in feeds_of(session, name) if request.source in (None, feed.source)]
    if not feeds:
        raise invalid("source", "The webhook gets no events from this service. Name another.")
    # Each feed numbers its own events. Moving all feeds to training's position 500 could skip
    # membership's events, such as an erasure. Only 0, the beginning, means the same in all feeds.
    if len(feeds) > 1 and request.after not in (None, 0):
        raise invalid("source", "The webhook gets events from several services. Name one of them.")
    return feeds


def plan(
    deliverer: Deliverer, webhook: Webhook, feed: FeedPosition, request: schemas.ReplayRequest
) -> Move:
    """Find the position that the request asks for. Raises Invalid if it is beyond the feed."""
    names = webhook.routing_keys(feed.source)
    try:
        source_feed = deliverer.feed_of(feed.source)
        if request.after is None:
            first = source_feed.read(0, 1, since=request.since)
            position = first.entries[0].position - 1 if first.entries else first.next
        else:
            position = request.after
            _check_within_feed(feed.source, position, source_feed.read(END_OF_FEED, 1).head)
        if not names:  # None of the webhook's types is public, and a feed takes no empty filter.
            return Move(feed.source, position, source_feed.read(END_OF_FEED, 1))
        wanted = source_feed.read(min(position, feed.position), MAX_COUNTED_EVENTS, names)
    except OSError:
        raise Unavailable(f"{feed.source} does not answer. Try again in a moment.") from None
    return Move(feed.source, position, wanted)


def _check_within_feed(source: str, position: int, head: int) -> None:
    # The webhook would otherwise get nothing until the feed had grown that far.
    if position > head:
        text = f"The feed of {source} ends at position {head}. Use that position or an earlier one."
        raise invalid("after", text)


def apply(
    session: Session, name: str, request: schemas.ReplayRequest, moves: Iterable[Move]
) -> list[schemas.FeedReplay]:
    """Move the webhook, and resume its deliveries. Returns what happens in each moved feed."""
    replays = []
    for move in moves:
        feed = session.get(FeedPosition, (name, move.source), with_for_update=True)
        if feed is None:
            raise Unavailable("Somebody else has just changed the webhook. Try again.")
        old_position = feed.position
        if request.after is None:
            # A time only moves back, or it would skip the earlier events that are still waiting.
            # The epoch stays, because after a restore it can move the webhook further back.
            feed.position = min(feed.position, move.position)
            feed.start_position = min(feed.start_position, move.position)
        else:
            feed.position = feed.start_position = move.position
            feed.epoch = move.wanted.epoch
        replays.append(_describe(move, old_position, feed.position))
    resume(session, name, request.source)
    return replays


def _describe(move: Move, old_position: int, position: int) -> schemas.FeedReplay:
    low, high = sorted((old_position, position))
    found = sum(low < entry.position <= high for entry in move.wanted.entries)
    # A webhook can be beyond the end of a restored feed.
    unread = max(0, min(high, move.wanted.head) - max(low, move.wanted.next))
    return schemas.FeedReplay(
        source=move.source,
        from_position=old_position,
        to_position=position,
        count=found + unread,
        is_count_exact=unread == 0,
    )


def log_replays(name: str, replays: Iterable[schemas.FeedReplay]) -> None:
    for replay in replays:
        log.info("webhook_moved", webhook=name, **vars(replay))
