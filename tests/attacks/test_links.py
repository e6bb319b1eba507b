"""Attacks with a canvass link, or with a phone that has opened one."""

from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.access.client import Device, ok
from tests.attacks.links import Phone
from tests.attacks.officers import BRANCH, EMBEDDED
from tests.conftest import System

pytestmark = EMBEDDED


@pytest.mark.parametrize("kind", ["canvass-links", "sessions"])
def test_withdrawn_phone_leaves_no_way_back_in(system: System, kind: str) -> None:
    phone = Phone(system)
    browser = Device(system)
    used, unused = (ok(phone.post("/access/codes"))["code"] for _ in range(2))
    ok(browser.open(used))
    ok(system.call("POST", "access", phone.path_to_withdraw(kind), {}))
    assert [device.post("/access/token").status_code for device in (phone, browser)] == [403, 403]
    assert [Device(system).open(token).status_code for token in (unused, phone.link["token"])] == [
        409
    ] * 2


def test_one_phone_cannot_exhaust_device_limit_with_pairing_codes(system: System) -> None:
    phone = Phone(system)
    codes = [phone.post("/access/codes").json()["code"] for _ in range(3)]
    assert [Device(system).open(code).status_code for code in codes] == [200, 200, 409]


def test_guessing_pairing_codes_is_stopped_after_thirty_attempts(system: System) -> None:
    code = ok(Phone(system).post("/access/codes"))["code"]
    guesser = Device(system)
    assert {guesser.open(f"{number:08}").status_code for number in range(30)} == {404}
    refusal = guesser.open(code)
    assert refusal.status_code == 429
    assert int(refusal.headers["Retry-After"]) > 0
    ok(Device(system).open(code))


def test_link_and_its_cookie_sign_no_person_in(system: System) -> None:
    phone = Phone(system)
    for cookie in phone.http.cookies:
        cookie.name = cookie.name.replace("phone", "session")
    assert phone.post("/access/me/token").status_code == 401
    assert (
        phone.post("/access/invitations/preview", {"token": phone.link["token"]}).status_code == 404
    )


def test_volunteer_cannot_exceed_reporting_limits(system: System) -> None:
    token = Phone(system).token()["token"]
    report = {"id": str(uuid4()), "unit": BRANCH, "arena": "door", "held_on": str(clock.today())}
    for field, value in (("count", 301), ("held_on", "2025-03-01")):
        answer = system.call("POST", "campaign", "/conversations", {**report, field: value}, token)
        assert list(answer.json()["errors"]) == [field]
