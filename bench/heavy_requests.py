"""The heaviest valid requests of each service. Earlier ones create what later ones read."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from datetime import timedelta
from itertools import cycle
from typing import Any, NamedTuple
from uuid import uuid4

from bench import board
from infra import clock
from infra.config import SERVICES
from infra.http.batch import MAX_ITEMS, PART_ITEMS
from services.campaign.areas.polygons import MAX_POINTS
from services.membership.panel.schemas import MAX_DRAW_SIZE
from services.membership.units.organisation_file import reference_units
from services.membership.units.schemas import MAX_UNITS

MEMBERS = 2000
BRANCH = "1280"
LONGEST_PAGE = "unit=SE&limit=500"


class Request(NamedTuple):
    """Without a `name`, it only prepares for other requests, and is not measured."""

    name: str | None
    service: str
    method: str
    path: str
    body: Any = None
    has_token: bool = True
    reads_personal_data: bool = False


def heavy_requests() -> Iterator[Request]:
    for service in SERVICES:
        name = f"the first OpenAPI document of {service}"
        yield Request(name, service, "GET", "/openapi.json", has_token=False)
    members = [str(uuid4()) for _ in range(MEMBERS)]
    yield from _membership(members)
    yield from _training(members[:MAX_ITEMS])
    yield from _areas()
    yield from _campaign(members[:MAX_ITEMS])
    yield from _metrics()
    yield from _editions()


def _membership(members: Sequence[str]) -> Iterator[Request]:
    today, wave_id = clock.today(), uuid4()
    join = {"joined_on": today - timedelta(days=10), "source": "digital", "name": "Anna Andersson"}
    joins = [
        {**join, "id": member, "unit": unit}
        for member, unit in zip(members, cycle(board.branches()))
    ]
    for start in range(0, len(joins), MAX_ITEMS):
        batch = {"items": joins[start : start + MAX_ITEMS]}
        yield Request("members of all branches", "membership", "POST", "/members/batch", batch)
    yield from _pages("membership", "members", "welcome", "vacancies")
    yield from _personal_data()
    wave = {"id": wave_id, "name": "Våren", "opens_on": today, "closes_on": today}
    yield Request(None, "membership", "POST", "/panel/waves", wave)
    path, draw = f"/panel/waves/{wave_id}/invitations", {"seed": 1, "size": MAX_DRAW_SIZE}
    yield Request("invitations to the panel", "membership", "POST", path, draw)


def _personal_data() -> Iterator[Request]:
    name = " ".join(chr(0x4E00 + number) for number in range(100))
    join = {"unit": BRANCH, "joined_on": clock.today(), "source": "digital", "name": name}
    joins = {"items": [{**join, "id": uuid4()} for _ in range(2 * PART_ITEMS)]}
    yield Request("names of 100 words", "membership", "POST", "/members/batch", joins)
    for label, method, path, body in (
        ("a long page of personal data", "GET", f"/members?{LONGEST_PAGE}", None),
        ("a union without members", "GET", "/members?unit=SE&limit=1&union=Kommunal", None),
        ("a search for a common name", "POST", "/members/search", {"name": "Anna"}),
    ):
        yield Request(label, "membership", method, path, body, reads_personal_data=True)


def _training(members: Sequence[str]) -> Iterator[Request]:
    today, course_id = clock.today(), uuid4()
    offer = {"kind": "digital_introduction", "offered_on": today}
    offers = [{**offer, "member_id": member} for member in members]
    yield Request("a batch of offers", "training", "POST", "/offers/batch", {"items": offers})
    yield Request("an offer to all", "training", "POST", "/offers/unit", {**offer, "unit": "SE"})
    course = {"id": course_id, "kind": "member_education", "title": "Grunder"}
    yield Request(None, "training", "POST", "/courses", course)
    session = {"id": uuid4(), "course_id": course_id, "unit": "SE", "starts_on": today}
    yield Request(None, "training", "POST", "/sessions", {**session, "mode": "remote"})
    path = f"/sessions/{session['id']}/enrolments"
    yield Request("many enrolments", "training", "POST", path, {"member_ids": members})
    completion = {"session_id": session["id"], "completed_on": today}
    # Completions are slow, and further parts of a batch only repeat the delay of the second.
    batch = {"items": [{**completion, "member_id": each} for each in members[: 2 * PART_ITEMS]]}
    yield Request("a batch of completions", "training", "POST", "/completions/batch", batch)
    yield from _pages("training", "obligations", "coverage")
    yield Request("obligations as CSV", "training", "GET", "/obligations.csv?unit=SE")


def _areas() -> Iterator[Request]:
    now, area_id = clock.now(), uuid4()
    angles = [math.tau * number / (MAX_POINTS - 1) for number in range(MAX_POINTS - 1)]
    ring = [[13 + math.cos(angle) / 100, 55.6 + math.sin(angle) / 100] for angle in angles]
    area = {
        "id": area_id,
        "unit": BRANCH,
        "name": "Centrum",
        "mode": "visits",
        "polygon": {"type": "Polygon", "coordinates": [[*ring, ring[0]]]},
        "entrances": [{"label": f"Port {n}", "floors": 10, "doors": 1} for n in range(100)],
    }
    yield Request("a large area", "campaign", "POST", "/areas", area)
    assignment = {"assignee": "volontär", "until": now + timedelta(hours=1)}
    yield Request(None, "campaign", "POST", f"/areas/{area_id}/assignments", assignment)
    visit = {"area_id": area_id, "visited_at": clock.now(), "outcome": "conversation"}
    visits = [{**visit, "household": f"{n // 10 + 1}.{n % 10 + 1}.1"} for n in range(MAX_ITEMS)]
    yield Request("a batch of visits", "campaign", "POST", "/visits/batch", {"items": visits})


def _campaign(members: Sequence[str]) -> Iterator[Request]:
    now, branches = clock.now(), list(board.branches())
    conversations = [
        {"unit": unit, "arena": "door", "held_on": clock.today() - timedelta(days=days)}
        for days, unit in zip(range(MAX_ITEMS), cycle(branches))
    ]
    batch = {"items": conversations}
    yield Request("conversations of many days", "campaign", "POST", "/conversations/batch", batch)
    yield from _pages("campaign", "conversations")
    yield Request("conversations as CSV", "campaign", "GET", "/conversations.csv?unit=SE")
    consultation = {
        "id": uuid4(),
        "unit": "SE",
        "question": "Ska vi?",
        "options": ["Ja", "Nej"],
        "units": branches,
        "opens_at": now,
        "closes_at": now + timedelta(days=7),
    }
    yield Request("a question to all branches", "campaign", "POST", "/consultations", consultation)
    links = {"consultation_id": consultation["id"], "member_ids": members}
    yield Request("many consultation links", "access", "POST", "/consultation-links", links)


def _metrics() -> Iterator[Request]:
    year = clock.today().year
    target = f"/targets/conversations/{year}/SE"
    yield Request(None, "metrics", "PUT", target, {"target": 1_000_000})
    path = f"{target}/break-down"
    yield Request("a target broken down", "metrics", "POST", path, {"by": "members"})
    snapshot = {"name": "kongress", "year": year}
    yield Request("a snapshot of the party", "metrics", "POST", "/snapshots", snapshot)
    series = f"/goals/conversations/series?from={year - 9}-01-01&to={year}-12-31"
    for name, path in {
        "a stored snapshot": "/snapshots/kongress",
        "goals as CSV": "/goals.csv",
        "a breakdown to all branches": "/goals/conversations/breakdown?level=branch",
        "ten years by day": series,
        "ten years by day as CSV": f"{series}&format=csv",
        "branches behind target": "/weak-units?goal=conversations&level=municipality&limit=500",
        "a branch among its peers": f"/goals/conversations/comparison?unit={BRANCH}",
    }.items():
        yield Request(name, "metrics", "GET", path)


def _editions() -> Iterator[Request]:
    units = [asdict(unit) for unit in reference_units()]
    units += [
        {"code": f"forening-{number}", "name": "Förening", "kind": "association", "parent": branch}
        for number, branch in zip(range(MAX_UNITS - len(units)), cycle(board.branches()))
    ]
    renamed = [{**unit, "name": f"Nya {unit['name']}"} for unit in units]
    for name, edition in (("an edition of new units", units), ("an edition of new names", renamed)):
        yield Request(name, "membership", "POST", "/units/editions", {"units": edition})


def _pages(service: str, *lists: str) -> Iterator[Request]:
    for name in lists:
        yield Request(f"a long page of {name}", service, "GET", f"/{name}?{LONGEST_PAGE}")
