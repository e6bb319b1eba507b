"""Tests for publishing weekly volunteer counts and updating them after late changes."""

from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest
from sqlalchemy import select
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.organisation import units
from infra.organisation.units import Units, load_tree
from services.campaign.conversations.void import void_conversation
from services.campaign.service import CampaignService
from services.campaign.volunteers.weekly_counts import (
    MAX_WEEKS,
    LateReport,
    count_week,
    weeks_to_count,
)
from tests.campaign.factories.campaigns import TODAY, log_todays_report
from tests.campaign.factories.organisation import unit_registered
from tests.campaign.factories.outbox import published_data

NOW = datetime(2026, 11, 18, 12, tzinfo=UTC)
DAY = timedelta(days=1)
LAST = TODAY - 7 * DAY
"""A day in the previous week, 2026-W46."""

pytestmark = pytest.mark.frozen(today=TODAY)


def count_weeks(session: Session, now: datetime = NOW) -> dict[str, dict[str, tuple[int, int]]]:
    """Run the weekly count and return the newly published counts.

    The result has the form {week: {unit: (volunteers, version)}}.
    """
    before = len(published_data(session, "volunteers_counted"))
    for week in weeks_to_count(session, now):
        count_week(session, load_tree(session), week)
    counts: dict[str, dict[str, tuple[int, int]]] = {}
    for data in published_data(session, "volunteers_counted")[before:]:
        of_week = counts.setdefault(data["week"], {})
        of_week[data["unit"]] = (data["volunteers"], data["version"])
    return counts


def test_volunteer_is_counted_once_per_unit_and_week(session: Session) -> None:
    for unit, by in (("1280", "a"), ("1280-rosengard", "b"), ("1281", "a"), ("0180", "c")):
        log_todays_report(session, unit=unit, logged_by=by, held_on=LAST)
        log_todays_report(session, unit=unit, logged_by=by, held_on=LAST - DAY)
    log_todays_report(session, unit="1280", held_on=LAST)

    assert count_weeks(session) == {
        "2026-W46": {
            "SE": (3, 1),
            "skane": (2, 1),
            "1280": (2, 1),
            "1281": (1, 1),
            "stockholms-lan": (1, 1),
            "0180": (1, 1),
        }
    }


def test_unfinished_week_is_not_published(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    sunday = date(2026, 11, 22)
    monkeypatch.setattr(clock, "today", lambda: sunday)
    log_todays_report(session, logged_by="a", held_on=sunday)

    # Monday starts at 23:00 UTC in Stockholm. The job waits one more hour for requests in progress.
    assert count_weeks(session, datetime(2026, 11, 22, 23, 59, tzinfo=UTC)) == {}
    assert set(count_weeks(session, datetime(2026, 11, 23, 0, 1, tzinfo=UTC))) == {"2026-W47"}


def test_unchanged_count_is_not_republished(session: Session) -> None:
    log_todays_report(session, logged_by="a", held_on=LAST)
    count_weeks(session)
    log_todays_report(session, logged_by="a", held_on=LAST)
    log_todays_report(session, held_on=LAST)

    assert count_weeks(session) == count_weeks(session) == {}


def test_late_change_republishes_count_with_higher_version(
    session: Session,
) -> None:
    log_todays_report(session, logged_by="a", held_on=LAST)
    count_weeks(session)
    late = log_todays_report(session, unit="1281", logged_by="b", held_on=LAST)
    after = count_weeks(session)
    void_conversation(session, late, "mistake")

    assert after == {"2026-W46": {"SE": (2, 2), "skane": (2, 2), "1281": (1, 1)}}
    assert count_weeks(session) == {"2026-W46": {"SE": (1, 3), "skane": (1, 3), "1281": (0, 2)}}


def test_missed_weeks_are_counted_after_downtime(session: Session) -> None:
    for weeks in (1, 2, 5):
        log_todays_report(session, logged_by="a", held_on=TODAY - 7 * weeks * DAY)
    session.query(LateReport).delete()

    assert set(count_weeks(session)) == {"2026-W42", "2026-W45", "2026-W46"}
    assert weeks_to_count(session, NOW) == []
    assert weeks_to_count(session, NOW + 14 * DAY) == [date(2026, 11, 16), date(2026, 11, 23)]


def test_weeks_around_new_year_follow_iso_numbering(session: Session) -> None:
    log_todays_report(session, logged_by="a", held_on=date(2021, 1, 3))
    log_todays_report(session, logged_by="b", held_on=date(2020, 12, 28))
    log_todays_report(session, logged_by="c", held_on=date(2021, 1, 4))

    counts = count_weeks(session)

    assert {week: of_week["SE"] for week, of_week in counts.items()} == {
        "2020-W53": (2, 1),
        "2021-W01": (1, 1),
    }


def test_number_of_weeks_counted_per_run_is_limited(session: Session) -> None:
    log_todays_report(session, logged_by="a", held_on=date(2015, 1, 1))

    assert len(weeks_to_count(session, NOW)) == MAX_WEEKS


def test_moved_unit_is_counted_under_its_new_parent(session: Session) -> None:
    log_todays_report(session, unit="1281", logged_by="a", held_on=LAST)
    count_weeks(session)
    units.copy(session, [unit_registered("1281", "branch", "stockholms-lan", version=2)])
    log_todays_report(session, unit="1281", logged_by="b", held_on=LAST)

    assert count_weeks(session) == {
        "2026-W46": {"SE": (2, 2), "skane": (0, 2), "stockholms-lan": (2, 1), "1281": (2, 2)}
    }


def test_week_is_recounted_only_when_volunteer_reports_late(session: Session) -> None:
    log_todays_report(session, logged_by="a", held_on=TODAY)
    log_todays_report(session, logged_by="a", held_on=date(2026, 11, 16))
    log_todays_report(session, held_on=LAST)
    assert session.scalars(select(LateReport.week)).all() == []

    log_todays_report(session, logged_by="a", held_on=date(2026, 11, 15))
    assert session.scalars(select(LateReport.week)).all() == [date(2026, 11, 9)]


@pytest.fixture
def service(database: Database, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Return a `CampaignService` that uses the test database."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    instance: Any = CampaignService()
    instance.database, instance.units = database, Units()
    return instance


def test_weekly_counting_resumes_after_database_outage(
    service: Any, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    with database.transaction() as session:
        log_todays_report(session, logged_by="a", held_on=LAST)

    def away(*_: object) -> None:
        raise OperationalError("SELECT", {}, Exception("gone"))

    with monkeypatch.context() as broken:
        broken.setattr("services.campaign.volunteers.jobs.count_week", away)
        with pytest.raises(OperationalError):
            service.count_volunteers()
    with database.read_only() as session:
        assert published_data(session, "volunteers_counted") == []
    for _ in range(2):
        service.count_volunteers()
    with database.read_only() as session:
        counts = published_data(session, "volunteers_counted")
    assert [data["unit"] for data in counts] == ["1280", "SE", "skane"]
