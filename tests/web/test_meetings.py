"""A meeting and a fee, from the officer who plans to the person who is called."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Locator, Page, Route, expect

from infra.clock import today
from tests.conftest import System
from tests.web.conftest import check, just_ended
from tests.web.test_officers import sign_in

NewLink = Callable[..., dict[str, Any]]
UNIT = "1291"
"""Simrishamn, a branch that no other test uses."""


def plan_meeting(system: System, title: str, **changes: Any) -> str:
    tomorrow = today() + timedelta(days=1)
    times = {"starts_at": f"{tomorrow}T17:00:00Z", "ends_at": f"{tomorrow}T19:00:00Z"}
    meeting = {"unit": UNIT, "kind": "theme_meeting", "title": title, "mode": "physical"}
    answer = system.call("POST", "campaign", "/activities", {**meeting, **times, **changes})
    assert answer.ok, answer.text
    return str(answer.json()["id"])


def open_page(page: Page, system: System, link: dict[str, Any], path: str) -> None:
    sign_in(page, system, link)
    page.goto(f"{system.url('access')}{path}")
    expect(page.locator("h1")).to_be_visible()


def row_of(page: Page, words: str) -> Locator:
    return page.get_by_role("listitem").filter(has_text=words)


def sign_up(browser: Browser, address: str, name: str) -> None:
    """A curious person opens the link of a meeting, and comes."""
    curious = browser.new_context(locale="sv-SE").new_page()
    curious.goto(address)
    expect(curious.locator("h1")).to_have_text("Kaffe i hamnen")
    check(curious)
    curious.get_by_role("button", name="Jag kommer").click()
    curious.get_by_label("Namn").fill(name)
    curious.get_by_label("Telefon").fill("070-174 06 08")
    curious.get_by_role("checkbox").check()
    check(curious)
    curious.get_by_role("button", name="Skicka").click()
    expect(curious.locator("h1")).to_contain_text("Vi ses")
    check(curious)
    curious.context.close()


@pytest.mark.long
def test_who_comes_to_a_meeting_reaches_both_officers(
    browser: Browser, page: Page, embedded: System, new_link: NewLink
) -> None:
    activity_id = plan_meeting(embedded, "Kaffe i hamnen")
    plan_meeting(embedded, "Ett annat möte")
    open_page(page, embedded, new_link(role="leader", unit=UNIT), "/plan")
    row = row_of(page, "Kaffe i hamnen")
    row.get_by_role("button", name="Dela").click()
    check(page)
    address = row.get_by_label("Kopiera länken").first.input_value()
    sign_up(browser, address, "Kim Strand")
    sign_up(browser, address, "Robin Strand")
    embedded.settle()
    page.reload()
    expect(row).to_contain_text("Anmälda: 2 nyfikna")

    page.goto(f"{embedded.url('access')}/folk")
    expect(row_of(page, "Kim Strand")).to_contain_text("vill komma på Kaffe i hamnen")
    check(page)

    day = just_ended()
    assert embedded.call("PATCH", "campaign", f"/activities/{activity_id}", day).ok
    page.goto(f"{embedded.url('access')}/plan")
    page.get_by_label("De anmälda nyfikna kom (2)").check()
    page.get_by_label("Antal som kom").fill("1")
    page.get_by_role("button", name="Spara").click()
    expect(page.get_by_role("alert")).to_contain_text("Fler var anmälda än som kom")
    page.get_by_label("Antal som kom").fill("5")
    page.get_by_role("button", name="Spara").click()
    expect(page.get_by_label("Antal som kom")).to_have_count(0)
    held = embedded.call("GET", "campaign", f"/activities/{activity_id}").json()
    assert (held["status"], held["members"], held["guests"]) == ("held", 0, 5)
    signups = embedded.call("GET", "campaign", f"/activities/{activity_id}/signups").json()
    assert [signup["attended"] for signup in signups["items"]] == [True, True]


@pytest.mark.long
def test_members_count_behind_any_number_of_curious_people(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    activity_id = plan_meeting(embedded, "Stormöte")
    member = {"unit": UNIT, "joined_on": str(today()), "source": "digital", "name": "Li Sund"}
    member_id = embedded.call("POST", "membership", "/members", member).json()["id"]
    embedded.settle()
    path = f"/activities/{activity_id}/signups"
    for person in (*({"prospect_id": str(uuid4())} for _ in range(500)), {"member_id": member_id}):
        assert embedded.call("POST", "campaign", path, person).ok
    day = just_ended()
    assert embedded.call("PATCH", "campaign", f"/activities/{activity_id}", day).ok

    open_page(page, embedded, new_link(role="leader", unit=UNIT), "/plan")
    section = page.locator("section").filter(has_text="Stormöte").filter(has_text="Vilka kom?")
    section.get_by_label("Antal som kom").fill("3")
    section.get_by_role("button", name="Spara").click()
    expect(section).to_have_count(0)
    held = embedded.call("GET", "campaign", f"/activities/{activity_id}").json()
    assert (held["members"], held["guests"]) == (1, 2)


def test_who_writes_with_many_others_is_asked_to_wait(page: Page, embedded: System) -> None:
    problem = {"type": "about:blank", "title": "Too many requests", "status": 429}
    page.route("**/membership/interest", lambda route: route.fulfill(status=429, json=problem))
    page.goto(f"{embedded.url('access')}/mot-oss/{UNIT}")
    page.get_by_role("button", name="Veta mer").click()
    page.get_by_label("Namn").fill("Bo Ström")
    page.get_by_label("Telefon").fill("070-174 06 13")
    page.get_by_role("checkbox").check()
    page.get_by_role("button", name="Skicka").click()
    expect(page.get_by_role("alert")).to_contain_text("Vänta en minut")


def test_half_a_link_from_a_conversation_is_enough(page: Page, embedded: System) -> None:
    page.goto(f"{embedded.url('access')}/mot-oss/{UNIT}#c={str(uuid4())[:20]}")
    page.get_by_role("button", name="Veta mer").click()
    page.get_by_label("Namn").fill("Mio Strand")
    page.get_by_label("Telefon").fill("070-174 06 14")
    page.get_by_role("checkbox").check()
    page.get_by_role("button", name="Skicka").click()
    expect(page.get_by_text("hör av sig inom 7 dagar")).to_be_visible()


@pytest.mark.long
def test_who_chooses_another_meeting_after_a_lost_answer_comes_to_that_one(
    page: Page, embedded: System
) -> None:
    titles = ("Fika på bryggan", "Quiz på torget")
    activities = [plan_meeting(embedded, title) for title in titles]

    def lose_answer(route: Route) -> None:
        assert route.fetch().ok
        route.abort()

    page.route("**/membership/interest", lose_answer, times=1)
    page.goto(f"{embedded.url('access')}/mot-oss/{UNIT}")
    for title, outcome in zip(titles, ("Ingen täckning", "Vi ses"), strict=True):
        page.get_by_role("button", name=f"Jag kommer: {title}").click()
        page.get_by_label("Namn").fill("Bo Ström")
        page.get_by_label("Telefon").fill("070-174 06 13")
        page.get_by_role("checkbox").check()
        page.get_by_role("button", name="Skicka").click()
        expect(page.get_by_text(outcome)).to_be_visible()
        if title == titles[0]:
            page.get_by_role("button", name="Tillbaka").click()

    embedded.settle()
    items = embedded.call("GET", "campaign", f"/activities?unit={UNIT}").json()["items"]
    counts = {item["id"]: item["signed_up_prospects"] for item in items}
    assert [counts[each] for each in activities] == [0, 1]


@pytest.mark.long
def test_a_meeting_is_changed_and_cancelled(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    activity_id = plan_meeting(embedded, "Torgmöte", place="Torget", description="Vi lyssnar.")
    open_page(page, embedded, new_link(role="leader", unit=UNIT), "/plan")
    row = row_of(page, "Torgmöte")
    row.get_by_role("button", name="Ändra").click()
    expect(row.get_by_label("Mer om mötet")).to_have_value("Vi lyssnar.")
    check(page)
    later = today() + timedelta(days=9)
    row.get_by_label("Var", exact=True).fill("Biblioteket")
    row.get_by_label("Dag").fill(str(later))
    row.get_by_label("Från").fill("19:00")
    row.get_by_label("Till").fill("18:00")
    row.get_by_label("Öppet för alla").uncheck()
    row.get_by_label("Varför är mötet stängt?").fill("Bara för medlemmar")
    row.get_by_role("button", name="Spara").click()
    expect(page.get_by_role("alert")).to_contain_text("sluta efter att det börjar")
    row.get_by_label("Till").fill("21:00")
    row.get_by_role("button", name="Spara").click()
    expect(row).to_contain_text("Biblioteket")
    changed = embedded.call("GET", "campaign", f"/activities/{activity_id}").json()
    assert (changed["held_on"], changed["closed_reason"]) == (str(later), "Bara för medlemmar")
    expect(row.get_by_role("button", name="Dela")).to_have_count(0)

    row.get_by_role("button", name="Ställ in").click()
    check(page)
    row.get_by_label("Varför blir mötet inte av?").select_option(label="Vädret")
    row.get_by_role("button", name="Ställ in mötet").click()
    expect(row).to_have_count(0)
    cancelled = embedded.call("GET", "campaign", f"/activities/{activity_id}").json()
    assert (cancelled["status"], cancelled["cancel_reason"]) == ("cancelled", "weather")
    page.goto(f"{embedded.url('access')}/mot-oss/{UNIT}#a={activity_id}")
    expect(page.get_by_text("Mötet har varit, eller är inställt.")).to_be_visible()


@pytest.mark.long
def test_the_calendar_has_an_address(page: Page, embedded: System, new_link: NewLink) -> None:
    plan_meeting(embedded, "Höstfest")
    open_page(page, embedded, new_link(role="leader", unit=UNIT), "/plan")
    page.get_by_role("button", name="Få mötena i din kalender").click()
    address = page.get_by_label("Kopiera länken").first.input_value()
    check(page)
    assert "SUMMARY:Höstfest" in page.request.get(address).text()


@pytest.mark.long
def test_what_came_of_a_call_about_the_fee_is_recorded(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    member = {"unit": UNIT, "source": "import", "joined_on": "2020-01-01"}
    names = ("Alex Betalar", "Bo Lämnar")
    for name, phone in zip(names, ("070-174 06 11", "070-174 06 12"), strict=True):
        body = {**member, "name": name, "phone": phone, "paid_until": str(today())}
        assert embedded.call("POST", "membership", "/members", body).ok
    open_page(page, embedded, new_link(role="leader", unit=UNIT), "/folk")
    pays, leaves = (row_of(page, name) for name in names)
    pays.get_by_role("button", name="Vad hände?").click()
    check(page)
    pays.get_by_role("button", name="Ska betala").click()
    expect(pays).to_contain_text("ska betala")
    leaves.get_by_role("button", name="Vad hände?").click()
    leaves.get_by_role("button", name="Vill lämna").click()
    expect(leaves).to_contain_text("Be den som sköter medlemsregistret")
    expect(leaves.get_by_role("link", name="Ring")).to_have_count(0)
    called_today = page.locator("section").filter(has=page.get_by_text("Uppringda i dag"))
    expect(called_today.get_by_role("listitem")).to_have_count(2)
    check(page)


@pytest.mark.long
def test_plan_lists_consecutive_wheel_entries_once(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    def create(path: str, body: dict[str, Any]) -> str:
        response = embedded.call("POST", "campaign", path, body)
        assert response.ok, response.text
        return str(response.json()["id"])

    title, district, unit = "Fika i stationshuset", "vasterbotten", "2418"
    days = [str(today() + timedelta(days=n)) for n in range(3)]
    template = {"unit": district, "kind": "social", "title": title, "material": "Kaffe"}
    entry = {"template_id": create("/templates", template), "title": title, "units": [unit]}
    wheel = create(
        "/wheels", {"unit": district, "title": "Hjul", "starts_on": days[0], "ends_on": days[2]}
    )
    for day in days:
        create(f"/wheels/{wheel}/entries", {**entry, "id": str(uuid4()), "from": day, "to": day})
    create(f"/wheels/{wheel}/publish", {})

    open_page(page, embedded, new_link(role="leader", unit=unit), "/plan")

    expect(row_of(page, title).first).to_be_visible()
    assert row_of(page, title).count() == 1
