"""Tests that door outcomes are deleted after 30 days, while totals remain."""

from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.areas.assignments import assign_area
from services.campaign.areas.models import Area, AreaAssignment, Visit
from services.campaign.areas.schemas import AreaAssignmentRequest
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.retention import delete_outcomes
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    START,
    door_states,
    log_batch,
    make_assigned_area,
    next_doors,
    round_totals,
    visit_request,
)

END = START + DAY


def delete(database: Database, days: int) -> int:
    """Run the retention job at the given number of days after `END`.

    Returns the number of door-knocking rounds whose outcomes were deleted.
    """
    with database.transaction() as session:
        return delete_outcomes(session, END + days * DAY, 10)


def assign(database: Database, area_id: UUID) -> AreaAssignment:
    """Assign the area to another volunteer."""
    request = AreaAssignmentRequest(
        id=uuid4(),
        assignee="8",
        until=clock.now() + HOUR,
        mode="visits",
        assigned_at=None,
    )
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return assign_area(session, units.load_tree(session), area, request).value


def test_outcomes_are_deleted_30_days_after_round_ends(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_assigned_area(database)
    recent = make_assigned_area(database, ended_at=END + 2 * DAY)
    sent = [
        visit_request(area_id, "a", "conversation"),
        visit_request(area_id, "b", "return_later"),
    ]
    log_batch(database, *sent, visit_request(recent, "a", "declined"))
    counts = round_totals(database, area_id)

    assert [delete(database, days) for days in (29, 30, 31)] == [0, 1, 0]

    assert door_states(database, area_id) == {"a": (1, 1, None), "b": (2, 1, None)}
    assert door_states(database, recent) == {"a": (1, 1, "declined")}
    assert round_totals(database, area_id) == counts == [(1, 2, 2, 1)]
    with database.read_only() as session:
        assert len(session.scalars(select(Visit)).all()) == 1
    # Replays of deleted visits are rejected, because they would count twice.
    assert log_batch(database, *sent) == [{"visited_at"}] * 2

    monkeypatch.setattr(clock, "now", lambda: END + 40 * DAY)
    assert assign(database, area_id).round == 2
    assert next_doors(database, area_id) == ["a", "b"]


def test_conversation_can_be_voided_after_outcomes_are_deleted(database: Database) -> None:
    area_id = make_assigned_area(database)
    log_batch(database, visit_request(area_id, "a", "conversation"))
    delete(database, 30)

    with database.transaction() as session:
        void_conversation(session, session.scalars(select(Conversation.id)).one(), None)

    assert round_totals(database, area_id) == [(1, 1, 1, 0)]
