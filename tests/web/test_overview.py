"""The path from prospect to active, what people bring up, and the overview's search."""

from playwright.sync_api import Page, expect

from infra.clock import today
from tests.conftest import System
from tests.support.people import somebody
from tests.web.conftest import sign_in

BRANCH = "2422"
"""A branch, Sorsele, that nobody else joins in these years."""


def join(system: System, joined_on: str, source: str = "digital") -> str:
    body = {**somebody(), "unit": BRANCH, "joined_on": joined_on, "source": source}
    return str(system.call("POST", "membership", "/members", body).json()["id"])


def test_path_and_topics_follow_chosen_year(page: Page, embedded: System) -> None:
    for source in ("digital", "digital", "digital", "import"):
        join(embedded, "2020-03-01", source)
    items = [{"topic": "skola", "month": f"2020-0{n}-01", "conversations": n} for n in (3, 4)]
    page.route("**/conversations/topics?*from=2020*", lambda to: to.fulfill(json={"items": items}))
    sign_in(page, embedded, "chair", BRANCH)
    page.goto("/goals/lessons")
    path = page.locator(".card", has_text="Från intresserad till aktiv")
    expect(path).to_contain_text("Året är inte slut")

    page.get_by_label("År", exact=True).select_option("2020")

    expect(path.get_by_role("listitem").nth(1)).to_have_text("Blev medlemmar 3")
    expect(path).to_contain_text("1 importerad medlem")
    expect(path).not_to_contain_text("Året är inte slut")
    topics = page.locator(".card", has_text="Det här tar folk upp")
    expect(topics.get_by_role("listitem")).to_have_text(["Skola 7"])
    page.set_viewport_size({"width": 320, "height": 700})
    page.reload()
    expect(page.get_by_label("År", exact=True)).to_have_value("2020")
    page.route("**/membership/path?*", lambda to: to.abort())
    page.get_by_label("År", exact=True).select_option(str(today().year))
    expect(path.get_by_role("alert")).to_be_visible()
    expect(path.get_by_role("listitem")).to_have_count(0)


def test_role_with_only_names_finds_member(page: Page, embedded: System) -> None:
    sign_in(page, embedded, "study_organiser", BRANCH, name="Ottilia Översiktsson")
    page.goto("/")
    page.get_by_role("button", name="Sök medlem").click()
    page.get_by_label("Sök namn").fill("Översiktsson")
    page.get_by_role("dialog").get_by_role("button", name="Ottilia").click()

    expect(page.locator("h1")).to_have_text("Ottilia Översiktsson")
