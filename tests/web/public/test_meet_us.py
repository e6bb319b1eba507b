"""A visitor asks to join, signs up to an activity, and deletes the request."""

import re
from pathlib import Path
from quopri import decodestring
from urllib.parse import urlsplit
from uuid import uuid4

import pytest
from playwright.sync_api import Page, Route, expect

from infra.localisation.clock import now, rfc3339, today
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.secret_mail import confirmation_token_sent_to
from tests.web.conftest import check_accessibility, sign_in
from tests.web.steps.activities import plan_activity
from tests.web.steps.joining import prospects, send
from tests.web.steps.members import create

pytestmark = pytest.mark.extended

# Branches of Norrbotten. No other test plans activities there.
BODEN = "2582"
LULEA = "2580"
KALIX = "2514"
PAJALA = "2521"
HAPARANDA = "2583"
KIRUNA = "2584"


def test_visitor_asks_to_join_and_deletes_the_request(page: Page, embedded: System) -> None:
    page.goto(f"/mot-oss/9999#c={str(uuid4())[:20]}")
    expect(page.locator("h1")).to_have_text("Sidan finns inte")
    page.get_by_label("Kommun").select_option(label="Pajala")
    page.get_by_role("button", name="Fortsätt").click()
    page.get_by_role("button", name="Ring upp mig").click()
    expect(page.get_by_label("Telefon")).to_be_visible()
    page.go_back()

    page.get_by_role("link", name="Bli medlem").click()
    page.get_by_role("button", name="Ingen e-post? Vi ringer upp dig").click()
    page.get_by_role("button", name="Skicka").click()
    expect(page.get_by_role("alert")).to_contain_text(
        re.compile("Namn: .*Kryssa i rutan", re.DOTALL)
    )
    expect(page.get_by_role("alert")).to_be_focused()
    send(page, "Skicka", phone="1")
    phone = page.get_by_label("Telefon")
    expect(phone).to_have_accessible_description(re.compile("riktnummer"))
    check_accessibility(page)
    phone.fill("070-174 06 99")
    page.get_by_role("button", name="Skicka", exact=True).click()
    expect(page.get_by_text("Pajala hör av sig inom 7 dagar")).to_be_visible()
    check_accessibility(page)
    assert [prospect["wish"] for prospect in prospects(embedded, PAJALA)] == ["join"]

    link = page.get_by_role("textbox", name="Länk").input_value()
    page.goto(f"/mot-oss/{PAJALA}")
    expect(page.locator("[data-started]")).to_be_attached()
    expect(page.get_by_role("link", name="Ta bort mina uppgifter")).to_have_count(0)
    page.goto("about:blank")
    page.goto(link[:-1])
    expect(page.locator("h1")).to_have_text("Länken är ofullständig")
    page.goto("about:blank")
    page.goto(f"{link}).")
    page.get_by_role("button", name="Ta bort mina uppgifter").click()
    expect(page.locator("h1")).to_have_text("Det du skickade är borttaget.")
    assert prospects(embedded, PAJALA) == []
    page.get_by_role("link", name="Se öppna möten").click()
    expect(page.locator("h1")).to_have_text("Var med och förändra Pajala")


def test_activity_of_another_branch_names_its_town(page: Page, embedded: System) -> None:
    for number in range(6):
        plan_activity(embedded, LULEA, f"Fika {number}")
    plan_activity(embedded, BODEN, "Eget <b>möte</b>", "Torget")
    page.goto(f"/Mot-Oss/{BODEN}&utm_source=mail).")
    rows = page.get_by_role("listitem")
    expect(rows.first).to_contain_text("Eget <b>möte</b>")
    expect(rows.first).not_to_contain_text("Boden")
    page.get_by_text(re.compile(r"Visa alla \d+ möten")).click()
    expect(rows.filter(has_text="Fika").filter(has_text="Biblioteket, Luleå")).to_have_count(6)

    page.get_by_role("link", name="Jag kommer: Fika 5").click()
    send(page)
    expect(page.locator("h1")).to_contain_text("Vi ses")
    expect(page.locator("[data-receipts]")).to_contain_text("Biblioteket, Luleå")


def lose_response(route: Route) -> None:
    assert route.fetch().ok
    route.abort()


@pytest.mark.parametrize(
    ("branch", "phone"), [("2510", "070-174 06 98"), ("2513", "070-174 06 97")]
)
def test_request_whose_response_was_lost_counts_once_as_last_sent(
    page: Page, embedded: System, branch: str, phone: str
) -> None:
    activity_id = plan_activity(embedded, branch, "Quiz")
    page.route("**/membership/interest", lose_response, times=1)
    page.goto(f"/mot-oss/{branch}/{activity_id}")
    send(page, phone="070-174 06 98")
    expect(page.get_by_role("alert")).to_contain_text("Inget svar från servern")
    page.get_by_label("Telefon").fill("1")
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.get_by_label("Telefon")).to_have_accessible_description(re.compile("riktnummer"))
    page.get_by_label("Telefon").fill(phone)
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.locator("h1")).to_contain_text("Vi ses")
    expect(page.get_by_role("textbox", name="Länk")).to_have_count(1)
    embedded.settle()
    (activity,) = embedded.call("GET", "campaign", f"/activities?unit={branch}").json()["items"]
    assert activity["signed_up_prospects"] == 1
    assert len(prospects(embedded, branch)) == 1


def test_other_form_settles_the_request_whose_response_was_lost(
    page: Page, embedded: System
) -> None:
    activities = [plan_activity(embedded, KALIX, title) for title in ("Quiz", "Bokcirkel")]
    page.route("**/membership/interest", lose_response, times=1)
    page.goto(f"/mot-oss/{KALIX}/{activities[0]}")
    send(page)
    expect(page.get_by_role("alert")).to_contain_text("Inget svar från servern")
    page.goto(f"/mot-oss/{KALIX}/{activities[1]}")

    problem = {"type": "too_many_requests", "title": "Too many requests", "status": 429}
    page.route(
        "**/membership/interest", lambda route: route.fulfill(status=429, json=problem), times=1
    )
    send(page)
    expect(page.get_by_role("alert")).to_contain_text("Vänta en minut")
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.locator("h1")).to_contain_text("Vi ses")
    embedded.settle()
    items = embedded.call("GET", "campaign", f"/activities?unit={KALIX}").json()["items"]
    counts = {item["id"]: item["signed_up_prospects"] for item in items}
    assert [counts[activity_id] for activity_id in activities] == [1, 1]
    expect(page.get_by_role("textbox", name="Länk")).to_have_count(2)


def test_district_activity_asks_for_the_branch(page: Page, embedded: System) -> None:
    page.goto(f"/mot-oss/norrbotten/{plan_activity(embedded, 'norrbotten', 'Kaffe', 'Hamnen')}.")
    expect(page.locator("h1")).to_have_text("Kaffe")
    page.get_by_label("Kommun").select_option(LULEA)
    send(page)
    expect(page.locator("h1")).to_contain_text("Vi ses")
    expect(page.locator("h1")).to_be_focused()
    page.goto(f"/mot-oss/{LULEA}")
    page.get_by_role("button", name="Ring upp mig").click()
    expect(page.get_by_label("Telefon")).to_have_value("")
    send(page, "Skicka")
    expect(page.get_by_role("link", name="Ta bort mina uppgifter")).to_have_count(1)
    assert [prospect["wish"] for prospect in prospects(embedded, LULEA)] == ["come"]


def test_guest_withdraws_with_the_link_in_the_confirmation(page: Page, embedded: System) -> None:
    activity = plan_activity(embedded, HAPARANDA, "Bussarna")
    email = f"{uuid4().hex}@example.se"
    body = {"token": uuid4().hex, "unit": HAPARANDA, "wish": "come", "consent": True}
    body |= {"name": "Kim Öst", "email": email, "activity_id": activity}
    assert embedded.call("POST", "membership", "/interest", body).ok
    folder = Path(embedded.running["mail"].env["SAMTAL_HOME"]) / "mailbox" / "new"

    def links() -> list[str]:
        texts = (
            decodestring(file.read_bytes()).decode(errors="replace") for file in folder.glob("*")
        )
        return re.findall(
            r"/mot-oss/\d+#s=[\w-]+", "".join(text for text in texts if email in text)
        )

    def statuses() -> list[str]:
        signups = embedded.call("GET", "campaign", f"/activities/{activity}/signups").json()
        return [signup["status"] for signup in signups["items"]]

    link = eventually(links, "the confirmation is in the mailbox")[0]
    page.goto(link[:-9])
    expect(page.locator("h1")).to_have_text("Länken fungerar inte")
    page.goto("about:blank")
    page.goto(f"{link}).")
    expect(page.get_by_text("Bussarna")).to_be_visible()
    check_accessibility(page)
    assert statuses() == ["signed_up"]
    page.get_by_role("button", name="Avanmäl mig").click()
    expect(page.locator("h1")).to_have_text("Du är avanmäld")
    assert statuses() == ["cancelled"]


def test_visitor_signs_up_for_a_series(page: Page, embedded: System) -> None:
    first = plan_activity(embedded, KIRUNA, "Studiecirkel", every="week", count=3)
    embedded.settle()
    page.goto(f"/mot-oss/{KIRUNA}")
    expect(page.get_by_role("listitem").filter(has_text="Studiecirkel")).to_have_count(1)
    page.get_by_role("link", name="Se alla 3 gånger: Studiecirkel").click()
    page.get_by_role("checkbox", name="Anmäl mig till alla 3 gånger").check()
    check_accessibility(page)
    send(page)
    expect(page.locator("h1")).to_contain_text("Vi ses")
    check_accessibility(page)
    embedded.settle()
    dates = embedded.call("GET", "campaign", f"/activities?series_id={first}").json()["items"]
    assert [activity["signed_up_prospects"] for activity in dates] == [1, 1, 1]


def guest_count(system: System, activity_id: str) -> int:
    system.settle()
    summary = system.call("GET", "campaign", f"/activities/{activity_id}/summary").json()
    return int(summary["signed_up_prospects"])


def test_guest_is_told_that_the_activity_was_cancelled(page: Page, embedded: System) -> None:
    activity_id = plan_activity(embedded, "2505", "Quiz")
    page.goto(f"/mot-oss/2505/{activity_id}")
    embedded.call("POST", "campaign", f"/activities/{activity_id}/cancel", {"reason": "weather"})
    send(page)
    expect(page.locator("h1")).to_have_text("Mötet är inställt.")
    check_accessibility(page)
    assert prospects(embedded, "2505") == []


def test_guest_sees_a_move_before_the_form_is_sent(page: Page, embedded: System) -> None:
    activity_id = plan_activity(embedded, "2506", "Quiz")
    page.goto(f"/mot-oss/2506/{activity_id}")
    embedded.call("PATCH", "campaign", f"/activities/{activity_id}", {"place": "Skolan"})
    page.get_by_role("textbox", name="E-post").fill(f"{uuid4().hex}@example.se")
    send(page)
    expect(page.get_by_role("alert")).to_contain_text(re.compile("flyttats.*Skolan"))
    check_accessibility(page)
    assert guest_count(embedded, activity_id) == 0

    page.get_by_role("button", name="Jag kommer").click()
    expect(page.locator("h1")).to_have_text("Tack! Vi har fått ditt formulär.")
    expect(page.locator("[data-receipts]")).to_contain_text("Skolan")
    assert guest_count(embedded, activity_id) == 1


def open_as_member(page: Page, system: System, **details: str) -> str:
    """Open a new activity's public page as a signed-in member, and return the activity's id."""
    activity_id = plan_activity(system, "2518", "Quiz")
    if details:
        assert system.call("PATCH", "campaign", f"/activities/{activity_id}", details).ok
    sign_in(page, system, "member", name="Eva Ström")
    system.settle()
    page.goto(f"/mot-oss/2518/{activity_id}")
    expect(page.get_by_text("Du är inloggad som Eva Ström")).to_be_visible()
    return activity_id


def member_count(system: System, activity_id: str) -> int:
    summary = system.call("GET", "campaign", f"/activities/{activity_id}/summary").json()
    return int(summary["signed_up_members"])


@pytest.mark.extended
def test_signed_in_member_attends_a_hybrid_meeting_online(page: Page, embedded: System) -> None:
    activity_id = open_as_member(page, embedded, mode="hybrid", link="https://meet.example/rum")
    page.get_by_label("Jag deltar på distans").check()
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.locator("h1")).to_contain_text("Vi ses")
    [signup] = embedded.call("GET", "campaign", f"/activities/{activity_id}/signups").json()[
        "items"
    ]
    assert signup["remote"]


def test_signed_in_member_signs_up_without_typing(page: Page, embedded: System) -> None:
    activity_id = open_as_member(page, embedded)
    expect(page.get_by_role("textbox")).to_have_count(0)
    check_accessibility(page)
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.locator("h1")).to_contain_text("Vi ses")
    check_accessibility(page)

    assert guest_count(embedded, activity_id) == 0
    assert member_count(embedded, activity_id) == 1
    page.reload()
    expect(page.get_by_text("Du är redan anmäld.")).to_be_visible()
    expect(page.get_by_role("button", name="Jag kommer")).to_be_hidden()


@pytest.mark.parametrize("known_as", ["members", "prospects"])
def test_guest_who_confirms_is_listed_once(page: Page, embedded: System, known_as: str) -> None:
    unit = unused_branch()
    activity_id = plan_activity(embedded, unit, "Quiz")
    person = {"unit": unit, "name": "Kim Öst", "email": f"{uuid4().hex}@example.se"}
    since = {"joined_on": str(today())} if known_as == "members" else {"consent_at": rfc3339(now())}
    known_id = create(
        embedded, "membership", f"/{known_as}", person | since | {"source": "digital"}
    )
    withdrawal = {"token": uuid4().hex}
    form = person | withdrawal | {"wish": "come", "consent": True, "activity_id": activity_id}
    assert embedded.call("POST", "membership", "/interest", form).ok

    def signed_up() -> list[str]:
        embedded.settle()
        path = f"/activities/{activity_id}/signups?status=signed_up"
        signups = embedded.call("GET", "campaign", path).json()["items"]
        return [signup["member_id"] or signup["prospect_id"] for signup in signups]

    page.goto(f"/mot-oss/{unit}#g={confirmation_token_sent_to(embedded, person['email'])}")
    page.get_by_role("button", name="Ja, det var jag").click()
    expect(page.locator("h1")).to_contain_text("Din e-postadress är bekräftad")
    check_accessibility(page)
    assert signed_up() == [known_id]

    assert embedded.call("POST", "membership", "/interest/withdraw", withdrawal).ok
    assert signed_up() == []


def test_signed_in_member_signs_up_a_guest(page: Page, embedded: System) -> None:
    activity_id = open_as_member(page, embedded)
    page.get_by_role("button", name="Anmäl en gäst").click()
    send(page)
    expect(page.locator("h1")).to_contain_text("Vi ses")

    assert guest_count(embedded, activity_id) == 1
    assert member_count(embedded, activity_id) == 0


def test_form_lets_a_member_sign_in_and_come_back(page: Page, embedded: System) -> None:
    open_as_member(page, embedded)
    path = urlsplit(page.url).path
    page.context.clear_cookies()
    page.reload()

    page.get_by_role("link", name="Är du medlem?").click()

    expect(page).to_have_url(re.compile(f"/start\\?next={path}$"))


def test_calendar_counts_members_and_guests_separately(page: Page, embedded: System) -> None:
    unit = unused_branch()
    activity_id = plan_activity(embedded, unit, "Quiz")
    guest = {"unit": unit, "wish": "come", "consent": True, "activity_id": activity_id}
    for name in ("Kim Öst", "Li Sund"):
        body = guest | {"token": uuid4().hex, "name": name, "email": f"{uuid4().hex}@example.se"}
        assert embedded.call("POST", "membership", "/interest", body).ok
    chair = sign_in(page, embedded, "chair", unit)
    embedded.settle()
    assert chair.call("POST", "campaign", "/me/signups", {"activity_id": activity_id}).ok

    page.goto("/activities")
    expect(page.get_by_role("row", name="Anmälda 1 Gäster 2")).to_contain_text("Quiz")
    page.goto("/")
    expect(page.get_by_text("1 anmäld, 2 gäster")).to_be_visible()


def test_member_whose_session_has_ended_is_told_so(page: Page, embedded: System) -> None:
    activity_id = open_as_member(page, embedded)
    page.context.clear_cookies()
    page.get_by_role("button", name="Jag kommer").click()
    expect(page.get_by_role("alert")).to_contain_text("ingen anmälan gjordes")
    expect(page.get_by_label("Namn")).to_be_visible()

    assert member_count(embedded, activity_id) == 0
