"""A meeting in the browser, from planning to the report, and every way back."""

from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Locator, Page, expect

from infra.clock import today
from tests.conftest import System
from tests.web.conftest import check, just_ended, sign_in, site_of

pytestmark = pytest.mark.long


def call(system: System, path: str, body: object = None, method: str = "POST") -> Any:
    response = system.call("GET" if body is None else method, "campaign", path, body)
    assert response.ok, response.text
    return response.json()


def create_meeting(system: System, unit: str, title: str, day: str) -> str:
    """Plan a meeting, and return its path in the API."""
    times = {"starts_at": f"{day}T17:00:00Z", "ends_at": f"{day}T19:00:00Z"}
    meeting = {"unit": unit, "kind": "social", "title": title, "mode": "physical", **times}
    return f"/activities/{call(system, '/activities', meeting)['id']}"


def click(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def field(page: Page, label: str) -> Locator:
    return page.get_by_role("dialog").get_by_label(label, exact=True)


def save(page: Page, notice: str, button: str = "Spara") -> None:
    page.get_by_role("dialog").get_by_role("button", name=button).click()
    expect(page.locator(".notice")).to_contain_text(notice)


def undo(page: Page) -> None:
    click(page, "Ångra")
    expect(page.locator(".notice")).to_contain_text("Ångrat")


def test_meeting_is_planned_moved_and_cancelled_in_stockholm_time(
    page: Page, embedded: System
) -> None:
    unit, title = "2101", "<b>Torgmöte</b>"
    sign_in(page, embedded, unit=unit)
    page.goto("/meetings")
    click(page, "Planera ett möte")
    field(page, "Vad händer?").fill(title)
    field(page, "Plats").fill("Torget")
    field(page, "Dag").fill("2040-03-25")  # Summer time begins at 02:00.
    field(page, "Från").fill("01:30")
    field(page, "Till").fill("01:00")
    click(page, "Spara")
    expect(field(page, "Till")).to_have_accessible_description(
        "Mötet måste sluta efter att det börjar."
    )
    check(page)
    field(page, "Till").fill("03:30")
    save(page, "25 mars 2040")
    [meeting] = call(embedded, f"/activities?unit={unit}")["items"]
    path = f"/activities/{meeting['id']}"
    spring = ("2040-03-25T00:30:00Z", "2040-03-25T01:30:00Z")
    assert (meeting["starts_at"], meeting["ends_at"]) == spring
    undo(page)
    expect(page.get_by_text("Inget är planerat")).to_be_visible()

    page.goto(f"/meetings/{meeting['id']}")
    click(page, "Återställ mötet")
    expect(page.locator("h1")).to_have_text(title)
    link = page.get_by_role("textbox", name="Länk")
    expect(link).to_have_value(f"{site_of(embedded)}/mot-oss/{unit}#a={meeting['id']}")
    check(page)
    click(page, "Ändra")
    field(page, "Dag").fill("2040-10-28")  # Summer time ends at 03:00.
    field(page, "Hur ses ni?").select_option("remote")
    field(page, "Länk till mötet").fill("https://example.org/torg")
    field(page, "Öppet för alla").uncheck()
    field(page, "Varför är mötet stängt?").fill("Styrelsen")
    call(embedded, path, {"description": "From another officer"}, "PATCH")
    save(page, "ändrat")
    expect(page.get_by_text("01:30–03:30")).to_be_visible()
    expect(link).to_have_count(0)
    names = ("starts_at", "ends_at", "place", "closed_reason")
    autumn = ("2040-10-27T23:30:00Z", "2040-10-28T02:30:00Z")
    assert [call(embedded, path)[name] for name in names] == [*autumn, None, "Styrelsen"]
    undo(page)
    assert [call(embedded, path)[name] for name in names] == [*spring, "Torget", None]
    assert call(embedded, path)["description"] == "From another officer"

    click(page, "Ställ in")
    field(page, "Vädret").check()
    save(page, "inställt", "Ställ in mötet")
    assert call(embedded, path)["cancel_reason"] == "weather"
    undo(page)
    assert call(embedded, path)["status"] == "planned"


def test_report_is_undone_corrected_evaluated_and_removed(page: Page, embedded: System) -> None:
    unit = "2104"
    path = create_meeting(embedded, unit, "Kaffe i hamnen", "2040-01-10")
    member = {"unit": unit, "joined_on": str(today()), "source": "digital", "name": "Li Sund"}
    member_id = embedded.call("POST", "membership", "/members", member).json()["id"]
    embedded.settle()
    for person in (*({"prospect_id": str(uuid4())} for _ in range(2)), {"member_id": member_id}):
        call(embedded, f"{path}/signups", person)
    call(embedded, path, just_ended(), "PATCH")

    def stored() -> list[Any]:
        return [call(embedded, path)[name] for name in ("status", "members", "guests", "grade")]

    # With two sign-ups a page, the member is on the second.
    page.route(
        "**/signups?*",
        lambda route: route.continue_(url=route.request.url.replace("limit=500", "limit=2")),
    )
    sign_in(page, embedded, unit=unit)
    page.goto("/meetings?list=unreported")
    click(page, "Vilka kom?: Kaffe i hamnen")
    field(page, "De anmälda intresserade kom (2)").check()
    field(page, "Antal som kom").fill("2")
    click(page, "Spara")
    expect(page.get_by_role("alert")).to_contain_text("Fler var anmälda än som kom")
    field(page, "Antal som kom").fill("5")
    page.get_by_label("Hur gick det?").select_option("4")
    save(page, "5 kom")
    assert stored() == ["held", 1, 4, 4]
    assert [each["attended"] for each in call(embedded, f"{path}/signups")["items"]] == [True] * 3
    undo(page)
    assert stored() == ["planned", 0, 0, None]

    page.get_by_role("link", name="Kaffe i hamnen").click()
    click(page, "Vilka kom?")
    field(page, "Antal som kom").fill("120")
    save(page, "120 kom")
    click(page, "Rätta antalet")
    field(page, "Antal som kom").fill("12")
    save(page, "12 kom")
    click(page, "Utvärdera")
    field(page, "5 – Mycket bra").check()
    page.get_by_label("Det fungerade").fill("Fikat.")
    save(page, "Utvärderingen är sparad")
    expect(page.get_by_text("Fikat.")).to_be_visible()
    check(page)
    assert stored() == ["held", 1, 11, 5]
    click(page, "Ta bort rapporten")
    save(page, "borttagen", "Ta bort rapporten")
    assert stored() == ["planned", 0, 0, None]


def test_past_meetings_are_found_by_year_and_organiser(page: Page, embedded: System) -> None:
    meetings = (
        ("gavleborg", "Vårfest", 2024),
        ("gavleborg", "Höstfest", 2025),
        ("2132", "Fika", 2024),
    )
    for unit, title, year in meetings:
        call(embedded, f"{create_meeting(embedded, unit, title, f'{year}-05-05')}/attendance", {})
    sign_in(page, embedded, unit="gavleborg")
    page.goto("/meetings")
    titles = page.get_by_role("rowheader")

    page.get_by_role("link", name="Genomförda 2").click()
    expect(titles).to_have_text(["Höstfest", "Vårfest"])
    page.get_by_role("link", name="2024").click()
    expect(titles).to_have_text(["Vårfest"])
    page.get_by_role("link", name="underliggande enheter").click()
    expect(page.get_by_text("2 i listan")).to_be_visible()
    expect(titles.filter(has_text="Fika")).to_be_visible()


def test_calendar_address_works_until_it_is_turned_off(page: Page, embedded: System) -> None:
    create_meeting(embedded, "2121", "Höstfest", f"{today().year + 1}-01-10")
    sign_in(page, embedded, unit="2121")
    page.goto("/meetings")

    click(page, "Skapa en adress")
    address = page.get_by_role("textbox", name="Länk").input_value()
    assert "SUMMARY:Höstfest" in page.request.get(address).text()
    page.get_by_role("button", name="Stäng av adressen").click()
    save(page, "avstängd", "Stäng av adressen")
    assert page.request.get(address).status == 401
