"""Sends the demo's data for the days since the demo last ran, and checks the goal board."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

import click

from samtal.client import Client
from samtal.demo import check, story
from samtal.demo.plan import Plan
from samtal.demo.player import Player
from samtal.demo.progress import Progress
from samtal.demo.state import State

MAX_PRINTED = 20


def play(client: Client, state: State, today: date, *, every_unit: bool) -> bool:
    """Send the demo's new data. Returns whether all was accepted and then counted correctly."""
    home, plan = client.settings.home, Plan(state.scale, state.seed, state.started_on, today)

    def save(share: float) -> None:
        replace(state, progress=max(share, state.progress)).save(home)

    with Progress("Filling in the demo", save) as progress:
        stages = story.stages(plan)
        player = Player(client, progress, state.played_until)
        player.play(stages)
        progress.begin("Counting")
        expected = check.Expected(c for each in stages for fact in each.facts for c in fact.counts)
        differences = check.compare_party(client, expected, plan)
        if every_unit:
            differences += check.compare_units(client, expected, plan)
    replace(state, played_until=today, progress=1).save(home)
    _warn("requests were refused", "an earlier run was interrupted, or ", player.refusals)
    _warn("numbers on the board differ from what the demo played", "", differences)
    if not differences:
        where = "in every unit" if every_unit else "for the whole party"
        click.echo(f"The board shows every number that was played, {where}.")
    return not (differences or player.refusals)


def _warn(what: str, cause: str, items: Sequence[object]) -> None:
    if items:
        heading = f"{len(items)} {what}. This is expected if {cause}somebody has changed data here:"
        click.echo("\n  ".join([heading, *map(str, items[:MAX_PRINTED])]), err=True)
