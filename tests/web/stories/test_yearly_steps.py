"""Story 18: New Year, the annual meeting, the lapsed memberships, and their erasure."""

import re
from contextlib import closing
from dataclasses import dataclass
from datetime import date
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from infra.localisation import clock
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import eventually
from tests.support.secret_mail import invitation_sent_to
from tests.web.conftest import check_accessibility, end_first_day, expect_on_board
from tests.web.controls import click, follow, row_of
from tests.web.menus import choose_more, open_place, open_tab
from tests.web.steps.days import on_day, sign_in_again
from tests.web.steps.mailbox import wait_for_mail
from tests.web.steps.members import choose_search_result

OLD_YEAR = clock.today().year
NEW_YEAR = OLD_YEAR + 1
BRANCH = "1280"


@dataclass
class Branch:
    """The story's people. Everybody has paid for the old year, and `leavers` never pay again."""

    system: System
    chair: Member
    registrar: Member
    old_secretary: Member
    new_secretary: Member
    leavers: list[Member]


def set_scene(system: System) -> Branch:
    """Make six members, of whom two joined in the old year, and give the branch a target."""
    paid = {"paid_until": f"{OLD_YEAR}-12-31"}
    recruit = {**paid, "joined_on": f"{OLD_YEAR}-01-01"}
    branch = Branch(
        system,
        chair=signed_in(system, "chair", BRANCH, None, name="Karin Kommunsson", **paid),
        registrar=signed_in(system, "registrar", BRANCH, None, name="Rut Register", **paid),
        old_secretary=Member(system, BRANCH, name="Bo Ekman", **paid),
        new_secretary=Member(system, BRANCH, name="Amina Warsame", **recruit),
        leavers=[
            Member(system, BRANCH, name="Lars Lind", **paid),
            Member(system, BRANCH, name="Mona Malm", **recruit),
        ],
    )
    branch.old_secretary.appoint("secretary", BRANCH)
    for unit, target in {"skane": 100, BRANCH: 12}.items():
        path = f"/targets/members_recruited/{OLD_YEAR}/{unit}"
        ok(system.call("PUT", "metrics", path, {"target": target}))
    end_first_day(system, BRANCH)
    system.settle()
    return branch


def begin_year(page: Page, branch: Branch) -> None:
    departures = f"/goals/members_left?unit={BRANCH}&year={OLD_YEAR}"
    eventually(
        lambda: ok(branch.system.call("GET", "metrics", departures))["provisional"],
        "the job has counted the expired fees",
    )
    sign_in_again(page, branch.chair)
    page.goto("/calls?list=fees")
    expect(page.get_by_role("main")).to_contain_text("när avgiften har varit obetald en tid")
    open_place(page, "Medlemmar")
    open_tab(page, "Avgifter")
    expect(page.get_by_role("button", name="Lista: Obetald avgift (0)")).to_be_visible()
    page.get_by_role("link", name="6 medlemmar har fortfarande tid på sig att betala").click()
    expect(page.get_by_role("main")).to_contain_text("Ingen rings upp om avgiften förrän")
    open_place(page, "Mål")
    recruited = page.locator("[data-goal=members_recruited]")
    recruited.get_by_role("link").click()
    expect(recruited).to_contain_text("För tidigt att säga")
    expect(recruited).to_contain_text(f"Gäller vidare från {OLD_YEAR}")
    open_place(page, "Översikt")
    expect(recruited).to_contain_text(f"0 av 12 under {NEW_YEAR}Gäller vidare från {OLD_YEAR}")
    expect(recruited).to_contain_text(f"{OLD_YEAR}: 2")
    expect(page.locator(".curve")).to_have_count(0)
    expect(page.locator(".week")).to_contain_text("Årsskiftet, steg 4 av 6")
    check_accessibility(page)
    page.locator("a[href*=yearly_steps]").click()
    expect(page.locator(".all-steps")).to_contain_text("3 av 6 steg klara")
    check_accessibility(page)

    click(page, "Markera som klart")
    expect(page.locator(".all-steps")).to_contain_text("4 av 6 steg klara")
    click(page, "Lägg tillbaka")
    expect(page.locator(".all-steps")).to_contain_text("3 av 6 steg klara")
    page.get_by_role("link", name=f"Skriv ut rapporten för {OLD_YEAR}").click()
    expect(page.locator(".report h2")).to_have_text(f"Uppföljningsrapport {OLD_YEAR}")
    expect(page.locator(".report")).to_contain_text("Preliminärt")
    expect(page.locator(".report header")).to_contain_text(f"Framtagen 2 jan. {NEW_YEAR}.")
    with page.expect_response("**/week/steps"):
        click(page, "Skriv ut")
    open_place(page, "Översikt")
    expect(page.locator(".week li", has_text="Årsskiftet")).to_contain_text("Håll årsmötet")
    open_place(page, "Mål")
    follow(page, "Rapport")
    expect(page.locator(".report h2")).to_have_text(f"Uppföljningsrapport {OLD_YEAR}")


def print_voting_roll(page: Page, branch: Branch) -> None:
    for payer in (branch.chair, branch.registrar, branch.old_secretary, branch.new_secretary):
        fee = {"paid_until": f"{NEW_YEAR}-12-31"}
        ok(branch.system.call("PATCH", "membership", f"/members/{payer.member_id}", fee))
    sign_in_again(page, branch.chair)
    page.goto("/roles")
    choose_more(page, "Röstlängd")
    click(page, "Ta fram röstlängden")
    expect(page.locator(".sheet")).to_contain_text("Medlemmar: 6. Av dem har 4 betalat.")
    expect(page.get_by_role("row", name="Lars Lind")).to_contain_text("Gick ut")
    page.evaluate("addEventListener('beforeprint', () => (document.body.dataset.printed = ''))")
    click(page, "Skriv ut")
    expect(page.locator("body[data-printed]")).to_have_count(1)
    assert len(re.findall(rb"/MediaBox", page.pdf(prefer_css_page_size=True))) == 1


def enter_new_board(page: Page, branch: Branch) -> None:
    successor = branch.new_secretary
    open_place(page, "Styrelse")
    page.get_by_role("link", name="Ny styrelse").click()
    page.get_by_role("group", name="Beslut om sekreterare").get_by_label("Byt ut").check()
    click(page, "Välj en medlem")
    choose_search_result(page, successor.name, successor.name)
    click(page, "Spara den nya styrelsen")
    expect(row_of(page, "Styrelsen", successor.name)).to_contain_text("Sekreterare")
    expect(row_of(page, "Styrelsen", branch.chair.name)).to_contain_text("Mandattid till")
    expect(page.get_by_text(branch.old_secretary.name)).to_have_count(0)
    invitation_sent_to(branch.system, successor.email)


def remind_of_fee(branch: Branch) -> None:
    """Nobody is reminded unless their branch has lately recorded a payment."""
    system = branch.system
    fee = {"paid_until": f"{NEW_YEAR + 1}-12-31"}
    ok(system.call("PATCH", "membership", f"/members/{branch.chair.member_id}", fee))
    ok(system.call("POST", "mail", "/fee-reminders", {"unit": BRANCH}))
    for leaver in branch.leavers:
        wait_for_mail(system, leaver.email, "vi har ingen betalning registrerad")


def end_lapsed_memberships(page: Page, branch: Branch) -> None:
    sign_in_again(page, branch.registrar)
    page.goto("/")
    page.get_by_role("link", name="2 medlemskap har förfallit").click()
    click(page, "Avsluta förfallna medlemskap")
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text(f"2 under {OLD_YEAR}")
    expect(dialog).to_contain_text("mejlades 15 nov")
    expect(dialog).not_to_contain_text("för tidigt")
    click(dialog, "Avsluta medlemskapen")
    expect(page.get_by_text("Inget medlemskap har förfallit.")).to_be_visible()
    page.goto("/members?list=left")
    for leaver in branch.leavers:
        expect(page.get_by_role("link", name=leaver.name)).to_be_visible()


def find_only_counts(page: Page, branch: Branch) -> None:
    def count_former_members() -> int:
        path = f"/member-list/counts?unit={BRANCH}"
        return int(ok(branch.system.call("GET", "membership", path))["left"])

    eventually(lambda: count_former_members() == 0, "the former members are erased")
    sign_in_again(page, branch.chair)
    leaver = branch.leavers[0]
    page.goto(f"/members/{leaver.member_id}")
    expect(page.locator("h1")).to_have_text("Personen finns inte i registret")
    assert leaver.name not in page.content()
    expect_on_board(page, branch.system, members_total=4)
    expect_on_board(page, branch.system, f"year={OLD_YEAR}", members_recruited=2, members_left=2)
    follow(page, "Utträden")
    expect(page.locator(".goal-card[data-goal=members_left]")).not_to_contain_text("Preliminärt")


@pytest.mark.story(18)
def test_officers_take_the_yearly_steps(browser: Browser, tmp_path: Path) -> None:
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        branch = set_scene(system)
    with on_day(browser, system, date(NEW_YEAR, 1, 2)) as page:
        begin_year(page, branch)
    with on_day(browser, system, date(NEW_YEAR, 3, 18)) as page:
        print_voting_roll(page, branch)
        enter_new_board(page, branch)
    with on_day(browser, system, date(NEW_YEAR, 11, 15)):
        remind_of_fee(branch)
    with on_day(browser, system, date(NEW_YEAR + 1, 2, 1)) as page:
        end_lapsed_memberships(page, branch)
    with on_day(browser, system, date(NEW_YEAR + 3, 2, 1)) as page:
        find_only_counts(page, branch)
