"""One long text, drawn with a fixed seed, reaches each kind of reader as it was written."""

import random
from datetime import timedelta
from email.message import EmailMessage

from playwright.sync_api import Locator, Page, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.written_texts import draw_text, read_from_calendar, visible_lines
from tests.web.conftest import sign_in
from tests.web.controls import press
from tests.web.steps.activities import plan_activity
from tests.web.steps.mailbox import messages_about

BRANCH = unused_branch()
FIRST_LINE = "Läs detta noga."
MAX_LENGTH = 4500


def draw_long_text() -> str:
    draw = random.Random(2)
    text = FIRST_LINE
    while len(longer := f"{text}\n{draw_text(draw)}") <= MAX_LENGTH:
        text = longer
    return text


TEXT = draw_long_text()


def check_has_text(shown: str) -> None:
    written = visible_lines(TEXT)
    lines = visible_lines(shown)
    start = lines.index(written[0])
    assert lines[start : start + len(written)] == written


def check_shows_text(place: Locator) -> None:
    expect(place).to_contain_text(FIRST_LINE)
    check_has_text(place.inner_text())


def check_mail(page: Page, system: System, subject: str) -> EmailMessage:
    message = eventually(lambda: messages_about(system, subject), subject)[0]
    check_has_text(message.get_body(("plain",)).get_content())
    page.goto("about:blank")
    page.set_content(message.get_body(("html",)).get_content())
    check_shows_text(page.locator("body"))
    return message


def test_mailing_arrives_in_mail_on_paper_and_among_the_news(page: Page, embedded: System) -> None:
    address = {"street": "Storgatan 5", "postal_code": "467 30", "city": "Grästorp"}
    Member(embedded, BRANCH, email=None, **address)
    chair = sign_in(page, embedded, unit=BRANCH)
    subject = r"2*150 kr <b> \_ 3*100 kr &amp; {{ text }}"
    body = {"unit": BRANCH, "member_list": "all", "subject": subject, "text": TEXT}
    mailing = ok(chair.call("POST", "mail", "/mailings", body))

    check_mail(page, embedded, subject)

    page.goto(f"/mailings/{mailing['id']}/letters")
    press(page, "Ta fram breven")
    check_shows_text(page.locator(".sheet"))
    expect(page.locator(".sheet h2")).to_have_text(subject)

    page.goto("/me/calendar")
    press(page, f"Läs: {subject}")
    check_shows_text(page.get_by_role("dialog"))


def test_description_arrives_on_pages_in_invitations_and_in_calendars(
    page: Page, embedded: System
) -> None:
    chair = sign_in(page, embedded, unit=BRANCH)
    title = r"Öppet 06.30–18.30, G:\Nya; 2*150 *nu*"
    activity_id = plan_activity(embedded, BRANCH, title)
    ok(embedded.call("PATCH", "campaign", f"/activities/{activity_id}", {"description": TEXT}))
    body = {"unit": BRANCH, "member_list": "all", "kind": "activity", "about_id": activity_id}
    ok(chair.call("POST", "mail", "/invitations", body))

    check_mail(page, embedded, title)

    feed = embedded.call("GET", "campaign", f"/units/{BRANCH}/calendar.ics").content
    entry = feed[feed.rindex(b"BEGIN:VEVENT", 0, feed.index(activity_id.encode())) :]
    entry = entry[: entry.index(b"END:VEVENT")]
    check_has_text(read_from_calendar(entry, "DESCRIPTION"))
    assert read_from_calendar(entry, "SUMMARY") == title

    for url in (f"/mot-oss/{BRANCH}/{activity_id}", f"/activities/{activity_id}"):
        page.goto(url)
        check_shows_text(page.locator("main"))
        expect(page.locator("h1")).to_have_text(title)

    page.goto("/me/calendar")
    page.get_by_role("button", name=title, exact=True).click()
    check_shows_text(page.get_by_role("dialog"))


def test_petition_arrives_on_its_pages_and_on_paper(page: Page, embedded: System) -> None:
    chair = sign_in(page, embedded, unit=BRANCH)
    last_day = str(today() + timedelta(weeks=4))
    body = {"unit": BRANCH, "title": "Bussen", "recipient": "regionen", "last_day": last_day}
    petition = ok(chair.call("POST", "membership", "/petitions", body | {"text": TEXT}))

    page.goto(f"/petitions/{petition['id']}")
    check_shows_text(page.locator("main"))
    public_path = "/" + page.locator(".copy input").input_value().split("/", 3)[3]

    for path in (public_path, f"/petitions/{petition['id']}/list"):
        page.goto(path)
        check_shows_text(page.locator("main"))
