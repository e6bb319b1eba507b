from datetime import datetime

import click

from infra import config
from infra.programme.tree import ROOT
from samtal.client import Client
from samtal.terminal import progress
from services.training.obligations.deadlines import INTRODUCTION

BATCH_SIZE = 2000


@click.group("training")
def command() -> None:
    """Manage training obligations."""


@command.command("open-obligations")
@click.option("--kind", type=click.Choice([INTRODUCTION]), required=True)
@click.option("--joined-before", type=click.DateTime(["%Y-%m-%d"]), required=True)
@click.option("--unit", default=ROOT, help="This unit and all below it.")
def open_obligations(kind: str, joined_before: datetime, unit: str) -> None:
    """Require that existing members are offered the introductory course, as new members are.

    The deadline for the offer counts from today. Members already owed the offer are skipped.
    """
    client = Client(config.load(), ["training:write"])
    body = {"unit": unit, "kind": kind, "joined_before": joined_before.date(), "most": BATCH_SIZE}
    total = 0
    with progress() as bars:
        task = bars.add_task("Members", total=None)
        while True:
            opened = client.post("training", "/obligations/open", body)["opened"]
            total += opened
            bars.update(task, completed=total)
            if opened < BATCH_SIZE:
                break
    click.echo(f"Opened obligations for {total} members.")
