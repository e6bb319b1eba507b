"""Campaigns, reports of conversations, and workplaces."""

import pytest

from infra.localisation.clock import today
from tests.access.client import ok
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press_action
from tests.web.menus import choose_more

pytestmark = pytest.mark.extended

UNIT = "1280"
SCREENS = "screens/campaign/"


@pytest.fixture(autouse=True)
def chair(page, embedded):
    sign_in(page, embedded)


def create(system, path, **body):
    return ok(system.call("POST", "campaign", path, {"unit": UNIT, **body}))["id"]


@pytest.fixture
def campaign_url(embedded):
    details = {"name": "Våren", "method": "door_knocking", "starts_on": str(today())}
    return f"/doors/campaigns/{create(embedded, '/campaigns', **details)}"


@pytest.fixture
def report(embedded):
    create(embedded, "/conversations", arena="door", held_on=str(today()), count=3)


@pytest.fixture
def workplace_url(embedded):
    return f"/doors/workplaces/{create(embedded, '/workplaces', name='Sjukhuset')}"


def typing(page, opener, label, first, second):
    """Return the steps that open a form and type in it, and that then type something else."""

    def fill():
        opener()
        page.get_by_role("dialog").get_by_label(label).first.fill(first)

    return fill, "Spara", lambda: page.get_by_role("dialog").get_by_label(label).first.fill(second)


@pytest.mark.action(SCREENS + "campaigns/campaign_form:changeCampaign:change")
def test_change_campaign(trial, page, campaign_url):
    trial(campaign_url, *typing(page, lambda: choose_more(page, "Ändra"), "Namn", "Maj", "Juni"))


@pytest.mark.action(SCREENS + "campaigns/campaign_form:changeOnlineTexts:change")
def test_online_texts(trial, page, campaign_url):
    texts = ("Fler bussar\n\nFler tåg", "Fler färjor\n\nFler tåg")
    trial(campaign_url, *typing(page, lambda: click(page, "Skriv texter"), "att dela", *texts))


@pytest.mark.action(SCREENS + "campaigns/campaign_form:setGoal:change")
def test_campaign_goal(trial, page, campaign_url):
    trial(campaign_url, *typing(page, lambda: click(page, "Sätt mål"), "Mål", "200", "300"))


@pytest.mark.action(SCREENS + "campaigns/area_choice:chooseAreas:change")
def test_choose_areas(trial, page, embedded, campaign_url):
    for name in ("Norr", "Söder", "Väster"):
        create(embedded, "/areas", name=name, door_count=10)

    def fill():
        choose_more(page, "Välj områden")
        field(page, "Norr").check()
        field(page, "Söder").check()

    def edit():
        field(page, "Söder").uncheck()
        field(page, "Väster").check()

    trial(campaign_url, fill, "Spara", edit)


@pytest.mark.action(SCREENS + "campaigns/campaign:confirmAndEnd:button")
def test_end_campaign(trial, page, campaign_url):
    trial(campaign_url, lambda: choose_more(page, "Avsluta"), "Avsluta")


@pytest.mark.action(SCREENS + "campaigns/campaign:confirmAndDelete:button")
def test_delete_campaign(trial, page, campaign_url):
    trial(campaign_url, lambda: choose_more(page, "Ta bort"), "Ta bort")


CORRECTED = {"campaign.conversation": "A report is never edited, but voided and replaced."}


@pytest.mark.action(SCREENS + "results/report_form:openReportForm:save")
def test_new_report(trial, page):
    steps = typing(page, lambda: click(page, "Rapportera samtal"), "Antal samtal", "4", "7")
    trial("/doors/reports", *steps, history=CORRECTED)


@pytest.mark.usefixtures("report")
@pytest.mark.action(SCREENS + "results/report_form:openReportForm:save", undo=False)
def test_correct_report(trial, page):
    steps = typing(page, lambda: press_action(page, "Rätta"), "Antal samtal", "4", "7")
    trial("/doors/reports", *steps, history=CORRECTED, no_again="The report is voided.")


@pytest.mark.usefixtures("report")
@pytest.mark.action(SCREENS + "results/report_list:renderButtons.strike:button")
def test_void_report(trial, page):
    trial("/doors/reports", lambda: press_action(page, "Stryk"), "Stryk")


@pytest.mark.action(SCREENS + "workplaces/name_form:addWorkplace:save")
def test_new_workplace(trial, page):
    def open_form():
        click(page, "Ny arbetsplats")

    def again():
        open_form()
        field(page, "Namn").fill("Hamnen")

    trial("/doors/workplaces", *typing(page, open_form, "Namn", "Skolan", "Bruket"), again=again)


@pytest.mark.action(SCREENS + "workplaces/name_form:renameWorkplace:change")
def test_rename_workplace(trial, page, workplace_url):
    steps = typing(page, lambda: choose_more(page, "Byt namn"), "Namn", "Skolan", "Bruket")
    trial(workplace_url, *steps)


@pytest.mark.action(SCREENS + "workplaces/workplace:deleteWorkplace:button")
def test_delete_workplace(trial, page, workplace_url):
    trial(workplace_url, lambda: choose_more(page, "Ta bort"), "Ta bort")
