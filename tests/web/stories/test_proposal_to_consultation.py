"""Story 20: from what voters say at the doors to the board's answer, and back to the doors."""

import re
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.domain.cell_suppression import MIN_PEOPLE
from infra.localisation.clock import now, rfc3339
from tests.access.client import ok
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import eventually
from tests.support.secret_mail import texts_sent_to
from tests.web.conftest import check_accessibility, join_canvass, new_page, sign_in
from tests.web.controls import press_last
from tests.web.head_office import mailed_token
from tests.web.menus import choose_more
from tests.web.steps.goal_board import figures
from tests.web.steps.member_voice import fill_in
from tests.web.steps.members import add_member

BRANCH = "1280"
QUESTION = "Vad ska vi driva?"
HEARD = "Bussen ska gå till midnatt."
PROPOSAL = "Varje skola ska ha en sjuksköterska."
DIVISIVE = "Centrum ska vara bilfritt."
REPLY = "Vi driver bussarna och sjuksköterskorna."


@pytest.fixture
def system(tmp_path: Path) -> Iterator[System]:
    """The party asks every member, so the story needs an installation of its own."""
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        yield System(dict.fromkeys(SERVICES, running), "embedded")


def tell_what_voters_said(volunteer: Page, system: System) -> None:
    link = {"unit": BRANCH, "until": rfc3339(now() + timedelta(hours=2))}
    join_canvass(volunteer, system, ok(system.call("POST", "access", "/canvass-links", link)))
    volunteer.goto("/ute")
    press_last(volunteer, "Berätta för styrelsen vad du hörde")
    volunteer.get_by_label("Vad ville folk förändra?").fill(HEARD)
    press_last(volunteer, "Skicka till styrelsen")
    expect(volunteer.get_by_text("Tack! Styrelsen läser det.")).to_be_visible()


def pass_to_party(page: Page, system: System) -> None:
    sign_in(page, system, "programme_officer", BRANCH)
    page.goto("/consultations/proposals")
    for text in (HEARD, PROPOSAL):
        page.get_by_role("row", name=text).get_by_role("checkbox").check()
    page.locator(".toolbar").get_by_role("button", name="Skicka uppåt").click()
    page.get_by_role("dialog").get_by_role("radio").last.check()
    press_last(page, "Skicka uppåt")
    expect(page.get_by_text("2 förslag är skickade uppåt.")).to_be_visible()


def open_consultation(page: Page, system: System) -> None:
    sign_in(page, system, unit="SE")
    system.settle()
    page.goto("/consultations")
    press_last(page, "Nytt rådslag")
    page.get_by_label("Fråga", exact=True).fill(QUESTION)
    press_last(page, "Skapa utkast")
    for count, text in enumerate((HEARD, PROPOSAL), 1):
        press_last(page, f"Ta med: {text}")
        expect(page.get_by_role("heading", name=f"{count} påstående")).to_be_visible()
    press_last(page, "Skriv ett påstående")
    page.get_by_role("dialog").get_by_label("Påstående", exact=True).fill(DIVISIVE)
    press_last(page, "Lägg till")
    press_last(page, "Öppna rådslaget")
    page.get_by_role("dialog").get_by_role("button", name="Öppna rådslaget").click()
    expect(page.get_by_role("link", name="Se utskicket")).to_be_visible()


def extend(page: Page) -> None:
    choose_more(page, "Förläng")
    press_last(page, "Förläng")
    expect(page.get_by_text("Rådslaget är förlängt till")).to_be_visible()


def take_part(phone: Page) -> None:
    """Agree with the proposals, and disagree with the board's own statement."""
    press_last(phone, "Var med · 1 minut")
    for number in (1, 2, 3):
        heading = phone.get_by_role("heading", name=f"{number} av 3")
        press_last(phone, "Håller inte med" if DIVISIVE in heading.inner_text() else "Håller med")
    press_last(phone, "Skicka mina svar")
    expect(phone.get_by_text("Ditt svar är sparat.")).to_be_visible()


def agree_with_all(system: System, address: str) -> None:
    body = {"token": mailed_token(system, address, "r")}
    link = ok(system.call("POST", "access", "/consultation-links/token", body))
    path = f"/consultations/{link['consultation_id']}"
    token = link["token"]
    statements = ok(system.call("GET", "campaign", f"{path}/question", token=token))["statements"]
    ballot = [{"statement_id": statement["id"], "answer": "agree"} for statement in statements]
    ok(system.call("POST", "campaign", f"{path}/answers", {"ballot": ballot}, token))


def read_result_and_reply(page: Page) -> None:
    choose_more(page, "Avsluta nu")
    press_last(page, "Avsluta nu")
    expect(page.locator("[data-verdict=uniting] li")).to_have_count(2)
    expect(page.locator("[data-verdict=uniting] h2")).to_have_text("De flesta håller med")
    for text in (HEARD, PROPOSAL):
        row = page.locator("[data-verdict=uniting] li").filter(has_text=text)
        expect(row).to_contain_text(re.compile(r"100\s% håller med"))
    dividing = page.locator("[data-verdict=dividing] li")
    expect(dividing).to_contain_text(
        [re.compile(rf"{DIVISIVE}.*50\s% håller med.*50\s% emot", re.DOTALL)]
    )
    check_accessibility(page)
    page.get_by_role("button", name="Svara senast").click()
    page.get_by_label("Ert svar").fill(REPLY)
    press_last(page, "Skicka svaret")
    expect(page.locator(".board-answer")).to_contain_text(REPLY)


@pytest.mark.story(20)
def test_proposals_become_a_consultation_whose_answer_returns(
    browser: Browser, system: System
) -> None:
    others = [f"medlem{number}@example.org" for number in range(MIN_PEOPLE)]
    for number, address in enumerate(others):
        add_member(system, BRANCH, f"Kim Ask {number}", email=address, joined_on="2020-01-01")
    with (
        new_page(browser, system) as page,
        new_page(browser, system) as phone,
        new_page(browser, system) as volunteer,
    ):
        tell_what_voters_said(volunteer, system)
        author = sign_in(phone, system, "member", BRANCH)
        system.settle()
        phone.goto("/me/say")
        press_last(phone, "Lämna ett förslag")
        fill_in(phone, PROPOSAL)
        expect(phone.locator(".proposal")).to_contain_text("Väntar hos Malmö")
        pass_to_party(page, system)
        open_consultation(page, system)

        phone.reload()
        take_part(phone)
        extend(page)
        for address in others[:2]:
            phone.goto("about:blank")
            phone.goto(f"/svara#r={mailed_token(system, address, 'r')}")
            take_part(phone)
        for address in others[2:]:
            agree_with_all(system, address)
        read_result_and_reply(page)

        eventually(lambda: REPLY in "".join(texts_sent_to(system, author.email)), "the reply comes")
        phone.goto("/me")
        phone.get_by_role("link", name=QUESTION).click()
        expect(phone.locator(".agreements li", has_text=PROPOSAL)).to_contain_text("Ditt förslag")
        expect(phone.locator(".board-answer")).to_contain_text(REPLY)
        volunteer.reload()
        expect(volunteer.get_by_text(REPLY)).to_be_visible()
    assert figures(system, BRANCH)["proposals_received"] == 2
