"""Tests for creating, previewing and revoking sign-in links."""

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation.clock import TIME_ZONE
from tests.access.client import Device, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch

NewLink = Callable[..., dict[str, Any]]


def test_link_token_is_returned_only_in_first_response(embedded: System, new_link: NewLink) -> None:
    link = new_link(id=str(uuid4()))
    names = ("id", "unit", "until", "devices")
    again = embedded.call("POST", "access", "/canvass-links", {name: link[name] for name in names})
    assert again.status_code == 200
    assert again.json() == {**link, "token": None}


def test_links_can_be_listed_by_creator(embedded: System, new_link: NewLink) -> None:
    officer = signed_in(embedded, "programme_officer", "0767")
    body = {"unit": "0767", "until": new_link(unit="0767")["until"]}
    own = officer.call("POST", "access", "/canvass-links", body).json()
    links = embedded.call("GET", "access", f"/canvass-links?creator={officer.member_id}").json()[
        "items"
    ]
    assert [link["id"] for link in links] == [own["id"]]


def test_preview_does_not_use_up_link(embedded: System, device: Device, new_link: NewLink) -> None:
    token = new_link()["token"]
    for _ in range(3):
        preview = device.preview(token).json()
        assert preview["unit_name"] == "Malmö"
        assert preview["state"] == "open"
    assert device.open(token).status_code == 200
    assert Device(embedded).preview(token).json()["state"] == "used"
    assert device.preview(token).json()["state"] == "open"


def test_truncated_link_returns_404(device: Device, new_link: NewLink) -> None:
    token = new_link()["token"][:-1]
    for response in (device.preview(token), device.open(token)):
        assert response.status_code == 404
        assert "Copy all of it" in response.json()["detail"]


@pytest.mark.parametrize("days", [-1, 91])
def test_link_expiry_must_be_within_next_90_days(embedded: System, days: int) -> None:
    until = (datetime.now(UTC) + timedelta(days=days)).isoformat()
    body = {"unit": "1280", "until": until}
    response = embedded.call("POST", "access", "/canvass-links", body)
    assert response.status_code == 422
    assert list(response.json()["errors"]) == ["until"]


def test_link_expiry_is_preserved_across_time_zones(device: Device, new_link: NewLink) -> None:
    until = datetime.now(TIME_ZONE).replace(microsecond=0) + timedelta(hours=1)
    preview = device.preview(new_link(until=until.isoformat())["token"]).json()
    assert datetime.fromisoformat(preview["until"]) == until


def test_revoking_link_signs_out_its_devices(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(devices=2)
    device.open(link["token"])
    device.token()
    embedded.call("POST", "access", f"/canvass-links/{link['id']}/revoke", {})
    response = device.post("/access/token")
    assert response.status_code == 403
    assert response.headers["Clear-Site-Data"] == '"storage"'
    assert Device(embedded).open(link["token"]).status_code == 409


BRANCH = "1256"
NEIGHBOUR = "1257"


def test_member_joins_only_shared_canvasses_of_own_branch(
    embedded: System, new_link: NewLink
) -> None:
    member = signed_in(embedded, "member", BRANCH)
    own, revoked = (new_link(unit=BRANCH, devices=2) for _ in range(2))
    ok(embedded.call("POST", "access", f"/canvass-links/{revoked['id']}/revoke", {}))
    others = [new_link(unit=unit, devices=2) for unit in (NEIGHBOUR, "skane")]
    others += [revoked, new_link(unit=BRANCH)]

    listed = {
        canvass["link_id"] for canvass in ok(member.call("GET", "access", "/me/canvasses"))["items"]
    }
    assert listed & {link["id"] for link in (own, *others)} == {own["id"]}
    assert {member.join_canvass(link).status_code for link in others} == {404}
    ok(member.join_canvass(own))
    phone = member.token()
    assert phone["unit"] == BRANCH
    assert phone["subject"] != member.member_id


def test_phones_are_limited_per_canvass_and_per_member(embedded: System, new_link: NewLink) -> None:
    member = signed_in(embedded, "member", BRANCH)
    small, large = (new_link(unit=BRANCH, devices=devices) for devices in (2, 50))

    statuses = [
        member.join_canvass(link, device_id).status_code
        for link, device_id in [(small, member.id)]
        + [(link, str(uuid4())) for link in (small, small, large, large)]
    ]
    assert statuses == [200, 200, 409, 200, 429]
    ok(member.join_canvass(small))


def test_ending_a_canvass_expires_its_links_and_spares_the_next_canvass(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    first, second = (new_link(unit="0763", devices=5) for _ in range(2))
    for_one_phone = new_link(unit="0763")
    of_neighbour = new_link(unit="0764", devices=5)
    subject = ok(device.open(second["token"]))["subject"]
    path = f"/canvass-links/{first['id']}/end-canvass"

    ended = ok(embedded.call("POST", "access", path, {}))
    of_next_canvass = new_link(unit="0763", devices=5)
    repeated = ok(embedded.call("POST", "access", path, {}))

    assert ended == repeated == {"phones": [subject]}
    links = (first, second, for_one_phone, of_neighbour, of_next_canvass)
    states = [Device(embedded).preview(link["token"]).json()["state"] for link in links]
    assert states == ["ended", "ended", "open", "open", "open"]


def test_phone_keeps_its_token_for_late_reports_when_the_canvass_is_ended(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(unit="0765", devices=5)
    ok(device.open(link["token"]))

    ok(embedded.call("POST", "access", f"/canvass-links/{link['id']}/end-canvass", {}))

    session = device.token()
    assert session["ended"]
    assert datetime.fromisoformat(session["until"]) <= datetime.fromisoformat(session["now"])
    assert Device(embedded).open(link["token"]).json()["type"] == "canvass_link_ended"
    assert device.post("/access/codes").json()["type"] == "canvass_link_ended"


def test_ending_a_canvass_again_spares_a_phone_that_has_joined_the_next(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(unit="0780", devices=5)
    path = f"/canvass-links/{link['id']}/end-canvass"
    ok(device.open(link["token"]))
    gone_home = ok(Device(embedded).open(link["token"]))["subject"]
    ok(embedded.call("POST", "access", path, {}))
    ok(device.open(new_link(unit="0780", devices=5)["token"]))

    assert ok(embedded.call("POST", "access", path, {})) == {"phones": [gone_home]}


def sessions_of(system: System, link: dict[str, Any]) -> list[dict[str, Any]]:
    return list(ok(system.call("GET", "access", f"/sessions?link_id={link['id']}"))["items"])


@pytest.mark.parametrize("is_whole_link", [False, True])
def test_withdrawing_a_phone_ends_its_access_to_every_canvass(
    system: System, is_whole_link: bool
) -> None:
    until = (datetime.now(UTC) + timedelta(hours=2)).isoformat()
    earlier, current = (
        ok(system.call("POST", "access", "/canvass-links", body | {"until": until, "devices": 5}))
        for body in ({"unit": "0781"}, {"unit": "0821"})
    )
    lost, paired, other = (Device(system) for _ in range(3))
    ok(lost.open(earlier["token"]))
    ok(lost.open(current["token"]))
    ok(paired.open(ok(lost.post("/access/codes"))["code"]))
    ok(other.open(current["token"]))
    (listed,) = sessions_of(system, earlier)
    path = f"/canvass-links/{earlier['id']}" if is_whole_link else f"/sessions/{listed['id']}"

    ok(system.call("POST", "access", f"{path}/revoke", {}))

    for browser in (lost, paired):
        assert browser.post("/access/token").json()["type"] == "access_ended"
    for link in (earlier, current):
        assert Device(system).open(link["token"]).status_code == 409
    assert not other.token()["ended"]


def test_canvass_goes_on_when_its_only_phone_is_withdrawn(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(unit="0834", devices=5)
    ok(device.open(link["token"]))
    (listed,) = sessions_of(embedded, link)

    ok(embedded.call("POST", "access", f"/sessions/{listed['id']}/revoke", {}))

    (shown,) = ok(embedded.call("GET", "access", "/canvass-links?unit=0834&open=true"))["items"]
    assert shown["devices"] == 5


def test_withdrawing_again_spares_the_access_that_a_phone_has_got_since(
    embedded: System, device: Device, new_link: NewLink
) -> None:
    link = new_link(devices=5)
    ok(device.open(link["token"]))
    (listed,) = sessions_of(embedded, link)
    ok(embedded.call("POST", "access", f"/sessions/{listed['id']}/revoke", {}))
    ok(device.open(new_link(devices=5)["token"]))

    ok(embedded.call("POST", "access", f"/sessions/{listed['id']}/revoke", {}))
    ok(embedded.call("POST", "access", f"/canvass-links/{link['id']}/revoke", {}))

    assert not device.token()["ended"]


def test_phone_is_listed_once_with_the_access_that_it_has_now(system: System) -> None:
    unit = unused_branch()

    def start(hours: int) -> dict[str, Any]:
        until = (datetime.now(UTC) + timedelta(hours=hours)).isoformat()
        body = {"unit": unit, "until": until, "devices": 5}
        return dict(ok(system.call("POST", "access", "/canvass-links", body)))

    returning, paired, gone_home = (Device(system) for _ in range(3))
    earlier = start(hours=3)
    ok(returning.open(earlier["token"]))
    ok(gone_home.open(earlier["token"]))
    ok(system.call("POST", "access", f"/canvass-links/{earlier['id']}/end-canvass", {}))
    current = start(hours=2)
    ok(returning.open(current["token"]))
    ok(paired.open(ok(returning.post("/access/codes"))["code"]))

    path = f"/sessions?unit={unit}&limit=1"
    first = ok(system.call("GET", "access", path))
    second = ok(system.call("GET", "access", f"{path}&cursor={first['next']}"))

    assert second["next"] is None
    states = [(row["subject"], row["state"]) for row in first["items"] + second["items"]]
    assert states == [
        (returning.token()["subject"], "open"),
        (gone_home.token()["subject"], "ended"),
    ]
