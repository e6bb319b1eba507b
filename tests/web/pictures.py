"""Takes the pictures of docs/screens.md, at desk and phone width. Start `make run` first.

The results of a canvass have topics only from the demo's second day.
"""

import base64
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from uuid import UUID, uuid4

from playwright.sync_api import Browser, Page

from infra import config
from infra.database import Database
from infra.domain.correspondence.recipients import AnswerLinksRequest
from samtal.client import Client
from services.access.links.consultations import create_links
from services.access.sign_in.demo_roles import DEMO_BRANCH as BRANCH
from tests.support.browser import launched
from tests.support.process import PROJECT

FOLDER = PROJECT / "docs" / "images" / "screens"
DEMO_ROLES = "**/access/demo-roles"
HEIGHT = 844
WIDTHS = (1280, 390)
IS_DRAWN = """() => document.querySelector("h1") && !document.querySelector(".loading")
  && document.fonts.status === "loaded" && !document.getAnimations().length"""


@contextmanager
def visit(
    browser: Browser, role: str | None = None, unit: str = BRANCH, locale: str = "sv-SE"
) -> Iterator[Page]:
    """Open a browser, signed in with one of the demo's roles or not at all."""
    context = browser.new_context(base_url=config.load().site, locale=locale)
    # Without roles, the demo's bar is left out.
    context.route(DEMO_ROLES, lambda route: route.fulfill(json={"roles": [], "progress": 1}))
    if role:
        response = context.request.post(
            "/access/demo-roles/sign-in", data={"role": role, "unit": unit}
        )
        if token := response.json()["token"]:
            session = {"token": token, "id": str(uuid4())}
            context.request.post("/access/sessions", data=session, fail_on_status_code=True)
    yield context.new_page()
    context.close()


def take(page: Page, name: str, address: str) -> None:
    """Save one picture with the screen at both widths."""
    images = ""
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": HEIGHT})
        page.goto("about:blank")
        page.goto(address)
        page.wait_for_function(IS_DRAWN)
        page.wait_for_load_state("networkidle")
        images += (
            f'<img src="data:image/png;base64,{base64.b64encode(page.screenshot()).decode()}">'
        )
    page.goto("about:blank")
    style = "display: flex; gap: 16px; margin: 0; padding: 16px; background: #d9dce2"
    sheet = page.context.new_page()
    sheet.set_viewport_size({"width": sum(WIDTHS) + 48, "height": HEIGHT + 32})
    sheet.set_content(f'<body style="{style}">{images}')
    sheet.screenshot(path=FOLDER / f"{name}.png")
    sheet.close()


def first_row(page: Page, address: str, link: str = "a") -> str:
    page.goto(address)
    return str(page.locator(f"tbody th {link}").first.get_attribute("href"))


def newcomer_with_history(page: Page) -> str:
    page.goto("/members?list=new")
    rows = page.get_by_role("row").filter(has_text=re.compile("Klar|Första|Utbildning"))
    return str(rows.locator("th a").first.get_attribute("href"))


def first_prospect() -> str:
    client = Client(config.load(), ("membership:read",))
    prospect = next(client.pages("membership", "/prospects", unit=BRANCH, status="asked"))
    return f"/prospects/{prospect['id']}"


def consultation_link() -> str:
    settings = config.load()
    client = Client(settings, ("campaign:read", "membership:read"))
    consultation = next(client.pages("campaign", "/consultations", status="open"))
    *_, member = client.pages("membership", "/members", unit=BRANCH, status="member")
    request = AnswerLinksRequest(
        question_id=UUID(consultation["id"]), member_ids=[UUID(member["id"])]
    )
    database = Database(settings.database("access"), "access")
    with closing(database), database.transaction() as session:
        return create_links(session, request).links[0].path


def unsubscribe_link() -> str:
    client = Client(config.load(), ("mail:invite",))
    text = client.get("mail", "/mailbox", search="Välkommen till", limit=1)["items"][0]["text"]
    return str(text[text.index("/avregistrera") :].split()[0])


def take_all(browser: Browser) -> None:
    with visit(browser, "chair") as page:
        take(page, "overview", "/")
        for name in ("goals", "calls", "activities", "doors", "plan", "roles", "mailings", "fees"):
            take(page, name, f"/{name}")
        take(page, "members", "/members?list=new")
        take(page, "activity", first_row(page, "/activities?list=upcoming"))
        take(page, "activity-templates", "/activities/templates")
        take(page, "activity-template", first_row(page, "/activities/templates"))
        for name in ("tasks", "nominations"):
            take(page, f"roles-{name}", f"/roles/{name}")
        take(page, "consultations", "/consultations")
        take(page, "consultation", first_row(page, "/consultations"))
        take(page, "proposals", "/consultations/proposals")
        take(page, "courses", "/courses")
        take(page, "course-sessions", "/courses/sessions")
        take(page, "course-session", first_row(page, "/courses/sessions"))
        take(page, "course-catalogue", "/courses/catalogue")
        take(page, "study-plan", "/courses/plan")
        take(page, "duplicates", "/members/duplicates")
        take(page, "applications", "/applications")
        take(page, "member", newcomer_with_history(page))
        take(page, "prospect", first_prospect())
        take(page, "roles-log", "/roles/log")
        take(page, "districts", "/doors/districts")
        for name in ("results", "reports", "workplaces", "union"):
            take(page, f"door-{name}", f"/doors/{name}")
        take(page, "campaign", first_row(page, "/doors/results", "a[href*=campaigns]"))
        take(page, "workplace", first_row(page, "/doors/workplaces"))
        take(page, "petitions", "/petitions")
        petition = first_row(page, "/petitions")
        take(page, "petition", petition)
        take(page, "petition-poster", f"{petition}/poster")
        take(page, "phones", "/doors/phones")
        take(page, "mailbox", "/mailbox")
        take(page, "new-mailing", "/mailings/new")
        take(page, "mailing", first_row(page, "/mailings"))
        take(page, "area", first_row(page, "/doors"))
    with visit(browser, "chair", "SE") as page:
        take(page, "lessons", "/goals/lessons")
        take(page, "targets", "/goals/targets")
        take(page, "breakdown", "/goals/targets?goal=members_recruited")
        take(page, "goal", "/goals?goal=members_recruited")
        take(page, "units", "/units?unit=blekinge")
        take(page, "unit", f"/units/{BRANCH}")
        page.goto("/consultations")
        closed = page.get_by_role("row").filter(has_text="Avslutad").get_by_role("link")
        take(page, "consultation-result", str(closed.first.get_attribute("href")))
        take(page, "panel", "/consultations/panel")
        take(page, "panel-wave", first_row(page, "/consultations/panel"))
        take(page, "report", "/annual-report")
        take(page, "plan-edit", "/plan/edit")
        take(page, "conference", "/plan/conference")
        take(page, "guides", "/guides")
        take(page, "harassment", "/harassment")
        take(page, "settings", "/settings")
        take(page, "import", "/members/import")
    with visit(browser, "chair", locale="en-GB") as page:
        take(page, "overview-en", "/")
    with visit(browser, "member") as page:
        take(page, "me", "/me")
        for name in ("introduction", "calendar", "help", "details"):
            take(page, f"me-{name}", f"/me/{name}")
    with visit(browser, "volunteer") as page:
        take(page, "ute", "/ute")
    with visit(browser) as page:
        take(page, "mot-oss", f"/mot-oss/{BRANCH}")
        take(page, "bli-medlem", f"/bli-medlem/{BRANCH}")
        take(page, "upprop", petition.replace("/petitions/", "/upprop/"))
        take(page, "svara", consultation_link())
        take(page, "avregistrera", unsubscribe_link())
        take(page, "not-found", "/nowhere")
        page.context.unroute(DEMO_ROLES)
        take(page, "start", "/start")


if __name__ == "__main__":
    with launched() as chromium:
        take_all(chromium)
