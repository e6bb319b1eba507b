"""Creating and reorganising units, and agreements on their support."""

import pytest

from infra.localisation.clock import today
from tests.access.client import ok
from tests.web.conftest import sign_in
from tests.web.controls import click, field, row_with
from tests.web.menus import choose_more
from tests.web.steps.members import create

pytestmark = pytest.mark.extended

ASSOCIATION_NAME = "Föreningens namn"


def try_naming(trial, page, url, opener, label):
    def fill():
        opener()
        field(page, label).fill("Centrum")

    def edit():
        field(page, label).fill("Hamnen")

    history = {"*unit_version": "Each name is a version of the unit."}
    trial(url, fill, "Spara", edit, history=history)


@pytest.fixture
def association(page, embedded):
    """The row of a branch's only association."""
    body = {"code": "1280-ost", "name": "Östra", "kind": "association", "parent": "1280"}
    create(embedded, "membership", "/units", body)
    sign_in(page, embedded)
    return row_with(page, "Östra")


@pytest.mark.action("screens/board/units/associations:create:save")
def test_new_association(trial, page, association):
    try_naming(trial, page, "/units", lambda: click(page, "Skapa förening"), ASSOCIATION_NAME)


@pytest.mark.action("screens/board/units/associations:rename:change")
def test_renaming_an_association(trial, page, association):
    try_naming(
        trial, page, "/units", lambda: choose_more(association, "Byt namn"), ASSOCIATION_NAME
    )


@pytest.mark.action("screens/board/units/associations:closeDown:button")
def test_closing_an_association(trial, association):
    trial("/units", lambda: choose_more(association, "Lägg ner"), "Lägg ner")


@pytest.mark.action("screens/board/units/reorganise:create:save")
def test_new_branch(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    try_naming(trial, page, "/units/gotland", lambda: click(page, "Skapa arbetarekommun"), "Namn")


@pytest.mark.action("screens/board/units/reorganise:rename:change")
def test_renaming_a_branch(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    try_naming(trial, page, "/units/1281", lambda: choose_more(page, "Byt namn"), "Namn")


def try_with_other_unit(trial, page, action, other):
    def fill():
        choose_more(page, action)
        page.get_by_label("Sök på namn").fill(other)
        page.get_by_role("button", name=other, exact=True).click()

    trial("/units/1281", fill, action)


@pytest.mark.action("screens/board/units/reorganise:move:button")
def test_moving_a_branch(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    try_with_other_unit(trial, page, "Flytta", "Kalmar län")


@pytest.mark.action("screens/board/units/reorganise:merge:button")
def test_merging_a_branch(trial, page, embedded):
    sign_in(page, embedded, unit="SE")
    try_with_other_unit(trial, page, "Slå ihop", "Borgholm")


@pytest.mark.action("screens/board/units/agreements:addAgreement:save")
def test_new_agreement(trial, page, embedded):
    sign_in(page, embedded, unit="skane")
    text = field(page, "Vad kom ni överens om?")

    def fill():
        click(page, "Ny överenskommelse")
        text.fill("Utse en kassör")

    trial("/units/1281", fill, "Spara", lambda: text.fill("Utse en sekreterare"))


@pytest.fixture
def agreement(page, embedded):
    sign_in(page, embedded, unit="skane")
    body = {"unit": "1281", "agreed_on": str(today()), "until": str(today()), "text": "Ring runt"}
    return f"/support-agreements/{create(embedded, 'membership', '/support-agreements', body)}"


@pytest.mark.action("screens/board/units/agreements:toggle:button")
def test_ending_an_agreement(trial, agreement):
    trial("/units/1281", None, "Klart")


@pytest.mark.action("screens/board/units/agreements:toggle:button")
def test_reopening_an_agreement(trial, embedded, agreement):
    ok(embedded.call("POST", "membership", f"{agreement}/end", {"ended_on": str(today())}))
    trial("/units/1281", None, "Öppna igen")


@pytest.mark.action("screens/board/units/agreements:askAndDiscard:button")
def test_discarding_an_agreement(trial, page, agreement):
    trial("/units/1281", lambda: choose_more(row_with(page, "Ring runt"), "Ta bort"), "Ta bort")
