"""Fees, lapsed memberships, and the import of a file."""

import pytest

from infra.localisation.clock import today
from tests.support.uploads import Uploader
from tests.web.conftest import sign_in
from tests.web.controls import click, field, press
from tests.web.steps.members import add_member, create

pytestmark = pytest.mark.extended

YEAR = today().year
FEES = "screens/members/fees/"
IMPORT = "screens/members/import/"
FILE = b"Medlemsnr;Namn;Ort\n17;Dag Ek;Lund"


@pytest.fixture
def debtor(page, embedded):
    sign_in(page, embedded, paid_until=f"{YEAR + 1}-12-31")
    fee = {"joined_on": "2020-01-01", "paid_until": "2020-12-31", "member_number": "18"}
    return f"/members/{add_member(embedded, '1280', 'Sune Sen', **fee)}"


@pytest.fixture
def uploader(page, embedded):
    chair = sign_in(page, embedded)
    return Uploader(embedded.running["membership"], lambda: chair.session()["token"])


def find_fee(page):
    page.get_by_role("button", name="Sök medlem").click()
    page.get_by_role("dialog").get_by_role("searchbox").fill("sune")
    click(page.get_by_role("dialog"), "Sune Sen")


@pytest.mark.action(f"{FEES}payments:recordPayment:button")
def test_payment_with_one_tap(trial, debtor):
    trial("/fees?list=lapsed", None, "Markera betald: Sune Sen")


@pytest.mark.action(f"{FEES}payments:openFeeForm:change")
def test_payment(trial, page, debtor):
    def edit():
        page.get_by_label("Avgiften betald till").fill(f"{YEAR + 2}-12-31")

    trial("/fees", lambda: find_fee(page), "Spara", edit)


@pytest.mark.action(f"{FEES}payments:openFeeForm:change")
def test_exemption(trial, page, debtor):
    def fill():
        find_fee(page)
        page.get_by_label("Avgiftsbefriad, till").check()

    trial("/fees", fill, "Spara", no_edit="Only the exemption is shown, and the case ticks it.")


def end_as_unpaid(system, debtor):
    create(system, "membership", f"{debtor}/leave", {"left_on": str(today()), "reason": "unpaid"})


@pytest.mark.action(f"{FEES}page:columnsOf.renderAction:button")
def test_reinstating_from_the_list(trial, embedded, debtor):
    end_as_unpaid(embedded, debtor)
    assert embedded.call("PATCH", "membership", debtor, {"paid_until": f"{YEAR + 1}-12-31"}).ok
    trial("/fees?list=to_reinstate", None, "Återställ: Sune Sen")


@pytest.mark.action(f"{FEES}payments:savePayment:button")
def test_reinstating_after_a_payment(trial, page, embedded, debtor):
    end_as_unpaid(embedded, debtor)
    reinstate = page.locator(".toast").get_by_role("button", name="Återställ")
    trial("/fees?list=ended", lambda: click(page, "Markera betald: Sune Sen"), reinstate)


@pytest.mark.action(f"{FEES}lapses:openEndingForm:save")
def test_ending_the_lapsed(trial, page, debtor):
    trial(
        "/fees?list=lapsed",
        lambda: click(page, "Avsluta förfallna medlemskap"),
        "Avsluta medlemskapen",
        no_edit="The form has no fields.",
        no_again="No lapsed membership remains.",
    )


@pytest.mark.action(f"{FEES}lapses:confirmAndUndo:button")
def test_undoing_an_ending(trial, page, embedded, debtor):
    create(embedded, "membership", "/lapses/endings", {"unit": "1280", "count": 1})
    embedded.settle()
    trial("/fees?list=lapsed", lambda: click(page, "Ångra avslutet"), "Återställ medlemskapen")


@pytest.mark.action(f"{FEES}fee_system:openEndMembershipsForm:save")
@pytest.mark.parametrize("skips_officer", [False, True], ids=["all", "but an officer"])
def test_ending_the_missing(trial, page, embedded, uploader, skips_officer):
    *_, last_id = (
        add_member(embedded, "1280", name, joined_on="2020-01-01", member_number=str(number))
        for number, name in enumerate(("Dag Ek", "Gun Gran", "Finn Fur"), 17)
    )
    if skips_officer:
        role = {"member_id": last_id, "unit": "1280", "role": "registrar"}
        create(embedded, "membership", "/roles", {**role, "started_on": str(today())})
    import_id = uploader.upload(f"Medlemsnr;Betald till\n17;{YEAR}-12-31".encode(), "1280")
    uploader.preview(import_id)
    uploader.call("POST", f"/{import_id}/apply", {"is_complete": True})
    uploader.wait(import_id)

    def fill():
        for name in ("Gun Gran", "Finn Fur"):
            page.get_by_label(f"Välj {name}").check()
        click(page, "Avsluta medlemskap")

    trial(
        "/fees?list=missing",
        fill,
        "Avsluta 2 medlemskap",
        field(page, "Egen begäran").check,
        no_again="Nobody remains missing.",
    )


@pytest.mark.action(f"{IMPORT}upload:uploadForm:save")
def test_upload(trial, page, uploader):
    def choose(name):
        file = {"name": name, "mimeType": "text/csv", "buffer": FILE}
        return lambda: page.get_by_label("Fil med medlemmar").set_input_files(file)

    trial("/members/import", choose("medlemmar.csv"), "Ladda upp", choose("andra.csv"))


@pytest.mark.action(f"{IMPORT}columns:layoutFormOptions:change")
def test_reading_again(trial, page, uploader):
    header_row = page.get_by_role("spinbutton", name="Rubrikrad")

    def fill():
        click(page, "Byt rubrikrad")
        header_row.fill("1")

    url = f"/members/import?id={uploader.upload(FILE, '1280')}"
    trial(url, fill, "Öppna filen igen", lambda: header_row.fill(""))


@pytest.mark.action(f"{IMPORT}columns:renderEncodings.choose:button")
def test_choosing_an_encoding(trial, page, uploader):
    import_id = uploader.upload("Medlemsnr;Namn\n17;Märta Sjögård".encode("cp1252"), "1280")
    trial(f"/members/import?id={import_id}", None, page.get_by_role("radio", name="DOS").click)


@pytest.mark.action(f"{IMPORT}columns:createColumnsStep:change")
def test_preview(trial, page, uploader):
    url = f"/members/import?id={uploader.upload(FILE, '1280')}"
    trial(url, None, "Granska resultatet", lambda: page.get_by_label("Ort").select_option(""))


@pytest.mark.action(f"{IMPORT}findings:renderAnswerMenu.change:button")
def test_answering_a_question(trial, page, uploader):
    file = f"Personnr;Namn;Betald\n550607-9804;Dag Betalsson;{YEAR - 1}-12-19"
    import_id = uploader.upload(file.encode(), "1280")
    uploader.preview(import_id)
    menu = page.get_by_role("combobox", name="Vad betyder datumen")
    trial(f"/members/import?id={import_id}", None, lambda: menu.select_option("year_end"))


@pytest.mark.action(f"{IMPORT}preview:confirmAndApply:save")
def test_applying(trial, page, uploader):
    import_id = uploader.upload(FILE, "1280")
    uploader.preview(import_id)
    url = f"/members/import?id={import_id}"
    trial(url, lambda: click(page, "Läs in 1"), "Läs in", no_edit="This file raises no doubts.")


@pytest.mark.action(f"{IMPORT}imports:renderCancelButton:button")
def test_discarding_a_file(trial, page, uploader):
    url = f"/members/import?id={uploader.upload(FILE, '1280')}"
    trial(url, lambda: press(page, "Släng filen"), "Släng filen")
