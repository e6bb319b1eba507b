"""Files and a time to send."""

from base64 import b64encode
from collections.abc import Callable
from datetime import timedelta
from io import BytesIO
from typing import Any
from uuid import uuid4
from zipfile import ZipFile

import pytest
import xlsxwriter
from sqlalchemy import update

from infra.contracts.occasions import SeriesDate
from infra.core.errors import Invalid
from infra.domain.organisation.units import UnitMergeData
from infra.localisation import clock
from services.mail.mailings.files import MAX_BYTES, TYPES, read_files
from services.mail.mailings.schemas import FileRequest, MailingRequest
from services.mail.mailings.use_cases import hand_over, new_mailing
from services.mail.messages.deliveries import Delivery
from services.mail.preferences.preferences import MergedPerson
from services.mail.sending.composing import Composer, File, encode_files
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.transports import Outcome
from services.mail.texts.contents import Content
from services.mail.texts.occasions import calendar_entry
from services.mail.texts.phrases import PHRASES
from services.mail.texts.templates import Wording
from tests.mail.client import MailSystem
from tests.mail.harness import MailHarness, activity
from tests.servers.smtp import Received, SmtpServer

PDF = b"%PDF-1.7\n\x00\xff"
PROGRAM = b"MZ\x90\x00"
WORD = {"[Content_Types].xml": f"{TYPES['docx']}.main+xml"}
WRITER = {"mimetype": TYPES["odt"]}


def file(name: str, content: bytes) -> FileRequest:
    return FileRequest(name=name, content=b64encode(content).decode())


def package(parts: dict[str, str]) -> bytes:
    buffer = BytesIO()
    with ZipFile(buffer, "w") as archive:
        for name, text in parts.items():
            archive.writestr(name, text)
    return buffer.getvalue()


def store(mail_harness: MailHarness, **fields: Any) -> None:
    request = MailingRequest(unit="1280", subject="Kallelse", text="**Kom**", **fields)
    with mail_harness.database.transaction() as session:
        session.add(new_mailing(mail_harness.lookups, request))


def send(mail_harness: MailHarness) -> None:
    while prepare_messages(mail_harness.database, mail_harness.lookups):
        pass
    mail_harness.send()


def test_ordinary_documents_are_accepted() -> None:
    workbook = BytesIO()
    xlsxwriter.Workbook(workbook).close()
    contents = {
        "a.PDF": PDF,
        "a.docx": package(WORD),
        "a.odt": package(WRITER),
        "a.xlsx": workbook.getvalue(),
        "a.csv": "namn;år".encode("cp1252"),
        "a.txt": "år".encode("utf-16"),
    }
    files = read_files([file(*name_and_content) for name_and_content in contents.items()])
    assert {attachment.name: attachment.content for attachment in files} == contents


REFUSED = {
    "program.exe": (PROGRAM, "type"),
    "agenda.pdf.js": (b"alert(1)", "type"),
    "pdf": (PDF, "type"),
    "page.html": (b"<p>", "type"),
    "logo.svg": (b"<svg/>", "type"),
    "macro.docm": (package(WORD), "type"),
    "program.pdf": (PROGRAM, "content"),
    "program.txt": (PROGRAM, "content"),
    "empty.txt": (b"", "content"),
    "document.png": (PDF, "content"),
    "word.xlsx": (package(WORD), "content"),
    "archive.docx": (package({"a.exe": "MZ"}), "content"),
    "endless.docx": (package(WORD | {f"{n:0200}": "" for n in range(1100)}), "content"),
    "cut.docx": (package(WORD)[:-30], "content"),
    "macro.docx": (package(WORD | {"word/vbaProject.bin": ""}), "program"),
    "macro.odt": (package(WRITER | {"Basic/Standard/Module1.xml": ""}), "program"),
    "script.pdf": (PDF + b"<</S /JavaScript /JS (x)>>", "program"),
    "script.txt": (b"#!/bin/sh", "program"),
    "page.txt": (b"<!DOCTYPE html>", "program"),
    "command.csv": (b"=cmd|' /C calc'!A0", "program"),
    "large.pdf": (PDF.ljust(MAX_BYTES - len(PDF) + 1), "size"),
}


@pytest.mark.parametrize("name", REFUSED)
def test_bad_file_is_refused_with_its_cause(name: str) -> None:
    content, cause = REFUSED[name]
    with pytest.raises(Invalid) as refusal:
        read_files([file("good.pdf", PDF), file(name, content)])
    assert refusal.value.more["file"] == {"index": 1, "cause": cause}
    assert [*refusal.value.errors] == ["files.1"]


def test_broken_base64_is_refused() -> None:
    with pytest.raises(Invalid, match="Not base64"):
        read_files([FileRequest(name="a.pdf", content="å")])


def test_name_cannot_hide_another_name() -> None:
    names = ["../a\u202eexe.pdf", "=?utf-8?q?a.exe?=.pdf"]
    files = read_files([file(name, PDF) for name in names])
    assert [attachment.name for attachment in files] == [".._a_exe.pdf", "=_utf-8_q_a.exe_=.pdf"]


def test_each_recipient_gets_files_and_formatting(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    people = [mail_harness.person(), mail_harness.person(language="en")]
    contents = {"Årsmötets dagordning; " * 6 + ".pdf": PDF, "a.txt": "år\n.\n".encode()}
    store(mail_harness, files=[file(*name_and_content) for name_and_content in contents.items()])
    send(mail_harness)
    for person in people:
        [received] = smtp.received(person.email)
        parts = [*received.email.iter_attachments()]
        assert {e.get_filename(): e.get_payload(decode=True) for e in parts} == contents
        assert parts[1].get_content() == "år\n.\n"
        assert received.text.startswith("Kom\n")
        assert "<strong>Kom</strong>" in received.email.get_body(("html",)).get_content()


def test_files_follow_calendar_file_and_template_stays_plain(mail_harness: MailHarness) -> None:
    files = encode_files([File("a.pdf", TYPES["pdf"], PDF)])
    template = Wording("{{ text }}", "*{{ title }}*\n\n{{ text }}")
    entry = calendar_entry(activity(), "", PHRASES["sv"])
    content = Content({"title": "A", "text": "*b*"}, (entry,))
    composer = Composer(mail_harness.settings, "activity", template, files=files)
    envelope = composer.compose(uuid4(), "asa@example.se", "token", content)
    received = Received(envelope.sender, envelope.recipient, envelope.content)
    types = [attachment.get_content_type() for attachment in received.email.iter_attachments()]
    assert types == ["text/calendar", "application/pdf"]
    assert received.subject == "b"
    assert "<p>*A*</p><p><em>b</em></p>" in received.email.get_body(("html",)).get_content()


def test_scheduled_mailing_chooses_recipients_when_sent(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Callable[..., None]
) -> None:
    early = mail_harness.person()
    store(mail_harness, send_at=clock.now() + timedelta(days=30))
    send(mail_harness)
    assert not smtp.received(early.email)
    late = mail_harness.person()
    travel(days=30)
    send(mail_harness)
    assert [len(smtp.received(person.email)) for person in (early, late)] == [1, 1]


@pytest.mark.parametrize(("member_list", "copies"), [("all", 1), ("board", 0)])
def test_scheduled_mailing_follows_merge_unless_to_the_board(
    mail_harness: MailHarness,
    smtp: SmtpServer,
    travel: Callable[..., None],
    member_list: str,
    copies: int,
) -> None:
    store(mail_harness, send_at=clock.now() + timedelta(days=1), member_list=member_list)
    moved = mail_harness.person(unit="1281")
    with mail_harness.database.transaction() as session:
        hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=clock.today()))
    travel(days=1)
    send(mail_harness)
    assert len(smtp.received(moved.email)) == copies


def test_mailing_that_is_being_sent_follows_merge(mail_harness: MailHarness) -> None:
    moved = mail_harness.person(unit="1281")
    mail_harness.write()
    with mail_harness.database.transaction() as session:
        hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=clock.today()))
    mail_harness.send()
    assert mail_harness.state_of(moved) == Outcome("sent")


def test_mailing_follows_merge_before_its_event_arrives(mail_harness: MailHarness) -> None:
    moved = mail_harness.person(unit="1281")
    mail_harness.write()
    mail_harness.lookups.merged_into["1280"] = "1281"
    mail_harness.send()
    assert mail_harness.state_of(moved) == Outcome("sent")


def test_series_invitation_outlives_its_cancelled_first_date(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    person = mail_harness.person()
    start = clock.now() + timedelta(weeks=1)
    second = SeriesDate(
        starts_at=start, ends_at=start + timedelta(hours=1), mode="physical", place="Biblioteket"
    )
    mail_harness.lookups.details = activity(is_cancelled=True, later_dates=[second])
    mail_harness.write("activity")
    mail_harness.send()
    [received] = smtp.received(person.email)
    assert "Var: Biblioteket" in received.text
    assert "Folkets hus" not in received.text


@pytest.mark.parametrize("days", [-1, 181])
def test_time_in_past_or_far_future_is_refused(mail_harness: MailHarness, days: int) -> None:
    with pytest.raises(Invalid, match="next 180 days"):
        store(mail_harness, send_at=clock.now() + timedelta(days=days))


@pytest.mark.slow
def test_invitation_takes_five_megabytes_and_refusals_store_nothing(mail: MailSystem) -> None:
    reader = mail.join("2513")
    content = PDF.ljust(MAX_BYTES)
    body = {"id": str(uuid4()), "unit": "2513", "member_ids": [reader.id], "kind": "activity"}
    body |= {"about_id": mail.plan_activity("2513"), "files": [vars(file("a.pdf", content))]}
    soon, late = (clock.rfc3339(clock.now() + timedelta(days=days)) for days in (1, 6))

    def invite(token: str | None = None, **changes: object) -> Any:
        return mail.call("POST", "mail", "/invitations", body | changes, token).json()

    assert invite(files=[vars(file("a.pdf", content + b" "))])["file"]["cause"] == "size"
    assert "too late" in invite(send_at=late)["errors"]["send_at"][0]
    assert invite(mail.token("mail:invite", "2513"), send_at=soon)["status"] == 403
    assert mail.call("GET", "mail", "/messages?unit=2513").json()["items"] == []

    assert invite()["files"] == invite()["files"] == [{"name": "a.pdf", "size": MAX_BYTES}]
    [part] = mail.wait_for_mail(reader, "Skolan").email.iter_attachments()
    assert part.get_content() == content


def test_mailing_skips_a_member_whose_merged_duplicate_got_it(mail_harness: MailHarness) -> None:
    duplicate = mail_harness.person()
    survivor = mail_harness.person()
    mail_harness.write()
    with mail_harness.database.transaction() as session:
        session.execute(
            update(Delivery).filter_by(addressee_id=duplicate.person_id).values(state="sent")
        )
        session.add(MergedPerson(member_id=duplicate.person_id, into_id=survivor.person_id))
    mail_harness.send()
    assert mail_harness.state_of(survivor) == Outcome("suppressed", "outdated")
