"""The treasurer's month with the fee system, and the registrar who ends the missing."""

from datetime import timedelta
from pathlib import Path

import pytest
from playwright.sync_api import Page, Route, expect

from infra.localisation.clock import today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.workbooks import cells
from tests.web.conftest import check_accessibility, expect_on_board, sign_in
from tests.web.controls import click, expect_toast, row_of, save
from tests.web.menus import choose_more
from tests.web.steps.members import open_list, upload

BRANCH = unused_branch()

NAMES = ("Ada Alm", "Bo Björk", "Cia Ceder", "Dan Ek", "Eva En", "Finn Fur", "Gun Gran")


def preview(page: Page, file: Path, rows: list[str]) -> None:
    file.write_text("\n".join(["Medlemsnr;Namn;Betalt år;E-post", *rows]), "utf-8")
    page.goto("/fees")
    page.get_by_role("link", name="Läs in avgifter").click()
    upload(page, file)
    click(page, "Granska resultatet")


def apply(page: Page, label: str) -> None:
    click(page, label)
    expect(page.get_by_role("dialog")).to_be_visible()
    check_accessibility(page)
    click(page.get_by_role("dialog"), "Läs in")
    page.get_by_role("link", name="Till avgifterna").click()


@pytest.mark.story(12)
def test_treasurer_keeps_samtal_and_the_fee_system_in_step(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    year = today().year
    file = tmp_path / "avgifter.csv"
    main = page.get_by_role("main")
    numbers = {name: f"{BRANCH}{n}" for n, name in enumerate(NAMES)}
    for name in NAMES[1:]:
        Member(embedded, BRANCH, name=name, member_number=numbers[name])
    joiner = Member(embedded, BRANCH, name="Nour Ny", joined_on=str(today()))
    sign_in(page, embedded, "treasurer", BRANCH, name=NAMES[0], member_number=numbers[NAMES[0]])
    rows = [f"{numbers[name]};{name};{year};gammal@example.se" for name in NAMES[:5]]
    rows.append(f"{numbers['Finn Fur']};Finn Fur;;")

    preview(page, file, rows)
    expect(main).to_contain_text("Filen saknar 1 av 8 medlemmar")
    check_accessibility(page)
    apply(page, "Läs in 5 rader")
    open_list(page, "Ingen betalning", 3)
    expect(row_of(page, "Ingen betalning", "Finn Fur")).to_be_visible()
    open_list(page, "Saknas i senaste filen", 1)
    expect(row_of(page, "Saknas i senaste filen", "Gun Gran")).to_be_visible()
    expect(main.get_by_role("checkbox")).to_have_count(0)

    choose_more(page, "Hämta fil till avgiftssystemet")
    with page.expect_download() as download:
        click(page.get_by_role("dialog"), "Hämta fil till avgiftssystemet")
    header, new = cells(download.value.path().read_bytes())
    assert new[0] == "Ny medlem"
    assert new[header.index("Namn")] == "Nour Ny"
    assert new[-1] == joiner.member_id
    assert "E-post" not in header

    preview(page, file, [row.replace(f";{year};", f";{year - 1};") for row in rows[:3]])
    expect(main).to_contain_text("Filen verkar gälla ett annat år")
    expect(main).to_contain_text("Filen saknar 4 av 8 medlemmar")
    check_accessibility(page)

    preview(page, file, [*rows, f"{BRANCH}9;Nour Ny;{year};"])
    apply(page, "Läs in 1 rad")
    expect(page.locator(".dropdown.lists .count").first).to_be_attached()
    expect(main.get_by_text("Hämta fil till avgiftssystemet")).to_have_count(0)
    personal = ok(joiner.use_code()) and ok(joiner.call("GET", "membership", "/me/export"))
    assert personal["member"]["personal"]["member_number"] == f"{BRANCH}9"

    sign_in(page, embedded, "registrar", BRANCH)
    page.goto("/fees?list=missing")
    for is_undone in (True, False):
        page.get_by_label("Välj Gun Gran").check()
        check_accessibility(page)
        click(page, "Avsluta medlemskap")
        click(page.get_by_role("dialog"), "Avsluta medlemskapet")
        expect(main).to_contain_text("Ingen saknas")
        if is_undone:
            click(page, "Ångra")
    expect_on_board(page, embedded, members_total=8, members_left=1)


@pytest.mark.extended
def test_focused_list_stays_the_same_when_counts_add_another(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "treasurer", "1440")
    held: list[Route] = []

    def hold(route: Route) -> None:
        held.append(route)

    page.route("**/membership/fees/counts?*", hold)
    page.goto("/fees")
    menu = page.locator(".dropdown.lists")
    menu.get_by_role("button").click()
    menu.get_by_role("link", name="Ingen betalning").focus()
    eventually(lambda: page.title() and held, "the counts are requested")
    held[0].fulfill(json=held[0].fetch().json() | {"lapsed": 2})
    expect(menu.get_by_role("link", name="Förfallna")).to_be_visible()
    assert "Ingen betalning" in menu.locator(":focus").inner_text()


@pytest.mark.extended
def test_undoing_an_unchanged_exemption_keeps_it(page: Page, embedded: System) -> None:
    unit = unused_branch()
    path = f"/members/{Member(embedded, unit, name='Hedda Heder').member_id}/fee-exemption"
    ok(embedded.call("PUT", "membership", path, {"is_fee_exempt": True}))
    sign_in(page, embedded, "treasurer", unit)
    page.goto("/fees?list=exempt")
    click(page, "Ändra: Hedda Heder")
    save(page, "är avgiftsbefriad")
    click(page, "Ångra")
    expect_toast(page, "Ångrat")
    expect(row_of(page, "Avgiftsbefriad", "Hedda Heder")).to_be_visible()


@pytest.mark.extended
def test_marking_as_paid_without_a_day_asks_for_one(page: Page, embedded: System) -> None:
    unit = unused_branch()
    Member(embedded, unit, name="Sune Sen", paid_until=str(today() - timedelta(days=61)))
    sign_in(page, embedded, "treasurer", unit, paid_until=str(today()))
    page.goto("/fees")
    page.get_by_label("En ny betalning gäller till").clear()
    click(page, "Markera betald: Sune Sen")
    click(page.get_by_role("dialog"), "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Avgiften betald till")


@pytest.mark.extended
def test_mistyped_year_is_refused_at_a_field(page: Page, embedded: System) -> None:
    unit = unused_branch()
    Member(embedded, unit, name="Sune Sen", paid_until=str(today() - timedelta(days=61)))
    sign_in(page, embedded, "treasurer", unit, paid_until=str(today()))
    page.goto("/fees")
    page.get_by_label("En ny betalning gäller till").fill(f"{today().year}7-12-31")
    click(page, "Markera betald: Sune Sen")
    click(page.get_by_role("dialog"), "Spara")
    expect(page.get_by_role("alert")).to_contain_text(f"{today().year + 10} eller tidigare")
