"""Tests for device sign-in sessions and the tokens issued to them."""

from collections.abc import Callable
from typing import Any
from uuid import uuid4

from infra.localisation.clock import today
from tests.access.client import Device
from tests.conftest import System
from tests.support.door_reports import tallied_doors

NewLink = Callable[..., dict[str, Any]]


def test_link_enforces_its_device_limit(embedded: System, new_link: NewLink) -> None:
    token = new_link(devices=2)["token"]
    statuses = [Device(embedded).open(token).status_code for _ in range(3)]
    assert statuses == [200, 200, 409]


def test_device_can_reopen_link_after_losing_cookie(device: Device, new_link: NewLink) -> None:
    token = new_link()["token"]
    subject = device.open(token).json()["subject"]
    device.http.cookies.clear()
    assert device.post("/access/token").status_code == 401
    assert device.open(token).status_code == 200
    assert device.token()["subject"] == subject


def test_device_keeps_its_identity_when_opening_new_link(device: Device, new_link: NewLink) -> None:
    subjects = {device.open(new_link()["token"]).json()["subject"] for _ in range(2)}
    assert len(subjects) == 1


def test_pairing_code_signs_in_only_one_other_device(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    subject = device.open(new_link()["token"]).json()["subject"]
    code = device.post("/access/codes").json()["code"]
    other = Device(embedded)
    for _ in range(2):
        # The second iteration simulates a retry after a lost response.
        assert other.open(code).json()["subject"] == subject
        assert other.token()["unit"] == "1280"
    assert Device(embedded).open(code).status_code == 404
    assert Device(embedded).open("ABCDEFGH").status_code == 404


def test_token_is_issued_only_to_same_origin_requests(device: Device, new_link: NewLink) -> None:
    response = device.open(new_link()["token"])
    cookie = response.headers["Set-Cookie"]
    assert all(part in cookie for part in ("HttpOnly", "SameSite=Strict", "Path=/access/"))
    for site in ("cross-site", "same-site", "none"):
        answer = device.post("/access/token", **{"Sec-Fetch-Site": site})
        assert answer.status_code == 403
        assert "Clear-Site-Data" not in answer.headers
    device.token()


def test_signed_out_device_cannot_get_token(device: Device, new_link: NewLink) -> None:
    device.open(new_link()["token"])
    assert device.post("/access/leave").status_code == 200
    assert device.post("/access/token").status_code == 401


def test_volunteer_cannot_report_or_void_conversations_of_others(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    device.open(new_link()["token"])
    session = device.token()
    day = str(today())
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": day}

    def send(path: str, body: object) -> Any:
        return embedded.call("POST", "campaign", path, body, token=session["token"])

    batch = {"items": [report, {**report, "id": str(uuid4()), "logged_by": "2"}]}
    results = send("/conversations/batch", batch).json()["results"]
    assert [result["status"] for result in results] == ["created", "rejected"]
    assert list(results[1]["errors"]) == ["logged_by"]
    stored = send("/conversations", report)
    assert stored.status_code == 200
    assert stored.json()["logged_by"] == session["subject"]
    other = {**report, "id": str(uuid4())}
    assert embedded.call("POST", "campaign", "/conversations", other).status_code == 201
    reason = {"reason": "mistake"}
    assert send(f"/conversations/{other['id']}/void", reason).status_code == 403
    assert send(f"/conversations/{report['id']}/void", reason).status_code == 200
    assert send("/areas", {}).status_code == 403


def test_volunteer_can_report_only_on_own_areas(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    device.open(new_link()["token"])
    session = device.token()
    until = session["until"]

    def send(path: str, body: object, token: str | None = session["token"]) -> Any:
        return embedded.call("POST", "campaign", path, body, token=token)

    areas = [{"id": str(uuid4()), "unit": "1280", "name": "S", "door_count": 9} for _ in range(2)]
    for area in areas:
        assert send("/areas", area, None).status_code == 201
    others = {"assignee": "2", "until": until, "mode": "tally"}
    assert send(f"/areas/{areas[0]['id']}/assignments", others, None).status_code == 201
    assert send("/areas/hand-out", {**others, "unit": "1280"}).status_code == 422
    own = {"until": until, "unit": "1280", "assignee": session["subject"]}
    assignment = send("/areas/hand-out", own).json()
    for area_id, created, status in ((areas[0]["id"], 0, 403), (assignment["area_id"], 1, 200)):
        reported = send("/phone-reports", tallied_doors("1280", area_id, no_answer=1))
        assert reported.json()["created"] == created
        assert send(f"/areas/{area_id}/release", {}).status_code == status


def test_pairing_codes_add_at_most_two_browsers(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    device.open(new_link()["token"])
    statuses = []
    for _ in range(4):
        code = device.post("/access/codes").json()["code"]
        statuses.append(Device(embedded).open(code).status_code)
    assert statuses == [200, 200, 409, 409]


def test_token_request_with_malformed_cookie_returns_401(device: Device) -> None:
    response = device.http.post(
        f"{device.address}/access/token", json={}, headers={"Cookie": b"other=\xff"}, timeout=90
    )
    assert response.status_code == 401


def test_revoking_one_device_does_not_affect_others(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(devices=2)
    other = Device(embedded)
    device.open(link["token"])
    other.open(link["token"])
    subject = device.token()["subject"]
    devices = embedded.call("GET", "access", f"/sessions?link_id={link['id']}").json()["items"]
    (lost,) = [listed_device for listed_device in devices if listed_device["subject"] == subject]
    code = device.post("/access/codes").json()["code"]
    assert embedded.call("POST", "access", f"/sessions/{lost['id']}/revoke", {}).ok
    assert device.post("/access/token").headers["Clear-Site-Data"] == '"storage"'
    for token in (code, link["token"]):
        assert not Device(embedded).open(token).ok
    assert other.token()["unit"] == "1280"
