"""Tests for adding and withdrawing an annual plan's entries, and for publishing it."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from services.campaign.annual_plans.entries import add_entry
from services.campaign.annual_plans.queries import entries_of_annual_plan, get_entry
from services.campaign.annual_plans.templates.models import TemplateVersion
from services.campaign.annual_plans.templates.use_cases import add_version
from services.campaign.annual_plans.use_cases import publish_annual_plan
from tests.campaign.factories.annual_plan import (
    entry_request,
    make_annual_plan,
    make_entry,
    make_template,
    publish,
    unit_tree_of,
    version_request,
    withdraw_entry,
)

NOBODY = UUID("6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11")

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


def test_entry_keeps_its_original_template_version(session: Session) -> None:
    plan = make_annual_plan(session)
    source_template = make_template(session)
    request = entry_request(source_template.id)
    created = add_entry(session, unit_tree_of(session), plan, request)
    add_version(session, source_template, version_request())

    again = add_entry(session, unit_tree_of(session), plan, request)
    later = make_entry(session, plan.id, template_id=source_template.id)
    earlier = make_entry(session, plan.id, template_id=source_template.id, template_version=1)

    assert created.is_new is True
    assert again.is_new is False
    assert again.value.id == created.value.id
    assert created.value.template_version == 1
    assert later.template_version == 2
    assert earlier.template_version == 1


@pytest.mark.parametrize(
    "changes",
    [{"title": "Ett annat"}, {"template_version": 2}, {"units": ["skane"]}, {"phase": None}],
)
def test_different_entry_with_same_id_raises_conflict(
    session: Session, changes: dict[str, Any]
) -> None:
    plan = make_annual_plan(session)
    source_template = make_template(session)
    add_version(session, source_template, version_request())
    request = entry_request(source_template.id, template_version=1)
    add_entry(session, unit_tree_of(session), plan, request)

    with pytest.raises(Conflict):
        add_entry(session, unit_tree_of(session), plan, replace(request, **changes))
    with pytest.raises(Conflict):
        add_entry(session, unit_tree_of(session), make_annual_plan(session), request)


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"template_id": NOBODY}, "template_id"),
        ({"template_version": 2}, "template_version"),
        ({"phase": "Vila"}, "phase"),
        ({"from_on": date(2026, 12, 31)}, "from"),
        ({"from_on": date(2031, 1, 1), "to_on": date(2031, 1, 2)}, "from"),
        ({"to_on": date(2027, 2, 28)}, "to"),
        ({"to_on": date(2031, 1, 1)}, "to"),
        ({"units": ["skane", "nowhere"]}, "units.1"),
        ({"units": ["skane", "stockholms-lan"]}, "units.1"),
        ({"units": ["SE"]}, "units.0"),
    ],
)
def test_validation_error_names_the_invalid_field(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    plan = make_annual_plan(session, unit="skane")
    request = entry_request(make_template(session).id, units=["skane"])
    with pytest.raises(Invalid) as refused:
        add_entry(session, unit_tree_of(session), plan, replace(request, **changes))
    assert set(refused.value.errors) == {field}


def test_entry_cannot_use_hidden_or_empty_template(session: Session) -> None:
    plan = make_annual_plan(session, unit="skane")
    bare = make_template(session, material=None, links=[])
    foreign = make_template(session, unit="0180")

    for template_id in (bare.id, foreign.id):
        with pytest.raises(Invalid) as refused:
            make_entry(session, plan.id, template_id=template_id, units=["skane"])
        assert set(refused.value.errors) == {"template_id"}

    foreign.share()
    assert (
        make_entry(session, plan.id, template_id=foreign.id, units=["skane"]).template_version == 1
    )


@pytest.mark.parametrize(
    ("units", "kind", "holding"),
    [
        (["SE"], None, {"SE", "skane", "1280", "1280-rosengard", "0180"}),
        (["SE"], "branch", {"1280", "0180"}),
        (["skane", "0180"], None, {"skane", "1280", "1280-rosengard", "0180"}),
        (["1280"], "association", {"1280-rosengard"}),
        (["1280"], "district", set()),
    ],
)
def test_entry_applies_only_to_matching_units_and_descendants(
    session: Session, units: list[str], kind: str | None, holding: set[str]
) -> None:
    created = make_entry(session, make_annual_plan(session).id, units=units, unit_kind=kind)
    codes = ("SE", "skane", "1280", "1280-rosengard", "0180", "nowhere")
    assert {unit for unit in codes if created.applies_to(unit_tree_of(session), unit)} == holding


def test_annual_plan_without_active_entry_cannot_be_published(session: Session) -> None:
    plan = make_annual_plan(session)
    with pytest.raises(Conflict):
        publish_annual_plan(session, plan)
    withdrawn = make_entry(session, plan.id)
    withdraw_entry(session, plan.id, withdrawn.id)
    session.flush()
    with pytest.raises(Conflict):
        publish_annual_plan(session, plan)

    make_entry(session, plan.id)
    first = publish(session, plan.id).published_at

    assert first is not None
    assert publish_annual_plan(session, plan).published_at == first


def test_annual_plan_cannot_be_published_if_entry_lacks_material(session: Session) -> None:
    plan = make_annual_plan(session)
    created = make_entry(session, plan.id)
    session.get_one(TemplateVersion, created.template_id).has_material = False
    session.flush()

    with pytest.raises(Conflict, match="without material"):
        publish_annual_plan(session, plan)


def test_entries_can_be_added_and_withdrawn_after_publishing(session: Session) -> None:
    plan = make_annual_plan(session)
    first = make_entry(session, plan.id)
    publish(session, plan.id)

    added = make_entry(session, plan.id, from_on=date(2027, 1, 1))
    withdrawn = withdraw_entry(session, plan.id, first.id).withdrawn_at
    again = withdraw_entry(session, plan.id, first.id).withdrawn_at

    assert withdrawn == again is not None
    assert [entry.id for entry in entries_of_annual_plan(session, plan.id)] == [added.id, first.id]


def test_entry_limit_is_enforced(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("services.campaign.annual_plans.entries.MAX_ENTRIES", 1)
    plan = make_annual_plan(session)
    make_entry(session, plan.id)
    with pytest.raises(Conflict):
        make_entry(session, plan.id)


def test_unknown_id_is_not_found(session: Session) -> None:
    plan = make_annual_plan(session)
    other = make_annual_plan(session)
    created = make_entry(session, other.id)
    with pytest.raises(NotFound):
        get_entry(session, plan.id, created.id)
