"""A secretary calls the board and the annual meeting, and reaches those whom mail missed."""

from datetime import timedelta
from email import message_from_bytes, policy
from email.message import EmailMessage
from mailbox import Maildir
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.web.conftest import check_accessibility, expect_on_board, sign_in
from tests.web.controls import field, press, save

# Grästorp, and Håbo with its district, which no other test uses.
BRANCH = "1444"
DISTRICT = "uppsala-lan"
BRANCH_BELOW = "0305"

CONTACT = "styrelsen@grastorp.example"
AGENDA = b"%PDF-1.4\n1 0 obj<</Title(Dagordning)>>endobj\n%%EOF\n"
TOWN = {"postal_code": "467 30", "city": "Grästorp"}


def mailed(system: System, subject: str) -> list[EmailMessage]:
    mailbox = Maildir(Path(system.running["mail"].env["SAMTAL_HOME"]) / "mailbox")
    messages = (message_from_bytes(mail.as_bytes(), policy=policy.default) for mail in mailbox)
    return [message for message in messages if subject in message["Subject"]]


def addresses(system: System, subject: str) -> list[str]:
    return sorted(message["To"] for message in mailed(system, subject))


def plan(page: Page, kind: str, title: str) -> None:
    page.goto("/activities")
    press(page, "Planera ett möte")
    field(page, "Typ av möte").select_option(label=kind)
    field(page, "Vad händer?").fill(title)
    field(page, "Plats").fill("Folkets hus")
    field(page, "Dag").fill(str(today() + timedelta(weeks=4)))
    save(page, "Mötet är planerat")
    page.locator(".toast").get_by_role("link").click()


def invite(page: Page, count: str, submit: str = "Skicka inbjudan") -> None:
    """Send the open dialog's invitation, and open its page."""
    expect(page.get_by_role("dialog")).to_contain_text(count)
    check_accessibility(page)
    save(page, "på väg", submit)
    page.locator(".toast").get_by_role("link").click()


def print_letters(page: Page) -> None:
    page.get_by_role("link", name="Skriv ut brev").click()
    press(page, "Ta fram breven")
    sheets = page.locator(".sheet")
    expect(sheets.locator("address")).to_have_text(
        ["Ada BergBo BergStorgatan 5467 30 Grästorp", "Cia CederByvägen 2467 30 Grästorp"]
    )
    for text in (
        "Kallelse: Årsmöte i Grästorp",
        "Vi bjuder på tårta. Läs motionerna (https://example.org/a).",
        "Var: Folkets hus",
        CONTACT,
    ):
        expect(sheets.first).to_contain_text(text)
    expect(page.locator(".ds-alert", has_text="postadress").locator("li")).to_have_text(["Dan Ek"])
    check_accessibility(page)
    assert b"/Count 2" in page.pdf(prefer_css_page_size=True)
    press(page, "Dela upp brevet: Ada Berg, Bo Berg")
    expect(sheets).to_have_count(3)


@pytest.mark.story(13)
def test_secretary_calls_the_board_and_the_annual_meeting(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    member = Member(embedded, BRANCH, name="Eva En")
    for name, street in (("Ada Berg", "Storgatan 5"), ("Bo Berg", "Storgatan 5")):
        Member(embedded, BRANCH, name=name, email=None, street=street, **TOWN)
    Member(embedded, BRANCH, name="Cia Ceder", email=None, street="Byvägen 2", **TOWN)
    Member(embedded, BRANCH, name="Dan Ek", email=None)
    chair = sign_in(page, embedded, "chair", BRANCH, name="Olle Orre")
    page.goto("/roles")
    press(page, "Ange adress")
    page.get_by_label("E-postadress").fill(CONTACT)
    save(page, "sparad")
    secretary = sign_in(page, embedded, "secretary", BRANCH, name="Siv Skog")

    plan(page, "Styrelsemöte", "Styrelsen i Grästorp")
    press(page, "Kalla styrelsen")
    (agenda := tmp_path / "Dagordning.pdf").write_bytes(AGENDA)
    page.locator("input[type=file]").set_input_files(agenda)
    expect(page.get_by_role("dialog")).to_contain_text(agenda.name)
    invite(page, "2 medlemmar får mejlet", "Skicka kallelse")
    expect(page.get_by_text("Klart", exact=True)).to_be_visible()
    assert addresses(embedded, "Styrelsen i Grästorp") == sorted([chair.email, secretary.email])
    (attached,) = mailed(embedded, "Styrelsen i Grästorp")[0].iter_attachments()
    assert attached.get_filename() == agenda.name
    assert attached.get_content() == AGENDA

    plan(page, "Årsmöte", "Årsmöte i Grästorp")
    press(page, "Bjud in")
    text = "Vi bjuder på **tårta**. Läs [motionerna](https://example.org/a)."
    page.get_by_role("dialog").locator("textarea").fill(text)
    invite(page, "3 medlemmar får mejlet")
    expect(page.get_by_text("4 nåddes inte")).to_be_visible()
    expect(page.locator("tbody th")).to_have_text(["Ada Berg", "Bo Berg", "Cia Ceder", "Dan Ek"])
    check_accessibility(page)
    everybody = sorted([chair.email, secretary.email, member.email])
    assert addresses(embedded, "Årsmöte i Grästorp") == everybody
    assert {message["Reply-To"] for message in mailed(embedded, "Årsmöte i Grästorp")} == {CONTACT}

    print_letters(page)
    audit = ok(chair.call("GET", "membership", "/audit"))["items"]
    assert [entry["kind"] for entry in audit].count("list_exported") == 1
    expect_on_board(page, embedded, members_total=7)


@pytest.mark.extended
def test_mailing_to_holders_is_resent_after_a_correction(page: Page, embedded: System) -> None:
    reached = Member(embedded, BRANCH_BELOW)
    missed = Member(embedded, BRANCH_BELOW, email=None)
    for holder in (reached, missed):
        body = {"member_id": holder.member_id, "unit": BRANCH_BELOW, "started_on": str(today())}
        ok(embedded.call("POST", "membership", "/roles", body | {"role": "treasurer"}))
    sign_in(page, embedded, "secretary", DISTRICT, home=BRANCH_BELOW)
    page.goto("/mailings/new")
    page.get_by_label("Mottagare i").select_option("holders")
    page.get_by_label("Uppdrag", exact=True).select_option("treasurer")
    expect(page.locator(".audience")).to_contain_text("1 medlem får mejlet")
    check_accessibility(page)
    page.get_by_label("Ämne").fill("Till kassörerna")
    page.get_by_label("Text", exact=True).fill("Dags för bokslut.")
    press(page, "Skicka …")
    press(page, "Skicka till 1")
    expect(page.get_by_text("1 nåddes inte")).to_be_visible()
    expect(page.locator("tbody td")).to_have_text(["Saknar e-postadress"])

    press(page, "Skicka igen")
    save(page, "Ingen mer går att nå", "Skicka igen")
    missed.change_address()
    press(page, "Skicka igen")
    save(page, "skickas igen till 1 medlem", "Skicka igen")
    expect(page.get_by_text("Klart", exact=True)).to_be_visible()
    assert addresses(embedded, "Till kassörerna").count(reached.email) == 1
    assert len(addresses(embedded, "Till kassörerna")) == 2
