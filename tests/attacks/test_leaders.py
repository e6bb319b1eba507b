"""An activity's leader reads the names of those who signed up for it, and no others."""

from contextlib import closing
from datetime import timedelta

from infra.localisation import clock
from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, OTHER_BRANCH, Officers, send
from tests.conftest import System

SECRET = "Hemligheten"


def test_leader_reads_one_sheet_until_they_leave(embedded: System) -> None:
    def call(member: Member, request: str, body: object = None) -> tuple[int, str]:
        response = send(embedded, tokens[member], request, body)
        return response.status_code, response.text

    with closing(Officers(embedded)) as officer:
        chair = officer("chair")
        friend = officer("member")
        guest = officer("member")
        outsider = Member(embedded, OTHER_BRANCH, name=SECRET)
        embedded.settle()
        tokens = {member: member.session()["token"] for member in (chair, friend, guest)}
        start, end = (clock.rfc3339(clock.now() + timedelta(hours=n)) for n in (2, 3))
        body = {"unit": BRANCH, "kind": "theme_meeting", "title": "Skolan", "mode": "physical"}
        body |= {"starts_at": start, "ends_at": end, "leader_id": friend.member_id}
        for change in ({"kind": "board_meeting"}, {"leader_id": outsider.member_id}):
            assert call(chair, "campaign POST /activities", body | change)[0] == 422
        assert call(chair, "campaign POST /activities", body | {"unit": OTHER_BRANCH})[0] == 403
        activity = ok(send(embedded, tokens[chair], "campaign POST /activities", body))["id"]
        for participant in (guest, outsider):
            path = f"/activities/{activity}/signups"
            ok(embedded.call("POST", "campaign", path, {"member_id": participant.member_id}))
        own = f"/me/led-activities/{activity}"
        yes = {"accepts": True}

        assert call(friend, f"membership GET {own}/sheet")[0] == 404
        assert call(guest, f"campaign POST {own}/answer", yes)[0] == 404
        assert call(friend, f"campaign POST {own}/answer", yes)[0] == 200
        assert call(guest, f"membership GET {own}/sheet")[0] == 404
        assert call(guest, f"campaign POST {own}/sheet", {"present": [], "guests": 1})[0] == 404
        sheet = ok(send(embedded, tokens[friend], f"membership GET {own}/sheet"))
        assert [entry["name"] for entry in sheet["entries"]] == [None, guest.name, None]
        log = ok(send(embedded, tokens[guest], "membership GET /me/access-log"))["items"]
        assert [entry["what"] for entry in log if entry["who"] == friend.member_id] == ["list"]
        for request in (
            "membership GET /member-list",
            f"campaign GET /activities/{activity}/signups",
        ):
            assert call(friend, request)[0] == 403

        left = {"left_on": str(clock.today()), "reason": "own_request"}
        ok(embedded.call("POST", "membership", f"/members/{friend.member_id}/leave", left))
        assert call(friend, f"membership GET {own}/sheet")[0] == 403
        embedded.settle()
        assert ok(embedded.call("GET", "campaign", f"/activities/{activity}"))["leader_id"] is None
