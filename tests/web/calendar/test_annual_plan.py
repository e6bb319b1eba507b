"""A branch plans from the annual plan and ticks off its commitments, and officers read guides."""

from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import today
from tests.conftest import System
from tests.web.conftest import check_accessibility, new_page, sign_in
from tests.web.controls import press_last
from tests.web.menus import choose_list, choose_more

pytestmark = pytest.mark.extended

DISTRICT = "jamtland"
BRANCH = "2380"
TITLE = "Fika för nya medlemmar"


def publish_annual_plan(system: System, district: str = DISTRICT) -> str:
    """Publish an annual plan that has the same activity all this year and all of the next."""

    def post(path: str, body: dict[str, Any]) -> str:
        response = system.call("POST", "campaign", path, body)
        assert response.ok, response.text
        return str(response.json()["id"])

    year = today().year
    named = {"unit": district, "title": TITLE}
    template = post("/templates", {**named, "kind": "social", "material": "Kaffe"})
    term = {"starts_on": f"{year}-01-01", "ends_on": f"{year + 1}-12-31"}
    annual_plan = post("/annual-plans", {**named, **term})
    for plan_year in (year, year + 1):
        days = {"from": f"{plan_year}-01-01", "to": f"{plan_year}-12-31"}
        entry = {"template_id": template, "title": TITLE, "units": [district], **days}
        post(f"/annual-plans/{annual_plan}/entries", entry)
    post(f"/annual-plans/{annual_plan}/publish", {})
    return annual_plan


def test_branch_adapts_and_drops_an_entry(page: Page, embedded: System) -> None:
    publish_annual_plan(embedded, "blekinge")
    sign_in(page, embedded, "programme_officer", "1060")
    page.goto("/plan")
    expect(page.get_by_role("button", name=TITLE, exact=True)).to_be_visible()
    check_accessibility(page)
    expect(page.get_by_role("link", name="årshjul")).to_have_count(0)
    press_last(page, TITLE)
    expect(page.get_by_role("dialog")).to_contain_text("Kaffe")
    check_accessibility(page)
    press_last(page, "Anpassa")
    page.get_by_role("textbox", name="Namn").fill("Söndagsfika")
    press_last(page, "Spara")
    press_last(page, "Söndagsfika")
    press_last(page, "Stryk hos oss")
    expect(page.get_by_text("Strukna hos er (1)")).to_be_visible()
    press_last(page, "Ta tillbaka: Söndagsfika")
    expect(page.get_by_role("button", name="Planera: Söndagsfika")).to_be_visible()

    press_last(page, "Planera: Söndagsfika")
    period = page.get_by_role("dialog").get_by_text("Årshjulets period är")
    expect(period).not_to_contain_text("utanför")
    page.get_by_label("Dag", exact=True).fill(f"{today().year + 1}-03-01")
    expect(period).to_contain_text("Dagen du har valt ligger utanför den.")


def test_district_renames_an_entry_and_undoes_it(page: Page, embedded: System) -> None:
    publish_annual_plan(embedded, "halland")
    sign_in(page, embedded, "programme_officer", "halland")
    page.goto("/plan")
    page.get_by_role("link", name="Vårt eget årshjul").click()
    press_last(page, f"Ändra: {TITLE}")
    page.get_by_role("textbox", name="Namn").fill("Söndagsfika")
    press_last(page, "Spara")
    renamed = page.get_by_role("button", name="Ändra: Söndagsfika")
    expect(renamed).to_be_visible()
    press_last(page, "Ångra")
    expect(page.get_by_text("Ångrat.")).to_be_visible()
    expect(renamed).to_have_count(0)


def test_district_publishes_and_unpublishes_its_own_annual_plan(
    page: Page, browser: Browser, embedded: System
) -> None:
    template = {"unit": "gotland", "title": "Färjemöte", "material": "Kaffe\n\n[en]\nCoffee"}
    assert embedded.call("POST", "campaign", "/templates", template).ok
    sign_in(page, embedded, "programme_officer", "gotland")
    page.goto("/plan")
    page.get_by_role("link", name="Vårt eget årshjul").click()
    press_last(page, "Börja med ett tomt")
    press_last(page, "Skapa utkast")
    press_last(page, "Ny punkt")
    page.get_by_role("combobox", name="Mall").select_option(label="Färjemöte")
    press_last(page, "Spara")
    press_last(page, "Publicera")
    expect(page.get_by_text("Årshjulet är publicerat.")).to_be_visible()
    check_accessibility(page)

    with new_page(browser, embedded) as branch:
        sign_in(branch, embedded, "programme_officer", "0980")
        branch.goto("/plan")
        branch.get_by_role("button", name="Färjemöte", exact=True).click()
        press_last(branch, "Anpassa")
        expect(branch.get_by_label("Material")).to_have_value("Kaffe")

        choose_more(page.locator(".card"), "Ta tillbaka publiceringen")
        expect(page.get_by_text("Utkast", exact=True)).to_be_visible()
        branch.goto("/plan")
        expect(branch.get_by_text("Årshjulet har inget för er")).to_be_visible()


def test_head_office_changes_a_guide_that_a_registrar_reads(
    page: Page, browser: Browser, embedded: System
) -> None:
    sign_in(page, embedded, "programme_officer", "SE")
    page.goto("/guides?guide=registrar")
    press_last(page, "Ändra guiden")
    page.get_by_label("Text (Svenska)").fill("- Rätta adresser varje vecka")
    check_accessibility(page)
    press_last(page, "Spara")
    expect(page.get_by_text("Guiden är sparad.")).to_be_visible()

    with new_page(browser, embedded) as reader:
        sign_in(reader, embedded, "registrar", BRANCH)
        reader.goto("/guides")
        reader.get_by_role("listitem").filter(has_text="Ditt uppdrag").get_by_role("link").click()
        expect(reader.locator(".article li")).to_have_text(["Rätta adresser varje vecka"])
        expect(reader.get_by_role("button", name="Ändra guiden")).to_have_count(0)

    press_last(page, "Ångra")
    expect(page.get_by_text("Ångrat.")).to_be_visible()
    expect(page.locator(".article")).not_to_contain_text("Rätta adresser varje vecka")


def test_branch_plans_from_annual_plan_and_undoes_a_commitment(
    page: Page, embedded: System
) -> None:
    publish_annual_plan(embedded)
    sign_in(page, embedded, unit=BRANCH)
    page.goto("/plan")
    entry = page.get_by_role("listitem").filter(has_text=TITLE)
    expect(entry).to_have_count(1)
    entry.get_by_role("button", name="Planera").click()
    page.get_by_role("textbox", name="Plats").fill("Folkets hus")
    page.get_by_role("dialog").get_by_role("button", name="Spara").click()
    expect(entry).to_contain_text("1 planerat")

    page.get_by_role("link", name=str(today().year + 1)).click()
    expect(entry).not_to_contain_text("planerat")
    page.go_back()

    page.get_by_role("link", name="Se åtagandena").click()
    commitment = page.get_by_role("listitem").filter(has_text="Sätta lokala mål")
    commitment.get_by_role("button", name="Gjort").click()
    expect(page.get_by_text("1 av era egna 10 är gjorda")).to_be_visible()
    page.get_by_role("button", name="Ångra").click()
    expect(page.get_by_text("0 av era egna 10 är gjorda")).to_be_visible()
    commitment.get_by_role("button", name="Gjort").click()
    expect(page.get_by_text("1 av era egna 10 är gjorda")).to_be_visible()

    choose_list(page, str(today().year + 1))
    expect(page.get_by_text("0 av era egna 10 är gjorda")).to_be_visible()
    page.go_back()
    commitment.get_by_role("button", name="Inte gjort").click()
    expect(page.get_by_text("0 av era egna 10 är gjorda")).to_be_visible()


def test_plan_suggests_a_day_of_an_entry_that_ends_soon(page: Page, embedded: System) -> None:
    plan_id = publish_annual_plan(embedded, "dalarna")
    entries = embedded.call("GET", "campaign", f"/annual-plans/{plan_id}").json()["entries"]
    entry = min(entries, key=lambda candidate: candidate["from"])
    days = {"from": str(today()), "to": str(today())}
    assert embedded.call(
        "PATCH", "campaign", f"/annual-plans/{plan_id}/entries/{entry['id']}", days
    ).ok
    sign_in(page, embedded, unit="2080")
    page.goto("/plan")
    page.get_by_role("listitem").filter(has_text=TITLE).get_by_role(
        "button", name="Planera"
    ).click()
    expect(page.get_by_role("dialog").locator("[name=day]")).to_have_value(str(today()))
