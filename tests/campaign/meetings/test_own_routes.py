"""HTTP tests for what a member loses when they leave."""

from uuid import UUID, uuid4

import requests

from infra.clock import today
from infra.security.caller import NO_UNIT, Person
from tests.access.client import ok, signed_in
from tests.conftest import System


def test_leaving_closes_own_routes_and_calendar_addresses(embedded: System) -> None:
    member = signed_in(embedded, "member", "1257")
    embedded.settle()
    addresses = [
        embedded.url("access") + ok(member.call("POST", service, "/me/calendar", {}))["address"]
        for service in ("campaign", "training")
    ]
    assert [requests.get(each, timeout=90).status_code for each in addresses] == [200, 200]
    person = Person(UUID(member.member_id), uuid4())
    token = embedded.token("me", NO_UNIT, subject=member.member_id, person=person)

    leave = {"left_on": str(today()), "reason": "own_request"}
    ok(embedded.call("POST", "membership", f"/members/{member.member_id}/leave", leave))
    embedded.settle()

    assert [requests.get(each, timeout=90).status_code for each in addresses] == [401, 401]
    for service, path in (
        ("campaign", "/me/meetings"),
        ("campaign", "/me/conversations"),
        ("campaign", "/me/calendar"),
        ("training", "/me/calendar"),
        ("access", "/me/evenings"),
    ):
        response = embedded.call("GET", service, path, token=token)
        assert (response.status_code, "left the party" in response.text) == (403, True), path
