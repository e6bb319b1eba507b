"""Tests how members join an evening without its link."""

from collections.abc import Callable
from typing import Any
from uuid import uuid4

import requests

from tests.access.people import Member, ok, signed_in
from tests.conftest import System

NewLink = Callable[..., dict[str, Any]]
BRANCH, NEIGHBOUR = "1256", "1257"


def join(member: Member, link: dict[str, Any], device_id: str | None = None) -> requests.Response:
    body = {"link_id": link["id"], "device_id": device_id or member.id}
    token = member.session()["token"]
    return member.post("/access/me/evenings/join", body, Authorization=f"Bearer {token}")


def test_member_joins_only_shared_evenings_of_own_branch(
    embedded: System, new_link: NewLink
) -> None:
    member = signed_in(embedded, "member", BRANCH)
    own, revoked = (new_link(unit=BRANCH, devices=2) for _ in range(2))
    ok(embedded.call("POST", "access", f"/links/{revoked['id']}/revoke", {}))
    others = [new_link(unit=unit, devices=2) for unit in (NEIGHBOUR, "skane")]
    others += [revoked, new_link(unit=BRANCH)]

    listed = {each["link_id"] for each in ok(member.call("GET", "access", "/me/evenings"))["items"]}
    assert listed & {each["id"] for each in (own, *others)} == {own["id"]}
    assert {join(member, link).status_code for link in others} == {404}
    ok(join(member, own))
    phone = member.token()
    assert phone["unit"] == BRANCH
    assert phone["subject"] != member.member_id


def test_phones_are_limited_per_evening_and_per_member(embedded: System, new_link: NewLink) -> None:
    member = signed_in(embedded, "member", BRANCH)
    small, large = (new_link(unit=BRANCH, devices=devices) for devices in (2, 50))

    statuses = [
        join(member, link, device_id).status_code
        for link, device_id in [(small, member.id)]
        + [(link, str(uuid4())) for link in (small, small, large, large)]
    ]
    assert statuses == [200, 200, 409, 200, 429]
    ok(join(member, small))
