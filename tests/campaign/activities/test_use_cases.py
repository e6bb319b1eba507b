"""Tests for planning, rescheduling, cancelling, evaluating and listing activities."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.domain.organisation import units
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import get_activity, list_activities
from services.campaign.activities.schemas import ActivitiesQuery, ActivityChange
from services.campaign.activities.use_cases import cancel_activity, change_activity, plan_activity
from services.campaign.areas.use_cases import create_area
from tests.campaign.factories.activities import (
    NOW,
    Row,
    activity_request,
    attend,
    make_activity,
    past_times,
)
from tests.campaign.factories.areas import area_request
from tests.campaign.factories.organisation import ANNA
from tests.campaign.factories.outbox import published_events

EVALUATION: Row = {"grade": 4, "worked": "Fikat.", "improve": None}
ALL: Row = {"unit": "SE", "kind": None, "status": None, "first_day": None, "last_day": None}
PAGE: Row = {"limit": 100, "cursor": None}

pytestmark = pytest.mark.frozen(now=NOW)


def at(text: str) -> datetime:
    """Parse an ISO 8601 timestamp."""
    return datetime.fromisoformat(text)


def invalid_fields(session: Session, **changes: Any) -> dict[str, list[str]]:
    """Assert that the request raises Invalid, and return the invalid fields."""
    with pytest.raises(Invalid) as caught:
        make_activity(session, **changes)
    return caught.value.errors


def find_activities(session: Session, **query: Any) -> list[Activity]:
    """Return the activities that match the query."""
    page = list_activities(
        session, units.load_tree(session), ActivitiesQuery(**{**ALL, **PAGE, **query})
    )
    return list(page.items)


def test_event_is_published_when_activity_is_planned(session: Session) -> None:
    activity = make_activity(session)

    expected = {
        "activity_id": str(activity.id),
        "unit": "1280",
        "kind": "theme_meeting",
        "mode": "physical",
        "open": True,
        "held_on": "2026-06-02",
        "members": 0,
        "guests": 0,
        "version": 1,
    }
    assert published_events(session) == [("activity_planned", expected)]


def test_replayed_request_returns_stored_activity_even_after_rescheduling(
    session: Session,
) -> None:
    tree = units.load_tree(session)
    request = activity_request(partners=["abf"])
    activity = make_activity(session, request)
    later = ActivityChange(ends_at=at("2026-06-02T19:00:00+00:00"))
    change_activity(session, tree, activity, later)

    replayed = plan_activity(session, tree, request)

    assert replayed.value.id == activity.id
    assert replayed.is_new is False
    assert replayed.value.version == 2
    with pytest.raises(Conflict):
        plan_activity(session, tree, replace(request, title="Vården i Malmö"))


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"kind": "no_such_kind"}, "kind"),
        ({"unit": "9999"}, "unit"),
        ({"unit": "0181"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"kind": "conference"}, "unit"),
        ({"ends_at": at("2026-06-02T16:00:00+00:00")}, "ends_at"),
        ({"ends_at": at("2026-06-02T15:59:59+00:00")}, "ends_at"),
        ({"ends_at": at("2027-07-07T16:00:00+00:00")}, "ends_at"),
        ({"ends_at": at("2026-06-16T22:00:00+00:00")}, "ends_at"),
        ({"link": "https://mote.example.se"}, "link"),
        ({"mode": "remote"}, "link"),
        ({"mode": "hybrid"}, "link"),
        ({"kind": "decision_meeting", "open": True}, "open"),
        ({"open": False}, "closed_reason"),
        ({"closed_reason": "Fullt."}, "closed_reason"),
        ({"areas": [ANNA]}, "areas"),
        ({"campaign_id": ANNA}, "campaign_id"),
        ({"campaign_id": ANNA, "kind": "door_knocking"}, "campaign_id"),
    ],
    ids=lambda value: value if isinstance(value, str) else next(iter(value)),
)
def test_validation_error_names_the_invalid_field(
    session: Session, changes: Row, field: str
) -> None:
    assert set(invalid_fields(session, **changes)) == {field}
    assert published_events(session) == []


def test_activity_can_use_only_areas_within_its_unit(session: Session) -> None:
    tree = units.load_tree(session)
    own, above = (
        create_area(session, tree, area_request(unit=unit)).value.id for unit in ("1280", "skane")
    )
    canvass: Row = {"kind": "door_knocking", "areas": [own]}

    assert (
        make_activity(session, **canvass).areas
        == make_activity(session, unit="skane", **canvass).areas
    )
    for invalid_id in (above, ANNA):
        assert set(invalid_fields(session, **{**canvass, "areas": [own, invalid_id]})) == {"areas"}


def test_activities_are_open_by_default_except_decision_meetings(session: Session) -> None:
    assert not make_activity(session, kind="decision_meeting").open
    assert not make_activity(session, open=False, closed_reason="Lokalen är liten.").open
    assert make_activity(session, kind="social").open


def test_activity_can_last_fourteen_calendar_days(session: Session) -> None:
    activity = make_activity(session, ends_at=at("2026-06-16T21:59:00+00:00"))

    assert activity.ends_at - activity.starts_at > timedelta(days=14)


@pytest.mark.parametrize(
    ("starts_at", "ends_at", "hours"),
    [
        # Clocks jump from 02:00 to 03:00 in March, and from 03:00 back to 02:00 in October.
        ("2026-03-29T01:30:00+01:00", "2026-03-29T03:30:00+02:00", 1),
        ("2026-10-25T02:30:00+02:00", "2026-10-25T02:30:00+01:00", 1),
        ("2026-10-17T12:00:00+02:00", "2026-10-31T12:00:00+01:00", 14 * 24 + 1),
    ],
)
def test_duration_is_correct_across_daylight_saving_changes(
    session: Session, starts_at: str, ends_at: str, hours: int
) -> None:
    activity = make_activity(session, starts_at=at(starts_at), ends_at=at(ends_at))

    assert activity.ends_at - activity.starts_at == timedelta(hours=hours)
    assert activity.starts_at.tzinfo == UTC
    assert activity.held_on == date.fromisoformat(starts_at[:10])


def test_end_before_start_is_refused_across_daylight_saving_change(session: Session) -> None:
    backwards = {
        "starts_at": at("2026-10-25T02:10:00+01:00"),
        "ends_at": at("2026-10-25T02:50:00+02:00"),
    }

    assert set(invalid_fields(session, **backwards)) == {"ends_at"}


def test_activity_date_is_in_stockholm_time(session: Session) -> None:
    late: Row = {
        "starts_at": at("2026-06-02T22:30:00+00:00"),
        "ends_at": at("2026-06-02T23:00:00+00:00"),
    }

    assert make_activity(session, **late).held_on == date(2026, 6, 3)


def test_cancelling_again_is_accepted_only_with_same_reason(session: Session) -> None:
    activity = make_activity(session)

    cancel_activity(session, activity, "weather")
    cancel_activity(session, activity, "weather")

    assert [(name, data["version"]) for name, data in published_events(session)] == [
        ("activity_planned", 1),
        ("activity_cancelled", 2),
    ]
    with pytest.raises(Conflict):
        cancel_activity(session, activity, "no_venue")


def test_held_activity_cannot_be_cancelled(session: Session) -> None:
    activity = make_activity(session, **past_times())
    attend(session, activity)

    with pytest.raises(Conflict):
        cancel_activity(session, activity, "weather")


def test_only_held_activity_can_be_evaluated(session: Session) -> None:
    activity = make_activity(session, **past_times())
    with pytest.raises(Conflict):
        activity.evaluate(**EVALUATION)
    attend(session, activity)

    activity.evaluate(**EVALUATION)
    activity.evaluate(**EVALUATION)

    assert activity.grade == 4
    assert activity.worked == "Fikat."
    assert activity.improve is None


def test_activities_can_be_filtered_by_unit_kind_status_and_date(session: Session) -> None:
    first = make_activity(session, **past_times())
    second = make_activity(session, kind="social")
    third = make_activity(session, unit="skane", starts_at=at("2026-06-02T15:00:00+00:00"))
    cancel_activity(session, third, "other")
    day = date(2026, 6, 2)

    assert find_activities(session, unit="1280") == [first, second]
    assert find_activities(session, kind="social") == [second]
    assert find_activities(session, status="cancelled") == [third]
    assert find_activities(session, last_day=day - timedelta(days=1)) == [first]
    assert set(find_activities(session, first_day=day, last_day=day)) == {second, third}


def test_unknown_id_is_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        get_activity(session, uuid4(), lock=True)
