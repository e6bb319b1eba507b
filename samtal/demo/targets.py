"""Sets the demo's goal targets and baselines for the party, districts and branches."""

from infra.organisation.apportion import apportion
from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.facts import Request
from samtal.demo.plan import BASELINES, Plan

ACTIVITIES_BEFORE = 1_600
"""The number of local activities in the year before the demo period.

The demo uses this number as the first year's activity target.
"""


def set_for_party(client: Client, plan: Plan) -> list[Request]:
    """Set the party's baselines and targets, and divide the targets among the districts.

    Targets that are already divided are not divided again.

    Returns unsent requests for the branch targets and the first year's activity targets. The caller
    must send them.
    """
    for key, figure in BASELINES.items():
        baseline = {"value": plan.scaled(figure), "source": f"demo: at scale {plan.scale}"}
        client.put("metrics", f"/baselines/{key}", baseline)
    requests = _activity_targets(plan)
    for year in plan.years:
        for key, target in plan.targets(year).items():
            client.put("metrics", f"/targets/{key}/{year}/{ROOT}", {"target": target})
        for goal in client.get("metrics", "/targets", unit=ROOT, year=year)["items"]:
            if goal["target"] and goal["broken_down"] == 0:
                _break_down(goal["key"], year, ROOT)(client)
                requests += [_break_down(goal["key"], year, unit) for unit in plan.districts]
    return requests


def _break_down(key: str, year: int, unit: str) -> Request:
    return Request("metrics", f"/targets/{key}/{year}/{unit}/break-down", {"by": "population"})


def _activity_targets(plan: Plan) -> list[Request]:
    """Return the requests that set the first year's activity targets.

    An activity target is normally computed from the previous year's data. The demo's first year has
    no such data.
    """
    population = {
        district: sum(branch.population for branch in branches)
        for district, branches in plan.districts.items()
    }
    total = plan.scaled(ACTIVITIES_BEFORE)
    path = f"/targets/local_activities/{plan.first_year}"
    return [
        Request("metrics", f"{path}/{unit}", {"target": target}, "PUT")
        for unit, target in {ROOT: total, **apportion(total, population)}.items()
    ]
