"""Runs Samtal as in production, with a clock that is years ahead and then right again."""

import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
import time_machine

from infra.config import SERVICES
from infra.localisation import clock
from tests.conftest import System
from tests.contract.stored import Stored
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.samtal.in_process import operate
from tests.support import process
from tests.support.declared_jobs import find_timers
from tests.support.process import eventually

pytestmark = pytest.mark.slow

UNIT = "1280"
YEARS = timedelta(days=3 * 365)


@contextmanager
def running_later(home: Path, shift: timedelta) -> Iterator[System]:
    offset = offset_seconds() + int(shift.total_seconds())
    running = process.start(SERVICES, home, {OFFSET_VARIABLE: str(offset)})
    with closing(running), time_machine.travel(clock.now() + shift):
        yield System(dict.fromkeys(SERVICES, running), "embedded")


def post(system: System, service: str, path: str, **body: object) -> Any:
    response = system.call("POST", service, path, body)
    assert response.ok, response.text
    return response.json()


def read(home: Path, service: str, query: str) -> Any:
    with closing(sqlite3.connect(home / f"{service}.db")) as connection:
        return connection.execute(query).fetchone()[0]


def is_closed(home: Path) -> bool:
    return read(home, "campaign", "SELECT closed_at FROM consultation") is not None


def is_erased(home: Path) -> bool:
    return bool(read(home, "membership", "SELECT status FROM member") == "erased")


def add_former_member_and_consultation(system: System) -> None:
    today = str(clock.today())
    person = {"name": "Anna Berg", "email": "anna@example.org", "source": "digital"}
    member = post(system, "membership", "/members", unit=UNIT, joined_on=today, **person)
    departure = {"left_on": today, "reason": "own_request"}
    post(system, "membership", f"/members/{member['id']}/leave", **departure)
    opens_at = clock.rfc3339(clock.now())
    closes_at = clock.rfc3339(clock.now() + timedelta(days=14))
    question = {"unit": UNIT, "question": "Ses vi?", "options": ["Ja", "Nej"]}
    post(system, "campaign", "/consultations", opens_at=opens_at, closes_at=closes_at, **question)


def wait_until_jobs_are_postponed(system: System) -> None:
    """Wait for every job that runs at startup, and does not opt out."""
    log = system.running["access"].log
    count = sum(
        timer.eager and not timer.runs_after_leap
        for service in SERVICES
        for timer in find_timers(service).values()
    )
    eventually(lambda: len(re.findall("job_postponed", log.read_text())) >= count, "the jobs wait")


def test_leap_destroys_nothing_until_the_clock_is_confirmed(tmp_path: Path) -> None:
    with running_later(tmp_path, timedelta()) as system:
        add_former_member_and_consultation(system)
        published = "SELECT min(is_published) FROM membership_notice"
        eventually(lambda: read(tmp_path, "membership", published), "the departure is announced")
        system.settle_mail()
    stored = Stored(system, None)
    before = {service: stored.of(service) for service in SERVICES}

    with running_later(tmp_path, timedelta(days=31)) as system:
        wait_until_jobs_are_postponed(system)
        report = operate(system.running["access"], "doctor", ok=None).stdout
        assert f"to {clock.today()}, so nothing is erased" in report
        assert "erase_former_members" in report
    assert not is_erased(tmp_path)
    assert not is_closed(tmp_path)
    for service in SERVICES:
        for table, rows in stored.of(service).items():
            assert rows >= before[service][table], f"{service} lost rows of {table}"

    with running_later(tmp_path, timedelta(days=1)) as system:
        assert "leapt" not in operate(system.running["access"], "doctor", ok=None).stdout
    assert not is_erased(tmp_path)

    right_day = clock.today()
    with time_machine.travel(clock.now() + YEARS):
        refusal = operate(system.running["access"], "confirm-clock", right_day, ok=False)
        assert "nothing was confirmed" in refusal.stderr
        assert (
            "is trusted" in operate(system.running["access"], "confirm-clock", clock.today()).stdout
        )
    with running_later(tmp_path, YEARS):
        eventually(lambda: is_erased(tmp_path), "the former member is erased")
        eventually(lambda: is_closed(tmp_path), "the consultation is closed")
