"""An officer reads the result of a wave of the member panel."""

from uuid import uuid4

import pytest
from playwright.sync_api import Browser, Route, expect

from infra.localisation.clock import today
from tests.conftest import System
from tests.web.conftest import new_page, sign_in

pytestmark = pytest.mark.extended


@pytest.mark.parametrize("unit", ["SE", "skane"])
def test_result_is_shown_only_when_all_answers_are_counted(
    browser: Browser, embedded: System, unit: str
) -> None:
    wave_id = str(uuid4())
    days = dict.fromkeys(["opens_on", "closes_on", "closed_on"], str(today()))
    wave = {"id": wave_id, "name": "Omgången", "invited": 90, "answered": 40, **days}
    party = {"answers": 20, "share": 0.25}

    def send_results(route: Route) -> None:
        result = {"wave_id": wave_id, "low": 0, "high": 1, "change": None, **days, **party}
        if "unit=skane" in route.request.url:
            result["answers"] = 12
        items = [item | {"waves": [result]} for item in route.fetch().json()["items"]]
        route.fulfill(json={"items": items})

    with new_page(browser, embedded, reuse=False) as page:
        sign_in(page, embedded, unit="SE")
        page.route(f"**/panel/waves/{wave_id}", lambda route: route.fulfill(json=wave))
        page.route("**/panel-results*", send_results)
        page.clock.install()
        page.goto(f"/consultations/panel/{wave_id}?unit={unit}")
        expect(page.get_by_text("Svaren räknas")).to_be_visible()

        party.update(answers=40, share=0.5)
        page.clock.run_for(3000)
        expect(page.locator(".results b").first).to_contain_text("50")
