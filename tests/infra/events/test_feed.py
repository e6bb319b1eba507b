"""Tests that feed pages do not overlap."""

from infra.database import Database
from infra.events import feed_table
from tests.infra.samples import published


def test_feed_pages_continue_without_gaps_or_overlap(database: Database) -> None:
    published(database, 1, 2, 3, 4, 5)
    pages, after = [], 0
    with database.read_only() as session:
        for _ in range(3):
            page = feed_table.read(session, after, 2)
            pages.append([entry.position for entry in page.entries])
            after = page.next
    assert (pages, after) == ([[1, 2], [3, 4], [5]], 5)
