"""Sets the demo's goal targets and baselines for the party, districts and branches."""

from infra.organisation.tree import ROOT
from samtal.client import Client
from samtal.demo.facts import Request
from samtal.demo.plan import BASELINES, Plan
from services.metrics.programme.goals import is_election_year

ACTIVITIES_BEFORE = 1_600
"""The number of local activities in the year before the demo period.

The demo uses this number as the first year's activity target.
"""

TRIED_ACTIVITIES_BEFORE = 30
TRIED_LOCAL_ACTIVITIES = 50
TRIED_ELECTION_TARGET = 7_000
"""The tried branch's conversation target in election years, when the party has none."""


def set_for_party(client: Client, plan: Plan) -> list[Request]:
    """Set the party's baselines and targets, and divide the targets among the districts.

    Targets that are already divided are not divided again. The board must have counted the members.

    Returns unsent requests for the branch targets and the first year's activity targets. The caller
    must send them.
    """
    for key, figure in BASELINES.items():
        baseline = {"value": plan.scaled(figure), "source": "Programmet, i demons skala"}
        client.put("metrics", f"/baselines/{key}", baseline)
    for year in (*plan.years, plan.today.year + 1):
        for key, target in plan.targets(year).items():
            client.put("metrics", f"/targets/{key}/{year}/{ROOT}", {"target": target})
    requests = _activity_targets(plan)
    for year in plan.years:
        # To save time, only the tried branch's district divides the targets of past years.
        districts = plan.districts if year == plan.today.year else [plan.tried.district]
        for goal in client.get("metrics", "/targets", unit=ROOT, year=year)["items"]:
            if goal["target"] and goal["broken_down"] == 0:
                _break_down(plan, goal["key"], year, ROOT)(client)
                requests += [_break_down(plan, goal["key"], year, unit) for unit in districts]
        if is_election_year(year):
            body = {"target": round(TRIED_ELECTION_TARGET * plan.tried_size)}
            path = f"/targets/conversations/{year}/{plan.tried.code}"
            requests.append(Request("metrics", path, body, "PUT"))
    local = {"target": round(TRIED_LOCAL_ACTIVITIES * plan.tried_size), "local": True}
    path = f"/targets/local_activities/{plan.today.year}/{plan.tried.code}"
    return [*requests, Request("metrics", path, local, "PUT")]


def _break_down(plan: Plan, key: str, year: int, unit: str) -> Request:
    # The tried branch has far more members than its population gives it at the demo's scale.
    by = "members" if unit in plan.tried.path else "population"
    return Request("metrics", f"/targets/{key}/{year}/{unit}/break-down", {"by": by})


def _activity_targets(plan: Plan) -> list[Request]:
    """Return the requests that set the first year's activity targets.

    An activity target is normally computed from the previous year's data. The demo's first year has
    no such data.
    """
    tried = round(TRIED_ACTIVITIES_BEFORE * plan.tried_size)
    others = plan.scaled(ACTIVITIES_BEFORE)
    targets = {ROOT: tried + others, **plan.by_district(tried, others), plan.tried.code: tried}
    path = f"/targets/local_activities/{plan.first_year}"
    return [
        Request("metrics", f"{path}/{unit}", {"target": target}, "PUT")
        for unit, target in targets.items()
    ]
