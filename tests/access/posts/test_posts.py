"""Tests that an officer's access to the web pages ends with their officer role."""

from collections.abc import Callable, Iterator
from typing import Any
from uuid import uuid4

import jwt
import pytest

from infra.clock import today
from services.access.roles import ROLES
from tests.access.conftest import Device
from tests.conftest import System
from tests.process import eventually

UNIT = "1283"
"""The Helsingborg branch. No other test appoints officers there."""

NewLink = Callable[..., dict[str, Any]]


@pytest.fixture
def post(embedded: System) -> Iterator[dict[str, Any]]:
    """Appoint a new member as welcome officer, and yield the assignment."""
    day = str(today())
    member = {"unit": UNIT, "joined_on": day, "source": "digital", "name": "Kim Öst"}
    member_id = embedded.call("POST", "membership", "/members", member).json()["id"]
    body = {"member_id": member_id, "unit": UNIT, "role": "welcome_officer", "started_on": day}
    response = embedded.call("POST", "membership", "/assignments", body)
    assert response.status_code == 201, response.text
    embedded.settle()
    post: dict[str, Any] = response.json()
    yield post
    # Free the role for the next test, because a unit can have only one welcome officer.
    embedded.call("POST", "membership", f"/assignments/{post['id']}/void", {})


def test_officer_loses_access_when_assignment_ends(
    embedded: System, device: Device, new_link: NewLink, post: dict[str, Any]
) -> None:
    link = new_link(role="welcome_officer", unit=UNIT, assignment_id=post["id"])
    assert device.open(link["key"]).ok
    claims = jwt.decode(device.token()["token"], options={"verify_signature": False})
    assert (claims["sub"], claims["unit"]) == (post["member_id"], UNIT)
    assert claims["scope"] == ROLES["welcome_officer"]
    devices = f"/sessions?unit={UNIT}&link_id={link['id']}"
    for role, count in (("welcome_officer", 1), ("volunteer", 0)):
        listed = embedded.call("GET", "access", f"{devices}&role={role}").json()["items"]
        assert len(listed) == count
    path = f"/assignments/{post['id']}/end"
    assert embedded.call("POST", "membership", path, {"ended_on": str(today())}).ok
    eventually(lambda: device.post("/access/token").status_code == 403, "the access ends")
    assert embedded.call("GET", "access", devices).json()["items"] == []


@pytest.mark.parametrize("changes", [{"assignment_id": None}, {"assignment_id": str(uuid4())}])
def test_officer_link_requires_existing_assignment(
    embedded: System, changes: dict[str, object]
) -> None:
    body = {"role": "programme_officer", "unit": UNIT, "until": f"{today()}T23:59:59Z", **changes}
    response = embedded.call("POST", "access", "/links", body)
    assert (response.status_code, list(response.json()["errors"])) == (422, ["assignment_id"])


@pytest.mark.parametrize("role", ["leader", "welcome_officer"])
def test_officer_cannot_create_leader_or_officer_links(
    embedded: System, post: dict[str, Any], role: str
) -> None:
    body = {"role": role, "unit": UNIT, "until": f"{today()}T23:59:59Z"}
    if role == "welcome_officer":
        body["assignment_id"] = post["id"]
    # An officer who could create such a link could use it to impersonate a colleague.
    token = embedded.token(ROLES["programme_officer"] + " " + ROLES["welcome_officer"], UNIT)
    response = embedded.call("POST", "access", "/links", body, token)
    assert response.status_code == 403


def test_officer_link_stops_working_after_member_merge(
    embedded: System, device: Device, new_link: NewLink, post: dict[str, Any]
) -> None:
    link = new_link(role="welcome_officer", unit=UNIT, assignment_id=post["id"])
    device.open(link["key"])
    former = {"unit": UNIT, "joined_on": str(today()), "source": "digital", "name": "Kim Ek"}
    into = embedded.call("POST", "membership", "/members", former).json()["id"]
    path = f"/members/{post['member_id']}/merge"
    assert embedded.call("POST", "membership", path, {"into": into}).ok
    eventually(lambda: device.post("/access/token").status_code == 403, "the access ends")


def test_revoking_one_device_does_not_affect_others(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link, other = new_link(devices=2, unit=UNIT), Device(embedded)
    device.open(link["key"])
    other.open(link["key"])
    subject = device.token()["subject"]
    path = f"/sessions?unit={UNIT}&link_id={link['id']}"
    devices = embedded.call("GET", "access", path).json()["items"]
    (lost,) = [each for each in devices if each["subject"] == subject]
    code = device.post("/access/codes").json()["code"]
    assert embedded.call("POST", "access", f"/sessions/{lost['id']}/revoke", {}).ok
    assert device.post("/access/token").headers["Clear-Site-Data"] == '"storage"'
    for key in (code, link["key"]):
        assert not Device(embedded).open(key).ok
    assert other.token()["unit"] == UNIT
