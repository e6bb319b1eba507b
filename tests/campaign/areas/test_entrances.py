"""Tests for areas defined by entrances, where each door is a household."""

from collections.abc import Iterator
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest

from infra.database import Database
from infra.database.queries import get_row
from infra.errors import Conflict, Invalid
from infra.organisation import units
from infra.validation.schema import load
from services.campaign.areas.households import get_area_summary, list_next_doors
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaChange, AreaRequest, Entrance
from services.campaign.areas.use_cases import change_area
from services.campaign.hand_outs.held_areas import list_held_areas
from tests.campaign.areas.sample_areas import (
    HOUR,
    NOW,
    assign,
    at,
    draw,
    drawing,
    made,
    release,
)
from tests.campaign.visits import sample_visits

TWO = [Entrance(label="12 A", floors=2, doors=1), Entrance(label="12 B", floors=1, doors=3)]


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """A campaign database with a few sample units."""
    made_here = made(tmp_path)
    yield made_here
    made_here.close()


def next_doors(database: Database, area_id: UUID) -> list[str]:
    with database.read_only() as session:
        doors = list_next_doors(session, get_area_summary(session, area_id), 100)
        return [door.reference for door in doors]


def faults(database: Database, **changes: Any) -> set[str]:
    with pytest.raises(Invalid) as refused:
        draw(database, **changes)
    return set(refused.value.errors)


def test_each_entrance_door_becomes_a_household(database: Database) -> None:
    request = drawing(polygon=None, households=None, entrances=TWO)

    area, new = draw(database, **request)
    replay = draw(database, **request)

    assert (new, replay[1], area.households) == (True, False, 5)
    assert next_doors(database, area.id) == ["1.1.1", "1.2.1", "2.1.1", "2.1.2", "2.1.3"]


def test_volunteer_gets_all_doors_of_large_area(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The phone app would show any door missing from the list as already visited."""
    at(monkeypatch, NOW)
    tower = Entrance(label="Tornet", floors=25, doors=40)
    area_id = draw(database, polygon=None, households=None, entrances=[tower])[0].id
    assign(database, area_id, assignee="volontär 7")
    with database.read_only() as session:
        (held,) = list_held_areas(session, units.load_tree(session), "1280", "volontär 7")
    assert len(held.doors) == held.households == 1000


def test_held_areas_are_all_listed(database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
    at(monkeypatch, NOW)
    for _ in range(21):
        assign(database, draw(database, polygon=None)[0].id, assignee="volontär 7")
    with database.read_only() as session:
        assert len(list_held_areas(session, units.load_tree(session), "1280", "volontär 7")) == 21


def test_doors_cannot_change_once_area_is_assigned_or_visited(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    at(monkeypatch, NOW)
    area_id = draw(database, polygon=None, households=None, entrances=TWO)[0].id

    def change(*entrances: Entrance) -> Area:
        with database.transaction() as session:
            area = get_row(session, Area, area_id, lock=True)
            request = AreaChange(entrances=list(entrances))
            change_area(session, units.load_tree(session), area, request)
            return area

    low = Entrance(label="12 A", floors=1, doors=2)
    assert change(low).households == 2
    assert next_doors(database, area_id) == ["1.1.1", "1.1.2"]
    assign(database, area_id)
    with pytest.raises(Conflict, match="other labels"):
        change(*TWO)
    visit = sample_visits.visit(area_id, "1.1.2", "declined", hours=0)
    assert sample_visits.logged(database, visit) == [True]
    release(database, area_id)
    with pytest.raises(Conflict, match="other labels"):
        change(*TWO)
    assert change(replace(low, label="12 C")).entrances == [asdict(replace(low, label="12 C"))]
    assert next_doors(database, area_id) == ["1.1.1"]


def test_late_visit_to_removed_door_fails_on_area_id(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An `area_id` error makes the phone resend the conversation without the area.

    With any other error, the conversation would be lost.
    """
    at(monkeypatch, NOW)
    area_id = draw(database, polygon=None, households=None, entrances=TWO)[0].id
    assign(database, area_id)
    at(monkeypatch, NOW + HOUR)
    release(database, area_id)
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        change_area(session, units.load_tree(session), area, AreaChange(entrances=TWO[:1]))

    late = sample_visits.visit(area_id, "2.1.3", "conversation", hours=0)
    assert sample_visits.logged(database, late) == [{"area_id"}]


def test_areas_without_polygon_never_overlap(database: Database) -> None:
    for _ in range(2):
        assert draw(database, polygon=None, entrances=TWO)[1]
    assert draw(database)[1]


def test_invalid_household_and_entrance_combinations_are_refused(database: Database) -> None:
    assert faults(database, households=4, entrances=TWO) == {"households"}
    tower = Entrance(label="Tornet", floors=50, doors=10)
    assert faults(database, households=None, entrances=[tower] * 3) == {"entrances"}
    assert faults(database, mode="visits") == {"mode"}
    with pytest.raises(Invalid) as refused:
        load(AreaRequest, {"unit": "1280", "name": "Rosengård"})
    assert set(refused.value.errors) == {"households"}
