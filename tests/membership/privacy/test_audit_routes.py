"""Tests a person's own routes and the audit over HTTP."""

from uuid import UUID, uuid4

import jwt
import requests

from infra import clock
from infra.security.caller import NO_UNIT, Person
from tests.membership.factories.members import Row
from tests.membership.requests import get, post, post_member
from tests.support.process import Running, eventually

CHAIR = "me membership:read membership:write membership:personal membership:appoint"


def token_for(membership: Running, member: Row, unit: str = NO_UNIT, *posts: str) -> str:
    """Return the token of a new session. Without posts it opens only the member's own pages."""
    person = Person(UUID(member["id"]), uuid4(), posts, "SE" if posts else None, clock.now())
    return membership.token(CHAIR if posts else "me", unit, subject=member["id"], person=person)


def appoint(membership: Running, member: Row, unit: str, role: str) -> None:
    seat = {"member_id": member["id"], "unit": unit, "role": role, "started_on": "2025-01-01"}
    assert post(membership, "/assignments", seat)[0] == 201


def read(membership: Running, path: str, token: str) -> requests.Response:
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Ringa"}
    response = membership.http.get(membership.url("membership") + path, headers=headers, timeout=90)
    assert response.status_code == 200, response.text
    return response


def test_protected_member_reads_own_details_without_a_trace(membership: Running) -> None:
    member = post_member(membership, protected=True, email="dold@example.se")
    token = token_for(membership, member)

    assert get(membership, "/me", token=token) == {
        "id": member["id"],
        "name": "Åsa Öberg",
        "email": "dold@example.se",
        **dict.fromkeys(("phone", "street", "postal_code", "city", "language", "paid_until")),
        "interests": [],
        "competences": [],
        "unit": "1280",
        "unit_name": get(membership, "/units/1280")["name"],
        "joined_on": "2024-05-06",
    }
    for _ in range(2):
        assert get(membership, "/me/access-log", token=token)["items"] == []


def test_former_member_and_system_have_no_own_pages(membership: Running) -> None:
    former, present = post_member(membership), post_member(membership)
    left = {"left_on": "2025-01-01", "reason": "own_request"}
    assert post(membership, f"/members/{former['id']}/leave", left)[0] == 200

    for token in (token_for(membership, former), membership.token(subject=present["id"])):
        for path in ("/me", "/me/access-log"):
            assert membership.call("GET", "membership", path, token=token).status_code == 403


def test_person_is_a_session_in_logs_but_replays_anywhere(membership: Running) -> None:
    chair = post_member(membership)
    appoint(membership, chair, "1280", "chair")
    first, second = (token_for(membership, chair, "1280", "chair") for _ in range(2))
    body = {"id": str(uuid4()), "unit": "1280", "joined_on": "2024-05-06", "source": "digital"}
    body["name"] = "Ny Medlem"

    statuses = [post(membership, "/members", body, token=each)[0] for each in (first, second)]

    assert statuses == [201, 200]
    session_id = jwt.decode(second, options={"verify_signature": False})["person"]["session_id"]
    eventually(lambda: session_id in membership.log.read_text("utf-8"), "the request is logged")
    assert chair["id"] not in membership.log.read_text("utf-8")


def test_reading_a_whole_branch_shows_up_in_the_audit(membership: Running) -> None:
    person = {"unit": "0180", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa Öberg"}
    items = [{**person, "id": str(uuid4())} for _ in range(500)]
    assert post(membership, "/members/batch", {"items": items})[1]["rejected"] == 0
    reader = post_member(membership, unit="0180", name="Läser Mycket")
    appoint(membership, reader, "0180", "registrar")
    token = token_for(membership, reader, "0180", "registrar")

    first = read(membership, "/members?unit=0180&limit=300", token).json()
    read(membership, f"/members?unit=0180&limit=300&cursor={first['next']}", token)

    def latest() -> Row:
        entry: Row = get(membership, "/audit?unit=0180")["items"][0]
        return entry

    eventually(lambda: latest()["kind"] == "reading_limit_passed", "the job has counted")
    assert latest()["actor"]["name"] == "Läser Mycket"
