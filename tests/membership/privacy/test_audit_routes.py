"""Tests a person's own routes and the audit over HTTP."""

from uuid import uuid4

import jwt

from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row
from tests.support.process import eventually


def test_member_reads_own_details_without_a_trace(membership: Client) -> None:
    member = membership.post_member(email="dold@example.se")
    token = membership.sign_in(member)

    details = membership.get("/me", token=token)
    assert details.pop("confirmed_at") is not None
    assert details == {
        "id": member["id"],
        "name": "Åsa Öberg",
        "email": "dold@example.se",
        "email_bounced": False,
        **dict.fromkeys(("phone", "street", "postal_code", "city", "language", "paid_until")),
        "is_asked_to_pay": False,
        "country": None,
        **dict.fromkeys(("birth_date", "gender", "union")),
        "interests": [],
        "competences": [],
        "unit": "1280",
        "unit_name": membership.get("/units/1280")["name"],
        "joined_on": "2024-05-06",
    }
    for _ in range(2):
        assert membership.get("/me/access-log", token=token)["items"] == []


def test_former_member_and_system_have_no_own_pages(membership: Client) -> None:
    former = membership.post_member()
    present = membership.post_member()
    left = {"left_on": "2025-01-01", "reason": "own_request"}
    assert membership.post(f"/members/{former['id']}/leave", left)[0] == 200

    for token in (membership.sign_in(former), membership.token(subject=present["id"])):
        for path in ("/me", "/me/access-log"):
            assert membership.send("GET", path, token=token).status_code == 403


def test_person_is_a_session_in_logs_but_replays_anywhere(membership: Client) -> None:
    chair = membership.post_member()
    membership.appoint(chair, "1280", "chair")
    first, second = (membership.sign_in(chair, "1280", "chair") for _ in range(2))
    body = {"id": str(uuid4()), "unit": "1280", "joined_on": "2024-05-06", "source": "digital"}
    body["name"] = "Ny Medlem"

    statuses = [membership.post("/members", body, token=token)[0] for token in (first, second)]

    assert statuses == [201, 200]
    session_id = jwt.decode(second, options={"verify_signature": False})["person"]["session_id"]
    eventually(lambda: session_id in membership.log.read_text("utf-8"), "the request is logged")
    assert chair["id"] not in membership.log.read_text("utf-8")


def test_reading_a_whole_branch_shows_up_in_the_audit(membership: Client) -> None:
    person = {"unit": "0180", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa Öberg"}
    items = [{**person, "id": str(uuid4())} for _ in range(500)]
    assert membership.post("/members/batch", {"items": items})[1]["rejected"] == 0
    reader = membership.post_member(unit="0180", name="Läser Mycket")
    membership.appoint(reader, "0180", "registrar")
    token = membership.sign_in(reader, "0180", "registrar")

    first = membership.get("/members?unit=0180&limit=300", token, PURPOSE)
    membership.get(f"/members?unit=0180&limit=300&cursor={first['next']}", token, PURPOSE)

    def latest() -> Row:
        entry: Row = membership.get("/audit?unit=0180")["items"][0]
        return entry

    eventually(lambda: latest()["kind"] == "reading_limit_passed", "the job has counted")
    assert latest()["actor"]["name"] == "Läser Mycket"
