"""Tests for assigning and releasing areas. An area has one assignee at a time."""

from datetime import UTC, datetime, timedelta, timezone
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.database.queries import get_row
from services.campaign.areas.assignments import erase_assignees, reassign_areas
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.door_knocking.assignment_history import assignment_at, assignments_of_areas
from tests.campaign.factories.areas import (
    DAY,
    HOUR,
    MINUTE,
    NOW,
    active_assignment,
    assign,
    assignment_fields,
    find_assignment,
    freeze_clock,
    in_transaction,
    make_area,
    release,
)
from tests.campaign.factories.outbox import clear_outbox, published_events, published_names

MEMBER = UUID("11111111-1111-4111-8111-111111111111")
OTHER = UUID("22222222-2222-4222-8222-222222222222")
OVER_BEFORE = "The assignment ends before it begins. Use a later instant."

pytestmark = pytest.mark.frozen(now=NOW)


@pytest.fixture
def area_id(database: Database) -> UUID:
    """The id of an area that has never been assigned."""
    return make_area(database)


def assignment_id_at(database: Database, area_id: UUID, instant: datetime) -> UUID | None:
    """Return the id of the area's assignment at `instant`, or None."""
    with database.read_only() as session:
        assignment = assignment_at(
            assignments_of_areas(session, [area_id]).get(area_id, []), instant
        )
    return assignment.id if assignment else None


def invalid_fields(database: Database, area_id: UUID, **changes: Any) -> dict[str, list[str]]:
    """Expect the request to raise Invalid, and return its field errors."""
    with pytest.raises(Invalid) as raised:
        assign(database, area_id, **changes)
    return raised.value.errors


def test_published_assignment_event_does_not_reveal_assignee(
    database: Database, area_id: UUID
) -> None:
    created = assign(database, area_id, until=NOW + HOUR - MINUTE, mode="tally")
    assignment = created.value

    assert created.is_new
    assert active_assignment(database, area_id).assignee == "7"
    assert assignment.unit == "1280"
    assert assignment.round == 1
    assert assignment.assigned_at == NOW
    told = {
        "area_id": str(area_id),
        "unit": "1280",
        "assignment_id": str(assignment.id),
        "mode": "tally",
        "round": 1,
        "until": "2026-03-02T16:59:00Z",
    }
    assert published_events(database) == [("area_assigned", told)]


def test_conflict_error_does_not_reveal_current_assignee(database: Database, area_id: UUID) -> None:
    assign(database, area_id)

    with pytest.raises(Conflict) as raised:
        assign(database, area_id, assignee="8")

    assert raised.value.detail == "The area is assigned until 2026-03-02T19:00:00.000000Z."
    assert published_names(database) == ["area_assigned"]


def test_replayed_request_returns_stored_assignment(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    request = assignment_fields()
    assign(database, area_id, **request)
    elsewhere = make_area(database, 1)
    for instant in (NOW, NOW + DAY):
        freeze_clock(monkeypatch, instant)
        assert not assign(database, area_id, **request).is_new
        with pytest.raises(Conflict):
            assign(database, area_id, **{**request, "mode": "tally", "until": NOW + 2 * DAY})
        with pytest.raises(Conflict):
            assign(database, elsewhere, **{**request, "until": NOW + 2 * DAY})
    assert find_assignment(database, elsewhere) is None
    assert published_names(database) == ["area_assigned"]


def test_assignment_end_time_accepts_any_time_zone(database: Database, area_id: UUID) -> None:
    request = assignment_fields(until=(NOW + 2 * HOUR).astimezone(timezone(timedelta(hours=9))))
    assign(database, area_id, **request)

    assert active_assignment(database, area_id).until == NOW + 2 * HOUR
    assert not assign(database, area_id, **request).is_new


@pytest.mark.parametrize(
    ("until", "message"),
    [
        (NOW, OVER_BEFORE),
        (NOW - MINUTE, OVER_BEFORE),
        (datetime(1, 1, 1, tzinfo=timezone(timedelta(hours=14))), OVER_BEFORE),
        (NOW + 90 * DAY + MINUTE, "More than 90 days away. Use an earlier instant."),
        (
            datetime(9999, 12, 31, 23, tzinfo=timezone(-14 * HOUR)),
            "More than 90 days away. Use an earlier instant.",
        ),
    ],
)
def test_assignment_must_end_within_next_ninety_days(
    database: Database, area_id: UUID, until: datetime, message: str
) -> None:
    assert invalid_fields(database, area_id, until=until) == {"until": [message]}
    assert find_assignment(database, area_id) is None


def test_assignment_can_last_ninety_days(database: Database, area_id: UUID) -> None:
    assert assign(database, area_id, until=NOW + 90 * DAY).is_new


def test_area_can_be_reassigned_the_instant_it_expires(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = assign(database, area_id).value
    freeze_clock(monkeypatch, first.until - timedelta(microseconds=1))
    assert find_assignment(database, area_id) is not None
    freeze_clock(monkeypatch, first.until)
    assert find_assignment(database, area_id) is None

    second = assign(database, area_id, assignee="8", until=first.until + DAY).value

    told = published_events(database, "area_released")
    assert [(data["assignment_id"], data["reason"]) for _, data in told] == [
        (str(first.id), "expired")
    ]
    assert active_assignment(database, area_id).id == second.id
    assert assignment_id_at(database, area_id, first.until - MINUTE) == first.id
    assert assignment_id_at(database, area_id, first.until) == second.id


def test_releasing_area_early_is_idempotent(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    assignment = assign(database, area_id, until=NOW + 3 * DAY).value
    freeze_clock(monkeypatch, NOW + HOUR)

    released = release(database, area_id, reason="done")
    freeze_clock(monkeypatch, NOW + 2 * HOUR)
    replays = [
        release(database, area_id, reason="done", assignment_id=named)
        for named in (None, assignment.id)
    ]

    assert released.has_changed
    assert released.value.ended_at == NOW + HOUR
    assert released.value.end_reason == "released"
    for replayed in replays:
        assert replayed.value.ended_at == NOW + HOUR
        assert replayed.has_changed is False
    ((_, told),) = published_events(database, "area_released")
    assert told == {
        "area_id": str(area_id),
        "unit": "1280",
        "assignment_id": str(assignment.id),
        "mode": "visits",
        "round": 1,
        "reason": "released",
    }
    with pytest.raises(Conflict):
        release(database, area_id, reason="unfinished")
    assert assign(database, area_id, assignee="8").is_new


def test_replayed_release_does_not_end_newer_assignment(database: Database, area_id: UUID) -> None:
    first = assign(database, area_id).value
    release(database, area_id)
    second = assign(database, area_id).value

    assert not release(database, area_id, assignment_id=first.id).has_changed
    assert active_assignment(database, area_id).id == second.id


def test_expired_or_unknown_assignment_cannot_be_released(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    elsewhere = assign(database, make_area(database, 1)).value
    with pytest.raises(Conflict):
        release(database, area_id)
    for named in (uuid4(), elsewhere.id):
        with pytest.raises(Invalid) as raised:
            release(database, area_id, assignment_id=named)
        assert set(raised.value.errors) == {"assignment_id"}
    assignment = assign(database, area_id).value
    freeze_clock(monkeypatch, assignment.until)
    with pytest.raises(Conflict):
        release(database, area_id)
    assert published_events(database, "area_released") == []


def test_assignment_lookup_works_in_any_time_zone(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = assign(database, area_id).value
    freeze_clock(monkeypatch, NOW + HOUR)
    release(database, area_id)

    for zone in (UTC, timezone(14 * HOUR), timezone(-12 * HOUR)):
        assert assignment_id_at(database, area_id, NOW.astimezone(zone)) == first.id
        assert (
            assignment_id_at(database, area_id, (NOW + HOUR - MINUTE).astimezone(zone)) == first.id
        )
        assert assignment_id_at(database, area_id, (NOW - HOUR).astimezone(zone)) is None
        assert assignment_id_at(database, area_id, (NOW + 2 * HOUR).astimezone(zone)) is None


def test_later_assignment_wins_when_clock_skew_causes_overlap(
    database: Database, area_id: UUID, monkeypatch: pytest.MonkeyPatch
) -> None:
    assign(database, area_id)
    freeze_clock(monkeypatch, NOW + MINUTE)
    release(database, area_id)
    freeze_clock(monkeypatch, NOW + MINUTE / 2)
    second = assign(database, area_id).value

    assert assignment_id_at(database, area_id, NOW + MINUTE / 2) == second.id


def test_area_of_closed_unit_cannot_be_assigned(database: Database, area_id: UUID) -> None:
    def move(session: Any) -> None:
        get_row(session, Area, area_id).unit = "0181"

    in_transaction(database, move)

    assert set(invalid_fields(database, area_id)) == {"unit"}


def test_assignments_of_erased_member_are_released_and_anonymised(
    database: Database, area_id: UUID
) -> None:
    first = assign(database, area_id, assignee=str(MEMBER)).value
    release(database, area_id, reason="done")
    second = assign(database, area_id, assignee=str(MEMBER)).value
    other = assign(database, make_area(database, 1), assignee=str(OTHER)).value
    clear_outbox(database)

    for _ in range(2):
        in_transaction(database, lambda session: erase_assignees(session, [MEMBER]))

    assert find_assignment(database, area_id) is None
    assert active_assignment(database, other.area_id).assignee == str(OTHER)
    assert published_names(database) == ["area_released"]
    with database.read_only() as session:
        for assignment in (first, second):
            stored = session.get_one(AreaAssignment, assignment.id)
            assert stored.assignee == "forgotten"
            assert stored.end_reason == "released"


def test_merge_moves_assignments_to_target_member(database: Database, area_id: UUID) -> None:
    assign(database, area_id, assignee=str(MEMBER))

    in_transaction(database, lambda session: reassign_areas(session, MEMBER, OTHER))

    assert active_assignment(database, area_id).assignee == str(OTHER)


def test_assignment_can_be_backdated(database: Database, area_id: UUID) -> None:
    saturday = {"assigned_at": NOW - 2 * DAY, "until": NOW - 2 * DAY + 3 * HOUR}
    request = assignment_fields(**saturday)

    created = assign(database, area_id, **request)
    assignment = created.value

    assert created.is_new is True
    assert assignment.assigned_at == NOW - 2 * DAY
    assert not assign(database, area_id, **request).is_new
    assert assignment_id_at(database, area_id, NOW - 2 * DAY + HOUR) == assignment.id
    assert find_assignment(database, area_id) is None
    assert published_names(database) == ["area_assigned"]
    with pytest.raises(Conflict):
        assign(database, area_id, **{**request, "assigned_at": NOW - DAY})


def test_assignment_cannot_be_backdated_too_far(database: Database, area_id: UUID) -> None:
    for instant in (NOW - 7 * DAY - MINUTE, NOW + MINUTE):
        assert set(invalid_fields(database, area_id, assigned_at=instant)) == {"assigned_at"}
    assign(database, area_id, assigned_at=NOW - 7 * DAY, until=NOW - 6 * DAY)

    refused = invalid_fields(database, area_id, assigned_at=NOW - 6 * DAY - MINUTE)

    until = "The area was assigned until 2026-02-24T16:00:00.000000Z. Begin then or later."
    assert refused == {"assigned_at": [until]}
    assert assign(database, area_id, assigned_at=NOW - 6 * DAY).is_new


def test_assignment_lookup_tolerates_ten_minutes_of_clock_skew(
    database: Database, area_id: UUID
) -> None:
    first = assign(database, area_id, until=NOW + HOUR).value.id

    assert assignment_id_at(database, area_id, NOW - 10 * MINUTE) == first
    assert assignment_id_at(database, area_id, NOW + HOUR + 9 * MINUTE) == first
    assert assignment_id_at(database, area_id, NOW - 11 * MINUTE) is None
    assert assignment_id_at(database, area_id, NOW + HOUR + 10 * MINUTE) is None
