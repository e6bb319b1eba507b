"""Messages about activities and courses, from a sign-up to a real mail server."""

import re
from collections.abc import Sequence
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.mail.client import MailSystem, Person
from tests.servers.smtp import Received
from tests.support.process import eventually

pytestmark = pytest.mark.slow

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


def plan_activity(mail: MailSystem) -> Occasion:
    activity_id = mail.plan_activity(
        **hybrid_evening(), description=AGENDA, capacity=1, place="Aulan"
    )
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


def leave(mail: MailSystem, person: Person, reason: str) -> None:
    body = {"left_on": str(clock.today()), "reason": reason}
    mail.post("membership", f"/members/{person.id}/leave", body)


def is_rising(messages: Sequence[Received]) -> bool:
    numbers = [int(entry(message, "SEQUENCE")) for message in messages]
    return numbers == sorted(set(numbers))


def wait_for_messages(mail: MailSystem, person: Person, count: int) -> list[Received]:
    eventually(lambda: len(mail.smtp.received(person.email)) >= count, f"{count} messages")
    return mail.smtp.received(person.email)


def files_of(message: Received, name: str) -> list[str]:
    """Return a property of each attached calendar."""
    text = "".join(attachment.get_content() for attachment in message.email.iter_attachments())
    return re.findall(rf"^{name}:(.*?)\r?$", text, re.MULTILINE)


def obligation_status(mail: MailSystem, person: Person, kind: str = "member_education") -> str:
    path = f"/obligations?unit={UNIT}&kind={kind}&limit=500"
    obligations = mail.call("GET", "training", path).json()["items"]
    return next(
        obligation["status"] for obligation in obligations if obligation["member_id"] == person.id
    )


@pytest.mark.parametrize("plan", [plan_activity, plan_course])
def test_participants_are_notified_of_seat_move_and_cancellation(
    mail: MailSystem, plan: Any
) -> None:
    occasion = plan(mail)
    people = [mail.join(UNIT) for _ in range(3)]
    first, second, third = people
    mail.settle()
    give_up, *_ = [sign_up(mail, occasion, person) for person in people]

    confirmation = mail.wait_for_mail(first, "Du är anmäld")
    assert all(text in confirmation.text for text in ("Var: Aulan", LINK, AGENDA))
    assert LINK in entry(confirmation, "DESCRIPTION")
    assert mail.wait_for_mail(second, "Du står i kö").calendar is None

    mail.post(occasion.service, give_up)
    seat = mail.wait_for_mail(second, "Du har fått en plats")
    assert mail.call("PATCH", occasion.service, occasion.path, {occasion.place_field: "Ladan"}).ok
    moved, still_waiting = (mail.wait_for_mail(person, "Ändrat") for person in (second, third))
    assert entry(moved, "LOCATION") == "Ladan"
    assert "Du står i kö" in still_waiting.text
    assert LINK not in still_waiting.text
    assert still_waiting.calendar is None

    mail.post(occasion.service, f"{occasion.path}/cancel", {"reason": "weather"})
    cancelled, _ = (mail.wait_for_mail(person, "Inställt") for person in (second, third))
    story = (seat, moved, cancelled)
    assert {entry(message, "UID") for message in story} == {entry(confirmation, "UID")}
    assert is_rising(story)
    assert [entry(message, "METHOD") for message in story] == ["REQUEST", "REQUEST", "CANCEL"]
    assert [len(mail.smtp.received(person.email)) for person in (first, second)] == [2, 4]


@pytest.mark.parametrize("plan", [plan_activity, plan_course])
def test_lost_seat_cancels_the_calendar_entry(mail: MailSystem, plan: Any) -> None:
    occasion = plan(mail)
    (person, waiter) = (mail.join(UNIT) for _ in range(2))
    mail.settle()
    give_up, stop_waiting = (
        sign_up(mail, occasion, participant) for participant in (person, waiter)
    )
    mail.wait_for_mail(waiter, "Du står i kö")
    mail.post(occasion.service, stop_waiting)
    for _ in range(2):
        mail.post(occasion.service, give_up)
    released = mail.wait_for_mail(person, "Du är avanmäld")
    sign_up(mail, occasion, person)
    wait_for_messages(mail, person, 3)
    leave(mail, person, "own_request")

    story = wait_for_messages(mail, person, 4)
    assert [entry(message, "METHOD") for message in story] == ["REQUEST", "CANCEL"] * 2
    assert is_rising(story)
    assert len({entry(message, "UID") for message in story}) == 1
    assert not any(text in released.text + released.calendar for text in (LINK, AGENDA))
    assert len(mail.smtp.received(waiter.email)) == 1


def test_undone_cancellation_is_mailed_as_on_again(mail: MailSystem) -> None:
    activity = plan_activity(mail)
    person = mail.join(UNIT)
    mail.settle()
    sign_up(mail, activity, person)
    mail.wait_for_mail(person, "Du är anmäld")
    edit = {"edit_id": str(uuid4())}
    mail.post("campaign", f"{activity.path}/series/cancel", edit | {"reason": "weather"})
    cancelled = mail.wait_for_mail(person, "Inställt")

    mail.post("campaign", f"{activity.path}/series/revert", edit)

    on_again = mail.wait_for_mail(person, "Blir av ändå")
    assert "ställdes in, men blir av ändå. Din anmälan står kvar" in on_again.text
    assert entry(on_again, "METHOD") == "REQUEST"
    assert is_rising([cancelled, on_again])
    mail.settle()
    assert len(mail.smtp.received(person.email)) == 3


def test_member_who_has_died_gets_no_cancellation(mail: MailSystem) -> None:
    activity = plan_activity(mail)
    people = [mail.join(UNIT) for _ in range(2)]
    assert mail.call("PATCH", "campaign", activity.path, {"capacity": 2}).ok
    mail.settle()
    for person, reason in zip(people, ("death", "unpaid"), strict=True):
        sign_up(mail, activity, person)
        mail.wait_for_mail(person, "Du är anmäld")
        leave(mail, person, reason)
        mail.settle()
    mail.wait_for_mail(people[1], "Du är avanmäld")
    assert len(mail.smtp.received(people[0].email)) == 1


def test_each_change_of_a_series_gives_one_message(mail: MailSystem) -> None:
    body = {"kind": "theme_meeting", "title": "Cirkel", "place": "Aulan", "count": 8}
    first = mail.post("campaign", "/activities/series", hybrid_evening() | body | {"every": "week"})
    dates = mail.call("GET", "campaign", f"/activities?series_id={first['id']}").json()["items"]
    paths = [f"/activities/{activity['id']}" for activity in dates]
    member = mail.join(UNIT)
    assert mail.call("PATCH", "campaign", paths[7], {"place": "Parken"}).ok
    body = {"kind": "activity", "about_id": first["id"], "unit": UNIT, "member_ids": [member.id]}
    mail.post("mail", "/invitations", body)
    invitation = mail.wait_for_mail(member, "Inbjudan").text
    assert "När: 8 tillfällen\nVar: Aulan" in invitation.replace("\r", "")
    assert invitation.count(" kl. ") == 8
    assert invitation.count("Parken") == 1
    assert LINK not in invitation

    person = Person(str(uuid4()), f"{uuid4().hex}@example.se")
    body = {"token": uuid4().hex, "unit": UNIT, "wish": "come", "consent": True, "series": True}
    body |= {"name": "Kim Öst", "email": person.email, "activity_id": first["id"]}
    assert mail.call("POST", "membership", "/interest", body).ok
    mail.wait_for_mail(person, "Du är anmäld")
    assert mail.call("PATCH", "campaign", f"{paths[1]}/series", {"place": "Ladan"}).ok
    mail.wait_for_mail(person, "Ändrat")
    mail.post("campaign", f"{paths[2]}/series/cancel", {"reason": "weather"})
    assert mail.wait_for_mail(person, "Inställt").text.count(" kl. ") == 6

    mail.settle()
    confirmation, moved, cancelled = mail.smtp.received(person.email)
    uids = [f"{activity['id']}@activity.samtal" for activity in dates]
    assert [files_of(message, "UID") for message in (confirmation, moved)] == [uids, uids[1:7]]
    assert files_of(moved, "LOCATION") == ["Ladan"] * 6
    assert files_of(cancelled, "UID") == uids[2:]
    assert files_of(cancelled, "METHOD") == ["CANCEL"] * 6


def test_prospect_from_public_page_gets_a_confirmation(mail: MailSystem) -> None:
    activity = plan_activity(mail)
    person = Person(str(uuid4()), f"{uuid4().hex}@example.se")
    body = {"token": uuid4().hex, "unit": UNIT, "wish": "know_more", "consent": True}
    body |= {"name": "Kim Öst", "email": person.email, "activity_id": activity.id}
    assert mail.call("POST", "membership", "/interest", body).ok

    confirmation = mail.wait_for_mail(person, "Du är anmäld")

    # Anybody can type a name on that page, and so write to another person's address.
    assert confirmation.text.startswith("Hej!\n")
    assert f"https://samtal.party.example/mot-oss/{UNIT}" in confirmation.text
    assert entry(confirmation, "UID") == f"{activity.id}@activity.samtal"


def test_course_invitation_is_an_offer_only_once_sent(mail: MailSystem) -> None:
    joined_on = str(clock.today() - timedelta(days=60))
    people = [mail.join(UNIT, prefix, joined_on=joined_on) for prefix in ("", "blocked")]
    body = {"kind": "course", "about_id": plan_course(mail).id, "unit": UNIT}
    body["member_ids"] = [person.id for person in people]

    outcomes = mail.result(mail.post("mail", "/invitations", body)["id"])
    mail.settle()

    assert {state for state, _ in outcomes} == {"sent", "failed"}
    assert AGENDA in mail.wait_for_mail(people[0], "Inbjudan till kurs: Grundkurs").text
    assert [obligation_status(mail, person) for person in people] == ["met", "open"]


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
    signups = f"/activities/{mail.plan_activity('2481', capacity=1)}/signups"
    mail.post("campaign", signups, {"member_id": person.id})

    confirmation = mail.wait_for_mail(person, "Du är anmäld")
    assert confirmation.email["Reply-To"] == "styrelsen@example.se"
    assert entry(confirmation, "ORGANIZER") == "mailto:styrelsen@example.se"
    assert mail.wait_for_mail(person, "Välkommen").email["Reply-To"] == "distriktet@example.se"

    membership = mail.running["membership"]
    changed = {"email": f"{uuid4().hex}@example.se"}
    url = f"{membership.url('membership')}/members/{person.id}"
    headers = {"Authorization": f"Bearer {membership.token()}", "X-Purpose": "Correction"}
    assert membership.http.patch(url, json=changed, headers=headers).ok
    assert "distriktet@example.se" in mail.wait_for_mail(person, "e-postadress").text
