"""The party's settings: its look, its texts and its words."""

from pathlib import Path

import pytest

from tests.access.client import ok
from tests.web.actions.harness.user import User
from tests.web.conftest import sign_in
from tests.web.controls import click, field

LOGO = Path(__file__).parents[3] / "web/shell/icon.png"
NOTICE = "Vi sparar dina uppgifter.\n{retention_periods}"


@pytest.fixture(autouse=True)
def chair(page, embedded):
    sign_in(page, embedded, unit="SE")


def typing(control, text):
    return lambda: control.fill(text)


@pytest.mark.extended
@pytest.mark.action("screens/settings/brand:createBrandCards:change")
def test_brand(trial, page):
    def fill():
        page.get_by_label("Partiets namn").fill("Provpartiet")
        page.get_by_label("Logotyp").set_input_files(LOGO)

    trial("/settings", fill, "Spara", lambda: click(page, "Ta bort logotypen"))


@pytest.mark.extended
@pytest.mark.action("screens/settings/joining:createJoiningCard:change")
def test_joining_rule(trial, page):
    fill = typing(page.get_by_label("Vad kostar medlemskapet?"), "200 kr")
    trial("/settings?tab=joining", fill, "Spara", page.get_by_label("har godkänt").check)


@pytest.mark.action("screens/settings/harassment:createHarassmentSettingsCard:change")
def test_harassment_text(trial, page):
    text = page.get_by_role("textbox", name="Vem man kan kontakta")
    trial("/settings?tab=harassment", typing(text, "Ring Bo."), "Spara", typing(text, "Ring Siv."))


@pytest.mark.extended
@pytest.mark.action("screens/settings/privacy:createPrivacyCard:change")
def test_privacy_notice(trial, page):
    texts = page.get_by_role("textbox")

    def publish():
        page.get_by_role("button", name="Publicera", exact=True).click()
        question = page.get_by_role("button", name="Publicera versionen")
        # A repetition of the same version is not asked about again.
        if User(page).rest().dialogs:
            question.click()

    trial(
        "/settings?tab=privacy",
        typing(texts.first, NOTICE),
        publish,
        typing(texts.last, NOTICE),
        or_says="Version 3 är publicerad",
        history={"membership.privacy_notice but the last": "A published version is kept."},
    )


@pytest.mark.extended
@pytest.mark.action("screens/settings/privacy:createPrivacyCard.renderForm.askAndReset:button")
def test_going_back_to_the_drafted_notice(trial, page, embedded):
    ok(embedded.call("PATCH", "membership", "/privacy-notice/source", {"texts": {"sv": NOTICE}}))
    ask = page.get_by_role("button", name="Gå tillbaka till utkastet").click
    trial("/settings?tab=privacy", ask, "Publicera versionen")


@pytest.mark.extended
@pytest.mark.action("screens/settings/introduction:createIntroductionSettingsCard:change")
def test_introduction(trial, page):
    texts = page.get_by_role("textbox")
    trial(
        "/settings?tab=introduction", typing(texts.first, "Hej"), "Spara", typing(texts.last, "Hi")
    )


@pytest.mark.extended
@pytest.mark.action("screens/settings/introduction:createIntroductionSettingsCard:button")
def test_resetting_the_introduction(trial, embedded):
    ok(embedded.call("PATCH", "training", "/introduction", {"texts": {"sv": "Hej"}}))
    trial("/settings?tab=introduction", None, "Använd standardtexten")


@pytest.mark.extended
@pytest.mark.action("screens/settings/templates:Editor:change")
def test_mail_template(trial, page):
    subject = page.get_by_label("Ämne", exact=True)
    trial("/settings?tab=mail", typing(subject, "Hej"), "Spara texten", typing(subject, "Hallå"))


@pytest.mark.extended
@pytest.mark.action("screens/settings/templates:Editor.render.useDefault:button")
def test_resetting_a_mail_template(trial, embedded):
    ok(embedded.call("PATCH", "mail", "/templates/welcome", {"subject": "Hej"}))
    trial("/settings?tab=mail", None, "Återställ standardtexten")


@pytest.mark.extended
@pytest.mark.parametrize("kind", ["Ämnen", "Kunskaper"])
@pytest.mark.action("screens/settings/words:addWord:save")
def test_new_word(trial, page, kind):
    def fill():
        click(page, f"Lägg till: {kind}")
        field(page, "Ord").fill("färjor")

    trial("/settings?tab=words", fill, "Lägg till", typing(field(page, "Ord"), "broar"))


@pytest.mark.extended
@pytest.mark.action("screens/settings/words:chooseTopics:change")
def test_retiring_topics(trial, page):
    topics = page.get_by_role("dialog").get_by_role("checkbox")

    def fill():
        click(page, "Välj vilka som visas")
        topics.nth(0).uncheck()
        topics.nth(1).uncheck()

    trial("/settings?tab=words", fill, "Spara", topics.nth(2).uncheck)
