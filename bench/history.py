"""Starts a large party that has used Samtal for some years, by writing its past into the tables.

BENCH_MEMBERS sets another number of members, and everything else is scaled with it.
"""

import os
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from functools import partial
from pathlib import Path

from bench import register
from bench.results import size
from bench.screens import CHAIRS, LARGEST_BRANCH
from bench.system import BRANCHES, DISTRICT_OF, PARENTS, System, start_system
from infra.config import SERVICES
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.events import MemberJoined, MemberLeft
from services.membership.roles.models import REQUIRED_ROLES
from tests.servers import PostgresServer
from tests.support import bulk_data
from tests.support.bulk_data import DAY, ID, NOON, UNIT, sql_cycle
from tests.support.gateway import gateway

MEMBERS = int(os.environ.get("BENCH_MEMBERS") or size(100_000, smoke=2000))
UNITS = [*BRANCHES, *[LARGEST_BRANCH] * (len(BRANCHES) // 9 + 1)]
"""The branches in turn, so that the largest branch gets a tenth of everything."""

NAMES = 1000
"""The members share this many encrypted records, because SQL cannot encrypt or index a name."""

# How many of each thing there are per member and year.
ELECTION_CONVERSATIONS = 16
OTHER_CONVERSATIONS = 1.6
DEPARTURES = 0.12
PROSPECTS = 0.1
ACTIVITIES = 0.15


@contextmanager
def start_party(home: Path, years: int) -> Iterator[System]:
    """Start all services with `years` of history, this year's targets and the three CHAIRS."""
    with start_system(home, SERVICES) as system, gateway(home, services=system.ports) as (url, _):
        # Passkeys need a host name.
        system.settings = {"SAMTAL_PUBLIC_URL": url.replace("127.0.0.1", "localhost")}
        system.stop(*SERVICES)
        start = time.perf_counter()
        History(system.databases, years, MEMBERS).fill()
        print(f"  filled {years} year(s): {time.perf_counter() - start:.0f} s", file=sys.stderr)
        system.start(*SERVICES)
        appoint_chairs_and_set_targets(system, MEMBERS)
        system.wait_for_consumers()
        yield system


def appoint_chairs_and_set_targets(system: System, members: int) -> None:
    for unit in CHAIRS.values():
        register.appoint_chair(system.services["membership"], unit)
    call = system.services["metrics"].call
    for goal in ("members_recruited", "conversations"):
        path = f"/targets/{goal}/{clock.today().year}"
        call("PUT", "metrics", f"{path}/SE", {"target": members}).raise_for_status()
        for unit in ("SE", *set(DISTRICT_OF.values())):
            call("POST", "metrics", f"{path}/{unit}/break-down", {"by": "even"}).raise_for_status()


class History:
    """SQL subqueries that generate the party's past, and methods that store it."""

    def __init__(self, server: PostgresServer, years: int, members: int) -> None:
        self.server = server
        self.members = members
        self.years = years
        self.today = f"date '{clock.today()}'"
        rates = [
            OTHER_CONVERSATIONS if days_ago // 365 % 4 else ELECTION_CONVERSATIONS
            for days_ago in reversed(range(365 * years))
        ]
        per_day = [round(self.members * rate / 365 / bulk_data.MEAN_REPORT_SIZE) for rate in rates]
        self.conversations = bulk_data.ReportHistory(per_day, UNITS, clock.today())
        self.activities = self.spread(ACTIVITIES, days_ahead=30)
        # With exponentially distributed membership lengths, as many people join as leave.
        length = f"(-ln((1 + n * 7919::bigint % 99991) / 99991::float) * 365 / {DEPARTURES})::int"
        self.people = f"""(
            SELECT *, md5('member ' || n)::uuid AS id, {sql_cycle(UNITS)} AS unit,
                CASE WHEN day > {self.today} - {365 * years} THEN 'digital'
                    ELSE 'import' END AS source,
                CASE WHEN left_on IS NULL THEN 'member'
                    WHEN left_on < {self.today} - {RETENTION.former_members.days} THEN 'erased'
                    ELSE 'left' END AS status
            FROM (
                SELECT n, NULL AS left_on, {self.today} - {length} % 20000 AS day
                FROM generate_series(0, {self.members - 1}) n
                UNION ALL
                SELECT {self.members} + n, day, day - {length} % 20000
                FROM {self.spread(DEPARTURES)}
            ) dates OFFSET 0
        ) person"""
        self.departures = f"""(
            SELECT id, unit, left_on AS day FROM {self.people} WHERE status != 'member'
        ) departure"""

    def spread(self, per_member_and_year: float, days_ahead: int = 0) -> str:
        """Return a subquery with (n, id, unit, day) for something that happens at a steady rate."""
        yearly = round(self.members * per_member_and_year)
        return f"""(
            SELECT n, md5('row ' || n)::uuid AS id, {sql_cycle(UNITS)} AS unit,
                {self.today} + {days_ahead} - n * 365 / {yearly} AS day
            FROM generate_series({yearly * self.years - 1}, 0, -1) n
        ) spread"""

    def fill(self) -> None:
        steps = (self.fill_campaign, self.fill_membership, self.fill_metrics)
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda step: step(), steps))
            list(pool.map(self.settle, SERVICES))
        self.server.execute("CHECKPOINT")

    def handled_feeds(self, service: str) -> tuple[str, ...]:
        """Return the feeds whose events the service is to take as handled."""
        return ("membership", "campaign")

    def settle(self, service: str) -> None:
        """Leave the service no events to handle, and PostgreSQL no tables to vacuum."""
        for source in self.handled_feeds(service):
            feed = self.server.execute("SELECT epoch, head FROM feed_head", database=source)
            epoch, head = feed.split("|")
            self.server.execute(
                bulk_data.mark_processed(service, source, epoch, int(head)),
                f"UPDATE cursor SET position = {head} WHERE source = '{source}'",
                database=service,
            )
        self.server.execute("VACUUM ANALYZE", database=service)

    def fill_campaign(self) -> None:
        bulk_data.fill_campaign(self.server, "campaign", self.conversations)
        values = {"id": "id", "unit": "unit", "held_on": "day", "title": "'Fika'", "open": "true"}
        values |= {"kind": "'social'", "mode": "'physical'", "members": "8", "guests": "2"}
        values |= {"starts_at": NOON, "ends_at": "day + time '14:00'", "version": "1"}
        values |= {"status": f"CASE WHEN day < {self.today} THEN 'held' ELSE 'planned' END"}
        values |= dict.fromkeys(("partners", "other_partners", "areas"), "'[]'")
        bulk_data.insert(
            self.server, "campaign", "activity", self.activities, **values, digest="''"
        )

    def fill_metrics(self) -> None:
        counted = (
            f"SELECT unit, 'members', day, 1 FROM {self.people}",
            f"SELECT unit, 'recruited.' || source, day, 1 FROM {self.people}",
            f"SELECT unit, 'welcome_call.due', day, 1 FROM {self.people} WHERE source != 'import'",
            f"SELECT unit, 'members', day, -1 FROM {self.departures}",
            f"SELECT unit, 'left.unpaid', day, 1 FROM {self.departures}",
            f"""SELECT unit, unnest(ARRAY['activities', 'participants', 'guests']) || '.social',
                day, unnest(ARRAY[1, 8, 2]) FROM {self.activities} WHERE day < {self.today}""",
        )
        bulk_data.fill_metrics(self.server, "metrics", self.conversations, DISTRICT_OF, *counted)

    def fill_membership(self) -> None:
        execute = partial(self.server.execute, database="membership")
        register.seed(self.server.url("membership").replace("://", "+psycopg2://", 1), NAMES)
        execute(
            """CREATE TABLE sample AS SELECT row_number() OVER () - 1 AS number, personal,
                ARRAY(SELECT blind_index FROM member_name_word WHERE member_id = id) AS words
            FROM member""",
            "DELETE FROM willingness; DELETE FROM journey; DELETE FROM member_name_word",
            "DELETE FROM member",
        )
        self.fill_members()
        self.fill_prospects()
        self.fill_welcome()
        self.fill_units()
        # Otherwise the daily count of young members would start during the measurements.
        execute("DROP TABLE sample", f"UPDATE segment_run SET counted_on = {self.today}")

    def insert(self, table: str, source: str, /, **values: str) -> None:
        bulk_data.insert(self.server, "membership", table, source, **values)

    def fill_members(self) -> None:
        """Add the members and their events. One member in fifty has lapsed."""
        named = f"{self.people} LEFT JOIN sample ON number = n % {NAMES} AND status != 'erased'"
        paid_on = f"greatest(day, coalesce(left_on, {self.today}) - n % 400 - (n % 50 / 49) * 730)"
        values = {name: name for name in ("id", "unit", "status", "source", "left_on")}
        self.insert(
            "member",
            named,
            **values,
            **details("email", "phone", "name_email", "name_phone", "name_birth", "member_number"),
            joined_unit="unit",
            joined_on="day",
            confirmed_at=NOON,
            imported_on=f"CASE source WHEN 'import' THEN {self.today} - {365 * self.years} END",
            fee_recorded_on=paid_on,
            paid_until=f"CASE WHEN status != 'erased' THEN {paid_on} + 365 END",
            departure_recorded_on="left_on",
            departure_reason="CASE WHEN status != 'member' THEN 'unpaid' END",
            competences="'[]'",
        )
        words = f"{named}, unnest(words) word ORDER BY word, id"
        self.insert("member_name_word", words, blind_index="word", member_id="id")
        joined = MemberJoined(member_id=ID, unit=UNIT, joined_on=DAY, source="<s>", rejoined=False)
        joined = replace(joined, confirmed_at=clock.now())
        imported_on = clock.today() - timedelta(days=365 * self.years)
        imported = replace(joined, imported=True, imported_on=imported_on)
        for event, condition in ((imported, "source = 'import'"), (joined, "source != 'import'")):
            people = f"{self.people} WHERE {condition}"
            bulk_data.publish(self.server, "membership", event, people, {"<s>": "source"})
        left = MemberLeft(member_id=ID, unit=UNIT, left_on=DAY, reason="unpaid")
        bulk_data.publish(self.server, "membership", left, self.departures, {})

    def fill_prospects(self) -> None:
        """Add prospects, of whom one in five still waits for a call."""
        kept_condition = f"day >= {self.today} - {RETENTION.prospects.days}"
        self.insert(
            "prospect",
            f"{self.spread(PROSPECTS)} LEFT JOIN sample "
            f"ON number = n % {NAMES} AND {kept_condition}",
            **details("email", "phone"),
            **dict.fromkeys(("registered_on", "heard_on", "consent_at"), "day"),
            id="id",
            unit="unit",
            source="'conversation'",
            asks="0",
            status=f"""CASE WHEN NOT {kept_condition} THEN 'deleted'
                WHEN n % 5 = 0 THEN 'registered' ELSE 'declined' END""",
        )

    def fill_welcome(self) -> None:
        """Add the calls, course offers and first activities of those who joined through Samtal."""
        new = f"{self.people} WHERE source != 'import' AND status != 'erased'"
        insert = partial(self.insert, member_id="id")
        call = {"id": "id", "called_on": "day", "answer": "'reached'", "call_again_on": "day + 14"}
        insert("member_call", f"{new} AND n % 5 > 0", **call, who="'bench'", recorded_at=NOON)
        owed = {"obligation_id": "id", "opened_on": "day", "due_on": "day + 90", "version": "1"}
        owed |= {"kind": "unnest(ARRAY['digital_introduction', 'member_education'])"}
        offered_on = f"CASE WHEN day + 30 < {self.today} THEN day + 30 END"
        insert("journey_owed", new, **owed, offered_on=offered_on)
        came = f"{new} AND n % 3 = 0"
        insert("journey", came, first_activity_on="day")
        insert(
            "journey_completion",
            came,
            recorded_for="id",
            kind="'activity'",
            completed_on="day",
            count="1",
        )
        willing = f"{self.people} WHERE status = 'member' AND n % 21 = 0"
        insert("willingness", willing, tasks="true", offices="false", consent_at=NOON)

    def fill_units(self) -> None:
        """Add each unit's officers, who change every year, and the days on which it was active."""
        self.insert(
            "held_role",
            f"""unnest(ARRAY{list(PARENTS)}) WITH ORDINALITY units (unit, n),
                unnest(ARRAY{sorted({"chair", *REQUIRED_ROLES})}) role,
                generate_series(0, {self.years - 1}) years_ago
            WHERE role != 'chair' OR unit NOT IN {tuple(CHAIRS.values())}""",
            id="gen_random_uuid()",
            member_id=f"md5('member ' || (n + 400 * years_ago) % {self.members})::uuid",
            unit="unit",
            role="role",
            started_on=f"{self.today} - 365 * years_ago - 200",
            ended_on=f"{self.today} - 365 * nullif(years_ago, 0) + 165",
            first="false",
        )
        reports = f"{self.conversations.reports} GROUP BY day, unit"
        counts = {"unit": "unit", "day": "day", "fact": "'conversation'", "count": "count(*)"}
        self.insert("fact_count", reports, **counts)


def details(*indexes: str) -> dict[str, str]:
    """Return SQL for a person's details and blind indexes, which are empty without a sample."""
    values = {f"{name}_index": f"sha256(('{name}' || id || number)::bytea)" for name in indexes}
    return values | {"personal": "coalesce(personal, '')", "interests": "'[]'"}
