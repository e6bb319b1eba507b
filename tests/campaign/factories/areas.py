"""Square areas and helpers for the area tests."""

from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.database import Created, Database, Updated
from infra.database.queries import get_row
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.activities.models import Activity
from services.campaign.areas.assignments import assign_area, release_area
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.queries import current_assignment
from services.campaign.areas.schemas import (
    AreaAssignmentRequest,
    AreaRequest,
    GeoPolygon,
    ReleaseRequest,
)
from services.campaign.areas.use_cases import create_area
from services.campaign.door_knocking.hand_outs import (
    HandOutRequest,
    hand_out_area_of_activity,
    hand_out_area_of_unit,
)

Row = dict[str, Any]

NOW = datetime(2026, 3, 2, 16, tzinfo=UTC)
MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
SIDE = 0.01
"""The side of a sample square in degrees, roughly one kilometre."""


def freeze_clock(monkeypatch: pytest.MonkeyPatch, instant: datetime) -> None:
    """Freeze the clock at `instant`."""
    monkeypatch.setattr(clock, "now", lambda: instant)


def square(column: float = 0, row: float = 0, side: float = SIDE) -> Row:
    """Return a GeoJSON square on a grid in Skåne.

    Squares at integer positions share borders but do not overlap.
    """
    west = 13 + column * SIDE
    south = 55.5 + row * SIDE
    east = 13 + (column + side / SIDE) * SIDE
    north = 55.5 + (row + side / SIDE) * SIDE
    ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    return {"type": "Polygon", "coordinates": [ring]}


def area_fields(**changes: Any) -> Row:
    """Return the fields of a request to create an area."""
    request: Row = {
        "id": uuid4(),
        "unit": "1280",
        "name": "Rosengård",
        "polygon": square(),
        "door_count": 200,
        "entrances": [],
        "exclusive": True,
        "campaign_id": None,
        "mode": "tally",
    }
    return {**request, **changes}


def area_request(**changes: Any) -> AreaRequest:
    """Build an AreaRequest from the sample fields."""
    fields = area_fields(**changes)
    polygon = fields["polygon"] and GeoPolygon(**fields["polygon"])
    return AreaRequest(**{**fields, "polygon": polygon})


def submit_area(database: Database, **changes: Any) -> Created[Area]:
    """Create an area in its own transaction."""
    with database.transaction() as session:
        return create_area(session, units.load_tree(session), area_request(**changes))


def make_area(database: Database, column: int = 0, **changes: Any) -> UUID:
    """Create a square area in the given grid column and return its id."""
    return submit_area(database, polygon=square(column), **changes).value.id


def assignment_fields(**changes: Any) -> Row:
    """Return the fields of a request for a three-hour assignment."""
    request: Row = {
        "id": uuid4(),
        "assignee": "7",
        "until": NOW + 3 * HOUR,
        "mode": "visits",
        "assigned_at": None,
    }
    return {**request, **changes}


def assign(database: Database, area_id: UUID, **changes: Any) -> Created[AreaAssignment]:
    """Assign an area in its own transaction, as the route does."""
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return assign_area(
            session,
            units.load_tree(session),
            area,
            AreaAssignmentRequest(**assignment_fields(**changes)),
        )


def release(database: Database, area_id: UUID, **changes: Any) -> Updated[AreaAssignment]:
    """Release an area in its own transaction, as the route does."""
    request = replace(ReleaseRequest(assignment_id=None, reason=None), **changes)
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return release_area(session, area, request)


def hand_out(database: Database, **changes: Any) -> Created[AreaAssignment]:
    """Assign the next free area of the given activity or unit."""
    defaults = {"unit": None if "activity_id" in changes else "1280", "activity_id": None}
    request = HandOutRequest(**assignment_fields(**{**defaults, **changes}))
    with database.transaction() as session:
        tree = units.load_tree(session)
        if request.unit is not None:
            return hand_out_area_of_unit(session, tree, request.unit, request)
        activity = session.get_one(Activity, request.activity_id)
        return hand_out_area_of_activity(session, tree, activity, request)


def in_transaction(database: Database, work: Callable[[Session], Any]) -> Any:
    """Run `work` in its own transaction and return its result."""
    with database.transaction() as session:
        return work(session)


def find_assignment(database: Database, area_id: UUID) -> AreaAssignment | None:
    """Return the area's active assignment, or None."""
    with database.read_only() as session:
        return current_assignment(session, area_id)


def active_assignment(database: Database, area_id: UUID) -> AreaAssignment:
    """Return the area's active assignment, asserting that it has one."""
    assignment = find_assignment(database, area_id)
    assert assignment is not None
    return assignment
