"""Tests for what an evening leaves to the next: doors to come back to, and lost areas."""

from uuid import uuid4

import pytest

from infra.localisation import clock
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


def finish(phone: Phone, area_id: str) -> str:
    """Send "done" twice, as after a lost reply, and return the area's status."""
    path = f"/areas/{area_id}"
    first = ok(phone.post(f"{path}/release", {"reason": "done"}))
    assert ok(phone.post(f"{path}/release", {"reason": "done"})) == first
    return str(ok(phone.system.call("GET", "campaign", path))["status"])


def take_two_doors(phone: Phone, **fields: object) -> str:
    entrances = [{"label": "A", "floors": 1, "doors": 2}]
    area = {"unit": phone.unit, "name": "Byn", "entrances": entrances, **fields}
    phone.as_officer("/areas", area)
    return str(phone.hand_out().json()["area_id"])


def test_area_is_not_done_if_doors_were_voided_while_another_phone_had_it(phone: Phone) -> None:
    area_id = take_two_doors(phone, mode="visits")
    phone.send(phone.door(area_id, 1))
    ok(phone.post(f"/areas/{area_id}/release", {"reason": "unfinished"}))
    row = {"unit": phone.unit, "logged_by": phone.subject, "on": str(clock.today())}
    phone.subject = str(uuid4())
    phone.open_link(clock.now(), phone.until)
    assert phone.hand_out().json()["area_id"] == area_id

    assert phone.as_officer("/conversations/void", row)["conversations"] == 1
    phone.send(phone.door(area_id, 2))

    assert finish(phone, area_id) == "free"


@pytest.mark.parametrize(
    ("fields", "doors"),
    [
        ({"mode": "visits"}, [1, 2]),
        ({"mode": "tally"}, [None, None]),
        ({"entrances": [{"label": "A"}]}, [None, None]),
    ],
)
def test_area_is_done_only_when_somebody_has_come_back(
    phone: Phone, fields: dict[str, object], doors: list[int | None]
) -> None:
    area_id = take_two_doors(phone, **fields)
    phone.send(phone.door(area_id, doors[0]), phone.door(area_id, doors[1], "return_later"))
    assert finish(phone, area_id) == "free"

    assignment_id = phone.hand_out().json()["id"]
    phone.send(phone.door(area_id, doors[1], assignment_id=assignment_id))
    assert finish(phone, area_id) == "done"
