"""The party's activity templates and annual plans, and how branches use them."""

from collections.abc import Iterator
from datetime import date

from infra.programme.current import PROGRAMME
from infra.programme.model import Template
from infra.programme.tree import ROOT
from samtal.demo.plan import Plan
from samtal.demo.story_events import Request, StoryEvent
from samtal.installation.first_annual_plan import material_of

SEASONS = {
    "social": (((1, 1), (12, 31)),),
    "theme_meeting": (((2, 1), (5, 31)), ((9, 1), (11, 30))),
    "door_knocking": (((3, 1), (6, 15)), ((8, 10), (10, 31))),
    "study_circle": (((1, 10), (4, 30)),),
    "language_evening": (((9, 1), (12, 15)),),
}
"""The periods in which the annual plan schedules each kind of activity, as (month, day) pairs."""

TEMPLATES = {
    template.kind: template for template in PROGRAMME.templates if template.kind in SEASONS
}


def links(plan: Plan, kind: str, day: date) -> dict[str, str | None]:
    """Return the ids of the template and annual plan entry for a `kind` of activity on `day`."""
    seasons = SEASONS.get(kind, ()) if day.year >= plan.started_on.year else ()
    starts = [first for first, last in seasons if first <= (day.month, day.day) <= last]
    return {
        "template_id": plan.id("template", kind) if kind in TEMPLATES else None,
        "entry_id": plan.id("entry", kind, day.year, starts[0]) if starts else None,
    }


def add_template(template_id: str, template: Template) -> Request:
    body = {"id": template_id, "unit": ROOT, "members_may_host": template.members_may_host}
    texts = {"title": template.title["sv"], "material": material_of(template)}
    return Request("campaign", "/templates", {**body, **texts, "kind": template.kind})


def templates(plan: Plan) -> Iterator[StoryEvent]:
    rng = plan.random("reviews")
    for kind, template in TEMPLATES.items():
        template_id = plan.id("template", kind)
        steps = [add_template(template_id, template)]
        for branch in rng.sample(plan.featured, 2):
            tried_on = date(plan.years[0], rng.randint(2, 11), 20)
            review = {"unit": branch.code, "grade": rng.choice((3, 4, 4, 5)), "tried_on": tried_on}
            steps.append(Request("campaign", f"/templates/{template_id}/reviews", review))
        yield StoryEvent(plan.started_on, steps)


def annual_plans(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the party's annual plan for each year from the demo's first run to next year."""
    for year in range(plan.started_on.year, plan.today.year + 2):
        annual_plan = {
            "id": plan.id("annual_plan", year),
            "unit": ROOT,
            "title": "Partiets årshjul",
        }
        term = {"starts_on": date(year, 1, 1), "ends_on": date(year, 12, 31)}
        path = f"/annual-plans/{annual_plan['id']}"
        steps = [Request("campaign", "/annual-plans", {**annual_plan, **term})]
        for kind, seasons in SEASONS.items():
            for first, last in seasons:
                entry = {
                    "id": plan.id("entry", kind, year, first),
                    "template_id": plan.id("template", kind),
                    "title": TEMPLATES[kind].title["sv"],
                    "from": date(year, *first),
                    "to": date(year, *last),
                    "units": [ROOT],
                    "unit_kind": "branch",
                }
                steps.append(Request("campaign", f"{path}/entries", entry))
        steps.append(Request("campaign", f"{path}/publish", {}))
        entry_id = plan.id("entry", "theme_meeting", year, SEASONS["theme_meeting"][0][0])
        adaptation = f"{path}/entries/{entry_id}/adaptations/{plan.demo.code}"
        steps.append(Request("campaign", adaptation, {"title": "Öppet möte på torget"}, "PATCH"))
        yield StoryEvent(date(year - 1, 1, 1), steps)
