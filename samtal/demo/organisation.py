"""Loads the districts and branches that the demo uses."""

import time
from typing import Any

import click
from rich.progress import Progress

from infra.config import SERVICES
from samtal.client import Client
from samtal.demo.plan import Branch
from samtal.importing.organisation import load, read_table
from services.membership.units.organisation_file import REFERENCE

TIMEOUT_SECONDS = 60.0
POLL_SECONDS = 0.1


def prepare(client: Client, bars: Progress) -> tuple[Branch, ...]:
    """Return the branches once all services have received the unit tree.

    The reference organisation is loaded first if no units exist.
    """
    task = bars.add_task("Organisation", total=len(SERVICES))
    units = list(client.pages("membership", "/units"))
    if not units:
        load(client, read_table(REFERENCE))
        units = list(client.pages("membership", "/units"))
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
