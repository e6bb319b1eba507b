"""`samtal verify` finds every wrong counter, and nothing else."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
import time_machine

from infra import config
from infra.config import SERVICES, Config
from infra.localisation import clock
from samtal.doctor.counters import read_verification
from samtal.monitoring import uncounted_events, verify
from tests.access.client import ok
from tests.conftest import System
from tests.samtal.in_process import operate
from tests.support import fork_server
from tests.support.databases import copy_empty_file
from tests.support.people import fake_person
from tests.support.process import SHARED, ServiceProcess

pytestmark = pytest.mark.extended

REPORT = {"unit": "1280", "arena": "door", "held_on": "2025-03-03", "count": 3}


def post(party: ServiceProcess, service: str, path: str, **body: object) -> Any:
    return ok(party.call("POST", service, path, body)).get("id")


def settle(party: ServiceProcess) -> None:
    System(dict.fromkeys(SERVICES, party), "embedded").settle()


def execute(party: ServiceProcess, service: str, statement: str) -> None:
    file = Path(party.env["SAMTAL_HOME"]) / f"{service}.db"
    with closing(sqlite3.connect(file, timeout=60)) as connection, connection:
        assert connection.execute(statement).rowcount


def change_members(party: ServiceProcess, unit: str) -> str:
    """Give members every kind of history that affects the count. Returns a current member."""

    def join(*steps: tuple[str, dict[str, Any]], **details: object) -> str:
        body = {"unit": unit, "joined_on": "2023-02-02", "source": "digital"} | details
        member_id: str = post(party, "membership", "/members", **fake_person(), **body)
        for action, request in steps:
            post(party, "membership", f"/members/{member_id}/{action}", **request)
        return member_id

    def leave(day: str) -> tuple[str, dict[str, Any]]:
        return "leave", {"left_on": day, "reason": "own_request"}

    def rejoin(day: str) -> tuple[str, dict[str, Any]]:
        return "rejoin", {"unit": "1281", "joined_on": day, "source": "recruiter"}

    join(leave("2023-03-03"), rejoin("2023-04-04"), leave("2023-05-05"), rejoin("2024-01-01"))
    join(leave("2023-03-03"), rejoin("2024-04-04"), ("leave/void", {"left_on": "2023-03-03"}))
    join(leave("2024-03-03"), ("erase", {}))
    join(("transfer", {"unit": "0180", "on": "2024-01-01"}), ("pseudonymise", {}))
    join(("correct", {"unit": "0180", "joined_on": "2022", "source": "recruiter"}))
    join(leave("2023-03-03"), rejoin("2024-04-04"), ("merge", {"into": join()}))
    join(("merge", {"into": join()}), ("merge/void", {}))
    join(("transfer", {"unit": "0180", "on": "2024-01-01"}), ("merge", {"into": join()}))
    join(joined_on=None, source="import")
    join(source="import", left_on="2023-06-06", reason="unpaid")
    join(rejoin("2024-04-04"), source="import", left_on="2023-06-06", reason="unpaid")
    return join(joined_on="2023-05", source="import")


def work(party: ServiceProcess, unit: str) -> None:
    """Change all compared counters in every way, and then move the unit and merge it."""
    member_id = change_members(party, unit)
    today = str(clock.today())
    for day in ("2025-03-03", today, today):
        report_id = post(
            party, "campaign", "/conversations", **REPORT | {"unit": unit, "held_on": day}
        )
        leaflets = {"counter": "leaflets", "unit": unit, "day": day, "count": 400}
        leaflets_id = post(party, "campaign", "/counter-reports", **leaflets)
    post(party, "campaign", f"/conversations/{report_id}/void", reason="mistake")
    post(party, "campaign", f"/counter-reports/{leaflets_id}/void")
    course_id = post(party, "training", "/courses", kind="study_circle", title="Kurs", unit=unit)
    plan = {"course_id": course_id, "unit": unit, "starts_on": today, "mode": "physical"}
    path = f"/sessions/{post(party, 'training', '/sessions', **plan)}/completions"
    settle(party)
    completion_id = post(party, "training", path, member_id=member_id, completed_on=today)
    post(party, "training", f"/completions/{completion_id}/void")
    post(party, "training", path, member_id=member_id, completed_on=today)
    ok(party.call("PATCH", "membership", f"/units/{unit}", {"parent": "halland", "on": today}))
    post(party, "membership", f"/units/{unit}/merge", into="1380")
    settle(party)


@pytest.fixture(scope="module")
def party(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    with closing(fork_server.start(SERVICES, tmp_path_factory.mktemp("verify"), SHARED)) as running:
        operate(running, "verify")
        post(running, "campaign", "/conversations", **REPORT)
        work(running, "1282")
        yield running


@pytest.fixture
def settings(party: ServiceProcess, monkeypatch: pytest.MonkeyPatch) -> Config:
    for name, value in party.env.items():
        monkeypatch.setenv(name, value)
    return config.load()


def test_corrections_merges_and_erasures_are_no_difference(party: ServiceProcess) -> None:
    assert "agree with the records" in operate(party, "verify").stdout


def test_events_on_their_way_are_no_difference(party: ServiceProcess, settings: Config) -> None:
    with uncounted_events.open_snapshots(settings) as before:
        work(party, "1283")
        with uncounted_events.open_snapshots(settings) as after:
            sessions = after | {"metrics": before["metrics"]}
            assert list(verify.compare(sessions, []))
            assert not list(
                verify.compare(sessions, uncounted_events.list_uncounted(sessions) or [])
            )


@pytest.mark.parametrize(
    ("table", "column", "unit", "measure"),
    [
        ("day_counter", "own", "1282", "recruited.digital"),
        ("day_counter", "value", "SE", "courses.study_circle"),
        ("year_counter", "value", "skane", "conversations.door"),
        ("year_counter", "value", "skane", "own.leaflets"),
        ("day_counter", "own", "1380", "members"),
        ("day_counter", "value", "halland", "members"),
        ("year_counter", "value", "SE", "members"),
    ],
)
def test_one_changed_number_is_named(
    party: ServiceProcess, table: str, column: str, unit: str, measure: str
) -> None:
    row = f"SELECT min(rowid) FROM {table} WHERE unit = '{unit}' AND measure = '{measure}'"
    execute(party, "metrics", f"UPDATE {table} SET {column} = {column} + 1 WHERE rowid = ({row})")
    [line] = operate(party, "verify", ok=False).stdout.splitlines()
    execute(party, "metrics", f"UPDATE {table} SET {column} = {column} - 1 WHERE rowid = ({row})")
    assert line.startswith(f"{measure} in {unit}, ")


def test_doctor_reports_differences_until_remedy_is_applied(party: ServiceProcess) -> None:
    execute(
        party, "metrics", "UPDATE year_counter SET year = 1999 WHERE unit = '1280' AND year = 2025"
    )
    result = operate(party, "verify", ok=False)
    assert result.stdout.splitlines() == [
        "conversations.door in 1280, 1999: counted 3, recorded 0",
        "conversations.door in 1280, 2025: counted 0, recorded 3",
    ]
    assert "samtal rebuild" in result.stderr
    assert "not ok  counters" in operate(party, "doctor", ok=False).stdout
    operate(party, "rebuild")
    operate(party, "verify")
    assert "not ok  counters" not in operate(party, "doctor", ok=None).stdout


def test_watcher_verifies_once_a_night(party: ServiceProcess, settings: Config) -> None:
    def is_verified_after(days: int) -> bool:
        with time_machine.travel(clock.now() + timedelta(days=days), tick=False):
            verify.verify_if_due(settings)
            latest = read_verification(settings)
            return latest is not None and clock.now() - latest.verified_at < timedelta(
                milliseconds=1
            )

    operate(party, "verify")
    assert [is_verified_after(days) for days in (0, 1, 1)] == [False, True, False]


def test_stalled_counting_is_not_a_success(tmp_path: Path) -> None:
    for service in SERVICES:
        copy_empty_file(service, tmp_path / f"{service}.db")
    with closing(fork_server.start(["membership"], tmp_path, SHARED)) as running:
        assert "were not compared" in operate(running, "verify", "--wait", 0, ok=False).stderr


def test_reports_in_a_lost_unit_are_a_difference_until_it_is_registered(
    party: ServiceProcess,
) -> None:
    columns = "code, name, kind, parent, open, version, valid_from"
    lost = "'1280-lost', 'Lost', 'club', '1280', true, 1, '2020-01-01'"
    execute(party, "campaign", f"INSERT INTO unit ({columns}) VALUES ({lost})")
    execute(party, "campaign", "UPDATE tree_version SET version = version + 1")
    report = REPORT | {"unit": "1280-lost", "held_on": str(clock.today())}
    post(party, "campaign", "/conversations", **report)
    assert "conversations.door in SE" in operate(party, "verify", ok=False).stdout

    post(party, "membership", "/units", code="1280-lost", name="Found", kind="club", parent="1280")
    settle(party)

    operate(party, "verify")
    # This statement fails unless the copy has been replaced, although its version is the same.
    execute(party, "campaign", "UPDATE unit SET open = open WHERE name = 'Found'")
