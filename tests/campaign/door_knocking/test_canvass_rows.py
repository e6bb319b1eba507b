"""A phone has a row for each canvass in the day's results, and a void takes only its row."""

from datetime import datetime
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.access.client import Device, ok
from tests.campaign.door_knocking.phone import Body, Phone
from tests.conftest import System
from tests.support.door_reports import phone_report


class ReturningPhone(Phone):
    """A phone that opens several links, and gets its tokens from the access service."""

    def __init__(self, system: System) -> None:
        super().__init__(system)
        self.device = Device(system)
        self.open_new_link()

    def open_new_link(self) -> None:
        body = {"unit": self.unit, "until": self.until.isoformat(), "devices": 5}
        self.link = ok(self.system.call("POST", "access", "/canvass-links", body))
        self.subject = ok(self.device.open(self.link["token"]))["subject"]
        self.token = self.device.token()["token"]

    def end_canvass(self) -> None:
        ok(self.system.call("POST", "access", f"/canvass-links/{self.link['id']}/end-canvass", {}))

    def talk(self, count: int) -> Body:
        return phone_report(self.unit, arena="workplace", count=count)

    def rows(self) -> list[Body]:
        results = self.system.call("GET", "campaign", f"/door-results?unit={self.unit}")
        return list(ok(results)["reporters"])

    def conversations_by_row(self) -> list[int]:
        return [row["conversations"] for row in self.rows()]

    def void(self, row: Body) -> int:
        body = {name: row[name] for name in ("logged_by", "canvass_started_at")}
        body |= {"unit": self.unit, "on": str(clock.today()), "reason": "withdrawn"}
        return int(self.as_officer("/conversations/void", body)["conversations"])


@pytest.fixture
def phone(embedded: System) -> ReturningPhone:
    return ReturningPhone(embedded)


@pytest.mark.parametrize(("mode", "door"), [("visits", 1), ("tally", None)])
def test_void_leaves_the_days_other_canvass(
    phone: ReturningPhone, mode: str, door: int | None
) -> None:
    morning_start = datetime.fromisoformat(phone.link["created_at"])
    morning_area = phone.take_area(mode)
    late_door = phone.door(morning_area, door)
    phone.send(phone.talk(2))
    phone.end_canvass()
    phone.open_new_link()
    phone.send(late_door, phone.door(phone.take_area(mode), door), phone.talk(10))
    ok(phone.post("/conversations", phone.report(20)))

    morning, evening = phone.rows()

    assert datetime.fromisoformat(morning["canvass_started_at"]) == morning_start
    assert morning["doors"] == 1
    assert phone.conversations_by_row() == [3, 31]
    assert phone.void(morning) == 3
    assert phone.rows() == [evening]
    assert phone.conversations() == 31


def test_new_code_and_late_reports_stay_in_the_canvasss_row(phone: ReturningPhone) -> None:
    phone.send(phone.talk(1))
    phone.open_new_link()
    waiting = phone.talk(2)
    phone.end_canvass()
    phone.token = phone.device.token()["token"]

    phone.send(waiting)

    assert phone.conversations_by_row() == [3]


def test_reports_without_a_known_canvass_have_a_row_of_their_own(phone: ReturningPhone) -> None:
    phone.as_officer("/conversations", {**phone.report(1), "logged_by": phone.subject})
    made_in_the_morning = phone.talk(2)
    phone.end_canvass()
    phone.open_new_link()
    phone.send(made_in_the_morning, phone.talk(10))

    unknown, evening = phone.rows()

    assert unknown["canvass_started_at"] is None
    assert phone.void(unknown) == 3
    assert phone.rows() == [evening]


def test_corrections_stay_in_their_row(phone: ReturningPhone) -> None:
    phone.send(phone.door(phone.take_area(), None), phone.talk(2))
    stored = phone.system.call("GET", "campaign", f"/conversations?unit={phone.unit}")

    for report in ok(stored)["items"]:
        body = {name: report[name] for name in ("unit", "arena", "held_on", "logged_by")}
        body |= {"id": str(uuid4()), "count": 4}
        phone.as_officer(f"/conversations/{report['id']}/correct", body)

    assert phone.conversations_by_row() == [8]


def test_withdrawal_voids_the_rows_of_all_canvasses(phone: ReturningPhone) -> None:
    phones = [{"subject": phone.subject, "since": phone.link["created_at"]}]
    phone.send(phone.talk(2))
    phone.end_canvass()
    phone.open_new_link()
    phone.send(phone.talk(10))
    body = {"unit": phone.unit, "phones": phones, "voids_reports": True, "frees_areas": True}

    assert phone.as_officer("/phones/clear-up", body)["conversations"] == 12
    assert phone.rows() == []
