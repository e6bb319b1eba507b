"""The call form, the campaign form and a member's own report."""

import pytest

from tests.web.conftest import sign_in
from tests.web.controls import click, field
from tests.web.menus import choose_more
from tests.web.steps.members import add_member


@pytest.mark.action("features/calls/call_form:createCallForm:save")
def test_call_with_a_task(trial, page, embedded):
    add_member(embedded, "1280", "Nora Nykvist", phone="+46701740651")
    sign_in(page, embedded, "welcome_officer")

    def fill():
        click(page, "Vad hände?: Nora Nykvist")
        field(page, "Vi pratade").check()
        page.get_by_label("Första sysslan").fill("Koka kaffe")

    def edit():
        page.get_by_label("Första sysslan").fill("Dela ut flygblad")

    history = {"membership.held_role where voided": "The edit voids the first task."}
    no_again = "The member has left the list."
    trial("/calls?list=newcomers", fill, "Spara", edit, no_again=no_again, history=history)


@pytest.mark.action("screens/campaign/campaigns/campaign_form:createCampaign:save")
def test_new_campaign_with_a_goal(trial, page, embedded):
    sign_in(page, embedded)

    def fill():
        choose_more(page, "Ny kampanj")
        field(page, "Namn").fill("Fler bussar")
        page.get_by_label("Mål, antal samtal").fill("200")

    def edit():
        field(page, "Namn").fill("Fler tåg")
        page.get_by_label("Mål, antal samtal").fill("300")

    trial("/doors/results", fill, "Spara", edit)


@pytest.mark.action("screens/me/report:openReport:save")
def test_own_report(trial, page, embedded):
    sign_in(page, embedded, "member")
    trial(
        "/me",
        lambda: click(page, "Jag har haft ett samtal"),
        "Räkna det",
        edit=lambda: click(page, "En till"),
    )
