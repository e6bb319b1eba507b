"""Signs a chair in, and notices when a screen shows its content."""

from playwright.sync_api import Page

from tests.access.authenticator import Authenticator
from tests.support.process import ServiceProcess

LARGEST_BRANCH = "0180"
CHAIRS = {"party": "SE", "district": "blekinge", "largest branch": LARGEST_BRANCH}

CONTENT_OBSERVER = """new MutationObserver((_, observer) => {
  if (!document.querySelector("h1") || document.querySelector(".loading")) return;
  observer.disconnect();
  const failure = document.querySelector(".failure, main .buttons a[href='/']");
  const outcome = failure ? "failed" : "shown";
  requestAnimationFrame(() => console.log(`content ${outcome} ${performance.now()}`));
}).observe(document, { childList: true, subtree: true })"""
"""A script that logs the time when the screen has its heading, and no part of it is loading.

A button to the start page is the way out of a screen that refuses to open.
"""


def site_of(running: ServiceProcess) -> str:
    return str(running.call("GET", "access", "/sign-in").json()["address"])


def sign_in(page: Page, running: ServiceProcess, unit: str) -> None:
    """Sign in as the demo's chair of the unit, with a new passkey."""
    holders = running.call("GET", "access", f"/holders?unit={unit}&own=true&role=chair").json()
    chair = holders["items"][0]
    setup = running.call("POST", "access", "/invitations/setup", {"member_id": chair["member_id"]})
    token = setup.json()["token"]
    options = page.request.post("/access/invitations/preview", data={"token": token}).json()[
        "options"
    ]
    credential = Authenticator(site_of(running)).create(options)
    body = {"token": token, "credential": credential, "is_own_device": True}
    response = page.request.post("/access/invitations/accept", data=body)
    if not response.ok:
        raise AssertionError(response.text())
