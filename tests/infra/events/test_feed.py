"""Tests that feed pages do not overlap."""

import orjson
import pytest

from infra.database import Database
from infra.events import feed, feed_responses, feed_table
from tests.infra.samples import published


def test_feed_pages_continue_without_gaps_or_overlap(database: Database) -> None:
    published(database, 1, 2, 3, 4, 5)
    pages = []
    after = 0
    with database.read_only() as session:
        for _ in range(3):
            page = feed_table.read(session, after, 2)
            pages.append([entry.position for entry in page.entries])
            after = page.next
    assert pages == [[1, 2], [3, 4], [5]]
    assert after == 5


@pytest.mark.parametrize(("after", "has_more"), [(0, True), (1, False), (3, False), (9, False)])
def test_empty_page_says_whether_the_feed_has_more(
    database: Database, monkeypatch: pytest.MonkeyPatch, after: int, has_more: bool
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 2)
    published(database, 1, 2, 3)
    page = orjson.loads(feed_responses.render(feed.LocalFeed(database).read(after, 10, ["other"])))
    assert page["items"] == []
    assert page["has_more"] is has_more


def test_stream_leaves_out_events_published_after_its_start(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_responses, "STREAM_BATCH_SIZE", 2)
    published(database, 1, 2, 3)
    first, rest = feed_responses.lines(database, feed_responses.Unread(0))
    assert rest is not None
    published(database, 4, 5, 6)
    second, rest = feed_responses.lines(database, rest)
    assert first.count(b"\n") == 2
    assert second.count(b"\n") == 1
    assert rest is None
    assert feed_responses.lines(database, feed_responses.Unread(9)) == (b"", None)


def test_filtered_stream_ends_at_its_first_head(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_table, "SCAN_POSITIONS", 2)
    unread = feed_responses.Unread(2, published(database, 1, 2, 3)[0].epoch, 3)
    assert feed_responses.lines(database, feed_responses.Unread(0), ["other"]) == (b"", unread)
    published(database, 4)
    with database.read_only() as session:
        name = feed_table.read(session, 0, 1).entries[0].name
    last, rest = feed_responses.lines(database, unread, [name])
    assert last.count(b"\n") == 1
    assert rest is None
