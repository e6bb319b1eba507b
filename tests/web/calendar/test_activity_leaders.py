"""A representative offers to lead and is asked. A member leads an activity and ticks who came."""

from datetime import timedelta

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.localisation.clock import now, rfc3339, today
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.secret_mail import texts_sent_to
from tests.web import leaders
from tests.web.conftest import check_accessibility, new_page, sign_in

pytestmark = pytest.mark.extended

BRANCH = "2280"
FAR_BRANCH = "2281"


def save(page: Page, done: str) -> None:
    page.get_by_role("dialog").get_by_role("button", name="Spara").click()
    expect(page.get_by_text(done)).to_be_visible()


def test_branch_asks_a_representative_who_accepts(
    page: Page, browser: Browser, embedded: System
) -> None:
    sign_in(page, embedded, "programme_officer", BRANCH)
    with new_page(browser, embedded) as phone:
        member = sign_in(phone, embedded, "member", FAR_BRANCH, name="Maja Talare")
        office = {"role": "elected_office", "sphere": "public", "title": "Riksdagsledamot"}
        office |= {"member_id": member.member_id, "unit": FAR_BRANCH, "started_on": str(today())}
        ok(embedded.call("POST", "membership", "/roles", office))
        embedded.settle()
        leaders.offer_to_lead(phone, "Skola")
        phone.get_by_role("link", name="Förtroendeuppdrag").click()
        expect(phone.get_by_text("Du företräder andra")).to_be_visible()

        page.goto("/activities")
        page.get_by_role("button", name="Planera").first.click()
        page.locator("[name=title]").fill("Skolan i Härnösand")
        page.locator("[name=place]").fill("Folkets hus")
        page.locator("[name=every]").select_option("week")
        page.locator("[name=count]").fill("2")
        leaders.choose_representative(page, "Maja Talare")
        page.get_by_text("Samarbetspartner").click()
        page.get_by_label("LO", exact=True).check()
        check_accessibility(page)
        save(page, "planerade")
        page.get_by_role("status").get_by_role("link").click()
        expect(page.locator("dd", has_text="Maja Talare")).to_contain_text("Tillfrågad")
        embedded.settle_mail()
        assert sum("om du vill leda" in text for text in texts_sent_to(embedded, member.email)) == 1

        leaders.accept_to_lead(phone, "Skolan i Härnösand", is_public=True)
        expect(phone.get_by_text("Du leder ”Skolan i Härnösand”")).to_be_visible()
        check_accessibility(phone)

    page.reload()
    expect(page.locator("dd", has_text="Maja Talare")).to_contain_text("Har tackat ja")
    led = page.get_by_role("listitem").filter(has_text="Leds av Maja Talare, Riksdagsledamot")
    dates = led.filter(has_text="Tillsammans med LO")
    page.goto("/me/calendar")
    dates.get_by_role("button", name="Visa senare datum").click()
    expect(dates).to_have_count(2)
    # The public page shows a series as one card.
    page.goto(f"/mot-oss/{BRANCH}")
    expect(dates).to_have_count(1)


def test_member_leads_and_ticks_who_came(page: Page, browser: Browser, embedded: System) -> None:
    sign_in(page, embedded, "programme_officer", BRANCH)
    others = [Member(embedded, BRANCH, name=name) for name in ("Erik Kommer", "Lisa Uteblir")]
    with new_page(browser, embedded) as phone:
        sign_in(phone, embedded, "member", BRANCH, name="Omar Ledare")
        embedded.settle()
        times = {"starts_at": rfc3339(now()), "ends_at": rfc3339(now() + timedelta(hours=2))}
        body = {"unit": BRANCH, "kind": "language_evening", "title": "Språkkafé", **times}
        body |= {"mode": "physical", "place": "Biblioteket"}
        path = f"/activities/{ok(embedded.call('POST', 'campaign', '/activities', body))['id']}"
        for other_member in others:
            ok(
                embedded.call(
                    "POST", "campaign", f"{path}/signups", {"member_id": other_member.member_id}
                )
            )
        page.goto(path)
        page.get_by_role("button", name="Ändra").click()
        leaders.choose_member(page, "Omar Ledare")
        save(page, "ändrat")

        leaders.accept_to_lead(phone, "Språkkafé")
        expect(phone.get_by_text("2 anmälda.")).to_be_visible()
        leaders.tick_who_came(phone, {"Lisa Uteblir": False}, others=3)
        phone.get_by_label("Andra som kom").fill("4")
        newer = {"member_ids": [others[1].member_id], "guests": 3}
        ok(embedded.call("POST", "campaign", f"{path}/attendance", newer))
        phone.get_by_role("button", name="Spara närvaron").click()
        expect(phone.locator(".ds-error-summary")).to_be_visible()
        expect(phone.get_by_role("checkbox", name="Lisa Uteblir")).to_be_checked()
        with phone.expect_response("**/campaign/me/led-activities/*/sheet") as correction:
            phone.get_by_role("button", name="Spara närvaron").click()
        assert correction.value.ok
        check_accessibility(phone)
        phone.get_by_role("link", name="Så leder du ett möte").click()
        expect(phone.locator("h1")).to_have_text("Mötesledare")

    held = ok(embedded.call("GET", "campaign", path))
    assert held["status"] == "held"
    assert held["members"] == 3
    assert held["guests"] == 4
