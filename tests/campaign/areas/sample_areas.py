"""What the tests of areas begin with: a few units and squares on their map; what they see after."""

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
from services.campaign.area_assignments.models import AreaAssignment
from services.campaign.area_assignments.next_free_area import (
    hand_out_area_of_activity,
    hand_out_area_of_unit,
)
from services.campaign.area_assignments.queries import current_assignment
from services.campaign.area_assignments.schemas import (
    AreaAssignmentRequest,
    HandOutRequest,
    ReleaseRequest,
)
from services.campaign.area_assignments.use_cases import assign_area, release_area
from services.campaign.areas.models import Area
from services.campaign.areas.schemas import AreaRequest, GeoPolygon
from services.campaign.areas.use_cases import create_area
from tests.databases import copied, new_database
from tests.servers import PostgresServer

Row = dict[str, Any]

NOW = datetime(2026, 3, 2, 16, tzinfo=UTC)
MINUTE = timedelta(minutes=1)
HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
SIDE = 0.01
"""Of a square, in degrees: some kilometres."""

UNITS = (
    {"code": "SE", "kind": "party", "parent": None},
    {"code": "skane", "kind": "district", "parent": "SE"},
    {"code": "1280", "kind": "branch", "parent": "skane"},
    {"code": "1281", "kind": "branch", "parent": "skane"},
    {"code": "1282", "kind": "branch", "parent": "skane", "open": False},
)


def made(folder: Path) -> Database:
    """A migrated database of campaign, in `folder`, that knows a few units."""
    return _ready(f"sqlite:///{folder}/campaign.db")


def made_on_server(server: PostgresServer, name: str) -> Database:
    """The same on PostgreSQL."""
    return _ready(copied(server, name, "campaign"))


def at(monkeypatch: pytest.MonkeyPatch, instant: datetime) -> None:
    """It is `instant` now."""
    monkeypatch.setattr(clock, "now", lambda: instant)


def square(column: float = 0, row: float = 0, side: float = SIDE) -> Row:
    """A square in Skåne; those of whole numbers touch, and don't cross."""
    west, south = 13 + column * SIDE, 55.5 + row * SIDE
    east, north = 13 + (column + side / SIDE) * SIDE, 55.5 + (row + side / SIDE) * SIDE
    ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    return {"type": "Polygon", "coordinates": [ring]}


def drawing(**changes: Any) -> Row:
    """The fields of a request to draw an area."""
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
    """The same as a request."""
    fields = drawing(**changes)
    polygon = fields["polygon"] and GeoPolygon(**fields["polygon"])
    return AreaRequest(**{**fields, "polygon": polygon})


def draw(database: Database, **changes: Any) -> tuple[Area, bool]:
    """Draw an area as the service does."""
    with database.transaction() as session:
        return create_area(session, units.load_tree(session), area_request(**changes))


def drawn(database: Database, column: int = 0, **changes: Any) -> UUID:
    """A new area."""
    return draw(database, polygon=square(column), **changes)[0].id


def asking(**changes: Any) -> Row:
    """The fields of a request for an area for three hours."""
    request: Row = {
        "id": uuid4(),
        "assignee": "volontär 7",
        "until": NOW + 3 * HOUR,
        "mode": "visits",
        "assigned_at": None,
    }
    return {**request, **changes}


def assign(database: Database, area_id: UUID, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Ask for an area as the service does."""
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return assign_area(
            session, units.load_tree(session), area, AreaAssignmentRequest(**asking(**changes))
        )


def release(database: Database, area_id: UUID, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Give an area back as the service does."""
    request = replace(ReleaseRequest(assignment_id=None, reason=None), **changes)
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        return release_area(session, area, request)


def hand_out(database: Database, **changes: Any) -> tuple[AreaAssignment, bool]:
    """Ask for any area as the service does: of a unit, unless it is of an activity."""
    about = {"unit": None if "activity_id" in changes else "1280", "activity_id": None}
    request = HandOutRequest(**asking(**{**about, **changes}))
    with database.transaction() as session:
        tree = units.load_tree(session)
        if request.unit is not None:
            return hand_out_area_of_unit(session, tree, request.unit, request)
        activity = session.get_one(Activity, request.activity_id)
        return hand_out_area_of_activity(session, tree, activity, request)


def done(database: Database, work: Callable[[Session], Any]) -> Any:
    """What some work answers, in a transaction of its own."""
    with database.transaction() as session:
        return work(session)


def find_holder(database: Database, area_id: UUID) -> AreaAssignment | None:
    """Who has the area, if anybody has."""
    with database.read_only() as session:
        return current_assignment(session, area_id)


def holder(database: Database, area_id: UUID) -> AreaAssignment:
    """Who has the area, which is assigned."""
    assignment = find_holder(database, area_id)
    assert assignment is not None
    return assignment


def published(database: Database, *names: str) -> list[tuple[str, Row]]:
    """The facts that wait for their position, those of some names or all: names and data."""
    with database.read_only() as session:
        rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id)).all()
    found = [(row.name, json.loads(row.body)["data"]) for row in rows]
    return [(name, data) for name, data in found if not names or name in names]


def names_published(database: Database, *, forget: bool = False) -> list[str]:
    """The names of those facts; told once, if they are to be forgotten."""
    found = [name for name, _ in published(database)]
    if forget:
        done(database, lambda session: session.execute(delete(OutboxRow)))
    return found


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
