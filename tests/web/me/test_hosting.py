"""Story 25: a member starts something."""

from contextlib import closing
from datetime import date, timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support import fork_server
from tests.support.secret_mail import texts_sent_to
from tests.web import leaders
from tests.web.conftest import (
    check_accessibility,
    expect_on_board,
    new_page,
    share_cookies,
    sign_in,
    wait_until_loaded,
)
from tests.web.controls import click, expect_toast, follow, submit
from tests.web.steps.days import on_day, sign_in_again
from tests.web.steps.joining import send, share

BRANCH = "1082"
HOST = "Omar Provlind"
COFFEE = "Fika och politik"


def add_templates(system: System) -> None:
    system.settle()
    for title in ("Studiecirkel: vår kommun", COFFEE):
        body = {"unit": "SE", "kind": "social", "title": title, "material": "Ställ tre frågor."}
        ok(system.call("POST", "campaign", "/templates", {**body, "members_may_host": True}))


def offer_to_host(phone: Page, day: date, place: str) -> None:
    follow(phone, "Ordna")
    phone.get_by_label(COFFEE).check()
    for label, value in (("Dag", day), ("Från", "10:30"), ("Plats", place)):
        phone.get_by_label(label, exact=True).fill(str(value))
    expect(phone.get_by_label("Till", exact=True)).to_have_value("11:30")
    check_accessibility(phone)
    click(phone, "Fråga")
    expect_toast(phone, "Du får svaret med e-post.")
    expect(phone.get_by_text("Väntar på svar").first).to_be_visible()


def answer(chair: Page, place: str, button: str) -> None:
    row = chair.get_by_role("listitem").filter(has_text=place)
    click(row, "Svara")
    expect(chair.get_by_role("dialog")).to_contain_text(HOST)
    check_accessibility(chair)
    submit(chair, button, "Vi mejlar")
    expect(row).to_have_count(0)


def invite_people(phone: Page, system: System, host: Member) -> str:
    """Read both answers, and return the link that the host shares."""
    system.settle_mail()
    mail = "".join(texts_sent_to(system, host.email))
    assert mail.count("Svaret är ja") == 1
    assert mail.count("mötet blir inte av") == 1
    phone.goto("/me")
    wait_until_loaded(phone)
    expect(phone.get_by_text(COFFEE)).to_have_count(1)
    follow(phone, "Se mötet")
    expect(phone.get_by_role("button", name="Läs upplägget")).to_be_visible()
    check_accessibility(phone)
    return share(phone, "Bjud in folk")


def sign_up(guest: Page, link: str) -> None:
    guest.goto(link)
    expect(guest.get_by_text("ser den som håller i mötet ditt namn")).to_be_visible()
    assert HOST not in guest.content()
    check_accessibility(guest)
    send(guest)
    expect(guest.locator("h1")).to_contain_text("Vi ses")


@pytest.mark.story(25)
def test_member_hosts_a_coffee(browser: Browser, tmp_path: Path) -> None:
    day = today() + timedelta(days=8)
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        with (
            new_page(browser, system, reuse=False) as page,
            new_page(browser, system, reuse=False) as phone,
        ):
            chair = sign_in(page, system, unit=BRANCH)
            host = sign_in(phone, system, "member", BRANCH, name=HOST)
            add_templates(system)
            phone.goto("/me")
            offer_to_host(phone, day, "Hemma hos mig")
            offer_to_host(phone, day, "Biblioteket")
            assert ok(system.call("GET", "campaign", "/activities/open"))["items"] == []

            page.goto("/")
            follow(page, "Svara: 2 erbjudanden att ordna möten")
            answer(page, "Hemma hos mig", "Tacka nej")
            answer(page, "Biblioteket", "Godkänn och publicera")
            page.context.clear_cookies()
            sign_up(page, invite_people(phone, system, host))
            # The sign-up reaches campaign as an event.
            system.settle()
    with on_day(browser, system, day) as page:
        share_cookies(page, host)
        leaders.tick_who_came(page, {"Bo Ström": True}, others=2)
        sign_in_again(page, chair)
        expect_on_board(page, system, local_activities=1, guests=3)
