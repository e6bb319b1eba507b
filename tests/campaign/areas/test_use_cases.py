"""Tests for creating and changing areas, including the overlap check."""

from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaChange, GeoPolygon
from services.campaign.areas.use_cases import change_area
from tests.campaign.factories.areas import (
    DAY,
    NOW,
    Row,
    area_fields,
    assign,
    freeze_clock,
    in_transaction,
    release,
    square,
    submit_area,
)
from tests.campaign.factories.campaigns import make_campaign


def invalid_fields(database: Database, **changes: Any) -> dict[str, list[str]]:
    """Expect the request to raise Invalid, and return its field errors."""
    with pytest.raises(Invalid) as raised:
        submit_area(database, **changes)
    return raised.value.errors


def test_created_area_stores_all_request_fields(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW)
    request = area_fields()

    created = submit_area(database, **request)
    area = created.value

    assert created.is_new
    with database.read_only() as session:
        stored = get_row(session, Area, area.id)
        assert {name: getattr(stored, name) for name in request} == request
        assert stored.round == 1
        assert stored.created_at == NOW
        assert stored.west == 13.0
        assert stored.south == 55.5


def test_replayed_request_returns_stored_area(database: Database) -> None:
    request = area_fields()
    first = submit_area(database, **request).value

    replayed = submit_area(database, **request)

    assert replayed.value.id == first.id
    assert replayed.is_new is False
    for changes in ({"name": "Annat"}, {"polygon": square(7)}, {"exclusive": False}):
        with pytest.raises(Conflict):
            submit_area(database, **{**request, **changes})


def change(session: Session, area_id: UUID, request: AreaChange) -> None:
    area = get_row(session, Area, area_id, lock=True)
    change_area(session, units.load_tree(session), area, request)


def test_area_cannot_belong_to_ended_unknown_or_unrelated_campaign(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    freeze_clock(monkeypatch, NOW)

    def campaign(**changes: Any) -> UUID:
        starts_on = clock.today() - DAY
        with database.transaction() as session:
            return make_campaign(session, starts_on=starts_on, **changes)

    autumn = campaign()
    over = campaign(ends_on=clock.today() - DAY)
    area = submit_area(database, campaign_id=autumn).value

    assert assign(database, area.id).value.campaign_id == autumn
    for other in (over, campaign(unit="1281"), uuid4()):
        assert set(invalid_fields(database, campaign_id=other)) == {"campaign_id"}
        with pytest.raises(Invalid) as refused, database.transaction() as session:
            change(session, area.id, AreaChange(campaign_id=other))
        assert set(refused.value.errors) == {"campaign_id"}
    in_transaction(database, lambda session: change(session, area.id, AreaChange(campaign_id=None)))
    release(database, area.id)
    assert assign(database, area.id).value.campaign_id is None


def test_changed_polygon_may_overlap_its_old_shape_but_not_neighbours(database: Database) -> None:
    area_id = submit_area(database).value.id
    neighbour = submit_area(database, polygon=square(1)).value.id

    def correct(column: float) -> None:
        changes = AreaChange(polygon=GeoPolygon(**square(column)))
        in_transaction(database, lambda session: change(session, area_id, changes))

    with pytest.raises(Invalid) as refused:
        correct(0.5)
    assert set(refused.value.errors) == {"polygon"}
    assert refused.value.more == {"area_id": neighbour}
    correct(-0.5)
    with database.read_only() as session:
        area = get_row(session, Area, area_id)
        assert area.polygon == square(-0.5)
        assert area.west == 12.995
    assert submit_area(database, polygon=square(0.5, side=0.005)).is_new


def test_replayed_create_does_not_undo_later_changes(database: Database) -> None:
    request = area_fields()
    area_id = submit_area(database, **request).value.id
    changes: Row = {"name": "Herrgården", "door_count": 7}
    update = AreaChange(**changes)
    in_transaction(database, lambda session: change(session, area_id, update))

    replayed = submit_area(database, **request)

    assert replayed.value.name == "Herrgården"
    assert replayed.value.door_count == 7
    assert replayed.is_new is False
    with pytest.raises(Conflict):
        submit_area(database, **{**request, **changes})


def test_exclusive_areas_of_same_unit_cannot_overlap(database: Database) -> None:
    first = submit_area(database).value

    errors = invalid_fields(database, polygon=square(0.5))

    assert errors == {
        "polygon": [
            f"Overlaps the exclusive area {first.id} at 13.00750, 55.50500. Move the border there."
        ]
    }
    assert set(invalid_fields(database, polygon=square(0.4, 0.4, side=0.001))) == {"polygon"}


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
def test_area_is_accepted_if_adjacent_nonexclusive_or_in_another_unit(
    database: Database, changes: dict[str, Any]
) -> None:
    submit_area(database)

    assert submit_area(database, **changes).is_new


def test_exclusive_area_may_overlap_non_exclusive_area(database: Database) -> None:
    submit_area(database, exclusive=False)

    assert submit_area(database).is_new


def test_area_may_lie_inside_hole_of_another_area(database: Database) -> None:
    outer = square(0)["coordinates"][0]
    inner = square(0.4, 0.4, side=0.002)
    ring = {"type": "Polygon", "coordinates": [outer, inner["coordinates"][0]]}
    submit_area(database, polygon=ring)

    assert submit_area(database, polygon=inner).is_new


@pytest.mark.parametrize("unit", ["nowhere", "0181"])
def test_area_for_closed_or_unknown_unit_is_refused(database: Database, unit: str) -> None:
    assert set(invalid_fields(database, unit=unit)) == {"unit"}


def test_id_of_refused_request_can_be_reused(database: Database) -> None:
    wrong = area_fields(polygon={"type": "Polygon", "coordinates": [[[13, 55.5], [13.1, 55.5]]]})
    assert set(invalid_fields(database, **wrong)) == {"polygon"}

    assert submit_area(database, id=wrong["id"]).is_new


def test_unknown_area_id_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound), database.read_only() as session:
        get_row(session, Area, uuid4())


def test_area_without_entrances_cannot_switch_to_visits_mode(database: Database) -> None:
    area = submit_area(database).value
    with database.transaction() as session, pytest.raises(Invalid) as refused:
        change(session, area.id, AreaChange(mode="visits"))
    assert set(refused.value.errors) == {"mode"}
