"""Tests for listing areas: unit filters, pagination and current assignments."""

from dataclasses import replace
from typing import Any, NamedTuple
from uuid import UUID

import pytest
from sqlalchemy import event

from infra.database import Database
from infra.domain.organisation import units
from services.campaign.areas.queries import list_areas
from services.campaign.areas.schemas import AreasQuery
from tests.campaign.factories.areas import HOUR, NOW, assign, freeze_clock, make_area

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.slow]


class IdPage(NamedTuple):
    ids: list[UUID]
    next: str | None


def list_ids(database: Database, **changes: Any) -> IdPage:
    """Return the area ids on one page, and the next cursor."""
    query = replace(AreasQuery(unit="SE", status=None, limit=100, cursor=None), **changes)
    with database.read_only() as session:
        result = list_areas(session, units.load_tree(session), query)
    return IdPage(ids=[area.id for area in result.items], next=result.next)


def test_areas_are_filtered_by_unit_and_sorted_oldest_first(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    ids = []
    for number, unit in enumerate(("1280", "1281", "skane")):
        freeze_clock(monkeypatch, NOW + number * HOUR)
        ids.append(make_area(database, unit=unit))

    in_country = list_ids(database)
    assert in_country.ids == ids
    assert in_country.next is None
    in_district = list_ids(database, unit="skane")
    assert in_district.ids == ids
    assert in_district.next is None
    in_branch = list_ids(database, unit="1281")
    assert in_branch.ids == ids[1:2]
    assert in_branch.next is None
    elsewhere = list_ids(database, unit="0181")
    assert elsewhere.ids == []
    assert elsewhere.next is None


def test_area_list_is_paginated(database: Database) -> None:
    ids = sorted(make_area(database, column) for column in range(5))
    result = []
    cursor = None
    for _ in range(3):
        page_ids, cursor = list_ids(database, limit=2, cursor=cursor)
        result += page_ids
    assert result == ids
    assert cursor is None


def test_areas_can_be_filtered_by_availability(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    free = make_area(database, 0)
    held = make_area(database, 1)
    assign(database, held)

    assert list_ids(database, status="free")[0] == [free]
    assert list_ids(database, status="assigned")[0] == [held]
    freeze_clock(monkeypatch, NOW + 3 * HOUR)
    assert set(list_ids(database, status="free")[0]) == {free, held}
    assert list_ids(database, status="assigned")[0] == []


def test_areas_and_their_assignments_load_in_two_queries(database: Database) -> None:
    for column in range(6):
        area_id = make_area(database, column)
        if column % 2:
            assign(database, area_id, assignee=str(column))
    statements: list[str] = []
    event.listen(
        database.engine, "before_cursor_execute", lambda *given: statements.append(given[2])
    )
    with database.read_only() as session:
        tree = units.load_tree(session)
        statements.clear()
        query = AreasQuery(unit="1280", status=None, limit=100, cursor=None)
        result = list_areas(session, tree, query).items

    holders = [area.assignment.assignee for area in result if area.assignment]
    assert sorted(holders) == ["1", "3", "5"]
    assert len(statements) == 2
