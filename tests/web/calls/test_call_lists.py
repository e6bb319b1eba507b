"""A welcome officer's stories on `/calls`. The rules of the lists are tested in membership."""

import random
import re
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from playwright.sync_api import Page, Playwright, Route, expect

from infra.localisation.clock import now, rfc3339, today
from infra.security.encryption import Cipher
from services.membership.member_details.index_keys import Vaults
from tests.attacks.marks import Person, Search, word
from tests.conftest import System
from tests.membership.factories.mail import bounce, choose_calls
from tests.support.answer_links import database_of
from tests.support.branches import unused_branch
from tests.support.browser import OPTIONS, WHOLE_BROWSERS, browser_path
from tests.support.course_sessions import plan_session
from tests.support.process import DATA_KEY, eventually
from tests.web.conftest import check_accessibility, sign_in, site_of
from tests.web.controls import press_last, row_with
from tests.web.menus import choose_list, choose_more
from tests.web.steps.goal_board import figures
from tests.web.steps.mailbox import recipients
from tests.web.steps.members import add_interest, add_member, create, open_list


def send_form(system: System, unit: str, **changes: Any) -> None:
    person = {"name": "Linnéa Lindén", "phone": "+46701740631", "wish": "join", "consent": True}
    body = {"token": uuid4().hex, "unit": unit, **person, **changes}
    create(system, "membership", "/interest", body)


def answer(page: Page, name: str, label: str) -> None:
    page.get_by_role("button", name=f"Vad hände?: {name}").click()
    page.get_by_label(label).check()


def search(page: Page, text: str) -> None:
    page.get_by_role("searchbox").fill(text)
    press_last(page, "Sök")


@pytest.mark.story(4)
def test_officer_calls_invites_and_gives_newcomer_a_mentor(page: Page, embedded: System) -> None:
    unit = "2081"
    name = "Nora Nykvist"
    email = f"{uuid4().hex}@example.se"
    mentor = add_member(embedded, unit, "Maja Mentor", joined_on="2020-01-01", source="import")
    role = {"member_id": mentor, "unit": unit, "role": "mentor", "started_on": str(today())}
    create(embedded, "membership", "/roles", role)
    course = {"kind": "member_education", "title": "Ny i Borlänge", "unit": unit}
    occasion = {"unit": unit, "starts_on": str(today() + timedelta(days=14)), "mode": "physical"}
    course_id = create(embedded, "training", "/courses", course)
    create(embedded, "training", "/sessions", {**occasion, "course_id": course_id, "capacity": 9})
    # Both join in this year, whatever the day is. Nobody calls the first.
    add_member(embedded, unit, "Ove Oringd", joined_on=f"{today().year}-01-01")
    member = add_member(embedded, unit, name, phone="+46701740651", email=email)
    sign_in(page, embedded, "welcome_officer", unit, name="Vilma Värd")
    # In the first week of January, the first can still be called in time.
    is_late = today().timetuple().tm_yday > 8
    welcomed = figures(embedded, unit)["members_welcomed"]
    assert welcomed.value == (0 if is_late else None)
    assert welcomed.split == {"due": 2, "waiting": 1 if is_late else 2}

    page.goto("/calls?list=newcomers")
    first = page.get_by_role("row").filter(has=page.get_by_role("rowheader")).first
    expect(first).to_contain_text(re.compile(f"{name}.*Välkomstsamtal", re.DOTALL))
    expect(first.get_by_role("link", name=name)).to_have_attribute("href", f"/members/{member}")
    answer(page, name, "Vi pratade")
    add_interest(page, "Skola")
    press_last(page, "Bjud in till kurs")
    page.get_by_role("dialog", name="Bjud in till kurs").get_by_label("Ny i Borlänge").check()
    press_last(page, "Bjud in 1 medlem")
    expect(page.get_by_role("dialog").get_by_text("på väg till en person.")).to_be_visible()
    press_last(page, "Välj mentor")
    page.get_by_role("button", name="Maja Mentor Ledig").click()
    expect(page.get_by_role("dialog")).to_have_count(1)
    press_last(page, "Spara")

    open_list(page, "Klara senaste 30 dagarna", 1)
    expect(row_with(page, name)).to_contain_text(
        re.compile("Har mentor.*Vi pratade.*Vilma Värd", re.DOTALL)
    )

    def read(path: str) -> Any:
        return embedded.call("GET", "membership", f"/members/{member}{path}").json()

    assert read("")["interests"] == ["skola"]
    assert read("/journey")["welcome_call"]["completed_on"] == str(today())
    eventually(lambda: email in recipients(embedded, "Ny i Borlänge"), "the invitation arrives")
    board = figures(embedded, unit)
    share = 0.5 if is_late else 1
    still_waiting = {} if is_late else {"waiting": 1}
    assert board["members_welcomed"].value == share
    assert board["members_welcomed"].split == {"due": 2, "met": 1} | still_waiting
    assert board["mentorships"] == 1
    page.goto("/goals")
    goal = page.locator("[data-goal=members_welcomed]")
    expect(goal).to_contain_text(
        re.compile(rf"Uppringda inom en vecka.*{share * 100:.0f}\s%", re.DOTALL)
    )
    goal.get_by_role("link").click()
    expect(page.get_by_text("Uppringda i tid")).to_be_visible()
    page.goto("/goals?goal=members_recruited")
    expect(page.locator("h1")).to_have_text("Värvade medlemmar")
    expect(page.get_by_role("main")).not_to_contain_text("i tid")


@pytest.mark.extended
def test_prospect_declines_is_brought_back_and_joins(page: Page, embedded: System) -> None:
    unit = unused_branch()
    name = "Linnéa Lindén"
    starts_at, ends_at = (rfc3339(now() + timedelta(hours=hours)) for hours in (48, 50))
    activity = {"unit": unit, "kind": "theme_meeting", "title": "Kafé", "mode": "physical"}
    times = {"starts_at": starts_at, "ends_at": ends_at}
    activity_id = create(embedded, "campaign", "/activities", {**activity, **times})
    send_form(embedded, unit)
    send_form(embedded, unit, wish="come", activity_id=activity_id)
    sign_in(page, embedded, unit=unit)
    before = figures(embedded, unit)
    page.goto("/calls")
    expect(row_with(page, name)).to_contain_text("Vill bli medlem")
    number = page.get_by_role("link", name="070-174 06 31")
    expect(number).to_have_attribute("href", "tel:+46701740631")
    press_last(page, "Ring nästa")
    expect(page.get_by_role("dialog", name=name)).to_contain_text(
        re.compile("Bli medlem.*Komma på möte.*Kafé", re.DOTALL)
    )
    message = re.compile(r"^sms:\+46701740631\?&body=Hej%20.*intresse")
    expect(page.get_by_role("link", name="Skicka sms")).to_have_attribute("href", message)

    page.get_by_label("Tackade nej").check()
    press_last(page, "Spara")
    expect(page.get_by_text("Ingen väntar i den här listan.")).to_be_visible()
    assert figures(embedded, unit)["prospects_asked"] == before["prospects_asked"] + 1
    open_list(page, "Klara senaste 30 dagarna", 1)
    press_last(page, f"Öppna: {name}")
    expect(page.locator("a[href^='sms:']")).to_have_count(0)
    press_last(page, "Ta bort: Tackade nej")
    expect(page.get_by_role("dialog")).to_contain_text("som om ingen hade ringt")
    press_last(page, "Ta bort")
    open_list(page, "Intresserade att ringa", 1)
    assert figures(embedded, unit) == before

    answer(page, name, "Blev medlem")
    press_last(page, "Registrera")
    open_list(page, "Nya att välkomna", 1)
    expect(row_with(page, name)).to_be_visible()
    assert figures(embedded, unit)["prospects_asked"] == before["prospects_asked"] + 1


@pytest.mark.extended
def test_welcome_is_recorded_and_undone_exactly(page: Page, embedded: System) -> None:
    unit = unused_branch()
    name = "Nour <b>Ny</b>"
    mentor = add_member(embedded, unit, "Maja Mentor", joined_on="2020-01-01", source="import")
    role = {"member_id": mentor, "unit": unit, "role": "mentor", "started_on": str(today())}
    create(embedded, "membership", "/roles", role)
    member = add_member(embedded, unit, name, interests=["klimat"])
    kinds = {"introduktion": "digital_introduction", "utbildning": "member_education"}
    offered = {step: plan_session(embedded, unit, kind) for step, kind in kinds.items()}
    # The mentor's role fulfils a commitment, which a job publishes later.
    eventually(
        lambda: figures(embedded, unit)["commitments_fulfilled"].value, "the role is counted"
    )
    sign_in(page, embedded, unit=unit)
    before = figures(embedded, unit)
    page.goto("/calls?list=newcomers")

    answer(page, name, "Svarade inte")
    press_last(page, "Klimat: Ta bort")
    add_interest(page, "Skola")
    for step, session_id in offered.items():
        page.get_by_label(f"Jag erbjöd {step}").select_option(session_id)
    press_last(page, "Välj mentor")
    page.get_by_role("button", name="Maja Mentor Ledig").click()
    page.get_by_role("textbox", name="Första sysslan").fill("Ring 070-174 06 05")
    press_last(page, "Spara")
    expect(page.get_by_text("”070-174 06 05” kan vara ett telefonnummer").last).to_be_visible()
    check_accessibility(page)
    page.get_by_role("textbox", name="Första sysslan").fill("Koka kaffe")
    press_last(page, "Spara")
    expect(page.get_by_text("Ingen väntar i den här listan.")).to_be_visible()
    assert figures(embedded, unit)["mentorships"] == before["mentorships"] + 1
    search(page, "nour")
    expect(row_with(page, name)).to_contain_text(
        re.compile("Koka kaffe.*Har mentor.*Svarade", re.DOTALL)
    )

    press_last(page, "Ångra")
    expect(page.get_by_text("Ångrat.")).to_be_visible()
    press_last(page, "Visa listan igen")
    press_last(page, f"Vad hände?: {name}")
    for step in offered:
        expect(page.get_by_label(f"Jag erbjöd {step}")).to_be_visible()
    stored = embedded.call("GET", "membership", f"/members/{member}").json()
    assert stored["interests"] == ["klimat"]
    assert figures(embedded, unit) == before


@pytest.mark.extended
def test_district_reaches_every_fee_and_sees_who_leaves(page: Page, embedded: System) -> None:
    fee = {"joined_on": "2020-01-01", "source": "import", "paid_until": "2021-01-01"}
    for name in ("Alex Avgift", "Bo Avgift", "Cia Avgift"):
        add_member(embedded, "0980", name, **fee)
    page.route(
        "**/call-list?*",
        lambda route: route.continue_(url=route.request.url.replace("limit=50", "limit=2")),
    )
    sign_in(page, embedded, unit="gotland", paid_until=str(today()))
    page.goto("/")
    line = page.get_by_role("link", name="Börja ringa")
    count = line.get_attribute("data-count")
    line.click()
    expect(page.get_by_role("button", name=f"Lista: Era att ringa ({count})")).to_be_visible()

    page.goto("/calls?list=fees")
    expect(page.get_by_text("Visar 2 av 3")).to_be_visible()
    press_last(page, "Visa fler")
    expect(row_with(page, "Gotland")).to_have_count(3)

    answer(page, "Bo Avgift", "Vill lämna")
    press_last(page, "Spara")
    open_list(page, "Vill lämna", 1)
    expect(row_with(page, "Bo Avgift")).to_be_visible()
    expect(page.get_by_text("Be den som sköter medlemsregistret")).to_be_visible()


@pytest.mark.extended
def test_party_gets_a_branchs_calls_only_on_request(page: Page, embedded: System) -> None:
    unit = unused_branch()
    name = "Nils Närmast"
    sign_in(page, embedded, "welcome_officer", unit)
    send_form(embedded, unit, name=name)
    sign_in(page, embedded, unit="SE")
    with page.expect_response("**/call-list?*") as first:
        page.goto("/calls")
    assert unit not in {person["unit"] for person in first.value.json()["items"]}
    expect(page.get_by_role("button", name="Lista: Era att ringa")).to_be_visible()
    with page.expect_request(re.compile(r"/call-list\?.*list=all")):
        choose_list(page, "Alla att ringa")


@pytest.mark.extended
def test_menu_count_opens_everybody_who_is_due(page: Page, embedded: System) -> None:
    unit = unused_branch()
    add_member(embedded, unit, "Alex Avgift", joined_on="2020-01-01", paid_until="2021-01-01")
    add_member(embedded, unit, "Nora Nykvist", phone="+46701740652")
    send_form(embedded, unit)
    sign_in(page, embedded, unit=unit, joined_on="2020-01-01", paid_until=str(today()))
    page.set_viewport_size({"width": 390, "height": 844})
    page.goto("/calls")

    names = page.get_by_role("rowheader")
    expect(names).to_have_text(["Nora Nykvist", "Linnéa Lindén", "Alex Avgift"])
    expect(names.first).to_be_in_viewport()
    expect(page.locator(".shortcuts a[href='/calls']")).to_have_attribute("data-count", "3")
    expect(row_with(page, "Alex Avgift")).to_contain_text("Obetald avgift")
    check_accessibility(page)
    press_last(page, "Ring nästa")
    expect(page.get_by_role("dialog", name="Nora Nykvist")).to_contain_text("Välkomstsamtal")


@pytest.mark.extended
def test_show_more_save_and_undo_each_read_one_page(page: Page, embedded: System) -> None:
    unit = unused_branch()
    names = ["Ada Sida", "Bo Sida", "Cia Sida", "Dan Sida"]
    for day, name in enumerate(names, 1):
        add_member(embedded, unit, name, joined_on="2020-01-01", paid_until=f"2021-01-0{day}")
    reads: list[str] = []

    def read_one_row(route: Route) -> None:
        reads.append(route.request.url)
        route.continue_(url=route.request.url.replace("limit=50", "limit=1"))

    page.route("**/call-list?*", read_one_row)
    sign_in(page, embedded, unit=unit)
    page.goto("/calls?list=fees")
    rows = page.get_by_role("rowheader").get_by_role("link")
    for count in (2, 3):
        press_last(page, "Visa fler")
        expect(rows).to_have_text(names[:count])
    assert len(reads) == 3

    answer(page, "Cia Sida", "Vill lämna")
    press_last(page, "Spara")
    expect(rows).to_have_text(["Ada Sida", "Bo Sida", "Dan Sida"])
    press_last(page, "Ångra")
    expect(rows).to_have_text(names[:3])
    assert reads[3:] == [reads[2]] * 2

    # An undo that has failed once keeps the pages too.
    answer(page, "Cia Sida", "Vill lämna")
    press_last(page, "Spara")
    expect(rows).to_have_text(["Ada Sida", "Bo Sida", "Dan Sida"])
    page.context.set_offline(True)
    press_last(page, "Ångra")
    expect(page.locator(".toast")).to_contain_text("Inget svar från servern")
    page.context.set_offline(False)
    press_last(page, "Ångra")
    expect(page.locator(".toast")).to_contain_text("Ångrat.")
    expect(rows).to_have_text(names[:3])


@pytest.mark.extended
def test_bounced_address_and_do_not_call_are_tagged(page: Page, embedded: System) -> None:
    unit = unused_branch()
    about = {"joined_on": "2020-01-01", "paid_until": "2021-01-01", "email": "hemma@example.se"}
    bounced, quiet = (
        UUID(add_member(embedded, unit, name, phone=phone, **about))
        for name, phone in (("Rut Retur", "+46701740641"), ("Tyra Tyst", "+46701740642"))
    )
    with closing(database_of(embedded.running["membership"], "membership")) as database:
        bounce(database, Vaults(Cipher([DATA_KEY])).open(database), bounced)
        choose_calls(database, quiet, 1)
    sign_in(page, embedded, unit=unit)

    page.goto("/calls?list=fees")
    expect(row_with(page, "Rut Retur")).to_contain_text("Be om ny e-post")
    expect(row_with(page, "Tyra Tyst")).to_have_count(0)
    search(page, "Tyra")
    expect(row_with(page, "Tyra Tyst")).to_contain_text("Ring inte")
    press_last(page, "Öppna: Tyra Tyst")
    expect(page.get_by_role("dialog")).to_contain_text("har bett om att inte bli uppringd")
    expect(page.locator("a[href^='tel:'], a[href^='sms:']")).to_have_count(0)
    check_accessibility(page)


@pytest.mark.extended
def test_spam_is_discarded_without_the_real_request(page: Page, embedded: System) -> None:
    unit = unused_branch()
    for number in range(3):
        send_form(embedded, unit, name=f"Påhittad {number}", phone=f"+4670174064{number}")
    send_form(
        embedded, unit, name="Elak", phone=None, email="a?bcc=evil%40x.se&body=hej@example.org"
    )
    send_form(embedded, unit)
    sign_in(page, embedded, unit=unit)
    page.goto("/calls")
    encoded = "mailto:a%3Fbcc%3Devil%2540x.se%26body%3Dhej@example.org"
    expect(row_with(page, "Elak").get_by_role("link", name="@")).to_have_attribute("href", encoded)
    press_last(page, "Vad hände?: Elak")
    press_last(page, "Ta bort som skräp")
    expect(page.get_by_text("försvinner för gott")).to_be_visible()
    press_last(page, "Ta bort som skräp")
    expect(page.get_by_text("1 borttagen som skräp.")).to_be_visible()

    choose_more(page, "Rensa skräp")
    press_last(page, "Markera alla")
    page.get_by_role("checkbox", name="Linnéa Lindén").uncheck()
    check_accessibility(page)
    press_last(page, "Ta bort 3 markerade")
    press_last(page, "Ta bort som skräp")
    expect(page.get_by_role("rowheader")).to_have_text(["Linnéa Lindén"])


@pytest.mark.extended
def test_selecting_all_as_spam_shows_every_selected_row(page: Page, embedded: System) -> None:
    unit = unused_branch()
    send_form(embedded, unit)
    sign_in(page, embedded, unit=unit)

    def repeat_the_row(route: Route) -> None:
        listed = route.fetch().json()
        rows = [{**listed["items"][0], "id": str(uuid4())} for _ in range(51)]
        route.fulfill(json={**listed, "items": rows})

    page.goto("/calls")
    page.route("**/call-list?*list=requests*", repeat_the_row)
    choose_more(page, "Rensa skräp")
    press_last(page, "Markera alla")
    expect(page.get_by_role("button", name="Ta bort 51 markerade")).to_be_visible()
    expect(page.get_by_role("rowheader")).to_have_count(51)


@pytest.mark.extended
def test_officers_browser_stores_nothing_about_a_member(
    playwright: Playwright, embedded: System, tmp_path: Path
) -> None:
    unit = unused_branch()
    chance = random.Random(4)
    person = Person(chance)
    control = word(chance)
    create(embedded, "membership", "/members", person.joining(unit))
    # A whole browser also stores its history, and what was typed into forms.
    with playwright.chromium.launch_persistent_context(
        tmp_path, executable_path=browser_path(WHOLE_BROWSERS), args=OPTIONS, locale="sv-SE"
    ) as context:
        page = context.pages[0]
        page.set_default_timeout(60_000)
        sign_in(page, embedded, unit=unit)
        page.goto(f"{site_of(embedded)}/calls")
        search(page, person.family)
        press_last(page, f"Öppna: {person.name}")
        expect(page.get_by_role("dialog")).to_contain_text(person.name)
        page.evaluate("word => localStorage.control = word", control)
    by_file = Search([control, *person.marks()]).in_files(tmp_path)
    assert set().union(*by_file.values()) == {control}, by_file


@pytest.mark.extended
def test_landline_is_offered_no_text_message(page: Page, embedded: System) -> None:
    unit = unused_branch()
    send_form(embedded, unit, phone="+46846500400")
    sign_in(page, embedded, unit=unit)
    page.goto("/calls")
    press_last(page, "Ring nästa")
    expect(page.locator("dialog a[href='tel:+46846500400']")).to_be_visible()
    expect(page.locator("a[href^='sms:']")).to_have_count(0)


@pytest.mark.extended
def test_refused_joining_leaves_no_call_behind(page: Page, embedded: System) -> None:
    unit = unused_branch()
    name = "Linnéa Lindén"
    send_form(embedded, unit)
    sign_in(page, embedded, unit=unit)
    page.goto("/calls?list=prospects")
    answer(page, name, "Blev medlem")
    page.get_by_role("textbox", name="Telefon").fill("12")
    press_last(page, "Registrera")
    expect(page.get_by_role("textbox", name="Telefon")).to_have_attribute("aria-invalid", "true")

    page.get_by_label("Tackade nej").check()
    press_last(page, "Spara")
    open_list(page, "Klara senaste 30 dagarna", 1)
    page.get_by_role("link", name=name).click()

    history = page.locator(".card").filter(has=page.get_by_role("heading", name="Historik"))
    expect(history).to_contain_text("Tackade nej")
    expect(history).not_to_contain_text("Blev medlem")
