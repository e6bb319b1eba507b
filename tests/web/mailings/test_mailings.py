"""An officer writes to a unit's members, and the party's chair changes a template."""

from datetime import datetime, time, timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Page, Route, expect

from infra.localisation.clock import TIME_ZONE, today
from tests.access.client import Member
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import asked_about_input, expect_toast, press
from tests.web.menus import choose_more
from tests.web.steps.activities import call, plan_activity
from tests.web.steps.mailbox import messages_about, recipients

pytestmark = pytest.mark.extended

BRANCH = "2581"
"""Piteå, which no other test uses."""

TEXT = "Vi ses på <b>torget</b> {{ på }} lördag."


def add_member(system: System, joined_on: str, email: str | None) -> None:
    member = {"unit": BRANCH, "name": "Åsa Provgren", "source": "import", "joined_on": joined_on}
    response = system.call("POST", "membership", "/members", {**member, "email": email})
    assert response.ok, response.text


def attach(page: Page, name: str, content: bytes) -> None:
    file = {"name": name, "mimeType": "application/pdf", "buffer": content}
    page.locator("[type=file]").set_input_files(file)


def write(page: Page, subject: str) -> None:
    page.get_by_label("Ämne").fill(subject)
    page.get_by_label("Text", exact=True).fill(TEXT)


def test_mailing_is_counted_tested_sent_once_and_reported(page: Page, embedded: System) -> None:
    joined_on = f"{today().year - 3}-05-06"
    for email in ("pitea1@example.org", None):
        add_member(embedded, joined_on, email)
    author = sign_in(page, embedded, unit=BRANCH, joined_on=joined_on)
    page.goto("/mailings")
    page.get_by_role("link", name="Nytt utskick").click()
    expect(page.get_by_text("Mejlen stannar i den lokala brevlådan")).to_be_visible()
    expect(page.locator(".audience")).to_contain_text("2 medlemmar får mejlet")
    expect(page.locator(".audience")).to_contain_text("Saknar e-postadress: 1")
    page.get_by_label("Ämne").fill("Torgdag i Piteå")
    page.get_by_label("Text", exact=True).fill(TEXT)
    page.get_by_label("Mottagare i").select_option("new")
    page.get_by_role("button", name="Skicka …").click()
    expect(page.get_by_role("alert")).to_contain_text("Ingen på listan kan få mejlet")
    page.reload()
    expect(page.get_by_label("Text", exact=True)).to_have_value(TEXT)
    page.get_by_label("Mottagare i").select_option("all")

    page.get_by_role("button", name="Skicka ett prov till mig").click()
    expect(page.get_by_text("Provet ligger i den lokala brevlådan.")).to_be_visible()

    # The first request arrives, but its response is lost.
    page.route("**/mail/mailings", lambda route: (route.fetch(), route.abort()), times=1)
    page.get_by_role("button", name="Skicka …").click()
    page.get_by_role("button", name="Skicka till 2").click()
    expect(page.get_by_role("alert")).to_contain_text("Inget svar från servern")
    page.reload()
    page.get_by_role("button", name="Skicka …").click()
    page.get_by_role("button", name="Skicka till 2").dblclick()
    expect(page.get_by_text("1 nåddes inte")).to_be_visible()
    expect(page.locator(".tally > li > b")).to_have_text(["2", "1"])
    expect(page.locator(".tally")).to_contain_text("Saknar e-postadress: 1")
    expect(page.locator(".text-panel")).to_have_text(TEXT)
    check_accessibility(page)
    expected = ["pitea1@example.org", author.email, author.email]
    assert recipients(embedded, "Torgdag i Piteå") == sorted(expected)

    page.locator("a.back").click()
    expect(page.locator("tbody th")).to_have_text(["Torgdag i Piteå"])
    page.get_by_role("link", name="Nytt utskick").click()
    expect(page.get_by_label("Ämne")).to_have_value("")


def test_formatted_mailing_with_file_is_scheduled_and_cancelled(
    page: Page, embedded: System
) -> None:
    def send() -> None:
        page.get_by_role("button", name="Skicka …").click()
        page.get_by_role("button", name="Skicka till 1").click()

    sign_in(page, embedded, unit="2506")
    page.goto("/mailings/new")
    page.get_by_label("Ämne").fill("Kallelse till årsmöte")
    text = page.get_by_label("Text", exact=True)
    text.fill("Kom ")
    text.select_text()
    page.get_by_role("button", name="Fet").click()
    text.fill(text.input_value() + "<i>nu</i>\n\n- [Läs](https://a.example/?b=1&c=2)")
    page.get_by_role("button", name="Förhandsvisa").click()
    expect(page.locator("dialog strong")).to_have_text("Kom")
    expect(page.locator("dialog p")).to_have_text("Kom <i>nu</i>")
    expect(page.locator("dialog li a")).to_have_attribute("href", "https://a.example/?b=1&c=2")
    page.get_by_role("button", name="Stäng").click()

    attach(page, "Stor.pdf", bytes(5_000_001))
    expect(page.get_by_role("alert")).to_contain_text("Med ”Stor.pdf” blir filerna större än 5 MB")
    attach(page, "Dagordning.pdf", b"%PDF-1.7")
    attach(page, "Falsk.pdf", b"MZ")
    day = today() + timedelta(days=3)
    page.get_by_label("Skicka senare").fill(f"{day}T18:30")
    send()
    expect(page.get_by_role("alert")).to_contain_text("”Falsk.pdf” är tom, låst eller inte det")
    check_accessibility(page)
    page.get_by_role("button", name="Ta bort: Falsk.pdf").click()
    send()

    expect(page.get_by_text("Schemalagt")).to_be_visible()
    expect(page.locator(".description-list")).to_contain_text("Dagordning.pdf (1 kB)")
    expect(page.locator(".text-panel strong")).to_have_text("Kom")
    check_accessibility(page)
    [stored] = embedded.call("GET", "mail", "/messages?unit=2506").json()["items"]
    assert datetime.fromisoformat(stored["due_at"]) == datetime.combine(
        day, time(18, 30), TIME_ZONE
    )
    page.get_by_role("button", name="Avbryt utskicket").click()
    page.locator("dialog").get_by_role("button", name="Avbryt utskicket").click()
    expect(page.get_by_text("Avbrutet", exact=True)).to_be_visible()


def test_two_files_with_one_name_both_arrive(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit=unused_branch())
    page.goto("/mailings/new")
    write(page, "Två protokoll")
    attach(page, "protokoll.pdf", b"%PDF-1.7 mars")
    expect(page.locator(".files li")).to_have_count(1)
    attach(page, "protokoll.pdf", b"%PDF-1.7 april")
    expect(page.locator(".files li")).to_have_count(2)

    press(page, "Skicka …")
    press(page, "Skicka till 1")
    expect(page.locator("h1")).to_have_text("Två protokoll")
    embedded.settle_mail()

    [message] = messages_about(embedded, "Två protokoll")
    files = {file.get_filename(): file.get_content() for file in message.iter_attachments()}
    assert files == {"protokoll.pdf": b"%PDF-1.7 mars", "protokoll (2).pdf": b"%PDF-1.7 april"}


def test_mailing_to_participants_says_whom_it_leaves_out(page: Page, embedded: System) -> None:
    unit = unused_branch()
    seated = Member(embedded, unit)
    neighbour = Member(embedded, unused_branch())
    waiting = Member(embedded, unit)
    sign_in(page, embedded, "secretary", unit)
    embedded.settle()
    path = f"/activities/{plan_activity(embedded, unit, 'Nattvandring')}"
    call(embedded, path, {"capacity": 2}, "PATCH")
    for member in (seated, neighbour, waiting):
        call(embedded, f"{path}/signups", {"member_id": member.member_id})
    call(embedded, f"{path}/signups", {"prospect_id": str(uuid4())})
    page.goto(path)

    choose_more(page, "Skriv till deltagarna")

    # The participants stay among the choices, even after another list and a reload.
    lists = page.locator("select[name=member_list]")
    lists.select_option("all")
    page.reload()
    lists.select_option("custom")
    audience = page.locator(".audience")
    expect(audience).to_contain_text("1 medlem får mejlet")
    expect(audience).to_contain_text("3 deltagare får inte mejlet")
    expect(audience.get_by_role("listitem")).to_have_text(
        ["Gäster: 1", "Står i kö: 1", "Medlemmar i andra enheter: 1"]
    )
    check_accessibility(page)
    write(page, "Ta med ficklampa")
    press(page, "Skicka …")
    press(page, "Skicka till 1")
    expect_toast(page, "Utskicket har startat.")
    embedded.settle_mail()
    assert recipients(embedded, "Ta med ficklampa") == [seated.email]


def test_reloaded_draft_is_not_sent_without_its_files(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "secretary", unused_branch())
    embedded.settle()
    page.goto("/mailings/new")
    write(page, "Med bilagor")
    files = page.locator(".files li")
    for count, name in enumerate(["Kallelse.pdf", "Budget.pdf"], 1):
        attach(page, name, b"%PDF-1.4")
        expect(files).to_have_count(count)
    with asked_about_input(page, discard=True):
        page.reload()

    expect(files).to_contain_text(["Kallelse.pdf Bifoga den igen", "Budget.pdf Bifoga den igen"])
    press(page, "Skicka …")
    expect(page.get_by_role("alert")).to_contain_text("Bifoga dem igen, eller ta bort dem")
    attach(page, "Kallelse.pdf", b"%PDF-1.4")
    press(page, "Ta bort: Budget.pdf")
    expect(files).to_have_count(1)
    press(page, "Skicka …")
    expect(page.get_by_role("dialog")).to_contain_text("Kallelse.pdf.")


def test_stopping_says_that_it_came_too_late(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "secretary", unit)
    embedded.settle()
    draft = {"unit": unit, "subject": "Hann före", "text": TEXT}
    mailing = embedded.call("POST", "mail", "/mailings", draft).json()
    embedded.settle_mail()
    # The page shows the mailing as it was before it was sent.
    page.route(f"**/mail/messages/{mailing['id']}", lambda route: route.fulfill(json=mailing))
    page.goto(f"/mailings/{mailing['id']}")

    press(page, "Stoppa utskicket")
    press(page.get_by_role("dialog"), "Stoppa utskicket")

    expect_toast(page, "Utskicket var redan klart")


def test_mailing_without_any_e_mail_asks_about_letters(page: Page, embedded: System) -> None:
    unit = unused_branch()
    joined_on = today().isoformat()
    member = {"unit": unit, "name": "Bo Brev", "source": "import", "joined_on": joined_on}
    assert embedded.call("POST", "membership", "/members", member).ok
    sign_in(page, embedded, "secretary", unit)
    embedded.settle()
    page.goto("/members")
    page.get_by_label("Välj Bo Brev").check()
    press(page, "Skriv till dem")
    write(page, "Bara på papper")

    press(page, "Skicka …")

    press(page.get_by_role("dialog", name="Göra ett utskick med bara brev?"), "Gör utskicket")
    expect(page.get_by_role("link", name="Skriv ut brev")).to_be_visible()


def test_template_is_previewed_saved_and_reset(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings?tab=mail")
    page.get_by_label("Mejl", exact=True).select_option("seat")
    subject = page.get_by_label("Ämne")
    default = subject.input_value()
    subject.fill("Plats på {{ title")
    expect(subject).to_have_attribute("aria-invalid", "true")
    expect(
        page.locator(".ds-validation-message", has_text="Rad 1 är inte avslutad.")
    ).to_be_visible()
    subject.fill("Hej {{ förnamn }}")
    expect(
        page.locator(".ds-validation-message", has_text="Rad 1 har en variabel som inte finns.")
    ).to_be_visible()
    subject.fill("En plats till {{ first_name }}")
    expect(page.locator(".text-panel b")).to_have_text("En plats till Maja")
    page.get_by_role("button", name="Spara texten").click()
    expect(page.get_by_text("Texten är sparad.")).to_be_visible()
    expect(page.locator("[name=kind] option:checked")).to_contain_text("(ändrad)")
    page.get_by_label("vars språk är").select_option("en")
    expect(page.locator(".text-panel b")).to_contain_text("You have a seat")
    page.get_by_label("vars språk är").select_option("sv")
    page.get_by_role("button", name="Återställ standardtexten").click()
    expect(subject).to_have_value(default)


def test_waiting_mailing_says_why_sending_is_paused(page: Page, embedded: System) -> None:
    def as_waiting(route: Route) -> None:
        counts = [{"state": "waiting", "reason": None, "count": 30}]
        changes = {"is_finished": False, "deliveries": counts}
        route.fulfill(json=route.fetch().json() | changes)

    sign_in(page, embedded, unit="2505")
    body = {"unit": "2505", "subject": "Torgdag", "text": "Kom."}
    message_id = embedded.call("POST", "mail", "/mailings", body).json()["id"]
    reply = "550 5.4.5 Daily user sending quota exceeded"
    instant = "2026-12-29T10:00:00Z"
    pause = {"reason": "refusing", "reply": reply, "since": instant, "until": instant}
    transport = {"is_local_mailbox": False, "pause": pause}
    page.route(f"**/mail/messages/{message_id}", as_waiting)
    page.route("**/mail/transport", lambda route: route.fulfill(json=transport))
    page.goto(f"/mailings/{message_id}")
    notice = page.locator(".ds-alert", has_text="Utskicket är pausat")
    expect(notice).to_contain_text(reply)
    expect(page.get_by_text("Pausat", exact=True)).to_be_visible()
    check_accessibility(page)
    transport["pause"] = None
    expect(notice).to_have_count(0)
    page.unroute_all(behavior="ignoreErrors")
