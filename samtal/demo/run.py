"""Runs the demo once: sends the new data, then prints and verifies the goal board."""

from pathlib import Path

import click

from infra import clock
from infra.organisation.tree import ROOT
from samtal.board import board
from samtal.client import Client
from samtal.demo import compare, organisation, reports, state
from samtal.demo.compare import Difference
from samtal.demo.plan import Plan
from samtal.demo.player import Player
from samtal.terminal import progress, stdout_console

MAX_PRINTED_DIFFERENCES = 20


def play(
    home: Path, client: Client, scale: float | None, seed: int | None, *, every_unit: bool
) -> bool:
    """Run the demo and return whether the goal board matches the demo data.

    If `every_unit` is true, the numbers of all units are checked. Otherwise only the party's totals
    are checked, and the check is skipped when there is no new data.
    """
    today = clock.today()
    differences = None
    with progress() as bars:
        branches = organisation.prepare(client, bars)
        empty = not client.get("membership", "/members", unit=ROOT, limit=1)["items"]
        run = state.load(home, scale, seed, today, empty=empty)
        plan = Plan(run.scale, run.seed, run.first_year, today, run.imported_on, branches)
        if every_unit or run.played_until != today:
            expected = Player(client, bars, run.played_until).play(plan).expected
            differences = compare.wait_until_counted(client, expected, bars)
            reports.freeze_last_year(client, plan)
            if every_unit:
                differences = compare.find_differences(client, expected, plan, bars)
    run.finished(today).save(home)
    _print_boards(client, plan)
    if differences is not None:
        _print_differences(differences, "in every unit" if every_unit else "for the whole party")
    return not differences


def _print_boards(client: Client, plan: Plan) -> None:
    console = stdout_console()
    for year in plan.years:
        goals = client.get("metrics", "/goals", unit=ROOT, year=year)
        console.print(board(goals, console.width))
    console.print(
        f"The demo plays the programme's real figures at {plan.scale * 100:g} % scale, and "
        f"{plan.tried.name} at {plan.tried_size * 100:g} %."
    )


def _print_differences(differences: list[Difference], where: str) -> None:
    if not differences:
        click.echo(f"The board shows every number that was played, {where}.")
        return
    click.echo(
        f"{len(differences)} numbers on the board differ from what the demo played. This is "
        "expected if anything else was recorded here:",
        err=True,
    )
    for difference in differences[:MAX_PRINTED_DIFFERENCES]:
        click.echo(f"  {difference}", err=True)
    if len(differences) > MAX_PRINTED_DIFFERENCES:
        click.echo(f"  and {len(differences) - MAX_PRINTED_DIFFERENCES} more", err=True)
