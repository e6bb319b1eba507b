"""The demo's election districts, its door-knocking areas and the visits of its two canvasses."""

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from pathlib import Path
from typing import Any

import orjson

from infra.localisation import clock
from samtal.demo.conversations import (
    canvass_day,
    count_conversations,
    draw_topics,
    earlier_canvass_day,
)
from samtal.demo.plan import Branch, Plan
from samtal.demo.story_events import Request, StoryEvent

BORDERS = Path(__file__).parent / "karlshamn" / "borders.json"
ELECTION = "gränser från 2022 med påhittade valresultat"
"""The screen shows this right after the source of the borders."""

STREETS = (
    ("Provgatan", 3, 41),
    ("Exempelgatan", 4, 0),
    ("Testvägen", 3, 18),
    ("Skissgatan", 2, 40),
    ("Demovägen", 4, 32),
    ("Fiktivgatan", 5, 0),
    ("Övningsgatan", 2, 40),
    ("Mallvägen", 3, 0),
)
"""The doors of each area in BORDERS, as (street, entrances, visited doors)."""

VILLAGES = {
    "Svängsta nordöst": ("Utkastvägen", 2, 24),
    "Svängsta sydväst": ("Modellvägen", 1, 20),
    "Mörrum östra": ("Kulissgatan", 1, 20),
    "Mörrum västra": ("Attrappgatan", 2, 27),
    "Froarp": ("Sagovägen", 3, 14),
    "Horsaryd": ("Låtsasvägen", 2, 22),
    "Vägga": ("Påhittsgatan", 1, 20),
    "Hällaryd": ("Fantasivägen", 3, 0),
}
"""The election districts outside the town centre that have one area each, with doors as above."""

CAPITAL = "0180"
"""A branch whose areas have no borders."""
AREAS_IN_CAPITAL = ("Norra kvarteren", "Östra kvarteren")
"""The names of the capital's areas."""

FLOORS = 5
DOORS_PER_FLOOR = 4
OUTCOMES = {"no_answer": 11, "declined": 5, "return_later": 3, "conversation": 9}
CANVASS_START = time(18)
TIME_PER_DOOR = timedelta(seconds=150)
ASSIGNED_FOR = timedelta(days=21, hours=3)


def areas(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the election districts, and door-knocking areas at various stages of completion."""
    borders = orjson.loads(BORDERS.read_bytes())
    yield _districts(plan, borders["districts"])
    for area, street in zip(borders["areas"], STREETS, strict=True):
        yield _area(plan, plan.demo, area, street, canvass_day(plan))
    codes = {district["name"]: district["code"] for district in borders["districts"]}
    for name, street in VILLAGES.items():
        area = {"name": name, "district": codes[name]}
        yield _area(plan, plan.demo, area, street, earlier_canvass_day(plan))
    for branch in plan.branches:
        if branch.code == CAPITAL:  # A small demo lacks this branch.
            for name, street in zip(AREAS_IN_CAPITAL, STREETS, strict=False):
                yield _area(plan, branch, {"name": name}, street, canvass_day(plan))


def _districts(plan: Plan, districts: list[dict[str, Any]]) -> StoryEvent:
    """Return the requests that store the real election districts, with invented results."""
    unit = plan.demo.code
    rng = plan.random("election")
    results = []
    for district in districts:
        eligible = rng.randint(1050, 1700)
        voted = round(eligible * rng.uniform(0.72, 0.9))
        valid = voted - rng.randint(5, 20)
        party = round(valid * rng.uniform(0.22, 0.42))
        votes = {"eligible": eligible, "voted": voted, "valid": valid, "party": party}
        results.append({"code": district["code"], "name": district["name"], "votes": votes})
    election = {"unit": unit, "election": ELECTION, "results": results}
    steps = [
        Request("campaign", "/election-districts", {"unit": unit, "districts": districts}, "PUT"),
        Request("campaign", "/election-results", election, "PUT"),
    ]
    return StoryEvent(plan.started_on, steps)


def _area(
    plan: Plan, branch: Branch, area: dict[str, Any], doors: tuple[str, int, int], day: date
) -> StoryEvent:
    street, entrances, visited = doors
    area_id = plan.id("area", area["name"])
    rng = plan.random("area", area["name"])
    body = {
        **area,
        "id": area_id,
        "unit": branch.code,
        "entrances": [
            {"label": f"{street} {2 * n + 2}", "floors": FLOORS, "doors": DOORS_PER_FLOOR}
            for n in range(entrances)
        ],
        "campaign_id": plan.id("campaign"),
        "mode": "visits",
    }
    start = datetime.combine(day, CANVASS_START, clock.TIME_ZONE)
    assignment = {
        "id": plan.id("assignment", area_id),
        "assignee": plan.id("volunteer", area_id),
        "assigned_at": clock.rfc3339(start),
        "until": clock.rfc3339(start + ASSIGNED_FOR),
    }
    outcomes = rng.choices(list(OUTCOMES), list(OUTCOMES.values()), k=visited)
    visits = [
        {
            "id": plan.id("visit", area_id, door),
            "unit": branch.code,
            "area_id": area_id,
            "door": _door_reference(door),
            "made_at": clock.rfc3339(start + (door + 1) * TIME_PER_DOOR),
            "outcome": outcome,
            "topics": draw_topics(rng) if outcome == "conversation" else [],
        }
        for door, outcome in enumerate(outcomes)
    ]
    steps = [Request("campaign", "/areas", body)]
    if visits:
        steps.append(Request("campaign", f"/areas/{area_id}/assignments", assignment))
        steps.append(Request("campaign", "/phone-reports", {"items": visits}))
    if visited == entrances * FLOORS * DOORS_PER_FLOOR:
        steps.append(Request("campaign", f"/areas/{area_id}/release", {"reason": "done"}))
    counts = count_conversations(day, branch.path, "door", outcomes.count("conversation"))
    return StoryEvent(plan.started_on, steps, counts)


def _door_reference(number: int) -> str:
    floor, door = divmod(number, DOORS_PER_FLOOR)
    entrance, floor = divmod(floor, FLOORS)
    return f"{entrance + 1}.{floor + 1}.{door + 1}"
