"""The pages in Firefox, which Playwright cannot drive as Debian builds it."""

import shutil
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from marionette_driver import By, Wait
from marionette_driver.errors import ElementNotInteractableException, StaleElementException
from marionette_driver.marionette import Marionette

from infra.localisation.clock import today
from tests.access.client import signed_in
from tests.chaos.proxy import Network, Proxy
from tests.conftest import System
from tests.support.branches import unused_branch

pytestmark = pytest.mark.extended

UNIT = unused_branch()

PAGES = (
    *("/goals", "/calls", "/activities", "/doors", "/plan", "/units", "/roles"),
    *(f"/mot-oss/{UNIT}", "/svara#p=token", "/me"),
)
IGNORED = (ElementNotInteractableException, StaleElementException)


@pytest.fixture
def proxy(embedded: System) -> Iterator[Proxy]:
    network = Network()
    yield network.proxy(int(embedded.url("access").rpartition(":")[2]))
    network.close()


@pytest.fixture(scope="module")
def firefox(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Marionette]:
    program = shutil.which("firefox-esr") or shutil.which("firefox")
    preferences = {"intl.accept_languages": "sv-SE", "dom.ipc.processPrelaunch.enabled": False}
    log = str(tmp_path_factory.mktemp("firefox") / "firefox.log")
    driver = Marionette(
        bin=program, headless=True, startup_timeout=180, prefs=preferences, gecko_log=log
    )
    driver.start_session()
    yield driver
    driver.cleanup()


def wait(firefox: Marionette, condition: Callable[[], Any]) -> Any:
    return Wait(firefox, timeout=120, ignored_exceptions=IGNORED).until(lambda _: condition())


def click(firefox: Marionette, text: str) -> None:
    """Click the button that begins with the text, when it is there."""

    def try_to_click() -> bool:
        for button in firefox.find_elements(By.TAG_NAME, "button"):
            if button.text.startswith(text):
                # By script: a line that appears above would move the button away from the pointer.
                firefox.execute_script("arguments[0].click()", [button])
                return True
        return False

    # The page may replace the button at this very moment.
    wait(firefox, try_to_click)


def expect_text(firefox: Marionette, text: str) -> None:
    script = "return document.body.innerText"
    wait(firefox, lambda: text in firefox.execute_script(script))


def test_reports_survive_a_time_without_coverage(
    firefox: Marionette, proxy: Proxy, embedded: System, new_link: Callable[..., dict[str, Any]]
) -> None:
    address = f"http://127.0.0.1:{proxy.port}"
    firefox.navigate(f"{address}/start#k={new_link(unit=UNIT)['token']}")
    click(firefox, "Börja")
    click(firefox, "Spara 1 samtal")
    expect_text(firefox, "1 samtal i dag")
    firefox.execute_async_script("navigator.serviceWorker.ready.then(() => arguments[0]())")
    proxy.cut()
    firefox.navigate(f"{address}/ute")
    click(firefox, "Spara 1 samtal")
    expect_text(firefox, "2 samtal i dag")
    proxy.heal()
    firefox.execute_script("dispatchEvent(new Event('online'))")
    expect_text(firefox, "Allt är skickat")
    embedded.settle()
    goal = embedded.call("GET", "metrics", f"/goals/conversations?unit={UNIT}&year={today().year}")
    assert goal.json()["value"] == 2


def test_every_page_opens(firefox: Marionette, embedded: System) -> None:
    address = embedded.url("access")
    firefox.navigate(f"{address}/start")
    for cookie in signed_in(embedded, "chair", UNIT).http.cookies:
        firefox.add_cookie({"name": cookie.name, "value": cookie.value, "path": cookie.path})
    firefox.navigate(address)
    wait(firefox, lambda: firefox.find_elements(By.TAG_NAME, "nav"))
    for path in PAGES:
        firefox.navigate(f"{address}{path}")
        wait(firefox, lambda: firefox.find_elements(By.TAG_NAME, "h1"))
