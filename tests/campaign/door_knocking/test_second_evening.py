"""Tests for what an evening leaves to the next: doors to come back to, and lost areas."""

import pytest

from tests.access.client import ok
from tests.campaign.door_knocking.phone import Phone
from tests.conftest import System
from tests.support.door_reports import phone_report


@pytest.fixture
def phone(embedded: System) -> Phone:
    return Phone(embedded)


@pytest.mark.parametrize(("mode", "doors"), [("visits", [1, 2, 3]), ("tally", [None] * 3)])
def test_door_to_come_back_to_is_left_until_its_next_visit(
    phone: Phone, mode: str, doors: list[int | None]
) -> None:
    area_id = phone.take_area(mode)

    def count_left() -> int:
        area = ok(phone.system.call("GET", "campaign", f"/areas/{area_id}"))
        totals = ok(phone.system.call("GET", "campaign", f"/areas/progress?unit={phone.unit}"))
        assert totals["doors_left"] == area["doors_left"]
        return int(area["doors_left"])

    everything = count_left()
    mistake = phone.door(area_id, doors[2], "return_later")
    phone.send(
        phone.door(area_id, doors[0]), phone.door(area_id, doors[1], "return_later"), mistake
    )
    assert count_left() == everything - 1
    phone.send(phone_report(phone.unit, voids=mistake["id"]))
    assert count_left() == everything - 1
    phone.send(phone.door(area_id, doors[1]))
    assert count_left() == everything - 2


def test_any_report_tells_a_phone_that_its_own_area_was_taken_back(phone: Phone) -> None:
    def report_elsewhere(sender: Phone) -> object:
        items = [phone_report(sender.unit, arena="workplace")]
        return ok(sender.post("/phone-reports", {"items": items}))["ended_assignments"]

    area_id = phone.take_area()
    assert report_elsewhere(phone) == []

    assignment = phone.as_officer(f"/areas/{area_id}/release", {})

    assert report_elsewhere(phone) == [{"id": assignment["id"], "release_reason": None}]
    assert report_elsewhere(Phone(phone.system)) == []
