"""Tests how often a template was used, and how many came."""

from datetime import date
from typing import Any

import pytest
from sqlalchemy.orm import Session

from services.campaign.annual_plans.templates.queries import (
    describe_template,
    list_templates,
    with_grades_and_usage,
)
from services.campaign.annual_plans.templates.schemas import TemplatesQuery
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.annual_plan import make_template, unit_tree_of

pytestmark = pytest.mark.slow


def test_usage_counts_held_activities_of_chosen_unit_and_days(session: Session) -> None:
    template = make_template(session)
    unused = make_template(session)
    changes: list[dict[str, Any]] = [
        {},
        {"unit": "1281", "members": 10, "guests": 0},
        {"held_on": date(2025, 12, 31)},
        {"status": "planned"},
        {"status": "cancelled"},
        {"board_only": True},
        {"template_id": None},
    ]
    for change in changes:
        activity = make_activity(session, template_id=template.id)
        held = {"status": "held", "held_on": date(2026, 1, 1), "members": 5, "guests": 2}
        for name, value in (held | change).items():
            setattr(activity, name, value)
    session.flush()

    listed = list_templates(session, unit_tree_of(session), TemplatesQuery(unit="1280"))
    rows = with_grades_and_usage(session, listed.items)
    usage = {row.id: row for row in rows}
    assert usage[template.id].activities == 3
    assert usage[template.id].participants == 24
    assert usage[template.id].guests == 4
    assert usage[unused.id].activities == 0
    assert usage[unused.id].participants == 0
    assert usage[unused.id].guests == 0
    assert describe_template(session, template).participants == 24
