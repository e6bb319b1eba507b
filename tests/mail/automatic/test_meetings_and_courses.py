"""Messages about meetings and courses, from a sign-up to a real mail server."""

import re
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import uuid4

import pytest

from infra import clock
from tests.mail.client import MailSystem, Person
from tests.servers.smtp import Received
from tests.support.process import eventually

pytestmark = pytest.mark.long

UNIT = "2480"
LINK = "https://meet.example/rum"
AGENDA = "Vi börjar med fika."


class Occasion(NamedTuple):
    """An activity or a course session. `place_field` holds the name of its venue."""

    service: str
    path: str
    place_field: str

    @property
    def id(self) -> str:
        return self.path.rpartition("/")[2]


def hybrid_evening() -> dict[str, Any]:
    start = clock.now() + timedelta(days=5)
    times = {"starts_at": start, "ends_at": start + timedelta(hours=2)}
    return {"unit": UNIT, "mode": "hybrid", "link": LINK} | {
        name: clock.rfc3339(instant) for name, instant in times.items()
    }


def plan_meeting(mail: MailSystem) -> Occasion:
    activity_id = mail.plan_meeting(**hybrid_evening(), description=AGENDA, limit=1, place="Aulan")
    return Occasion("campaign", f"/activities/{activity_id}", "place")


def plan_course(mail: MailSystem) -> Occasion:
    course = {"kind": "member_education", "title": "Grundkurs", "description": AGENDA}
    body = {"course_id": mail.post("training", "/courses", course)["id"], "capacity": 1}
    planned = mail.post("training", "/sessions", hybrid_evening() | body | {"address": "Aulan"})
    return Occasion("training", f"/sessions/{planned['id']}", "address")


def sign_up(mail: MailSystem, occasion: Occasion, person: Person) -> str:
    """Sign up a member, and return the path that gives up the seat."""
    if occasion.service == "training":
        mail.post("training", f"{occasion.path}/enrolments", {"member_ids": [person.id]})
        return f"{occasion.path}/enrolments/{person.id}/withdraw"
    signup = mail.post("campaign", f"{occasion.path}/signups", {"member_id": person.id})
    return f"{occasion.path}/signups/{signup['id']}/cancel"


def entry(message: Received, name: str) -> str:
    """Return a property of the attached calendar or of its entry."""
    (value,) = re.findall(rf"^{name}:(.*?)\r?$", message.calendar, re.MULTILINE)
    return value


def obligation_status(mail: MailSystem, person: Person, kind: str = "member_education") -> str:
    path = f"/obligations?unit={UNIT}&kind={kind}&limit=500"
    obligations = mail.call("GET", "training", path).json()["items"]
    return next(each["status"] for each in obligations if each["member_id"] == person.id)


@pytest.mark.parametrize("plan", [plan_meeting, plan_course])
def test_participants_are_notified_of_seat_move_and_cancellation(
    mail: MailSystem, plan: Any
) -> None:
    occasion, people = plan(mail), [mail.join(UNIT) for _ in range(3)]
    first, second, third = people
    mail.settle()
    give_up, *_ = [sign_up(mail, occasion, each) for each in people]

    confirmation = mail.wait_for_mail(first, "Du är anmäld")
    assert all(each in confirmation.text for each in ("Var: Aulan", LINK, AGENDA))
    assert LINK in entry(confirmation, "DESCRIPTION")
    assert mail.wait_for_mail(second, "väntelistan").calendar is None

    mail.post(occasion.service, give_up)
    seat = mail.wait_for_mail(second, "Du har fått en plats")
    assert mail.call("PATCH", occasion.service, occasion.path, {occasion.place_field: "Ladan"}).ok
    moved, still_waiting = (mail.wait_for_mail(each, "Ändrat") for each in (second, third))
    assert entry(moved, "LOCATION") == "Ladan"
    assert "väntelistan" in still_waiting.text
    assert (LINK in still_waiting.text, still_waiting.calendar) == (False, None)

    mail.post(occasion.service, f"{occasion.path}/cancel", {"reason": "weather"})
    cancelled, _ = (mail.wait_for_mail(each, "Inställt") for each in (second, third))
    story = (seat, moved, cancelled)
    assert {entry(each, "UID") for each in story} == {entry(confirmation, "UID")}
    assert [entry(each, "SEQUENCE") for each in story] == ["1", "2", "3"]
    assert [entry(each, "METHOD") for each in story] == ["REQUEST", "REQUEST", "CANCEL"]
    assert [len(mail.smtp.received(each.email)) for each in (first, second)] == [1, 4]


def test_prospect_from_public_page_gets_a_confirmation(mail: MailSystem) -> None:
    meeting, person = plan_meeting(mail), Person(str(uuid4()), f"{uuid4().hex}@example.se")
    body = {"key": uuid4().hex, "unit": UNIT, "wish": "know_more", "consent": True}
    body |= {"name": "Kim Öst", "email": person.email, "activity_id": meeting.id}
    assert mail.call("POST", "membership", "/interest", body).ok

    confirmation = mail.wait_for_mail(person, "Du är anmäld")

    # Anybody can type a name on that page, and so write to another person's address.
    assert confirmation.text.startswith("Hej!\n")
    assert f"https://samtal.party.example/mot-oss/{UNIT}" in confirmation.text
    assert entry(confirmation, "UID") == f"{meeting.id}@activity.samtal"


def test_course_invitation_is_an_offer_only_once_sent(mail: MailSystem) -> None:
    joined_on = str(clock.today() - timedelta(days=60))
    people = [mail.join(UNIT, each, joined_on=joined_on) for each in ("", "blocked")]
    body = {"kind": "course", "about_id": plan_course(mail).id, "unit": UNIT}
    body["member_ids"] = [each.id for each in people]

    outcomes = mail.result(mail.post("mail", "/invitations", body)["id"])
    mail.settle()

    assert {state for state, _ in outcomes} == {"sent", "failed"}
    assert AGENDA in mail.wait_for_mail(people[0], "Inbjudan till kurs: Grundkurs").text
    assert [obligation_status(mail, each) for each in people] == ["met", "open"]


def test_welcome_counts_as_offer_of_the_introduction(mail: MailSystem) -> None:
    course = {"kind": "digital_introduction", "title": "Ny i partiet", "unit": UNIT}
    mail.post("training", "/courses", course | {"always_open": True, "link": LINK})
    person = mail.join(UNIT, joined_on=str(clock.today()))

    assert f"passar dig:\n{LINK}" in mail.wait_for_mail(person, "Välkommen").text
    mail.settle()
    eventually(lambda: obligation_status(mail, person, course["kind"]) == "met", "it is an offer")


def test_replies_reach_the_organiser_and_the_welcoming_unit(mail: MailSystem) -> None:
    """The branch 2482 has no address, and inherits its district's."""
    addresses = {"2481": "styrelsen@example.se", "vasterbotten": "distriktet@example.se"}
    for unit, email in addresses.items():
        assert mail.call("PUT", "membership", f"/units/{unit}/contact-address", {"email": email}).ok
    person = mail.join("2482", joined_on=str(clock.today()))
    mail.settle()
    signups = f"/activities/{mail.plan_meeting('2481', limit=1)}/signups"
    mail.post("campaign", signups, {"member_id": person.id})

    confirmation = mail.wait_for_mail(person, "Du är anmäld")
    assert confirmation.email["Reply-To"] == "styrelsen@example.se"
    assert entry(confirmation, "ORGANIZER") == "mailto:styrelsen@example.se"
    assert mail.wait_for_mail(person, "Välkommen").email["Reply-To"] == "distriktet@example.se"
