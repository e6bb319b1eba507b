"""Areas, election districts, canvasses and their phones."""

from datetime import timedelta

import pytest

from infra.localisation import clock
from tests.access.client import Device, ok
from tests.campaign.areas.shapes import square
from tests.support.door_reports import tallied_doors
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press_action
from tests.web.menus import choose_more
from tests.web.steps.doors import COLUMNS, borders, choose_file, district, take_area, workbook

UNIT = "1280"
SCREENS = "screens/campaign/"
HOUSE = {"label": "Ågatan 1", "floors": 2, "doors": 2}
FILE = "Fil från Valmyndigheten"
DIGEST = {"campaign.area.digest": "It recognises a repetition of the first version."}


@pytest.fixture(autouse=True)
def officer(page, embedded):
    sign_in(page, embedded, "programme_officer")


def add_area(system, **details):
    body = {"unit": UNIT, "name": "Byn", **(details or {"entrances": [HOUSE]})}
    return ok(system.call("POST", "campaign", "/areas", body))["id"]


def start_canvass(system, phones):
    """Give each phone an area and three conversations, and return their assignments."""
    until = clock.rfc3339(clock.now() + timedelta(hours=3))
    link = {"unit": UNIT, "until": until, "devices": 5}
    token = ok(system.call("POST", "access", "/canvass-links", link))["token"]
    report = {"unit": UNIT, "arena": "door", "held_on": str(clock.today()), "count": 3}
    assignments = []
    for _ in range(phones):
        add_area(system)
        assignments.append(take_area(system, token))
        ok(system.call("POST", "campaign", "/conversations", report, assignments[-1]["token"]))
    return assignments


def add_district(system):
    feature = district("12800101", "Öarna", square(), square(510_000))
    districts = [{"code": "12800101", "name": "Öarna", "geometry": feature["geometry"]}]
    body = {"unit": UNIT, "districts": districts}
    ok(system.call("PUT", "campaign", "/election-districts", body))


@pytest.mark.extended
@pytest.mark.action(SCREENS + "area_form:createArea:save")
def test_new_area(trial, page):
    def fill():
        click(page, "Nytt område")
        field(page, "Namn").fill("Centrum")
        field(page, "Adress eller trappuppgång").fill("Ågatan 1")
        field(page, "Våningar").fill("2")
        field(page, "Dörrar per våning").fill("2")

    trial(
        "/doors", fill, "Spara området", lambda: field(page, "Våningar").fill("3"), history=DIGEST
    )


@pytest.mark.extended
@pytest.mark.action(SCREENS + "area_form:changeArea:change")
def test_change_area(trial, page, embedded):
    def fill():
        press_action(page, "Ändra")
        field(page, "Våningar").fill("3")

    def edit():
        field(page, "Våningar").fill("4")
        field(page, "Namn").fill("Centrum")

    trial(f"/doors/areas/{add_area(embedded)}", fill, "Spara området", edit)


@pytest.mark.extended
@pytest.mark.action(SCREENS + "area:deleteArea:button")
def test_delete_area(trial, page, embedded):
    trial(f"/doors/areas/{add_area(embedded)}", lambda: choose_more(page, "Ta bort"), "Ta bort")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "status:takeBack:button")
def test_take_back_area(trial, page, embedded):
    (assignment,) = start_canvass(embedded, phones=1)
    url = f"/doors/areas/{assignment['area_id']}"
    trial(url, lambda: press_action(page, "Ta tillbaka"), "Ta tillbaka")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "status:reopen:button")
def test_reopen_area(trial, page, embedded):
    (assignment,) = start_canvass(embedded, phones=1)
    path = f"/areas/{assignment['area_id']}"
    ok(embedded.call("POST", "campaign", f"{path}/release", {"reason": "done"}))
    trial(f"/doors{path}", lambda: press_action(page, "Dela ut igen"), "Dela ut igen")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "status:beginRound:button")
def test_next_round(trial, page, embedded):
    label = "Börja nästa omgång"
    trial(f"/doors/areas/{add_area(embedded)}", lambda: press_action(page, label), label)


@pytest.mark.action(SCREENS + "import/addresses:openAddressForm:save")
def test_addresses_divide_an_area(trial, page, embedded):
    def fill():
        click(page, "Läs in adresser")
        field(page, "Adresser, en per rad").fill("Ågatan 1; 5; 10\nÅgatan 2; 5; 10")

    def edit():
        field(page, "Namn").fill("Centrum")

    url = f"/doors/areas/{add_area(embedded, door_count=800)}"
    trial(url, fill, "Skapa områden", edit, no_again="The area has its addresses.")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "import/addresses:openAddressForm:save")
def test_addresses_from_a_file_with_chosen_columns(trial, page):
    def fill():
        choose_more(page, "Läs in adresser")
        field(page, "Namn").fill("Centrum")
        choose_file(page, "Hämta listan från en fil", b"Adress;Plan\nStorgatan 1;2\nStorgatan 2;3")
        page.get_by_text("Kolumner:").click()
        field(page, "Plan").select_option("floors")

    trial(
        "/doors",
        fill,
        "Skapa områden",
        lambda: field(page, "Namn").fill("Norr"),
        no_again="The unit has the addresses.",
    )


@pytest.mark.extended
@pytest.mark.action(SCREENS + "import/addresses:openAddressForm:save")
def test_addresses_that_overlap_an_earlier_list(trial, page, embedded):
    add_area(embedded)

    def fill():
        choose_more(page, "Läs in adresser")
        field(page, "Namn").fill("Byn")
        field(page, "Adresser, en per rad").fill(f"{HOUSE['label']}\nKyrkvägen 2")

    trial(
        "/doors",
        fill,
        "Skapa områden",
        lambda: field(page, "Namn").fill("Norr"),
        no_again="The unit has the addresses.",
    )


@pytest.mark.extended
@pytest.mark.action(SCREENS + "districts/district:openDistrict:button")
def test_areas_from_a_district(trial, page, embedded):
    add_district(embedded)
    trial("/doors/districts", lambda: click(page, "Öppna: Öarna"), "Gör ett område utan adresser")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "districts/forms:openBordersForm:change")
def test_borders(trial, page):
    def choose(name):
        choose_file(page, FILE, borders(district("12800101", name, square())))

    def fill():
        click(page, "Läs in gränser")
        choose("Öarna")

    trial("/doors/districts", fill, "Läs in", lambda: choose("Skogsbyn"))


@pytest.mark.extended
@pytest.mark.action(SCREENS + "districts/forms:openResultsForm:change")
def test_election_results(trial, page, embedded):
    add_district(embedded)
    results = workbook([*COLUMNS[:-1], "Vi"], ["12800101", "Öarna", 1000, 810, 800, 400])

    def fill():
        click(page, "Läs in valresultat")
        field(page, "Vilket val?").fill("Valet")
        choose_file(page, FILE, results)
        field(page, "Vi").select_option("party")

    trial("/doors/districts", fill, "Läs in", lambda: field(page, "Vilket val?").fill("Omvalet"))


@pytest.mark.extended
@pytest.mark.action(SCREENS + "canvass:Canvass.start:save")
@pytest.mark.parametrize("has_campaign", [False, True])
def test_start_canvass(trial, page, embedded, has_campaign):
    url = "/doors"
    if has_campaign:
        add_area(embedded)
        body = {"unit": UNIT, "name": "Maj", "method": "door_knocking", "starts_on": "2024-01-01"}
        url = f"/doors/campaigns/{ok(embedded.call('POST', 'campaign', '/campaigns', body))['id']}"

    def shown_code_works_or_a_new_one_is_offered():
        if page.get_by_role("dialog").count():
            address = page.get_by_role("dialog").get_by_role("textbox").input_value()
            assert Device(embedded).preview(address.partition("#k=")[2]).json()["state"] == "open"
        else:
            assert page.get_by_role("button", name="Visa en ny kod").is_visible()

    trial(
        url,
        lambda: click(page, "Starta dörrknackningen"),
        "Starta dörrknackningen",
        lambda: field(page, "Högsta antal telefoner").fill("20"),
        no_again="The page offers a new code for the canvass that is on.",
        check=shown_code_works_or_a_new_one_is_offered,
        or_says="koden kom inte fram",
        until_reload="Only the page that has made the secret code can show it again.",
    )


@pytest.mark.extended
@pytest.mark.action(SCREENS + "canvass:Canvass.end:button")
def test_end_canvass(trial, page, embedded):
    start_canvass(embedded, phones=2)
    trial("/doors", lambda: click(page, "Avsluta dörrknackningen"), "Avsluta dörrknackningen")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "withdraw:openWithdrawForm:save")
@pytest.mark.parametrize("is_whole_link", [False, True])
def test_withdraw_phone(trial, page, embedded, is_whole_link):
    start_canvass(embedded, phones=2)

    def fill():
        press_action(page, "Stäng av")
        page.get_by_label("Stryk rapporterna").check()
        page.get_by_label("Alla 2 telefoner").set_checked(is_whole_link)

    trial("/doors/phones", fill, "Bekräfta", lambda: field(page, "Frigör områdena").uncheck())


@pytest.mark.extended
@pytest.mark.action(SCREENS + "results/day:voidReports:button")
def test_void_reports_of_a_day(trial, page, embedded):
    (phone,) = start_canvass(embedded, phones=1)
    doors = tallied_doors(UNIT, phone["area_id"], conversation=2, declined=1)
    ok(embedded.call("POST", "campaign", "/phone-reports", doors, phone["token"]))
    trial("/doors/day", lambda: press_action(page, "Stryk rapporterna"), "Stryk rapporterna")


@pytest.mark.extended
@pytest.mark.action(SCREENS + "results/day:voidReports:button")
def test_void_reports_of_one_canvass(trial, page, embedded):
    (phone,) = start_canvass(embedded, phones=1)
    report = {"unit": UNIT, "arena": "door", "held_on": str(clock.today())}
    without_canvass = {**report, "logged_by": phone["assignee"]}
    ok(embedded.call("POST", "campaign", "/conversations", without_canvass))
    button = page.get_by_role("button", name="dörrknackningen från")
    trial("/doors/day", button.click, "Stryk rapporterna")
