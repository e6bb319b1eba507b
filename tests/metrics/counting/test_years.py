"""Tests counting and rebuilding with several years of events in a partitioned feed."""

from collections.abc import Iterator
from contextlib import ExitStack
from datetime import date
from uuid import uuid4

import pytest

from infra.database import Database, partitions
from infra.events import outbox
from infra.events.feed import LocalFeed
from infra.events.feed_reader import FeedReader
from infra.events.inbox import ProcessedEvents
from infra.events.lag_report import LagReport
from services.campaign.conversations.events import ConversationLogged
from services.metrics.counting.counters import DayCounter, YearCounter
from services.metrics.rebuilds.use_cases import Rebuilds
from tests.metrics.factories import run_inline, unit_data
from tests.metrics.feeds import Metrics, rows
from tests.servers import PostgresServer
from tests.support import bulk_data
from tests.support.bulk_data import ReportHistory
from tests.support.databases import new_database

COUNT = 12_000
"""The number of conversation reports, spread over the 20 days up to 5 January 2026.

A partition gets 750 of them, so each page of 1,000 events is read from several partitions.
"""
PARENTS = {"1001": "north", "1002": "north", "1003": "north", "2001": "south", "2002": "south"}
YEARS = ReportHistory([COUNT // 20] * 20, list(PARENTS), date(2026, 1, 5))
COUNTERS = (DayCounter, YearCounter)


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as exit_stack:
        yield exit_stack


def create_database(server: PostgresServer, service: str, stack: ExitStack) -> tuple[str, Database]:
    """Create an empty, migrated database for a service and return (name, database)."""
    name = f"{service}_{uuid4().hex[:12]}"
    server.create_databases([name])
    url = server.url(name).replace("postgresql://", "postgresql+psycopg2://")
    database = new_database(url, service)
    stack.callback(database.close)
    return name, database


def feed_reader(metrics: Metrics, campaign: Database) -> FeedReader:
    """Register the units and return a feed reader that reads the campaign database."""
    for code in ("SE", "north", "south", *YEARS.units):
        above = None if code == "SE" else PARENTS.get(code, "SE")
        metrics.feeds["membership"].publish("unit_registered", unit_data(code, above))
    metrics.deliver()
    metrics.feeds["campaign"] = LocalFeed(campaign)  # type: ignore[assignment]
    return FeedReader(metrics.subscription, metrics.feeds)


def report(campaign: Database, count: int) -> None:
    with campaign.transaction() as session:
        for code in YEARS.units:
            event = ConversationLogged(
                conversation_id=uuid4(),
                unit=code,
                arena="door",
                online=False,
                held_on=YEARS.last,
                count=count,
            )
            outbox.append(session, event)
    with campaign.transaction() as session:
        outbox.sequence(session)


@pytest.mark.slow
def test_counters_can_be_built_and_rebuilt_from_partitioned_feed(
    databases: PostgresServer, stack: ExitStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(partitions, "PARTITION_POSITIONS", COUNT // 16)
    monkeypatch.setattr("services.metrics.rebuilds.replay.BATCH_PAUSE_SECONDS", 0.0)
    name, campaign = create_database(databases, "campaign", stack)
    bulk_data.fill_campaign(databases, name, YEARS)
    partitioned = "SELECT count(*) FROM pg_partition_tree('feed') WHERE isleaf"
    assert databases.execute(partitioned, database=name) == "17"
    epoch = databases.execute("SELECT epoch FROM feed_head", database=name)
    copy_name, copy = create_database(databases, "metrics", stack)
    bulk_data.fill_metrics(databases, copy_name, YEARS, PARENTS)
    marking = bulk_data.mark_processed("metrics", "campaign", epoch, COUNT)
    databases.execute(marking, database=copy_name)
    metrics = Metrics(create_database(databases, "metrics", stack)[1])
    reader = feed_reader(metrics, campaign)

    reader.run("campaign", lambda: True)
    counted = rows(metrics.database, *COUNTERS)
    assert counted == rows(copy, *COUNTERS), "SQL and the handlers count alike"
    markers = rows(metrics.database, ProcessedEvents)["processed_events"]
    assert [row for row in markers if row[1] == "campaign"] == rows(copy, ProcessedEvents)[
        "processed_events"
    ]
    assert max(value for unit, *_, value in counted["year_counter"] if unit == "SE") > 0

    # Three reports in each of the five branches make 15 new events.
    for number in range(3):
        report(campaign, 1 + number)
    reader.run("campaign", lambda: True)
    assert LocalFeed(campaign).read(COUNT, 100).head == COUNT + 15
    report_of_lag = LagReport(metrics.subscription, metrics.feeds).report()
    [source] = [lag for lag in report_of_lag.sources if lag.source == "campaign"]
    assert source.position == COUNT + 15
    assert source.behind_events == 0
    before = rows(metrics.database)
    assert rows(metrics.database, *COUNTERS) != counted

    rebuilds = Rebuilds(metrics.database, metrics.plan, run_inline)
    rebuilds.begin(uuid4())
    status = rebuilds.status()
    assert status.state == "done"
    assert status.error is None
    assert rows(metrics.database) == before
