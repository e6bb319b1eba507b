"""HTTP tests for members' calendars."""

from datetime import UTC, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
import requests
from icalendar import Calendar
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.database.queries import get_row
from infra.errors import NotFound
from infra.organisation import units
from services.training.calendars.models import ParticipantCalendar
from services.training.calendars.use_cases import create_calendar
from services.training.service import TrainingService
from tests.process import Running
from tests.training import factories
from tests.training.factories import deliver, erased, merged, people

ANNA, BO, DOUBLE = people(3)
SOON = clock.now().replace(microsecond=0) + timedelta(days=10)
LINK = "https://mote.example.se/kurs"


@pytest.fixture(scope="module", autouse=True)
def _enrolled_members(module_database: Database) -> None:
    """Store three members, and a course session with enrolments."""
    with module_database.transaction() as session:
        factories.join(session, *people(3))
        tree = units.load_tree(session)
        course_session = factories.plan(
            session,
            tree,
            factories.course(session, tree),
            starts_at=SOON,
            ends_at=SOON + timedelta(hours=3),
            mode="hybrid",
            link=LINK,
            place="1281",
            capacity=1,
        )
        factories.enrol(session, course_session, ANNA, BO)
    with module_database.transaction() as session:
        deliver(session, [merged(DOUBLE, ANNA)])


def post_calendar(training: Running, member_id: UUID, **body: Any) -> dict[str, Any]:
    response = training.call("POST", "training", f"/members/{member_id}/calendar", body)
    assert response.status_code == 201, response.text
    return dict(response.json())


def get_calendar(training: Running, address: str) -> requests.Response:
    """Fetch a calendar URL without a token, as a calendar app does."""
    path = address.removeprefix("/training")  # As the gateway does.
    return requests.get(training.url("training") + path, timeout=90)


def test_calendar_shows_session_only_to_enrolled_members(training: Running) -> None:
    response = get_calendar(training, post_calendar(training, ANNA)["address"])

    (event,) = Calendar.from_ical(response.content).events
    assert response.headers["Content-Type"] == "text/calendar; charset=utf-8"
    assert event.decoded("DTSTART").astimezone(UTC) == SOON
    about = f"Du kan delta på plats eller digitalt.\n\n{LINK}"
    assert (str(event["LOCATION"]), str(event["DESCRIPTION"])) == ("1281", about)
    assert str(ANNA) not in response.text
    assert not Calendar.from_ical(
        get_calendar(training, post_calendar(training, BO)["address"]).content
    ).events


def test_calendar_still_works_after_member_is_merged(training: Running) -> None:
    response = get_calendar(training, post_calendar(training, DOUBLE)["address"])

    assert len(Calendar.from_ical(response.content).events) == 1


def test_calendar_url_stops_working_when_revoked(training: Running) -> None:
    key = str(uuid4())
    calendar = post_calendar(training, ANNA, id=key)
    again = training.call("POST", "training", f"/members/{ANNA}/calendar", {"id": key})
    other = training.call("POST", "training", f"/members/{BO}/calendar", {"id": key})
    revoked = training.call("POST", "training", f"/calendars/{key}/revoke", {})

    assert (again.status_code, again.json()["address"], other.status_code) == (200, None, 409)
    assert revoked.json()["revoked_at"] is not None
    assert get_calendar(training, calendar["address"]).status_code == 401


def test_calendar_rejects_unauthorised_requests(training: Running) -> None:
    first, second = post_calendar(training, ANNA), post_calendar(training, BO)
    path = f"/calendars/{first['id']}/sessions.ics"
    key = second["address"].partition("key=")[2]

    assert get_calendar(training, f"{path}?key={key}").status_code == 401
    assert get_calendar(training, path).status_code == 401
    assert get_calendar(training, f"/calendars/{uuid4()}/sessions.ics?key={key}").status_code == 404
    token = training.token("training:read training:write", "stockholms-lan")
    assert training.call("GET", "training", path, token=token).status_code == 403
    there = f"/members/{ANNA}/calendar"
    assert training.call("POST", "training", there, {}, token).status_code == 403


def test_creating_calendar_for_unknown_member_returns_404(training: Running) -> None:
    response = training.call("POST", "training", f"/members/{uuid4()}/calendar", {})

    assert response.status_code == 404


def test_erasing_member_deletes_their_calendar(session: Session) -> None:
    factories.join(session, ANNA)
    calendar, _ = create_calendar(session, units.load_tree(session), "SE", ANNA, uuid4())
    TrainingService().erase_members(session, [erased(ANNA)])

    with pytest.raises(NotFound):
        get_row(session, ParticipantCalendar, calendar.id)
