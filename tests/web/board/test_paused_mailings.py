"""A chair decides on the mailings that an expelled chair has left behind."""

from datetime import timedelta

import pytest
from playwright.sync_api import Page, expect

from infra.localisation import clock
from tests.access.client import ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in
from tests.web.controls import press, submit

pytestmark = pytest.mark.extended


def test_chair_confirms_an_expelled_chairs_mailings_together(page: Page, embedded: System) -> None:
    unit = unused_branch()
    later = clock.now() + timedelta(days=30)
    author = signed_in(embedded, "vice_chair", unit)
    sign_in(page, embedded, "chair", unit)
    draft = {"unit": unit, "subject": "Följ mig", "send_at": clock.rfc3339(later)}
    mailings = [
        ok(author.call("POST", "mail", "/mailings", draft | {"text": text})) for text in "AB"
    ]
    expulsion = {"left_on": str(clock.today()), "reason": "exclusion"}
    ok(embedded.call("POST", "membership", f"/members/{author.member_id}/leave", expulsion))
    embedded.run_jobs("mail.pause_messages")

    page.goto("/roles")
    card = page.locator(".card", has_text="Pausade utskick")
    expect(card.get_by_role("link")).to_have_text(["Följ mig"] * 2)
    check_accessibility(page)
    press(page, "Bekräfta alla 2")
    submit(page, "Bekräfta", "Bekräftat")

    embedded.run_jobs("mail.pause_messages")
    expect(card).to_have_count(0)
    for mailing in mailings:
        assert ok(embedded.call("GET", "mail", f"/messages/{mailing['id']}")) == mailing
