"""Attacks that use access links to keep access after revocation or to lock others out."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra import clock
from tests.access.conftest import Device
from tests.conftest import IN_BOTH_MODES, System

UNIT = "2417"
"""The Norsjö branch. No other test appoints officers there."""


def link_request(role: str, hours: int = 1, **changes: object) -> dict[str, object]:
    until = clock.now() + timedelta(hours=hours)
    return {"role": role, "unit": UNIT, "until": until.isoformat(), **changes}


class Holder(Device):
    """A simulated browser that creates and opens a sign-in link, then keeps its token."""

    def __init__(self, system: System, request: object, creator: "Holder | None" = None) -> None:
        super().__init__(system)
        self.system = system
        response = system.call("POST", "access", "/links", request, creator and creator.bearer)
        assert response.status_code == 201, response.text
        self.link: dict[str, Any] = response.json()
        assert self.open(self.link["key"]).ok
        self.bearer: str = self.token()["token"]

    def call(self, method: str, path: str, body: object = None) -> requests.Response:
        return self.system.call(method, "access", path, body, self.bearer)

    def listed(self) -> list[dict[str, Any]]:
        path = f"/sessions?unit=SE&link_id={self.link['id']}"
        return list(self.system.call("GET", "access", path).json()["items"])

    def path_to_withdraw(self, kind: str) -> str:
        return f"/{kind}/{(self.link if kind == 'links' else self.listed()[-1])['id']}/revoke"

    def withdraw(self, kind: str) -> None:
        assert self.system.call("POST", "access", self.path_to_withdraw(kind), {}).ok


@pytest.fixture
def post_id(system: System) -> Iterator[str]:
    day = str(clock.today())
    member = {"unit": UNIT, "joined_on": day, "source": "digital", "name": "Kim Öst"}
    member_id = system.call("POST", "membership", "/members", member).json()["id"]
    body = {"member_id": member_id, "unit": UNIT, "role": "programme_officer", "started_on": day}
    post_id = system.call("POST", "membership", "/assignments", body).json()["id"]
    system.settle()
    yield post_id
    system.call("POST", "membership", f"/assignments/{post_id}/void", {})


def test_leader_cannot_create_leader_link(embedded: System) -> None:
    leader = Holder(embedded, link_request("leader", 5, unit="SE"))
    response = leader.call("POST", "/links", link_request("leader"))
    assert response.status_code == 403
    assert "samtal invite" in response.json()["detail"]


@pytest.mark.parametrize("kind", ["links", "sessions"])
def test_unexpired_token_of_revoked_leader_is_refused(embedded: System, kind: str) -> None:
    leader, other = (Holder(embedded, link_request("leader", 5)) for _ in range(2))
    leader.withdraw(kind)
    responses = [
        leader.call("POST", "/links", link_request("volunteer")),
        leader.call("POST", other.path_to_withdraw("links"), {}),
        leader.call("POST", other.path_to_withdraw("sessions"), {}),
        leader.call("GET", f"/links?unit={UNIT}"),
        leader.call("GET", f"/sessions?unit={UNIT}"),
    ]
    assert [response.status_code for response in responses] == [403] * 5
    assert other.token()["role"] == "leader"


@IN_BOTH_MODES
@pytest.mark.parametrize("kind", ["links", "sessions"])
def test_revoking_leader_also_revokes_all_access_they_granted(
    system: System, post_id: str, kind: str
) -> None:
    leader, browser = Holder(system, link_request("leader", 5)), Device(system)
    assert browser.open(leader.post("/access/codes").json()["code"]).ok
    officer = Holder(system, link_request("programme_officer", assignment_id=post_id), leader)
    volunteer = Holder(system, link_request("volunteer", devices=2), officer)
    leader.withdraw(kind)
    assert [each.post("/access/token").status_code for each in (browser, officer)] == [403, 403]
    assert volunteer.token()["ended"]
    assert [device["state"] for device in volunteer.listed()] == ["ended"]
    assert Device(system).open(volunteer.link["key"]).status_code == 409


@IN_BOTH_MODES
def test_officer_link_cannot_outlast_access_of_its_creator(system: System, post_id: str) -> None:
    leader = Holder(system, link_request("leader", 1))
    request = link_request("programme_officer", 2, assignment_id=post_id)
    response = leader.call("POST", "/links", request)
    assert (response.status_code, list(response.json()["errors"])) == (422, ["until"])
    assert leader.call("POST", "/links", {**request, "until": leader.token()["until"]}).ok


@IN_BOTH_MODES
@pytest.mark.parametrize("kind", ["links", "sessions"])
def test_revoking_volunteer_does_not_revoke_leader_on_same_phone(
    system: System, post_id: str, kind: str
) -> None:
    leader = Holder(system, link_request("leader", 5, unit="SE"))
    officer = Holder(system, link_request("programme_officer", assignment_id=post_id), leader)
    first, leader.link = (
        leader.link,
        officer.call("POST", "/links", link_request("volunteer")).json(),
    )
    assert leader.open(leader.link["key"]).ok
    assert officer.call("POST", leader.path_to_withdraw(kind), {}).ok
    assert [device["state"] for device in leader.listed()] == ["revoked"]
    assert officer.token()["role"] == "programme_officer"
    assert leader.open(first["key"]).ok
    assert leader.token()["role"] == "leader"


def test_one_phone_cannot_exhaust_device_limit_with_pairing_codes(embedded: System) -> None:
    phone = Holder(embedded, link_request("volunteer", devices=50))
    codes = [phone.post("/access/codes").json()["code"] for _ in range(3)]
    assert [Device(embedded).open(code).status_code for code in codes] == [200, 200, 409]


def test_volunteer_cannot_read_goals_or_exceed_reporting_limits(embedded: System) -> None:
    token = Holder(embedded, link_request("volunteer")).bearer
    for path in ("/goals?unit=SE", "/targets?unit=SE"):
        assert embedded.call("GET", "metrics", path, token=token).status_code == 403
    report = {"id": str(uuid4()), "unit": UNIT, "arena": "door", "held_on": str(clock.today())}
    for field, value in (("count", 301), ("held_on", "2025-03-01")):
        response = embedded.call(
            "POST", "campaign", "/conversations", {**report, field: value}, token
        )
        assert list(response.json()["errors"]) == [field]
