"""Generates the demo's conversation campaign, with goals for districts and the tried branch."""

from collections.abc import Iterator
from datetime import date

from infra.organisation.tree import ROOT
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan

ARENAS = ("door", "neighbourhood")
GOAL_SHARE = 0.5


def campaign_of_report(plan: Plan, arena: str, held_on: date) -> str | None:
    return _id(plan) if arena in ARENAS and held_on.year == plan.imported_on.year else None


def generate(plan: Plan) -> Iterator[Fact]:
    year = plan.imported_on.year
    body = {
        "id": _id(plan),
        "unit": ROOT,
        "name": f"Samtalskampanjen {year}",
        "method": "door_knocking",
        "starts_on": f"{year}-01-01",
        "ends_on": f"{year}-12-31",
    }
    steps = [Request("campaign", "/campaigns", body)]
    tried, others = plan.split(round(plan.conversations(year) * GOAL_SHARE))
    targets = {**plan.by_district(tried, others), plan.tried.code: tried}
    for unit, target in targets.items():
        path = f"/campaigns/{_id(plan)}/goals/{unit}"
        steps.append(Request("campaign", path, {"target": max(1, target)}, "PUT"))
    yield Fact(plan.imported_on, steps)


def _id(plan: Plan) -> str:
    return plan.id("campaign", plan.imported_on.year)
