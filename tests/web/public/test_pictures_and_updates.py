"""Officers choose what the public pages show: pictures, updates and the number of members."""

import re
from datetime import timedelta

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.images import SVG, as_file, plain_file
from tests.web.conftest import check_accessibility, sign_in
from tests.web.steps.petitions import start_petition

pytestmark = pytest.mark.extended

BRANCH = unused_branch()


def upload(page: Page, file: bytes, content_type: str) -> None:
    page.get_by_label("Bildfil").set_input_files(
        {"name": "bild", "mimeType": content_type, "buffer": file}
    )
    page.get_by_label("Beskriv bilden").fill("En buss")
    page.get_by_role("button", name="Spara").click()


def test_petition_gets_a_picture_and_an_update(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "programme_officer", BRANCH)
    page.goto("/")
    start_petition(page)
    page.get_by_role("button", name="Ladda upp en bild").click()
    upload(page, SVG, "image/svg+xml")
    expect(page.get_by_role("dialog").get_by_role("alert")).to_contain_text("SVG går inte")
    # The service would refuse this many pixels, so the browser must shrink even a small file.
    upload(page, as_file(Image.new("L", (5000, 3000)), "JPEG"), "image/jpeg")
    expect(page.get_by_alt_text("En buss")).to_have_js_property("naturalWidth", 600)

    page.get_by_role("button", name="Skriv en uppdatering").click()
    page.get_by_label("Vad har hänt?").fill("Regionen har svarat.")
    page.get_by_role("button", name="Publicera").click()
    expect(page.locator(".item-list")).to_contain_text("Regionen har svarat.")
    check_accessibility(page)


def test_chair_chooses_the_picture_and_the_member_count(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", BRANCH)
    page.goto("/roles")
    page.get_by_role("button", name="Visa ett avrundat antal medlemmar").click()
    page.get_by_role("button", name="Dölj antalet medlemmar").click()
    expect(page.get_by_text("Sidan visar inte hur många")).to_be_visible()

    page.get_by_role("button", name="Ladda upp en bild").click()
    upload(page, plain_file(), "image/png")
    expect(page.get_by_alt_text("En buss")).to_be_visible()
    page.get_by_role("button", name="Ta bort bilden").click()
    page.get_by_role("dialog").get_by_role("button", name="Ta bort bilden").click()
    expect(page.get_by_alt_text("En buss")).to_have_count(0)
    check_accessibility(page)


def test_chair_takes_down_a_petition(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "chair", BRANCH)
    page.goto("/")
    start_petition(page)
    page.get_by_role("button", name="Fler val").click()
    page.get_by_role("button", name="Ta ner").click()
    page.get_by_role("dialog").get_by_role("button", name="Ta ner").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Borttaget")


def test_chair_takes_down_a_statement(page: Page, embedded: System) -> None:
    body = {"unit": BRANCH, "question": "Vad vill vi?", "statements": ["Buss", "Tåg", "Förtal"]}
    times = {"opens_at": rfc3339(now()), "closes_at": rfc3339(now() + timedelta(days=1))}
    asked = embedded.call("POST", "campaign", "/consultations", body | times).json()
    sign_in(page, embedded, "chair", BRANCH)
    page.goto(f"/consultations/{asked['id']}")
    page.get_by_role("button", name="Fler val").click()
    page.get_by_role("button", name="Ta ner").click()
    page.get_by_label("Förtal").check()
    page.get_by_role("dialog").get_by_role("button", name="Ta ner").click()
    expect(page.locator(".item-list")).to_contain_text("Borttaget")


def test_repair_of_a_link_stays_on_the_site(page: Page) -> None:
    page.goto("/bli-medlem")
    site = page.evaluate("location.origin")
    page.goto(f"{site}//bli-medlem%2F0180@other.example/%23", wait_until="commit")
    expect(page).to_have_url(re.compile(f"^{site}/.*#$"))
