"""Where the replies to a message go, and how its recipient withdraws."""

import pytest
from icalendar import Calendar

from tests.mail.harness import MailHarness
from tests.servers.smtp import Received, SmtpServer

pytestmark = pytest.mark.slow

CONTACTS: dict[str | None, str] = {"1280": "styrelsen@malmö.example", "1281": "lund@example.se"}
MALMO = "styrelsen@xn--malm-8qa.example"


def send(mail_harness: MailHarness, smtp: SmtpServer, kind: str, unit: str = "1280") -> Received:
    person = mail_harness.person(unit=unit)
    mail_harness.write(kind)
    mail_harness.send()
    [message] = smtp.received(person.email)
    return message


@pytest.mark.parametrize("kind", ["mailing", "activity", "course", "confirmation", "reminder"])
def test_replies_go_to_the_unit_that_writes(
    mail_harness: MailHarness, smtp: SmtpServer, kind: str
) -> None:
    mail_harness.lookups.contacts = CONTACTS
    assert send(mail_harness, smtp, kind).email["Reply-To"] == MALMO


def test_confirmation_has_organiser_and_withdrawal_link(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    mail_harness.lookups.contacts = CONTACTS
    message = send(mail_harness, smtp, "confirmation", unit="1281")
    assert Calendar.from_ical(message.calendar).events[0]["ORGANIZER"] == f"mailto:{MALMO}"
    assert "Avanmäl dig här:\nhttps://samtal.party.example/me/calendar" in message.text
    assert "Svara på det här mejlet" in message.text


@pytest.mark.parametrize("kind", ["confirmation", "seat"])
def test_message_without_contact_address_asks_for_no_reply(
    mail_harness: MailHarness, smtp: SmtpServer, kind: str
) -> None:
    message = send(mail_harness, smtp, kind)
    assert "Reply-To" not in message.email
    assert "svara" not in message.text.lower()
    assert "/me/calendar" in message.text
