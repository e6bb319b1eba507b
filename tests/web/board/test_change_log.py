"""The chair's log and a member's own page say in plain words who changed what."""

import pytest
from playwright.sync_api import Page, expect

from infra.localisation import clock
from tests.access.client import Member, ok
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.web.conftest import check_accessibility, sign_in

pytestmark = pytest.mark.extended


def test_everyday_changes_are_shown_on_request(page: Page, embedded: System) -> None:
    unit = unused_branch()
    main = page.get_by_role("main")
    chair = sign_in(page, embedded, "chair", unit)
    member = Member(embedded, unit, name="Vera Ek")
    departure = {"left_on": str(clock.today()), "reason": "own_request"}
    ok(chair.call("POST", "membership", f"/members/{member.member_id}/leave", departure))

    for path, text in (("/roles/log", "Avslutade medlemskapet"), ("/me/details", "inga ändringar")):
        page.goto(path)
        expect(main).to_contain_text(text)
        if path == "/me/details":
            page.get_by_role("heading", name="ändrat").click()
        expect(main).not_to_contain_text("Registrerade medlemskapet")
        switch = page.get_by_label("Visa även vardagliga ändringar")
        switch.click()
        expect(main).to_contain_text("Registrerade medlemskapet")
        expect(switch).to_be_checked()
        check_accessibility(page)
