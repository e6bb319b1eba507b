"""Setting targets and breaking them down."""

import re
from collections.abc import Iterator

import pytest
from playwright.sync_api import Locator, Page, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import click, expect_toast, row_of, row_with

YEAR = today().year
DISTRICT = "blekinge"


@pytest.fixture
def district_target(embedded: System) -> Iterator[None]:
    """The district has 100 members to recruit. Afterwards, no unit in it has a target."""
    path = f"/targets/members_recruited/{YEAR}/{DISTRICT}"
    ok(embedded.call("PUT", "metrics", path, {"target": 100, "force": True}))
    yield
    children = ok(embedded.call("GET", "metrics", f"{path}/break-down"))["children"]
    parts = [{"unit": child["unit"], "target": None} for child in children]
    ok(embedded.call("PATCH", "metrics", f"{path}/break-down", {"parts": parts}))
    ok(embedded.call("DELETE", "metrics", path))


def follow(page: Page, name: str) -> None:
    page.get_by_role("main").get_by_role("link", name=name, exact=True).first.click()


def part_of(page: Page, unit: str) -> Locator:
    return page.get_by_role("textbox", name=f"Mål: {unit}")


def support_branch(page: Page) -> None:
    page.goto("/units?list=support")
    expect(page.get_by_role("row", name="Ronneby")).to_contain_text("vakanta uppdrag")
    follow(page, "Ronneby")
    chair = page.get_by_role("listitem").filter(has_text="Rut Ronnebysson")
    expect(chair).to_contain_text("Ordförande")
    expect(chair.get_by_role("link").last).to_have_attribute("href", "tel:+46701740671")
    click(page, "Ny överenskommelse")
    page.get_by_role("textbox", name="Vad kom ni överens om?").fill("Värva fyrtio i år")
    click(page, "Spara")
    expect(page.get_by_role("row", name="Värva fyrtio i år")).to_contain_text("Följ upp")


@pytest.mark.story(10)
@pytest.mark.usefixtures("district_target")
def test_district_chair_supports_branch_and_breaks_target_down(
    page: Page, embedded: System
) -> None:
    person = {"name": "Rut Ronnebysson", "phone": "+46701740671", "source": "digital"}
    person |= {"unit": "1081", "joined_on": str(today())}
    member = ok(embedded.call("POST", "membership", "/members", person))
    role = {"unit": "1081", "role": "chair", "started_on": str(today()), "member_id": member["id"]}
    ok(embedded.call("POST", "membership", "/roles", role))
    sign_in(page, embedded, unit=DISTRICT)
    support_branch(page)

    follow(page, "Enheter")
    follow(page, "Fördela målen")
    follow(page, "Fördela: Värvade medlemmar")
    click(page, "Fördela lika")
    expect(part_of(page, "Ronneby")).to_have_value("20")
    part_of(page, "Ronneby").fill("40")
    expect(page.get_by_text("20 för mycket")).to_be_visible()
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Delarna är större än målet")
    check_accessibility(page)
    click(page, "Justera övriga")
    expect(part_of(page, "Karlskrona")).to_have_value("15")
    click(page, "Spara")
    expect(row_of(page, "Ändringar", "Ronneby").first).to_contain_text("Ordförande i Blekinge")

    click(page, "Fördela efter invånare")
    expect(part_of(page, "Ronneby")).not_to_have_value("40")
    expect(page.get_by_text("behöver sedan fördela det igen")).to_be_visible()
    click(page, "Spara")
    expect(row_of(page, "Ändringar", "Ronneby").first).to_contain_text("från 40 till")
    click(page, "Ångra")
    expect(part_of(page, "Ronneby")).to_have_value("40")

    for unit, target in {"1081": 40, "1080": 15}.items():
        page.goto(f"/goals?unit={unit}")
        expect(page.locator("[data-goal=members_recruited]")).to_contain_text(f"av {target}")


@pytest.mark.extended
def test_targets_and_baseline_are_set_from_above_and_undone(page: Page, embedded: System) -> None:
    association = {"code": "2583-norr", "name": "Norr", "kind": "association", "parent": "2583"}
    ok(embedded.call("POST", "membership", "/units", association))
    sign_in(page, embedded, unit="SE")
    embedded.settle()
    page.goto(f"/goals/targets?unit=2583&year={YEAR + 1}")
    follow(page, "Utgångslägen och tidigare ändringar")
    click(page, "Ändra: Utträden")
    page.get_by_role("spinbutton", name="Utgångsläge").fill("50")
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Skriv var siffran kommer från")
    page.get_by_role("textbox", name="Utgångslägets källa").fill("Årsmötet")
    click(page, "Spara")
    departures = row_of(page, "Utgångslägen", "Utträden")
    expect(departures).to_contain_text(re.compile(r"50\s*Årsmötet"))
    check_accessibility(page)

    other = page.context.new_page()
    other.goto(f"/goals/targets?unit=2583&year={YEAR + 1}")
    expect(row_with(other, "Utträden")).to_contain_text("Från utgångsläget")
    expect(other.get_by_label("Tilldelat mål: Utträden")).to_have_attribute("placeholder", "40")
    other.get_by_text("Programmets övriga mål").click()
    check_accessibility(other)
    follow(other, "Fördela: Utträden")
    click(other, "Fördela efter medlemmar")
    expect(other.get_by_role("alert")).to_contain_text("Läs in medlemmarna först")
    expect(part_of(other, "Norr")).to_have_value("")
    other.close()
    click(page, "Ångra")
    expect(departures).not_to_contain_text("Årsmötet")


@pytest.mark.extended
@pytest.mark.usefixtures("district_target")
def test_oversized_part_and_direct_members_are_explained(page: Page, embedded: System) -> None:
    association = {"code": "1083-hamn", "name": "Hamnen", "kind": "association", "parent": "1083"}
    ok(embedded.call("POST", "membership", "/units", association))
    person = {"name": "Siv Sölve", "source": "digital", "unit": "1083", "joined_on": str(today())}
    ok(embedded.call("POST", "membership", "/members", person))
    oversized = {"target": 101, "force": True}
    ok(embedded.call("PUT", "metrics", f"/targets/members_recruited/{YEAR}/1083", oversized))
    sign_in(page, embedded, unit=DISTRICT)
    embedded.settle()

    page.goto("/annual-report")
    expect(page.get_by_text("Värvade medlemmar: målen för enheterna under")).to_be_visible()
    page.goto("/goals/targets?unit=1083&goal=members_recruited")
    expect(page.get_by_text(re.compile(r"utanför enheterna nedan: (\d+) av \1\."))).to_be_visible()


@pytest.mark.extended
def test_plan_leads_branch_chair_to_local_targets(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="2583")
    page.goto("/roles/commitments")
    page.get_by_role("link", name="Sätta lokala mål").click()
    own = page.get_by_role("spinbutton", name="Väljarsamtal")
    own.fill("700")
    click(page, "Spara")
    click(page, "Ångra")
    expect(own).to_have_value("")
    own.fill("750")
    click(page, "Spara")
    expect_toast(page, "Målen är sparade.")
    follow(page, "Utgångslägen och tidigare ändringar")
    expect(row_of(page, "Ändringar", "Väljarsamtal").first).to_contain_text("Eget mål: 750")
    follow(page, "Satta mål")
    follow(page, "Alla mål")
    conversations = page.locator("[data-goal=conversations]")
    expect(conversations.locator(".figure")).to_contain_text("0 av 750")
    expect(conversations).to_contain_text("Eget mål")


@pytest.mark.extended
def test_last_years_target_is_marked_until_it_is_confirmed(page: Page, embedded: System) -> None:
    ok(embedded.call("PUT", "metrics", f"/targets/members_total/{YEAR - 1}/2584", {"target": 23}))
    mark = f"Gäller vidare från {YEAR - 1}"
    sign_in(page, embedded, unit="SE")
    page.goto("/goals?unit=2584&goal=members_total")
    expect(page.locator("[data-goal=members_total]")).to_contain_text(mark)
    page.goto("/goals/targets?unit=2584")
    expect(row_with(page, mark).get_by_label("Tilldelat mål")).to_have_value("23")
    click(page, "Spara")
    expect_toast(page, "Målen är sparade.")
    expect(row_with(page, mark)).to_have_count(0)
    follow(page, "Utgångslägen och tidigare ändringar")
    expect(page.get_by_text("Mål: 23")).to_be_visible()


@pytest.mark.extended
@pytest.mark.usefixtures("district_target")
def test_old_breakdown_keeps_the_parts_that_were_saved_since(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit=DISTRICT)
    page.goto("/goals/targets?goal=members_recruited")
    path = f"/targets/members_recruited/{YEAR}/{DISTRICT}/break-down"

    def save_elsewhere(unit: str, target: int) -> None:
        ok(embedded.call("PATCH", "metrics", path, {"parts": [{"unit": unit, "target": target}]}))

    part_of(page, "Ronneby").fill("30")
    save_elsewhere("1080", 20)
    click(page, "Spara")
    expect(part_of(page, "Karlskrona")).to_have_value("20")

    part_of(page, "Karlskrona").fill("25")
    save_elsewhere("1080", 17)
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Någon annan har just ändrat")
    expect(row_with(page, "Karlskrona").first).to_contain_text("17")
    expect(part_of(page, "Karlskrona")).to_have_value("25")
    click(page, "Spara")
    expect(row_of(page, "Ändringar", "Karlskrona").first).to_contain_text("från 17 till 25")

    def lose_response(route):
        route.fetch()
        route.abort()

    page.route("**/break-down", lose_response, times=1)
    part_of(page, "Ronneby").fill("31")
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_be_visible()
    save_elsewhere("1080", 18)
    part_of(page, "Karlskrona").fill("26")
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Någon annan har just ändrat")
