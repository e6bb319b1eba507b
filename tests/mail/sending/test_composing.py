from dataclasses import replace
from email.headerregistry import Address
from uuid import uuid4

import pytest
from icalendar import Calendar

from services.mail.sending.composing import Composer
from services.mail.texts.contents import Content
from services.mail.texts.kinds import KINDS
from services.mail.texts.occasions import calendar_entry
from services.mail.texts.phrases import PHRASES
from services.mail.texts.templates import BUILT_IN, Wording
from tests.mail.harness import MailHarness, activity
from tests.mail.sending.composed_mail import TOKEN, compose
from tests.servers.smtp import SmtpServer


@pytest.mark.parametrize(
    "name", ["Åsa\r\nBcc: x@example.se", "=?utf-8?q?a=0D=0ABcc:_x@example.se?=", "A\x85Bcc: x"]
)
def test_name_in_subject_cannot_add_a_header(mail_harness: MailHarness, name: str) -> None:
    template = Wording("Hej {{ first_name }}", "Hej")
    message = compose(mail_harness, "mailing", Content({"first_name": name}), template)
    assert "Bcc" not in message.email
    assert len(message.subject.splitlines()) == 1


def test_what_only_resembles_an_encoding_arrives_as_written(mail_harness: MailHarness) -> None:
    written = "2+2=? Svara till mailto:a@example.se"
    template = Wording("{{ title }}", "{{ title }}")
    message = compose(mail_harness, "activity", Content({"title": written}), template)
    assert message.subject == written
    html = message.email.get_body(("html",)).get_content()
    assert 'mailto:<a href="mailto:a@example.se">' in html


def test_course_from_the_programme_is_named_in_each_language(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    people = [mail_harness.person(), mail_harness.person(language="en")]
    course = replace(mail_harness.lookups.details, title="Medlemsutbildning")
    mail_harness.lookups.details = course
    mail_harness.write("confirmation", source="training")
    mail_harness.send()

    [swedish], [english] = (smtp.received(person.email) for person in people)
    assert swedish.subject == "Du är anmäld: Medlemsutbildning"
    assert english.subject == "You are signed up: Member education"


def test_message_uses_language_of_each_recipient(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    people = [mail_harness.person(), mail_harness.person(language="en")]
    mail_harness.write("confirmation")
    mail_harness.send()

    [swedish], [english] = (smtp.received(person.email) for person in people)
    assert swedish.subject == "Du är anmäld: Skolan"
    assert english.subject == "You are signed up: Skolan"
    assert "Var: Folkets hus" in swedish.text
    assert "Where: Folkets hus" in english.text
    assert "Sent by Partiet in Malmö. Choose which mail you get" in english.text
    assert '<html lang="en">' in english.email.get_body(("html",)).get_content()


def test_every_kind_of_message_links_to_the_privacy_notice(mail_harness: MailHarness) -> None:
    url = "https://samtal.party.example/integritet"
    for kind in KINDS:
        message = compose(mail_harness, kind, Content(), Wording("Hej", "Partiets egen text"))
        assert url in message.text, kind
        assert f'href="{url}"' in message.email.get_body(("html",)).get_content(), kind


def test_mailing_has_unfolded_one_click_headers(mail_harness: MailHarness) -> None:
    raw = compose(mail_harness, "mailing", Content({"subject": "Å" * 200, "text": "ö" * 5000})).raw
    address = f"https://samtal.party.example/mail/unsubscribe?token={TOKEN}"
    assert f"\r\nList-Unsubscribe: <{address}>\r\n".encode() in raw
    assert b"\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n" in raw
    assert raw.isascii()
    assert max(map(len, raw.splitlines())) < 120


def test_html_part_escapes_text_and_keeps_links(mail_harness: MailHarness) -> None:
    values = {"subject": "Hej", "text": "<img src=x> https://a.example/b?c=1", "unit": "<b>Ö</b>"}
    html = compose(mail_harness, "mailing", Content(values)).email.get_body(("html",)).get_content()
    assert "&lt;img src=x&gt;" in html
    assert "<b>" not in html
    assert 'href="https://a.example/b?c=1"' in html


def test_each_delivery_has_its_own_return_address(mail_harness: MailHarness) -> None:
    mail = replace(mail_harness.settings.mail, bounce_address=Address("", "studs", "party.example"))
    composer = Composer(
        replace(mail_harness.settings, mail=mail), "mailing", BUILT_IN["sv"]["mailing"]
    )
    delivery_id = uuid4()
    envelope = composer.compose(delivery_id, "asa@example.se", TOKEN, Content())
    assert envelope.sender == f"studs+{delivery_id.hex}@party.example"


@pytest.mark.parametrize(("is_cancelled", "method"), [(False, "REQUEST"), (True, "CANCEL")])
def test_calendar_file_updates_entry_by_uid(
    mail_harness: MailHarness, is_cancelled: bool, method: str
) -> None:
    occasion = activity(version=3, is_cancelled=is_cancelled)
    content = Content({}, [calendar_entry(occasion, "Ta med; fika", PHRASES["sv"])])
    message = compose(mail_harness, "moved", content)
    calendar = Calendar.from_ical(message.calendar)
    (event,) = calendar.events
    assert (
        next(message.email.iter_attachments()).get_param("method") == calendar["METHOD"] == method
    )
    assert event["UID"] == occasion.uid
    assert event["SEQUENCE"] == 3
    assert event["DESCRIPTION"] == "Ta med; fika"
    assert event.start == occasion.starts_at.replace(microsecond=0)


def test_long_swedish_subject_keeps_its_spaces(mail_harness: MailHarness) -> None:
    subject = "Inbjudan: omsorg arbetarekommun, Folkets arbetarekommun, – ”skolan” – på årsmötet"
    assert compose(mail_harness, "mailing", Content({"subject": subject})).subject == subject


def test_welcome_does_not_suggest_an_activity_that_the_member_is_signed_up_for(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    person = mail_harness.person()
    mail_harness.write("welcome")
    mail_harness.send()
    [welcome] = smtp.received(person.email)
    assert mail_harness.lookups.details.title not in welcome.text
