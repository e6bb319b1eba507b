"""No list on a page is cut without saying so, and nobody who waits is hidden."""

import re
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra.clock import now, rfc3339
from tests.conftest import System
from tests.web.conftest import check
from tests.web.test_meetings import NewLink, open_page, plan_meeting, row_of


def send_form(system: System, unit: str, **changes: Any) -> None:
    person = {"name": "Linnéa Lindén", "phone": "+46701740631", "wish": "join", "consent": True}
    body = {"key": uuid4().hex, "unit": unit, **person, **changes}
    system.call("POST", "membership", "/interest", body).raise_for_status()


def shorten_pages(page: Page) -> None:
    """The services answer with two items a page, so that every list needs its cursor."""
    page.route(
        re.compile(r"[?&]limit=\d+"),
        lambda route: route.continue_(url=re.sub(r"limit=\d+", "limit=2", route.request.url)),
    )


@pytest.mark.long
def test_todays_wish_to_join_leads_a_long_list(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    unit, earlier = "2403", rfc3339(now() - timedelta(days=9))
    for number in range(55):
        body = {"unit": unit, "consent_at": earlier, "source": "union", "name": f"Bo {number}"}
        assert embedded.call("POST", "membership", "/prospects", body).ok
        if number < 3:
            send_form(embedded, unit, name=f"Tidig {number}")
    send_form(embedded, unit)
    send_form(embedded, unit, wish="come", activity_id=plan_meeting(embedded, "Kafé", unit=unit))
    shorten_pages(page)
    open_page(page, embedded, new_link(role="leader", unit=unit), "/folk")

    first = page.get_by_role("listitem").first
    expect(first).to_contain_text(re.compile("Linnéa Lindén.*vill bli medlem.*komma på Kafé"))
    expect(page.get_by_text("Visar 50 av 59")).to_be_visible()
    for typed, shown in (("linnea lind", "1 i listan"), ("Bo", "Fler passar än de som visas")):
        page.get_by_label("Namn, telefon eller e-post").fill(typed)
        page.get_by_role("button", name="Sök").click()
        expect(page.get_by_text(shown)).to_be_visible()
    check(page)


@pytest.mark.long
def test_spam_has_an_encoded_link_and_can_be_discarded(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    unit = "2404"
    send_form(embedded, unit, phone=None, email="a?bcc=evil%40x.se&body=hej@example.org")
    open_page(page, embedded, new_link(role="leader", unit=unit), "/folk")
    row = row_of(page, "Linnéa Lindén")
    encoded = "mailto:a%3Fbcc%3Devil%2540x.se%26body%3Dhej@example.org"
    expect(row.get_by_role("link", name="Skriv")).to_have_attribute("href", encoded)

    page.on("dialog", lambda dialog: dialog.accept())
    row.get_by_role("button", name="Vad hände?").click()
    row.get_by_role("button", name="Skräp").click()
    expect(page.get_by_text("Ingen väntar på dig.")).to_be_visible()


@pytest.mark.long
def test_flood_is_discarded_at_once_without_the_real_request(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    unit = "2425"
    for number in range(8):
        send_form(embedded, unit, name=f"Påhittad {number}", phone=f"+4670174064{number}")
    send_form(embedded, unit)
    open_page(page, embedded, new_link(role="leader", unit=unit), "/folk")

    page.on("dialog", lambda dialog: dialog.accept())
    page.get_by_role("button", name="Rensa skräp").click()
    page.get_by_role("button", name="Markera alla").click()
    page.get_by_role("checkbox", name="Linnéa Lindén").uncheck()
    check(page)
    page.get_by_role("button", name="Ta bort 8 markerade").click()

    expect(page.get_by_role("listitem")).to_have_count(1)
    expect(row_of(page, "Linnéa Lindén")).to_contain_text("vill bli medlem")


@pytest.mark.long
def test_officers_pages_follow_every_cursor(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    unit = "2409"
    for number in range(3):
        plan_meeting(embedded, f"Möte {number}", unit=unit)
        area = {"unit": unit, "name": f"Område {number}", "households": 10}
        assert embedded.call("POST", "campaign", "/areas", area).ok
        link = {"id": str(uuid4()), "key": new_link(unit=unit)["key"]}
        assert embedded.call("POST", "access", "/sessions", link).ok
    shorten_pages(page)
    open_page(page, embedded, new_link(role="leader", unit=unit), "/plan")

    for path, count in (("/plan", 3), ("/omraden", 3), ("/behorighet", 4)):
        page.goto(f"{embedded.url('access')}{path}")
        expect(page.get_by_text(f"{count} i listan")).to_be_visible()
