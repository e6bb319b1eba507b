"""Tests that the Prometheus metrics are correct and documented."""

import pytest
import requests
from prometheus_client import Metric
from prometheus_client.parser import text_string_to_metric_families

from infra.config import SERVICES
from infra.localisation import clock
from scripts.published.metric_names import metrics
from tests.conftest import System
from tests.support.process import eventually


def scraped(system: System, service: str) -> dict[str, Metric]:
    response = requests.get(system.url(service) + "/prometheus", timeout=90)
    return {family.name: family for family in text_string_to_metric_families(response.text)}


def value(system: System, at: str, name: str, /, **labels: str) -> float:
    """Return the sum of one service's Prometheus samples that match `name` and `labels`."""
    found = scraped(system, at)[name].samples
    return sum(one.value for one in found if labels.items() <= one.labels.items())


def wait_for(expected: float, system: System, at: str, name: str, /, **labels: str) -> None:
    """Poll until the metric has the expected value, since one scrape may come too early."""
    eventually(lambda: value(system, at, name, **labels) == expected, f"{name} is {expected}")


@pytest.mark.parametrize("service", SERVICES)
def test_exposed_prometheus_metrics_are_exactly_those_documented(
    system: System, service: str
) -> None:
    found = {name for name in scraped(system, service) if name.startswith("samtal_")}
    goals = {"samtal_goal_value", "samtal_goal_target"}
    documented = {metric.name for metric in metrics()}
    assert found <= documented
    assert documented - found <= (set() if service == "metrics" else goals)


@pytest.mark.slow
def test_goal_gauge_increases_after_conversation_is_reported(system: System) -> None:
    before = system.call("GET", "metrics", "/goals/conversations?unit=skane").json()["value"]
    today = clock.today().isoformat()
    report = {"unit": "1280", "arena": "door", "held_on": today, "count": 7}
    assert system.call("POST", "campaign", "/conversations", report).status_code == 201
    goal = {"goal": "conversations", "unit": "skane"}
    wait_for(before + 7, system, "metrics", "samtal_goal_value", **goal)
    party = {"goal": "members_recruited", "unit": "SE"}
    wait_for(10_000, system, "metrics", "samtal_goal_target", **party)
    behind = {"subscription": "metrics", "source": "campaign"}
    for name in ("samtal_feed_lag_events", "samtal_feed_lag_seconds"):
        wait_for(0, system, "metrics", name, **behind)
    for name in ("samtal_outbox_events", "samtal_outbox_age_seconds"):
        wait_for(0, system, "campaign", name, service="campaign")
    wait_for(1, system, "metrics", "samtal_database_up", service="metrics")


def test_requests_are_counted_by_route_and_status(system: System) -> None:
    about = {"service": "campaign", "route": "/conversations", "status": "422"}
    name = "samtal_http_request_seconds"
    before = value(system, "campaign", name, le="+Inf", **about)
    assert system.call("POST", "campaign", "/conversations", {}).status_code == 422
    assert value(system, "campaign", name, le="+Inf", **about) == before + 1
