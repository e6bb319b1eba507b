"""Tests for the yearly conference and its attendance."""

from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.domain.organisation import units
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import get_activity
from services.campaign.activities.schemas import ActivityChange
from services.campaign.activities.use_cases import cancel_activity, change_activity, plan_activity
from services.campaign.annual_plans.conferences import (
    ConferenceResponse,
    attend_conference,
    conference_of_year,
)
from services.campaign.annual_plans.models import AnnualPlan
from tests.campaign.factories.activities import activity_request, make_activity
from tests.campaign.factories.consultations import NOW, Row, add_two_districts
from tests.campaign.factories.organisation import unit_registered
from tests.campaign.factories.outbox import published_events

MAY = datetime(2026, 5, 20, 8, tzinfo=UTC)
DAY = date(2026, 5, 20)
NEXT_YEAR = datetime(2027, 5, 20, 8, tzinfo=UTC)

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def conference(session: Session, starts_at: datetime = MAY, **changes: Any) -> Activity:
    """Plan an eight-hour party conference."""
    times: Row = {"starts_at": starts_at, "ends_at": starts_at + timedelta(hours=8)}
    return make_activity(session, unit="SE", kind="conference", **times, **changes)


def move(session: Session, activity: Activity, starts_at: datetime) -> None:
    """Reschedule the conference to begin at `starts_at`."""
    later = ActivityChange(starts_at=starts_at, ends_at=starts_at + timedelta(hours=8))
    locked = get_activity(session, activity.id, lock=True)
    change_activity(session, units.load_tree(session), locked, later)


def attend(session: Session, activity_id: UUID, *codes: str) -> None:
    """Record that these units attended the conference.

    The call is made without party-wide permissions.
    """
    attend_conference(session, units.load_tree(session), activity_id, codes, by_party=False)


def attendance_events(session: Session) -> list[Row]:
    """Return the data of the published `conference_attended` events."""
    return [data for name, data in published_events(session) if name == "conference_attended"]


def conference_for_unit(session: Session, unit: str = "SE", year: int = 2026) -> ConferenceResponse:
    """Return the year's conference, with attendance for the unit."""
    return conference_of_year(session, units.load_tree(session), year, unit)


def test_only_one_conference_per_year_is_allowed(session: Session) -> None:
    request = activity_request(unit="SE", kind="conference", starts_at=MAY, ends_at=NOW)
    tree = units.load_tree(session)
    first = plan_activity(session, tree, request).value

    second = plan_activity(session, tree, request)
    assert second.value.id == first.id
    assert second.is_new is False
    assert conference(session, NEXT_YEAR).held_on.year == 2027
    with pytest.raises(Conflict):
        conference(session, MAY + timedelta(days=90))


def test_cancelled_conference_can_be_replaced_in_same_year(session: Session) -> None:
    cancel_activity(session, conference(session), "no_venue")
    second = conference(session)

    assert conference_for_unit(session).activity_id == second.id


def test_moving_conference_to_another_year_frees_the_old_year(session: Session) -> None:
    moving = conference(session)
    other = conference(session, NEXT_YEAR)
    with pytest.raises(Conflict), session.begin_nested():
        move(session, moving, NEXT_YEAR + timedelta(days=1))
    move(session, other, NEXT_YEAR.replace(year=2028))
    move(session, moving, NEXT_YEAR + timedelta(days=1))

    assert conference_for_unit(session, year=2027).activity_id == moving.id
    assert conference_for_unit(session, year=2028).activity_id == other.id
    with pytest.raises(NotFound):
        conference_for_unit(session)


def test_attendance_is_published_once_per_unit(session: Session) -> None:
    activity = conference(session)
    attend(session, activity.id, "0001", "norr", "0001")
    attend(session, activity.id, "norr", "0003")

    fields = {"activity_id": str(activity.id), "held_on": "2026-05-20"}
    assert attendance_events(session) == [
        {**fields, "unit": unit} for unit in ("0001", "norr", "0003")
    ]


@pytest.mark.parametrize("unit", ["SE", "0001-by", "ssu", "nowhere", "0002"])
def test_only_open_branches_and_districts_can_attend(session: Session, unit: str) -> None:
    closed_unit = unit_registered("0002", "branch", "norr", open=False, version=2, valid_from=DAY)
    units.apply_unit_events(session, [closed_unit])
    activity = conference(session)
    with pytest.raises(Invalid) as refused:
        attend(session, activity.id, "0001", unit)

    assert list(refused.value.errors) == ["units.1"]
    assert attendance_events(session) == []


def test_branch_cannot_record_attendance_before_conference_begins(session: Session) -> None:
    today = conference(session, NOW + timedelta(minutes=1))
    with pytest.raises(Conflict, match="not begun"):
        attend(session, today.id, "0001")

    cancel_activity(session, today, "no_venue")


def test_recorded_attendance_does_not_prevent_cancelling_ongoing_conference(
    session: Session,
) -> None:
    running = conference(session, NOW - timedelta(minutes=1))
    attend(session, running.id, "0001")
    cancel_activity(session, running, "no_venue")
    assert running.status == "cancelled"


def test_attendance_at_future_cancelled_or_unknown_conference_is_refused(session: Session) -> None:
    later = conference(session, NEXT_YEAR)
    cancelled = conference(session)
    cancel_activity(session, cancelled, "no_venue")
    activity = make_activity(session, unit="norr")

    for activity_id in (later.id, cancelled.id):
        with pytest.raises(Conflict):
            attend(session, activity_id, "0001")
    for unknown in (activity.id, uuid4()):
        with pytest.raises(NotFound):
            attend(session, unknown, "0001")


def test_held_conference_cannot_be_rescheduled_or_cancelled(
    session: Session,
) -> None:
    activity = conference(session)
    attend(session, activity.id, "0001")
    attend(session, activity.id, "0003")
    held = [data["version"] for name, data in published_events(session) if name == "activity_held"]

    assert held == [2]
    with pytest.raises(Conflict):
        move(session, activity, NEXT_YEAR)
    with pytest.raises(Conflict):
        cancel_activity(session, activity, "no_venue")


def test_conference_summary_lists_present_and_absent_units(
    session: Session,
) -> None:
    after = DAY + timedelta(days=1)
    closed = {"open": False, "version": 2}
    units.apply_unit_events(
        session,
        [
            unit_registered("0002", "branch", "norr", **closed, valid_from=after),
            unit_registered("0004", "branch", "norr", **closed, valid_from=DAY),
        ],
    )
    activity = conference(session)
    attend(session, activity.id, "0001", "norr", "0003")
    span = {"starts_on": date(2027, 1, 1), "ends_on": date(2027, 12, 31)}
    fields = {"unit": "SE", "title": "Årshjul", "phases": [], "created_at": NOW}
    annual_plan = AnnualPlan(id=uuid4(), **fields, **span, conference_id=activity.id, digest=b"")
    session.add(annual_plan)

    assert conference_for_unit(session) == ConferenceResponse(
        year=2026,
        activity_id=activity.id,
        held_on=DAY,
        status="held",
        present=["0001", "0003", "norr"],
        absent=["0002", "syd"],
        annual_plans=[annual_plan.id],
    )
    assert conference_for_unit(session, "norr").present == ["0001", "norr"]
    assert conference_for_unit(session, "norr").absent == ["0002"]
