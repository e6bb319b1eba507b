"""What the status page and the monitor learn from the watcher's report, and from its absence."""

from datetime import timedelta

import pytest
from sqlalchemy.orm import Session

from infra.localisation import clock
from services.access.demo.status import DEMO_STATUS
from services.access.pages.status import (
    PartStatus,
    State,
    StatusRequest,
    read_status,
    save_report,
)


def report(session: Session, state: State) -> None:
    part = PartStatus(name="mail", state=state, time=clock.now(), problems=[])
    save_report(session, StatusRequest(parts=[part]))
    session.expire_all()


@pytest.mark.parametrize(
    ("state", "is_healthy"), [("well", True), ("unused", True), ("failing", False)]
)
def test_only_a_failing_part_fails_the_monitor(
    session: Session, state: State, is_healthy: bool
) -> None:
    report(session, "failing")
    report(session, state)
    assert read_status(session).is_healthy == is_healthy


def test_missing_or_old_report_is_not_well(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert not read_status(session).is_healthy
    report(session, "well")
    later = clock.now() + timedelta(minutes=3)
    monkeypatch.setattr(clock, "now", lambda: later)
    status = read_status(session)
    assert status.watcher == "silent"
    assert status.is_healthy is False
    assert {part.name for part in status.parts if part.state != "unknown"} == {"database"}


def test_demo_is_healthy_without_a_watcher() -> None:
    assert DEMO_STATUS.watcher == "demo"
    assert DEMO_STATUS.is_healthy is True
