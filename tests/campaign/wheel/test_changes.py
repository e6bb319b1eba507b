"""Tests for updating a yearly wheel (the activity plan)."""

from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.errors import Conflict, Invalid
from services.campaign.wheel.copies import copy_wheel
from services.campaign.wheel.entries import withdraw_entry
from services.campaign.wheel.models import Wheel
from services.campaign.wheel.schemas import WheelChange
from services.campaign.wheel.use_cases import change_wheel, plan_wheel
from tests.campaign.factories.wheel import (
    PHASES,
    make_entry,
    make_wheel,
    next_wheel_request,
    publish,
    unit_tree_of,
    wheel_request,
)

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


def change(session: Session, changed: Wheel, **changes: Any) -> None:
    """Apply the changes as the route does."""
    change_wheel(session, unit_tree_of(session), changed, WheelChange(**changes))


def test_wheel_creation_can_be_replayed_after_wheel_is_edited(session: Session) -> None:
    request = wheel_request()
    created = session.get_one(Wheel, plan_wheel(session, unit_tree_of(session), request)[0].id)
    make_entry(session, created.id)
    publish(session, created.id)
    shorter = [replace(PHASES[0], to_on=date(2027, 6, 30))]

    change(session, created, title="Årshjul", ends_on=date(2029, 12, 31), phases=shorter)

    assert (created.title, created.ends_on) == ("Årshjul", date(2029, 12, 31))
    assert [phase["to_on"] for phase in created.phases] == ["2027-06-30"]
    assert created.published_at is not None
    assert plan_wheel(session, unit_tree_of(session), request) == (created, False)
    with pytest.raises(Conflict):
        plan_wheel(session, unit_tree_of(session), replace(request, title="Årshjul"))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"starts_on": date(2027, 3, 2), "phases": []}, "starts_on"),
        ({"ends_on": date(2027, 3, 30), "phases": []}, "ends_on"),
        ({"phases": PHASES[1:]}, "phases"),
        ({"ends_on": date(2029, 12, 31)}, "phases.1.from"),
        ({"ends_on": date(2031, 1, 1)}, "ends_on"),
    ],
)
def test_invalid_change_to_dates_or_phases_is_rejected(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    created = make_wheel(session)
    withdrawn = make_entry(session, created.id, phase="Valrörelse")
    withdraw_entry(session, created.id, withdrawn.id)
    make_entry(session, created.id)

    with pytest.raises(Invalid) as refused:
        change(session, created, **changes)

    assert set(refused.value.errors) == {field}
    assert (created.starts_on, len(created.phases)) == (date(2027, 1, 1), 2)
    change(session, created, phases=PHASES[:1])


def test_copying_is_idempotent_even_if_original_wheel_has_changed(session: Session) -> None:
    created = make_wheel(session)
    request = next_wheel_request()
    copied = copy_wheel(session, unit_tree_of(session), created.id, request)[0].id
    change(session, created, title="Årshjul", phases=[])

    again, new = copy_wheel(session, unit_tree_of(session), created.id, request)
    assert (again.id, new) == (copied, False)
    with pytest.raises(Conflict):
        copy_wheel(session, unit_tree_of(session), created.id, replace(request, years=3))
