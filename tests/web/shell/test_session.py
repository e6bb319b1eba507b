"""A person's session in the frame and at `/me`: tokens, roles, confirmation and its end."""

import pytest
from playwright.sync_api import Page, expect

from tests.access.client import Member, ok
from tests.conftest import System
from tests.web.conftest import (
    DESK,
    add_authenticator,
    check_accessibility,
    share_cookies,
    sign_in,
    wait_until_loaded,
)
from tests.web.page_scripts import SLEEP
from tests.web.sessions import age_sessions

pytestmark = pytest.mark.extended

BRANCH = "2421"
"""Storuman."""


def is_reported_active(page: Page) -> bool:
    with page.expect_response("**/me/token") as renewal:
        page.evaluate(SLEEP)
    renewal.value.finished()
    return bool((renewal.value.request.post_data_json or {})["is_active"])


def test_only_touches_keep_the_session_and_its_end_clears(page: Page, embedded: System) -> None:
    officer = sign_in(page, embedded, "registrar", BRANCH)
    problem = {"type": "unauthorized", "status": 401}
    page.route("**/membership/me", lambda to: to.fulfill(status=401, json=problem), times=1)
    page.goto("/me")
    expect(page.locator("h1")).to_have_text("Hej Kim")
    wait_until_loaded(page)
    assert not is_reported_active(page)
    page.keyboard.press("Tab")
    assert is_reported_active(page)
    ok(officer.post("/access/sign-out"))
    page.evaluate(SLEEP)
    page.wait_for_url("/start?next=%2Fme")


def test_menu_and_links_choose_among_several_roles(page: Page, embedded: System) -> None:
    officer = sign_in(page, embedded, "programme_officer", BRANCH)
    officer.appoint("registrar", "vasterbotten")
    page.set_viewport_size(DESK)
    page.route("**/membership/me", lambda route: route.abort())
    person = page.locator(".person")
    page.goto("/")
    expect(person).to_have_text("Min sida Registeransvarig", use_inner_text=True)
    page.goto(f"/activities?unit={BRANCH}")
    expect(page.locator("h1")).to_have_text("Kalender")
    page.get_by_role("link", name="Översikt").click()
    expect(page.locator("h1")).to_have_text("Översikt")
    expect(person).to_contain_text("Verksamhetsansvarig")
    page.get_by_role("button", name="Byt uppdrag").click()
    check_accessibility(page)
    page.get_by_role("button", name="Välj: Västerbotten").click()
    expect(person).to_contain_text("Registeransvarig")
    officer.step_down()
    page.evaluate(SLEEP)
    expect(person).to_contain_text("Verksamhetsansvarig")


def test_link_does_not_switch_to_a_role_below_its_unit(page: Page, embedded: System) -> None:
    officer = sign_in(page, embedded, "treasurer", BRANCH)
    officer.appoint("programme_officer", "vasterbotten")
    page.goto("/activities?unit=vasterbotten")
    expect(page.locator("h1")).to_have_text("Kalender")

    page.goto("/members/import?unit=vasterbotten")

    expect(page.locator(".person")).to_contain_text("Verksamhetsansvarig")


def test_confirmation_repeats_the_request_and_sessions_end(page: Page, embedded: System) -> None:
    officer = Member(embedded, BRANCH)
    officer.appoint("registrar", BRANCH)
    ok(officer.accept())
    share_cookies(page, officer)
    add_authenticator(page)
    page.goto("/me/details")
    page.get_by_role("button", name="Lägg till en nyckel").click()
    remove = page.get_by_role("button", name="Ta bort")
    expect(remove).to_have_count(2)

    age_sessions(embedded, officer)
    page.reload()
    confirmation = page.get_by_role("dialog", name="Bekräfta att det är du")
    remove.first.click()
    page.get_by_role("dialog").get_by_role("button", name="Ta bort").click()
    confirmation.get_by_role("button", name="Avbryt").click()
    expect(page.get_by_text("Inget är gjort")).to_be_visible()
    remove.first.click()
    page.get_by_role("dialog").get_by_role("button", name="Ta bort").click()
    confirmation.get_by_role("button", name="Bekräfta med nyckel").click()
    expect(page.get_by_text("Nyckeln är borttagen.")).to_be_visible()
    assert officer.use_passkey().status_code == 404

    ok(officer.use_code())
    page.reload()
    page.get_by_role("heading", name="Här är du inloggad").click()
    page.get_by_role("button", name="Logga ut där").click()
    page.get_by_role("dialog").get_by_role("button", name="Logga ut där").click()
    expect(page.get_by_text("Den andra webbläsaren är utloggad.")).to_be_visible()
    assert officer.post("/access/me/token").status_code == 401


def test_member_sees_locked_role_and_who_read(page: Page, embedded: System) -> None:
    member = Member(embedded, BRANCH)
    member.appoint("study_organiser", BRANCH)
    ok(member.accept())
    member.appoint("study_organiser", "vasterbotten")
    reader = sign_in(page, embedded, "registrar", BRANCH, name="Eva Läsgren")
    headers = {"Authorization": f"Bearer {reader.session()['token']}", "X-Purpose": "Rätta adress"}
    address = f"{embedded.url('membership')}/members/{member.member_id}"
    ok(reader.http.get(address, headers=headers, timeout=90))
    share_cookies(page, member)
    page.goto("/me/details")
    expect(page.get_by_text("Öppna den nya inbjudan")).to_be_visible()
    page.get_by_role("heading", name="Vem har läst mina uppgifter?").click()
    row = page.get_by_role("row", name="Eva Läsgren")
    expect(row).to_contain_text("Registeransvarig, Storuman")
    expect(row).to_contain_text("Rätta adress")
