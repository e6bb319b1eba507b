"""A member answers a consultation or the panel, from the link that they were sent."""

from datetime import timedelta
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from infra.localisation import clock
from infra.localisation.clock import today
from tests.access.client import ok
from tests.access.factories import UNIT, Respondent
from tests.conftest import System
from tests.support.answer_links import panel_tokens
from tests.support.process import eventually
from tests.web.conftest import check_accessibility, new_page
from tests.web.page_scripts import STORED
from tests.web.steps.member_voice import answer_path

pytestmark = pytest.mark.extended


def ended(system: System) -> Respondent:
    """A member of a consultation that has closed."""
    asked = Respondent(system)
    ok(system.call("POST", "campaign", f"/consultations/{asked.consultation_id}/close", {}))
    return asked


def answer(page: Page, option: str) -> None:
    page.get_by_role("button", name=option, exact=True).click()
    page.get_by_role("button", name="Skicka svaret").click()


def change_question(page: Page, **changes: object) -> None:
    """Change fields of the next question that the page reads."""

    def respond(route: Route) -> None:
        response = route.fetch()
        route.fulfill(response=response, json={**response.json(), **changes})

    page.route("**/question", respond, times=1)


def open_anew(page: Page, link: str) -> None:
    page.goto("about:blank")
    page.goto(link)


def test_confirmed_answer_survives_lost_response_and_counts_once(
    browser: Browser, embedded: System
) -> None:
    asked = Respondent(embedded)
    sent: list[str | None] = []

    def lose_first_response(route: Route) -> None:
        sent.append(route.request.post_data)
        if len(sent) == 1:
            assert route.fetch().status == 201
            route.abort()
        else:
            route.continue_()

    with new_page(browser, embedded, reuse=False) as page:
        page.route("**/answers", lose_first_response)
        page.goto(f"{answer_path(asked)}).?utm_source=mail")
        expect(page.get_by_role("heading", name="Vilket?")).to_be_visible()
        check_accessibility(page)
        page.get_by_role("button", name="B", exact=True).click()
        expect(page.get_by_role("dialog", name="Ditt svar: B")).to_be_visible()
        page.go_back()
        expect(page.get_by_role("dialog")).to_have_count(0)
        assert asked.read()["has_answered"] is False

        answer(page, "A")
        expect(page.get_by_text("Stäng inte sidan.")).to_be_visible()
        page.evaluate("dispatchEvent(new Event('online')), null")
        expect(page.get_by_text("Du har redan svarat.")).to_be_focused()
        assert sent == [sent[0], sent[0]]
        assert '"option":0' in str(sent[0])
        assert asked.read()["has_answered"] is True
        assert page.evaluate(STORED) == ""
        assert page.context.cookies() == []


def test_second_phone_learns_that_first_answer_counts(page: Page, embedded: System) -> None:
    asked = Respondent(embedded)
    page.goto(answer_path(asked))
    expect(page.get_by_role("heading", name="Vilket?")).to_be_visible()
    assert asked.answer(0).ok
    answer(page, "B")
    expect(page.get_by_text("Du har redan svarat.")).to_be_visible()
    page.reload()
    expect(page.get_by_text("Du har redan svarat.")).to_be_visible()


def test_closed_question_refuses_late_answer_and_shows_results(
    page: Page, embedded: System
) -> None:
    change_question(page, status="open")
    page.goto(answer_path(ended(embedded)))
    answer(page, "A")
    expect(page.get_by_text("kom för sent, och räknas inte.")).to_be_focused()
    expect(page.get_by_text("Frågan är stängd. 0 svarade.")).to_be_visible()
    expect(page.get_by_role("listitem")).to_have_count(2)
    expect(page.get_by_text("Visas inte, eftersom färre än fem svarade.")).to_be_visible()

    change_question(page, answers=25, counts=[25, 0])
    page.reload()
    expect(page.get_by_text("Frågan är stängd. 25 svarade.")).to_be_visible()
    expect(page.get_by_role("listitem")).to_contain_text(["25 (100 %)", "0 (0 %)"])
    expect(page.get_by_text("Visas inte")).to_have_count(0)
    check_accessibility(page)


def test_link_that_cannot_be_answered_says_why(page: Page, embedded: System) -> None:
    day = clock.now() + timedelta(days=1)
    times = {"opens_at": day, "closes_at": day + timedelta(days=1)}
    asked = Respondent(embedded, **{name: clock.rfc3339(time) for name, time in times.items()})
    for fragment in ("#r=", f"#r={asked.link_token[:-1]}", f"#p={'x' * 63}"):
        open_anew(page, f"/svara{fragment}")
        expect(page.locator("h1")).to_have_text("Länken är ofullständig")
        expect(page.get_by_role("link", name="Se öppna möten")).to_be_visible()

    open_anew(page, answer_path(asked))
    expect(page.get_by_text("Frågan öppnar")).to_be_visible()
    path = f"/consultations/{asked.consultation_id}/withdraw"
    assert embedded.call("POST", "campaign", path, {"reason": "Fel fråga."}).ok
    page.reload()
    expect(page.get_by_text("Frågan är tillbakadragen")).to_be_visible()
    left = {"left_on": str(today()), "reason": "own_request"}
    assert embedded.call("POST", "membership", f"/members/{asked.member_id}/leave", left).ok
    eventually(lambda: asked.read()["status"] == 403, "the link ends")
    page.reload()
    expect(page.get_by_text("e-postadress eller ditt medlemskap har ändrats")).to_be_visible()


def test_member_answers_panel_once(page: Page, embedded: System) -> None:
    wave = {"name": f"Omgång {uuid4()}", "opens_on": str(today()), "closes_on": str(today())}
    wave_id = embedded.call("POST", "membership", "/panel/waves", wave).json()["id"]
    member = {"unit": UNIT, "joined_on": str(today()), "source": "digital", "name": "Kim Öst"}
    member["email"] = f"{uuid4().hex}@example.se"
    assert embedded.call("POST", "membership", "/members", member).ok
    path = f"/panel/waves/{wave_id}/invitations"
    assert embedded.call("POST", "membership", path, {"seed": 1, "size": 1}).ok
    (token,) = panel_tokens(embedded.running["membership"], wave_id).values()
    link = f"/svara#p={token}"
    open_anew(page, link)
    grades = page.get_by_label("4", exact=True)
    for choice, count in (("Nej", 4), ("Ja", 5)):
        page.get_by_label(choice, exact=True).check()
        expect(grades).to_have_count(count)
    for grade in grades.all():
        grade.check()
    check_accessibility(page)
    page.get_by_role("button", name="Skicka").click()
    expect(page.locator("h1")).to_contain_text("Tack för ditt svar")

    open_anew(page, link)
    expect(page.locator("h1")).to_contain_text("Länken är använd")
