"""Tests for adaptations: a unit's local changes to an entry in the annual plan."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from services.campaign.annual_plans.adaptations import (
    AdaptedEntry,
    adapt_entry,
    adaptations_for_unit,
    apply_adaptations,
)
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry
from services.campaign.annual_plans.queries import entries_of_annual_plan
from tests.campaign.factories.annual_plan import (
    adaptation_request,
    make_annual_plan,
    make_entry,
    publish,
    unit_tree_of,
    withdraw_entry,
)

MARCH = (date(2027, 3, 1), date(2027, 3, 31))

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


@pytest.fixture
def plan(session: Session) -> AnnualPlan:
    """Create a published annual plan with one entry for the district Skåne."""
    result = make_annual_plan(session)
    make_entry(session, result.id, units=["skane"])
    return publish(session, result.id)


@pytest.fixture
def only_entry(session: Session, plan: AnnualPlan) -> AnnualPlanEntry:
    """Return the only entry in the annual plan."""
    return entries_of_annual_plan(session, plan.id)[0]


def adapt(
    session: Session, entry: AnnualPlanEntry, unit: str, **changes: Any
) -> AnnualPlanAdaptation:
    """Create or change the unit's adaptation of the entry."""
    result = adapt_entry(
        session,
        unit_tree_of(session),
        session.get_one(AnnualPlan, entry.plan_id),
        entry.id,
        unit,
        adaptation_request(**changes),
    )
    session.flush()
    return result


def resolved_entry(session: Session, entry: AnnualPlanEntry, unit: str) -> AdaptedEntry:
    """Return the entry with the unit's adaptation applied."""
    result = adaptations_for_unit(session, unit_tree_of(session), [entry], unit)
    return apply_adaptations(entry, result[entry.id])


def test_adaptation_applies_to_unit_and_its_descendants(
    session: Session, only_entry: AnnualPlanEntry
) -> None:
    adapt(session, only_entry, "1280", title="Torgmöte", to_on=date(2027, 4, 2))

    for unit in ("1280", "1280-rosengard"):
        own = resolved_entry(session, only_entry, unit)
        assert own.title == "Torgmöte"
        assert own.adapted_by == "1280"
        assert own.dropped is False
        assert own.from_on == MARCH[0]
        assert own.to_on == date(2027, 4, 2)
    untouched = resolved_entry(session, only_entry, "1281")
    assert untouched.title == "Temamöte i mars"
    assert untouched.adapted_by is None


def test_entry_uses_adaptation_from_nearest_unit(
    session: Session, only_entry: AnnualPlanEntry
) -> None:
    adapt(session, only_entry, "1280", from_on=date(2027, 3, 10))
    adapt(session, only_entry, "skane", title="Skånes", dropped=True)

    own = resolved_entry(session, only_entry, "1280-rosengard")

    assert own.title == "Temamöte i mars"
    assert own.from_on == date(2027, 3, 10)
    assert own.dropped is False
    assert resolved_entry(session, only_entry, "1281").dropped is True


def test_change_keeps_what_the_unit_sees_in_the_other_fields(
    session: Session, only_entry: AnnualPlanEntry
) -> None:
    adapt(session, only_entry, "skane", title="Skånes", to_on=date(2027, 4, 2))
    adapt(session, only_entry, "1280", from_on=date(2027, 3, 10))
    adapt(session, only_entry, "1280", to_on=None)

    own = resolved_entry(session, only_entry, "1280")

    assert (own.title, own.from_on, own.to_on) == ("Skånes", date(2027, 3, 10), MARCH[1])


def test_version_increases_only_when_adaptation_changes(
    session: Session, only_entry: AnnualPlanEntry
) -> None:
    changes: list[dict[str, Any]] = [
        {"links": []},
        {"links": []},
        {"dropped": True},
        {"dropped": False},
    ]
    versions = [adapt(session, only_entry, "1280", **change).version for change in changes]
    assert versions == [1, 1, 2, 3]
    assert resolved_entry(session, only_entry, "1280").dropped is False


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
    session: Session, only_entry: AnnualPlanEntry, unit: str, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        adapt(session, only_entry, unit, **changes)
    assert set(refused.value.errors) == {field}


def test_draft_or_withdrawn_entry_cannot_be_adapted(
    session: Session, only_entry: AnnualPlanEntry
) -> None:
    draft = make_entry(session, make_annual_plan(session).id)
    withdraw_entry(session, only_entry.plan_id, only_entry.id)

    for result in (draft, only_entry):
        with pytest.raises(Conflict):
            adapt(session, result, "1280")


def test_entry_of_another_annual_plan_is_not_found(session: Session, plan: AnnualPlan) -> None:
    other = make_entry(session, make_annual_plan(session).id)
    with pytest.raises(NotFound):
        adapt_entry(session, unit_tree_of(session), plan, other.id, "1280", adaptation_request())
