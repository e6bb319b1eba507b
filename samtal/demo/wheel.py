"""Generates demo data for the party's yearly activity plan (the wheel).

The data includes templates, plan entries and feedback from branches.
"""

from collections.abc import Iterable, Iterator
from datetime import date
from typing import NamedTuple

from infra.organisation.tree import ROOT
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan
from samtal.first_wheel import material_of, read_templates

KINDS = ("theme_meeting", "door_knocking", "study_circle", "language_evening", "social")
TEMPLATES = {
    template["kind"]: (template["title"], material_of(template))
    for template in read_templates()
    if template["kind"] in KINDS
}
"""Title and material by kind of activity."""

SEASONS = {"vår": ((2, 1), (6, 15)), "höst": ((8, 20), (11, 30))}
BRANCHES_ADAPTING = 12
REVIEWS_PER_TEMPLATE = 6
BRANCHES_REVIEWING = 60


class Entry(NamedTuple):
    id: str
    kind: str
    season: str
    first: date
    last: date


def entries(plan: Plan) -> Iterator[Entry]:
    """Yield the entries up to the end of next year."""
    for year in range(plan.first_year, plan.today.year + 2):
        for season, (first, last) in SEASONS.items():
            for kind in TEMPLATES:
                entry_id = plan.id("entry", year, season, kind)
                yield Entry(entry_id, kind, season, date(year, *first), date(year, *last))


def find_entry(entries: Iterable[Entry], kind: str, day: date) -> str | None:
    matching = (each.id for each in entries if each.kind == kind and each.first <= day <= each.last)
    return next(matching, None)


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield the templates, and one published wheel for each year up to the next.

    The wheels of later years are made on 1 January of the year before.
    """
    steps = [_create_template(plan, kind) for kind in TEMPLATES]
    for year in range(plan.first_year, plan.imported_on.year + 2):
        steps += _publish_wheel(plan, year)
    yield Fact(plan.imported_on, steps)
    for year in range(plan.imported_on.year + 2, plan.today.year + 2):
        yield Fact(date(year - 1, 1, 1), _publish_wheel(plan, year))


def responses(plan: Plan) -> Iterator[Fact]:
    """Yield the branches' changes to yearly plan entries, and their template reviews."""
    adapted = [entry for entry in entries(plan) if entry.first.year == plan.imported_on.year]
    for number, branch in enumerate(plan.largest(BRANCHES_ADAPTING)):
        entry = adapted[number % len(adapted)]
        wheel_id = plan.id("wheel", entry.first.year)
        path = f"/wheels/{wheel_id}/entries/{entry.id}/adaptations/{branch.code}"
        title = f"{TEMPLATES[entry.kind][0]} på torget"
        body: dict[str, object] = {"dropped": True} if number % 6 == 5 else {"title": title}
        yield Fact(plan.imported_on, [Request("campaign", path, body, "PUT")])
    reviewing = plan.largest(BRANCHES_REVIEWING)
    for kind in TEMPLATES:
        rng = plan.random(kind, "reviews")
        for branch in rng.sample(reviewing, min(REVIEWS_PER_TEMPLATE, len(reviewing))):
            tried_on = date(plan.first_year, rng.randint(2, 11), 20)
            grade = rng.choice((3, 4, 4, 5))
            review = {"unit": branch.code, "grade": grade, "tried_on": tried_on}
            path = f"/templates/{plan.id('template', kind)}/reviews"
            yield Fact(plan.imported_on, [Request("campaign", path, review)])


def _create_template(plan: Plan, kind: str) -> Request:
    title, material = TEMPLATES[kind]
    template_id = plan.id("template", kind)
    body = {"id": template_id, "unit": ROOT, "kind": kind, "title": title, "material": material}
    return Request("campaign", "/templates", body)


def _publish_wheel(plan: Plan, year: int) -> list[Request]:
    wheel_id = plan.id("wheel", year)
    term = {"starts_on": f"{year}-01-01", "ends_on": f"{year}-12-31"}
    body = {"id": wheel_id, "unit": ROOT, "title": f"Årshjul {year}", **term}
    return [
        Request("campaign", "/wheels", body),
        *(_create_entry(plan, entry) for entry in entries(plan) if entry.first.year == year),
        Request("campaign", f"/wheels/{wheel_id}/publish", {}),
    ]


def _create_entry(plan: Plan, entry: Entry) -> Request:
    body = {
        "id": entry.id,
        "template_id": plan.id("template", entry.kind),
        "title": f"{TEMPLATES[entry.kind][0]}, {entry.season}",
        "from": entry.first,
        "to": entry.last,
        "units": [ROOT],
        "unit_kind": "branch",
    }
    return Request("campaign", f"/wheels/{plan.id('wheel', entry.first.year)}/entries", body)
