"""Tests for changing an entry of an annual plan."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database.queries import get_row
from services.campaign.annual_plans.adaptations import adapt_entry, plan_for_unit
from services.campaign.annual_plans.entries import change_entry
from services.campaign.annual_plans.schemas import EntryChange
from services.campaign.annual_plans.templates.models import Template
from services.campaign.annual_plans.templates.use_cases import add_version
from tests.campaign.factories.annual_plan import (
    adaptation_request,
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    make_template,
    publish,
    unit_tree_of,
    version_request,
)

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))

MAY = date(2027, 5, 1)


def test_moved_entry_keeps_its_activities_and_adaptations(session: Session) -> None:
    annual_plan = make_annual_plan(session)
    tree = unit_tree_of(session)
    entry = make_entry(session, annual_plan.id)
    publish(session, annual_plan.id)
    make_annual_plan_activity(session, entry_id=entry.id)
    own = adaptation_request(title="Torgmöte", to_on=date(2027, 3, 20))
    adapt_entry(session, tree, annual_plan, entry.id, "1280", own)

    change_entry(session, annual_plan, entry.id, EntryChange(from_on=MAY, to_on=date(2027, 5, 31)))
    session.flush()

    (shown,) = plan_for_unit(session, tree, annual_plan, "1280")
    assert shown.title == "Torgmöte"
    assert shown.planned == 1
    assert shown.from_on == MAY
    assert shown.to_on == MAY


def test_withdrawn_entry_stays_withdrawn_until_restored(session: Session) -> None:
    annual_plan = make_annual_plan(session)
    entry = make_entry(session, annual_plan.id)
    changes = (EntryChange(withdrawn=True), EntryChange(title="Ny"), EntryChange(withdrawn=False))

    states = [
        bool(change_entry(session, annual_plan, entry.id, change).withdrawn_at)
        for change in changes
    ]

    assert states == [True, True, False]
    assert entry.title == "Ny"


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"from_on": date(2026, 12, 31)}, "from"),
        ({"from_on": MAY}, "to"),
        ({"to_on": date(2031, 1, 1)}, "to"),
        ({"template_version": 2}, "template_version"),
        ({"template_version": 3}, "template_version"),
    ],
)
def test_invalid_change_leaves_the_entry_as_it_was(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    annual_plan = make_annual_plan(session)
    entry = make_entry(session, annual_plan.id)
    add_version(
        session,
        get_row(session, Template, entry.template_id, lock=True),
        version_request(material=None),
    )

    with pytest.raises(Invalid) as refused:
        change_entry(session, annual_plan, entry.id, EntryChange(title="Ny", **changes))

    assert list(refused.value.errors) == [field]
    assert entry.title == "Temamöte i mars"


def test_entry_cannot_get_another_version_of_an_unshared_template(session: Session) -> None:
    template = make_template(session, unit="0180")
    template.share()
    annual_plan = make_annual_plan(session, unit="skane")
    entry = make_entry(session, annual_plan.id, template_id=template.id, units=["skane"])
    template.unshare()
    add_version(session, template, version_request())

    with pytest.raises(Invalid) as refused:
        change_entry(session, annual_plan, entry.id, EntryChange(template_version=2))
    change_entry(session, annual_plan, entry.id, EntryChange(title="Ny", template_version=1))

    assert list(refused.value.errors) == ["template_version"]
    assert entry.template_version == 1
    assert entry.title == "Ny"
