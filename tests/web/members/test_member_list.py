"""Officers work from the lists on `/members`."""

import csv
from datetime import timedelta
from typing import Any

import pytest
from playwright.sync_api import Page, Route, expect

from infra.localisation.clock import now, rfc3339, today
from services.membership.register.lists.list_export import MAX_EXPORTED_MEMBERS
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.workbooks import cells
from tests.web.conftest import DESK, check_accessibility, sign_in
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended

# Nordmaling and Norsjö, which no other test uses.
BRANCH = "2401"
SMALL_BRANCH = "2417"

LONG_AGO = "2020-05-06"


def create(system: System, service: str, path: str, **body: Any) -> Any:
    return ok(system.call("POST", service, path, body))


def test_chair_pages_filters_searches_exports_and_writes(page: Page, embedded: System) -> None:
    association = {"code": f"{BRANCH}-by", "name": "Byn", "kind": "association", "parent": BRANCH}
    create(embedded, "membership", "/units", **association)
    common = {"unit": BRANCH, "source": "import", "joined_on": LONG_AGO}
    asa = {"name": "Åsa Provgren", "email": "asa.nordmaling@example.org", "interests": ["skola"]}
    people = [
        {**asa, "unit": association["code"], "joined_on": str(today()), "phone": "0701740611"}
    ]
    people += [{"name": f"Medlem {number:02}"} for number in range(50)]
    create(embedded, "membership", "/members/batch", items=[common | person for person in people])
    sign_in(page, embedded, unit=BRANCH, name="Zara Testberg", joined_on=LONG_AGO)
    page.set_viewport_size(DESK)
    names = page.locator("tbody th")
    recipients = page.get_by_label("Mottagare i").locator("option:checked")

    page.goto("/members")
    expect(page.get_by_text("Visar 50 av 52")).to_be_visible()
    page.get_by_role("button", name="Visa fler").click()
    expect(names.nth(50)).to_have_text("Zara Testberg")
    expect(page.locator("tbody tr").last).to_contain_text("Byn")
    page.get_by_role("searchbox").fill("asa prov")
    page.keyboard.press("Enter")
    expect(names).to_have_text(["Åsa Provgren"])
    assert "prov" not in page.url
    page.get_by_role("button", name="Visa listan igen").click()
    page.get_by_label("Intresse").select_option("skola")
    page.reload()
    expect(names).to_have_text(["Åsa Provgren"])
    expect(page.get_by_role("button", name="Lista: Alla (1)")).to_be_visible()

    choose_more(page, "Exportera listan")
    with page.expect_download() as download:
        page.get_by_role("dialog").get_by_role("button", name="Exportera").click()
    assert [row[0] for row in cells(download.value.path().read_bytes())] == ["Namn", asa["name"]]

    page.get_by_role("button", name="Skriv").click()
    expect(recipients).to_have_text("Alla medlemmar · Intresse: Skola")
    expect(page.locator(".audience")).to_have_text("1 medlem får mejlet")
    page.set_viewport_size({"width": 390, "height": 844})
    page.goto("/members")
    expect(names.nth(3)).to_be_in_viewport()
    check_accessibility(page)
    page.get_by_role("button", name="Filtrera").click()
    expect(page.get_by_label("Intresse")).to_be_visible()
    for name in ("Medlem 00", "Medlem 01"):
        page.get_by_label(f"Välj {name}").check()
    page.get_by_role("button", name="Skriv").click()
    expect(recipients).to_have_text("2 valda medlemmar")
    expect(page.locator(".audience")).to_contain_text("Saknar e-postadress: 2")


def test_list_that_is_too_long_for_excel_comes_as_csv(page: Page, embedded: System) -> None:
    def overstate_count(route: Route) -> None:
        route.fulfill(json=route.fetch().json() | {"all": MAX_EXPORTED_MEMBERS + 1})

    unit = unused_branch()
    dialog = page.get_by_role("dialog")
    Member(embedded, unit, name="Åsa Öberg", member_number="00417")
    sign_in(page, embedded, "registrar", unit, name="Rut Käll", member_number="00418")
    page.route("**/member-list/counts?*", overstate_count)
    page.goto("/members")

    choose_more(page, "Exportera listan")
    expect(dialog).to_contain_text("blir en CSV-fil")
    with page.expect_download() as download:
        dialog.get_by_role("button", name="Exportera").click()

    assert download.value.suggested_filename.endswith(".csv")
    rows = csv.DictReader(download.value.path().read_text("utf-8").splitlines())
    numbers = {row["Namn"]: row["Medlemsnummer"] for row in rows}
    assert numbers == {"Åsa Öberg": "00417", "Rut Käll": "00418"}


def test_welcome_officer_registers_and_invites_member(page: Page, embedded: System) -> None:
    starts_at = now() + timedelta(days=9)
    times = {"starts_at": rfc3339(starts_at), "ends_at": rfc3339(starts_at + timedelta(hours=1))}
    where = {"unit": SMALL_BRANCH, "mode": "remote", "link": "https://example.se/rum", **times}
    create(embedded, "campaign", "/activities", kind="theme_meeting", title="Byskolan", **where)
    course = create(
        embedded, "training", "/courses", unit=SMALL_BRANCH, kind="academy", title="Tala"
    )
    create(embedded, "training", "/sessions", course_id=course["id"], open=False, **where)
    sign_in(page, embedded, "welcome_officer", SMALL_BRANCH, joined_on=LONG_AGO)

    page.goto("/members")
    page.get_by_role("button", name="Ny medlem").click()
    page.get_by_role("dialog").get_by_label("Namn").fill("Nils Provén")
    page.get_by_role("button", name="Lägg till medlemmen").click()
    page.wait_for_url("/members/*")
    page.goto("/members?list=new")
    page.get_by_label("Välj Nils Provén").check()
    expect(page.get_by_text("Välkomstsamtal")).to_be_visible()
    expect(page.get_by_text("Förening")).to_have_count(0)
    expect(page.get_by_role("button", name="Skriv")).to_have_count(0)
    for kind, title in (("möte", "Byskolan"), ("kurs", "Tala")):
        page.get_by_role("button", name=f"Bjud in till {kind}").click()
        page.get_by_role("dialog").get_by_label(title).check()
        page.get_by_role("button", name="Bjud in 1 medlem").click()
        expect(page.get_by_role("dialog")).to_have_count(0)
        expect(page.get_by_text("når ingen med e-post. En person saknar")).to_be_visible()

    messages = embedded.call("GET", "mail", f"/messages?unit={SMALL_BRANCH}").json()["items"]
    assert {message["subject"] for message in messages} == {"Byskolan", "Tala"}
