"""Tests for areas defined by building entrances."""

from dataclasses import replace
from typing import Any
from uuid import UUID

import pytest

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.validation.schema import load
from services.campaign.areas import schemas
from services.campaign.areas.doors import list_next_doors
from services.campaign.areas.models import Area
from services.campaign.areas.progress_reports import rounds_of_area, unit_progress
from services.campaign.areas.schemas import AreaChange, AreaRequest, Entrance
from services.campaign.areas.summaries import get_area_summary
from services.campaign.areas.use_cases import begin_round, change_area
from services.campaign.door_knocking.held_areas import list_held_areas
from tests.campaign.factories.areas import (
    HOUR,
    NOW,
    area_fields,
    assign,
    freeze_clock,
    release,
    submit_area,
)
from tests.campaign.factories.visits import log_batch, round_totals, visit_request

TWO = [Entrance(label="12 A", floors=2, doors=1), Entrance(label="12 B", floors=1, doors=3)]


def next_doors(database: Database, area_id: UUID) -> list[str]:
    with database.read_only() as session:
        doors = list_next_doors(session, get_area_summary(session, area_id), 100)
        return [door.reference for door in doors]


def invalid_fields(database: Database, **changes: Any) -> set[str]:
    with pytest.raises(Invalid) as refused:
        submit_area(database, **changes)
    return set(refused.value.errors)


def test_door_count_is_derived_from_entrances(database: Database) -> None:
    request = area_fields(polygon=None, door_count=None, entrances=TWO)

    created = submit_area(database, **request)
    area = created.value
    replay = submit_area(database, **request)

    assert created.is_new is True
    assert replay.is_new is False
    assert area.door_count == 5
    assert next_doors(database, area.id) == ["1.1.1", "1.2.1", "2.1.1", "2.1.2", "2.1.3"]


def test_floors_can_differ_in_their_doors(database: Database) -> None:
    entrance = {"label": "12 A, lgh 0901-0904", "floors": 3, "doors_by_floor": [0, 2, 1]}

    area = submit_area(database, door_count=None, entrances=[load(Entrance, entrance)]).value

    assert area.door_count == 3
    assert area.entrances == [entrance]
    assert next_doors(database, area.id) == ["1.2.1", "1.2.2", "1.3.1"]


@pytest.mark.parametrize(
    ("values", "field"),
    [
        ({}, "doors"),
        ({"doors": 1, "doors_by_floor": [1, 1]}, "doors"),
        ({"doors_by_floor": [1]}, "doors_by_floor"),
        ({"doors_by_floor": [1, 51]}, "doors_by_floor.1"),
        ({"doors_by_floor": [0, 0]}, "doors_by_floor"),
        ({"doors": 1, "label": "lgh 0701-740605"}, "label"),
    ],
)
def test_invalid_entrance_names_its_field(values: dict[str, Any], field: str) -> None:
    with pytest.raises(Invalid) as refused:
        load(Entrance, {"label": "12 A", "floors": 2, **values})
    assert set(refused.value.errors) == {field}


def test_volunteer_gets_all_doors_of_large_area(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The list of doors must be complete.

    If a door were missing, the phone app would show that door as already visited.
    """
    freeze_clock(monkeypatch, NOW)
    tower = Entrance(label="Tornet", floors=25, doors=40)
    area_id = submit_area(database, polygon=None, door_count=None, entrances=[tower]).value.id
    assign(database, area_id, assignee="7")
    with database.read_only() as session:
        (held,) = list_held_areas(session, units.load_tree(session), "1280", "7")
    assert len(held.doors) == held.door_count == 1000


def test_all_areas_assigned_to_volunteer_are_listed(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW)
    for _ in range(21):
        assign(database, submit_area(database, polygon=None).value.id, assignee="7")
    with database.read_only() as session:
        assert len(list_held_areas(session, units.load_tree(session), "1280", "7")) == 21


def change_entrances(database: Database, area_id: UUID, *entrances: Entrance) -> Area:
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        change_area(session, units.load_tree(session), area, AreaChange(entrances=list(entrances)))
        return area


def test_only_labels_can_change_while_area_is_assigned(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW)
    area_id = submit_area(database, polygon=None, door_count=None, entrances=TWO).value.id
    low = Entrance(label="12 A", floors=1, doors=2)
    assert change_entrances(database, area_id, low).door_count == 2
    assign(database, area_id)
    with pytest.raises(Conflict, match="other labels"):
        change_entrances(database, area_id, *TWO)
    assert change_entrances(database, area_id, replace(low, label="12 C")).entrances == [
        {"label": "12 C", "floors": 1, "doors": 2}
    ]
    assert next_doors(database, area_id) == ["1.1.1", "1.1.2"]


def progress(database: Database, area_id: UUID) -> schemas:
    """Return the progress of the area's unit, whose rounds must agree with the area's."""
    with database.read_only() as session:
        of_unit = unit_progress(session, units.load_tree(session), "1280")
        assert of_unit.rounds == rounds_of_area(session, area_id)
    return of_unit


def test_doors_are_corrected_after_visits_without_changing_the_counts(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW)
    area_id = submit_area(database, polygon=None, door_count=None, entrances=TWO).value.id
    assign(database, area_id)
    outcomes = {"2.1.1": "conversation", "2.1.3": "return_later"}
    log_batch(
        database,
        *(visit_request(area_id, *door_outcome, hours=0) for door_outcome in outcomes.items()),
    )
    release(database, area_id)
    corrected = [replace(TWO[0], floors=3), replace(TWO[1], doors=2)]

    change_entrances(database, area_id, *corrected)
    assert next_doors(database, area_id) == ["1.1.1", "1.2.1", "1.3.1", "2.1.2"]
    assert round_totals(database, area_id) == [(1, 2, 2, 1)]
    of_unit = progress(database, area_id)
    assert of_unit.doors_left == 4
    assert of_unit.rounds[0].share == 0.3333

    change_entrances(database, area_id, *TWO)
    assert next_doors(database, area_id) == ["1.1.1", "1.2.1", "2.1.2", "2.1.3"]

    with pytest.raises(Conflict, match="next round"):
        change_entrances(database, area_id, TWO[1])
    with database.transaction() as session:
        begin_round(session, get_row(session, Area, area_id, lock=True), 2)
    change_entrances(database, area_id, TWO[1])
    assert next_doors(database, area_id) == ["1.1.1", "1.1.2", "1.1.3"]
    of_unit = progress(database, area_id)
    assert of_unit.doors_left == 3
    assert of_unit.rounds[0].share == 0.4


def test_visit_to_removed_door_is_refused_with_area_error(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The error must be on the `area_id` field.

    On that error, the phone app resends the conversation without an area. On any other error, the
    conversation is lost.
    """
    freeze_clock(monkeypatch, NOW)
    area_id = submit_area(database, polygon=None, door_count=None, entrances=TWO).value.id
    assign(database, area_id)
    freeze_clock(monkeypatch, NOW + HOUR)
    release(database, area_id)
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        change_area(session, units.load_tree(session), area, AreaChange(entrances=TWO[:1]))

    late = visit_request(area_id, "2.1.3", "conversation", hours=0)
    assert log_batch(database, late) == [{"area_id"}]


def test_areas_without_polygon_never_overlap(database: Database) -> None:
    for _ in range(2):
        assert submit_area(database, polygon=None, entrances=TWO).is_new
    assert submit_area(database).is_new


def test_area_with_invalid_door_count_or_entrances_is_refused(database: Database) -> None:
    assert invalid_fields(database, door_count=4, entrances=TWO) == {"door_count"}
    tower = Entrance(label="Tornet", floors=50, doors=10)
    assert invalid_fields(database, door_count=None, entrances=[tower] * 3) == {"entrances"}
    assert invalid_fields(database, mode="visits") == {"mode"}
    with pytest.raises(Invalid) as refused:
        load(AreaRequest, {"unit": "1280", "name": "Rosengård"})
    assert set(refused.value.errors) == {"door_count"}


def test_door_count_cannot_be_lowered_below_the_entrances_doors(database: Database) -> None:
    area_id = submit_area(database, polygon=None, door_count=None, entrances=TWO).value.id

    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        with pytest.raises(Invalid) as refused:
            change_area(session, units.load_tree(session), area, AreaChange(door_count=4))

    assert set(refused.value.errors) == {"door_count"}
