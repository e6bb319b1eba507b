"""Tests for handing out the next free area to a volunteer."""

from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from services.campaign.activities.queries import get_activity
from services.campaign.activities.use_cases import cancel_activity
from services.campaign.areas.models import Area
from services.campaign.areas.use_cases import begin_round
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.areas import (
    DAY,
    HOUR,
    NOW,
    assign,
    assignment_fields,
    freeze_clock,
    hand_out,
    in_transaction,
    make_area,
    release,
)
from tests.campaign.factories.campaigns import make_campaign

pytestmark = pytest.mark.frozen(now=NOW)


def test_free_areas_are_assigned_in_order_until_none_remain(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The areas have the same creation time, so they are handed out in id order.
    first, second, third = sorted(make_area(database, column) for column in range(3))
    make_area(database, 9, unit="1281")
    assign(database, second)

    assert [hand_out(database).value.area_id for _ in range(2)] == [first, third]
    with pytest.raises(Conflict, match="No area is free"):
        hand_out(database)
    freeze_clock(monkeypatch, NOW + 3 * HOUR)
    assert hand_out(database, until=NOW + DAY).value.area_id == first


def test_oldest_area_is_handed_out_first(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    newer = make_area(database, 0, id=UUID(int=1))
    freeze_clock(monkeypatch, NOW - DAY)
    older = make_area(database, 1, id=UUID(int=2))
    freeze_clock(monkeypatch, NOW)

    assert [hand_out(database).value.area_id for _ in range(2)] == [older, newer]


def test_untouched_area_is_handed_out_before_unfinished_area(database: Database) -> None:
    # The unfinished area gets the lower id, so ordering by id alone would fail this test.
    first, second = sorted(make_area(database, column) for column in range(2))
    assign(database, first)
    release(database, first, reason="unfinished")

    assert [hand_out(database).value.area_id for _ in range(2)] == [second, first]


def test_area_assignment_is_linked_to_campaign_only_while_active(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    today = clock.today()
    area_ids = [make_area(database, column) for column in range(3)]

    def plan(session: Any) -> UUID:
        campaign_id = make_campaign(session, starts_on=today, ends_on=today)
        canvass = make_activity(
            session, kind="door_knocking", areas=area_ids, campaign_id=campaign_id
        )
        return canvass.id

    activity_id = in_transaction(database, plan)

    first = hand_out(database, activity_id=activity_id).value
    elsewhere = hand_out(database).value
    freeze_clock(monkeypatch, NOW + DAY)
    late = hand_out(database, activity_id=activity_id, until=NOW + 2 * DAY).value

    assert first.campaign_id is not None
    assert elsewhere.campaign_id is None
    assert late.campaign_id is None


def test_finished_area_is_not_handed_out_until_next_round(database: Database) -> None:
    first = make_area(database, 0)
    second = make_area(database, 1)
    assign(database, first)
    release(database, first, reason="done")

    assert hand_out(database).value.area_id == second
    with pytest.raises(Conflict):
        hand_out(database)

    def begin(session: Any) -> None:
        begin_round(session, get_row(session, Area, first, lock=True), 2)

    in_transaction(database, begin)
    assignment = hand_out(database).value
    assert assignment.area_id == first
    assert assignment.round == 2


def test_area_with_fewest_rounds_is_handed_out_first(database: Database) -> None:
    ahead = make_area(database, 0)
    behind = make_area(database, 1)
    assign(database, behind)
    release(database, behind)
    in_transaction(database, lambda session: setattr(get_row(session, Area, ahead), "round", 2))

    assert [hand_out(database).value.area_id for _ in range(2)] == [behind, ahead]


def test_repeated_request_for_area_returns_same_assignment(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    make_area(database)
    request = assignment_fields(unit="1280", id=uuid4())
    first = hand_out(database, **request)

    replayed = hand_out(database, **request)

    assert first.is_new is True
    assert replayed.is_new is False
    assert replayed.value.id == first.value.id
    with pytest.raises(Conflict):
        hand_out(database, **{**request, "mode": "tally"})
    freeze_clock(monkeypatch, NOW + DAY)
    assert not hand_out(database, **request).is_new


def plan_door_knocking(database: Database, *areas: UUID, **changes: Any) -> UUID:
    """Plan a door-knocking activity with these areas and return its id."""

    def plan(session: Any) -> UUID:
        fields: dict[str, Any] = {"kind": "door_knocking", "areas": list(areas), **changes}
        return make_activity(session, **fields).id

    activity_id: UUID = in_transaction(database, plan)
    return activity_id


def test_activity_hands_out_only_its_own_areas(database: Database) -> None:
    make_area(database, 0)
    own = [make_area(database, 1), make_area(database, 2, unit="1281")]
    activity_id = plan_door_knocking(database, *own, unit="skane")
    request = assignment_fields(activity_id=activity_id, unit=None, id=uuid4())

    first = hand_out(database, **request).value
    second = hand_out(database, activity_id=activity_id).value

    assert {first.area_id, second.area_id} == set(own)
    assert {first.unit, second.unit} == {"1280", "1281"}
    assert first.activity_id == second.activity_id == activity_id
    replayed = hand_out(database, **request)
    assert replayed.value.id == first.id
    assert replayed.is_new is False
    for other in (
        {"activity_id": plan_door_knocking(database, *own, unit="skane")},
        {"assignee": "2"},
    ):
        with pytest.raises(Conflict, match="taken"):
            hand_out(database, **{**request, **other})
    with pytest.raises(Conflict, match="No area is free"):
        hand_out(database, activity_id=activity_id)
    assert hand_out(database).value.activity_id is None


def test_cancelled_or_empty_activity_cannot_hand_out_areas(database: Database) -> None:
    cancelled = plan_door_knocking(database, make_area(database))

    def cancel(session: Any) -> None:
        cancel_activity(session, get_activity(session, cancelled, lock=True), "weather")

    in_transaction(database, cancel)

    with pytest.raises(Conflict, match="cancelled"):
        hand_out(database, activity_id=cancelled)
    with pytest.raises(Invalid) as raised:
        hand_out(database, activity_id=plan_door_knocking(database))
    assert set(raised.value.errors) == {"activity_id"}


@pytest.mark.parametrize(
    ("changes", "field"),
    [({"unit": "nowhere"}, "unit"), ({"unit": "0181"}, "unit"), ({"until": NOW}, "until")],
)
def test_invalid_request_for_area_is_rejected(
    database: Database, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as raised:
        hand_out(database, **changes)
    assert set(raised.value.errors) == {field}
