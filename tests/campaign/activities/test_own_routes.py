"""HTTP tests for what a member loses when they leave."""

from uuid import UUID, uuid4

from infra.localisation.clock import today
from infra.security.caller import NO_UNIT, Person
from tests.access.client import ok, signed_in
from tests.conftest import System


def test_leaving_closes_own_routes(embedded: System) -> None:
    member = signed_in(embedded, "member", "1257")
    embedded.settle()
    person = Person(UUID(member.member_id), uuid4())
    token = embedded.token("me", NO_UNIT, subject=member.member_id, person=person)

    departure = {"left_on": str(today()), "reason": "own_request"}
    ok(embedded.call("POST", "membership", f"/members/{member.member_id}/leave", departure))
    embedded.settle()

    for service, path in (
        ("campaign", "/me/activities"),
        ("campaign", "/me/conversations"),
        ("access", "/me/canvasses"),
    ):
        response = embedded.call("GET", service, path, token=token)
        assert response.status_code == 403, path
        assert "left the party" in response.text, path
