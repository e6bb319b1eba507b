"""Words and rows that must not break on a phone that is 360 px wide."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Locator, Page

from infra.localisation.clock import today
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import new_page, sign_in
from tests.web.steps.activities import call, plan_activity

pytestmark = pytest.mark.extended

COUNT_LINES = """(element) => {
  const text = [...element.childNodes].findLast((node) => node instanceof Text && node.data.trim());
  const range = new Range();
  range.selectNode(text);
  return new Set([...range.getClientRects()].map((box) => box.top)).size;
}"""


@pytest.fixture
def page(browser: Browser, embedded: System) -> Iterator[Page]:
    """The phone is in English, whose labels are the longer ones."""
    size = {"width": 360, "height": 780}
    with new_page(browser, embedded, viewport=size, locale="en-GB") as page:
        yield page


def middle_of(element: Locator) -> float:
    """Return how far down the page the element's middle is, in pixels."""
    box = element.bounding_box()
    assert box
    return box["y"] + box["height"] / 2


def test_tile_does_not_break_a_long_word(page: Page, embedded: System) -> None:
    unit = unused_branch()
    sign_in(page, embedded, "member", unit)
    embedded.settle()
    template = {"unit": unit, "kind": "social", "title": "Studiecirkeln", "material": "Läs."}
    call(embedded, "/templates", template | {"members_may_host": True})
    page.goto("/me/host")
    assert page.locator("label", has_text="Studiecirkeln").evaluate(COUNT_LINES) == 1


def test_home_gives_the_warning_about_the_host_one_line(page: Page, embedded: System) -> None:
    unit = unused_branch()
    leader = signed_in(embedded, "member", unit)
    sign_in(page, embedded, "member", unit)
    embedded.settle()
    activity_id = plan_activity(embedded, unit, "Fika")
    call(embedded, f"/activities/{activity_id}", {"leader_id": leader.member_id}, "PATCH")
    answer_path = f"/me/led-activities/{activity_id}/answer"
    ok(leader.call("POST", "campaign", answer_path, {"accepts": True}))
    page.goto("/me")
    assert page.get_by_text("The host will see your name").evaluate(COUNT_LINES) == 1


def test_call_list_keeps_the_button_beside_the_name(page: Page, embedded: System) -> None:
    unit = unused_branch()
    Member(embedded, unit, name="Rut Ny", joined_on=str(today()))
    sign_in(page, embedded, "welcome_officer", unit)
    embedded.settle()
    page.goto("/calls")
    name = page.get_by_role("link", name="Rut Ny")
    button = page.get_by_role("button", name="What happened?: Rut Ny")
    assert middle_of(button) == pytest.approx(middle_of(name), abs=5)
