"""Story 5: a member's own pages, on a phone."""

import re
from datetime import timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.secret_mail import address_code_sent_to, code_sent_to
from tests.web.conftest import (
    check_accessibility,
    expect_on_board,
    share_cookies,
    sign_in,
    wait_until_loaded,
)
from tests.web.controls import expect_toast, press_action
from tests.web.steps.goal_board import figures
from tests.web.steps.sign_in import ask_for_code, enter_sign_in_code

DISTRICT = "dalarna"

# Mora and Orsa, which no other test uses.
BRANCH = "2062"
OTHER_BRANCH = "2034"

ACTIVITY = "Möte om skolan"
TASK = "Koka kaffe på mötena"
QUESTION = "Ska skoldagen börja senare?"


def follow(page: Page, name: str) -> None:
    page.get_by_role("link", name=name, exact=True).last.click()
    expect(page).to_have_title(re.compile(f"^{'Min sida' if name == 'Hem' else name} "))
    wait_until_loaded(page)


def plan_week(system: System) -> dict[str, str]:
    """Give the branch a course, an activity, a task and a question. Returns two of their paths."""

    def create(service: str, path: str, **body: object) -> str:
        return f"{path}/{ok(system.call('POST', service, path, {'unit': BRANCH, **body}))['id']}"

    start = now() + timedelta(minutes=50)
    times = {"starts_at": rfc3339(start), "ends_at": rfc3339(start + timedelta(hours=2))}
    here = {"mode": "physical", "place": "Folkets hus"}
    course = create("training", "/courses", kind="member_education", title="Medlemsutbildning")
    seats = {"course_id": course.rpartition("/")[2], "capacity": 6, "mode": "physical"}
    day = str(today() + timedelta(days=14))
    period = {"opens_at": rfc3339(now()), "closes_at": rfc3339(now() + timedelta(days=7))}
    create("membership", "/tasks", title=TASK)
    create("campaign", "/consultations", question=QUESTION, options=["Ja", "Nej"], **period)
    contact = {"email": "dalarna@example.org"}
    ok(system.call("PUT", "membership", f"/units/{DISTRICT}/contact-address", contact))
    return {
        "session": create("training", "/sessions", **seats, starts_on=day, municipality=BRANCH),
        "activity": create(
            "campaign", "/activities", kind="theme_meeting", title=ACTIVITY, **times, **here
        ),
    }


def take_first_steps(page: Page) -> None:
    page.get_by_role("link", name="Börja: Lär känna partiet").click()
    expect(page.get_by_role("heading", name="Vad vi vill")).to_be_visible()
    press_action(page, "Jag är klar")
    page.get_by_role("link", name="Till nästa steg").click()
    press_action(page, "Anmäl mig: Medlemsutbildning")
    step = page.get_by_role("dialog")
    expect(step).to_contain_text("6 lediga platser")
    check_accessibility(page)
    press_action(step, "Anmäl mig")
    expect_toast(page, "Du är anmäld till Medlemsutbildning.")
    expect(page.get_by_role("link", name="Medlemsutbildning", exact=True)).to_be_visible()
    page.get_by_role("link", name="Välj: Ta en syssla").click()
    press_action(page, f"Jag tar det: {TASK}")
    press_action(page, "Ångra")
    press_action(page, f"Jag tar det: {TASK}")
    expect(page.get_by_role("heading", name="Du har en syssla")).to_be_visible()


def speak_up(page: Page) -> None:
    follow(page, "Påverka")
    press_action(page, "Lämna ett förslag")
    page.get_by_role("dialog").get_by_label("Ämne").select_option("kollektivtrafik")
    page.get_by_label("Förslag", exact=True).fill("Fler bussar på helgen.")
    press_action(page, "Skicka förslaget")
    expect_toast(page, "Du får ett mejl när styrelsen har behandlat det.")
    press_action(page.get_by_role("group", name=QUESTION), "Ja")
    press_action(page, "Skicka svaret")
    expect(page.get_by_text("Ditt svar är sparat.")).to_be_visible()
    follow(page, "Mina uppgifter")
    harassment = page.locator(".card").filter(has_text="Trakasserier")
    expect(harassment).to_contain_text("Skriv till en styrelses kontaktadress")
    expect(harassment.get_by_role("link", name="dalarna@example.org")).to_be_visible()


@pytest.mark.story(5)
def test_member_goes_from_introduction_to_first_task(page: Page, embedded: System) -> None:
    joined_on = str(today() - timedelta(days=40))
    member = Member(embedded, BRANCH, name="Omar Provberg", joined_on=joined_on)
    paths = plan_week(embedded)
    ok(embedded.call("PATCH", "training", "/introduction", {"texts": {"sv": None, "en": None}}))
    reader = signed_in(embedded, "registrar", BRANCH, name="Eva Läsgren")
    headers = {"Authorization": f"Bearer {reader.session()['token']}", "X-Purpose": "Rätta adress"}
    address = f"{embedded.url('membership')}/members/{member.member_id}"
    ok(reader.http.get(address, headers=headers, timeout=90))
    completed = figures(embedded, "SE")["courses_completed"]

    page.goto("/")
    ask_for_code(page, member.email)
    enter_sign_in_code(page, code_sent_to(embedded, member.email))
    expect(page.locator("h1")).to_have_text("Hej Omar")
    take_first_steps(page)
    speak_up(page)
    page.get_by_role("switch", name="Utskick").click()
    expect(page.get_by_role("switch", name="Utskick")).not_to_be_checked()
    page.get_by_role("heading", name="Vem har läst mina uppgifter?").click()
    expect(page.get_by_role("row", name="Eva Läsgren")).to_contain_text("Rätta adress")
    follow(page, "Kalender")
    press_action(page, f"Jag kommer: {ACTIVITY}")
    expect(page.get_by_role("listitem").filter(has_text=ACTIVITY)).to_contain_text("Anmäld")

    ok(member.use_code())
    assert not ok(member.call("GET", "mail", "/me/preferences"))["mailings"]
    enrolled = ok(embedded.call("GET", "training", f"{paths['session']}/enrolments"))["items"]
    assert [enrolment["member_id"] for enrolment in enrolled] == [member.member_id]
    signups = ok(embedded.call("GET", "campaign", f"{paths['activity']}/signups"))["items"]
    assert [signup["member_id"] for signup in signups] == [member.member_id]
    assert figures(embedded, "SE")["courses_completed"] == completed + 1
    page.context.clear_cookies()
    share_cookies(page, reader)
    expect_on_board(page, embedded, proposals_received=1, days_to_first_task=40)


@pytest.mark.extended
def test_member_changes_details_and_address_then_leaves(page: Page, embedded: System) -> None:
    contact = {"email": "orsa@example.org"}
    ok(embedded.call("PUT", "membership", f"/units/{OTHER_BRANCH}/contact-address", contact))
    sign_in(page, embedded, "member", OTHER_BRANCH)
    email = f"{uuid4().hex}@example.se"
    page.goto("/me/details")
    wait_until_loaded(page)
    press_action(page, "Ändra uppgifter")
    page.get_by_role("textbox", name="Telefon").fill("12")
    page.get_by_role("textbox", name="Ort").fill("Mora")
    press_action(page, "Spara")
    expect(page.get_by_role("textbox", name="Telefon")).to_have_attribute("aria-invalid", "true")
    check_accessibility(page)
    page.get_by_role("textbox", name="Telefon").fill("0701740698")
    press_action(page, "Spara")
    expect(page.locator(".description-list")).to_contain_text("070-174 06 98")
    expect(page.get_by_text("Du bor nu i Mora och tillhör fortfarande Orsa")).to_be_visible()
    expect(page.get_by_role("link", name=re.compile("om att bli överflyttad"))).to_be_visible()

    press_action(page, "Ålder, kön och fack")
    page.get_by_label("Födelsedag").fill("1998")
    page.get_by_label("Kön").last.select_option("Kvinna")
    page.get_by_role("textbox", name="Fackförbund").fill("Kommunal")
    page.get_by_label("Har fackligt uppdrag").check()
    press_action(page, "Spara")
    expect(page.get_by_role("dialog")).to_contain_text("sparas bara med samtycke")
    check_accessibility(page)
    page.get_by_label("får spara mitt fackförbund").check()
    press_action(page, "Spara")
    for stated in ("1998", "Kvinna", "Kommunal, har fackligt uppdrag"):
        expect(page.locator(".description-list")).to_contain_text(stated)

    press_action(page, "Byt e-postadress")
    page.get_by_label("Ny e-postadress").fill(email)
    press_action(page, "Skicka kod")
    page.get_by_label("Kod", exact=True).fill(address_code_sent_to(embedded, email))
    check_accessibility(page)
    press_action(page, "Byt e-postadress")
    page.wait_for_url("/start?next=*")
    expect(page.get_by_role("alert")).to_contain_text("Din e-postadress är bytt")
    ask_for_code(page, email)
    enter_sign_in_code(page, code_sent_to(embedded, email))
    expect(page.locator(".description-list")).to_contain_text(email)

    press_action(page, "Gå ur partiet")
    press_action(page.get_by_role("dialog"), "Gå ur partiet")
    expect_toast(page, "Du har gått ur partiet.")
    check_accessibility(page)
    assert figures(embedded, OTHER_BRANCH)["members_left"].value == 1


@pytest.mark.extended
def test_head_office_edits_the_introduction(page: Page, embedded: System) -> None:
    sign_in(page, embedded, unit="SE")
    page.goto("/settings?tab=introduction")
    page.get_by_label("Svenska").fill("# Hej <b>\nFörsta raden\n- ett\n- två\n\nSlut")
    check_accessibility(page)
    press_action(page, "Spara")
    expect_toast(page, "Introduktionen är sparad.")
    page.get_by_role("link", name="Se den som medlem").click()
    parts = page.locator(".article :is(h2, p, li)")
    expect(parts).to_have_text(["Hej <b>", "Första raden", "ett", "två", "Slut"])
    page.go_back()
    press_action(page, "Använd standardtexten")
    expect(page.get_by_label("Svenska")).to_have_value(re.compile("^# Vad vi vill"))
