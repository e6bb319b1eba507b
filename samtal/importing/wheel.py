"""Creates the national yearly activity plan (the wheel) for this year and the next."""

import time
import tomllib
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid5

import click

from infra import clock
from infra.organisation.tree import ROOT
from samtal.client import Client

STARTER = Path(__file__).parents[2] / "services/campaign/wheel/data/wheel.toml"
NAMESPACE = UUID("6f1d3c0a-2f43-4d0e-9a57-6b1f5f3f0f3e")
ORGANISATION_TIMEOUT_SECONDS = 60

REQUIRED_KEYS = ("kind", "title", "material", "months")
TEXT_KEYS = ("kind", "title", "material", "title_en", "material_en")

Template = dict[str, Any]


def read_templates(file: Path = STARTER) -> list[Template]:
    """Read the templates from a TOML file. Raises ClickException if the file is invalid."""
    try:
        document = tomllib.loads(file.read_text(encoding="utf-8-sig"))
    except (tomllib.TOMLDecodeError, UnicodeDecodeError) as error:
        raise click.ClickException(f"{file.name} is not a TOML file: {error}.") from error
    templates = document.pop("templates", None)
    if not (
        isinstance(templates, list)
        and templates
        and all(isinstance(each, dict) for each in templates)
    ):
        raise click.ClickException(f"{file.name} has no [[templates]].")
    if document:
        raise click.ClickException(
            f"{file.name} has {', '.join(document)}. Only [[templates]] can be imported."
        )
    for index, template in enumerate(templates):
        if problem := _problem(template, templates[:index]):
            raise click.ClickException(f"{file.name}: template {index + 1} {problem}.")
    return templates


def _problem(template: Template, earlier: list[Template]) -> str | None:
    required = (*REQUIRED_KEYS, *(["material_en"] if "title_en" in template else []))
    if missing := [key for key in required if key not in template]:
        return f"lacks {', '.join(missing)}"
    if unknown := [key for key in template if key not in (*REQUIRED_KEYS, *TEXT_KEYS)]:
        return f"has the unknown key {', '.join(unknown)}. Correct or remove it"
    if wrong := [key for key in TEXT_KEYS if not isinstance(template.get(key, ""), str)]:
        return f"needs a text in {', '.join(wrong)}"
    if any(template["title"] == other["title"] for other in earlier):
        return "has the title of an earlier one. Give it another"
    months = template["months"]
    if not (isinstance(months, list) and months and all(map(_is_period, months))):
        return "needs months as first and last month within a year, such as [[2, 5], [9, 11]]"
    return None


def _is_period(months: object) -> bool:
    match months:
        case [int(first), int(last)]:
            return 1 <= first <= last <= 12
    return False


def material_of(template: Template) -> str:
    """Return the template's Swedish material, followed by the English version if any."""
    texts = [template["material"].strip()]
    if "material_en" in template:
        texts.append(f"## {template.get('title_en', 'In English')}")
        texts.append(template["material_en"].strip())
    return "\n\n".join(texts)


def wait_for_organisation(client: Client) -> None:
    """Wait until the campaign service has received the units from the membership service."""
    deadline = time.monotonic() + ORGANISATION_TIMEOUT_SECONDS
    while client.get("campaign", "/health/ready")["units"] == 0:
        if time.monotonic() > deadline:
            raise click.ClickException(
                "The campaign service has no units yet. Import them first: samtal import units FILE"
            )
        time.sleep(0.2)


def create(client: Client, templates: list[Template], today: date) -> int:
    """Create and publish the yearly plan, and return its number of entries. Idempotent."""
    # Create the templates first. Otherwise a rejected template would leave a partial plan, and
    # `--first` would skip the next import.
    template_ids = [_create_template(client, template) for template in templates]
    first, last = date(today.year, 1, 1), date(today.year + 1, 12, 31)
    wheel_id = uuid5(NAMESPACE, f"wheel {today.year}")
    title = f"Årshjul {first.year}-{last.year}"
    wheel = {"id": wheel_id, "unit": ROOT, "title": title, "starts_on": first, "ends_on": last}
    client.post("campaign", "/wheels", wheel)
    entries, existing = 0, _periods_of_other_wheels(client, wheel_id)
    for template, template_id in zip(templates, template_ids, strict=True):
        client.post("campaign", f"/templates/{template_id}/share", {})
        for from_on, to_on in _periods(template, today):
            if (str(template_id), str(from_on)) in existing:
                continue
            entry = {
                "id": uuid5(wheel_id, f"{template['title']} {from_on}"),
                "template_id": template_id,
                "title": template["title"],
                "from": from_on,
                "to": to_on,
                "units": [ROOT],
                "unit_kind": "branch",
            }
            client.post("campaign", f"/wheels/{wheel_id}/entries", entry)
            entries += 1
    client.post("campaign", f"/wheels/{wheel_id}/publish", {})
    return entries


def _periods_of_other_wheels(client: Client, wheel_id: UUID) -> set[tuple[str, str]]:
    """Return the template id and first day of each entry in the party's other published wheels.

    Last year's import already covers this year.
    """
    return {
        (entry["template_id"], entry["from"])
        for wheel in client.pages("campaign", "/wheels")
        if wheel["unit"] == ROOT and wheel["published_at"] and wheel["id"] != str(wheel_id)
        for entry in client.get("campaign", f"/wheels/{wheel['id']}")["entries"]
        if not entry["withdrawn_at"]
    }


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


def _periods(template: Template, today: date) -> Iterator[tuple[date, date]]:
    """Yield the start and end date of each template period that has not yet ended."""
    for year in (today.year, today.year + 1):
        for first_month, last_month in template["months"]:
            end = clock.add_months(date(year, last_month, 1), 1) - timedelta(days=1)
            if end >= today:
                yield date(year, first_month, 1), end
