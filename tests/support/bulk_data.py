"""Fills the campaign and metrics databases with years of conversation reports.

Each report's values derive from its sequence number, so the two databases agree without exchanging
events.
"""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from datetime import UTC, date, datetime
from itertools import accumulate
from uuid import UUID

from infra.database import Database, partitions
from infra.events import outbox
from infra.events.event import DomainEvent
from infra.events.feed_table import FeedHead
from infra.events.inbox import BLOCK_POSITIONS
from infra.localisation import clock
from infra.programme.vocabulary import ARENAS
from services.campaign.conversations.events import ConversationLogged
from tests.servers import PostgresServer

MEAN_REPORT_SIZE = 3
"""A report has one to five conversations."""

# Placeholders in a sample event, for the columns of the same names. See `publish`.
ID = UUID(int=1)
DAY = date(2, 2, 2)
UNIT = "<unit>"
AMOUNT = 987_654

NOON = "(day + time '12:00')"


@dataclass(frozen=True)
class ReportHistory:
    """A generated data set of conversation reports.

    `per_day` has the number of reports on each day, up to the day `last`. `units` take turns to
    report, so a unit that is listed twice reports twice as often.
    """

    per_day: Sequence[int]
    units: Sequence[str]
    last: date

    @property
    def reports(self) -> str:
        """An SQL subquery with the columns `n`, `id`, `unit`, `arena`, `day` and `amount`."""
        ends = list(accumulate(self.per_day))
        return f"""(
            SELECT n, md5('report ' || n)::uuid AS id, {sql_cycle(self.units)} AS unit,
                {sql_cycle(ARENAS, f"n / {len(self.units)}")} AS arena, 1 + n % 5 AS amount,
                date '{self.last}' - {len(ends) - 1} + width_bucket(n, ARRAY{ends}) AS day
            FROM generate_series(0, {ends[-1] - 1}) n OFFSET 0
        ) report"""


def sql_cycle(words: Iterable[str], number: str = "n") -> str:
    """Return SQL that picks the next of the words for each number, and then starts over."""
    listed = list(words)
    # The type `name` has a fixed length, so PostgreSQL need not search the array.
    return f"(ARRAY{listed}::name[])[1 + {number} % {len(listed)}]::text"


def insert(server: PostgresServer, name: str, table: str, source: str, /, **values: str) -> None:
    """Insert a row for each row of the SQL `source`. `values` has the SQL for each column.

    To save time, foreign keys are not checked, and the secondary indexes are built afterwards.
    """
    indexes = f"SELECT {{}} FROM pg_indexes WHERE tablename = '{table}' AND indexname !~ 'pkey'"
    server.execute(
        "SET session_replication_role = replica",
        "SET work_mem = '256MB'; SET maintenance_work_mem = '512MB'",
        server.execute(indexes.format("'DROP INDEX ' || indexname || ';'"), database=name),
        f"""INSERT INTO {table} ({", ".join(values)})
            SELECT {", ".join(values.values())} FROM {source}""",
        server.execute(indexes.format("indexdef || ';'"), database=name),
        database=name,
    )


def publish(
    server: PostgresServer, name: str, sample: DomainEvent, source: str, values: Mapping[str, str]
) -> None:
    """Add a published event like `sample` to the feed, for each row of the SQL `source`.

    The rows need the columns `id`, `day` and `unit`. `values` maps any further placeholders in the
    sample's JSON to SQL.
    """
    instant = datetime(1, 1, 1, tzinfo=UTC)
    event_id = f"md5('{sample.type()}' || id)::uuid"
    values = {str(ID): "id", str(DAY): "day", UNIT: "unit", **values}
    values |= {str(UUID(int=2)): event_id, clock.rfc3339(instant): "day || 'T12:00:00.000000Z'"}
    body = outbox.encode(sample, UUID(int=2), instant)
    for number, placeholder in enumerate(values, start=1):
        if placeholder not in body:
            raise AssertionError(f"no {placeholder} in {body}")
        body = body.replace(placeholder, f"%{number}$s")
    count = int(server.execute(f"SELECT count(*) FROM {source}", database=name))
    url = server.url(name).replace("://", "+psycopg2://", 1)
    with closing(Database(url, name)) as database, database.transaction() as session:
        feed = session.get_one(FeedHead, 1)
        before = feed.head
        feed.head = feed.head + count
        feed.partitioned_until = partitions.extend(session, feed.partitioned_until or 0, feed.head)
    server.execute(
        f"""INSERT INTO feed (position, event_id, name, time, body)
            SELECT {before} + row_number() OVER (), {event_id}, '{sample.routing_key()}', {NOON},
                format('{body}', {", ".join(values.values())})
            FROM {source}""",
        f"UPDATE published SET position = {before + count}",
        database=name,
    )


def fill_campaign(server: PostgresServer, name: str, years: ReportHistory) -> None:
    """Add the reports, with one topic each, and their published events to a campaign database."""
    topic = sql_cycle(("skola", "jobb", "vård"))
    shared = {"topic_group": "id", "unit": "unit"}
    report = {"id": "id", "arena": "arena", "held_on": "day", "count": "amount", "logged_at": NOON}
    report |= {"topics": f"json_build_array({topic})", "logged_by": "'volunteer-' || n % 500"}
    insert(server, name, "conversation", years.reports, **shared, **report)
    counts = {"topic": topic, "month": "date_trunc('month', day)", "conversations": "amount"}
    insert(server, name, "topic_count", years.reports, **shared, **counts, logged_on="day")
    sample = ConversationLogged(
        conversation_id=ID, unit=UNIT, arena="<arena>", online=False, held_on=DAY, count=AMOUNT
    )
    values = {"<arena>": "arena", str(AMOUNT): "amount", "false": "(arena = 'online')::text"}
    publish(server, name, sample, years.reports, values)


def mark_processed(subscription: str, source: str, epoch: str, count: int) -> str:
    """Return SQL that marks the events 1 to `count` of the source's feed as processed."""
    whole, rest = divmod(count, BLOCK_POSITIONS)
    last = (2**rest - 1).to_bytes(BLOCK_POSITIONS // 8, "little").hex()
    return f"""
        INSERT INTO processed_events (subscription, source, epoch, block, bits)
        SELECT '{subscription}', '{source}', '{epoch}', block, decode(
            CASE block WHEN {whole} THEN '{last}' ELSE repeat('f', {len(last)}) END, 'hex')
        FROM generate_series(0, {(count - 1) // BLOCK_POSITIONS}) block
        ON CONFLICT (subscription, source, epoch, block) DO UPDATE SET bits = excluded.bits"""


def fill_metrics(
    server: PostgresServer,
    name: str,
    years: ReportHistory,
    parents: Mapping[str, str],
    *others: str,
) -> None:
    """Add the reports to the counters of their units, of those units' parents and of the party.

    `others` are queries for more to count, with the columns (unit, measure, day, amount).
    """
    reports = f"SELECT unit, 'conversations.' || arena AS measure, day, amount FROM {years.reports}"
    server.execute(
        "SET work_mem = '256MB'",
        f"""WITH days AS (
            INSERT INTO day_counter (unit, measure, day, value, own)
            SELECT coalesce(unit, parent, 'SE'), measure, day, sum(amount),
                CASE WHEN unit IS NULL THEN 0 ELSE sum(amount) END
            FROM ({" UNION ALL ".join((reports, *others))}) increment
            JOIN (VALUES {", ".join(map(str, parents.items()))}) tree (unit, parent) USING (unit)
            GROUP BY measure, day, ROLLUP (parent, unit) ORDER BY day RETURNING *
        )
        INSERT INTO year_counter (unit, measure, year, value)
        SELECT unit, measure, extract(year FROM day), sum(value) FROM days GROUP BY 1, 2, 3""",
        database=name,
    )
