"""Generates demo door-knocking areas for the largest branches.

Each branch gets three areas. Two are assigned and have visits, and one is unassigned.
"""

from collections.abc import Iterator
from datetime import timedelta
from functools import partial

from samtal.client import Client
from samtal.demo.campaigns import campaign_of_report
from samtal.demo.facts import Count, Fact
from samtal.demo.plan import Plan

BRANCHES = 8
VISITED_DOORS = {"Norra kvarteren": 25, "Södra kvarteren": 18, "Östra kvarteren": 0}
FLOORS, DOORS_PER_FLOOR = 5, 4
OUTCOME_WEIGHTS = {"no_answer": 11, "declined": 5, "return_later": 3, "conversation": 9}
ASSIGNED_DAYS = 60
SIDE_DEGREES = 0.01


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield one demo event per door-knocking area, including the area's visits.

    All events are dated the day of the first demo run, because visits cannot be backdated.
    """
    day = plan.imported_on
    for row, branch in enumerate(plan.largest(BRANCHES)):
        for column, (name, doors) in enumerate(VISITED_DOORS.items()):
            rng = plan.random(branch.code, name)
            outcomes = rng.choices(list(OUTCOME_WEIGHTS), list(OUTCOME_WEIGHTS.values()), k=doors)
            west, south = 15 + 2 * column * SIDE_DEGREES, 59 + 2 * row * SIDE_DEGREES
            area: dict[str, object] = {
                "id": plan.id("area", branch.code, name),
                "unit": branch.code,
                "name": name,
                "polygon": {"type": "Polygon", "coordinates": [_square(west, south)]},
                "entrances": [
                    {"label": label, "floors": FLOORS, "doors": DOORS_PER_FLOOR}
                    for label in ("12 A", "12 B")
                ],
                "campaign_id": campaign_of_report(plan, "door", day),
            }
            conversations = outcomes.count("conversation")
            counts = [
                Count(counter, day, branch.path, conversations)
                for counter in ("conversations", "door")
            ]
            yield Fact(day, [partial(_play, plan=plan, area=area, outcomes=outcomes)], counts)


def _play(client: Client, plan: Plan, area: dict[str, object], outcomes: list[str]) -> None:
    """Create the area, assign it, and log one visit per outcome, door by door."""
    client.post("campaign", "/areas", area)
    if not outcomes:
        return
    assignment = {
        "id": plan.id("area assignment", area["id"]),
        "assignee": plan.id("volunteer", area["unit"], 0),
        "until": f"{plan.imported_on + timedelta(days=ASSIGNED_DAYS)}T20:00:00Z",
        "mode": "visits",
    }
    assigned = client.post("campaign", f"/areas/{area['id']}/assignments", assignment)
    visits = [
        {
            "id": plan.id("visit", area["id"], number),
            "area_id": area["id"],
            "household": _door(number),
            # A replayed request must send the same timestamp to be idempotent.
            "visited_at": assigned["assigned_at"],
            "outcome": outcome,
        }
        for number, outcome in enumerate(outcomes)
    ]
    client.post("campaign", "/visits/batch", {"items": visits})


def _door(number: int) -> str:
    """Return the "entrance.floor.door" key for a zero-based visit number."""
    floor, door = divmod(number, DOORS_PER_FLOOR)
    entrance, floor = divmod(floor, FLOORS)
    return f"{entrance + 1}.{floor + 1}.{door + 1}"


def _square(west: float, south: float) -> list[list[float]]:
    east, north = west + SIDE_DEGREES, south + SIDE_DEGREES
    return [[west, south], [east, south], [east, north], [west, north], [west, south]]
