"""A study organiser's story on `/courses`, and a member's own courses."""

import re
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import add_months, now, rfc3339, today
from tests.access.client import ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.course_sessions import plan_session
from tests.support.process import eventually
from tests.web.conftest import DESK, check_accessibility, new_page, sign_in
from tests.web.controls import click, press_last, row_with, submit
from tests.web.menus import choose_list, choose_more, open_tab
from tests.web.steps.mailbox import recipients
from tests.web.steps.members import add_member, create


def choose(page: Page, *names: str) -> None:
    for name in names:
        page.get_by_label(f"Välj {name}").check()


def choose_session(page: Page, session_id: str, submit: str) -> None:
    page.get_by_role("dialog").get_by_label("Kurstillfälle").select_option(session_id)
    press_last(page, submit)
    expect(page.get_by_role("dialog")).to_have_count(0)


def plan_in_browser(page: Page, title: str) -> str:
    """Create a course, and a session of it tomorrow with two seats. Returns the session's id."""
    page.goto("/courses/catalogue")
    press_last(page, "Ny kurs")
    page.get_by_role("dialog").get_by_label("Namn").fill(title)
    press_last(page, "Spara")
    expect(row_with(page, title)).to_contain_text("Medlemsutbildning")
    open_tab(page, "Att erbjuda")
    press_last(page, "Planera kurstillfälle")
    page.get_by_label("Kurs", exact=True).select_option(label=title)
    page.get_by_label("Dag", exact=True).fill(str(today() + timedelta(days=1)))
    page.get_by_label("Lokal").fill("Folkets hus")
    page.get_by_label("Antal platser").fill("2")
    page.get_by_label("Medlemmar från andra enheter").uncheck()
    check_accessibility(page)
    press_last(page, "Planera")
    page.wait_for_url("/courses/sessions/*")
    return page.url.rpartition("/")[2]


@pytest.mark.extended
def test_organiser_reads_the_outline_of_a_course_from_above(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "study_organiser", unused_branch())
    page.goto("/courses/catalogue")
    row_with(page, "Samtal vid dörren").get_by_role("button", name="Om kursen").click()
    expect(page.get_by_role("dialog")).to_contain_text("Rollspel")
    check_accessibility(page)


@pytest.mark.extended
def test_invitation_is_to_the_session_whose_page_it_began_on(page: Page, embedded: System) -> None:
    unit = unused_branch()
    add_member(embedded, unit, "Alva Ahl", joined_on=str(today()))
    _, later = (plan_session(embedded, unit, "member_education", days=days) for days in (7, 40))
    sign_in(page, embedded, "study_organiser", unit)
    embedded.settle()

    page.goto(f"/courses/sessions/{later}")
    page.get_by_role("link", name="Välj vilka som bjuds in").click()
    choose(page, "Alva Ahl")
    press_last(page, "Bjud in")

    expect(page.get_by_role("dialog").get_by_label("Kurstillfälle")).to_have_value(later)


@pytest.mark.extended
def test_programme_course_is_named_in_the_readers_language(
    browser: Browser, embedded: System
) -> None:
    unit = unused_branch()
    courses = ok(embedded.call("GET", "training", "/courses?unit=SE&limit=500"))["items"]
    course_id = next(course["id"] for course in courses if course["title"] == "Medlemsutbildning")
    session = {"unit": unit, "mode": "remote", "starts_on": str(today() + timedelta(days=7))}
    session_id = create(embedded, "training", "/sessions", session | {"course_id": course_id})
    sequel = {"unit": unit, "kind": "member_education", "title": "Del två", "always_open": True}
    create(embedded, "training", "/courses", sequel | {"required": [course_id]})
    invitation = {"unit": unit, "kind": "course", "about_id": session_id, "member_list": "all"}
    with new_page(browser, embedded, locale="en-GB") as page:
        sign_in(page, embedded, "chair", unit)
        embedded.settle()
        ok(embedded.call("POST", "mail", "/invitations", invitation))

        page.goto("/mailings")
        expect(page.get_by_role("link", name="Member education")).to_be_visible()
        page.goto("/me/calendar")
        row = page.get_by_role("listitem").filter(has_text="Del två")
        expect(row).to_contain_text("Member education")


@pytest.mark.extended
def test_page_says_why_a_freed_seat_stays_free(page: Page, embedded: System) -> None:
    unit = unused_branch()
    ids = [add_member(embedded, unit, name) for name in ("Alva Ahl", "Bo Berg")]
    session_id = plan_session(embedded, unit, "member_education", days=0)
    hours = {"starts_at": rfc3339(now() + timedelta(minutes=9)), "capacity": 1}
    hours["ends_at"] = rfc3339(now() + timedelta(minutes=10))
    path = f"/sessions/{session_id}"
    course_id = ok(embedded.call("PATCH", "training", path, hours))["course_id"]
    ok(embedded.call("PATCH", "training", f"/courses/{course_id}", {"always_open": True}))
    sign_in(page, embedded, "study_organiser", unit)
    embedded.settle()
    completion = {"member_id": ids[1], "completed_on": str(today())}
    create(embedded, "training", f"/sessions/{course_id}/completions", completion)
    create(embedded, "training", f"{path}/enrolments", {"member_ids": ids})

    page.goto(f"/courses{path}")
    expect(row_with(page, "Bo Berg")).to_contain_text("Får ingen plats: har gått kursen i år")
    press_last(page, "Avanmäl: Alva Ahl")
    expect(page.get_by_role("dialog")).to_contain_text("Platsen förblir ledig")
    press_last(page, "Avanmäl")

    expect(page.get_by_text("Alva Ahl är avanmäld. Platsen förblir ledig")).to_be_visible()


@pytest.mark.story(8)
def test_organiser_invites_fills_seat_and_records_completions(page: Page, embedded: System) -> None:
    unit = "2260"
    title = "Ny i Ånge"
    email = f"{uuid4().hex}@example.se"
    names = ("Alva Ahl", "Bo Berg", "Cilla Carp", "Dan Dahl")
    joined_on = str(add_months(today() + timedelta(days=3), -6))
    for name in names:
        address = email if name == "Alva Ahl" else None
        add_member(embedded, unit, name, joined_on=joined_on, email=address)
    sign_in(page, embedded, "study_organiser", unit, joined_on="2020-01-01", name="Stina Studie")
    embedded.settle()
    session_id = plan_in_browser(page, title)

    page.get_by_role("link", name="Välj vilka som bjuds in").click()
    expect(page.get_by_role("listitem").filter(has_text=title)).to_contain_text("2 lediga platser")
    choose(page, "Alva Ahl", "Dan Dahl")
    press_last(page, "Bjud in")
    choose_session(page, session_id, "Bjud in 2 medlemmar")
    expect(page.get_by_text("Nås inte: Dan Dahl.")).to_be_visible()
    eventually(lambda: email in recipients(embedded, title), "the invitation arrives")
    choose(page, "Dan Dahl")
    press_last(page, "Erbjudna muntligt")
    choose_session(page, session_id, "Spara för 1 medlem")
    expect(row_with(page, "Dan Dahl")).to_have_count(0)
    choose(page, "Bo Berg", "Cilla Carp")
    press_last(page, "Anmäl")
    choose_session(page, session_id, "Anmäl 2 medlemmar")

    page.goto(f"/courses/sessions/{session_id}")
    press_last(page, "Lägg till deltagare")
    page.get_by_role("searchbox").fill("Alva")
    page.get_by_role("button", name="Alva Ahl").click()
    expect(page.get_by_role("table", name="Kö")).to_contain_text("Alva Ahl")
    press_last(page, "Avanmäl: Bo Berg")
    press_last(page, "Avanmäl")
    expect(page.get_by_role("table", name="Deltagare")).to_contain_text("Alva Ahl")

    choose_more(page, "Ändra")
    page.get_by_label("Dag", exact=True).fill(str(today()))
    page.get_by_label("Från", exact=True).fill("00:00")
    expect(page.get_by_label("Till", exact=True)).to_have_value("03:00")
    page.get_by_label("Till", exact=True).fill("21:00")
    press_last(page, "Spara")
    press_last(page, "Bocka av")
    press_last(page, "Spara")
    expect(page.get_by_text("2 deltagare är klara.")).to_be_visible()
    press_last(page, "Ta bort markeringen: Cilla Carp")
    expect(page.get_by_role("button", name="Markera som klar: Cilla Carp")).to_be_visible()

    embedded.settle()
    board = embedded.call("GET", "metrics", f"/goals?unit={unit}").json()
    (goal,) = (
        listed_goal
        for listed_goal in board["goals"]
        if listed_goal["key"] == "member_education_offered"
    )
    assert goal["split"]["due"] == 4
    assert goal["split"]["took_part"] == 1
    assert board["counters"]["courses_completed"] == 1
    page.goto("/goals?goal=member_education_offered")
    shown = page.locator("[data-goal=member_education_offered]")
    expect(shown).to_contain_text(re.compile(r"100\s%.*1 av 4", re.DOTALL))


@pytest.mark.story(26)
def test_course_goes_through_its_troubles(page: Page, embedded: System) -> None:
    unit = unused_branch()
    names = ("Alva Ahl", "Bo Berg", "Cilla Carp", "Dan Dahl", "Eva Ek")
    joined_on = str(today() - timedelta(days=30))
    alva, bo, cilla, dan, eva = (add_member(embedded, unit, n, joined_on=joined_on) for n in names)
    sign_in(page, embedded, "study_organiser", unit, joined_on="2020-01-01")
    body = {"kind": "member_education", "title": "Ny här", "unit": unit}
    course_id = create(embedded, "training", "/courses", body)
    embedded.settle()
    token = embedded.token("training:write", unit=unit)

    def platform(method: str, path: str, **body: object) -> Any:
        return ok(embedded.call(method, "training", f"/sessions{path}", body, token=token))

    def times(days: int) -> dict[str, str]:
        end = now() + timedelta(days=days)
        return {"starts_at": rfc3339(end - timedelta(hours=1)), "ends_at": rfc3339(end)}

    plan = {"course_id": course_id, "unit": unit, "mode": "physical", "open": False, **times(7)}
    first, second = (platform("POST", "", capacity=2, **plan)["id"] for _ in range(2))
    platform("POST", f"/{first}/enrolments", member_ids=[alva, bo, cilla, dan])
    platform("POST", f"/{first}/enrolments/{bo}/withdraw")
    platform("POST", f"/{second}/enrolments", member_ids=[eva])
    platform("POST", f"/{second}/cancel", reason="too_few")
    page.goto("/courses")
    expect(row_with(page, "Eva Ek")).to_be_visible()
    expect(row_with(page, "Cilla Carp")).to_have_count(0)

    platform("PATCH", f"/{first}", **times(0))
    page.goto("/")
    click(page, "Bocka av vilka som gick en kurs")
    page.get_by_label("Cilla Carp").uncheck()
    page.get_by_label("Dan Dahl").check()
    press_last(page, "Lägg till någon annan")
    page.get_by_role("dialog").get_by_role("searchbox").fill("Eva")
    click(page, "Eva Ek")
    expect(page.get_by_label("Eva Ek")).to_be_checked()
    check_accessibility(page)
    submit(page, "Spara", "3 deltagare är klara.")
    expect(page.locator(".week")).not_to_contain_text("Bocka av")

    embedded.settle()
    recorded = ok(embedded.call("GET", "training", f"/completions?unit={unit}"))["items"]
    assert {completion["member_id"] for completion in recorded} == {alva, dan, eva}
    year = recorded[0]["completed_on"][:4]
    board = ok(embedded.call("GET", "metrics", f"/goals?unit={unit}&year={year}"))
    assert board["counters"]["courses_completed"] == 3
    page.goto(f"/courses/sessions/{first}")
    expect(page.get_by_role("table", name="Deltagare")).to_contain_text("Eva Ek")


@pytest.mark.extended
def test_session_that_was_not_held_is_cancelled(page: Page, embedded: System) -> None:
    unit = unused_branch()
    plan_session(embedded, unit, "academy", days=-1)
    sign_in(page, embedded, "chair", unit)
    page.goto("/courses/sessions")
    click(page, "Bocka av")
    click(page, "Kursen blev inte av")
    page.get_by_label("Sjukdom").check()
    submit(page, "Ställ in", "Kurstillfället är inställt.")
    expect(page.locator("main h2")).to_have_text(["Kommande", "Hållna"])


@pytest.mark.extended
def test_unreported_session_is_noted_until_nobody_completed_it(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    day = today() - timedelta(days=1)
    plan_session(embedded, unit, "academy", days=-1)
    sign_in(page, embedded, "chair", unit)
    page.goto(f"/annual-report?year={day.year}")
    page.get_by_role("link", name="Ett kurstillfälle är inte avbockat än.").click()
    expect(page.locator("main h2")).to_have_text(["Att bocka av", "Kommande", "Hållna"])
    tab = page.locator("main > .tabs a", has_text="Tillfällen")
    expect(tab).to_contain_text("1")
    expect(page.get_by_text("hamnar här när ni har bockat av")).to_be_visible()
    click(page, "Bocka av")
    submit(page, "Ingen gick kursen", "ingen gick kursen")
    expect(tab).to_have_text("Tillfällen")
    expect(page.get_by_role("table", name="Hållna").locator("tbody tr")).to_have_count(1)
    expect(page.locator("main h2")).to_have_text(["Kommande", "Hållna"])


@pytest.mark.extended
def test_menu_and_lists_count_the_same_members(page: Page, embedded: System) -> None:
    unit = unused_branch()
    session_id = plan_session(embedded, unit, "member_education")
    for name in ("Elsa Ek", "Frej Falk", "Greta Gran"):
        add_member(embedded, unit, name)
    sign_in(page, embedded, "study_organiser", unit)
    embedded.settle()
    page.goto("/courses")
    expect(page.locator("[data-total]")).to_have_attribute("data-total", "4")
    choose(page, "Elsa Ek")
    press_last(page, "Erbjudna muntligt")
    choose_session(page, session_id, "Spara för 1 medlem")
    expect(page.locator("[data-total]")).to_have_attribute("data-total", "3")

    choose_list(page, "Medlemsutbildning: erbjudna, har inte gått")
    expect(page.get_by_role("button", name="har inte gått (1)")).to_be_visible()
    expect(page.locator("tbody th")).to_have_text(["Elsa Ek"])
    expect(page.locator("main > .tabs [data-count]")).to_have_attribute("data-count", "3")


@pytest.mark.extended
def test_list_of_the_late_selects_more_than_an_ordinary_page(page: Page, embedded: System) -> None:
    unit = unused_branch()
    for number in range(50):  # The organiser is the 51st.
        add_member(embedded, unit, f"Sen Medlem{number}", joined_on=str(add_months(today(), -13)))
    sign_in(page, embedded, "study_organiser", unit)
    embedded.settle()
    page.goto("/courses?stage=late")
    expect(page.locator(".list-actions")).to_contain_text("51 valda")
    expect(page.get_by_role("rowheader")).to_have_count(51)
    page.set_viewport_size(DESK)  # On a phone, the table has no header.
    page.locator("thead").get_by_role("checkbox").uncheck()
    expect(page.locator(".list-actions")).not_to_contain_text("vald")


@pytest.mark.extended
def test_guest_from_another_branch_has_a_name_but_no_link(page: Page, embedded: System) -> None:
    unit = unused_branch()
    guest = add_member(embedded, "2284", "Gun Gäst")
    session_id = plan_session(embedded, unit, "academy")
    sign_in(page, embedded, "study_organiser", unit)
    embedded.settle()
    body = {"member_ids": [guest]}
    assert embedded.call("POST", "training", f"/sessions/{session_id}/enrolments", body).ok
    page.goto(f"/courses/sessions/{session_id}")
    expect(row_with(page, "Gun Gäst")).to_be_visible()
    expect(row_with(page, "Gun Gäst").locator("a, button")).to_have_count(0)


@pytest.mark.extended
def test_district_sees_who_is_waiting_in_each_branch(page: Page, embedded: System) -> None:
    add_member(embedded, "2262", "Tove Timrå")
    sign_in(page, embedded, "study_organiser", "vasternorrland")
    embedded.settle()
    page.goto("/courses")
    table = page.get_by_role("table", name="Medlemsutbildning per enhet")
    table.get_by_role("link", name="Timrå").click()
    expect(table).to_have_count(0)
    expect(row_with(page, "Tove Timrå")).to_be_visible()


@pytest.mark.extended
def test_member_enrols_and_withdraws(page: Page, embedded: System) -> None:
    unit = "2282"
    title = "Ny i Kramfors"
    plan_session(embedded, unit, "member_education", title)
    sign_in(page, embedded, "member", unit)
    embedded.settle()
    page.goto("/me/calendar")
    courses = page.locator("section").filter(has=page.get_by_role("heading", name="Kurser"))
    expect(courses.get_by_role("listitem").first).to_be_visible()
    page.get_by_role("button", name=f"Anmäl mig: {title}").click()
    expect(courses.get_by_role("listitem").first).to_contain_text(
        re.compile(f"{title}.*Anmäld", re.DOTALL)
    )
    page.get_by_role("button", name=f"Avanmäl: {title}").click()
    press_last(page, "Avanmäl")
    expect(page.get_by_role("button", name=f"Anmäl mig: {title}")).to_be_visible()
