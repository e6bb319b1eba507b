"""The sample units and members."""

from dataclasses import replace
from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.domain.organisation import units
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from services.campaign.known_members import MemberUnit, store_confirmations

CONFIRMED_AT = datetime(2020, 1, 1, tzinfo=UTC)
ANNA = UUID("11111111-1111-4111-8111-111111111111")
BO = UUID("22222222-2222-4222-8222-222222222222")
CILLA = UUID("33333333-3333-4333-8333-333333333333")
OPEN_UNITS = (
    ("SE", "party", None),
    ("skane", "district", "SE"),
    ("1280", "branch", "skane"),
    ("1280-rosengard", "association", "1280"),
    ("1281", "branch", "skane"),
    ("stockholms-lan", "district", "SE"),
    ("0180", "branch", "stockholms-lan"),
    ("ssu", "side_organisation", "SE"),
)


def add_sample_units(session: Session) -> None:
    """Store the open units, the closed branch 0181, and three members of branch 1280."""
    closed = unit_registered(
        "0181", "branch", "stockholms-lan", open=False, valid_from=date(2025, 1, 1)
    )
    units.apply_unit_events(session, [*(unit_registered(*unit) for unit in OPEN_UNITS), closed])
    add_members(session, ANNA, BO, CILLA)


def unit_registered(code: str, kind: str, parent: str | None, **changes: Any) -> Event[UnitData]:
    """Build a `unit_registered` event for a new or changed unit."""
    unit = UnitData(
        code=code,
        name=code.title(),
        kind=kind,
        parent=parent,
        open=True,
        version=1,
        valid_from=date(2015, 1, 1),
    )
    data = replace(unit, **changes)
    event_type = "membership.unit_registered.v1"
    return Event(uuid4(), "membership", event_type, "2015-01-01T00:00:00Z", data, 1, "one")


def add_members(session: Session, *members: UUID, unit: str = "1280") -> None:
    """Store members in a unit, as if their `member_joined` events had been handled."""
    values = {"since": date(2020, 1, 1), "unit": unit, "recorded_at": CONFIRMED_AT}
    rows = [{"member_id": member_id, "event_id": uuid4(), **values} for member_id in members]
    insert_ignore(session, MemberUnit, rows, returning="event_id")
    store_confirmations(session, [(member_id, CONFIRMED_AT) for member_id in members])
