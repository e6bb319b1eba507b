"""Reports the latest result of `samtal verify`."""

import click

from infra.config import Config
from infra.localisation import clock
from samtal.installation.migrate import open_database
from services.metrics.counting.counters import Verification

REMEDY = "Run samtal rebuild, and then samtal verify. If that fails too, see the runbook."


def read_verification(settings: Config) -> Verification | None:
    with open_database(settings, "metrics") as database, database.read_only() as session:
        return session.get(Verification, 1)


def check_counters(settings: Config) -> str:
    latest = read_verification(settings)
    if latest is None:
        return "not verified yet. The watcher runs samtal verify every night"
    time = f"{clock.rfc3339(latest.verified_at)[:16]}Z"
    if latest.differences:
        raise click.ClickException(
            f"differences from the records at {time}: {latest.differences}. {REMEDY}"
        )
    return f"agreed with the records at {time}"
