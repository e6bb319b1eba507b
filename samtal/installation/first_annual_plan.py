"""Gives a new installation its first annual plan, with activity templates."""

from datetime import date, timedelta
from uuid import UUID, uuid5

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.model import Template
from infra.programme.tree import ROOT
from samtal.client import Client, Json

NAMESPACE = UUID("6f1d3c0a-2f43-4d0e-9a57-6b1f5f3f0f3e")


def material_of(template: Template) -> str:
    """Join the translations of an activity template's instructions into one text.

    Each translation follows a line such as `[en]`, so that pages can show the reader's language.
    """
    first, *others = PROGRAMME.languages
    translations = [f"[{language}]\n{template.material[language]}" for language in others]
    return "\n\n".join([template.material[first], *translations])


def create_first_annual_plan(client: Client, year: int) -> bool:
    """Publish the party's annual plan for a year, unless the party has begun to write its own.

    Also creates the activity templates. Returns whether a plan was published. It is safe to retry.
    """
    plan_id = uuid5(NAMESPACE, f"annual plan {year}")
    plans = [plan for plan in client.pages("campaign", "/annual-plans") if plan["unit"] == ROOT]
    if any(plan["published_at"] or plan["id"] != str(plan_id) for plan in plans):
        return False
    entry_count = sum(len(template.months) for template in PROGRAMME.templates)
    if plans and len(client.get("campaign", f"/annual-plans/{plan_id}")["entries"]) >= entry_count:
        # Head office has turned the complete annual plan back into a draft.
        return False
    template_ids = [_create_template(client, template) for template in PROGRAMME.templates]
    if PROGRAMME.annual_plan is None or not any(
        template.months for template in PROGRAMME.templates
    ):
        return False
    title = PROGRAMME.annual_plan[PROGRAMME.language].replace("{year}", str(year))
    term = {"starts_on": date(year, 1, 1), "ends_on": date(year, 12, 31)}
    annual_plan = {"id": plan_id, "unit": ROOT, "title": title, **term}
    client.post("campaign", "/annual-plans", annual_plan)
    for template, template_id in zip(PROGRAMME.templates, template_ids, strict=True):
        for months in template.months:
            entry = {
                "id": uuid5(plan_id, f"{template_id} {months}"),
                "template_id": template_id,
                "title": template.title[PROGRAMME.language],
                "units": [ROOT],
                "unit_kind": "branch",
                **_days_of(year, *months),
            }
            client.post("campaign", f"/annual-plans/{plan_id}/entries", entry)
    client.post("campaign", f"/annual-plans/{plan_id}/publish", {})
    return True


def _create_template(client: Client, template: Template) -> UUID:
    title = template.title[PROGRAMME.language]
    template_id = uuid5(NAMESPACE, f"template {title}")
    body = {
        "id": template_id,
        "unit": ROOT,
        "kind": template.kind,
        "title": title,
        "material": material_of(template),
        "members_may_host": template.members_may_host,
    }
    client.post("campaign", "/templates", body)
    return template_id


def _days_of(year: int, first_month: int, last_month: int) -> Json:
    last_day = clock.add_months(date(year, last_month, 1), 1) - timedelta(days=1)
    return {"from": date(year, first_month, 1), "to": last_day}
