"""The import page refuses wrong files, and asks before a file ends many memberships."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.membership.factories.exports import EXAMPLES, Export
from tests.support.branches import unused_branch
from tests.support.process import PROJECT
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, row_of
from tests.web.steps.members import upload

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def test_huge_and_wrong_files_are_refused(page: Page, embedded: System, tmp_path: Path) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto("/members/import")
    huge = tmp_path / "huge.csv"
    with huge.open("wb") as sparse:
        sparse.truncate(200_000_000)
    upload(page, huge)
    expect(page.get_by_role("alert")).to_contain_text("Filen är på 200 MB, och gränsen är 30 MB")
    upload(page, PROJECT / "web" / "shell" / "icon.png")
    expect(page.get_by_role("alert")).to_contain_text("Filen är inget kalkylblad")
    page.get_by_role("link", name="Välj en annan fil").click()
    expect(row_of(page, "inläsningar", "icon.png")).to_contain_text("Misslyckades")
    expect(row_of(page, "inläsningar", "huge.csv")).to_have_count(0)


def test_ending_half_the_memberships_needs_their_number(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    leavers = [Member(embedded, BRANCH).member_id for _ in range(3)]
    file = tmp_path / "leavers.csv"
    rows = [f"{leaver_id};{today()};obetald avgift" for leaver_id in leavers]
    file.write_text("\n".join(["Medlemsid;Gick ur;Orsak", *rows]), "utf-8")

    def statuses() -> set[str]:
        responses = [
            embedded.call("GET", "membership", f"/members/{leaver_id}") for leaver_id in leavers
        ]
        return {response.json()["status"] for response in responses}

    page.goto("/members/import")
    upload(page, file)
    page.get_by_label("Orsak").select_option("left_on")
    click(page, "Granska resultatet")
    expect(page.get_by_role("alert")).to_contain_text("redan valt för en annan kolumn")
    check_accessibility(page)
    page.get_by_label("Orsak").select_option("reason")
    click(page, "Granska resultatet")
    expect(page.get_by_role("main")).to_contain_text("Filen avslutar 3 av")
    check_accessibility(page)
    click(page, "Läs in 3 rader")
    dialog = page.get_by_role("dialog")
    dialog.get_by_role("textbox").fill("2")
    click(dialog, "Läs in")
    expect(dialog.get_by_role("alert")).to_contain_text("inte så många som filen avslutar")
    assert statuses() == {"member"}
    dialog.get_by_role("textbox").fill("3")
    click(dialog, "Läs in")
    expect(page.get_by_role("heading", name="Filen är inläst")).to_be_visible()
    assert statuses() == {"left"}


def test_preview_warns_that_single_sign_on_opens_roles(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    sign_in(page, embedded, "chair", BRANCH)
    page.route("**/access/sign-in", lambda route: route.fulfill(json={"has_single_sign_on": True}))
    file = tmp_path / "board.csv"
    file.write_text(f"Medlemsid;Uppdrag\n{Member(embedded, BRANCH).member_id};kassör", "utf-8")
    page.goto("/members/import")
    upload(page, file)
    click(page, "Granska resultatet")
    expect(page.get_by_role("main")).to_contain_text("ger behörighet direkt, utan inbjudan")
    check_accessibility(page)


def test_open_question_is_answered_before_importing(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    file = tmp_path / "paid.csv"
    year = today().year - 1
    rows = f"Personnr;Namn;Betald\n550607-9804;Dag Betalsson;{year}-12-19"
    file.write_text(rows, "utf-8")
    page.goto("/members/import")
    upload(page, file)
    click(page, "Granska resultatet")
    main = page.get_by_role("main")
    expect(main).to_contain_text(f"Dag Betalsson har då betalat till den 19 december {year}")
    expect(page.get_by_role("button", name="Läs in")).to_have_count(0)
    check_accessibility(page)
    page.get_by_role("combobox", name="Vad betyder datumen").select_option("year_end")
    page.get_by_role("button", name="Läs in").click()
    click(page.get_by_role("dialog"), "Läs in")
    expect(page.get_by_role("heading", name="Filen är inläst")).to_be_visible()

    page.goto("/members")
    page.get_by_role("searchbox").fill("5506079804")
    with page.expect_response(
        lambda response: "personal_number" in (response.request.post_data or "")
    ):
        page.get_by_role("searchbox").press("Enter")
    expect(page.get_by_role("link", name="Dag Betalsson")).to_be_visible()


@pytest.mark.parametrize("export", EXAMPLES, ids=lambda export: export.name)
def test_other_systems_export_gives_its_result(
    page: Page, embedded: System, tmp_path: Path, export: Export
) -> None:
    sign_in(page, embedded, "registrar", export.unit)
    page.goto("/members/import")
    upload(page, export.write(tmp_path))
    click(page, "Granska resultatet")
    for answer in export.answers.values():
        page.get_by_role("combobox").filter(has_text="Välj ett svar").select_option(answer)
    page.get_by_role("button", name="Läs in").click()
    click(page.get_by_role("dialog"), "Läs in")
    expect(page.get_by_role("heading", name="Filen är inläst")).to_be_visible()
    export.check(embedded.running["membership"])


def test_one_choice_changes_the_encoding_and_outlasts_other_corrections(
    page: Page, embedded: System, tmp_path: Path
) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    file = tmp_path / "members.csv"
    file.write_text("Namn;Telefon\nNamn;Medlemsnr\nMärta Sjögård;17", "cp1252")
    page.goto("/members/import")
    upload(page, file)
    windows = page.get_by_role("radio", name="Märta, Sjögård Windows")
    mac = page.get_by_role("radio", name="M‰rta, SjˆgÂrd Äldre Mac")
    expect(windows).to_be_checked()
    check_accessibility(page)

    mac.click()
    expect(page.get_by_text("M‰rta SjˆgÂrd")).to_be_visible()
    page.reload()
    click(page, "Byt rubrikrad")
    page.get_by_role("spinbutton", name="Rubrikrad").fill("2")
    click(page, "Öppna filen igen")
    expect(page.get_by_text("Rubrikerna står på rad 2")).to_be_visible()
    expect(mac).to_be_checked()

    click(page, "Granska resultatet")
    expect(page.get_by_role("button", name="Läs in")).to_be_visible()
    windows.click()
    expect(page.get_by_text("Rubrikerna står på rad 2")).to_be_visible()
    expect(page.get_by_text("Märta Sjögård")).to_be_visible()


def test_rare_encoding_must_be_chosen(page: Page, embedded: System, tmp_path: Path) -> None:
    sign_in(page, embedded, "registrar", BRANCH)
    file = tmp_path / "members.csv"
    file.write_text("Namn;Ort\nMärta Sjögård;Ängelholm", "mac_roman")
    page.goto("/members/import")
    upload(page, file)
    expect(page.get_by_role("radio").first).to_have_accessible_name(re.compile("Windows"))
    expect(page.get_by_role("radio", checked=True)).to_have_count(0)
    expect(page.get_by_role("button", name="Granska resultatet")).to_have_count(0)
    check_accessibility(page)

    page.get_by_role("radio", name="Äldre Mac").click()
    click(page, "Granska resultatet")
    expect(page.get_by_role("button", name="Läs in")).to_be_visible()
