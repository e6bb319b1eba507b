"""Training's list of late officers agrees with the number that the goal lacks."""

from datetime import timedelta

from infra.localisation.clock import add_months, today
from infra.programme.current import PROGRAMME
from tests.access.client import ok
from tests.conftest import System
from tests.metrics.factories import fetch_goal
from tests.support import people
from tests.support.branches import unused_branch


def test_late_officers_are_those_whom_the_goal_lacks_at_every_level(embedded: System) -> None:
    branch = unused_branch()
    district = next(str(unit.parent) for unit in PROGRAMME.units if unit.code == branch)
    for unit in (branch, district, "SE"):
        # Whatever the months' lengths, some of these officers are late and some are not.
        for days in range(-1, 2):
            person = {"unit": branch, "joined_on": "2020-01-01", "source": "digital"}
            member = ok(
                embedded.call("POST", "membership", "/members", people.fake_person() | person)
            )
            started_on = add_months(today(), -6) + timedelta(days=days)
            office = {
                "role": "elected_office",
                "title": f"Ledamot i nämnd {days + 2}",
                "sphere": "public",
            }
            holder = {"member_id": member["id"], "unit": unit, "started_on": str(started_on)}
            ok(embedded.call("POST", "membership", "/roles", office | holder))
    embedded.settle()

    for unit in (branch, district, "SE"):
        split = fetch_goal(embedded, "leader_education_offered", unit, today().year)["split"]
        lacking = split["due"] - split.get("met", 0)
        query = f"unit={unit}&kind=leader_education"
        summary = ok(embedded.call("GET", "training", f"/obligations/summary?{query}"))
        listed = ok(embedded.call("GET", "training", f"/obligations?{query}&stage=late&limit=500"))
        assert summary["late"] == lacking
        assert len(listed["items"]) == lacking
        assert lacking < summary["open"] + summary["overdue"]
