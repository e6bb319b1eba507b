"""Reading the local mailbox."""

from email.message import EmailMessage
from mailbox import Maildir
from pathlib import Path

import pytest

from infra.core.errors import Invalid
from services.mail.sending.local_mailbox import MailboxQuery, list_messages
from tests.conftest import System

CALENDAR = "BEGIN:VCALENDAR\r\nSUMMARY:Språkkafé\r\nEND:VCALENDAR\r\n"
LONG_SUBJECT = "Välkommen till ett öppet möte om skolan och vården i Hässleholm på tisdag"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    maildir = Maildir(tmp_path / "mailbox")
    for number, subject in enumerate(("Först", LONG_SUBJECT, "Sist")):
        message = EmailMessage()
        message["To"] = f"medlem{number}@example.org"
        message["Subject"] = subject
        message.set_content("Hej Åsa!")
        message.add_alternative("<p>Hej Åsa!</p>", subtype="html")
        if subject == "Sist":
            message.add_attachment(CALENDAR, subtype="calendar", filename="kalender.ics")
        maildir.add(message)
    return tmp_path / "mailbox"


def test_mailbox_is_paged_newest_first(folder: Path) -> None:
    first = list_messages(folder, MailboxQuery(limit=2))
    last = list_messages(folder, MailboxQuery(limit=2, cursor=first.next))
    assert [message.subject for message in first.items + last.items] == [
        "Sist",
        LONG_SUBJECT,
        "Först",
    ]
    assert first.total == 3
    assert last.total == 3
    assert last.next is None
    assert [(message.text, message.calendar) for message in first.items] == [
        ("Hej Åsa!\n", CALENDAR),
        ("Hej Åsa!\n", None),
    ]
    with pytest.raises(Invalid):
        list_messages(folder, MailboxQuery(cursor="../1"))


@pytest.mark.parametrize("search", ["MEDLEM1@", LONG_SUBJECT.upper()])
def test_search_matches_recipient_or_subject(folder: Path, search: str) -> None:
    page = list_messages(folder, MailboxQuery(search=search))
    assert [message.to for message in page.items] == ["medlem1@example.org"]
    assert page.total == 1


def test_mailbox_is_empty_before_first_message(tmp_path: Path) -> None:
    assert list_messages(tmp_path / "mailbox", MailboxQuery()).total == 0


def test_mailbox_is_not_found_outside_the_demo(embedded: System) -> None:
    response = embedded.call("GET", "mail", "/mailbox")
    assert response.status_code == 404
    assert (
        response.json()["detail"]
        == "Only the demo shows its mailbox, on the computer that runs it."
    )
