"""A registrar compares possible duplicates."""

import pytest
from playwright.sync_api import Page, expect

from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.steps.activities import call, plan_activity

pytestmark = pytest.mark.extended

BRANCH = "2084"
"""Avesta, which no other test uses."""


def join(system: System, **details: str) -> str:
    member = {"unit": BRANCH, "source": "import", "email": "siv@avesta.example", **details}
    response = system.call("POST", "membership", "/members", member)
    assert response.ok, response.text
    return f"/members/{response.json()['id']}"


def test_pair_is_dismissed_merged_and_both_are_undone(page: Page, embedded: System) -> None:
    old = join(embedded, name="Siv Ek", joined_on="2001-03-04", street="Provgatan 1", city="Avesta")
    new = join(embedded, name="Siv <b>Ek</b> Ås", joined_on="2024-05-06", phone="070-174 06 31")
    sign_in(page, embedded, "registrar", BRANCH)
    page.goto("/members/duplicates")
    none = page.get_by_text("Inga möjliga dubbletter")
    dialog = page.get_by_role("dialog")
    expect(page.get_by_role("row", name="Siv <b>Ek</b> Ås")).to_contain_text("E-post")
    page.get_by_role("button", name="Inte samma person").click()
    expect(none).to_be_visible()
    page.get_by_role("button", name="Ångra").click()

    page.get_by_role("button", name="Jämför").click()
    expect(dialog.locator("del").first).to_have_text("Siv <b>Ek</b> Ås")
    check_accessibility(page)
    dialog.get_by_role("radio", checked=False).click()
    expect(dialog.locator("del").first).to_have_text("Siv Ek")
    assert embedded.call("PATCH", "membership", old, {"paid_until": "2031-12-31"}).ok
    dialog.get_by_role("button", name="Slå ihop").click()
    expect(dialog.get_by_role("alert")).to_contain_text("Någon ändrade uppgifterna")
    expect(dialog).to_contain_text("2031")
    dialog.get_by_role("button", name="Slå ihop").click()
    expect(none).to_be_visible()

    def statuses() -> list[str]:
        return [
            embedded.call("GET", "membership", member_path).json()["status"]
            for member_path in (old, new)
        ]

    assert statuses() == ["merged", "member"]
    page.get_by_role("button", name="Ångra").click()
    expect(page.get_by_text("Posterna är uppdelade igen.")).to_be_visible()
    expect(page.get_by_role("rowheader")).to_have_count(1)
    assert statuses() == ["member", "member"]


def test_member_page_lists_merges_and_a_refusal_leads_to_the_later_one(
    page: Page, embedded: System
) -> None:
    unit = unused_branch()
    kept, first, second, next_in_line = (
        join(embedded, name=name, unit=unit, joined_on="2020-01-01", email=None)
        for name in ("Anna Alm", "Bo Berg", "Cia Carlsson", "Dan Dahl")
    )
    embedded.settle()
    activity = f"/activities/{plan_activity(embedded, unit, 'Fika')}"
    call(embedded, activity, {"capacity": 2}, "PATCH")
    # The merge frees Bo's seat, and Dan gets it from the waiting list.
    for member in (kept, first, next_in_line):
        call(embedded, f"{activity}/signups", {"member_id": member.removeprefix("/members/")})
    for duplicate in (first, second):
        into = {"into": kept.removeprefix("/members/")}
        assert embedded.call("POST", "membership", f"{duplicate}/merge", into).ok
    embedded.settle()
    sign_in(page, embedded, "registrar", unit)
    page.goto(kept)

    def separate(button: str) -> None:
        page.get_by_role("button", name=button).click()
        page.get_by_role("dialog").get_by_role("button", name="Dela upp igen").click()

    separate("Dela upp igen: Bo Berg")
    page.get_by_role("link", name="Öppna", exact=True).click()
    separate("Dela upp igen")
    expect(page.get_by_role("heading", name="Cia Carlsson")).to_be_visible()

    page.goto(kept)
    separate("Dela upp igen: Bo Berg")
    result = "Posterna är uppdelade igen. Den utbrutna posten: Står i kö till Fika."
    expect(page.get_by_text(result)).to_be_visible()
    expect(page.get_by_text("Sammanslagna poster")).to_have_count(0)


def test_match_with_expelled_member_is_among_the_to_dos(page: Page, embedded: System) -> None:
    same = {"unit": "2029", "email": "ulf@example.se"}
    old = join(embedded, name="Ulf Ek", joined_on="2001-03-04", **same)
    departure = {"left_on": "2005-06-07", "reason": "exclusion"}
    assert embedded.call("POST", "membership", f"{old}/leave", departure).ok
    join(embedded, name="Ulf Alm", joined_on="2024-05-06", **same)
    sign_in(page, embedded, "registrar", same["unit"])
    page.goto("/")
    page.get_by_role("link", name="Kontrollera en träff på en utesluten medlem").click()
    expect(page.get_by_role("row", name="Ulf Ek")).to_contain_text("Utesluten")
    page.get_by_role("button", name="Jämför").click()
    expect(page.get_by_role("dialog")).to_contain_text("Den tidigare medlemmen går med igen")
    expect(page.get_by_role("dialog")).to_contain_text("släpper in den uteslutna medlemmen igen")
    check_accessibility(page)
