"""Alerts fire when expected, link to the runbook, and query only existing metrics."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.samtal.promql import unknown_names
from tests.support.process import PROJECT

pytestmark = pytest.mark.extended

PROMETHEUS = PROJECT / "infra/deploy/prometheus"
DASHBOARDS = sorted((PROJECT / "infra/deploy/grafana/dashboards").glob("*.json"))


def promtool(*arguments: object) -> None:
    """Run promtool, and fail with its output if it reports an error."""
    result = subprocess.run(
        ["promtool", *map(str, arguments)], capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr


def alerts() -> list[dict[str, Any]]:
    config = yaml.safe_load((PROMETHEUS / "alerts.yml").read_text(encoding="utf-8"))
    return [rule for group in config["groups"] for rule in group["rules"]]


def expressions(dashboard: Path) -> list[str]:
    """Return the dashboard's PromQL expressions, with Grafana's variables filled in."""
    panels = json.loads(dashboard.read_text(encoding="utf-8"))["panels"]
    queries = [target["expr"] for panel in panels for target in panel["targets"]]
    return [one.replace("$__rate_interval", "1m").replace("$goal", "x") for one in queries]


@pytest.mark.servers("promtool")
def test_prometheus_configuration_is_valid() -> None:
    promtool("check", "config", PROMETHEUS / "prometheus.yml")


@pytest.mark.servers("promtool")
def test_each_alert_fires_when_expected() -> None:
    cases = PROJECT / "tests/deploy/alerts.yml"
    promtool("test", "rules", cases)
    tried = yaml.safe_load(cases.read_text(encoding="utf-8"))["tests"]
    firing = {
        t["alertname"] for test in tried for t in test["alert_rule_test"] if "exp_alerts" in t
    }
    assert firing == {rule["alert"] for rule in alerts()}


def test_each_alert_has_runbook_entry() -> None:
    runbook = (PROJECT / "docs/operating/runbook.md").read_text(encoding="utf-8")
    for rule in alerts():
        assert f"\n### {rule['alert']}\n" in runbook
        assert (
            rule["annotations"]["runbook"] == f"docs/operating/runbook.md#{rule['alert'].lower()}"
        )


def test_alerts_query_only_existing_metrics() -> None:
    assert [name for rule in alerts() for name in unknown_names(rule["expr"])] == []


@pytest.mark.servers("promtool")
@pytest.mark.parametrize("dashboard", DASHBOARDS, ids=lambda path: path.stem)
def test_dashboards_use_valid_promql_and_existing_metrics(dashboard: Path, tmp_path: Path) -> None:
    queries = expressions(dashboard)
    assert [name for query in queries for name in unknown_names(query)] == []
    rules = [{"record": f"panel_{at}", "expr": one} for at, one in enumerate(queries)]
    file = tmp_path / "panels.yml"
    file.write_text(json.dumps({"groups": [{"name": "panels", "rules": rules}]}), encoding="utf-8")
    promtool("check", "rules", file)


def test_unknown_metrics_and_labels_are_detected() -> None:
    assert list(unknown_names('rate(samtal_events_total{seen="fresh"}[1m])')) == [
        "samtal_events_total"
    ]
    wrong = 'samtal_dead_letters{service="metrics", instance="a"}'
    assert list(unknown_names(wrong)) == ["samtal_dead_letters{service}"]
    assert not re.search(r"\bsum\b.*samtal_outbox", str(alerts())), "replicas say the same"
