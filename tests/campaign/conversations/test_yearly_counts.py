"""Tests for publishing yearly volunteer and workplace counts."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.yearly_counts import count_year, years_to_count
from tests.campaign.factories.campaigns import TODAY, log_todays_report, make_workplace
from tests.campaign.factories.outbox import published_data

pytestmark = pytest.mark.frozen(today=TODAY)


def run_yearly_count(session: Session, year: int = 2026) -> dict[str, tuple[int, int, int]]:
    """Run the yearly count and return the newly published counts.

    The result has the form {unit: (volunteers, workplaces, version)}.
    """
    before = len(published_data(session, "year_counted"))
    count = count_year(session, year)
    events = published_data(session, "year_counted")[before:]
    assert len(events) == count
    return {row["unit"]: (row["volunteers"], row["workplaces"], row["version"]) for row in events}


def test_volunteers_and_workplaces_are_counted_once_per_unit(session: Session) -> None:
    for name in ("Hamnen", "Skolan"):
        make_workplace(session, name, "SE")
    log_todays_report(session, unit="1280", logged_by="a", workplace="Hamnen")
    log_todays_report(session, unit="1280-rosengard", logged_by="a", workplace="Skolan")
    log_todays_report(session, unit="1281", logged_by="b", workplace="Hamnen")
    log_todays_report(session, unit="1281")
    log_todays_report(session, unit="0180", logged_by="c", held_on=date(2025, 12, 31))

    assert run_yearly_count(session) == {
        "SE": (2, 2, 1),
        "skane": (2, 2, 1),
        "1280": (1, 2, 1),
        "1281": (1, 1, 1),
    }
    assert run_yearly_count(session, 2025) == {
        "SE": (1, 0, 1),
        "stockholms-lan": (1, 0, 1),
        "0180": (1, 0, 1),
    }


def test_only_changed_counts_are_republished(session: Session) -> None:
    first = log_todays_report(session, unit="1280", logged_by="a")
    assert set(run_yearly_count(session)) == {"SE", "skane", "1280"}
    assert run_yearly_count(session) == {}

    log_todays_report(session, unit="1281", logged_by="a")
    assert run_yearly_count(session) == {"1281": (1, 0, 1)}
    void_conversation(session, first, "mistake")
    assert run_yearly_count(session) == {"1280": (0, 0, 2)}


def test_previous_year_is_recounted_in_january_or_when_missing(session: Session) -> None:
    assert years_to_count(session, TODAY) == [2025, 2026]
    log_todays_report(session, logged_by="a", held_on=date(2025, 12, 31))
    run_yearly_count(session, 2025)
    log_todays_report(session, logged_by="a")
    run_yearly_count(session)
    assert years_to_count(session, TODAY) == [2026]
    assert years_to_count(session, date(2026, 1, 31)) == [2025, 2026]


def test_job_that_was_down_all_january_counts_the_end_of_last_year_once(session: Session) -> None:
    log_todays_report(session, unit="1280", logged_by="a", held_on=date(2025, 12, 1))
    count_year(session, 2025)
    log_todays_report(session, unit="1280", logged_by="b", held_on=date(2025, 12, 31))
    years = years_to_count(session, date(2026, 2, 5))
    assert [sum(count_year(session, year) for year in years) for _ in range(2)] == [3, 0]
