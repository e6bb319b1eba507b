"""Story 3: a prospect joins. And a registrar decides, where the party wants that."""

import re
from collections.abc import Callable, Iterator
from io import BytesIO
from typing import Any
from uuid import uuid4

import pytest
import zxingcpp
from PIL import Image
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import today
from tests.access.client import ok
from tests.conftest import System
from tests.membership.client import PURPOSE, Client
from tests.samtal.monitoring.log_files import followed
from tests.support.process import eventually
from tests.support.secret_mail import code_other_than, code_sent_to, joining_code_sent_to
from tests.web.conftest import check_accessibility, expect_on_board, new_page, sign_in
from tests.web.controls import field, press, save
from tests.web.menus import choose_more
from tests.web.phone import ALL_SENT
from tests.web.steps.activities import plan_activity
from tests.web.steps.joining import enter_code, prospects, send, send_details
from tests.web.steps.mailbox import wait_for_mail
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

# Branches that no other test uses.
EDA = "1730"
TORSBY = "1737"
KIL = "1715"
MUNKFORS = "1762"
YDRE = "0512"


def goal(system: System, unit: str) -> Any:
    system.settle()
    return ok(
        system.call("GET", "metrics", f"/goals/members_recruited?unit={unit}&year={today().year}")
    )


def tick_as_present(browser: Browser, system: System, activity: str, name: str) -> None:
    with new_page(browser, system) as officer:
        sign_in(officer, system, unit="SE")
        officer.goto(f"/activities/{activity}")
        # The clock cannot be moved to the day of the activity, so the activity moves.
        press(officer, "Ändra")
        for label, value in (("Dag", str(today())), ("Från", "00:00"), ("Till", "00:01")):
            field(officer, label).fill(value)
        save(officer, "är ändrat")
        officer.get_by_role("button", name="Vilka kom?").click()
        officer.get_by_role("checkbox", name=name).check()
        officer.get_by_role("button", name="Spara: 1 kom").click()
        expect(officer.get_by_role("button", name="Rätta närvaron")).to_be_visible()


def scan_code_at_door(browser: Browser, system: System, link_token: str) -> str:
    """Return the address in the QR code that a volunteer shows after a conversation."""
    with new_page(browser, system) as phone:
        phone.goto(f"/start#k={link_token}")
        phone.get_by_role("button", name="Börja").click()
        expect(phone.get_by_text(ALL_SENT, exact=True)).to_be_visible()
        phone.get_by_role("button", name="Samtal", exact=True).click()
        phone.get_by_role("button", name="Vill veta mer").click()
        expect(phone.get_by_role("dialog").get_by_role("img")).to_be_visible()
        [code] = zxingcpp.read_barcodes(Image.open(BytesIO(phone.screenshot())))
        return str(code.text)


def confirm_newcomer(officer: Page, browser: Browser, system: System, address: str) -> None:
    with new_page(browser, system) as phone:
        phone.goto("/")
        ask_for_code(phone, address)
        enter_sign_in_code(phone, code_sent_to(system, address))
        expect(phone.get_by_text("Ditt medlemskap bekräftas när")).to_be_visible()
        phone.goto("/me/help")
        expect(phone.get_by_text("Ditt medlemskap bekräftas när")).to_be_visible()
        check_accessibility(phone)

        officer.goto(f"/members?unit={EDA}&list=unconfirmed")
        officer.get_by_role("link", name="Bo Ström").click()
        officer.get_by_role("button", name="Bekräfta medlemmen").click()
        officer.get_by_role("dialog").get_by_role("button", name="Bekräfta medlemmen").click()
        expect(officer.get_by_text("Medlemmen är bekräftad.")).to_be_visible()
        phone.goto("/me")
        expect(phone.locator("h1")).to_have_text("Hej Bo")
        expect(phone.get_by_text("Ditt medlemskap bekräftas när")).to_have_count(0)


@pytest.mark.story(3)
def test_prospect_comes_to_an_activity_and_joins(
    page: Page, browser: Browser, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    activity = plan_activity(embedded, EDA, "Språkkafé")
    address = f"{uuid4().hex}@example.se"
    area = {"id": str(uuid4()), "unit": EDA, "name": "Torget", "mode": "visits"}
    entrances = [{"label": "Torget 1", "floors": 1, "doors": 2}]
    ok(embedded.call("POST", "campaign", "/areas", {**area, "entrances": entrances}))
    page.goto(scan_code_at_door(browser, embedded, new_link(unit=EDA)["token"]))
    page.get_by_role("link", name="Jag kommer: Språkkafé").click()
    send(page)
    expect(page.locator("h1")).to_contain_text("Vi ses")
    assert len(prospects(embedded, EDA)) == 1
    embedded.settle()
    tick_as_present(browser, embedded, activity, "Bo Ström")

    page.get_by_role("link", name="Bli medlem").click()
    expect(page.get_by_label("Kommun där du bor")).to_have_value(EDA)
    expect(page.get_by_label("För- och efternamn")).to_have_value("Bo Ström")
    assert "Str" not in page.url
    send_details(page, "Bo Ström", address)
    code = joining_code_sent_to(embedded, address)
    assert goal(embedded, EDA)["value"] == 0
    page.reload()
    enter_code(page, code_other_than(code))
    expect(page.get_by_role("alert")).to_contain_text("Koden stämmer inte")
    check_accessibility(page)
    enter_code(page, code)
    expect(page.locator("h1")).to_have_text("Välkommen som medlem!")
    wait_for_mail(embedded, address, "Välkommen som medlem")

    expect(page.get_by_role("button", name="Till Min sida")).to_be_visible()
    page.get_by_role("button", name="Någon mer vill bli medlem").click()
    expect(page.get_by_label("För- och efternamn")).to_have_value("")
    assert not [cookie for cookie in page.context.cookies() if "session" in cookie["name"]]
    send_details(page, "Bo Ström", address)
    wait_for_mail(embedded, address, "Du är redan medlem")

    (member,) = ok(embedded.call("GET", "membership", f"/members?unit={EDA}"))["items"]
    assert prospects(embedded, EDA) == []
    embedded.settle()
    history = Client.of(embedded.running["membership"]).get(
        f"/members/{member['id']}/history", embedded.token(), PURPOSE
    )
    assert "Språkkafé" in str(history)
    sign_in(page, embedded, unit="SE")
    expect_on_board(
        page, embedded, f"unit={EDA}", members_recruited=1, members_total=1, local_activities=1
    )
    confirm_newcomer(page, browser, embedded, address)


@pytest.mark.extended
@pytest.mark.parametrize("button", ["Logga ut", "Inte du?"])
def test_new_member_is_forgotten_in_every_tab(page: Page, embedded: System, button: str) -> None:
    address = f"{uuid4().hex}@example.se"
    form = f"/bli-medlem/{YDRE}"
    page.goto(form)
    send_details(page, "Bo Ström", address)
    enter_code(page, joining_code_sent_to(embedded, address))
    expect(page.get_by_role("button", name="Till Min sida")).to_be_visible()
    assert page.context.cookies() == []
    page.get_by_role("button", name="Till Min sida").click()
    page.wait_for_url("/me")
    own = page.context.new_page()
    public = page.context.new_page()
    own.goto("/me/details")
    expect(own.locator(".description-list")).to_contain_text("Bo Ström")
    for tab in (page, public):
        tab.goto(form)
        send_details(tab, "Bo Ström", address)
        tab.get_by_role("button", name="få en ny kod").click()
        expect(tab.get_by_label("För- och efternamn")).to_have_value("Bo Ström")

    warnings: list[str] = []
    public.on("dialog", lambda dialog: (warnings.append(dialog.message), dialog.accept()))
    if button == "Inte du?":
        public.route("**/access/sign-out", lambda route: route.fulfill(body=""), times=1)
        with public.expect_event("dialog"):
            public.get_by_role("button", name=button).click()
        assert "igen" in warnings[0]
    (own if button == "Logga ut" else public).get_by_role("button", name=button).click()

    own.wait_for_url("/start")
    for tab in (page, public):
        expect(tab.locator("[data-started]").get_by_label("För- och efternamn")).to_have_value("")


@pytest.fixture
def visitor(browser: Browser, embedded: System) -> Iterator[Page]:
    """A second browser. Afterwards, joining needs no approval again, and has no fee."""
    with new_page(browser, embedded) as page:
        yield page
        ok(embedded.call("PATCH", "membership", "/joining/rule", {"needs_approval": False}))


@pytest.mark.extended
def test_registrar_approves_one_applicant_and_declines_another(
    page: Page, visitor: Page, embedded: System
) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings?tab=joining")
    page.get_by_label("När en registeransvarig har godkänt").check()
    page.get_by_label("Betalsida").fill("https://pay.example/")
    page.get_by_role("button", name="Spara").click()
    expect(page.get_by_role("button", name="Ångra")).to_be_visible()
    check_accessibility(page)

    addresses = {name: f"{uuid4().hex[:8]}@example.se" for name in ("Ida Ek", "<b>Robot</b>")}
    for name, address in addresses.items():
        visitor.goto("/bli-medlem")
        visitor.get_by_label("Kommun där du bor").select_option(label="Torsby")
        send_details(visitor, name, address)
        enter_code(visitor, joining_code_sent_to(embedded, address))
        expect(visitor.locator("h1")).to_have_text("Tack för din ansökan!")
        expect(visitor.get_by_role("link", name="Betala avgiften")).to_be_visible()
    assert goal(embedded, TORSBY)["value"] == 0

    page.goto(f"/applications?unit={TORSBY}")
    expect(page.get_by_text("<b>Robot</b>")).to_be_visible()
    for action, name in zip(("Godkänn", "Avslå"), addresses, strict=True):
        page.get_by_role("button", name=f"{action}: {name}").click()
        page.get_by_role("dialog").get_by_role("button", name=action).click()
        expect(page.get_by_role("button", name=f"{action}: {name}")).to_have_count(0)
    expect(page.get_by_text("Ingen väntar.")).to_be_visible()
    choose_more(page, "Kod till affisch")
    expect(page.get_by_role("textbox", name="Länk")).to_have_value(
        re.compile(f"/mot-oss/{TORSBY}$")
    )
    wait_for_mail(embedded, addresses["Ida Ek"], "Välkommen som medlem")
    wait_for_mail(embedded, addresses["<b>Robot</b>"], "har inte godkänts")
    assert goal(embedded, TORSBY)["value"] == 1


@pytest.mark.extended
def test_joiner_ends_signed_in_with_all_signups_and_registrar_decides(
    page: Page, visitor: Page, embedded: System
) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings?tab=joining")
    page.get_by_label("Vad kostar medlemskapet?").fill("200 kr om året.")
    page.get_by_label("Betalsida").fill("https://example.org/betala")
    page.get_by_role("button", name="Spara").click()
    expect(page.get_by_role("button", name="Ångra")).to_be_visible()
    address = f"{uuid4().hex[:8]}@example.se"
    name = "Gun Postsson"
    old = {"unit": KIL, "joined_on": "2010-02-01", "source": "import", "name": name}
    for phone in ("070-174 06 31", "070-174 06 32"):
        details = {"email": f"{uuid4().hex[:8]}@example.se", "phone": phone}
        ok(embedded.call("POST", "membership", "/members", old | details))
    for title, phone in (("Bokcirkel", "070-174 06 33"), ("Filmkväll", None)):
        form: dict[str, Any] = {
            "token": uuid4().hex,
            "unit": KIL,
            "wish": "come",
            "consent": True,
        }
        form |= {"name": name, "email": address, "phone": phone}
        form["activity_id"] = plan_activity(embedded, KIL, title)
        ok(embedded.call("POST", "membership", "/interest", form))

    embedded.settle()
    visitor.goto(f"/bli-medlem/{KIL}")
    expect(visitor.get_by_text("200 kr om året.")).to_be_visible()
    visitor.get_by_text("Postadress med mera").click()
    visitor.get_by_label("Land, om").select_option(label="Norge")
    visitor.get_by_label("Fackförbund (").fill("Kommunal")
    visitor.get_by_label("får spara vilket fackförbund").check()
    check_accessibility(visitor)
    send_details(visitor, name, address)
    enter_code(visitor, joining_code_sent_to(embedded, address))
    pay = visitor.get_by_role("link", name="Betala avgiften")
    expect(pay).to_have_attribute("href", "https://example.org/betala")
    embedded.settle()
    visitor.get_by_role("button", name="Till Min sida").click()
    expect(visitor.locator("h1")).to_have_text("Hej Gun")
    expect(pay).to_be_visible()
    visitor.goto("/me/details")
    expect(visitor.locator("main")).to_contain_text("Norge")
    visitor.goto("/me/calendar")
    expect(visitor.get_by_role("button", name=re.compile("^Avanmäl"))).to_have_count(2)
    assert prospects(embedded, KIL) == []

    page.goto(f"/members/duplicates?unit={KIL}")
    pairs = page.get_by_role("row").filter(has_text="Namn och arbetarekommun")
    expect(pairs).to_have_count(2)
    check_accessibility(page)
    pairs.first.get_by_role("button", name="Inte samma person").click()
    expect(pairs).to_have_count(1)
    pairs.get_by_role("button", name="Jämför").click()
    page.get_by_role("dialog").get_by_role("button", name="Slå ihop").click()
    expect(page.get_by_text("Posterna är sammanslagna.")).to_be_visible()
    embedded.settle()
    assert goal(embedded, KIL)["value"] == 0


@pytest.mark.extended
def test_one_id_follows_a_new_membership_from_form_to_welcome(
    visitor: Page, embedded: System
) -> None:
    address = f"{uuid4().hex[:8]}@example.se"
    visitor.goto(f"/bli-medlem/{MUNKFORS}")
    with visitor.expect_response("**/membership/joining") as form:
        send_details(visitor, "Siv Loggsson", address)
    enter_code(visitor, joining_code_sent_to(embedded, address))

    def steps() -> list[str]:
        lines = followed(embedded, form.value.headers["x-request-id"])
        own = [line for line in lines if line["event"] != "events_handled"]
        return [line.get("route") or line.get("type") or line.get("kind", "") for line in own]

    eventually(lambda: "welcome" in steps(), "the welcome is logged")
    expected = [
        *("/joining", "membership.mail_requested.v1", "joining"),
        *("/joining/confirm", "membership.member_joined.v1", "welcome"),
    ]
    assert [step for step in steps() if step in expected] == expected


@pytest.mark.extended
def test_child_gets_an_explanation_and_the_contact_address(page: Page, embedded: System) -> None:
    contact = {"email": "munkfors@example.org"}
    ok(embedded.call("PUT", "membership", f"/units/{MUNKFORS}/contact-address", contact))
    page.goto(f"/bli-medlem/{MUNKFORS}")
    notice = page.get_by_role("link", name="Så använder vi dina personuppgifter")
    expect(notice).to_have_attribute("href", re.compile(r"/integritet\?version=\d+"))
    page.get_by_label("För- och efternamn").fill("Lillan Liten")
    page.get_by_label("E-post").fill(f"{uuid4().hex}@example.se")
    page.get_by_label("Födelsedatum").fill(f"{today().year - 6}-01-01")
    page.get_by_label("Jag vill bli medlem").check()
    page.get_by_role("button", name="Bli medlem").click()
    expect(page.locator("main")).to_contain_text("när du har fyllt 13 år")
    expect(page.get_by_role("link", name=contact["email"])).to_be_visible()
    check_accessibility(page)
    page.get_by_role("button", name="Tillbaka till formuläret").click()
    expect(page.get_by_label("För- och efternamn")).to_have_value("Lillan Liten")
