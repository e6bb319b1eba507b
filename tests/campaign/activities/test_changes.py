"""What is planned is changed, and told of where its events say it."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid
from infra.organisation import units
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import ActivityChange, ActivityLeader
from services.campaign.activities.use_cases import cancel_activity, change_activity, plan_activity
from services.campaign.areas.use_cases import create_area
from services.campaign.signups.models import Signup
from tests.campaign.activities.sample_activities import (
    ANNA,
    NOW,
    Row,
    embedded,
    plan,
    planning_of,
    published,
    sign_up,
)
from tests.campaign.areas.sample_areas import area_request

LINK = "https://mote.example.se"


def at(text: str) -> datetime:
    """An instant."""
    return datetime.fromisoformat(text)


@pytest.fixture(scope="module")
def database(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Database]:
    """A database that all tests here share, and leave as it was."""
    database = embedded(tmp_path_factory.mktemp("campaign"))
    yield database
    database.close()


@pytest.fixture
def session(database: Database, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """A transaction that comes to nothing, on a day in summer."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    with database.transaction() as session:
        yield session
        session.rollback()


def change(session: Session, activity: Activity, **changes: Any) -> None:
    """Change it as the route does."""
    change_activity(session, units.load_tree(session), activity, ActivityChange(**changes))


def test_an_activity_is_moved_while_it_is_planned(session: Session) -> None:
    activity = plan(session)
    later = {
        "starts_at": at("2026-06-09T18:00:00+02:00"),
        "ends_at": at("2026-06-09T20:00:00+02:00"),
    }

    change(session, activity, **later)
    change(session, activity, **later)

    (_, first), (name, moved) = published(session)
    assert name == "activity_planned"
    assert moved == {**first, "held_on": "2026-06-09", "version": 2}
    cancel_activity(session, activity, "weather")
    with pytest.raises(Conflict):
        change(session, activity, ends_at=at("2026-06-09T21:00:00Z"))


def test_an_activity_is_not_moved_past_its_end(session: Session) -> None:
    activity = plan(session)
    later = {"starts_at": at("2026-06-02T18:00:00Z")}

    with pytest.raises(Invalid) as caught:
        change(session, activity, **later)

    assert set(caught.value.errors) == {"ends_at"}


def test_what_events_do_not_say_is_changed_in_silence(session: Session) -> None:
    request = planning_of(partners=["abf"])
    activity = plan(session, request)
    changes: Row = {
        "title": "Vården i Malmö",
        "place": "Folkets hus",
        "leader": ActivityLeader(group="church"),
        "partners": ["lo"],
        "other_partners": ["Orkestern"],
        "ends_at": at("2026-06-02T19:00:00+00:00"),
    }

    change(session, activity, **changes)
    change(session, activity, **changes)

    stored = {name: getattr(activity, name) for name in changes}
    assert stored == {**changes, "leader": {"group": "church"}}
    assert activity.version == 2
    assert [name for name, _ in published(session)] == ["activity_planned"]
    again, new = plan_activity(session, units.load_tree(session), request)
    assert (again, new) == (activity, False)
    with pytest.raises(Conflict):
        plan_activity(session, units.load_tree(session), replace(request, title="Vården i Malmö"))


def test_what_events_say_is_told_anew(session: Session) -> None:
    activity = plan(session, place="Folkets hus")

    change(session, activity, mode="remote", place=None, link=LINK)
    change(session, activity, open=False, closed_reason="Få platser.")

    told = [(data["mode"], data["open"], data["version"]) for _, data in published(session)]
    assert told == [("physical", True, 1), ("remote", True, 2), ("remote", False, 3)]


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"mode": "remote"}, "link"),
        ({"mode": "remote", "link": LINK}, "place"),
        ({"link": LINK}, "link"),
        ({"open": False}, "closed_reason"),
        ({"closed_reason": "Fullt."}, "closed_reason"),
        ({"entry_id": ANNA}, "entry_id"),
        ({"areas": [ANNA]}, "areas"),
        ({"campaign_id": ANNA}, "campaign_id"),
    ],
)
def test_a_change_into_what_cannot_be_is_refused_by_name(
    session: Session, changes: Row, field: str
) -> None:
    activity = plan(session, place="Folkets hus")

    with pytest.raises(Invalid) as caught:
        change(session, activity, **changes)

    assert set(caught.value.errors) == {field}
    assert activity.version == 1


def test_an_evening_is_given_other_areas(session: Session) -> None:
    activity = plan(session, kind="door_knocking")
    area, _ = create_area(session, units.load_tree(session), area_request())

    change(session, activity, areas=[area.id])

    assert list(map(UUID, activity.areas)) == [area.id]


def test_who_waits_moves_up_when_there_are_more_places_and_nobody_loses_one(
    session: Session,
) -> None:
    activity = plan(session, limit=1)
    everybody = [sign_up(session, activity) for _ in range(4)]

    def now() -> list[str]:
        return [session.get_one(Signup, each.id).status for each in everybody]

    change(session, activity, limit=2)
    assert now() == ["signed_up", "signed_up", "waiting", "waiting"]
    change(session, activity, limit=1)
    assert now() == ["signed_up", "signed_up", "waiting", "waiting"]
    change(session, activity, limit=None)
    assert now() == ["signed_up"] * 4


def test_who_signed_up_comes_by_the_link_once_there_is_no_room(session: Session) -> None:
    activity = plan(session, mode="hybrid", link=LINK)
    signup = sign_up(session, activity)

    change(session, activity, mode="remote")

    session.refresh(signup)
    assert signup.remote
