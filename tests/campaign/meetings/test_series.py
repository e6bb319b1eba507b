"""Tests for planning, changing and cancelling a series."""

from dataclasses import replace
from datetime import date, datetime
from typing import Any

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.clock import TIME_ZONE
from infra.errors import Conflict, Invalid
from infra.organisation.units import UnitMergeData, load_tree
from services.campaign.meetings.models import Activity
from services.campaign.meetings.schemas import ActivityChange, ActivityLeader
from services.campaign.meetings.series import (
    SeriesRequest,
    cancel_series,
    change_series,
    nth_day,
    plan_series,
)
from services.campaign.meetings.use_cases import cancel_activity, change_activity
from services.campaign.members.unit_merges import hand_over
from tests.campaign.factories.activities import NOW, activity_request

pytestmark = pytest.mark.frozen(now=NOW)


def times(start: str, end: str) -> dict[str, Any]:
    pairs = (("starts_at", start), ("ends_at", end))
    return {name: datetime.fromisoformat(at).replace(tzinfo=TIME_ZONE) for name, at in pairs}


def tuesdays(**changes: Any) -> SeriesRequest:
    """Four Tuesdays. Summer time ends after the second."""
    first = activity_request(place="Aulan", **times("2026-10-13 18:00", "2026-10-13 20:00"))
    return replace(SeriesRequest(**vars(first), every="week", count=4), **changes)


def plan(session: Session, request: SeriesRequest) -> list[Activity]:
    plan_series(session, load_tree(session), request)
    return list(session.scalars(select(Activity).order_by(Activity.starts_at)))


def shown(dates: list[Activity]) -> list[str]:
    pairs = [[at.astimezone(TIME_ZONE) for at in (each.starts_at, each.ends_at)] for each in dates]
    return [f"{start:%d %H:%M}-{end:%H:%M}" for start, end in pairs]


@pytest.mark.parametrize(
    ("start", "end", "expected"),
    [
        ("2026-10-20 18:00", "2026-10-20 20:00", ["20 18:00-20:00", "27 18:00-20:00"]),
        ("2026-10-17 20:00", "2026-10-18 04:00", ["17 20:00-04:00", "24 20:00-04:00"]),
        ("2026-10-18 00:00", "2026-10-19 00:00", ["18 00:00-00:00", "25 00:00-00:00"]),
        ("2027-03-21 02:30", "2027-03-21 03:00", ["21 02:30-03:00", "28 03:30-04:00"]),
    ],
)
def test_series_keeps_local_times_across_summer_time(
    session: Session, start: str, end: str, expected: list[str]
) -> None:
    dates = plan(session, tuesdays(count=2, **times(start, end)))
    assert shown(dates) == expected
    assert [each.all_day for each in dates] == [start.endswith("00:00")] * 2


def test_intervals_keep_weekday_and_week_of_month() -> None:
    assert nth_day(date(2026, 10, 13), "two_weeks", 2) == date(2026, 11, 10)
    assert nth_day(date(2026, 10, 13), "month", 3) == date(2027, 1, 12)
    last_tuesdays = [nth_day(date(2026, 9, 29), "month", number).day for number in (1, 2, 3)]
    assert last_tuesdays == [27, 24, 29]


@pytest.mark.parametrize("other", [{"count": 3}, {"count": 5}, {"every": "month"}])
def test_only_identical_series_is_a_replay(session: Session, other: dict[str, Any]) -> None:
    request = tuesdays()
    assert plan(session, request) == plan(session, request)
    with pytest.raises(Conflict):
        plan(session, replace(request, **other))


def test_series_ends_before_2100(session: Session) -> None:
    with pytest.raises(Invalid) as error:
        plan(session, tuesdays(**times("2099-12-22 18:00", "2099-12-22 20:00")))
    assert list(error.value.errors) == ["count"]


def test_moved_date_keeps_its_time_when_series_changes(session: Session) -> None:
    dates, tree = plan(session, tuesdays()), load_tree(session)
    moved = ActivityChange(**times("2026-10-21 18:00", "2026-10-21 20:00"))
    change_activity(session, tree, dates[1], moved)
    change_activity(session, tree, dates[2], ActivityChange(place="Parken"))

    later = times("2026-10-15 19:00", "2026-10-15 21:00")
    leader = ActivityLeader(group="branch")
    change = ActivityChange(title="Ny", place="Biblioteket", leader=leader, **later)
    change_series(session, tree, dates[0], change)

    assert shown(dates) == ["15 19:00-21:00", "21 18:00-20:00", "29 19:00-21:00", "05 19:00-21:00"]
    assert [each.place for each in dates] == ["Biblioteket", "Biblioteket", "Parken", "Biblioteket"]
    assert {(each.title, each.leader_group) for each in dates} == {("Ny", "branch")}


def test_change_from_moved_date_reaches_only_later_dates(session: Session) -> None:
    dates, tree = plan(session, tuesdays()), load_tree(session)
    moved = ActivityChange(**times("2026-10-21 18:00", "2026-10-21 20:00"))
    change_activity(session, tree, dates[1], moved)

    longer = ActivityChange(**times("2026-10-21 18:00", "2026-10-21 21:00"))
    change_series(session, tree, dates[1], longer)

    assert shown(dates) == ["13 18:00-20:00", "21 18:00-21:00", "27 18:00-21:00", "03 18:00-21:00"]


@pytest.mark.parametrize(("day", "later"), [("20", ["27", "03"]), ("22", ["29", "05"])])
def test_later_dates_get_the_new_weekday_of_a_moved_date(
    session: Session, day: str, later: list[str]
) -> None:
    dates, tree = plan(session, tuesdays()), load_tree(session)
    moved = ActivityChange(**times("2026-10-21 18:00", "2026-10-21 20:00"))
    change_activity(session, tree, dates[1], moved)

    again = ActivityChange(**times(f"2026-10-{day} 19:00", f"2026-10-{day} 21:00"))
    change_series(session, tree, dates[1], again)

    assert shown(dates[1:]) == [f"{each} 19:00-21:00" for each in (day, *later)]


@pytest.mark.parametrize(
    ("day", "later"),
    [("05", ["11-02", "01-04"]), ("15", ["11-19", "01-21"]), ("06", ["11-03", "01-05"])],
)
def test_moved_monthly_series_follows_the_new_week_of_the_month(
    session: Session, day: str, later: list[str]
) -> None:
    dates = plan(session, tuesdays(every="month", **times("2026-10-06 18:00", "2026-10-06 20:00")))
    cancel_activity(session, dates[2], "weather")

    moved = ActivityChange(**times(f"2026-10-{day} 19:00", f"2026-10-{day} 21:00"))
    change_series(session, load_tree(session), dates[0], moved)

    assert [f"{each.held_on:%m-%d}" for each in dates[1:]] == [later[0], "12-01", later[1]]


def test_cancelling_series_spares_earlier_and_cancelled_dates(session: Session) -> None:
    dates = plan(session, tuesdays())
    cancel_activity(session, dates[2], "weather")
    cancel_series(session, dates[1], "too_few")
    assert [each.cancel_reason for each in dates] == [None, "too_few", "weather", "too_few"]


def test_merged_units_date_cannot_cancel_its_successors(session: Session) -> None:
    first, *later = plan(session, tuesdays())
    hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=later[0].held_on))

    cancel_series(session, first, "other")

    assert {each.status for each in later} == {"planned"}
