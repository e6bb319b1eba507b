"""Tests that door visits and tallies count towards the area assignment's campaign."""

from datetime import date
from typing import NamedTuple
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation import units
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.campaign_progress import campaign_progress
from services.campaign.conversations.inactive_branches import list_inactive_branches
from services.campaign.conversations.models import TopicCount
from tests.campaign.factories.campaigns import make_campaign
from tests.campaign.factories.visits import (
    DAY,
    START,
    invalid_tally_fields,
    log_batch,
    make_assigned_area,
    published_conversations,
    submit_tally,
    tally_request,
    visit_request,
)

pytestmark = pytest.mark.frozen(now=START + 2 * DAY)


@pytest.fixture
def campaign_id(database: Database) -> UUID:
    """Create a campaign whose last day is the day of `START`."""
    with database.transaction() as session:
        return make_campaign(
            session, starts_on=date(2026, 2, 1), ends_on=date(2026, 3, 2), topics=["skola", "vård"]
        )


class Progress(NamedTuple):
    conversations: int
    inactive_branches: list[str]


def progress(database: Database, campaign_id: UUID) -> Progress:
    """Return the conversation total of branch 1280 and the inactive branches' codes."""
    with database.read_only() as session:
        tree = units.load_tree(session)
        campaign = session.get_one(Campaign, campaign_id)
        silent = list_inactive_branches(session, tree, campaign, "skane", 1)
        malmo = campaign_progress(session, tree, campaign, "1280")
        return Progress(malmo.conversations, [silent_unit.unit for silent_unit in silent])


def test_visits_and_tallies_count_towards_campaign(database: Database, campaign_id: UUID) -> None:
    visited = make_assigned_area(database, campaign_id=campaign_id)
    counted = make_assigned_area(database, campaign_id=campaign_id, mode="tally")
    before = progress(database, campaign_id)
    assert before.conversations == 0
    assert before.inactive_branches == ["1280", "1281"]

    log_batch(
        database,
        visit_request(visited, "a", "conversation"),
        visit_request(visited, "b", "no_answer"),
    )
    submit_tally(database, counted, tally_request(conversation=3))

    after = progress(database, campaign_id)
    assert after.conversations == 4
    assert after.inactive_branches == ["1281"]


def test_only_campaign_topics_are_counted(database: Database, campaign_id: UUID) -> None:
    visited = make_assigned_area(database, campaign_id=campaign_id)
    counted = make_assigned_area(database, campaign_id=campaign_id, mode="tally")
    topics = ["skola", "hyra", "solskola"]
    sent = visit_request(visited, "a", "conversation", topics=topics)

    assert log_batch(database, sent, visit_request(visited, "b", "declined", topics=topics)) == [
        True,
        True,
    ]
    assert log_batch(database, sent) == [False]
    submit_tally(database, counted, tally_request(topics=topics))

    with database.read_only() as session:
        counts = session.execute(select(TopicCount.topic, TopicCount.conversations))
        assert [tuple(row) for row in counts] == [("skola", 1), ("skola", 1)]


def test_reports_dated_after_campaign_end_are_rejected(
    database: Database, campaign_id: UUID
) -> None:
    visited = make_assigned_area(database, campaign_id=campaign_id)
    counted = make_assigned_area(database, campaign_id=campaign_id, mode="tally")

    invalid_fields, is_stored = log_batch(
        database,
        visit_request(visited, "a", "conversation", 20),
        visit_request(visited, "b", "declined"),
    )

    assert invalid_fields == {"visited_at"}, "the visit after the last day is rejected"
    assert is_stored is True, "the visit on the last day is stored"
    assert invalid_tally_fields(database, counted, on=date(2026, 3, 3)) == {"on"}
    assert published_conversations(database) == []
