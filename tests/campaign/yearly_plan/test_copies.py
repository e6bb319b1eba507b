"""Tests for copying a yearly wheel (the activity plan) to a later term."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.errors import Invalid
from services.campaign.yearly_plan.queries import entries_of_wheel
from services.campaign.yearly_plan.templates import add_version
from services.campaign.yearly_plan.use_cases import copy_wheel
from tests.campaign.factories.wheel import (
    make_entry,
    make_template,
    make_wheel,
    make_wheel_activity,
    next_wheel_request,
    unit_tree_of,
    version_request,
    withdraw_entry,
)

pytestmark = pytest.mark.frozen(today=date(2026, 11, 23))


def test_copied_entries_use_latest_template_versions(session: Session) -> None:
    plan, source_template = make_wheel(session), make_template(session)
    active = make_entry(session, plan.id, template_id=source_template.id, unit_kind="branch")
    withdrawn = make_entry(session, plan.id)
    withdraw_entry(session, plan.id, withdrawn.id)
    add_version(session, source_template, version_request())
    session.flush()
    request = next_wheel_request()

    created, new = copy_wheel(session, unit_tree_of(session), plan, request)
    again, newer = copy_wheel(session, unit_tree_of(session), plan, request)

    assert (new, newer, again.id) == (True, False, created.id)
    assert (created.starts_on, created.ends_on) == (date(2031, 1, 1), date(2034, 12, 31))
    assert (created.previous_id, created.published_at, created.title) == (plan.id, None, "Nästa")
    assert created.phases[1] == {
        "name": "Valrörelse",
        "from_on": "2034-01-01",
        "to_on": "2034-09-08",
    }
    (copied,) = entries_of_wheel(session, created.id)
    assert (copied.from_on, copied.to_on) == (date(2031, 3, 1), date(2031, 3, 31))
    assert (copied.template_id, copied.version, active.version) == (source_template.id, 2, 1)
    assert (copied.units, copied.unit_kind, copied.phase) == (["SE"], "branch", "Lyssna")


def test_wheel_can_be_given_a_conference_when_copied(session: Session) -> None:
    conference = make_wheel_activity(
        session, unit="SE", kind="conference", open=False, closed_reason="Ombud"
    )
    plan = make_wheel(session, starts_on=date(2028, 2, 29), ends_on=date(2028, 12, 31), phases=[])

    created, _ = copy_wheel(
        session,
        unit_tree_of(session),
        plan,
        next_wheel_request(years=1, conference_id=conference.id),
    )

    assert (created.starts_on, created.conference_id) == (date(2029, 2, 28), conference.id)
    with pytest.raises(Invalid):
        copy_wheel(
            session,
            unit_tree_of(session),
            plan,
            next_wheel_request(conference_id=make_wheel_activity(session).id),
        )
