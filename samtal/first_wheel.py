"""Gives a new installation its first yearly wheel, with templates."""

import tomllib
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid5

from infra import clock
from infra.organisation.tree import ROOT
from samtal.client import Client, Json

STARTER = Path(__file__).parents[1] / "services/campaign/yearly_plan/data/wheel.toml"
NAMESPACE = UUID("6f1d3c0a-2f43-4d0e-9a57-6b1f5f3f0f3e")

Template = dict[str, Any]


def read_templates() -> list[Template]:
    return list(tomllib.loads(STARTER.read_text(encoding="utf-8"))["templates"])


def material_of(template: Template) -> str:
    """Return the template's Swedish material, followed by the English version.

    The pages know the heading between them, and show only the reader's language.
    """
    texts = (template["material"], "## In English", template["material_en"])
    return "\n\n".join(text.strip() for text in texts)


def create_first_wheel(client: Client, year: int) -> bool:
    """Publish the party's wheel for a year, unless it has begun on a wheel of its own.

    Returns whether it did. A call that was interrupted is completed by the next one.
    """
    wheel_id = uuid5(NAMESPACE, f"wheel {year}")
    own = [each for each in client.pages("campaign", "/wheels") if each["unit"] == ROOT]
    if any(each["published_at"] or each["id"] != str(wheel_id) for each in own):
        return False
    term = {"starts_on": date(year, 1, 1), "ends_on": date(year, 12, 31)}
    wheel = {"id": wheel_id, "unit": ROOT, "title": f"Årshjul {year}", **term}
    client.post("campaign", "/wheels", wheel)
    for template in read_templates():
        template_id = _create_template(client, template)
        for months in template["months"]:
            entry = {
                "id": uuid5(wheel_id, f"{template_id} {months}"),
                "template_id": template_id,
                "title": template["title"],
                "units": [ROOT],
                "unit_kind": "branch",
                **_days_of(year, *months),
            }
            client.post("campaign", f"/wheels/{wheel_id}/entries", entry)
    client.post("campaign", f"/wheels/{wheel_id}/publish", {})
    return True


def _create_template(client: Client, template: Template) -> UUID:
    template_id = uuid5(NAMESPACE, f"template {template['title']}")
    body = {
        "id": template_id,
        "unit": ROOT,
        "kind": template["kind"],
        "title": template["title"],
        "material": material_of(template),
    }
    client.post("campaign", "/templates", body)
    return template_id


def _days_of(year: int, first_month: int, last_month: int) -> Json:
    last_day = clock.add_months(date(year, last_month, 1), 1) - timedelta(days=1)
    return {"from": date(year, first_month, 1), "to": last_day}
