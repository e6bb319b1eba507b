"""Officers try to read a board's mail, and more addresses than their letters need."""

from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import NO_UNIT, Person
from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, DISTRICT, EMBEDDED, OTHER_BRANCH, Officers, send
from tests.conftest import System
from tests.support.process import eventually

pytestmark = EMBEDDED


@pytest.fixture
def officer(system: System) -> Iterator[Officers]:
    with closing(Officers(system)) as officers:
        yield officers


def ask(caller: Member, request: str, body: Any = None) -> Any:
    return send(caller.system, caller.session()["token"], request, body)


def wait_until_sent(sender: Member, message_id: str) -> None:
    request = f"mail GET /messages/{message_id}"
    eventually(lambda: ok(ask(sender, request))["is_finished"], "the message is sent")


def test_board_invitation_is_hidden_from_the_district(officer: Officers) -> None:
    secretary = officer("secretary")
    above = officer("chair", DISTRICT)
    start = clock.now() + timedelta(days=5)
    times = {
        "starts_at": clock.rfc3339(start),
        "ends_at": clock.rfc3339(start + timedelta(hours=1)),
    }
    activity = {"unit": BRANCH, "kind": "board_meeting", "title": "Uteslutning", "mode": "physical"}
    about_id = ok(ask(secretary, "campaign POST /activities", activity | times))["id"]
    body = {"unit": BRANCH, "kind": "activity", "about_id": about_id, "member_list": "board"}

    def errors(sender: Member, **changes: str) -> Any:
        return ask(sender, "mail POST /invitations", body | changes).json()["errors"]

    assert errors(above) == errors(above, about_id=str(uuid4()))
    assert "member_list" in errors(secretary, member_list="all")
    message_id = ok(ask(secretary, "mail POST /invitations", body))["id"]
    wait_until_sent(secretary, message_id)

    assert "Uteslutning" in ask(secretary, "mail GET /messages").text
    person = f"membership GET /members/{secretary.member_id}"
    for request in ("mail GET /messages", f"{person}/history", f"{person}/export"):
        assert "Uteslutning" not in str(ok(ask(above, request))), request
    for request in ("mail GET /messages/{}", "mail GET /messages/{}/missed"):
        assert ask(above, request.format(message_id)).status_code == 404
    assert ask(above, f"mail POST /messages/{message_id}/resend", {}).status_code == 404
    assert ask(above, f"membership GET /letters/{message_id}").status_code == 404


def test_letters_are_an_audited_export_of_the_unreachable(officer: Officers) -> None:
    secretary = officer("secretary")
    system = officer.system
    place = {"postal_code": "92331", "city": "Storuman"}
    online = Member(system, BRANCH, street="Nätvägen 1", **place)
    offline = Member(
        system, BRANCH, name=f"Ada {uuid4().hex}", email=None, street="Byvägen 2", **place
    )
    mover = Member(
        system, BRANCH, name=f"Bo {uuid4().hex}", email=None, street="Flyttvägen 3", **place
    )
    ids = [member.member_id for member in (online, offline, mover)]
    body = {"unit": BRANCH, "subject": "Nytt", "text": "Hej", "member_ids": ids}
    message_id = ok(ask(secretary, "mail POST /mailings", body))["id"]
    wait_until_sent(secretary, message_id)
    move = {"unit": OTHER_BRANCH, "on": str(clock.today())}
    ok(system.call("POST", "membership", f"/members/{mover.member_id}/transfer", move))
    request = f"membership GET /letters/{message_id}"

    for other in (officer("treasurer"), officer("secretary", OTHER_BRANCH)):
        assert ask(other, request).status_code == 403
    verified_at = clock.now() - timedelta(hours=1)
    stale = Person(UUID(secretary.member_id), uuid4(), ("secretary",), BRANCH, verified_at)
    token = system.token("membership:letters", BRANCH, subject=str(stale.member_id), person=stale)
    assert send(system, token, request).json()["type"] == "confirmation_needed"

    missed = ok(ask(secretary, f"mail GET /messages/{message_id}/missed"))["items"]
    assert missed == [{"id": offline.member_id, "state": "suppressed", "reason": "no_address"}]
    assert [letter["street"] for letter in ok(ask(secretary, request))["letters"]] == ["Byvägen 2"]
    chair = officer("chair")
    audit = ok(ask(chair, "membership GET /audit"))["items"]
    assert "list_exported" in [entry["kind"] for entry in audit]
    own = Person(UUID(offline.member_id), uuid4())
    token = system.token("me", NO_UNIT, subject=offline.member_id, person=own)
    log = ok(send(system, token, "membership GET /me/export"))["access_log"]
    assert "export" in [entry["what"] for entry in log if entry["who"] == secretary.member_id]
