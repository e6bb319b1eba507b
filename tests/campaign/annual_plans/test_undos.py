"""Changing a plan or a template back leaves no trace that a screen or a later change notices."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.localisation import clock
from services.campaign.annual_plans.adaptations import adapt_entry, entry_for_unit
from services.campaign.annual_plans.entries import delete_entry
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry
from services.campaign.annual_plans.queries import entries_of_annual_plan
from services.campaign.annual_plans.schemas import AdaptationRequest
from services.campaign.annual_plans.templates.models import TemplateVersion
from services.campaign.annual_plans.templates.schemas import VersionChange
from services.campaign.annual_plans.templates.use_cases import add_version
from services.campaign.annual_plans.use_cases import publish_annual_plan
from tests.campaign.factories.annual_plan import (
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    make_template,
    publish,
    template_request,
    unit_tree_of,
    withdraw_entry,
)

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


@pytest.fixture
def plan(session: Session) -> AnnualPlan:
    return make_annual_plan(session)


@pytest.fixture
def entry(session: Session, plan: AnnualPlan) -> AnnualPlanEntry:
    added = make_entry(session, plan.id)
    publish(session, plan.id)
    return added


def adapt(session: Session, entry: AnnualPlanEntry, unit: str, **changes: Any) -> None:
    plan = session.get_one(AnnualPlan, entry.plan_id)
    adapt_entry(session, unit_tree_of(session), plan, entry.id, unit, AdaptationRequest(**changes))
    session.flush()


@pytest.mark.parametrize(
    ("name", "value"), [("dropped", True), ("title", "Eget"), ("to_on", date(2027, 4, 2))]
)
def test_branch_that_changes_back_follows_its_district_again(
    session: Session, plan: AnnualPlan, entry: AnnualPlanEntry, name: str, value: object
) -> None:
    adapt(session, entry, "skane", title="Torgmöte")
    before = entry_for_unit(session, unit_tree_of(session), plan, entry, "1280")
    adapt(session, entry, "1280", **{name: value})

    adapt(session, entry, "1280", **{name: getattr(before, name)})

    assert session.scalars(select(AnnualPlanAdaptation.unit)).all() == ["skane"]
    assert entry.change_count == 2  # Above the deleted version, so that calendars are updated.


def test_only_an_unused_entry_is_deleted(
    session: Session, plan: AnnualPlan, entry: AnnualPlanEntry
) -> None:
    adapted, planned = (make_entry(session, plan.id) for _ in range(2))
    adapt(session, adapted, "1280", dropped=True)
    make_annual_plan_activity(session, entry_id=planned.id)
    mistake = make_annual_plan_activity(session, entry_id=entry.id)
    mistake.cancel("mistake")

    delete_entry(session, plan, entry.id)
    assert mistake.entry_id is None
    for used in (adapted, planned):
        with pytest.raises(Conflict):
            delete_entry(session, plan, used.id)

    assert set(entries_of_annual_plan(session, plan.id)) == {adapted, planned}


def test_plan_gets_its_time_of_publication_back_even_if_it_is_empty(
    session: Session, plan: AnnualPlan, entry: AnnualPlanEntry
) -> None:
    withdraw_entry(session, plan.id, entry.id)
    published_at, plan.published_at = plan.published_at, None

    with pytest.raises(Invalid):
        publish_annual_plan(session, plan, clock.start_of(date(2020, 1, 1)))

    assert publish_annual_plan(session, plan, published_at).published_at == published_at


@pytest.mark.parametrize(("is_used", "versions"), [(False, [1]), (True, [1, 2, 3])])
def test_template_that_is_changed_back_loses_its_unused_version(
    session: Session, plan: AnnualPlan, is_used: bool, versions: list[int]
) -> None:
    template = make_template(session)
    add_version(session, template, VersionChange(title="Fel"))
    if is_used:
        make_entry(session, plan.id, template_id=template.id)

    for _ in range(2):
        add_version(session, template, VersionChange(title=template_request().title))

    stored = select(TemplateVersion.version).filter_by(template_id=template.id)
    assert sorted(session.scalars(stored)) == versions
    assert template.version == versions[-1]
