"""People sign in at `/start`, with a mailed code or a passkey."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.client import Member
from tests.conftest import System
from tests.support.secret_mail import code_other_than, code_sent_to, invitation_sent_to
from tests.web.conftest import add_authenticator, check_accessibility, new_page, site_of
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

pytestmark = pytest.mark.extended

BRANCH = "2418"
"""Malå."""

SIGN_IN = "Logga in med nyckel"


def test_couple_chooses_a_person_after_the_code(page: Page, embedded: System) -> None:
    email = f"{uuid4().hex}@example.se"
    Member(embedded, BRANCH, name="Ali Provberg", email=email)
    bea = Member(embedded, BRANCH, name="Bea <b>Provberg</b>", email=email)
    page.goto("/")
    expect(page.get_by_role("button", name=SIGN_IN)).to_be_visible()
    expect(page.get_by_role("button", name="konto hos partiet")).to_have_count(0)
    ask_for_code(page, email)
    code = code_sent_to(embedded, email)
    page.reload()
    enter_sign_in_code(page, code_other_than(code))
    expect(page.get_by_role("alert")).to_contain_text("Koden stämmer inte")
    check_accessibility(page)
    enter_sign_in_code(page, code)
    page.get_by_role("button", name=bea.name).click()
    expect(page.locator("h1")).to_have_text("Hej Bea")
    own_pages = ["Hem", "Kalender", "Påverka", "Hjälp till", "Mina uppgifter"]
    expect(page.get_by_role("navigation").get_by_role("link")).to_have_text(own_pages)
    page.get_by_role("link", name="Mina uppgifter").click()
    expect(page.get_by_role("definition").first).to_have_text(bea.name)
    page.goto("/goals")
    expect(page.locator("h1")).to_have_text("Du har inte behörighet till den här sidan")
    page.get_by_role("button", name="Logga ut").click()
    expect(page.get_by_label("E-postadress")).to_be_visible()


def test_spent_code_is_replaced_and_opens_no_role(page: Page, embedded: System) -> None:
    officer = Member(embedded, BRANCH)
    officer.appoint("study_organiser", BRANCH)
    page.goto("/goals")
    ask_for_code(page, officer.email)
    wrong = code_other_than(code_sent_to(embedded, officer.email))
    for _ in range(5):
        enter_sign_in_code(page, wrong)
    expect(page.get_by_role("alert")).to_contain_text("provad för många gånger")
    page.get_by_role("button", name="Skicka en ny kod").click()
    expect(page.get_by_role("alert")).to_have_text("En ny kod är på väg.")
    enter_sign_in_code(page, code_sent_to(embedded, officer.email))
    expect(page.get_by_text("Ett uppdrag är låst: Studieorganisatör, Malå")).to_be_visible()
    page.get_by_role("link", name="Logga in för ditt uppdrag").click()
    expect(page.get_by_role("button", name=SIGN_IN)).to_be_visible()


def test_invitation_creates_the_passkey_that_signs_in(page: Page, embedded: System) -> None:
    officer = Member(embedded, BRANCH, name="Cleo Testdal")
    officer.appoint("registrar", BRANCH)
    link = f"/start#i={invitation_sent_to(embedded, officer.email)}"
    device = add_authenticator(page)
    page.goto(f"{embedded.url('access')}{link}).")
    page.get_by_role("link", name="Fortsätt på localhost").click()
    expect(page.locator("h1")).to_have_text("Välkommen, Cleo Testdal")
    expect(page.get_by_text("Registeransvarig i Malå")).to_be_visible()
    device("setUserVerified", isUserVerified=False)
    page.get_by_role("button", name="Skapa nyckel").click()
    expect(page.get_by_role("alert")).to_contain_text("Det avbröts")
    check_accessibility(page)
    device("setUserVerified", isUserVerified=True)
    page.get_by_role("button", name="Skapa nyckel").click()
    page.get_by_role("button", name="Mer", exact=True).click()
    expect(page.get_by_role("link", name="Cleo Testdal Registeransvarig")).to_be_visible()
    page.get_by_role("button", name="Logga ut").click()
    expect(page.get_by_role("button", name=SIGN_IN)).to_be_visible()

    page.goto(link)
    expect(page.get_by_role("alert")).to_have_text("Inbjudan gäller inte")
    page.goto("/me")
    page.get_by_label("Det här är min egen telefon eller dator").check()
    with page.expect_response("**/me/token") as renewal:
        page.get_by_role("button", name=SIGN_IN).click()
    assert renewal.value.json()["is_own_device"]
    expect(page.locator("h1")).to_have_text("Hej Cleo")
    for elsewhere in ("//evil.example", "/%5Cevil.example", "@evil.example", "javascript:1"):
        page.goto(f"/start?next={elsewhere}", wait_until="commit")
        page.wait_for_url(f"{site_of(embedded)}/", wait_until="commit")


def test_browser_without_passkeys_says_so(browser: Browser, embedded: System) -> None:
    with new_page(browser, embedded, reuse=False) as page:
        page.add_init_script("delete window.PublicKeyCredential")
        page.goto("/start")
        expect(page.get_by_text("Den här webbläsaren kan inte använda nycklar")).to_be_visible()
        expect(page.get_by_label("E-postadress")).to_be_visible()
