"""Tests for the route that stores a phone's whole queue, in order."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.campaign.door_knocking.phone import Body, Phone
from tests.conftest import System
from tests.support.door_reports import phone_report


@pytest.fixture
def phone(embedded: System) -> Phone:
    return Phone(embedded)


def item(phone: Phone, **fields: object) -> Body:
    return phone_report(phone.unit, **fields)


def send(phone: Phone, *items: Body) -> list[tuple[int, str | None]]:
    """Send a queue, and return each item's conversations and cause."""
    return [(result["conversations"], result.get("cause")) for result in phone.send(*items)]


def test_queue_is_stored_in_order_and_a_replay_gets_the_same_results(phone: Phone) -> None:
    door = {"area_id": phone.take_area("visits"), "door": "1.1.1"}
    mistake = item(phone, **door, outcome="conversation")
    correction = item(phone, **door, outcome="no_answer")
    queue = [
        mistake,
        item(phone, voids=mistake["id"]),
        correction,
        item(phone, voids=correction["id"]),
        item(phone, **door, repeats=mistake["id"]),
        item(phone, **door, outcome="conversation"),
        item(phone, arena="phone", count=3),
    ]
    results = [
        (1, None),
        (-1, None),
        (0, None),
        (0, None),
        (1, None),
        (0, "door_counted"),
        (3, None),
    ]
    assert send(phone, *queue) == results
    assert send(phone, *queue) == results
    assert phone.conversations() == 4


@pytest.mark.parametrize(("mode", "door"), [("tally", None), ("visits", "1.1.1")])
def test_conversation_counts_once_without_its_refused_door(
    phone: Phone, mode: str, door: str | None
) -> None:
    campaign = {"unit": phone.unit, "name": "Våren", "method": "door_knocking"}
    starts_on = clock.today() - timedelta(days=5)
    campaign_id = phone.as_officer("/campaigns", {**campaign, "starts_on": str(starts_on)})["id"]
    area = {"unit": phone.unit, "name": "Byn", "mode": mode, "campaign_id": campaign_id}
    area["entrances"] = [{"label": "A", "floors": 1, "doors": 2}]
    place = {"area_id": phone.as_officer("/areas", area)["id"], "door": door}
    assert phone.hand_out().ok

    def end_campaign(days_from_now: int) -> None:
        change = {"ends_on": str(clock.today() + timedelta(days=days_from_now))}
        response = phone.system.call("PATCH", "campaign", f"/campaigns/{campaign_id}", change)
        assert response.ok, response.text

    end_campaign(-1)
    conversation = item(phone, **place, outcome="conversation")
    declined = item(phone, **place, outcome="declined")
    assert send(phone, conversation, declined) == [(1, "campaign_ended"), (0, "campaign_ended")]
    end_campaign(1)
    assert send(phone, conversation) == [(1, "other")]
    assert phone.conversations() == 1
    assert send(phone, item(phone, voids=conversation["id"])) == [(-1, None)]
    assert phone.conversations() == 0


def test_each_refusal_names_its_cause(phone: Phone) -> None:
    area_id = phone.take_area("visits")
    an_hour_ago = clock.now() - timedelta(hours=1)
    phone.open_link(an_hour_ago, phone.until)
    door = {"area_id": area_id, "door": "1.1.1", "outcome": "declined"}
    assert send(
        phone,
        item(phone, **door, made_at=an_hour_ago.isoformat()),
        item(phone, area_id=str(uuid4()), outcome="declined"),
        item(phone, made_at=(clock.now() - timedelta(days=3)).isoformat()),
        item(phone, count=300),
        item(phone, area_id=area_id, door="1.1.2", outcome="conversation"),
    ) == [
        (0, "taken_back"),
        (0, "area_changed"),
        (0, "outside_link"),
        (300, None),
        (0, "daily_limit"),
    ]


def test_conversation_at_a_door_of_a_merged_unit_does_not_count(phone: Phone) -> None:
    area_id = phone.take_area()
    merge = {"into": Phone(phone.system).unit}
    response = phone.system.call("POST", "membership", f"/units/{phone.unit}/merge", merge)
    assert response.ok, response.text
    phone.system.settle()
    assert send(phone, item(phone, area_id=area_id, outcome="conversation")) == [(0, "unit_closed")]


def test_phone_can_neither_void_nor_repeat_the_report_of_another(phone: Phone) -> None:
    report = item(phone, area_id=phone.take_area("visits"), door="1.1.1", outcome="conversation")
    send(phone, report)
    phone.subject = str(uuid4())
    phone.open_link(clock.now(), phone.until)
    repeat = item(phone, area_id=phone.take_area("visits"), door="1.1.1", repeats=report["id"])
    assert send(phone, item(phone, voids=report["id"]), repeat) == [(0, "other")] * 2
    assert phone.conversations() == 1


def test_id_of_another_phone_is_refused_for_every_kind_of_report(phone: Phone) -> None:
    reports = [phone.door(phone.take_area(), None), phone.door(phone.take_area("visits"), 1)]
    send(phone, *reports)
    phone.subject = str(uuid4())
    phone.open_link(clock.now(), phone.until)
    without_doors = [item(phone, id=report["id"]) for report in reports]
    assert send(phone, *reports, *without_doors) == [(0, "other")] * 4
    assert phone.conversations() == 2


def test_door_that_an_officer_sends_again_with_a_fast_clock_counts_once(phone: Phone) -> None:
    made_at = (clock.now() + timedelta(minutes=5)).isoformat()
    queue = {"items": [phone.door(phone.take_area("visits"), 1, made_at=made_at)]}
    assert phone.as_officer("/phone-reports", queue)["created"] == 1
    assert phone.as_officer("/phone-reports", queue)["exists"] == 1
    assert phone.conversations() == 1


def test_items_with_one_id_have_results_of_their_own(phone: Phone) -> None:
    report = item(phone, count=2)
    queue = [report, {**report, "count": 0}, {**report, "count": 3}]
    assert send(phone, *queue) == [(2, None), (0, None), (0, "other")]


def test_concurrent_replays_of_a_queue_count_once(system: System) -> None:
    phone = Phone(system)
    visited = phone.take_area("visits")
    mistake = phone.door(visited, 1)
    queue = [
        mistake,
        item(phone, voids=mistake["id"]),
        item(phone, area_id=visited, door="1.1.1", repeats=mistake["id"]),
        phone.door(phone.take_area(), None),
        phone.door(str(uuid4()), 1),
        item(phone, count=3),
    ]
    with ThreadPoolExecutor(6) as pool:
        responses = list(pool.map(lambda _: send(phone, *queue), range(6)))
    results = [(1, None), (-1, None), (1, None), (1, None), (1, "area_changed"), (3, None)]
    assert responses == [results] * 6
    assert phone.conversations() == 6
