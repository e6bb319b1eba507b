"""Runs the program and the queries of docs/warehouse.md, and compares them with the goal board."""

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any
from uuid import uuid4

import duckdb
import pytest

from infra.localisation import clock
from tests.conftest import System
from tests.samtal.backup import installation
from tests.support.process import PROJECT

pytestmark = pytest.mark.slow

GUIDE = (PROJECT / "docs/warehouse.md").read_text("utf-8")
VIEW, *QUERIES = re.findall(r"```sql\n(.*?)```", GUIDE, re.DOTALL)
[PROGRAM] = re.findall(r"```python\n(.*?)```", GUIDE, re.DOTALL)
[CONNECTION_COMMAND] = re.findall(r"^samtal (connection add .*) > ", GUIDE, re.MULTILINE)
LAST_YEAR = clock.today().year - 1
YEAR_BEFORE = LAST_YEAR - 1
MALMO = "1280"
LUND = "1281"
STOCKHOLM = "0180"
ASSOCIATION = "1280-hamnen"
"""Moves from Malmö to Lund on 1 June of last year."""
UNITS = (ASSOCIATION, MALMO, LUND, STOCKHOLM, "skane", "stockholms-arbetarekommun", "SE")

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


def report(
    system: System, unit: str, held_on: str, count: int, path: str = "/conversations"
) -> str:
    body = {"id": str(uuid4()), "unit": unit, "arena": "door", "held_on": held_on}
    post(system, "campaign", path, **body, count=count)
    return f"/conversations/{body['id']}"


def record_conversations(system: System) -> None:
    report(system, ASSOCIATION, f"{LAST_YEAR}-05-31", 1)
    report(system, ASSOCIATION, last_year(6), 2)
    report(system, "skane", last_year(6), 4)
    voided = report(system, MALMO, last_year(6), 8)
    post(system, "campaign", f"{voided}/void")
    corrected = report(system, LUND, f"{YEAR_BEFORE}-06-01", 16)
    report(system, STOCKHOLM, last_year(6), 32, f"{corrected}/correct")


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


class Warehouse:
    """The guide's program, with the connection that the guide's command creates."""

    def __init__(self, samtal: installation.Installation, folder: Path) -> None:
        printed = samtal.samtal(*shlex.split(CONNECTION_COMMAND))
        self.settings = dict(re.findall(r"^(\w+)=(.*)$", printed, re.MULTILINE))
        self.settings["SAMTAL_URL"] = f"http://127.0.0.1:{samtal.ports['access']}"
        self.folder = folder

    def load(self) -> None:
        env = os.environ | self.settings
        subprocess.run([sys.executable, "-c", PROGRAM], cwd=self.folder, env=env, check=True)

    def rows(self, query: str) -> list[Any]:
        with duckdb.connect(self.folder / "warehouse.duckdb") as database:
            database.execute(VIEW)
            return database.sql(query).fetchall()

    def count(self, goal: str) -> Counts:
        [query] = [query for query in QUERIES if f" AS {goal}\n" in query]
        return {(unit, year): value for unit, year, value in self.rows(query) if value}


@pytest.fixture
def samtal(tmp_path: Path) -> installation.Installation:
    """An installation of its own, so that the party's totals are known."""
    return installation.Installation(tmp_path / "var", {})


def count_on_goal_board(system: System, goal: str) -> Counts:
    counts = {}
    for unit in UNITS:
        for year in (YEAR_BEFORE, LAST_YEAR):
            response = system.call("GET", "metrics", f"/goals/{goal}?unit={unit}&year={year}")
            if value := response.json()["value"]:
                counts[unit, year] = value
    return counts


def test_published_queries_equal_goal_board(samtal, tmp_path):
    party_totals = {"members_recruited": 9, "conversations": 39, "courses_completed": 2}
    with samtal.running() as party:
        warehouse = Warehouse(samtal, tmp_path)
        warehouse.load()
        move_association(party)
        party.settle()
        record_joins(party)
        record_rejoins(party)
        record_merges(party)
        record_conversations(party)
        record_courses(party)
        party.settle()
        warehouse.load()

        for goal, total in party_totals.items():
            counts = warehouse.count(goal)
            assert counts == count_on_goal_board(party, goal)
            assert counts["SE", LAST_YEAR] == total
    assert warehouse.rows("SELECT sum(count) FROM conversation") == [(39,)]


def test_warehouse_drops_what_a_restore_lost_and_whoever_was_erased(samtal, tmp_path):
    backup = tmp_path / "earlier.backup"
    with samtal.running() as party:
        warehouse = Warehouse(samtal, tmp_path)
        move_association(party)
        erased = join_and_leave(party, MALMO, last_year(2))
        report(party, MALMO, last_year(6), 1)
        party.settle()
        samtal.samtal("backup", backup)
        report(party, MALMO, last_year(6), 2)
        party.settle()
        warehouse.load()
        assert warehouse.count("conversations")["SE", LAST_YEAR] == 3

    samtal.samtal("restore", backup, "--replace")
    with samtal.running() as party:
        # This event takes the position of the lost one.
        report(party, MALMO, last_year(6), 4)
        change(party, erased, "erase")
        party.settle()
        warehouse.load()

        assert warehouse.count("conversations")["SE", LAST_YEAR] == 5
        for goal in ("conversations", "members_recruited"):
            assert warehouse.count(goal) == count_on_goal_board(party, goal)
    for table in ("event", "member", "conversation"):
        assert erased not in str(warehouse.rows(f"SELECT {table}::TEXT FROM {table}"))
