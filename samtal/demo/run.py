"""Sends the demo's data for the days since the demo last ran, and checks the goal board."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

import click

from samtal.client import Client
from samtal.demo import check, history, story, visitors
from samtal.demo.filler import Filler
from samtal.demo.plan import Plan
from samtal.demo.progress import Progress
from samtal.demo.state import State

MAX_PRINTED = 20


def fill(client: Client, state: State, today: date, *, every_unit: bool) -> bool:
    """Send the demo's new data. Returns whether all was accepted and then counted correctly."""
    home = client.settings.home
    plan = Plan(state.scale, state.seed, state.started_on, today)

    def save(share: float) -> None:
        replace(state, progress=max(share, state.progress)).save(home)

    with Progress("Filling in the demo", save) as progress:
        stages = story.stages(plan)
        filler = Filler(client, progress, state.filled_until)
        filler.fill(stages)
        history.backdate_topics(client.settings)
        history.add_passkeys(client)
        progress.begin("Counting")
        expected = check.Expected(
            c for stage in stages for event in stage.events for c in event.counts
        )
        differences = check.compare_party(client, expected, plan)
        if every_unit or differences:
            differences += check.compare_units(client, expected, plan)
        visited = visitors.find_changed_units(client) if differences else set()
        differences = [difference for difference in differences if difference.unit not in visited]
    replace(state, filled_until=today, progress=1).save(home)
    _warn(
        "requests were refused. This is expected if an earlier run was interrupted, or somebody "
        "has changed data here",
        filler.refusals,
    )
    _warn("goal counters differ from the data that the demo sent", differences)
    if not differences:
        where = "in every unit" if every_unit else "for the whole party"
        if visited:
            where = f"in all units except the {len(visited)} whose totals visitors have changed"
        click.echo(f"Checked: the goal counters match the data that the demo sent, {where}.")
    return not (differences or filler.refusals)


def _warn(what: str, items: Sequence[object]) -> None:
    if items:
        heading = f"{len(items)} {what}:"
        click.echo("\n  ".join([heading, *map(str, items[:MAX_PRINTED])]), err=True)
