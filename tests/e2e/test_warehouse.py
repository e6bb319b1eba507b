"""Runs the queries of docs/warehouse.md on the feeds, and compares them with the goal board."""

import json
import re
from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import uuid4

import duckdb
import pytest

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.support import fork_server
from tests.support.process import PROJECT, SHARED

pytestmark = pytest.mark.slow

GUIDE = (PROJECT / "docs/warehouse.md").read_text("utf-8")
VIEW, *QUERIES = re.findall(r"```sql\n(.*?)```", GUIDE, re.DOTALL)
LAST_YEAR = clock.today().year - 1
YEAR_BEFORE = LAST_YEAR - 1
MALMO = "1280"
LUND = "1281"
STOCKHOLM = "0180"
ASSOCIATION = "1280-hamnen"
"""Moves from Malmö to Lund on 1 June of last year."""
UNITS = (ASSOCIATION, MALMO, LUND, STOCKHOLM, "skane", "stockholms-arbetarekommun", "SE")
ERASED_IDS = {"member_id": None, "into_id": None, "prospect_id": None}
"""The guide says that the queries also work after an erasure has removed these fields."""

Counts = dict[tuple[str, int], int]
"""A goal's values by unit and year, without those that are zero."""


def last_year(month: int) -> str:
    return f"{LAST_YEAR}-{month:02}-01"


def post(system: System, service: str, path: str, **body: object) -> Any:
    response = system.call("POST", service, path, body)
    assert response.ok, response.text
    return response.json()


def join(system: System, unit: str, joined_on: str | None) -> str:
    member = {"unit": unit, "joined_on": joined_on, "source": "import", "name": "Kim Öst"}
    return str(post(system, "membership", "/members", **member)["id"])


def change(system: System, member_id: str, action: str, **body: object) -> None:
    post(system, "membership", f"/members/{member_id}/{action}", **body)


def join_and_leave(system: System, unit: str, left_on: str) -> str:
    member_id = join(system, unit, f"{YEAR_BEFORE}-02-01")
    change(system, member_id, "leave", left_on=left_on, reason="own_request")
    return member_id


def move_association(system: System) -> None:
    unit = {"code": ASSOCIATION, "name": "Hamnen", "kind": "association", "parent": MALMO}
    post(system, "membership", "/units", **unit, on=last_year(2))
    for patch in ({"parent": LUND, "on": last_year(6)}, {"name": "Kajen", "on": last_year(9)}):
        response = system.call("PATCH", "membership", f"/units/{ASSOCIATION}", patch)
        assert response.ok, response.text


def record_joins(system: System) -> None:
    """Recruit three members in Malmö, one in Lund and one in Stockholm, last year."""
    for joined_on in (str(LAST_YEAR), f"{LAST_YEAR}-03", None):
        join(system, MALMO, joined_on)
    transferred = join(system, ASSOCIATION, last_year(3))
    change(system, transferred, "transfer", unit=STOCKHOLM, on=last_year(4))
    join(system, ASSOCIATION, last_year(6))
    corrected = join(system, MALMO, f"{YEAR_BEFORE}-03-01")
    change(system, corrected, "correct", joined_on=last_year(3))
    change(system, corrected, "correct", unit=STOCKHOLM)


def record_rejoins(system: System) -> None:
    """Recruit one former member in Lund, last year. The other rejoins do not count."""
    rejoin = {"unit": LUND, "joined_on": last_year(8), "source": "digital"}
    earlier_departure = f"{YEAR_BEFORE}-11-01"
    in_other_year = join_and_leave(system, MALMO, earlier_departure)
    change(system, in_other_year, "rejoin", **rejoin)
    in_same_year = join_and_leave(system, MALMO, last_year(2))
    change(system, in_same_year, "rejoin", **rejoin)
    change(system, in_same_year, "correct", source="recruiter")
    never_left = join_and_leave(system, MALMO, earlier_departure)
    change(system, never_left, "rejoin", **rejoin)
    change(system, never_left, "leave/void", left_on=earlier_departure)
    former = join_and_leave(system, MALMO, last_year(2))
    change(system, join(system, LUND, last_year(8)), "merge", into=former, rejoins=True)


def record_merges(system: System) -> None:
    """Recruit three members in Stockholm, last year. Two more records remain merged."""
    kept = join(system, STOCKHOLM, last_year(1))
    duplicate = join_and_leave(system, LUND, last_year(2))
    change(system, duplicate, "rejoin", unit=LUND, joined_on=last_year(3), source="digital")
    change(system, duplicate, "merge", into=kept)
    other_person = join(system, STOCKHOLM, last_year(4))
    change(system, other_person, "merge", into=kept)
    change(system, other_person, "merge/void")
    merged_twice = join(system, MALMO, last_year(5))
    change(system, merged_twice, "merge", into=kept)
    change(system, merged_twice, "merge/void")
    change(system, merged_twice, "merge", into=other_person)
    former = join_and_leave(system, MALMO, f"{YEAR_BEFORE}-11-01")
    namesake = join(system, STOCKHOLM, last_year(7))
    change(system, namesake, "merge", into=former, rejoins=True)
    change(system, namesake, "merge/void")


def record_conversations(system: System) -> None:
    def report(unit: str, held_on: str, count: int, path: str = "/conversations") -> str:
        body = {"id": str(uuid4()), "unit": unit, "arena": "door", "held_on": held_on}
        post(system, "campaign", path, **body, count=count)
        return f"/conversations/{body['id']}"

    report(ASSOCIATION, f"{LAST_YEAR}-05-31", 1)
    report(ASSOCIATION, last_year(6), 2)
    report("skane", last_year(6), 4)
    voided = report(MALMO, last_year(6), 8)
    post(system, "campaign", f"{voided}/void")
    corrected = report(LUND, f"{YEAR_BEFORE}-06-01", 16)
    report(STOCKHOLM, last_year(6), 32, f"{corrected}/correct")


def record_courses(system: System) -> None:
    course = post(system, "training", "/courses", kind="member_education", title="Grundkurs")

    def complete(unit: str, member_id: str, day: str) -> str:
        plan = {"course_id": course["id"], "unit": unit, "starts_on": day, "mode": "physical"}
        course_session = post(system, "training", "/sessions", **plan, open=False)
        path = f"/sessions/{course_session['id']}/completions"
        return str(post(system, "training", path, member_id=member_id, completed_on=day)["id"])

    first, second = (join(system, ASSOCIATION, f"{YEAR_BEFORE}-01-01") for _ in range(2))
    system.settle()
    complete(ASSOCIATION, first, last_year(5))
    voided = complete(ASSOCIATION, second, last_year(4))
    post(system, "training", f"/completions/{voided}/void")
    complete(ASSOCIATION, second, last_year(7))


@pytest.fixture(scope="module")
def party(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """An installation of its own, so that the party's totals are known."""
    with closing(fork_server.start(SERVICES, tmp_path_factory.mktemp("party"), SHARED)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        move_association(system)
        system.settle()
        record_joins(system)
        record_rejoins(system)
        record_merges(system)
        record_conversations(system)
        record_courses(system)
        system.settle()
        yield system


def read_feed(system: System, service: str) -> Iterator[Any]:
    """Yield the events that the guide's program asks for, page by page as that program does."""
    listed = re.findall(rf'"{service}": ((?:"[\w,]+"\s*)+),', GUIDE)[0]
    names = re.sub(r'["\s]', "", listed)
    page: dict[str, Any] = {"next": 0, "has_more": True}
    while page["has_more"]:
        path = f"/events?names={names}&after={page['next']}&limit=100"
        page = system.call("GET", service, path).json()
        yield from page["items"]


def count_in_warehouse(system: System, goal: str) -> Counts:
    [query] = [query for query in QUERIES if f" AS {goal}\n" in query]
    events = [
        {"type": event["type"], "data": event["data"] | ERASED_IDS}
        for service in ("membership", "campaign", "training")
        for event in read_feed(system, service)
    ]
    with duckdb.connect() as database:
        database.execute(
            """CREATE TABLE event AS SELECT value->>'type' AS type, value->'data' AS data
            FROM json_each(?)""",
            [json.dumps(events)],
        )
        database.execute(VIEW)
        rows = database.sql(query).fetchall()
    return {(unit, year): value for unit, year, value in rows if value}


def count_on_goal_board(system: System, goal: str) -> Counts:
    counts = {}
    for unit in UNITS:
        for year in (YEAR_BEFORE, LAST_YEAR):
            response = system.call("GET", "metrics", f"/goals/{goal}?unit={unit}&year={year}")
            if value := response.json()["value"]:
                counts[unit, year] = value
    return counts


@pytest.mark.parametrize(
    ("goal", "party_total"),
    [("members_recruited", 9), ("conversations", 39), ("courses_completed", 2)],
)
def test_published_query_equals_goal_board(party: System, goal: str, party_total: int) -> None:
    counts = count_in_warehouse(party, goal)
    assert counts == count_on_goal_board(party, goal)
    assert counts["SE", LAST_YEAR] == party_total
