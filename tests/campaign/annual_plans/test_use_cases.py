"""Tests for creating, validating and listing annual plans."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database.queries import get_row
from infra.validation.query_strings import UnitPageQuery
from services.campaign.annual_plans.models import AnnualPlan
from services.campaign.annual_plans.queries import list_annual_plans
from services.campaign.annual_plans.schemas import AnnualPlanPhase
from services.campaign.annual_plans.use_cases import plan_annual_plan
from tests.campaign.factories.annual_plan import (
    PHASES,
    annual_plan_request,
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    publish,
    unit_tree_of,
)

NOBODY = UUID("6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11")

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


def phases(*days: tuple[str, str]) -> list[AnnualPlanPhase]:
    """Build a uniquely named phase for each (start date, end date) pair."""
    return [
        AnnualPlanPhase(
            name=f"Fas {number}",
            from_on=date.fromisoformat(from_on),
            to_on=date.fromisoformat(to_on),
        )
        for number, (from_on, to_on) in enumerate(days)
    ]


def test_replay_returns_stored_annual_plan(session: Session) -> None:
    request = annual_plan_request()

    created = plan_annual_plan(session, unit_tree_of(session), request)
    again = plan_annual_plan(session, unit_tree_of(session), request)

    assert created.is_new is True
    assert again.is_new is False
    assert again.value.id == created.value.id
    assert [phase["name"] for phase in created.value.phases] == ["Lyssna", "Valrörelse"]
    assert created.value.published_at is None
    with pytest.raises(Conflict):
        plan_annual_plan(session, unit_tree_of(session), replace(request, title="Ett annat"))
    with pytest.raises(Conflict):
        plan_annual_plan(session, unit_tree_of(session), replace(request, phases=PHASES[:1]))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "1280"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"ends_on": date(2026, 12, 31)}, "ends_on"),
        ({"ends_on": date(2031, 1, 1)}, "ends_on"),
        ({"starts_on": date(2036, 11, 24), "ends_on": date(2037, 1, 1)}, "starts_on"),
        ({"starts_on": date(9999, 12, 31), "ends_on": date(9999, 12, 31)}, "starts_on"),
        ({"phases": phases(("2026-12-31", "2027-02-01"))}, "phases.0.from"),
        ({"phases": phases(("2027-02-01", "2031-01-01"))}, "phases.0.to"),
        ({"phases": phases(("2027-02-02", "2027-02-01"))}, "phases.0.to"),
        (
            {"phases": phases(("2027-01-01", "2027-02-01"), ("2027-02-01", "2027-03-01"))},
            "phases.1.from",
        ),
        (
            {"phases": phases(("2028-01-01", "2028-02-01"), ("2027-01-01", "2027-03-01"))},
            "phases.1.from",
        ),
        ({"phases": [PHASES[0], replace(PHASES[1], name="Lyssna")]}, "phases.1.name"),
        ({"conference_id": NOBODY}, "conference_id"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        make_annual_plan(session, **changes)
    assert set(refused.value.errors) == {field}


def test_phases_can_be_adjacent_or_have_gaps(session: Session) -> None:
    days = (
        ("2027-01-01", "2027-01-01"),
        ("2027-01-02", "2027-02-01"),
        ("2027-06-01", "2030-12-31"),
    )
    assert len(make_annual_plan(session, phases=phases(*days)).phases) == 3


def test_term_can_start_on_leap_day(session: Session) -> None:
    term: dict[str, Any] = {
        "starts_on": date(2028, 2, 29),
        "ends_on": date(2032, 2, 28),
        "phases": [],
    }
    assert make_annual_plan(session, **term).ends_on == date(2032, 2, 28)
    with pytest.raises(Invalid):
        make_annual_plan(session, **{**term, "ends_on": date(2032, 2, 29)})


def test_conference_id_must_refer_to_a_conference(session: Session) -> None:
    conference = make_annual_plan_activity(
        session, unit="SE", kind="conference", open=False, closed_reason="Ombud"
    )

    assert make_annual_plan(session, conference_id=conference.id).conference_id == conference.id
    with pytest.raises(Invalid):
        make_annual_plan(session, conference_id=make_annual_plan_activity(session).id)


def test_list_hides_draft_annual_plans_of_other_units(
    session: Session,
) -> None:
    national = make_annual_plan(session)
    regional = make_annual_plan(session, unit="skane", title="Skåne")
    make_entry(session, regional.id, units=["skane"])

    def seen(unit: str, drafts_of: list[str] | None) -> set[str]:
        query = UnitPageQuery(unit=unit, limit=100, cursor=None)
        page = list_annual_plans(session, unit_tree_of(session), query, drafts_of)
        return {annual_plan.title for annual_plan in page.items}

    assert seen("SE", None) == {national.title, "Skåne"}
    assert seen("skane", ["skane", "1280"]) == {"Skåne"}
    assert seen("1280", ["1280"]) == set()
    publish(session, regional.id)
    assert seen("1280", ["1280"]) == {"Skåne"}
    assert seen("0180", ["0180"]) == set()


def test_unknown_id_is_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        get_row(session, AnnualPlan, uuid4())
