"""Tests who can read the number of members who left.

Access is restricted because the figure could reveal why an individual member left.
"""

import csv
import json
from typing import Any

import pytest

from infra.programme.tree import ROOT
from tests.conftest import System
from tests.support.process import PROJECT

OFFICER = "membership:read metrics:read"
LEFT = "/goals/members_left"
BREAKDOWN = f"{LEFT}/breakdown?unit={{}}"
PATHS = (f"{LEFT}?unit={{}}", f"{LEFT}/series?unit={{}}", BREAKDOWN)


def get(system: System, path: str, scopes: str, token_unit: str) -> Any:
    return system.call("GET", "metrics", path, token=system.token(scopes, token_unit))


def goals(system: System, unit: str, scopes: str, token_unit: str) -> set[str]:
    scoreboard = get(system, f"/goals?unit={unit}", scopes, token_unit).json()
    return {goal["key"] for goal in scoreboard["goals"]}


@pytest.mark.parametrize(
    ("scopes", "token_unit", "read"),
    [
        ("metrics:read", "1280", set()),
        (OFFICER, "1280", {"1280"}),
        (OFFICER, "skane", {"skane", "1280", "1281"}),
        ("metrics:read", "SE", {"SE", "skane", "1280", "1281"}),
    ],
)
def test_reading_departures_needs_membership_scope_or_party_wide_token(
    system: System, scopes: str, token_unit: str, read: set[str]
) -> None:
    units = ("SE", "skane", "1280", "1281")
    assert {u for u in units if "members_left" in goals(system, u, scopes, token_unit)} == read
    for unit in units:
        for path in PATHS:
            expected = 200 if unit in read else 403
            assert get(system, path.format(unit), scopes, token_unit).status_code == expected
        everything = goals(system, unit, "metrics:read", ROOT)
        assert everything - goals(system, unit, scopes, token_unit) <= {"members_left"}
    lines = csv.DictReader(
        get(system, "/goals.csv?unit=skane", scopes, token_unit).text.splitlines()
    )
    assert {"lapsed", "provisional"} <= set(lines.fieldnames or ())
    exported = {line["unit"] for line in lines if line["key"] == "members_left"}
    assert exported & set(units) == read - {"SE"}


def test_comparing_departures_between_units_needs_party_wide_token(system: System) -> None:
    refused = get(system, BREAKDOWN.format("SE"), OFFICER, "skane")
    assert refused.status_code == 403
    assert "membership:read" in refused.json()["detail"]
    assert get(system, BREAKDOWN.format("skane"), "metrics:read", "skane").status_code == 403


def test_grafana_lists_only_goals_with_district_data() -> None:
    dashboard = json.loads((PROJECT / "infra/deploy/grafana/dashboards/goals.json").read_bytes())
    queries = {variable["name"]: variable["query"] for variable in dashboard["templating"]["list"]}
    assert 'unit!="$root"' in queries["goal"]


def test_prometheus_exports_departure_count_only_for_whole_party(system: System) -> None:
    gauges = system.call("GET", "metrics", "/prometheus").text.splitlines()
    values = [line for line in gauges if line.startswith("samtal_goal_value")]
    assert {'unit="SE"' in line for line in values if "members_left" in line} == {True}
    assert any('unit="skane"' in line for line in values)
