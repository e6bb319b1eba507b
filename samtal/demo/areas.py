"""Generates demo door-knocking areas for the largest branches.

The tried branch has areas at every stage. The others have two assigned areas and a free one.
"""

from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from typing import NamedTuple

from samtal.client import Client
from samtal.demo.campaigns import campaign_of_report
from samtal.demo.conversations import draw_topics
from samtal.demo.facts import Count, Fact, Request, Step
from samtal.demo.plan import Branch, Plan


class Area(NamedTuple):
    """An area, and how many of its doors were visited. A finished area was handed back."""

    name: str
    street: str
    entrances: int
    visited: int


BRANCHES = 8
AREAS = (
    Area("Norra kvarteren", "Provgatan", 2, 25),
    Area("Södra kvarteren", "Testvägen", 2, 18),
    Area("Östra kvarteren", "Exempelgatan", 2, 0),
)
MORE_IN_TRIED = (
    Area("Stationsområdet", "Skissgatan", 3, 60),
    Area("Västra kvarteren", "Demovägen", 4, 52),
    Area("Kring torget", "Påhittsgränd", 2, 40),
    Area("Sjukhusområdet", "Attrappvägen", 3, 0),
    Area("Vid idrottsplatsen", "Fiktivgatan", 5, 0),
)
FLOORS, DOORS_PER_FLOOR = 5, 4
OUTCOME_WEIGHTS = {"no_answer": 11, "declined": 5, "return_later": 3, "conversation": 9}
ASSIGNED_DAYS = 60
TRIED_CORNER = (13.752, 56.152)
"""The longitude and latitude of the south-west corner of the tried branch's town centre."""

DISTRICT_RING = [[422600, 6222700], [424300, 6222700], [423600, 6223400], [422600, 6222700]]
"""In SWEREF 99 TM, just south of the tried branch's other areas."""

COLUMNS = 4
WIDTH_DEGREES, HEIGHT_DEGREES = 0.007, 0.004
GAP = 1.15

Visit = tuple[str, list[str]]
"""The outcome and the topics of a visit."""


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield one demo event per door-knocking area, including the area's visits.

    All events are dated the day of the first demo run, because visits cannot be backdated.
    """
    more = MORE_IN_TRIED[: int(len(MORE_IN_TRIED) * plan.tried_size)]
    for row, branch in enumerate(plan.largest(BRANCHES)):
        west, south = TRIED_CORNER if branch.is_tried else (15, 59 + row / 50)
        for number, area in enumerate((*AREAS, *more) if branch.is_tried else AREAS):
            up, right = divmod(number, COLUMNS)
            ring = _ring(west + right * GAP * WIDTH_DEGREES, south + up * GAP * HEIGHT_DEGREES)
            yield _fact(plan, branch, area, ring)
        if branch.is_tried and more:
            yield _imported(plan, branch)


def _imported(plan: Plan, branch: Branch) -> Fact:
    """An invented election district, and an area whose floors differ."""
    district = {
        "id": plan.id("election district", branch.code),
        "unit": branch.code,
        "name": "Valdistrikt Provby",
        "households": 120,
        "geometry": {"type": "Polygon", "coordinates": [DISTRICT_RING]},
    }
    area = {
        "id": plan.id("area", branch.code, "uneven"),
        "unit": branch.code,
        "name": "Gamla stan",
        "entrances": [{"label": "Mallgränd 1", "floors": 3, "doors_by_floor": [1, 3, 2]}],
        "mode": "visits",
    }
    steps: list[Step] = [
        Request("campaign", "/areas", area),
        Request("campaign", "/election-districts", district),
    ]
    return Fact(plan.imported_on, steps, [])


def _fact(plan: Plan, branch: Branch, area: Area, ring: list[list[float]]) -> Fact:
    day, rng = plan.imported_on, plan.random(branch.code, area.name)
    outcomes = rng.choices(list(OUTCOME_WEIGHTS), list(OUTCOME_WEIGHTS.values()), k=area.visited)
    visits = [(each, draw_topics(rng) if each == "conversation" else []) for each in outcomes]
    body: dict[str, object] = {
        "id": plan.id("area", branch.code, area.name),
        "unit": branch.code,
        "name": area.name,
        "polygon": {"type": "Polygon", "coordinates": [ring]},
        "entrances": [
            {"label": f"{area.street} {2 * n + 2}", "floors": FLOORS, "doors": DOORS_PER_FLOOR}
            for n in range(area.entrances)
        ],
        "campaign_id": campaign_of_report(plan, "door", day),
        "mode": "visits",
    }
    steps: list[Step] = [Request("campaign", "/areas", body)]
    if visits:
        steps.append(partial(_visit, plan=plan, area=body, visits=visits))
    if area.visited == area.entrances * FLOORS * DOORS_PER_FLOOR:
        steps.append(Request("campaign", f"/areas/{body['id']}/release", {"reason": "done"}))
    conversations = outcomes.count("conversation")
    counts = [Count(name, day, branch.path, conversations) for name in ("conversations", "door")]
    return Fact(day, steps, counts)


def _visit(client: Client, plan: Plan, area: dict[str, object], visits: list[Visit]) -> None:
    """Assign the area, and log the visits door by door."""
    assignment = {
        "id": plan.id("area assignment", area["id"]),
        "assignee": plan.id("volunteer", area["id"]),
        "until": f"{plan.imported_on + timedelta(days=ASSIGNED_DAYS)}T20:00:00Z",
    }
    assigned = client.post("campaign", f"/areas/{area['id']}/assignments", assignment)
    items = [
        {
            "id": plan.id("visit", area["id"], number),
            "area_id": area["id"],
            "household": _door(number),
            # A replayed request must send the same timestamp to be idempotent.
            "visited_at": assigned["assigned_at"],
            "outcome": outcome,
            "topics": topics,
        }
        for number, (outcome, topics) in enumerate(visits)
    ]
    client.post("campaign", "/visits/batch", {"items": items})


def _door(number: int) -> str:
    """Return the "entrance.floor.door" key for a zero-based visit number."""
    floor, door = divmod(number, DOORS_PER_FLOOR)
    entrance, floor = divmod(floor, FLOORS)
    return f"{entrance + 1}.{floor + 1}.{door + 1}"


def _ring(west: float, south: float) -> list[list[float]]:
    east, north = west + WIDTH_DEGREES, south + HEIGHT_DEGREES
    return [[west, south], [east, south], [east, north], [west, north], [west, south]]
