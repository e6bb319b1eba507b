"""Conversations with voters: the campaign, volunteers' reports, and areas with their doors."""

import math
from collections.abc import Iterator
from datetime import date
from functools import partial
from random import Random

from infra.domain.tree import ROOT
from samtal.client import Client
from samtal.demo.facts import BatchItem, Count, Fact, Request, Step
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Path, Plan, election_day, is_election_year

CONVERSATIONS, ELECTION_YEAR_CONVERSATIONS = 212_000, 1_600_000
REPORT_SIZE, ELECTION_YEAR_REPORT_SIZE = 14, 60
ARENAS = {
    "door": 42,
    "neighbourhood": 14,
    "phone": 16,
    "online": 10,
    "workplace": 9,
    "own_network": 6,
    "member_activity": 3,
}
OUTDOORS = ("door", "neighbourhood")
TOPICS = {
    "vård": 28,
    "skola": 22,
    "trygghet": 17,
    "bostad": 11,
    "jobb": 9,
    "pension": 7,
    "klimat": 6,
}
ONLINE_TEXTS = {
    "share_texts": (
        "Vad borde bli bättre där du bor? Jag är nyfiken på riktigt, och tar det vidare.",
        "I år vill vi prata med fler än någonsin. Vilken fråga ska vi börja med?",
    ),
    "arguments": (
        "”Ni hörs bara när det är val.” Därför frågar vi nu. Vad vill du att vi tar tag i?",
        "”Det spelar ingen roll vad jag tycker.” Det vi hör blir förslag, och alla får svar.",
    ),
}
WORKPLACES = ("Sjukhuset", "Bussdepån", "Centrallagret")
AREAS = (
    ("Norra kvarteren", "Provgatan", 2, 25),
    ("Östra kvarteren", "Exempelgatan", 2, 0),
    ("Södra kvarteren", "Testvägen", 2, 18),
    ("Stationsområdet", "Skissgatan", 2, 40),
    ("Västra kvarteren", "Demovägen", 4, 32),
    ("Vid idrottsplatsen", "Fiktivgatan", 5, 0),
)
"""The demo's door-knocking areas, as (name, street, entrances, visited doors)."""

FLOORS, DOORS_PER_FLOOR = 5, 4
OUTCOMES = {"no_answer": 11, "declined": 5, "return_later": 3, "conversation": 9}
TOWN_CENTRES = {"1293": (13.752, 56.152), "1280": (12.995, 55.59), "0180": (18.045, 59.335)}
"""Maps a branch's code to the longitude and latitude where its door-knocking areas start."""

WIDTH_DEGREES, HEIGHT_DEGREES = 0.007, 0.004
DISTRICTS = (
    ("Provby", 1480, 1050, 410),
    ("Exempelby", 1320, 1010, 330),
    ("Skissby", 1610, 1420, 370),
    ("Testby", 1150, 930, 240),
)
"""Invented election districts: the name, the electorate, the voters and the party's votes."""
DISTRICT_STREETS = {"Övningsgatan": 12, "Mallvägen": 9}
"""The streets of the first election district, with the number of addresses on each."""


def yearly_totals(plan: Plan, year: int) -> dict[Branch, int]:
    total = ELECTION_YEAR_CONVERSATIONS if is_election_year(year) else CONVERSATIONS
    return plan.divide(plan.scaled(total), lambda profile: profile.talking)


def _talking_weight(day: date) -> float:
    """Return a day's relative number of conversations: high before an election, low in July."""
    weight = (1.5 if day.weekday() == 5 else 1.0) * (0.3 if day.month == 7 else 1.0)
    if not is_election_year(day.year):
        return weight
    days_left = (election_day(day.year) - day).days
    return weight * (0.3 if days_left < 0 else 1 + 7 * math.exp(-days_left / 14))


def campaign(plan: Plan) -> Iterator[Fact]:
    """Yield a campaign for the year of the demo's first run, and the demo branch's workplaces."""
    year, campaign_id = plan.started_on.year, plan.id("campaign")
    body = {"id": campaign_id, "unit": ROOT, "name": "Samtalskampanjen", "method": "door_knocking"}
    term = {"starts_on": f"{year}-01-01", "ends_on": f"{year}-12-31"}
    steps = [Request("campaign", "/campaigns", body | term)]
    steps.append(Request("campaign", f"/campaigns/{campaign_id}", ONLINE_TEXTS, "PATCH"))
    goals = plan.divide(sum(yearly_totals(plan, year).values()) // 2, lambda _: 1)
    for unit, branches in {**plan.districts, plan.demo.code: [plan.demo]}.items():
        goal = {"target": max(1, sum(goals[branch] for branch in branches))}
        steps.append(Request("campaign", f"/campaigns/{campaign_id}/goals/{unit}", goal, "PUT"))
    for name in WORKPLACES:
        workplace = {"id": plan.id("workplace", name), "unit": plan.demo.code, "name": name}
        steps.append(Request("campaign", "/workplaces", workplace))
    yield Fact(plan.started_on, steps)


def reports(plan: Plan, members: dict[Branch, list[Member]]) -> Iterator[Fact]:
    """Yield conversation reports by active members, which add up to each year's planned total."""
    active = {branch: [m.id for m in own if m.is_active] for branch, own in members.items()}
    for year in plan.years:
        rng = plan.random("conversations", year)
        mean = ELECTION_YEAR_REPORT_SIZE if is_election_year(year) else REPORT_SIZE
        sizes = {b: _split(rng, total, mean) for b, total in yearly_totals(plan, year).items()}
        counts = {branch: len(each) for branch, each in sizes.items()}
        for day, branch, number in plan.schedule(counts, year, _talking_weight):
            arenas = [a for a in ARENAS if branch.profile.knocks_doors or a not in OUTDOORS]
            (arena,) = rng.choices(arenas, [ARENAS[each] for each in arenas])
            size, is_in_campaign = sizes[branch][number], year == plan.started_on.year
            body = {
                "id": plan.id("report", branch.code, year, number),
                "unit": branch.code,
                "arena": arena,
                "held_on": day,
                "count": size,
                "logged_by": rng.choice(active[branch]),
                "topics": _draw_topics(rng),
                "campaign_id": plan.id("campaign")
                if is_in_campaign and arena in OUTDOORS
                else None,
            }
            if arena == "workplace" and branch.is_demo:
                body["workplace"] = rng.choice(WORKPLACES)
            item = BatchItem("campaign", "/conversations/batch", body)
            yield Fact(day, [item], _counts(day, branch.path, arena, size))


def _split(rng: Random, total: int, mean: int) -> list[int]:
    sizes = []
    while total:
        sizes.append(min(total, rng.randint(mean // 2, mean * 3 // 2)))
        total -= sizes[-1]
    return sizes


def _draw_topics(rng: Random) -> list[str]:
    return sorted(set(rng.choices(list(TOPICS), list(TOPICS.values()), k=rng.choice((0, 1, 1, 2)))))


def _counts(day: date, path: Path, arena: str, count: int) -> list[Count]:
    names = ("conversations", f"conversations.{arena}", "campaign.run", "digital.use")
    return [Count(name, day, path, count) for name in names if count]


def areas(plan: Plan) -> Iterator[Fact]:
    """Yield door-knocking areas at various stages of completion, and the election districts."""
    for branch in plan.featured:
        if branch.code in TOWN_CENTRES:
            for number in range(len(AREAS) if branch.is_demo else 2):
                yield _area(plan, branch, number)
    yield _districts(plan)


def _districts(plan: Plan) -> Fact:
    """Create election districts south of the demo's areas, in Swedish grid coordinates."""
    unit, districts, results = plan.demo.code, [], []
    for number, (name, eligible, voted, party) in enumerate(DISTRICTS):
        district = {"code": f"{unit}010{number}", "name": name}
        east, north = 422_000 + number % 2 * 900, 6_222_000 + number // 2 * 700
        corners = ((0, 0), (500, -150), (900, 0), (900, 700), (500, 550), (0, 700), (0, 0))
        ring = [[east + x, north + y] for x, y in corners]
        districts.append({**district, "geometry": {"type": "Polygon", "coordinates": [ring]}})
        votes = {"eligible": eligible, "voted": voted, "valid": voted - 10, "party": party}
        results.append({**district, "votes": votes})
    election = {"unit": unit, "election": "Ett påhittat val", "results": results}
    steps = [
        Request("campaign", "/election-districts", {"unit": unit, "districts": districts}, "PUT"),
        Request("campaign", "/election-results", election, "PUT"),
    ]
    for number, (street, addresses) in enumerate(DISTRICT_STREETS.items(), start=1):
        area = {
            "id": plan.id("district area", street),
            "unit": unit,
            "name": f"{DISTRICTS[0][0]} {number}",
            "district": districts[0]["code"],
            "entrances": [{"label": f"{street} {n + 1}"} for n in range(addresses)],
        }
        steps.append(Request("campaign", "/areas", area))
    return Fact(plan.started_on, steps)


def _area(plan: Plan, branch: Branch, number: int) -> Fact:
    name, street, entrances, visited = AREAS[number]
    area_id, rng = plan.id("area", branch.code, name), plan.random("area", branch.code, name)
    west, south = TOWN_CENTRES[branch.code]
    west += number % 3 * 1.15 * WIDTH_DEGREES
    south += number // 3 * 1.15 * HEIGHT_DEGREES
    east, north = west + WIDTH_DEGREES, south + HEIGHT_DEGREES
    ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    body = {
        "id": area_id,
        "unit": branch.code,
        "name": name,
        "polygon": {"type": "Polygon", "coordinates": [ring]},
        "entrances": [
            {"label": f"{street} {2 * n + 2}", "floors": FLOORS, "doors": DOORS_PER_FLOOR}
            for n in range(entrances)
        ],
        "campaign_id": plan.id("campaign"),
        "mode": "visits",
    }
    outcomes = rng.choices(list(OUTCOMES), list(OUTCOMES.values()), k=visited)
    visits: list[dict[str, object]] = [
        {
            "id": plan.id("visit", area_id, door),
            "area_id": area_id,
            "door": _door_reference(door),
            "outcome": outcome,
            "topics": _draw_topics(rng) if outcome == "conversation" else [],
        }
        for door, outcome in enumerate(outcomes)
    ]
    steps: list[Step] = [Request("campaign", "/areas", body)]
    if visits:
        steps.append(partial(_visit, plan, area_id, visits))
    if visited == entrances * FLOORS * DOORS_PER_FLOOR:
        steps.append(Request("campaign", f"/areas/{area_id}/release", {"reason": "done"}))
    counts = _counts(plan.started_on, branch.path, "door", outcomes.count("conversation"))
    return Fact(plan.started_on, steps, counts)


def _door_reference(number: int) -> str:
    floor, door = divmod(number, DOORS_PER_FLOOR)
    entrance, floor = divmod(floor, FLOORS)
    return f"{entrance + 1}.{floor + 1}.{door + 1}"


def _visit(plan: Plan, area_id: str, visits: list[dict[str, object]], client: Client) -> None:
    assignment = {
        "id": plan.id("assignment", area_id),
        "assignee": plan.id("volunteer", area_id),
        "until": f"{plan.day(60)}T20:00:00Z",
    }
    # A replay must send the same time, so the visits use the time of the area assignment.
    at = client.post("campaign", f"/areas/{area_id}/assignments", assignment)["assigned_at"]
    client.post("campaign", "/visits/batch", {"items": [v | {"visited_at": at} for v in visits]})
