"""Where the replies to a message go, and how its recipient withdraws."""

from uuid import uuid4

import pytest
from icalendar import Calendar

from services.mail.messages.kinds import KINDS, WITH_ANSWER_LINKS
from services.mail.messages.models import new_message
from services.mail.sending.replies import read_reply_values
from services.mail.texts.contents import ContentReader
from tests.mail.office import TREE, Office
from tests.servers.smtp import Received, SmtpServer

pytestmark = pytest.mark.slow

CONTACTS: dict[str | None, str] = {"1280": "styrelsen@malmö.example", "1281": "lund@example.se"}
MALMO = "styrelsen@xn--malm-8qa.example"


def send(office: Office, smtp: SmtpServer, kind: str, unit: str = "1280") -> Received:
    person = office.person(unit=unit)
    office.write(kind)
    office.send()
    [message] = smtp.received(person.email)
    return message


@pytest.mark.parametrize("kind", ["mailing", "activity", "course", "confirmation", "reminder"])
def test_replies_go_to_the_unit_that_writes(office: Office, smtp: SmtpServer, kind: str) -> None:
    office.others.contacts = CONTACTS
    assert send(office, smtp, kind).email["Reply-To"] == MALMO


def test_confirmation_has_organiser_and_withdrawal_link(office: Office, smtp: SmtpServer) -> None:
    office.others.contacts = CONTACTS
    message = send(office, smtp, "confirmation", unit="1281")
    assert Calendar.from_ical(message.calendar).events[0]["ORGANIZER"] == f"mailto:{MALMO}"
    assert "Avanmäl dig här:\nhttps://samtal.party.example/me/calendar" in message.text
    assert "Svara på det här mejlet" in message.text


@pytest.mark.parametrize("kind", ["confirmation", "seat"])
def test_message_without_contact_address_asks_for_no_reply(
    office: Office, smtp: SmtpServer, kind: str
) -> None:
    message = send(office, smtp, kind)
    assert "Reply-To" not in message.email
    assert "svara" not in message.text.lower()
    assert "/me/calendar" in message.text


def test_messages_with_secrets_get_no_contact_address(office: Office) -> None:
    reader = ContentReader(
        office.database, office.others, TREE, "https://samtal.party.example", "Partiet"
    )
    person = office.person(reply_to=MALMO)
    for kind in (*WITH_ANSWER_LINKS, *(name for name, kind in KINDS.items() if kind.is_security)):
        values = read_reply_values(reader, new_message(id=uuid4(), kind=kind), [person])
        assert values[person.person_id]["contact_address"] == "", kind
