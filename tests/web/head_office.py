"""Head office asks all members, runs a panel wave and answers a proposal.

Story 11 uses the three steps. They reach every member, so they need an installation of their own.
"""

import re
from collections.abc import Sequence

from playwright.sync_api import Page, expect

from infra.domain.cell_suppression import MIN_PANEL_ANSWERS, MIN_PEOPLE
from tests.access.client import ok
from tests.conftest import System
from tests.support.panel import GRADED
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to
from tests.web.conftest import check_accessibility
from tests.web.controls import press_last, row_with
from tests.web.menus import choose_more, open_tab
from tests.web.steps.members import add_member

BRANCH = "1280"
QUESTION = "Ska kongressen hållas på våren?"
PROPOSAL = "Fler nattåg till Norrland."


def add_members_and_proposal(system: System) -> list[str]:
    """Add ten members in Skåne, and a proposal to the party. Returns the members' addresses."""
    addresses = [f"panel{number}@example.org" for number in range(MIN_PANEL_ANSWERS)]
    for number, address in enumerate(addresses):
        add_member(system, BRANCH, f"Kim Ask {number}", email=address, joined_on="2020-01-01")
    system.settle()
    body = {"unit": "SE", "topic": "kollektivtrafik"}
    ok(system.call("POST", "campaign", "/door-proposals", {**body, "text": PROPOSAL}))
    return addresses


def mailed_token(system: System, address: str, kind: str) -> str:
    """Wait for the member's latest link to `/svara`, and return its token."""

    def find() -> list[str]:
        return re.findall(rf"/svara#{kind}=([\w-]+)", "\n".join(texts_sent_to(system, address)))

    return str(eventually(find, "the invitation arrives")[-1])


def answer_yes(system: System, link_token: str) -> None:
    link = ok(system.call("POST", "access", "/consultation-links/token", {"token": link_token}))
    path = f"/consultations/{link['consultation_id']}/answers"
    ok(system.call("POST", "campaign", path, {"option": 0}, link["token"]))


def ask_all_members(page: Page, phone: Page, system: System, addresses: Sequence[str]) -> None:
    """One member answers no on `phone`, and four more yes. Then head office reads the result."""
    page.goto("/consultations")
    press_last(page, "Nytt rådslag")
    page.get_by_label("De väljer ett alternativ").check()
    page.get_by_label("Fråga", exact=True).fill(QUESTION)
    press_last(page, "Ställ frågan")
    expect(page.get_by_role("link", name="Se utskicket")).to_be_visible()
    phone.goto(f"/svara#r={mailed_token(system, addresses[0], 'r')}")
    press_last(phone, "Nej")
    press_last(phone, "Skicka svaret")
    expect(phone.get_by_role("main")).to_contain_text("Tack")
    for address in addresses[1:MIN_PEOPLE]:
        answer_yes(system, mailed_token(system, address, "r"))
    choose_more(page, "Avsluta nu")
    press_last(page, "Avsluta nu")
    expect(page.locator(".results b")).to_have_text([re.compile(r"4 \(80"), re.compile(r"1 \(20")])
    expect(row_with(page, "Skåne")).to_have_count(0)


def run_panel_wave(page: Page, phone: Page, system: System, addresses: Sequence[str]) -> None:
    """One member answers on `phone`, and nine more. The goal `voice_matters` becomes 70 %."""
    page.goto("/consultations")
    open_tab(page, "Panelen")
    press_last(page, "Ny omgång")
    page.get_by_label("Namn").fill("Inför kongressen")
    press_last(page, "Planera omgången")
    press_last(page, "Dra och bjud in")
    page.get_by_label("Antal medlemmar").fill("500")
    press_last(page, "Dra och bjud in")
    expect(page.locator(".toast")).to_contain_text("Fler medlemmar nås inte med mejl.")
    first, *others = (mailed_token(system, address, "p") for address in addresses)
    phone.goto(f"/svara#p={first}")
    phone.get_by_label("Nej", exact=True).check()
    for grade in phone.get_by_label("5", exact=True).all():
        grade.check()
    phone.get_by_role("button", name="Skicka").click()
    expect(phone.get_by_role("main")).to_contain_text("Tack")
    for number, token in enumerate(others, 1):
        grades = dict.fromkeys(GRADED, 5 if number < 7 else 2)
        answer = {"token": token, "participated": False, **grades}
        ok(system.call("POST", "membership", "/panel/answers", answer))
    expect(page.locator(".turnout")).to_have_text("10 har svarat")
    choose_more(page, "Avsluta omgången")
    press_last(page, "Avsluta omgången")
    results = page.locator(".results li")
    expect(results.filter(has_text="Min röst")).to_contain_text(re.compile(r"70\s%"))
    expect(results.filter(has_text="givande")).to_contain_text("För få svar")
    check_accessibility(page)


def answer_proposal(page: Page) -> None:
    page.goto("/consultations")
    open_tab(page, "Förslag")
    choose_more(page.get_by_role("row", name=PROPOSAL), "Svara")
    page.get_by_label("Ert svar").fill("Vi tar det till kongressen.")
    press_last(page, "Skicka svaret")
    expect(page.get_by_text("Inget väntar.")).to_be_visible()
