"""Tests logging, Prometheus scrapes and shutdown during outages."""

import json
from pathlib import Path
from uuid import uuid4

import pytest
import requests

from tests.e2e import scripted
from tests.e2e.shared_platform import Platform
from tests.e2e.stuck_request import blocked_request
from tests.servers import free_ports
from tests.support.process import eventually

pytestmark = pytest.mark.extended

REQUESTS = 60


def test_database_outage_neither_floods_log_nor_fails_scrape(
    platform: Platform, count_before: int
) -> None:
    campaign = platform.running["campaign"]
    size = campaign.log.stat().st_size
    platform.database.kill()
    try:
        statuses = {
            campaign.call("GET", "campaign", "/conversations").status_code for _ in range(REQUESTS)
        }
        listed = campaign.call("GET", "campaign", "/outages").json()["outages"]
        scrape = requests.get(
            f"{platform.running['metrics'].url('metrics')}/prometheus", timeout=30
        )
    finally:
        platform.database.start()
    assert "database" in [outage["down"] for outage in listed]
    assert scrape.ok
    assert 'samtal_database_up{service="metrics"} 0.0' in scrape.text
    assert 'samtal_outbox_events{service="metrics"} NaN' in scrape.text
    assert scrape.elapsed.total_seconds() < 8, "Prometheus gives up after ten seconds"
    assert statuses == {503}
    written = campaign.log.read_bytes()
    assert len(written[size:].splitlines()) < 10
    # Search the whole log, because an earlier test's outage may already have logged these events.
    log_events = {json.loads(line)["event"] for line in written.splitlines()}
    assert {"outage_started", "request_answered"} <= log_events
    platform.assert_count(count_before)


def outages(platform: Platform, service: str) -> list[tuple[str, str]]:
    """Return the starts and ends of the outages that the service has logged, and what was down."""
    text = platform.running[service].log.read_text(encoding="utf-8")
    lines = [json.loads(line) for line in text.split("\n")[:-1]]
    changes = ("outage_started", "outage_ended")
    return [(line["event"], line["down"]) for line in lines if line["event"] in changes]


def wait_until_logged(platform: Platform, down: str, event: str) -> None:
    """Wait until `event` is every service's last line about `down`, if it has any."""

    def is_logged(service: str) -> bool:
        events = [name for name, what in outages(platform, service) if what == down]
        return ["outage_ended", *events][-1] == event

    eventually(lambda: all(map(is_logged, platform.running)), f"{event}: {down}")


def test_every_service_logs_only_the_cause_of_outages(
    platform: Platform, count_before: int
) -> None:
    for down, begin, end in (
        ("database", platform.database.kill, platform.database.start),
        ("broker", platform.to_broker.cut, platform.to_broker.heal),
    ):
        wait_until_logged(platform, down, "outage_ended")
        earlier = {name: len(outages(platform, name)) for name in platform.running}
        begin()
        try:
            # At once, before the services have noticed by themselves. These ask other services.
            lag = platform.running["metrics"].call("GET", "metrics", "/freshness")
            assert lag.status_code == (503 if down == "database" else 200)
            assert platform.get("access", "/mail-status")["is_stopped"]
            wait_until_logged(platform, down, "outage_started")
        finally:
            end()
        wait_until_logged(platform, down, "outage_ended")
        expected = [("outage_started", down), ("outage_ended", down)]
        for name, count in earlier.items():
            assert outages(platform, name)[count:] == expected
    platform.assert_count(count_before)


def test_broker_outage_shows_and_uses_up_no_codes(platform: Platform) -> None:
    access = platform.running["access"]

    def is_stopped() -> bool:
        return bool(platform.get("access", "/mail-status")["is_stopped"])

    def ask() -> int:
        return access.call("POST", "access", "/sign-in/code", {"email": "a@example.se"}).status_code

    eventually(lambda: not is_stopped(), "mail works")
    platform.to_broker.cut()
    try:
        assert is_stopped()
        assert [ask() for _ in range(5)] == [503] * 5
    finally:
        platform.to_broker.heal()
    # Waiting with requests for codes would fill the client's limit.
    eventually(lambda: not is_stopped(), "mail works again")
    eventually(lambda: platform.queue_status("rpc-membership").consumer_count, "membership answers")
    assert ask() == 200


def test_shutdown_does_not_wait_for_unresponsive_database(
    platform: Platform, count_before: int, tmp_path: Path
) -> None:
    script = scripted.with_constant("samtal.installation.runner.SHUTDOWN_TIMEOUT_SECONDS", 0.5)
    ports = {**platform.ports, "campaign": free_ports(1)[0]}
    campaign = scripted.start(script, ["campaign"], tmp_path, platform.env, ports)
    platform.all.append(campaign)
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-03-03"}
    with blocked_request(report, campaign, platform.database):
        assert campaign.stop() == 0
    last = campaign.log.read_text(encoding="utf-8").splitlines()[-1]
    assert json.loads(last)["event"] == "shutdown_timed_out"
    # The outcome of the first request is unknown, so retry it.
    again = platform.running["campaign"].call("POST", "campaign", "/conversations", report)
    assert again.ok
    platform.assert_count(count_before + 1)
