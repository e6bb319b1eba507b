"""What operations see of an outage: a few lines, and figures all the same."""

import json
import time
from uuid import uuid4

import pytest
import requests

from tests.e2e.shared import Platform
from tests.stuck_request import unanswered

REQUESTS = 300


@pytest.mark.long
def test_requests_refused_in_an_outage_are_counted_not_listed(
    platform: Platform, before: int
) -> None:
    campaign = platform.running["campaign"]
    size = campaign.log.stat().st_size
    platform.database.kill()
    try:
        statuses = {
            campaign.call("GET", "campaign", "/conversations").status_code for _ in range(REQUESTS)
        }
    finally:
        platform.database.start()
    assert statuses == {503}
    written = campaign.log.read_bytes()
    assert len(written[size:].splitlines()) < 10
    # An outage a moment earlier may have said them already.
    said = {json.loads(line)["event"] for line in written.splitlines()}
    assert {"database_connection_lost", "request_answered"} <= said
    platform.counts(before)


@pytest.mark.long
def test_a_scrape_is_answered_while_the_database_is_away(platform: Platform, before: int) -> None:
    platform.database.kill()
    try:
        asked = time.monotonic()
        url = platform.running["metrics"].url("metrics")
        answer = requests.get(f"{url}/prometheus", timeout=30)
        took = time.monotonic() - asked
    finally:
        platform.database.start()
    assert answer.ok
    assert 'samtal_database_up{service="metrics"} 0.0' in answer.text
    assert 'samtal_outbox_events{service="metrics"} NaN' in answer.text
    assert took < 8, "Prometheus gives up after ten seconds"
    platform.counts(before)


@pytest.mark.long
def test_a_stop_does_not_wait_for_a_database_that_does_not_answer(
    platform: Platform, before: int
) -> None:
    campaign = platform.running["campaign"]
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-03-03"}
    with unanswered(report, campaign, platform.database):
        assert campaign.stop() == 0
    last = campaign.log.read_text(encoding="utf-8").splitlines()[-1]
    assert json.loads(last)["event"] == "shutdown_timed_out"
    platform.start("campaign")
    # Nobody knows what came of it, so it is sent again.
    again = platform.running["campaign"].call("POST", "campaign", "/conversations", report)
    assert again.ok
    platform.counts(before + 1)
