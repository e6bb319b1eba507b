"""Tests for each unit's progress in carrying out the annual plan's activities."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.programme.tree import Tree
from services.campaign.annual_plans.adaptations import adapt_entry, entry_for_unit, plan_for_unit
from services.campaign.annual_plans.adoption import annual_plan_adoption
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanEntry
from services.campaign.annual_plans.queries import check_entry, entries_of_annual_plan
from tests.campaign.factories.annual_plan import (
    adaptation_request,
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    publish,
    unit_tree_of,
    withdraw_entry,
)

NONE = {"entries": 0, "planned": 0, "held": 0, "activities_planned": 0, "activities_held": 0}

pytestmark = [pytest.mark.frozen(today=date(2026, 11, 23)), pytest.mark.slow]


@pytest.fixture
def plan(session: Session) -> AnnualPlan:
    """Create a published annual plan with three entries and some activities.

    One entry is for all branches, one is for the district Skåne, and one is withdrawn.
    """
    created = make_annual_plan(session)
    branches = make_entry(session, created.id, unit_kind="branch", title="Torgmöte")
    skane = make_entry(session, created.id, units=["skane"], title="Skånedag")
    withdrawn = make_entry(session, created.id, title="Borta")
    withdraw_entry(session, created.id, withdrawn.id)
    for status, unit, carried in (
        ("held", "1280", branches),
        ("held", "1280-rosengard", branches),
        ("planned", "1280", skane),
        ("planned", "1281", branches),
        ("cancelled", "0180", branches),
        ("held", "0180", withdrawn),
    ):
        make_annual_plan_activity(session, status, unit=unit, entry_id=carried.id)
    make_annual_plan_activity(session, "held", unit="0180")
    return publish(session, created.id)


def entry_by_title(session: Session, plan: AnnualPlan, title: str) -> AnnualPlanEntry:
    """Return the entry with this title."""
    return next(
        result for result in entries_of_annual_plan(session, plan.id) if result.title == title
    )


def progress_counts(session: Session, plan: AnnualPlan, unit: str) -> dict[str, dict[str, Any]]:
    """Return the progress counts for the unit and its children, by unit code."""
    result = annual_plan_adoption(session, unit_tree_of(session), plan.id, unit)
    return {
        row.unit: {name: getattr(row, name) for name in NONE} for row in (result, *result.children)
    }


def test_activities_are_also_counted_for_parent_units(session: Session, plan: AnnualPlan) -> None:
    skane = {
        "entries": 2,
        "planned": 2,
        "held": 1,
        "activities_planned": 2,
        "activities_held": 2,
    }
    assert progress_counts(session, plan, "SE") == {
        "SE": skane,
        "skane": skane,
        "stockholms-lan": {**NONE, "entries": 1},
    }
    assert progress_counts(session, plan, "skane")["1281"] == {
        **NONE,
        "entries": 2,
        "planned": 1,
        "activities_planned": 1,
    }
    assert progress_counts(session, plan, "1280-rosengard") == {
        "1280-rosengard": {**NONE, "entries": 1, "planned": 1, "held": 1, "activities_held": 1}
    }


def test_dropped_entries_are_counted_by_unit(session: Session, plan: AnnualPlan) -> None:
    first = entry_by_title(session, plan, "Torgmöte")
    unit_tree = unit_tree_of(session)
    for unit, dropped in (("1280", True), ("1281", False), ("0180", True)):
        request = adaptation_request(dropped=dropped)
        adapt_entry(session, unit_tree, plan, first.id, unit, request)
    session.flush()

    result = annual_plan_adoption(session, unit_tree, plan.id, "SE")

    assert result.dropped == 2
    assert {row.unit: row.dropped for row in result.children} == {
        "skane": 1,
        "stockholms-lan": 1,
    }


def test_plan_is_shown_as_adapted_by_the_unit(session: Session, plan: AnnualPlan) -> None:
    unit_tree = unit_tree_of(session)
    branches = entry_by_title(session, plan, "Torgmöte")
    request = adaptation_request(title="Torgmöte på Möllan", material="Vår egen text")
    adapt_entry(session, unit_tree, plan, branches.id, "1280", request)
    session.flush()

    def shown(unit: str | None) -> dict[str, tuple[int, int]]:
        rows = plan_for_unit(session, unit_tree, plan, unit)
        return {row.title: (row.planned, row.held) for row in rows}

    assert shown(None) == {"Torgmöte": (1, 2), "Skånedag": (1, 0), "Borta": (0, 1)}
    assert shown("1280") == {"Torgmöte på Möllan": (0, 2), "Skånedag": (1, 0), "Borta": (0, 0)}
    assert shown("0180") == {"Torgmöte": (0, 0), "Borta": (0, 1)}

    own = entry_for_unit(session, unit_tree, plan, branches, "1280")
    other = entry_for_unit(session, unit_tree, plan, branches, "1281")
    assert own.material == "Vår egen text"
    assert own.kind == "theme_meeting"
    assert own.links == other.links != []
    assert other.material is not None
    assert other.material.startswith("# Så gör ni")


def test_activity_cannot_use_entry_meant_for_another_unit(session: Session, tree: Tree) -> None:
    plan = make_annual_plan(session)
    skane = make_entry(session, plan.id, units=["skane"])
    check_entry(session, tree, skane.id, "1280")
    with pytest.raises(Invalid) as refusal:
        check_entry(session, tree, skane.id, "0180")
    assert refusal.value.errors.keys() == {"entry_id"}
