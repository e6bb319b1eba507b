"""Loads the districts and branches that the demo uses."""

import time
from typing import Any

import click
from rich.progress import Progress

from infra.config import SERVICES
from samtal.client import Client
from samtal.demo.plan import ASSOCIATIONS, Branch
from samtal.importing.organisation import load, read_table
from services.access.demo_roles.schemas import TRIED_BRANCH
from services.membership.units.organisation_file import REFERENCE

TIMEOUT_SECONDS = 60.0
POLL_SECONDS = 0.1
PARTY_NAME = "Exempelpartiet"
ASSOCIATIONS_FOUNDED_ON = "1952-01-01"


def prepare(client: Client, bars: Progress) -> tuple[Branch, ...]:
    """Return the branches once all services have received the unit tree.

    The reference organisation is loaded first if no units exist. The tried branch gets its
    associations.
    """
    task = bars.add_task("Organisation", total=len(SERVICES))
    units = list(client.pages("membership", "/units"))
    if not units:
        load(client, read_table(REFERENCE))
        units = list(client.pages("membership", "/units"))
    units += _add_associations(client, {unit["code"] for unit in units})
    for service in SERVICES:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while client.get(service, "/health/ready")["units"] < len(units):
            if time.monotonic() > deadline:
                raise click.ClickException(
                    f"{service} has not received the organisation. Run samtal doctor to see why."
                )
            time.sleep(POLL_SECONDS)
        bars.advance(task)
    return branches(units)


def name_party(client: Client) -> None:
    """Give the party an invented name, unless a visitor has named it."""
    settings = client.get("access", "/organisation")
    if settings["name"] is None:
        client.put("access", "/organisation", {**settings, "name": PARTY_NAME})


def _add_associations(client: Client, known: set[str]) -> list[dict[str, Any]]:
    common = {"kind": "association", "parent": TRIED_BRANCH, "on": ASSOCIATIONS_FOUNDED_ON}
    return [
        client.post("membership", "/units", {"code": code, "name": name, **common})
        for word, (name, _) in ASSOCIATIONS.items()
        if (code := f"{TRIED_BRANCH}-{word}") not in known
    ]


def branches(units: list[dict[str, Any]]) -> tuple[Branch, ...]:
    parents = {unit["code"]: unit["parent"] for unit in units}
    return tuple(
        Branch(
            unit["code"], unit["name"], _path(parents, unit["code"]), unit.get("population") or 1
        )
        for unit in sorted(units, key=lambda unit: str(unit["code"]))
        if unit["kind"] == "branch" and unit["open"]
    )


def _path(parents: dict[str, str | None], code: str) -> tuple[str, ...]:
    parent = parents[code]
    return (code,) if parent is None else (code, *_path(parents, parent))
