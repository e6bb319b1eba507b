"""Tests for changing planned activities, and for the events that changes publish."""

from dataclasses import replace
from datetime import datetime
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.domain.organisation import units
from services.campaign.activities.models import Signup
from services.campaign.activities.use_cases import cancel_activity, plan_activity
from services.campaign.areas.use_cases import create_area
from tests.campaign.factories.activities import (
    NOW,
    Row,
    activity_request,
    apply_change,
    make_activity,
    past_times,
    sign_up,
)
from tests.campaign.factories.areas import area_request
from tests.campaign.factories.organisation import ANNA
from tests.campaign.factories.outbox import published_events

LINK = "https://mote.example.se"

pytestmark = pytest.mark.frozen(now=NOW)


def at(text: str) -> datetime:
    """Parse an ISO 8601 timestamp."""
    return datetime.fromisoformat(text)


def test_activity_can_be_rescheduled_only_while_planned(session: Session) -> None:
    activity = make_activity(session)
    later = {
        "starts_at": at("2026-06-09T18:00:00+02:00"),
        "ends_at": at("2026-06-09T20:00:00+02:00"),
    }

    apply_change(session, activity, **later)
    apply_change(session, activity, **later)

    (_, first), (name, moved), (last, _) = published_events(session)
    assert name == "activity_planned"
    assert last == "activity_moved"
    assert moved == {**first, "held_on": "2026-06-09", "version": 2}
    cancel_activity(session, activity, "weather")
    with pytest.raises(Conflict):
        apply_change(session, activity, ends_at=at("2026-06-09T21:00:00Z"))


def test_start_cannot_be_moved_past_end(session: Session) -> None:
    activity = make_activity(session)
    later = {"starts_at": at("2026-06-02T18:00:00Z")}

    with pytest.raises(Invalid) as caught:
        apply_change(session, activity, **later)

    assert set(caught.value.errors) == {"ends_at"}


def test_changing_descriptive_fields_does_not_plan_again(session: Session) -> None:
    request = activity_request(partners=["abf"])
    activity = make_activity(session, request)
    changes: Row = {
        "title": "Vården i Malmö",
        "place": "Folkets hus",
        "leader_id": ANNA,
        "partners": ["lo"],
        "other_partners": ["Orkestern"],
        "ends_at": at("2026-06-02T19:00:00+00:00"),
    }

    apply_change(session, activity, **changes)
    apply_change(session, activity, **changes)

    stored = {name: getattr(activity, name) for name in changes}
    assert stored == changes
    assert activity.version == 2
    assert [name for name, _ in published_events(session)] == [
        "activity_planned",
        "leader_asked",
        "activity_moved",
    ]
    replayed = plan_activity(session, units.load_tree(session), request)
    assert replayed.value == activity
    assert replayed.is_new is False
    with pytest.raises(Conflict):
        plan_activity(session, units.load_tree(session), replace(request, title="Vården i Malmö"))


def test_event_is_published_when_mode_or_openness_is_changed(session: Session) -> None:
    activity = make_activity(session, place="Folkets hus")

    apply_change(session, activity, mode="remote", place=None, link=LINK)
    apply_change(session, activity, open=False, closed_reason="Få platser.")

    events = [
        (data["mode"], data["open"], data["version"])
        for _, data in published_events(session, "activity_planned")
    ]
    assert events == [("physical", True, 1), ("remote", True, 2), ("remote", False, 3)]


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"mode": "remote"}, "link"),
        ({"mode": "remote", "link": LINK}, "place"),
        ({"link": LINK}, "link"),
        ({"open": False}, "closed_reason"),
        ({"closed_reason": "Fullt."}, "closed_reason"),
        ({"areas": [ANNA]}, "areas"),
        ({"campaign_id": ANNA}, "campaign_id"),
    ],
)
def test_invalid_change_is_refused_with_field_error(
    session: Session, changes: Row, field: str
) -> None:
    activity = make_activity(session, place="Folkets hus")

    with pytest.raises(Invalid) as caught:
        apply_change(session, activity, **changes)

    assert set(caught.value.errors) == {field}
    assert activity.version == 1


def test_areas_can_be_changed_for_door_knocking_activity(session: Session) -> None:
    activity = make_activity(session, kind="door_knocking")
    area = create_area(session, units.load_tree(session), area_request()).value

    apply_change(session, activity, areas=[area.id])

    assert list(map(UUID, activity.areas)) == [area.id]


def test_raising_signup_limit_admits_people_from_waiting_list(
    session: Session,
) -> None:
    activity = make_activity(session, capacity=1)
    signups = [sign_up(session, activity) for _ in range(4)]

    def now() -> list[str]:
        return [session.get_one(Signup, signup.id).status for signup in signups]

    apply_change(session, activity, capacity=2)
    assert now() == ["signed_up", "signed_up", "waiting", "waiting"]
    with pytest.raises(Conflict, match="seat"), session.begin_nested():
        apply_change(session, activity, capacity=1)
    assert now() == ["signed_up", "signed_up", "waiting", "waiting"]
    apply_change(session, activity, capacity=None)
    assert now() == ["signed_up"] * 4


def test_nobody_gets_a_seat_after_the_activity(session: Session) -> None:
    activity = make_activity(session, capacity=1)
    _, waiting = (sign_up(session, activity) for _ in range(2))
    apply_change(session, activity, **past_times(capacity=2))
    assert session.get_one(Signup, waiting.id).status == "waiting"


def test_switching_to_remote_mode_makes_existing_signups_remote(session: Session) -> None:
    activity = make_activity(session, mode="hybrid", link=LINK)
    signup = sign_up(session, activity)

    apply_change(session, activity, mode="remote")

    session.refresh(signup)
    assert signup.remote
