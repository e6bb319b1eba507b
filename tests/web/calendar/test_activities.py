"""An activity in the browser, from planning to the report, and every way back."""

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import (
    check_accessibility,
    expect_on_board,
    new_page,
    sign_in,
    site_of,
    wait_until_loaded,
)
from tests.web.controls import field, press, save
from tests.web.menus import choose_list, choose_more
from tests.web.steps.activities import call, create_activity, just_ended

WEEK = timedelta(weeks=1)


def undo(page: Page) -> None:
    press(page, "Ångra")
    expect(page.locator(".toast")).to_contain_text("Ångrat")


@pytest.mark.extended
def test_activity_is_planned_moved_and_cancelled_in_stockholm_time(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    title = "<b>Torgmöte</b>"
    sign_in(page, embedded, unit=unit)
    page.goto("/activities")
    press(page, "Planera ett möte")
    field(page, "Vad händer?").fill(title)
    field(page, "Plats").fill("Torget")
    field(page, "Dag").fill("2040-03-25")  # Summer time begins at 02:00.
    field(page, "Från").fill("01:30")
    field(page, "Till").fill("01:00")
    expect(page.get_by_text("Mötet slutar dagen efter.")).to_be_visible()
    check_accessibility(page)
    field(page, "Till").fill("03:30")
    save(page, "25 mars 2040")
    [activity] = call(embedded, f"/activities?unit={unit}")["items"]
    path = f"/activities/{activity['id']}"
    assert activity["starts_at"] == "2040-03-25T00:30:00Z"
    assert activity["ends_at"] == "2040-03-25T01:30:00Z"
    undo(page)
    expect(page.get_by_text("Inget är planerat")).to_be_visible()

    page.goto(f"/activities/{activity['id']}")
    press(page, "Återställ mötet")
    expect(page.locator("h1")).to_have_text(title)
    link = page.get_by_role("textbox", name="Länk")
    expect(link).to_have_value(f"{site_of(embedded)}/mot-oss/{unit}/{activity['id']}")
    press(page, "Ändra")
    field(page, "Dag").fill("2040-10-28")  # Summer time ends at 03:00.
    field(page, "Hur ses ni?").select_option("remote")
    field(page, "Länk till mötet").fill("https://example.org/torg")
    field(page, "Öppet för alla").uncheck()
    field(page, "Varför är mötet stängt?").fill("Styrelsen")
    call(embedded, path, {"description": "From another officer"}, "PATCH")
    save(page, "ändrat")
    expect(page.get_by_text("01:30–03:30")).to_be_visible()
    expect(link).to_have_count(0)
    moved = call(embedded, path)
    assert moved["starts_at"] == "2040-10-27T23:30:00Z"
    assert moved["ends_at"] == "2040-10-28T02:30:00Z"
    assert moved["place"] is None
    assert moved["closed_reason"] == "Styrelsen"
    undo(page)
    restored = call(embedded, path)
    assert restored["starts_at"] == "2040-03-25T00:30:00Z"
    assert restored["ends_at"] == "2040-03-25T01:30:00Z"
    assert restored["place"] == "Torget"
    assert restored["closed_reason"] is None
    assert restored["description"] == "From another officer"

    choose_more(page, "Ställ in")
    field(page, "Vädret").check()
    save(page, "inställt", "Ställ in mötet")
    assert call(embedded, path)["cancel_reason"] == "weather"
    undo(page)
    assert call(embedded, path)["status"] == "planned"


@pytest.mark.extended
def test_remote_activity_needs_a_place_to_become_physical(page: Page, embedded: System) -> None:
    unit = unused_branch()
    path = create_activity(embedded, unit, "Träff", "2040-05-03")
    call(embedded, path, {"mode": "remote", "link": "https://example.org/traff"}, "PATCH")
    sign_in(page, embedded, unit=unit)
    page.goto(path)
    press(page, "Ändra")
    field(page, "Hur ses ni?").select_option("physical")
    expect(page.get_by_role("dialog").locator("[name=place]")).to_have_attribute("required", "")


def add_member(system: System, unit: str, name: str, **details: Any) -> str:
    member = {"unit": unit, "joined_on": "2020-01-01", "source": "digital", "name": name}
    return str(ok(system.call("POST", "membership", "/members", member | details))["id"])


def tick(page: Page, name: str) -> Locator:
    return page.get_by_role("dialog").get_by_role("checkbox", name=name)


def plan_ten_tuesdays(page: Page, first: date) -> None:
    page.goto("/activities/templates")
    press(page, "Ny mall")
    field(page, "Namn").fill("Skolkväll")
    page.get_by_label("Material").fill("Bjud in en rektor.")
    save(page, "Mallen är sparad")
    page.goto("/activities")
    press(page, "Planera ett möte")
    page.get_by_role("dialog").get_by_label("Mall").select_option(label="Skolkväll")
    expect(field(page, "Vad händer?")).to_have_value("Skolkväll")
    field(page, "Dag").fill(str(first))
    page.get_by_label("Upprepa").select_option("week")
    field(page, "Plats").fill("Aulan")
    save(page, "10 möten är planerade")


def move_one_date_and_change_the_series(page: Page, dates: list[Any], wednesday: date) -> None:
    page.goto(f"/activities/{dates[3]['id']}")
    press(page, "Ändra")
    field(page, "Dag").fill(str(wednesday))
    save(page, "är ändrat")
    page.goto(f"/activities/{dates[2]['id']}")
    press(page, "Ändra")
    page.get_by_label("Det här och de följande").check()
    field(page, "Från").fill("18:30")
    save(page, "7 möten är ändrade")
    series = page.locator(".card", has_text="Seriens datum (10)").locator(".what")
    starts = ["Tisdag 18:00"] * 2 + ["Tisdag 18:30", "Onsdag 18:00"] + ["Tisdag 18:30"] * 6
    expect(series).to_contain_text(starts)
    undo(page)
    expect(series.filter(has_text="Tisdag 18:00")).to_have_count(9)

    # The undo has not made exceptions of the dates, so they follow the next change too.
    press(page, "Ändra")
    page.get_by_label("Det här och de följande").check()
    field(page, "Från").fill("18:15")
    save(page, "7 möten är ändrade")


@pytest.mark.extended
def test_board_meeting_is_offered_only_in_own_unit(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="gavleborg")
    page.goto("/activities?unit=2104")
    press(page, "Planera ett möte")
    kinds = field(page, "Typ av möte")
    expect(kinds).to_contain_text("Årsmöte")
    expect(kinds).not_to_contain_text("Styrelsemöte")

    page.goto("/activities?unit=gavleborg")
    press(page, "Planera ett möte")
    kinds.select_option(label="Styrelsemöte")
    expect(page.get_by_text("Bara styrelsen ser mötet.")).to_be_visible()
    field(page, "Vad händer?").fill("Budget")
    field(page, "Plats").fill("Expeditionen")
    page.get_by_role("dialog").get_by_role("button", name="Spara").click()

    expect(page.get_by_text("Bara styrelsen", exact=True)).to_be_visible()
    page.get_by_role("link", name="Budget").click()
    expect(page.get_by_text("Styrelsen följer upp verksamheten")).to_be_visible()
    check_accessibility(page)
    expect(page.get_by_role("button", name="Kalla styrelsen")).to_be_visible()


@pytest.mark.story(6)
def test_programme_officer_plans_a_series_and_ticks_who_came(page: Page, embedded: System) -> None:
    unit = unused_branch()
    for name, interest in (("Amina", "skola"), ("Omar", "skola"), ("Maja", "trafik")):
        details = {"email": f"{uuid4()}@example.org", "interests": [interest]}
        add_member(embedded, unit, f"{name} Provgren", **details)
    sign_in(page, embedded, "programme_officer", unit)
    first = today() - timedelta(days=(today().weekday() - 2) % 7 + 1)
    plan_ten_tuesdays(page, first)
    dates = call(embedded, f"/activities?unit={unit}")["items"]
    assert [activity["held_on"] for activity in dates] == [str(first + n * WEEK) for n in range(10)]

    move_one_date_and_change_the_series(page, dates, first + 3 * WEEK + timedelta(days=1))
    expect(page.get_by_text("Bjud in en rektor.")).to_be_visible()
    press(page, "Bjud in")
    page.get_by_label("Intresse").select_option("skola")
    expect(page.get_by_text("2 medlemmar får mejlet")).to_be_visible()
    save(page, "på väg", "Skicka inbjudan")
    [sent] = ok(embedded.call("GET", "mail", f"/messages?unit={unit}"))["items"]
    assert sent["about_id"] == dates[2]["id"]
    assert sent["interest"] == "skola"
    for date_of_series, links in ((dates[2], 1), (dates[3], 0)):
        with page.expect_response("**/mail/messages?*"):
            page.goto(f"/activities/{date_of_series['id']}")
        wait_until_loaded(page)
        expect(page.locator(f"dd a[href^='/mailings/{sent['id']}']")).to_have_count(links)

    embedded.settle()
    page.goto("/activities?list=unreported")
    press(page, "Vilka kom?: Skolkväll")
    for name in ("Amina", "Omar", "Maja"):
        field(page, "Lägg till en medlem").fill(name)
        page.get_by_role("button", name=f"{name} Provgren").click()
    field(page, "Gäster").fill("50")
    check_accessibility(page)
    save(page, "53 kom", "Spara: 53 kom")
    page.goto(f"/activities/{dates[0]['id']}")
    press(page, "Rätta närvaron")
    tick(page, "Maja").uncheck()
    field(page, "Gäster").fill("4")
    press(page, "En gäst till")
    save(page, "7 kom")

    expect_on_board(
        page, embedded, f"year={first.year}", local_activities=1, participants=2, guests=5
    )


@pytest.mark.extended
def test_year_menu_shows_a_chosen_year_without_activities(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", unused_branch())
    page.goto("/activities?list=held&year=2016")
    expect(page.get_by_label("År", exact=True)).to_have_value("2016")


@pytest.mark.extended
def test_signed_up_and_regulars_are_ticked_without_searching(page: Page, embedded: System) -> None:
    unit = unused_branch()
    li, bo, ada = (add_member(embedded, unit, f"{name} Sund") for name in ("Li", "Bo", "Ada"))
    embedded.settle()
    earlier = create_activity(embedded, unit, "Vårfika", str(today() - WEEK))
    call(embedded, f"{earlier}/attendance", {"member_ids": [li, bo, ada]})
    path = create_activity(embedded, unit, "Höstfika", "2040-01-10")
    call(embedded, f"{path}/signups", {"member_id": li})
    call(embedded, path, just_ended(), "PATCH")
    for number in range(1, 4):
        create_activity(embedded, unit, f"Torgmöte {number}", str(today() + number * WEEK))
    sign_in(page, embedded, "secretary", unit)
    page.goto("/activities")

    expect(page.locator("[data-total]").first).to_have_text("Att rapportera hos er (1)")
    check_accessibility(page)
    press(page, "Vilka kom?: Höstfika")
    expect(page.locator(".ticks b")).to_have_text(["Li Sund", "Ada Sund", "Bo Sund"])
    tick(page, "Li Sund").uncheck()
    press(page, "Spara: 0 kom")
    question = page.get_by_role("dialog", name="Ingen kom. Blev mötet av?")
    question.get_by_role("button", name="Avbryt").click()
    expect(question).to_have_count(0)
    assert call(embedded, path)["status"] == "planned"
    tick(page, "Li Sund").check()
    tick(page, "Bo Sund").check()
    check_accessibility(page)
    save(page, "2 kom")

    assert call(embedded, f"{path}/attendance")["member_ids"] == sorted([li, bo])
    expect(page.get_by_text("Att rapportera hos er")).to_have_count(0)


@pytest.mark.extended
def test_waiting_list_moves_up_and_copy_takes_whole_days(page: Page, embedded: System) -> None:
    unit = unused_branch()
    path = create_activity(embedded, unit, "Läger", "2040-03-17")
    call(embedded, path, {"capacity": 1, "place": "Gården"}, "PATCH")
    for name in ("Li", "Bo"):
        add_member(embedded, unit, f"{name} Sund")
    embedded.settle()
    sign_in(page, embedded, "programme_officer", unit)
    page.goto(path)
    for name, notice in (("Li Sund", "är anmäld"), ("Bo Sund", "står i kö")):
        press(page, "Anmäl en medlem")
        field(page, "Sök på namn").fill(name)
        save(page, f"{name} {notice}", name)
    expect(page.get_by_role("heading", name="I kö (1)")).to_be_visible()
    press(page, "Avanmäl: Li Sund")
    save(page, "borttagen", "Avanmäl")
    expect(page.locator(".card", has_text="Anmälda (1)").locator("li b")).to_have_text(["Bo Sund"])
    expect(page.get_by_role("heading", name="I kö")).to_have_count(0)

    choose_more(page, "Kopiera")
    field(page, "Heldag").check()
    field(page, "Antal dagar").fill("2")
    save(page, "24 mars 2040")
    copy = call(embedded, f"/activities?unit={unit}")["items"][1]
    assert copy["starts_at"] == "2040-03-23T23:00:00Z"
    assert copy["ends_at"] == "2040-03-25T22:00:00Z"
    assert copy["all_day"] is True
    assert copy["capacity"] == 1


@pytest.mark.extended
def test_report_is_undone_corrected_evaluated_and_removed(page: Page, embedded: System) -> None:
    unit = unused_branch()
    path = create_activity(embedded, unit, "Kaffe i hamnen", "2040-01-10")
    member_id = add_member(embedded, unit, "Li Sund")
    prospect_body = {
        "unit": unit,
        "name": "Bo Ny",
        "source": "digital",
        "consent_at": rfc3339(now()),
    }
    prospect_id = ok(embedded.call("POST", "membership", "/prospects", prospect_body))["id"]
    embedded.settle()
    for signup_prospect_id in (prospect_id, str(uuid4())):
        call(embedded, f"{path}/signups", {"prospect_id": signup_prospect_id})
    call(embedded, f"{path}/signups", {"member_id": member_id})
    call(embedded, path, just_ended(), "PATCH")

    def stored() -> list[Any]:
        return [call(embedded, path)[name] for name in ("status", "members", "guests", "grade")]

    sign_in(page, embedded, unit=unit)
    page.goto("/activities?list=unreported")
    press(page, "Vilka kom?: Kaffe i hamnen")
    tick(page, "Bo Ny").check()
    expect(tick(page, "Namnet visas inte")).not_to_be_checked()
    field(page, "Gäster").fill("3")
    save(page, "5 kom")
    assert stored() == ["held", 1, 4, None]
    came = {"member_ids": [member_id], "prospect_ids": [prospect_id]}
    assert call(embedded, f"{path}/attendance") == came
    undo(page)
    assert stored() == ["planned", 0, 0, None]

    page.get_by_role("link", name="Kaffe i hamnen").click()
    press(page, "Vilka kom?")
    field(page, "Gäster").fill("11")
    save(page, "12 kom")
    press(page, "Rätta närvaron")
    tick(page, "Li Sund").uncheck()
    tick(page, "Bo Ny").check()
    save(page, "12 kom")
    assert stored() == ["held", 0, 12, None]
    undo(page)
    assert call(embedded, f"{path}/attendance") == came | {"prospect_ids": []}
    press(page, "Utvärdera")
    field(page, "5 – Mycket bra").check()
    page.get_by_label("Det här fungerade").fill("Fikat.")
    save(page, "Utvärderingen är sparad")
    expect(page.get_by_text("Fikat.")).to_be_visible()
    assert stored() == ["held", 1, 11, 5]
    choose_more(page, "Ta bort rapporten")
    save(page, "borttagen", "Ta bort rapporten")
    assert stored() == ["planned", 0, 0, None]


@pytest.mark.extended
def test_open_attendance_dialog_keeps_a_newer_report(page: Page, embedded: System) -> None:
    unit = unused_branch()
    li, bo = (add_member(embedded, unit, f"{name} Sund") for name in ("Li", "Bo"))
    embedded.settle()
    path = create_activity(embedded, unit, "Kaffe i hamnen", str(today() - WEEK))
    call(embedded, f"{path}/attendance", {"member_ids": [li]})
    sign_in(page, embedded, unit=unit)
    page.goto(path)
    press(page, "Rätta närvaron")
    tick(page, "Li Sund").uncheck()
    call(embedded, f"{path}/attendance", {"member_ids": [bo], "guests": 7})

    press(page, "Spara: 0 kom")

    expect(page.locator(".ds-error-summary")).to_be_visible()
    expect(tick(page, "Bo Sund")).to_be_checked()
    expect(tick(page, "Li Sund")).not_to_be_checked()
    save(page, "8 kom", "Spara: 8 kom")
    assert call(embedded, f"{path}/attendance")["member_ids"] == [bo]


@pytest.mark.extended
def test_template_is_changed_shared_and_reviewed(page: Page, embedded: System) -> None:
    template = call(embedded, "/templates", {"unit": "2184", "title": "Bokbord"})
    path = f"/templates/{template['id']}"
    sign_in(page, embedded, "programme_officer", "2184")
    page.goto("/activities/templates")
    link = page.get_by_role("link", name="Bokbord")
    expect(link).to_be_visible()
    check_accessibility(page)
    link.click()

    choose_more(page, "Ändra")
    page.get_by_label("Länkar").fill("Vår affisch https://example.org/affisch")
    save(page, "sparad")
    poster = page.get_by_role("link", name="Vår affisch")
    expect(poster).to_have_attribute("href", "https://example.org/affisch")
    press(page, "Lämna omdöme")
    field(page, "4 – Bra").check()
    save(page, "Omdömet är sparat")
    expect(page.get_by_role("listitem").get_by_text("4 av 5")).to_be_visible()
    usage = page.locator(".card", has_text="Så har det gått")
    expect(usage.locator("dd")).to_contain_text(["0", "4 av 5"])
    choose_more(page, "Dela med hela partiet")
    expect(page.locator(".toast")).to_contain_text("delad")
    assert call(embedded, path)["shared_at"]
    undo(page)
    assert call(embedded, path)["shared_at"] is None


@pytest.mark.extended
def test_unchanged_built_in_title_follows_the_readers_language(
    browser: Browser, embedded: System
) -> None:
    template = call(embedded, "/templates", {"unit": "2184", "title": "Öva samtalet"})
    with new_page(browser, embedded, locale="en-GB") as page:
        sign_in(page, embedded, "programme_officer", "2184")
        page.goto("/activities/templates")
        page.locator(f"a[href*='{template['id']}']", has_text="Practise the conversation").click()
        page.get_by_role("button", name="More options").click()
        press(page, "Change")
        page.get_by_label("Links").fill("Poster https://example.org/poster")
        save(page, "saved", "Save")
    assert call(embedded, f"/templates/{template['id']}")["title"] == "Öva samtalet"


@pytest.mark.extended
def test_past_activities_are_found_by_year_and_organiser(page: Page, embedded: System) -> None:
    activities = (
        ("gavleborg", "Vårfest", 2024),
        ("gavleborg", "Höstfest", 2025),
        ("2132", "Fika", 2024),
    )
    for unit, title, year in activities:
        call(embedded, f"{create_activity(embedded, unit, title, f'{year}-05-05')}/attendance", {})
    sign_in(page, embedded, unit="gavleborg")
    page.goto("/activities")
    titles = page.get_by_role("rowheader")

    choose_list(page, "Genomförda")
    expect(titles.filter(has_text="Höstfest")).to_be_visible()
    page.get_by_label("År", exact=True).select_option("2024")
    expect(titles).to_have_count(2)
    expect(titles.filter(has_text="Fika")).to_be_visible()
    check_accessibility(page)
    page.get_by_role("link", name="Bara våra egna").click()
    expect(titles).to_have_text(["Vårfest"])


@pytest.mark.extended
def test_calendar_address_works_until_it_is_turned_off(page: Page, embedded: System) -> None:
    create_activity(embedded, "2121", "Höstfest", f"{today().year + 1}-01-10")
    sign_in(page, embedded, unit="2121")
    page.goto("/activities")

    choose_more(page, "Visa i ditt kalenderprogram")
    press(page, "Skapa en adress")
    undo(page)
    expect(page.get_by_role("textbox", name="Länk")).to_have_count(0)
    press(page, "Skapa en adress")
    address = page.get_by_role("textbox", name="Länk").input_value()
    assert "SUMMARY:Höstfest" in page.request.get(address).text()
    check_accessibility(page)
    page.get_by_role("button", name="Stäng av adressen").click()
    press(page, "Stäng av adressen")
    expect(page.get_by_role("textbox", name="Länk")).to_have_count(0)
    assert page.request.get(address).status == 401


@pytest.mark.extended
def test_monthly_series_asks_for_the_week_and_shows_its_dates(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, unit=unit)
    page.goto("/activities?list=upcoming")
    press(page, "Planera ett möte")
    field(page, "Vad händer?").fill("Sista torsdagen")
    field(page, "Plats").fill("Torget")
    page.get_by_role("dialog").locator("[name=day]").fill("2038-01-28")
    page.get_by_label("Upprepa").select_option("month")
    field(page, "Antal gånger").fill("4")
    days = page.get_by_text("Datumen blir")
    page.get_by_label("Fjärde torsdagen").check()
    expect(days).to_contain_text("22 apr")
    page.get_by_label("Sista torsdagen").check()
    expect(days).to_contain_text("29 apr")
    check_accessibility(page)
    save(page, "4 möten")

    listed = embedded.call("GET", "campaign", f"/activities?unit={unit}").json()["items"]
    assert [item["held_on"][5:] for item in listed] == ["01-28", "02-25", "03-25", "04-29"]
