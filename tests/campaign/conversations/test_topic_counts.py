"""Tests for topic counts by unit and month."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.conversations.corrections import correct_conversation, void_conversation
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.topic_counts import TopicMonthsQuery, list_topic_months
from services.campaign.conversations.use_cases import log_conversations
from tests.campaign.factories.consultations import NOW, add_two_districts

MAY = date(2026, 5, 1)
JUNE = date(2026, 6, 1)

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def report(**changes: Any) -> ConversationRequest:
    """Build a report of two conversations about school."""
    request = ConversationRequest(
        id=uuid4(),
        unit="0001",
        arena="door",
        held_on=date(2026, 5, 31),
        count=2,
        campaign_id=None,
        topics=["skola"],
        logged_by=None,
        workplace=None,
    )
    return replace(request, **changes)


def log(session: Session, *reports: ConversationRequest) -> None:
    """Log the reports and assert that none is rejected."""
    outcomes = log_conversations(session, units.load_tree(session), reports)
    assert all(outcome.problem is None for outcome in outcomes)


def next_day() -> None:
    """Advance the frozen clock by one day."""
    tomorrow = clock.now() + timedelta(days=1)
    clock.now = lambda: tomorrow


def months(
    session: Session, unit: str = "SE", first: date = MAY, last: date = JUNE, **paging: Any
) -> list[tuple[date, str, int]]:
    """Return the unit's (month, topic, conversations) rows."""
    query = TopicMonthsQuery(unit=unit, first_day=first, last_day=last, limit=100, cursor=None)
    page = list_topic_months(session, units.load_tree(session), replace(query, **paging))
    return [tuple(row) for row in page.items]


def test_conversations_are_counted_by_topic_and_month(session: Session) -> None:
    first = report(topics=["skola", "vård"])
    log(session, first, report(count=3, topics=["skola", "skola"]), report(topics=[]))
    log(session, first, report(held_on=JUNE, unit="0003"))
    next_day()

    assert months(session) == [(MAY, "skola", 5), (JUNE, "skola", 2), (MAY, "vård", 2)]
    assert months(session, "norr") == [(MAY, "skola", 5), (MAY, "vård", 2)]
    assert months(session, first=JUNE) == [(JUNE, "skola", 2)]
    assert months(session, "0001", date(2026, 5, 8), date(2026, 5, 9)) == months(session, "0001")


def test_report_is_subtracted_once_when_voided_or_corrected(session: Session) -> None:
    voided = report()
    mistaken = report(topics=["skola", "vård"])
    log(session, voided, mistaken, report(count=5))
    for _ in range(2):
        void_conversation(session, voided.id, "mistake")
    right = report(count=1, topics=["klimat"])
    for _ in range(2):
        correct_conversation(session, units.load_tree(session), mistaken.id, right)

    next_day()
    assert months(session) == [(MAY, "klimat", 1), (MAY, "skola", 5)]


def test_topic_counts_are_paginated(session: Session) -> None:
    log(session, report(topics=["skola", "vård"]), report(held_on=JUNE))
    next_day()
    tree = units.load_tree(session)
    query = TopicMonthsQuery(unit="SE", first_day=MAY, last_day=JUNE, limit=2, cursor=None)
    first = list_topic_months(session, tree, query)
    rest = list_topic_months(session, tree, replace(query, cursor=first.next))

    assert [tuple(row) for row in (*first.items, *rest.items)] == months(session)


def test_renamed_topic_is_counted_under_its_new_name(session: Session) -> None:
    log(session, report(topics=["jobb"]), report(topics=["arbete", "jobb", "vård"]))
    next_day()

    assert months(session) == [(MAY, "arbete", 4), (MAY, "vård", 2)]
    assert months(session, limit=1) == [(MAY, "arbete", 4)]
