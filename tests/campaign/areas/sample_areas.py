"""Sample units, square areas and helpers for the area tests."""

import json
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from infra.organisation import units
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
from services.campaign.hand_outs.next_free_area import (
    hand_out_area_of_activity,
    hand_out_area_of_unit,
)
from services.campaign.hand_outs.schemas import HandOutRequest
from tests.databases import copied, new_database
from tests.servers import PostgresServer

Row = dict[str, Any]

NOW = datetime(2026, 3, 2, 16, tzinfo=UTC)
MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
SIDE = 0.01
"""The side of a sample square in degrees, roughly one kilometre."""

UNITS = (
    {"code": "SE", "kind": "party", "parent": None},
    {"code": "skane", "kind": "district", "parent": "SE"},
    {"code": "1280", "kind": "branch", "parent": "skane"},
    {"code": "1281", "kind": "branch", "parent": "skane"},
    {"code": "1282", "kind": "branch", "parent": "skane", "open": False},
)


def made(folder: Path) -> Database:
    """Create a migrated campaign database in `folder`, with the sample units."""
    return _ready(f"sqlite:///{folder}/campaign.db")


def made_on_server(server: PostgresServer, name: str) -> Database:
    """Create a campaign database on PostgreSQL, with the sample units."""
    return _ready(copied(server, name, "campaign"))


def at(monkeypatch: pytest.MonkeyPatch, instant: datetime) -> None:
    """Freeze the clock at `instant`."""
    monkeypatch.setattr(clock, "now", lambda: instant)


def square(column: float = 0, row: float = 0, side: float = SIDE) -> Row:
    """Return a GeoJSON square on a grid in Skåne.

    Squares at integer positions share borders but do not overlap.
    """
    west, south = 13 + column * SIDE, 55.5 + row * SIDE
    east, north = 13 + (column + side / SIDE) * SIDE, 55.5 + (row + side / SIDE) * SIDE
    ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    return {"type": "Polygon", "coordinates": [ring]}


def drawing(**changes: Any) -> Row:
    """Return the fields of a request to create an area."""
    request: Row = {
        "id": uuid4(),
        "unit": "1280",
        "name": "Rosengård",
        "polygon": square(),
        "households": 200,
        "entrances": [],
        "exclusive": True,
        "campaign_id": None,
        "mode": "tally",
    }
    return {**request, **changes}


def area_request(**changes: Any) -> AreaRequest:
    """Build an AreaRequest from the sample fields."""
    fields = drawing(**changes)
    polygon = fields["polygon"] and GeoPolygon(**fields["polygon"])
    return AreaRequest(**{**fields, "polygon": polygon})


def draw(database: Database, **changes: Any) -> tuple[Area, bool]:
    """Create an area in its own transaction. Return the area and whether it is new."""
    with database.transaction() as session:
        return create_area(session, units.load_tree(session), area_request(**changes))


def drawn(database: Database, column: int = 0, **changes: Any) -> UUID:
    """Create a square area in the given grid column and return its id."""
    return draw(database, polygon=square(column), **changes)[0].id


def asking(**changes: Any) -> Row:
    """Return the fields of a request for a three-hour assignment."""
    request: Row = {
        "id": uuid4(),
        "assignee": "volontär 7",
        "until": NOW + 3 * HOUR,
        "mode": "visits",
        "assigned_at": None,
    }
    return {**request, **changes}


def assign(database: Database, area_id: UUID, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Assign an area in its own transaction, as the route does."""
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return assign_area(
            session, units.load_tree(session), area, AreaAssignmentRequest(**asking(**changes))
        )


def release(database: Database, area_id: UUID, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Release an area in its own transaction, as the route does."""
    request = replace(ReleaseRequest(assignment_id=None, reason=None), **changes)
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return release_area(session, area, request)


def hand_out(database: Database, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Hand out the next free area of the unit, or of the activity if one is given."""
    defaults = {"unit": None if "activity_id" in changes else "1280", "activity_id": None}
    request = HandOutRequest(**asking(**{**defaults, **changes}))
    with database.transaction() as session:
        tree = units.load_tree(session)
        if request.unit is not None:
            return hand_out_area_of_unit(session, tree, request.unit, request)
        activity = session.get_one(Activity, request.activity_id)
        return hand_out_area_of_activity(session, tree, activity, request)


def done(database: Database, work: Callable[[Session], Any]) -> Any:
    """Run `work` in its own transaction and return its result."""
    with database.transaction() as session:
        return work(session)


def find_holder(database: Database, area_id: UUID) -> AreaAssignment | None:
    """Return the area's active assignment, or None."""
    with database.read_only() as session:
        return current_assignment(session, area_id)


def holder(database: Database, area_id: UUID) -> AreaAssignment:
    """Return the area's active assignment, asserting that it has one."""
    assignment = find_holder(database, area_id)
    assert assignment is not None
    return assignment


def published(database: Database, *names: str) -> list[tuple[str, Row]]:
    """Return the name and data of each outbox event, optionally filtered by `names`."""
    with database.read_only() as session:
        rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id)).all()
    events = [(row.name, json.loads(row.body)["data"]) for row in rows]
    return [(name, data) for name, data in events if not names or name in names]


def names_published(database: Database, *, forget: bool = False) -> list[str]:
    """Return the names of the outbox events. With `forget`, also empty the outbox."""
    events = [name for name, _ in published(database)]
    if forget:
        done(database, lambda session: session.execute(delete(OutboxRow)))
    return events


def _ready(url: str) -> Database:
    database = new_database(url, "campaign")
    with database.transaction() as session:
        units.copy(session, [_registered(each) for each in UNITS])
    return database


def _registered(unit: Row) -> Event:
    common = {"name": unit["code"], "population": None, "open": True, "version": 1}
    data = {**common, "valid_from": date(2015, 1, 1), **unit}
    kind = "membership.unit_registered.v1"
    return Event(uuid4(), "membership", kind, "2026-01-01T00:00:00Z", data, 1, "one")
