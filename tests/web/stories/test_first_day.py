"""The first day of an empty installation: from `samtal setup` to a branch's officers."""

from collections.abc import Iterator
from datetime import date
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect
from xlsxwriter import Workbook

from infra.localisation.clock import today
from tests.conftest import System
from tests.membership.factories.uploads import REGISTER
from tests.support import fork_server
from tests.support.secret_mail import invitation_sent_to
from tests.web.conftest import check_accessibility
from tests.web.controls import click, follow, row_of
from tests.web.menus import choose_more, open_place, open_tab
from tests.web.steps.first_day import CHECKLIST, expect_steps_done, set_contact_address
from tests.web.steps.roles import BELOW, OWN, choose_member
from tests.web.steps.sign_in import create_passkey, new_device

HEADER = ["Medlemsnr", "Namn", "Kontakt", "Kommun", "Medlem sedan", "Betald till"]
PEOPLE = [
    (7001, "Petra Partsson", "petra@example.org", "Stockholm", date(2010, 3, 1)),
    (7002, "Dan Distriktsson", "dan@example.org", "Lund", date(2012, 3, 1)),
    (7003, "Karin Kommunsson", "karin@example.org", "Malmö", date(2014, 3, 1)),
    (7004, "Maja Medlemsson", "maja@example.org", "Malmö", date(2016, 3, 1)),
    (7005, "Viktor Verksson", "viktor@example.org", "Malmö", date(2018, 3, 1)),
    (7006, "Stina Stavfel", "stina@example.org", "Atlantis", date(2020, 3, 1)),
]


@pytest.fixture
def party(browser: Browser, empty_installation: System) -> Iterator[Page]:
    with new_device(browser, empty_installation) as page:
        yield page


def accept_invitation(page: Page, system: System, address: str, role: str) -> None:
    create_passkey(page, f"/start#i={invitation_sent_to(system, address)}", role)


def fill_vacancy(page: Page, vacancy: str, name: str, rights: str) -> None:
    click(page, f"Utse: {vacancy}")
    dialog = choose_member(page, name)
    expect(dialog).to_contain_text(f"{name} får {rights}")
    expect(dialog).to_contain_text(f"Inbjudan går till {name.split(maxsplit=1)[0].lower()}@")
    click(dialog, "Utse")
    expect(page.locator(".toast")).to_contain_text(f"{name} är nu")


def set_up_party(page: Page, system: System, home: Path) -> None:
    page.goto("/")
    expect(page.get_by_text("samtal setup")).to_be_visible()
    options = ["--name", "Petra Partsson", "--email", "petra@example.org", "--branch", "Stockholm"]
    link = fork_server.samtal(["setup", *options], home, system.running["access"].env).stdout
    create_passkey(page, link.strip(), "Ordförande i hela partiet")
    expect(page.locator(".all-steps li")).to_have_count(7)
    expect(page.locator("[data-goal], .others-behind")).to_have_count(0)
    check_accessibility(page)
    follow(page, "Ange namn")
    page.get_by_label("Partiets namn").fill("Exempelpartiet")
    click(page, "Spara")
    expect(page.locator(".toast")).to_contain_text("Inställningarna är sparade.")
    expect_steps_done(page, system, 1)


def write_register(path: Path) -> Path:
    with Workbook(path, {"default_date_format": "yyyy-mm-dd"}) as book:
        sheet = book.add_worksheet("Medlemmar")
        sheet.write_row(0, 0, HEADER)
        for number, person in enumerate(PEOPLE, 1):
            sheet.write_row(number, 0, [*person, date(today().year, 12, 31)])
    return path


def import_register(page: Page, home: Path) -> None:
    """Leave the page while the preview is made, and find the import again."""
    follow(page, "Läs in en fil")
    page.get_by_label("Fil med medlemmar").set_input_files(write_register(home / "register.xlsx"))
    click(page, "Ladda upp")
    expect(page.get_by_label("Medlem sedan")).to_have_value("joined_on")
    page.get_by_label("Kontakt", exact=True).select_option(label="E-post")
    with page.expect_response("**/preview"):
        click(page, "Granska resultatet")
    page.goto("about:blank")

    page.goto("/members/import")
    follow(page, "register.xlsx")
    expect(page.get_by_role("main")).to_contain_text("Nya: 4. Ändrade: 1. Avslutade: 0.")
    fault = "Kommun eller enhet: AtlantisSkriv vilken enhet personen hör till."
    expect(row_of(page, "Avvisade", "Stina Stavfel")).to_contain_text(fault)
    click(page, "Läs in 5 rader")
    click(page.get_by_role("dialog"), "Läs in")
    expect(page.get_by_role("heading", name="Filen är inläst")).to_be_visible()
    with page.expect_download() as download:
        click(page, "Hämta avvisade rader")
    _, rejected = download.value.path().read_text("utf-8-sig").splitlines()
    assert "Stina Stavfel" in rejected


def state_fee(page: Page) -> None:
    follow(page, "Ange avgift")
    page.locator("[name=fee_text]").fill("300 kronor om året")
    click(page, "Spara")
    expect(page.locator(".toast")).to_contain_text("Inställningarna är sparade.")


def review_privacy_notice(page: Page) -> None:
    follow(page, "Granska texten")
    page.locator("[name='texts.sv']").fill("# Om oss\nVi sparar allt.")
    click(page, "Publicera")
    click(page, "Publicera versionen")
    expect(page.get_by_role("alert")).to_contain_text("Behåll {retention_periods} i texten")
    page.locator("[name='texts.sv']").fill("# Om oss\n{retention_periods}")
    click(page, "Publicera")
    click(page, "Publicera versionen")
    expect(page.locator(".toast")).to_contain_text("Version 2 är publicerad.")

    page.goto("/integritet")
    expect(page.get_by_role("heading", name="Om oss")).to_be_visible()
    expect(page.get_by_role("link", name="hej@example.org")).to_be_visible()
    follow(page, "Läs den föregående versionen")
    expect(page.get_by_role("main")).to_contain_text("Det här är en tidigare version.")
    page.goto("/")


def appoint_last_chair(page: Page, system: System) -> None:
    """The other district with members has only Petra, who may not appoint herself."""
    expect_steps_done(page, system, 5)
    expect(page.locator(".all-steps")).to_contain_text("Återstår: Stockholms arbetarekommun")
    unit = "stockholms-arbetarekommun"
    [petra] = system.call("GET", "membership", f"/members?unit={unit}").json()["items"]
    role = {"member_id": petra["id"], "unit": unit, "role": "chair", "started_on": str(today())}
    assert system.call("POST", "membership", "/roles", role).ok


def expect_new_party(page: Page) -> None:
    """No district is silent, and there are no earlier years to choose."""
    open_place(page, "Mål")
    page.wait_for_load_state("networkidle")
    expect(page.get_by_label("År", exact=True).locator("option")).to_have_text([str(today().year)])
    open_place(page, "Styrelse")
    open_tab(page, "Enheter")
    expect(row_of(page, "Enheter", "Gotland")).to_contain_text("Inte igång")
    expect(page.get_by_text("Inaktiv i över 90 dagar")).to_have_count(0)


def set_targets(page: Page) -> None:
    follow(page, "Sätt mål")
    for goal, target in {"members_recruited": "120", "members_total": "900"}.items():
        page.locator(f"[name={goal}]").fill(target)
    click(page, "Spara")
    expect(page.locator(".toast")).to_contain_text("Målen är sparade.")
    follow(page, "Fördela: Värvade medlemmar")
    expect(page.get_by_text("saknar medlemmar i 287 av 290 arbetarekommuner")).to_be_visible()
    follow(page, "Översikt")
    expect(page.locator(".main-goals")).to_be_visible()
    expect(page.locator(CHECKLIST)).to_have_count(0)


def appoint_officers(chair: Page) -> None:
    expect(chair.locator(".all-steps")).to_contain_text("1 av 7 steg klara")
    follow(chair, "Utse funktionärer")
    fill_vacancy(chair, "Medlemsansvarig", "Maja Medlemsson", "se namn, telefon och e-post")
    fill_vacancy(chair, "Verksamhetsansvarig", "Viktor Verksson", "planera möten")
    expect(row_of(chair, OWN, "Viktor Verksson")).to_contain_text("Inbjuden")


def sign_in_and_lose_role(officer: Page, chair: Page, system: System) -> None:
    click(officer, "Logga ut")
    click(officer, "Logga in med nyckel")
    menu = officer.get_by_role("navigation", name="Meny").get_by_role("link")
    entries = ["Översikt", "Mål", "Medlemmar", "Utskick", "Rådslag", "Kalender", "Kampanj"]
    expect(menu).to_have_text(entries)
    officers_calendar = menu.filter(has_text="Kalender").evaluate("link => link.href")

    chair.reload()
    chair.wait_for_load_state("networkidle")
    expect(row_of(chair, OWN, "Viktor Verksson")).to_be_visible()
    expect(row_of(chair, OWN, "Viktor Verksson").locator(".ds-tag")).to_have_count(0)
    choose_more(row_of(chair, OWN, "Viktor Verksson"), "Avsluta")
    click(chair.get_by_role("dialog"), "Avsluta uppdraget")
    expect(row_of(chair, OWN, "Verksamhetsansvarig")).to_contain_text("Vakant")
    system.settle()
    # The open overview notices the lost role by itself, and becomes the member's home.
    expect(menu).to_have_text(["Hem", "Kalender", "Påverka", "Hjälp till", "Mina uppgifter"])
    officer.goto(officers_calendar)
    expect(officer.locator("h1")).to_have_text("Du har inte behörighet till den här sidan")


def read_log(page: Page) -> None:
    choose_more(page, "Logg")
    for sentence, actor in {
        "Petra Partsson utsågs till ordförande i hela partiet.": "Driften",
        "Petra Partsson skapade en nyckel för hela partiet.": "Petra Partsson",
        "Dan Distriktsson utsågs till ordförande i Skåne.": "Petra Partsson",
        "Dan Distriktsson fick en inbjudan till Skåne.": "Samtal",
        "Karin Kommunsson utsågs till ordförande i Malmö.": "Dan Distriktsson",
        "Maja Medlemsson utsågs till medlemsansvarig i Malmö.": "Karin Kommunsson",
        "Viktor Verksson skapade en nyckel för Malmö.": "Viktor Verksson",
        "Viktor Verksson slutade som verksamhetsansvarig i Malmö.": "Karin Kommunsson",
    }.items():
        expect(row_of(page, "Logg", sentence).get_by_role("cell").first).to_contain_text(actor)


@pytest.mark.story(1)
def test_checklist_leads_from_setup_to_branch_officers(
    browser: Browser, empty_installation: System, party: Page, tmp_path: Path
) -> None:
    set_up_party(party, empty_installation, tmp_path)
    import_register(party, tmp_path)
    expect_steps_done(party, empty_installation, 2)
    state_fee(party)
    expect_steps_done(party, empty_installation, 3)
    set_contact_address(party)
    expect_steps_done(party, empty_installation, 4)
    review_privacy_notice(party)
    expect_steps_done(party, empty_installation, 5)
    follow(party, "Utse ordförande")
    expect(party.get_by_text("samtal mailbox")).to_be_visible()
    choose_more(row_of(party, OWN, "Petra Partsson"), "Avsluta")
    click(party.get_by_role("dialog"), "Avsluta uppdraget")
    expect(party.get_by_role("alert")).to_contain_text("Partiet måste ha en ordförande")
    click(party, "Avbryt")
    fill_vacancy(party, "Ordförande, Skåne", "Dan Distriktsson", "göra allt i Skåne")
    expect(row_of(party, BELOW, "Dan Distriktsson")).to_contain_text("Inbjuden")
    appoint_last_chair(party, empty_installation)
    expect_steps_done(party, empty_installation, 6)
    set_targets(party)
    expect_new_party(party)

    with new_device(browser, empty_installation) as district:
        accept_invitation(district, empty_installation, "dan@example.org", "Ordförande i Skåne")
        follow(district, "Utse ordförande")
        fill_vacancy(district, "Ordförande, Malmö", "Karin Kommunsson", "göra allt i Malmö")
    with (
        new_device(browser, empty_installation) as branch,
        new_device(browser, empty_installation) as officer,
    ):
        accept_invitation(branch, empty_installation, "karin@example.org", "Ordförande i Malmö")
        appoint_officers(branch)
        accept_invitation(officer, empty_installation, "viktor@example.org", "Verksamhetsansvarig")
        sign_in_and_lose_role(officer, branch, empty_installation)

    open_place(party, "Styrelse")
    read_log(party)
    follow(party, "Mål")
    for goal, value in {"members_total": 5, "welcome_officers": 1, "programme_officers": 0}.items():
        expect(party.locator(f"[data-goal={goal}] .figure b")).to_have_text(str(value))
    for goal, target in {"members_recruited": "av 120", "members_total": "av 900"}.items():
        expect(party.locator(f"[data-goal={goal}] .figure")).to_contain_text(target)


@pytest.mark.extended
def test_untidy_register_gets_in_at_first_try(
    party: Page, empty_installation: System, tmp_path: Path
) -> None:
    set_up_party(party, empty_installation, tmp_path)
    party.goto("/members/import")
    party.get_by_label("Fil med medlemmar").set_input_files(REGISTER)
    click(party, "Ladda upp")
    click(party, "Granska resultatet")
    main = party.get_by_role("main")
    expect(main).to_contain_text("Alla 300 kan läsas in")
    expect(main).to_contain_text("Ordförande, Lund: Maja Påhittsdal")
    check_accessibility(party)
    click(party, "Visa raderna: 13 personer har uppdrag")
    expect(party.get_by_role("dialog")).to_contain_text("Ordförande, Dalby S-förening")
    party.keyboard.press("Escape")
    associations = party.get_by_role("combobox", name="6 föreningar finns inte än")
    associations.select_option("skip")
    expect(main).to_contain_text("2 personers uppdrag saknar enhet")
    associations.select_option("create")
    expect(main).to_contain_text("13 personer har uppdrag")

    click(party, "Läs in 300 medlemmar")
    click(party.get_by_role("dialog"), "Läs in")

    expect(main).to_contain_text("Filen är inläst")
    expect(main).to_contain_text("Nya: 300.")
    units = empty_installation.call("GET", "membership", "/units?kind=association").json()["items"]
    assert len(units) == 6
