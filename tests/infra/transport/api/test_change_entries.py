"""Tests what the change log says about a request."""

from infra.security.caller import Caller
from infra.transport.api.change_entries import begin_action
from infra.transport.api.declaration import Route


def test_entry_leaves_out_the_second_id_in_a_url() -> None:
    url = "/activities/<activity_id>/<part>/<member_id>"
    route = Route("PUT", url, scope="campaign:write", change_log_retention="long")
    caller = Caller("crm", frozenset(), "SE", expires=0)
    request = {"activity_id": "meeting", "part": "sign-ups", "member_id": "anna"}

    action = begin_action("sign_up", route, caller, request, units=[])

    assert action is not None
    assert action.record == "meeting/sign-ups"
