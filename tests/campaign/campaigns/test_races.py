"""Tests for campaign queries and race conditions on PostgreSQL."""

from concurrent.futures import ThreadPoolExecutor
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.validation.query_strings import UnitPageQuery
from services.campaign.campaigns.campaigns import Campaign, list_campaigns, set_campaign_goal
from services.campaign.campaigns.schemas import CampaignsQuery
from services.campaign.conversations.campaign_progress import (
    CampaignProgressResponse,
    campaign_progress,
)
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.inactive_branches import list_inactive_branches
from services.campaign.conversations.use_cases import log_conversation, log_conversations
from services.campaign.conversations.workplaces.use_cases import list_workplaces, workplaces_reached
from tests.campaign.factories.campaigns import (
    START,
    TODAY,
    log_todays_report,
    make_campaign,
    make_workplace,
    todays_report,
)
from tests.support.concurrency import run_overlapping

LAST = date(2026, 11, 11)

pytestmark = pytest.mark.frozen(today=TODAY)


def progress(database: Database, key: UUID, unit: str = "SE") -> CampaignProgressResponse:
    """Return the campaign's progress for the unit."""
    with database.read_only() as session:
        result = get_row(session, Campaign, key)
        return campaign_progress(session, load_tree(session), result, unit)


def test_campaign_queries_work_on_postgresql(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        key = make_campaign(session, topics=["skola"])
        make_workplace(session, "Hamnen")
        fields: dict[str, Any] = {"campaign_id": key, "workplace": "Hamnen", "topics": ["skola"]}
        for unit, by in (("1280", "a"), ("1280-rosengard", "b"), ("1281", "a"), ("1281", None)):
            log_todays_report(session, unit=unit, logged_by=by, held_on=LAST, count=5, **fields)
        tree = load_tree(session)
        result = get_row(session, Campaign, key)
        set_campaign_goal(session, tree, result, "skane", 40)
        inactive = list_inactive_branches(session, tree, result, "SE", 7)
        reached = workplaces_reached(session, tree, "skane", 2026)
        campaigns = CampaignsQuery(unit="1280", method=None, limit=9, cursor=None)
        workplaces = UnitPageQuery(unit="1280", limit=9, cursor=None)
        listed: list[Page[Any]] = [
            list_campaigns(session, tree, campaigns),
            list_workplaces(session, tree, workplaces),
        ]

    totals = progress(postgresql, key, "skane")

    assert totals.conversations == 20
    assert totals.share == 0.5
    assert totals.volunteers == 2
    assert totals.workplaces == 1
    assert [row.conversations for row in totals.children] == [10, 10]
    assert [(row.unit, row.since, row.days) for row in inactive] == [
        ("0180", None, (TODAY - START).days),
        ("1280", LAST, 7),
        ("1281", LAST, 7),
    ]
    assert reached.workplaces == 1
    assert reached.conversations == 20
    assert [len(page.items) for page in listed] == [1, 1]


def test_concurrent_reports_from_one_volunteer_are_both_counted(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        key = make_campaign(session)
    fields: dict[str, Any] = {"campaign_id": key, "logged_by": "a"}

    future = run_overlapping(
        postgresql,
        lambda one: log_todays_report(one, **fields, count=2),
        lambda other: log_todays_report(other, **fields, count=3),
    )

    assert future.exception() is None
    assert progress(postgresql, key).conversations == 5


def test_report_voided_twice_concurrently_is_subtracted_once(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        key = make_campaign(session)
        mistake = log_todays_report(session, campaign_id=key, logged_by="a", count=2)
        log_todays_report(session, campaign_id=key, logged_by="a", count=3)

    def void(session: Session) -> bool:
        return void_conversation(session, mistake, "mistake").has_changed

    assert run_overlapping(postgresql, void, void).result() is False
    assert progress(postgresql, key).conversations == 3


def test_concurrent_batches_in_opposite_order_do_not_deadlock(
    postgresql: Database,
) -> None:
    with postgresql.transaction() as session:
        keys = [make_campaign(session) for _ in range(3)]
    campaign_units = [(key, unit) for key in keys for unit in ("1280", "1281", "0180")]

    def send(turn: int) -> None:
        order = campaign_units if turn % 2 else campaign_units[::-1]
        reports = [todays_report(campaign_id=key, unit=unit, logged_by="a") for key, unit in order]
        with postgresql.transaction() as session:
            log_conversations(session, load_tree(session), reports)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(send, range(40)))

    assert [progress(postgresql, key).conversations for key in keys] == [120, 120, 120]


def test_adding_same_workplace_concurrently_raises_conflict(postgresql: Database) -> None:
    future = run_overlapping(
        postgresql,
        lambda one: make_workplace(one, "Hamnen"),
        lambda other: make_workplace(other, "Hamnen", "0180"),
    )

    assert isinstance(future.exception(), Conflict)


def test_concurrent_replay_of_report_is_counted_once(postgresql: Database) -> None:
    with postgresql.transaction() as session:
        key = make_campaign(session)
    sent = todays_report(campaign_id=key, logged_by="a", id=uuid4(), count=7)

    def send(session: Session) -> bool:
        return log_conversation(session, load_tree(session), sent).is_new

    assert run_overlapping(postgresql, send, send).result() is False
    assert progress(postgresql, key).conversations == 7
