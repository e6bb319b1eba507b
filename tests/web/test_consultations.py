"""A member answers a consultation on their own phone, from the link that they were sent."""

from datetime import timedelta

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from infra import clock
from infra.clock import today
from tests.access.consultation_links.asked_member import Asked
from tests.conftest import System
from tests.process import eventually
from tests.web.conftest import check

STORED = """async () => [document.cookie, ...Object.values({...localStorage, ...sessionStorage}),
    ...(await indexedDB.databases()).map((each) => each.name), ...(await caches.keys())].join("")"""


def address(asked: Asked) -> str:
    return f"{asked.system.url('access')}/svara#r={asked.key}"


def ended(system: System) -> Asked:
    """A member of a consultation that has closed."""
    asked = Asked(system, closes_at=clock.rfc3339(clock.now() + timedelta(seconds=3)))
    eventually(lambda: asked.read()["counts"] is not None, "the results are published")
    return asked


@pytest.mark.parametrize(
    ("language", "scheme", "send", "thanks"),
    [
        ("sv-SE", "light", "Skicka svaret", "Tack. Ditt svar är sparat."),
        pytest.param(
            "en-GB",
            "dark",
            "Send the answer",
            "Thank you. Your answer is saved.",
            marks=pytest.mark.long,
        ),
    ],
)
def test_a_member_answers_with_a_tap_and_a_confirmation(
    browser: Browser, embedded: System, language: str, scheme: str, send: str, thanks: str
) -> None:
    asked = Asked(embedded)
    context = browser.new_context(
        locale=language,
        color_scheme=scheme,  # type: ignore[arg-type]
        viewport={"width": 320, "height": 568},
    )
    page = context.new_page()
    page.goto(address(asked))
    expect(page.get_by_role("heading", name="Vilket?")).to_be_visible()
    check(page)
    page.get_by_role("button", name="B", exact=True).click()
    expect(page.get_by_role("heading", name="Vilket?")).to_be_focused()
    assert asked.read()["has_answered"] is False
    check(page)
    page.get_by_role("button", name=send).click()
    expect(page.get_by_text(thanks)).to_be_visible()
    check(page)
    assert asked.read()["has_answered"] is True
    assert (page.evaluate(STORED), context.cookies()) == ("", [])
    context.close()


@pytest.mark.long
def test_an_answer_waits_for_coverage_and_counts_once(page: Page, embedded: System) -> None:
    asked = Asked(embedded)
    sent: list[str | None] = []

    def lose_response(route: Route) -> None:
        """The first answer arrives, but the phone does not learn of it."""
        sent.append(route.request.post_data)
        if len(sent) == 1:
            assert route.fetch().status == 201
            route.abort()
        else:
            route.continue_()

    page.route("**/answers", lose_response)
    page.goto(address(asked))
    page.get_by_role("button", name="A", exact=True).click()
    page.get_by_role("button", name="Skicka svaret").click()
    expect(
        page.get_by_text("Stäng inte sidan. Svaret skickas när du har täckning.")
    ).to_be_visible()
    check(page)
    page.evaluate("dispatchEvent(new Event('online')), null")
    expect(page.get_by_text("Tack. Ditt svar är sparat.")).to_be_visible()
    assert len(sent) == 2
    assert sent[0] == sent[1]


@pytest.mark.long
def test_the_first_of_two_phones_counts(browser: Browser, page: Page, embedded: System) -> None:
    asked = Asked(embedded)
    other = browser.new_context(locale="sv-SE").new_page()
    for phone, option in ((page, "A"), (other, "B")):
        phone.goto(address(asked))
        phone.get_by_role("button", name=option, exact=True).click()
    for phone, sentence in ((page, "Tack. Ditt svar är sparat."), (other, "Du har redan svarat.")):
        phone.get_by_role("button", name="Skicka svaret").click()
        expect(phone.get_by_text(sentence)).to_be_visible()
    other.context.close()
    page.reload()
    expect(page.get_by_text("Du har redan svarat.")).to_be_visible()


@pytest.mark.long
def test_after_the_close_the_page_shows_the_results(page: Page, embedded: System) -> None:
    page.goto(address(ended(embedded)))
    expect(page.get_by_text("Frågan är stängd. 0 svarade.")).to_be_visible()
    expect(page.get_by_role("listitem")).to_have_count(2)
    check(page)


@pytest.mark.long
def test_an_answer_after_the_close_is_too_late(page: Page, embedded: System) -> None:
    asked = ended(embedded)

    def show_open(route: Route) -> None:
        """What the phone got before the close."""
        response = route.fetch()
        route.fulfill(response=response, json={**response.json(), "status": "open"})

    page.route("**/question", show_open, times=1)
    page.goto(address(asked))
    page.get_by_role("button", name="A", exact=True).click()
    page.get_by_role("button", name="Skicka svaret").click()
    expect(page.get_by_text("Ditt svar kom för sent, och räknas inte.")).to_be_visible()


def test_a_link_that_does_not_work_says_why(page: Page, embedded: System) -> None:
    asked = Asked(embedded)
    for fragment in ("#r=", f"#r={asked.key[:-1]}"):
        page.goto("about:blank")
        page.goto(f"{embedded.url('access')}/svara{fragment}")
        expect(page.get_by_text("Länken är ofullständig")).to_be_visible()
        check(page)
    left = {"left_on": str(today()), "reason": "own_request"}
    assert embedded.call("POST", "membership", f"/members/{asked.member_id}/leave", left).ok
    eventually(lambda: asked.read()["status"] == 403, "the link ends")
    page.goto("about:blank")
    page.goto(address(asked))
    expect(page.get_by_text("den hör inte till någon som är medlem nu")).to_be_visible()


@pytest.mark.parametrize(
    ("is_withdrawn", "sentence"),
    [(True, "Frågan är tillbakadragen"), (False, "Frågan öppnar")],
)
def test_a_question_that_is_not_open_says_so(
    page: Page, embedded: System, is_withdrawn: bool, sentence: str
) -> None:
    day = clock.now() + timedelta(days=1)
    times = {"opens_at": day, "closes_at": day + timedelta(days=1)}
    asked = Asked(embedded, **{name: clock.rfc3339(time) for name, time in times.items()})
    if is_withdrawn:
        path = f"/consultations/{asked.consultation_id}/withdraw"
        assert embedded.call("POST", "campaign", path, {"reason": "Fel fråga."}).ok
    page.goto(address(asked))
    expect(page.get_by_text(sentence)).to_be_visible()
