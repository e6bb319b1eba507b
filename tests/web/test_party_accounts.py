"""The whole way of an officer who signs in with a party account, in a browser."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.access.party_accounts.provider import Site, running_site
from tests.web.conftest import check

SIGN_IN = "Logga in med partikonto"


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with running_site(tmp_path_factory.mktemp("browser")) as site:
        site.add_officer("anna", "1280", "welcome_officer", "programme_officer")
        yield site


def authorize(page: Page, name: str) -> None:
    """Sign in on the provider's own page."""
    page.get_by_placeholder("sub").fill(name)
    page.get_by_role("button", name="Authorize", exact=True).click()


def visited(page: Page) -> str:
    """The addresses that the browser's buttons lead back to."""
    history = page.context.new_cdp_session(page).send("Page.getNavigationHistory")
    return " ".join(entry["url"] for entry in history["entries"])


@pytest.mark.long
def test_officer_signs_in_and_chooses_a_post(page: Page, site: Site) -> None:
    home = site.url("access")
    for screen in (f"{home}/calls", f"{home}/"):  # They have their own tests.
        page.route(screen, lambda route: route.fulfill(content_type="text/html", body=""))
    page.goto(f"{home}/start?next=/calls")
    expect(page.get_by_role("button", name=SIGN_IN)).to_be_visible()
    check(page)
    page.get_by_role("button", name=SIGN_IN).click()
    authorize(page, "anna")
    expect(page.locator("h1")).to_have_text("Vilket av dina uppdrag gäller det nu?")
    check(page)
    page.get_by_role("button", name="Medlemsansvarig i Malmö").click()
    page.wait_for_url(f"{home}/calls")
    page.context.clear_cookies()
    page.goto(f"{home}/start")

    page.get_by_role("button", name=SIGN_IN).click()
    page.get_by_role("button", name="Deny").click()
    expect(page.get_by_role("alert")).to_have_text("Du avbröt inloggningen.")
    check(page)
    page.get_by_role("button", name=SIGN_IN).click()
    authorize(page, "anna")
    page.get_by_role("button", name="Verksamhetsansvarig i Malmö").click()
    page.wait_for_url(f"{home}/")
    assert "code=" not in visited(page)
    assert "problem" not in visited(page)


@pytest.mark.long
def test_back_from_the_provider_the_buttons_work(page: Page, site: Site) -> None:
    page.goto(f"{site.url('access')}/start")
    page.get_by_role("button", name=SIGN_IN).click()
    page.wait_for_url(f"{site.provider.url}/**")
    page.go_back()
    expect(page.get_by_role("button", name=SIGN_IN)).to_be_enabled()


@pytest.mark.long
def test_other_host_name_leads_to_the_public_address(page: Page, site: Site) -> None:
    address = site.url("access")
    page.goto(address.replace("127.0.0.1", "localhost") + "/start")
    page.get_by_role("button", name=SIGN_IN).click()
    page.wait_for_url(f"{address}/start")
    page.get_by_role("button", name=SIGN_IN).click()
    page.wait_for_url(f"{site.provider.url}/**")


def test_party_account_is_not_offered_without_a_provider(browser: Browser, site: Site) -> None:
    page = browser.new_page(locale="sv-SE")
    answer: dict[str, object] = {"address": None, "posts": []}
    page.route("**/access/sign-in", lambda route: route.fulfill(json=answer))
    page.goto(f"{site.url('access')}/start")
    expect(page.get_by_role("button", name="Öppna")).to_be_visible()
    expect(page.get_by_role("button", name=SIGN_IN)).to_have_count(0)
    page.context.close()
