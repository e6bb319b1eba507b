"""An undo returns every field that an edit of an activity can change."""

from dataclasses import fields
from datetime import timedelta

import pytest
from sqlalchemy import select

from infra.domain.organisation.units import load_tree
from services.campaign.activities.edits.schemas import SeriesChange
from services.campaign.activities.edits.undo import undo_edit
from services.campaign.activities.edits.use_cases import make_edit
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import ChangedDetails
from services.campaign.activities.series import SeriesRequest, plan_series
from tests.campaign.factories.activities import NOW, activity_request
from tests.campaign.factories.annual_plan import make_annual_plan, make_entry
from tests.campaign.factories.areas import make_area
from tests.campaign.factories.campaigns import make_campaign
from tests.campaign.factories.organisation import ANNA, BO

pytestmark = pytest.mark.frozen(now=NOW)

# `earlier_partners` only says how to read `partners`.
FIELDS = [field.name for field in fields(ChangedDetails) if field.name != "earlier_partners"]
GOES_WITH = {"mode": {"place": None}, "open": {"closed_reason": None}}
"""What must change along with a field, for the activity to stay valid."""


@pytest.fixture
def area_ids(database):
    return [make_area(database, column, name=f"Område {column}") for column in range(2)]


@pytest.fixture
def values(area_ids, session):
    """Each field's value before and after its edit."""
    plan_id = make_annual_plan(session).id
    start, hour = NOW + timedelta(days=1), timedelta(hours=1)
    return {
        "title": ("Vi knackar dörr", "Vi ringer på"),
        "description": ("Ta med paraply.", "Ta med solkräm."),
        "mode": ("hybrid", "remote"),
        "place": ("Torget", "Parken"),
        "link": ("https://meet.example/ett", "https://meet.example/annat"),
        "starts_at": (start, start + hour),
        "ends_at": (start + 2 * hour, start + 3 * hour),
        "open": (False, True),
        "closed_reason": ("Vi övar.", "Vi är få."),
        "capacity": (5, 8),
        "entry_id": [make_entry(session, plan_id).id for _ in range(2)],
        "leader_id": (ANNA, BO),
        "partners": (["lo"], ["abf"]),
        "other_partners": (["Byalaget"], ["Kören"]),
        "areas": (area_ids[:1], area_ids[1:]),
        "campaign_id": [make_campaign(session) for _ in range(2)],
    }


def columns_of(activity):
    names = set(Activity.__table__.columns.keys()) - {"version"}
    return {name: getattr(activity, name) for name in names}


@pytest.mark.parametrize("only_this", [True, False])
@pytest.mark.parametrize("name", FIELDS)
def test_undo_returns_the_edited_field(values, session, name, only_this):
    assert name in values, "Give the new field two values."
    tree = load_tree(session)
    first = activity_request(kind="door_knocking", **{key: old for key, (old, _) in values.items()})
    plan_series(session, tree, SeriesRequest(**vars(first), every="week", count=2))
    dates = session.scalars(select(Activity).order_by(Activity.starts_at)).all()
    before = list(map(columns_of, dates))

    edit = SeriesChange(only_this=only_this, **{name: values[name][1]}, **GOES_WITH.get(name, {}))
    make_edit(session, tree, dates[0], edit)
    assert getattr(dates[0], name) != before[0][name]
    result = undo_edit(session, tree, dates[0], edit.edit_id)

    assert result.kept == []
    assert list(map(columns_of, dates)) == before
