"""Templates for activities, the annual plans that are made of them, and the conference."""

import pytest

from infra.localisation.clock import today
from tests.web.conftest import sign_in
from tests.web.controls import field, press, press_action
from tests.web.menus import choose_more
from tests.web.steps.activities import call, just_ended

pytestmark = pytest.mark.extended

TEMPLATES = "screens/calendar/templates/"
PLANS = "screens/calendar/annual_plans/"
DISTRICT = "skane"
TITLE = "Bokbord"
VERSIONS = {
    "campaign.template_version but the last": "The edit is a version of its own.",
    "campaign.template_version.id": "Only the first version has the template's id.",
}
CHANGE_COUNT = {"campaign.annual_plan_entry.change_count": "The edit is a change of its own."}


@pytest.fixture
def template_id(embedded):
    body = {"unit": DISTRICT, "title": TITLE, "kind": "social", "material": "Kaffe"}
    return call(embedded, "/templates", body)["id"]


@pytest.fixture
def owner(page, embedded):
    return sign_in(page, embedded, unit=DISTRICT)


@pytest.fixture
def template_url(owner, template_id):
    return f"/activities/templates/{template_id}"


def add_draft(system, template_id, year):
    term = {"starts_on": f"{year}-01-01", "ends_on": f"{year}-12-31"}
    plan = call(system, "/annual-plans", {"unit": DISTRICT, "title": "Årshjul", **term})
    days = {"from": term["starts_on"], "to": term["ends_on"]}
    entry = {"template_id": template_id, "title": TITLE, "units": [DISTRICT], **days}
    call(system, f"/annual-plans/{plan['id']}/entries", entry)
    return f"/annual-plans/{plan['id']}"


@pytest.fixture
def draft(embedded, template_id):
    return add_draft(embedded, template_id, today().year)


@pytest.fixture
def published(embedded, draft):
    call(embedded, f"{draft}/publish", {})


def name_field(page):
    return page.get_by_role("textbox", name="Namn")


def material_field(page):
    return page.get_by_role("textbox", name="Material")


def open_more(page, within="main > .heading"):
    page.locator(f"{within} .more > button").click()


@pytest.mark.action(TEMPLATES + "material:addTemplate:save")
def test_new_template(trial, page, owner):
    def fill():
        press(page, "Ny mall")
        name_field(page).fill(TITLE)

    trial(
        "/activities/templates",
        fill,
        "Spara",
        lambda: material_field(page).fill("Ta med böcker."),
        history=VERSIONS,
    )


@pytest.mark.action(TEMPLATES + "material:changeTemplate:change")
def test_changed_template(trial, page, template_url):
    def fill():
        choose_more(page, "Ändra")
        material_field(page).fill("Te")

    trial(template_url, fill, "Spara", lambda: name_field(page).fill("Bokcafé"), history=VERSIONS)


@pytest.mark.action(TEMPLATES + "material:reviewTemplate:change")
def test_review(trial, page, template_url):
    def fill():
        press(page, "Lämna omdöme")
        field(page, "4 – Bra").check()

    trial(template_url, fill, "Spara", field(page, "3 – Godkänt").check)


@pytest.mark.action(TEMPLATES + "template:renderOwnerMenuItems:button")
def test_sharing(trial, page, template_url):
    trial(template_url, lambda: open_more(page), "Dela med hela partiet")


@pytest.mark.action(TEMPLATES + "template:renderOwnerMenuItems:button2")
def test_letting_members_host(trial, page, template_url):
    trial(template_url, lambda: open_more(page), "Låt medlemmar ordna mötet")


@pytest.mark.action(TEMPLATES + "template:renderOwnerMenuItems:save")
def test_takedown(trial, page, template_url):
    def fill():
        choose_more(page, "Ta ner")
        field(page, "Allt").check()

    trial(template_url, fill, "Ta ner", field(page, "Bara omdömena").check)


@pytest.mark.action(TEMPLATES + "page:addKind:save")
def test_new_kind(trial, page, embedded):
    sign_in(page, embedded, unit="SE")

    def fill():
        choose_more(page, "Ny typ av möte")
        name_field(page).fill("Filmkväll")

    trial("/activities/templates", fill, "Spara", lambda: name_field(page).fill("Bokkväll"))


@pytest.mark.action(PLANS + "editor:beginAnnualPlan:button")
def test_empty_draft(trial, page, owner):
    trial("/plan/edit", lambda: press(page, "Börja med ett tomt"), "Skapa utkast")


@pytest.mark.action(PLANS + "editor:beginAnnualPlan:button")
def test_copied_draft(trial, page, embedded, owner, template_id):
    add_draft(embedded, template_id, today().year - 1)
    trial("/plan/edit", lambda: press(page, "Kopiera Årshjul"), "Skapa utkast")


@pytest.mark.action(PLANS + "editor:publish:button")
def test_publishing(trial, owner, draft):
    trial("/plan/edit", None, "Publicera")


@pytest.mark.action(PLANS + "editor:unpublish:button")
def test_unpublishing(trial, page, owner, published):
    trial("/plan/edit", lambda: open_more(page, ".card"), "Ta tillbaka publiceringen")


@pytest.mark.action(PLANS + "entry_forms:addEntry:save")
def test_new_entry(trial, page, owner, draft):
    def fill():
        press(page, "Ny punkt")
        page.get_by_role("combobox", name="Mall").select_option(label=TITLE)

    trial(
        "/plan/edit", fill, "Spara", lambda: name_field(page).fill("Bokcafé"), history=CHANGE_COUNT
    )


@pytest.mark.action(PLANS + "entry_forms:changeEntry:change")
def test_changed_entry(trial, page, embedded, owner, draft, template_id):
    call(embedded, f"/templates/{template_id}/versions", {"material": "Te"})

    def fill():
        press(page, f"Ändra: {TITLE}")
        name_field(page).fill("Bokcafé")

    keep_material = page.get_by_label("Mallen har ändrats").uncheck
    trial("/plan/edit", fill, "Spara", keep_material, history=CHANGE_COUNT)


@pytest.mark.action(PLANS + "entry_forms:setWithdrawn:button")
def test_withdrawn_entry(trial, owner, draft):
    trial("/plan/edit", None, "Ta bort")


@pytest.mark.action(PLANS + "adaptations:openAdaptationForm:change")
def test_adapted_entry(trial, page, embedded, published):
    sign_in(page, embedded)

    def fill():
        press(page, TITLE)
        press_action(page, "Anpassa")
        name_field(page).fill("Bokcafé")

    trial("/plan", fill, "Spara", lambda: material_field(page).fill("Te"))


@pytest.mark.action(PLANS + "adaptations:setDropped:button")
def test_dropped_entry(trial, page, embedded, published):
    sign_in(page, embedded)
    trial("/plan", lambda: press(page, TITLE), "Stryk hos oss")


@pytest.mark.action(PLANS + "conference:recordPresence:button")
def test_presence_at_the_conference(trial, page, embedded):
    body = {"unit": "SE", "kind": "conference", "title": "Konferens", "mode": "physical"}
    year = call(embedded, "/activities", {**body, **just_ended()})["held_on"][:4]
    sign_in(page, embedded)

    def fill():
        page.locator("tbody").get_by_role("checkbox").check()
        press(page, "Anteckna närvaro")

    trial(f"/plan/conference?year={year}", fill, "Anteckna närvaro")
