"""Tests for copying an annual plan to a later term."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from services.campaign.annual_plans.copying import copy_annual_plan
from services.campaign.annual_plans.queries import entries_of_annual_plan
from services.campaign.annual_plans.templates.use_cases import add_version
from tests.campaign.factories.annual_plan import (
    make_annual_plan,
    make_annual_plan_activity,
    make_entry,
    make_template,
    next_annual_plan_request,
    unit_tree_of,
    version_request,
    withdraw_entry,
)

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


def test_copied_entries_use_latest_template_versions(session: Session) -> None:
    plan = make_annual_plan(session)
    source_template = make_template(session)
    active = make_entry(session, plan.id, template_id=source_template.id, unit_kind="branch")
    withdrawn = make_entry(session, plan.id)
    withdraw_entry(session, plan.id, withdrawn.id)
    add_version(session, source_template, version_request())
    session.flush()
    request = next_annual_plan_request()

    created = copy_annual_plan(session, unit_tree_of(session), plan, request)
    copy = created.value
    again = copy_annual_plan(session, unit_tree_of(session), plan, request)

    assert created.is_new is True
    assert again.is_new is False
    assert again.value.id == copy.id
    assert copy.starts_on == date(2031, 1, 1)
    assert copy.ends_on == date(2034, 12, 31)
    assert copy.previous_id == plan.id
    assert copy.published_at is None
    assert copy.title == "Nästa"
    assert copy.phases[1] == {
        "name": "Valrörelse",
        "from_on": "2034-01-01",
        "to_on": "2034-09-08",
    }
    (copied,) = entries_of_annual_plan(session, copy.id)
    assert copied.from_on == date(2031, 3, 1)
    assert copied.to_on == date(2031, 3, 31)
    assert copied.template_id == source_template.id
    assert copied.template_version == 2
    assert active.template_version == 1
    assert copied.units == ["SE"]
    assert copied.unit_kind == "branch"
    assert copied.phase == "Lyssna"


def test_annual_plan_can_be_given_a_conference_when_copied(session: Session) -> None:
    conference = make_annual_plan_activity(
        session, unit="SE", kind="conference", open=False, closed_reason="Ombud"
    )
    plan = make_annual_plan(
        session, starts_on=date(2028, 2, 29), ends_on=date(2028, 12, 31), phases=[]
    )

    copy = copy_annual_plan(
        session,
        unit_tree_of(session),
        plan,
        next_annual_plan_request(years=1, conference_id=conference.id),
    ).value

    assert copy.starts_on == date(2029, 2, 28)
    assert copy.conference_id == conference.id
    with pytest.raises(Invalid):
        copy_annual_plan(
            session,
            unit_tree_of(session),
            plan,
            next_annual_plan_request(conference_id=make_annual_plan_activity(session).id),
        )


def test_copied_entry_keeps_its_version_of_an_unshared_template(session: Session) -> None:
    template = make_template(session, unit="0180")
    template.share()
    plan = make_annual_plan(session, unit="skane")
    make_entry(session, plan.id, template_id=template.id, units=["skane"])
    template.unshare()
    add_version(session, template, version_request())

    copy = copy_annual_plan(session, unit_tree_of(session), plan, next_annual_plan_request()).value

    (copied,) = entries_of_annual_plan(session, copy.id)
    assert copied.template_version == 1
