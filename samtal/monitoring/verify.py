"""`samtal verify`: compares the core counters, the party's own and the members with the records.

The metrics service counts recruits, conversations, course completions and counter reports from
events. The other services have the records themselves. While people work, the counters are always
a little behind.

The command therefore reads a snapshot of each database, that of metrics first, and subtracts the
events that metrics had not yet counted. For example, campaign has 103 conversations in Malmö, and
the counter says 100. If the events of 3 conversations are uncounted, the numbers agree. The
comparison is thus exact, and blocks nobody.
"""

import heapq
from collections.abc import Iterator, Mapping
from datetime import date, timedelta
from operator import attrgetter
from typing import Any

import click
import structlog
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import config
from infra.config import Config
from infra.database import upsert_all
from infra.domain.organisation.units import Unit
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.backup.nightly import last_night
from samtal.doctor.counters import REMEDY, read_verification
from samtal.installation.migrate import open_database
from samtal.monitoring.uncounted_events import (
    UNIT_EVENTS,
    wait_for_snapshots,
)
from services.campaign.conversations.recount import select_conversations
from services.campaign.counter_reports.queries import select_reported_sums
from services.membership.member_details.unit_versions import UnitVersion
from services.membership.register.recount import select_members, select_recruits
from services.metrics.counting import verification
from services.metrics.counting.counters import Increment, Verification, reversed_increments
from services.metrics.counting.goal_rules import MEMBERS
from services.metrics.counting.measures import Measure
from services.metrics.counting.unit_history import UnitHistory
from services.metrics.counting.verification import STREAMED, Difference
from services.training.completions.recount import select_completions

log = structlog.get_logger(__name__)

RECORDS = (
    ("membership", "recruited.", select_recruits),
    ("campaign", "conversations.", select_conversations),
    ("campaign", "own.", select_reported_sums),
    ("training", "courses.", select_completions),
)
"""Each counter's service, the prefix of its measures, and the query that counts its records."""

BY_DAY = attrgetter("day")
WAIT_SECONDS = 120
RECHECK_AFTER = timedelta(hours=1)
"""How soon the watcher repeats a comparison that found differences."""


@click.command("verify")
@click.option(
    "--wait",
    type=click.IntRange(0),
    default=WAIT_SECONDS,
    help="Seconds to wait for metrics to count the events that were sent before the command.",
)
def command(wait: int) -> None:
    """Compare members, recruits, conversations, courses and your own counters with the records.

    The services keep running. The exit status is 1 if a number differs or could not be compared.
    """
    count = 0
    for unit, measure, period, counted, recorded in verify(config.load(), wait):
        count += 1
        click.echo(f"{measure} in {unit}, {period}: counted {counted}, recorded {recorded}")
    if count:
        raise click.ClickException(f"Differences from the records: {count}. {REMEDY}")
    compared = "members, recruits, conversations, courses and your own counters"
    click.echo(f"The counts of {compared} agree with the records.")


def verify_if_due(settings: Config) -> None:
    """Verify the counters once a night, and again every hour for as long as they differ."""
    if latest := read_verification(settings):
        since = clock.now() - RECHECK_AFTER if latest.differences else last_night()
        if since <= latest.verified_at <= clock.now():
            return
    difference_count = sum(1 for _ in verify(settings, WAIT_SECONDS))
    log.info("counters_compared", differences=difference_count)


def verify(settings: Config, wait_seconds: int) -> Iterator[Difference]:
    """Yield each difference. After the last one, store their number for the doctor."""
    result = Verification(id=1, verified_at=clock.now(), differences=0)
    with wait_for_snapshots(settings, wait_seconds) as (sessions, uncounted):
        for difference in compare(sessions, uncounted):
            result.differences += 1
            yield difference
    with open_database(settings, "metrics") as database, database.transaction() as session:
        upsert_all(session, Verification, [result], overwrite=["verified_at", "differences"])


def compare(sessions: Mapping[str, Session], uncounted: list[Event[Any]]) -> Iterator[Difference]:
    """Yield the differences between counters and records that `uncounted` does not explain."""
    history = _load_unit_history(sessions, uncounted)
    # An increment is an amount to add to one counter, for one unit and day.
    uncounted_increments = sorted(
        (increment for event in uncounted for increment in verification.increments_of(event)),
        key=BY_DAY,
    )
    for service, prefix, select_records in RECORDS:
        rows = sessions[service].execute(select_records(), execution_options=STREAMED)
        recorded = (
            Increment(unit, Measure(prefix + suffix), day, amount)
            for day, unit, suffix, amount in rows
        )
        negated_uncounted = reversed_increments(
            increment for increment in uncounted_increments if increment.measure.startswith(prefix)
        )
        # The counter should equal the records minus the uncounted events. Both are sorted by day.
        expected = heapq.merge(recorded, negated_uncounted, key=BY_DAY)
        yield from verification.find_differences(sessions["metrics"], history, prefix, expected)
    members = [(unit, count) for unit, count in sessions["membership"].execute(select_members())]
    members += [
        (increment.unit, -increment.amount)
        for increment in uncounted_increments
        if increment.measure == MEMBERS
    ]
    yield from verification.find_member_differences(sessions["metrics"], history, members)


def _load_unit_history(sessions: Mapping[str, Session], uncounted: list[Event[Any]]) -> UnitHistory:
    """Return each unit's parent over time, without the changes that metrics has yet to count.

    A unit's counters include the units below it, so the records must be summed by the same tree.
    """
    uncounted_versions = {
        (event.data["code"], event.data["version"])
        for event in uncounted
        if event.type in UNIT_EVENTS
    }
    versions = sessions["membership"].execute(
        select(UnitVersion.unit, UnitVersion.version, UnitVersion.parent, UnitVersion.valid_from)
    )
    counted = [row for row in versions if (row.unit, row.version) not in uncounted_versions]
    # A failover can make membership lose a unit in which other services have records. The records
    # still belong to the party's total, so pretend that the unit has always been below the root.
    codes = {service: set(sessions[service].scalars(select(Unit.code))) for service, *_ in RECORDS}
    lost_codes = (codes["campaign"] | codes["training"]) - codes["membership"]
    stand_ins = [(code, 1, ROOT, date.min) for code in lost_codes]
    return UnitHistory([*counted, *stand_ins])
