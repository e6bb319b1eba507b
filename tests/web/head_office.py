"""Head office asks all members, runs a panel wave and answers a policy input.

Story 11 uses the three steps. They reach every member, so they need an installation of their own.
"""

import re
from collections.abc import Sequence
from functools import partial

from playwright.sync_api import Page, expect

from infra.security.cell_suppression import MIN_PANEL_ANSWERS, MIN_PEOPLE
from tests.access.people import ok
from tests.conftest import System
from tests.process import eventually
from tests.secret_mail import texts_sent_to
from tests.web.conftest import check
from tests.web.test_calls import add_member, press, row_of

BRANCH = "1280"
QUESTION, PROPOSAL = "Ska kongressen hållas på våren?", "Fler nattåg till Norrland."


def set_scene(system: System) -> list[str]:
    """Add ten members in Skåne, and a policy input to the party. Returns the members' addresses."""
    addresses = [f"panel{number}@example.org" for number in range(MIN_PANEL_ANSWERS)]
    for number, address in enumerate(addresses):
        add_member(system, BRANCH, f"Kim Ask {number}", email=address, joined_on="2020-01-01")
    system.settle()
    body = {"unit": BRANCH, "to_unit": "SE", "from": "meeting", "topic": "kollektivtrafik"}
    ok(system.call("POST", "campaign", "/policy-inputs", {**body, "text": PROPOSAL}))
    return addresses


def open_mailed_link(phone: Page, system: System, address: str, kind: str) -> None:
    def find(pattern: str) -> list[str]:
        return re.findall(pattern, "\n".join(texts_sent_to(system, address)))

    links = eventually(partial(find, rf"/svara#{kind}=[\w-]+"), "the invitation arrives")
    phone.goto("about:blank")
    phone.goto(links[-1])


def ask_all_members(page: Page, phone: Page, system: System, addresses: Sequence[str]) -> None:
    """Five members answer on `phone`, four of them with yes. Then head office reads the result."""
    page.goto("/consultations")
    press(page, "Fråga alla medlemmar")
    page.get_by_label("Fråga", exact=True).fill(QUESTION)
    press(page, "Ställ frågan")
    expect(page.get_by_role("link", name="Se utskicket")).to_be_visible()
    for number, address in enumerate(addresses[:MIN_PEOPLE]):
        open_mailed_link(phone, system, address, "r")
        press(phone, "Ja" if number else "Nej")
        press(phone, "Skicka svaret")
        expect(phone.get_by_role("main")).to_contain_text("Tack")
    press(page, "Avsluta nu")
    press(page, "Avsluta nu")
    expect(page.locator(".results b")).to_have_text([re.compile(r"4 \(80"), re.compile(r"1 \(20")])
    cells = row_of(page, "Skåne").get_by_role("cell")
    expect(cells).to_contain_text(["5", "%", re.compile(r"80\s%"), re.compile(r"20\s%")])


def run_panel_wave(page: Page, phone: Page, system: System, addresses: Sequence[str]) -> None:
    """Ten members answer on `phone`. The goal `voice_matters` becomes 70 %."""
    page.goto("/consultations")
    page.get_by_role("link", name="Medlemspanelen").click()
    press(page, "Ny omgång")
    page.get_by_label("Namn").fill("Inför kongressen")
    press(page, "Planera omgången")
    press(page, "Dra och bjud in")
    page.get_by_label("Antal medlemmar").fill("500")
    press(page, "Dra och bjud in")
    expect(page.locator(".notice")).to_contain_text("Fler medlemmar nås inte med mejl.")
    for number, address in enumerate(addresses):
        open_mailed_link(phone, system, address, "p")
        phone.get_by_label("Nej", exact=True).check()
        for grade in phone.get_by_label("5" if number < 7 else "2", exact=True).all():
            grade.check()
        phone.get_by_role("button", name="Skicka").click()
        expect(phone.get_by_role("main")).to_contain_text("Tack")
    expect(page.locator(".turnout")).to_have_text("10 har svarat")
    press(page, "Avsluta omgången")
    press(page, "Avsluta omgången")
    results = page.locator(".results li")
    expect(results.filter(has_text="Min röst")).to_contain_text(re.compile(r"70\s%"))
    expect(results.filter(has_text="givande")).to_contain_text("För få svar")
    check(page)


def answer_policy_input(page: Page) -> None:
    page.goto("/consultations")
    page.get_by_role("link", name="Att besvara").click()
    press(page, f"Svara: {PROPOSAL}")
    page.get_by_label("Ert svar").fill("Vi tar det till kongressen.")
    press(page, "Skicka svaret")
    expect(page.get_by_text("Inget väntar på ert svar.")).to_be_visible()
