"""Generates demo data for the party's yearly activity plan (the wheel).

The data includes templates, plan entries and feedback from branches.
"""

from collections.abc import Iterable, Iterator
from datetime import date
from typing import NamedTuple

from infra.organisation.tree import ROOT
from samtal.demo.facts import Fact, Request
from samtal.demo.plan import Plan
from samtal.importing.wheel import material_of, read_templates

KINDS = ("theme_meeting", "door_knocking", "study_circle", "language_evening", "social")
TEMPLATES = {
    template["kind"]: (template["title"], material_of(template))
    for template in read_templates()
    if template["kind"] in KINDS
}
"""Title and material by kind of activity."""

SEASONS = {"vår": ((2, 1), (6, 15)), "höst": ((8, 20), (11, 30))}
PHASES = ("Bygga upp", "Samtala", "Fördjupa", "Mobilisera")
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
    for year in range(plan.first_year, plan.today.year + 2)[: len(PHASES)]:
        for season, (first, last) in SEASONS.items():
            for kind in TEMPLATES:
                entry_id = plan.id("entry", year, season, kind)
                yield Entry(entry_id, kind, season, date(year, *first), date(year, *last))


def find_entry(entries: Iterable[Entry], kind: str, day: date) -> str | None:
    matching = (each.id for each in entries if each.kind == kind and each.first <= day <= each.last)
    return next(matching, None)


def generate(plan: Plan) -> Iterator[Fact]:
    """Yield the demo events that create the yearly plan, with templates and entries.

    Most of the plan is created on the day of the first demo run. Entries for each later year are
    created on 1 January of the year before.
    """
    steps = [step for kind in TEMPLATES for step in _create_template(plan, kind)]
    steps.append(_create_wheel(plan))
    later: dict[int, list[Request]] = {}
    for entry in entries(plan):
        if entry.first.year <= plan.imported_on.year + 1:
            steps.append(_create_entry(plan, entry))
        else:
            later.setdefault(entry.first.year, []).append(_create_entry(plan, entry))
    steps.append(Request("campaign", f"/wheels/{plan.id('wheel')}/publish", {}))
    yield Fact(plan.imported_on, steps)
    for year, requests in later.items():
        yield Fact(date(year - 1, 1, 1), requests)


def responses(plan: Plan) -> Iterator[Fact]:
    """Yield the branches' changes to yearly plan entries, and their template reviews."""
    adapted = [entry for entry in entries(plan) if entry.first.year == plan.imported_on.year]
    for number, branch in enumerate(plan.largest(BRANCHES_ADAPTING)):
        entry = adapted[number % len(adapted)]
        path = f"/wheels/{plan.id('wheel')}/entries/{entry.id}/adaptations/{branch.code}"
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


def _create_template(plan: Plan, kind: str) -> Iterator[Request]:
    title, material = TEMPLATES[kind]
    template_id = plan.id("template", kind)
    body = {"id": template_id, "unit": ROOT, "kind": kind, "title": title, "material": material}
    yield Request("campaign", "/templates", body)
    yield Request("campaign", f"/templates/{template_id}/share", {})


def _create_wheel(plan: Plan) -> Request:
    last_year = plan.first_year + len(PHASES) - 1
    phases = [
        {"name": name, "from": f"{year}-01-01", "to": f"{year}-12-31"}
        for year, name in enumerate(PHASES, start=plan.first_year)
    ]
    body = {
        "id": plan.id("wheel"),
        "unit": ROOT,
        "title": f"Årshjul {plan.first_year}-{last_year}",
        "starts_on": f"{plan.first_year}-01-01",
        "ends_on": f"{last_year}-12-31",
        "phases": phases,
    }
    return Request("campaign", "/wheels", body)


def _create_entry(plan: Plan, entry: Entry) -> Request:
    body = {
        "id": entry.id,
        "template_id": plan.id("template", entry.kind),
        "title": f"{TEMPLATES[entry.kind][0]}, {entry.season} {entry.first.year}",
        "phase": PHASES[entry.first.year - plan.first_year],
        "from": entry.first,
        "to": entry.last,
        "units": [ROOT],
        "unit_kind": "branch",
    }
    return Request("campaign", f"/wheels/{plan.id('wheel')}/entries", body)
