"""HTTP tests for members' calendars."""

from collections.abc import Iterator
from datetime import UTC, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
import requests
from icalendar import Calendar
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import get_row
from infra.errors import NotFound
from infra.organisation import units
from services.training.calendars.models import ParticipantCalendar
from services.training.calendars.use_cases import create_calendar
from services.training.service import TrainingService
from tests import fork_server
from tests.process import Running
from tests.training import sample_courses, sample_events
from tests.training.sample_courses import people
from tests.training.sample_events import deliver, membership_event, merged

ANNA, BO, DOUBLE = people(3)
SOON = clock.now().replace(microsecond=0) + timedelta(days=10)
LINK = "https://mote.example.se/kurs"


@pytest.fixture(scope="module")
def training(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """Run the training service with one session and three members.

    ANNA is enrolled, BO is on the waiting list, and DOUBLE was merged into ANNA.
    """
    home = tmp_path_factory.mktemp("calendars")
    database = sample_events.made(home)
    with database.transaction() as session:
        sample_courses.join(session, *people(3))
        tree = units.load_tree(session)
        held = sample_courses.plan(
            session,
            tree,
            sample_courses.course(session, tree),
            starts_at=SOON,
            ends_at=SOON + timedelta(hours=3),
            mode="hybrid",
            link=LINK,
            place="1281",
            capacity=1,
        )
        sample_courses.enrol(session, held, ANNA, BO)
    with database.transaction() as session:
        deliver(session, [merged(DOUBLE, ANNA)])
    database.close()
    running = fork_server.start(["training"], home)
    yield running
    running.close()


def make(training: Running, member_id: UUID, **body: Any) -> dict[str, Any]:
    response = training.call("POST", "training", f"/members/{member_id}/calendar", body)
    assert response.status_code == 201, response.text
    return dict(response.json())


def ask(training: Running, address: str) -> requests.Response:
    """Fetch a calendar URL without a token, as a calendar app does."""
    return requests.get(training.url("training") + address, timeout=90)


def test_calendar_shows_session_only_to_enrolled_members(training: Running) -> None:
    response = ask(training, make(training, ANNA)["address"])

    (event,) = Calendar.from_ical(response.content).events
    assert response.headers["Content-Type"] == "text/calendar; charset=utf-8"
    assert event.decoded("DTSTART").astimezone(UTC) == SOON
    assert (str(event["LOCATION"]), str(event["DESCRIPTION"])) == ("1281", LINK)
    assert str(ANNA) not in response.text
    assert not Calendar.from_ical(ask(training, make(training, BO)["address"]).content).events


def test_merged_member_calendar_shows_target_members_sessions(training: Running) -> None:
    response = ask(training, make(training, DOUBLE)["address"])

    assert len(Calendar.from_ical(response.content).events) == 1


def test_address_is_returned_once_and_stops_working_when_revoked(training: Running) -> None:
    key = str(uuid4())
    calendar = make(training, ANNA, id=key)
    again = training.call("POST", "training", f"/members/{ANNA}/calendar", {"id": key})
    other = training.call("POST", "training", f"/members/{BO}/calendar", {"id": key})
    revoked = training.call("POST", "training", f"/calendars/{key}/revoke", {})

    assert (again.status_code, again.json()["address"], other.status_code) == (200, None, 409)
    assert revoked.json()["revoked_at"] is not None
    assert ask(training, calendar["address"]).status_code == 401


def test_calendar_rejects_wrong_key_and_other_units_token(training: Running) -> None:
    first, second = make(training, ANNA), make(training, BO)
    path = f"/calendars/{first['id']}/sessions.ics"
    key = second["address"].partition("key=")[2]

    assert ask(training, f"{path}?key={key}").status_code == 401
    assert ask(training, path).status_code == 401
    assert ask(training, f"/calendars/{uuid4()}/sessions.ics?key={key}").status_code == 404
    token = training.token("training:read training:write", "stockholms-lan")
    assert training.call("GET", "training", path, token=token).status_code == 403
    there = f"/members/{ANNA}/calendar"
    assert training.call("POST", "training", there, {}, token).status_code == 403


def test_creating_calendar_for_unknown_member_returns_404(training: Running) -> None:
    response = training.call("POST", "training", f"/members/{uuid4()}/calendar", {})

    assert response.status_code == 404


def test_erasing_member_deletes_their_calendar(session: Session) -> None:
    sample_courses.join(session, ANNA)
    calendar, _ = create_calendar(session, units.load_tree(session), "SE", ANNA, uuid4())
    TrainingService().erase_members(
        session, [membership_event("member_erased", {"member_id": ANNA})]
    )

    with pytest.raises(NotFound):
        get_row(session, ParticipantCalendar, calendar.id)
