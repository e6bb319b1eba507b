"""Single sign-on in a browser, against the certified provider `oidc-provider`."""

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Page, expect

from infra.config import SERVICES
from tests.access.client import Member
from tests.conftest import System
from tests.servers import free_ports
from tests.support import fork_server
from tests.web.conftest import add_authenticator, check_accessibility, new_page, site_of
from tests.web.sessions import age_sessions

pytestmark = [pytest.mark.browser("node"), pytest.mark.extended]

SIGN_IN = "Logga in med ditt konto hos partiet"
SECRET = "the+secret/of%the-client="


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """Samtal at localhost. To the browser, the provider at 127.0.0.1 is another site."""
    port, *others = free_ports(len(SERVICES) + 1)
    ports = dict(zip(SERVICES, others, strict=True))
    address = f"http://localhost:{ports['access']}"
    env = {
        "SAMTAL_PUBLIC_URL": address,
        "SAMTAL_OIDC_ISSUER": f"http://127.0.0.1:{port}",
        "SAMTAL_OIDC_CLIENT_ID": "samtal",
        "SAMTAL_OIDC_CLIENT_SECRET": SECRET,
        "SAMTAL_OIDC_MEMBER_CLAIM": "party_member",
        "SAMTAL_OIDC_SECOND_FACTOR": "unchecked",
    }
    script = str(Path(__file__).with_name("party_provider.mjs"))
    command = ["node", script, str(port), SECRET, f"{address}/access/sign-in/callback"]
    with ExitStack() as stack:
        provider = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        stack.callback(provider.kill)
        home = tmp_path_factory.mktemp("single_sign_on")
        running = fork_server.start(["membership", "access"], home, env, ports=ports)
        stack.callback(running.close)
        assert "listening\n" in (provider.stdout or ())
        yield System(dict.fromkeys(SERVICES, running), "embedded")


@pytest.fixture
def page(browser: Browser, site: System) -> Iterator[Page]:
    with new_page(browser, site, reuse=False) as page:
        # The provider's own pages ask for a font.
        page.context.route("https://**", lambda route: route.abort())
        yield page


def log_in(page: Page, member_id: str) -> None:
    """Sign in on the provider's own page."""
    page.locator("[name=login]").fill(member_id)
    page.locator("[name=password]").fill("any")
    page.get_by_role("button", name="Sign-in").click()


def visited(page: Page) -> str:
    """The addresses that the browser's buttons lead back to."""
    history = page.context.new_cdp_session(page).send("Page.getNavigationHistory")
    return " ".join(entry["url"] for entry in history["entries"])


def test_officer_signs_in_and_confirms_in_another_tab(page: Page, site: System) -> None:
    anna = Member(site, name="Anna Provgren")
    anna.appoint("welcome_officer", "1280")
    page.goto("/start?next=/me")
    page.get_by_role("button", name=SIGN_IN).click()
    page.get_by_role("link", name="Cancel").click()
    expect(page.get_by_role("alert")).to_have_text("Du avbröt inloggningen.")
    check_accessibility(page)
    page.get_by_role("button", name=SIGN_IN).click()
    log_in(page, anna.member_id)
    page.get_by_role("button", name="Continue").click()
    expect(page.locator("h1")).to_have_text("Hej Anna")
    expect(page.get_by_role("link", name="Att ringa")).to_be_visible()
    assert "code=" not in visited(page)
    assert "problem" not in visited(page)

    add_authenticator(page)
    age_sessions(site, anna)
    page.goto("/me/details")
    page.get_by_role("button", name="Lägg till en nyckel").click()
    with page.expect_popup() as opened:
        page.get_by_role("button", name="Bekräfta med ditt konto hos partiet").click()
    log_in(opened.value, anna.member_id)
    expect(page.get_by_text("Nyckeln är tillagd.")).to_be_visible()


def test_account_without_membership_is_told_so(page: Page, site: System) -> None:
    page.goto(f"{site.url('access')}/start")
    expect(page.get_by_text("samtal setup")).to_be_visible()
    page.get_by_role("link", name="Fortsätt på localhost").click()
    page.wait_for_url(f"{site_of(site)}/start")
    page.get_by_role("button", name=SIGN_IN).click()
    expect(page.locator("[name=login]")).to_be_visible()
    page.go_back()
    page.get_by_role("button", name=SIGN_IN).click()
    log_in(page, str(uuid4()))
    page.get_by_role("button", name="Continue").click()
    expect(page.get_by_role("alert")).to_contain_text("inte kopplat till ditt medlemskap")
