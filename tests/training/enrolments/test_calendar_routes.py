"""HTTP tests for members' calendars."""

from datetime import UTC, timedelta
from typing import Any
from uuid import UUID

import pytest
from icalendar import Calendar

from infra import clock
from infra.database import Database
from infra.organisation import units
from tests.training import factories
from tests.training.client import Client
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


def post_calendar(client: Client, member_id: UUID) -> dict[str, Any]:
    response = client.as_member(member_id, "POST", "/me/calendar", {})
    assert response.ok, response.text
    return dict(response.json())


def test_calendar_shows_session_only_to_enrolled_members(client: Client) -> None:
    response = client.get_calendar(post_calendar(client, ANNA)["address"])

    (event,) = Calendar.from_ical(response.content).events
    assert response.headers["Content-Type"] == "text/calendar; charset=utf-8"
    assert event.decoded("DTSTART").astimezone(UTC) == SOON
    about = f"Du kan delta på plats eller digitalt.\n\n{LINK}"
    assert (str(event["LOCATION"]), str(event["DESCRIPTION"])) == ("1281", about)
    assert str(ANNA) not in response.text
    assert not Calendar.from_ical(
        client.get_calendar(post_calendar(client, BO)["address"]).content
    ).events


def test_merged_duplicate_gets_no_calendar(client: Client) -> None:
    assert client.as_member(DOUBLE, "POST", "/me/calendar", {}).status_code == 403


def test_address_works_until_it_is_replaced_or_deleted(client: Client) -> None:
    other, first, second = (post_calendar(client, each) for each in (BO, ANNA, ANNA))
    assert client.get_calendar(first["address"]).status_code == 401
    assert client.get_calendar(second["address"]).ok
    assert client.as_member(ANNA, "GET", "/me/calendar").json() == {**second, "address": None}

    client.as_member(ANNA, "DELETE", "/me/calendar")
    assert client.get_calendar(second["address"]).status_code == 401
    assert client.get_calendar(other["address"]).ok
    assert client.get_calendar("/me/calendar.ics").status_code == 401
