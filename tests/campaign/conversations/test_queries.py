"""Tests for filtering and ordering conversation reports."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.queries import EXPORT_COLUMNS, export_rows, list_conversations
from services.campaign.conversations.schemas import ConversationsQuery
from tests.campaign.factories.conversations import conversation_request

OURS = uuid4()
THEIRS = uuid4()
ALL: dict[str, Any] = {
    "unit": "SE",
    "arena": None,
    "campaign_id": None,
    "first_day": None,
    "last_day": None,
    "limit": 100,
    "cursor": None,
}


@pytest.fixture(autouse=True)
def sample_reports(session: Session) -> None:
    """Store five reports. Each report's `count` field holds its index, from 0 to 4."""
    reports: list[dict[str, Any]] = [
        {"held_on": date(2023, 3, 1), "arena": "online", "campaign_id": OURS},
        {"held_on": date(2023, 3, 2), "arena": "online", "campaign_id": THEIRS},
        {"held_on": date(2023, 3, 2), "campaign_id": OURS, "id": UUID(int=1)},
        {"held_on": date(2023, 3, 3), "unit": "1281"},
        {"held_on": date(2024, 1, 1), "unit": "0180"},
    ]
    logged_at = clock.now()
    for number, changes in enumerate(reports):
        row = conversation_request(count=number, **changes)
        session.add(Conversation(**vars(row), logged_at=logged_at))
    session.flush()


@pytest.mark.parametrize(
    ("asked", "expected"),
    [
        ({}, [4, 3, 1, 2, 0]),
        ({"unit": "skane"}, [3, 1, 2, 0]),
        ({"unit": "1281"}, [3]),
        ({"arena": "online"}, [1, 0]),
        ({"campaign_id": OURS}, [2, 0]),
        ({"campaign_id": OURS, "arena": "online"}, [0]),
        ({"first_day": date(2023, 3, 2), "last_day": date(2023, 3, 3)}, [3, 1, 2]),
        ({"first_day": date(2023, 3, 3), "unit": "1280"}, []),
    ],
    ids=["all", "district", "branch", "arena", "campaign", "both", "days", "none"],
)
def test_query_filters_are_applied_to_list_and_export(
    session: Session, asked: dict[str, Any], expected: list[int]
) -> None:
    tree = units.load_tree(session)
    query = ConversationsQuery(**{**ALL, **asked})

    assert [row.count for row in list_conversations(session, tree, query).items] == expected
    rows = export_rows(session, tree, query).items
    assert [row._mapping["count"] for row in rows] == expected
    assert [tuple(row._mapping) for row in rows] == [EXPORT_COLUMNS] * len(rows)


def test_report_that_was_logged_last_is_first_in_its_day(session: Session) -> None:
    session.get_one(Conversation, UUID(int=1)).logged_at += timedelta(minutes=1)

    listed = list_conversations(session, units.load_tree(session), ConversationsQuery(**ALL))

    assert [row.count for row in listed.items] == [4, 3, 2, 1, 0]


@pytest.mark.parametrize(
    ("voided", "expected"), [(None, [4, 3, 1, 2, 0]), (False, [4, 3, 1, 0]), (True, [2])]
)
def test_voided_reports_are_listed_unless_left_out(
    session: Session, voided: bool | None, expected: list[int]
) -> None:
    session.get_one(Conversation, UUID(int=1)).void("mistake")
    query = ConversationsQuery(**ALL, voided=voided)

    for read in (list_conversations, export_rows):
        rows = read(session, units.load_tree(session), query).items
        assert [row.count for row in rows] == expected
