"""Generates unit moves and increments, with a reference model of the unit tree."""

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

from hypothesis import strategies as st
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.domain.organisation.units import UnitData
from infra.events.event import Event
from services.metrics.counting.counters import Increment, move_units
from services.metrics.counting.unit_history import load_history, store_unit_versions

UNITS = ("SE", "north", "south", "1001", "1002", "1002-a")
DAYS = [date(2024, 12, 28) + timedelta(days=n) for n in range(0, 420, 7)]


def unit_event(code: str, version: int, parent: str | None, valid_from: date) -> Event[UnitData]:
    data = UnitData(
        code=code,
        name=code,
        kind="branch",
        parent=parent,
        open=True,
        version=version,
        valid_from=valid_from,
    )
    kind = "unit_registered" if version == 1 else "unit_changed"
    return Event(uuid4(), "membership", f"membership.{kind}.v1", "", data, version, "e")


def apply_unit_events(session: Session, events: list[Event[UnitData]]) -> None:
    units.apply_unit_events(session, events)
    before = load_history(session)
    moved = store_unit_versions(session, events)
    move_units(session, before, load_history(session), moved)


@st.composite
def histories(draw: st.DrawFn) -> tuple[list[Any], list[Any]]:
    """Generate random counter increments and unit events.

    Returns two lists. The first has only the increments. The second has the increments and the unit
    events in random order.
    """
    places = [unit_event("SE", 1, None, DAYS[0])]
    for index, code in enumerate(UNITS[1:], start=1):
        moves = draw(st.lists(st.sampled_from(DAYS), max_size=3))
        for version, day in enumerate([DAYS[0], *moves], start=1):
            parent = draw(st.sampled_from(UNITS[:index]))
            places.append(unit_event(code, version, parent, day))
    increments = draw(
        st.lists(
            st.builds(
                Increment,
                st.sampled_from(UNITS),
                st.sampled_from(("members", "conversations.door")),
                st.sampled_from(DAYS),
                st.integers(-3, 9),
            ),
            max_size=25,
        )
    )
    return increments, draw(st.permutations([*places, *increments]))


def model_path(history: list[Event[UnitData]], unit: str, day: date) -> list[str]:
    """Return the unit and its ancestors on `day`, according to the events in `history`."""
    path: list[str] = []
    at: str | None = unit
    while at is not None:
        path.append(at)
        versions = sorted(
            (e.data for e in history if e.data.code == at), key=lambda data: data.version
        )
        parent = None
        previous = ""
        for data in versions:
            moved = data.parent != previous
            if moved and (data.version == 1 or data.valid_from <= day):
                parent = data.parent
            previous = data.parent
        at = parent
    return path
