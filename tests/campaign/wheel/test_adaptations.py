"""Tests for units' adaptations of wheel entries."""

from collections.abc import Iterator
from datetime import date
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Conflict, Invalid, NotFound
from services.campaign.wheel.adaptations import (
    AdaptedEntry,
    adapt_entry,
    adaptations_for_unit,
    apply_adaptations,
)
from services.campaign.wheel.entries import withdraw_entry
from services.campaign.wheel.models import Wheel, WheelAdaptation, WheelEntry
from services.campaign.wheel.queries import entries_of_wheel
from tests.campaign.wheel.sample_wheel import adapting, entry, opened, published, tree, wheel

MARCH = (date(2027, 3, 1), date(2027, 3, 31))


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """Yield a session with the date frozen in November 2026."""
    monkeypatch.setattr(clock, "today", lambda: date(2026, 11, 23))
    with opened(tmp_path) as session:
        yield session


@pytest.fixture
def plan(session: Session) -> Wheel:
    """Create a published wheel with one entry for Skåne and the units below it."""
    result = wheel(session)
    entry(session, result.id, units=["skane"])
    return published(session, result.id)


@pytest.fixture
def first(session: Session, plan: Wheel) -> WheelEntry:
    """Return the wheel's only entry."""
    return entries_of_wheel(session, plan.id)[0]


def adapt(session: Session, entry: WheelEntry, unit: str, **changes: Any) -> WheelAdaptation:
    """Create or replace the unit's adaptation of the entry."""
    result = adapt_entry(
        session,
        tree(session),
        session.get_one(Wheel, entry.wheel_id),
        entry.id,
        unit,
        adapting(**changes),
    )
    session.flush()
    return result


def as_had(session: Session, entry: WheelEntry, unit: str) -> AdaptedEntry:
    """Return the entry with the unit's adaptation applied."""
    result = adaptations_for_unit(session, tree(session), [entry], unit)
    return apply_adaptations(entry, result[entry.id])


def test_adaptation_applies_to_unit_and_its_descendants(
    session: Session, first: WheelEntry
) -> None:
    adapt(session, first, "1280", title="Torgmöte", to_on=date(2027, 4, 2))

    for unit in ("1280", "1280-by"):
        own = as_had(session, first, unit)
        assert (own.title, own.adapted_by, own.dropped) == ("Torgmöte", "1280", False)
        assert (own.from_on, own.to_on) == (MARCH[0], date(2027, 4, 2))
    untouched = as_had(session, first, "1281")
    assert (untouched.title, untouched.adapted_by) == ("Temamöte i mars", None)


def test_only_nearest_adaptation_applies(session: Session, first: WheelEntry) -> None:
    adapt(session, first, "skane", title="Skånes", dropped=True)
    adapt(session, first, "1280", from_on=date(2027, 3, 10))

    own = as_had(session, first, "1280-by")

    assert (own.title, own.from_on, own.dropped) == (
        "Temamöte i mars",
        date(2027, 3, 10),
        False,
    )
    assert as_had(session, first, "1281").dropped is True


def test_version_increases_only_when_adaptation_changes(
    session: Session, first: WheelEntry
) -> None:
    changes: list[dict[str, Any]] = [{"links": []}, {"links": []}, {"dropped": True}, {}]
    versions = [adapt(session, first, "1280", **each).version for each in changes]
    assert versions == [1, 1, 2, 3]
    assert as_had(session, first, "1280").dropped is False


@pytest.mark.parametrize(
    ("unit", "changes", "field"),
    [
        ("0180", {}, "unit"),
        ("SE", {}, "unit"),
        ("nowhere", {}, "unit"),
        ("1280", {"from_on": date(2026, 12, 31)}, "from"),
        ("1280", {"from_on": date(2027, 4, 1)}, "to"),
        ("1280", {"to_on": date(2031, 1, 1)}, "to"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, first: WheelEntry, unit: str, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        adapt(session, first, unit, **changes)
    assert set(refused.value.errors) == {field}


def test_draft_or_withdrawn_entry_cannot_be_adapted(session: Session, first: WheelEntry) -> None:
    draft = entry(session, wheel(session).id)
    withdraw_entry(session, first.wheel_id, first.id)

    for result in (draft, first):
        with pytest.raises(Conflict):
            adapt(session, result, "1280")


def test_entry_of_another_wheel_is_not_found(session: Session, plan: Wheel) -> None:
    other = entry(session, wheel(session).id)
    with pytest.raises(NotFound):
        adapt_entry(session, tree(session), plan, other.id, "1280", adapting())
