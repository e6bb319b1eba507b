"""No list on a page is cut without saying so, and nobody who waits is hidden."""

import re
from uuid import uuid4

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.web.test_meetings import NewLink, open_page, plan_meeting


def shorten_pages(page: Page) -> None:
    """The services answer with two items a page, so that every list needs its cursor."""
    page.route(
        re.compile(r"[?&]limit=\d+"),
        lambda route: route.continue_(url=re.sub(r"limit=\d+", "limit=2", route.request.url)),
    )


@pytest.mark.long
def test_officers_pages_follow_every_cursor(
    page: Page, embedded: System, new_link: NewLink
) -> None:
    unit = "2409"
    for number in range(3):
        plan_meeting(embedded, f"Möte {number}", unit=unit)
        area = {"unit": unit, "name": f"Område {number}", "households": 10}
        assert embedded.call("POST", "campaign", "/areas", area).ok
        link = {"id": str(uuid4()), "key": new_link(unit=unit)["key"]}
        assert embedded.call("POST", "access", "/sessions", link).ok
    shorten_pages(page)
    open_page(page, embedded, new_link(role="leader", unit=unit), "/plan")

    for path, count in (("/plan", 3), ("/omraden", 3), ("/behorighet", 4)):
        page.goto(f"{embedded.url('access')}{path}")
        expect(page.get_by_text(f"{count} i listan")).to_be_visible()
