"""Tests for creating and changing areas, including the overlap check."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.errors import Conflict, Invalid, NotFound
from infra.organisation import units
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaChange, GeoPolygon
from services.campaign.areas.use_cases import change_area
from tests.campaign.areas.sample_areas import (
    DAY,
    NOW,
    Row,
    assign,
    at,
    done,
    draw,
    drawing,
    made,
    release,
    square,
)
from tests.campaign.campaigns import sample_campaigns


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """A campaign database with a few sample units."""
    made_here = made(tmp_path)
    yield made_here
    made_here.close()


def faults(database: Database, **changes: Any) -> dict[str, list[str]]:
    """Expect the request to raise Invalid, and return its field errors."""
    with pytest.raises(Invalid) as raised:
        draw(database, **changes)
    return raised.value.errors


def test_created_area_stores_all_request_fields(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    at(monkeypatch, NOW)
    request = drawing()

    area, new = draw(database, **request)

    assert new
    with database.read_only() as session:
        stored = get_row(session, Area, area.id)
        assert {name: getattr(stored, name) for name in request} == request
        assert (stored.round, stored.created_at) == (1, NOW)
        assert (stored.west, stored.south) == (13.0, 55.5)


def test_replayed_request_returns_stored_area(database: Database) -> None:
    request = drawing()
    first, _ = draw(database, **request)

    replayed, new = draw(database, **request)

    assert (replayed.id, new) == (first.id, False)
    for changes in ({"name": "Annat"}, {"polygon": square(7)}, {"exclusive": False}):
        with pytest.raises(Conflict):
            draw(database, **{**request, **changes})


def change(session: Session, area_id: UUID, request: AreaChange) -> None:
    area = get_row(session, Area, area_id, lock=True)
    change_area(session, units.load_tree(session), area, request)


def test_area_campaign_must_be_ongoing_and_include_its_unit(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    at(monkeypatch, NOW)

    def campaign(**changes: Any) -> UUID:
        starts_on = clock.today() - DAY
        with database.transaction() as session:
            return sample_campaigns.campaign(session, starts_on=starts_on, **changes)

    autumn, over = campaign(), campaign(ends_on=clock.today() - DAY)
    area = draw(database, campaign_id=autumn)[0]

    assert assign(database, area.id)[0].campaign_id == autumn
    for other in (over, campaign(unit="1281"), uuid4()):
        assert set(faults(database, campaign_id=other)) == {"campaign_id"}
        with pytest.raises(Invalid) as refused, database.transaction() as session:
            change(session, area.id, AreaChange(campaign_id=other))
        assert set(refused.value.errors) == {"campaign_id"}
    done(database, lambda session: change(session, area.id, AreaChange(campaign_id=None)))
    release(database, area.id)
    assert assign(database, area.id)[0].campaign_id is None


def test_changed_polygon_is_checked_only_against_other_areas(database: Database) -> None:
    area_id, neighbour = draw(database)[0].id, draw(database, polygon=square(1))[0].id

    def correct(column: float) -> None:
        changes = AreaChange(polygon=GeoPolygon(**square(column)))
        done(database, lambda session: change(session, area_id, changes))

    with pytest.raises(Invalid) as refused:
        correct(0.5)
    assert set(refused.value.errors) == {"polygon"}
    assert refused.value.more == {"area_id": neighbour}
    correct(-0.5)
    with database.read_only() as session:
        area = get_row(session, Area, area_id)
        assert (area.polygon, area.west) == (square(-0.5), 12.995)
    assert draw(database, polygon=square(0.5, side=0.005))[1]


def test_replayed_create_does_not_undo_later_changes(database: Database) -> None:
    request = drawing()
    area_id = draw(database, **request)[0].id
    changes: Row = {"name": "Herrgården", "households": 7}
    update = AreaChange(**changes)
    done(database, lambda session: change(session, area_id, update))

    replayed, new = draw(database, **request)

    assert (replayed.name, replayed.households, new) == ("Herrgården", 7, False)
    with pytest.raises(Conflict):
        draw(database, **{**request, **changes})


def test_exclusive_areas_of_same_unit_cannot_overlap(database: Database) -> None:
    first, _ = draw(database)

    errors = faults(database, polygon=square(0.5))

    assert errors == {
        "polygon": [
            f"Overlaps the exclusive area {first.id} at 13.00750, 55.50500. Move the border there."
        ]
    }
    assert set(faults(database, polygon=square(0.4, 0.4, side=0.001))) == {"polygon"}


@pytest.mark.parametrize(
    "changes",
    [
        {"polygon": square(1)},
        {"polygon": square(1, 1)},
        {"polygon": square(1 - 1e-7)},
        {"unit": "1281"},
        {"unit": "skane"},
        {"exclusive": False},
    ],
)
def test_overlap_check_ignores_neighbours_other_units_and_nonexclusive_areas(
    database: Database, changes: dict[str, Any]
) -> None:
    draw(database)

    assert draw(database, **changes)[1]


def test_exclusive_area_may_overlap_non_exclusive_area(database: Database) -> None:
    draw(database, exclusive=False)

    assert draw(database)[1]


def test_area_may_lie_inside_hole_of_another_area(database: Database) -> None:
    outer, inner = square(0)["coordinates"][0], square(0.4, 0.4, side=0.002)
    ring = {"type": "Polygon", "coordinates": [outer, inner["coordinates"][0]]}
    draw(database, polygon=ring)

    assert draw(database, polygon=inner)[1]


@pytest.mark.parametrize("unit", ["nowhere", "1282"])
def test_area_for_closed_or_unknown_unit_is_refused(database: Database, unit: str) -> None:
    assert set(faults(database, unit=unit)) == {"unit"}


def test_id_of_refused_request_can_be_reused(database: Database) -> None:
    wrong = drawing(polygon={"type": "Polygon", "coordinates": [[[13, 55.5], [13.1, 55.5]]]})
    assert set(faults(database, **wrong)) == {"polygon"}

    assert draw(database, id=wrong["id"])[1]


def test_unknown_area_id_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound), database.read_only() as session:
        get_row(session, Area, uuid4())


def test_visits_mode_requires_entrances(database: Database) -> None:
    area, _ = draw(database)
    with database.transaction() as session, pytest.raises(Invalid) as refused:
        change(session, area.id, AreaChange(mode="visits"))
    assert set(refused.value.errors) == {"mode"}
