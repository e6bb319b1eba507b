"""HTTP tests for members' calendars."""

from datetime import UTC, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
import requests
from icalendar import Calendar

from infra import clock
from infra.database import Database
from infra.organisation import units
from infra.security.caller import NO_UNIT, Person
from tests.support.process import Running
from tests.training import factories
from tests.training.factories import deliver, merged, people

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


def as_member(training: Running, member_id: UUID, method: str) -> requests.Response:
    person = Person(member_id, uuid4())
    token = training.token("me", NO_UNIT, subject=str(member_id), person=person)
    body: dict[str, Any] | None = {} if method == "POST" else None
    return training.call(method, "training", "/me/calendar", body, token)


def post_calendar(training: Running, member_id: UUID) -> dict[str, Any]:
    response = as_member(training, member_id, "POST")
    assert response.ok, response.text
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


def test_merged_duplicate_gets_no_calendar(training: Running) -> None:
    assert as_member(training, DOUBLE, "POST").status_code == 403


def test_address_works_until_it_is_replaced_or_deleted(training: Running) -> None:
    other, first, second = (post_calendar(training, each) for each in (BO, ANNA, ANNA))
    assert get_calendar(training, first["address"]).status_code == 401
    assert get_calendar(training, second["address"]).ok
    assert as_member(training, ANNA, "GET").json() == {**second, "address": None}

    as_member(training, ANNA, "DELETE")
    assert get_calendar(training, second["address"]).status_code == 401
    assert get_calendar(training, other["address"]).ok
    assert get_calendar(training, "/me/calendar.ics").status_code == 401
