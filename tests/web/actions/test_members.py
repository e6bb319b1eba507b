"""The register: new members, a person's page, duplicates and union contacts."""

from datetime import timedelta
from functools import partial
from uuid import uuid4

import pytest
from playwright.sync_api import expect

from infra.localisation.clock import today
from tests.membership.factories.mail import flag_address
from tests.support.secret_mail import joining_code_sent_to
from tests.web.actions.harness.user import User
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press
from tests.web.steps.activities import plan_activity
from tests.web.steps.members import (
    add_member,
    add_prospect,
    choose_more_option,
    choose_search_result,
    create,
)

TODAY = str(today())
YESTERDAY = str(today() - timedelta(days=1))
PERSON = "screens/members/person/"
EMAIL = "siv@example.se"


@pytest.fixture
def member(page, embedded):
    """The path of a member's page, and of the member in the API."""
    sign_in(page, embedded, "chair", "skane")
    details = {"joined_on": "2020-01-01", "email": EMAIL, "interests": ["skola"]}
    return f"/members/{add_member(embedded, '1280', 'Siv Ek', **details)}"


@pytest.fixture
def former_member(member, embedded):
    create(embedded, "membership", f"{member}/leave", {"left_on": "2021-01-01", "reason": "unpaid"})
    return member


@pytest.fixture
def duplicate(member, embedded):
    return f"/members/{add_member(embedded, '1280', 'Siv Ås', email=EMAIL)}"


@pytest.fixture
def unconfirmed(page, embedded):
    sender = {"token": uuid4().hex, "email": f"{uuid4().hex}@example.se"}
    form = {"unit": "1280", "name": "Ida Alm", "birth_date": "1990-05-17", "consent": True}
    create(embedded, "membership", "/joining", form | sender)
    code = joining_code_sent_to(embedded, sender["email"])
    create(embedded, "membership", "/joining/confirm", sender | {"code": code})
    (joined,) = embedded.call("GET", "membership", "/members").json()["items"]
    sign_in(page, embedded)
    return f"/members/{joined['id']}"


@pytest.fixture
def prospect(page, embedded):
    sign_in(page, embedded)
    return f"/prospects/{add_prospect(embedded, '1280', 'Pia Prov', email='pia@example.se')}"


@pytest.mark.extended
@pytest.mark.action("screens/members/new_member:registerMember:save")
def test_new_member(trial, page, embedded):
    sign_in(page, embedded, "registrar")

    def fill():
        press(page, "Ny medlem")
        field(page, "Namn").fill("Siv Ek")

    edit = partial(field(page, "Namn").fill, "Siv Ås")
    history = {"membership.member.renamed_on": "The edit renames the member."}
    trial("/members", fill, "Lägg till medlemmen", edit, history=history)


@pytest.mark.action(f"{PERSON}details:openDetailsForm:change")
def test_details(trial, page, member):
    def fill():
        press(page, "Ändra: Uppgifter")
        page.get_by_label("Telefon").fill("070-174 06 57")

    def edit():
        page.get_by_label("Telefon").clear()
        page.get_by_text("Välj intressen").click()
        page.get_by_role("checkbox", name="Bostad").check()

    history = {"membership.member.identified_by": "The first version had an officer's number."}
    trial(member, fill, "Spara", edit, history=history)


def save_and_confirm(page):
    press(page, "Spara")
    # A repetition of the same change is not asked about again.
    if len(User(page).rest().dialogs) > 1:
        press(page, "Ändra uppgifterna")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}details:openDetailsForm:change", undo=False)
def test_new_email_address(trial, page, member):
    def fill():
        press(page, "Ändra: Uppgifter")
        page.get_by_label("E-post").fill("siv.ek@example.se")

    save = partial(save_and_confirm, page)
    trial(member, fill, save, no_edit="The case of the other details edits this form.")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}details:openDetailsForm:change", undo=False)
def test_another_union(trial, page, embedded):
    sign_in(page, embedded)
    union = {"organisation": "Kommunal", "consent_at": "2024-06-01T12:00:00Z"}
    url = f"/members/{add_member(embedded, '1280', 'Siv Ek', union=union)}"

    def fill():
        press(page, "Ändra: Uppgifter")
        page.get_by_role("textbox", name="Fackförbund").fill("Seko")

    save = partial(save_and_confirm, page)
    trial(url, fill, save, no_edit="The case of the other details edits this form.")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:openMoveForm:save")
def test_move(trial, page, member):
    def fill():
        choose_more_option(page, "Flytta")
        choose_search_result(page, "lund", "Lund")

    trial(member, fill, "Flytta", lambda: field(page, "Flyttdag").fill(YESTERDAY))


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:openDepartureForm:save")
def test_departure(trial, page, member):
    def fill():
        choose_more_option(page, "Avsluta medlemskapet")
        field(page, "Egen begäran").check()

    trial(member, fill, "Avsluta medlemskapet", lambda: field(page, "Utträdesdag").fill(YESTERDAY))


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:restoreMembership:button")
def test_restoring(trial, page, former_member):
    trial(former_member, lambda: press(page, "Ta tillbaka avslutet"), "Ta tillbaka avslutet")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:openRejoinForm:save")
def test_rejoining(trial, page, former_member):
    fill = partial(choose_more_option, page, "Registrera återinträde")
    edit = partial(field(page, "Kom in").select_option, "activity")
    trial(former_member, fill, "Registrera återinträde", edit)


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:openCorrectionForm:change")
def test_correction(trial, page, member):
    def fill():
        choose_more_option(page, "Rätta")
        field(page, "Kom in").select_option("activity")

    edit = partial(field(page, "Kom in").select_option, "recruiter")
    history = {
        "membership.member.event_revision": "Each correction publishes the membership again.",
        "campaign.member_unit but the last": "It has a row for each publication.",
        "training.membership_start but the last": "It has a row for each publication.",
    }
    trial(member, fill, "Spara", edit, history=history)


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}membership:confirmMember:button")
def test_confirming(trial, page, unconfirmed):
    trial(unconfirmed, lambda: press(page, "Bekräfta medlemmen"), "Bekräfta medlemmen")


@pytest.mark.extended
@pytest.mark.action("screens/members/fees/payments:openFeeForm:change")
def test_payment_that_confirms(trial, page, unconfirmed):
    def fill():
        press(page, "Sök medlem")
        choose_search_result(page, "ida", "Ida Alm")

    trial("/fees", fill, "Spara", no_edit="The case of an ordinary payment edits this form.")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}opt_out:recordOptOut:save")
def test_opt_out(trial, page, member):
    def fill():
        choose_more_option(page, "Notera nej till kontakt")
        field(page, "Att bli uppringd").check()

    edit = page.get_by_label("Utskick, inbjudningar").check
    repeated = {
        "membership.feed": "Each report applies anew, since the member may have opted in between.",
        "membership.change_entry": "As the feed.",
    }
    trial(member, fill, "Notera nej till kontakt", edit, repeated=repeated)


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}page:memberScreen.renderUsualPage:button")
def test_members_bounce(trial, page, embedded, member):
    flag_address(embedded, member.removeprefix("/members/"))
    trial(member, lambda: press(page, "Skicka mejl igen"), "Skicka mejl igen")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}actions:pseudonymise:button")
def test_pseudonymising(trial, page, member):
    def check():
        expect(page.locator("h1")).to_contain_text("Kodnamn")
        expect(page.locator(".toast")).to_contain_text(page.locator("h1").inner_text())

    fill = partial(choose_more_option, page, "Skyddade personuppgifter")
    trial(member, fill, "Ta ut ur Samtal", check=check)


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}actions:eraseAndLeavePage:button")
@pytest.mark.parametrize("person", ["former_member", "prospect"])
def test_erasing(trial, page, request, person):
    url = request.getfixturevalue(person)
    trial(url, lambda: choose_more_option(page, "Radera personen"), "Radera för alltid")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}prospect_page:openDetailsForm:change")
def test_prospects_details(trial, page, prospect):
    def fill():
        press(page, "Ändra: Uppgifter")
        page.get_by_label("Telefon").fill("070-174 06 57")

    trial(prospect, fill, "Spara", lambda: page.get_by_label("Telefon").fill("070-174 06 58"))


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}prospect_page:undoRefusal:button")
def test_taking_back_a_refusal(trial, page, embedded, prospect):
    ask = {"asked_on": TODAY, "by": "1", "answer": "declined"}
    create(embedded, "membership", f"{prospect}/asks", ask)
    trial(prospect, lambda: press(page, "Ta tillbaka nejet"), "Ta tillbaka nejet")


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}prospect_page:prospectScreen.renderProspect:button")
def test_prospects_bounce(trial, page, embedded, prospect):
    flag_address(embedded, prospect.removeprefix("/prospects/"))
    trial(prospect, lambda: press(page, "Skicka mejl igen"), "Skicka mejl igen")


@pytest.mark.extended
@pytest.mark.action("screens/members/duplicates/compare:dismiss:button")
def test_dismissing_a_pair(trial, page, duplicate):
    trial("/members/duplicates", None, page.get_by_role("button", name="Inte samma person"))


@pytest.mark.extended
@pytest.mark.action("screens/members/duplicates/compare:compareAndMerge:save")
def test_merge(trial, page, duplicate):
    edit = page.get_by_role("dialog").get_by_role("radio", checked=False).click
    remaining = {
        "*.token_revocation": "What gives access is revoked for good, as the dialog says.",
        "campaign.former_member": "The undone merge's revision outdates a late event.",
        "*merged_member": "As in campaign.",
        "mail.merged_person": "As in campaign.",
    }
    trial(
        "/members/duplicates", lambda: click(page, "Jämför"), "Slå ihop", edit, remaining=remaining
    )


@pytest.mark.extended
@pytest.mark.action(f"{PERSON}actions:unmerge:button")
def test_separating(trial, page, embedded, member, duplicate):
    create(embedded, "membership", f"{duplicate}/merge", {"into": member.removeprefix("/members/")})
    trial(duplicate, lambda: press(page, "Dela upp igen"), "Dela upp igen")


@pytest.mark.extended
@pytest.mark.action("screens/members/union_contacts:confirmAndSetConsent:button")
def test_union_contact(trial, page, member):
    def fill():
        press(page, "Lägg till medlem")
        choose_search_result(page, "siv", "Siv Ek")

    trial("/doors/union", fill, "Lägg till medlem")


@pytest.mark.extended
@pytest.mark.action("features/members/invite:invite:save")
def test_invitation(trial, page, embedded):
    add_member(embedded, "1280", "Siv Ek", email=EMAIL)
    for title in ("Kafé", "Debatt"):
        plan_activity(embedded, "1280", title)
    sign_in(page, embedded)

    def fill():
        page.get_by_label("Välj Siv Ek").check()
        press(page, "Bjud in till möte")
        page.get_by_label("Kafé").check()

    trial(
        "/members",
        fill,
        "Bjud in 1 medlem",
        page.get_by_label("Debatt").check,
        deselect=lambda: press(page, "Avmarkera"),
    )


@pytest.mark.extended
@pytest.mark.action("features/members/invite:invite:save")
def test_invitation_that_skips_a_member(trial, page, embedded):
    add_member(embedded, "1280", "Siv Ek", email=EMAIL)
    add_member(embedded, "1280", "Ulf Ek", email=None)
    plan_activity(embedded, "1280", "Kafé")
    sign_in(page, embedded)

    def fill():
        for name in ("Siv Ek", "Ulf Ek"):
            page.get_by_label(f"Välj {name}").check()
        press(page, "Bjud in till möte")
        page.get_by_label("Kafé").check()

    tried = "`test_invitation` tries that."
    trial(
        "/members",
        fill,
        "Bjud in 2 medlemmar",
        no_edit=tried,
        no_again=tried,
        deselect=lambda: press(page, "Avmarkera"),
    )
