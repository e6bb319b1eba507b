"""Tests the HTTP routes for roles, mentorships, tasks and nominations."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row

TOMORROW = (clock.today() + timedelta(days=1)).isoformat()
NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"


def post_member_id(membership: Client, **changes: Any) -> str:
    """Create a member and return its id."""
    return str(membership.post_member(**changes)["id"])


def role_body(member_id: str, **changes: Any) -> Row:
    """Return a request body for starting a role."""
    body = {"member_id": member_id, "unit": "1280", "role": "mentor", "started_on": "2024-06-01"}
    return {**body, **changes}


def test_role_can_be_started_listed_and_ended(membership: Client) -> None:
    member = post_member_id(membership, unit="1262")
    body = role_body(
        member,
        id=str(uuid4()),
        unit="1262",
        role="elected_office",
        title="Ordförande",
        sphere="public",
        mandate_until=TOMORROW,
    )
    first, again = (membership.post("/roles", body) for _ in range(2))
    other = membership.post("/roles", {**body, "id": str(uuid4())})
    listed = membership.get("/roles?unit=1262&open=true")["items"]
    mandates = membership.get("/nominations?unit=1262")
    path = f"/roles/{body['id']}/end"
    ended = [membership.post(path, {"ended_on": "2024-09-01"}) for _ in range(2)]
    late = membership.post(path, {"ended_on": "2024-09-02"})

    assert first[0] == 201
    assert again[0] == 200
    assert other[0] == 409
    assert late[0] == 409
    unset = dict.fromkeys(("area", "question", "task_id", "ended_on", "grade", "experience"))
    assert first[1] == {**body, **unset, "voided": False, "is_start_known": True}
    assert listed == [first[1]]
    assert [row["id"] for row in mandates["items"]] == [body["id"]]
    assert mandates["holders"] == {
        "members": 1,
        **dict.fromkeys(("young", "union", "women", "age_unknown", "gender_unknown")),
    }
    assert [status for status, _ in ended] == [200, 200]
    assert ended[1][1] == {**first[1], "ended_on": "2024-09-01"}
    assert membership.get("/roles?unit=1262&open=true")["items"] == []


def test_roles_end_when_member_leaves_or_transfers(membership: Client) -> None:
    mentor = post_member_id(membership)
    mentee = post_member_id(membership)
    membership.post("/roles", role_body(mentor, unit="skane"))
    membership.post("/roles", role_body(mentor, role="activity_leader"))
    body = {"mentor_id": mentor, "mentee_id": mentee, "unit": "1280", "started_on": "2024-06-02"}
    status, mentorship = membership.post("/mentorships", body)

    membership.post(f"/members/{mentor}/transfer", {"unit": "1281", "on": "2024-07-01"})
    moved = membership.get(f"/roles?member_id={mentor}&open=false")["items"]
    membership.post(f"/members/{mentor}/leave", {"left_on": "2024-08-01", "reason": "unpaid"})
    gone = membership.get(f"/roles?member_id={mentor}&open=false")["items"]
    listed = membership.get(f"/mentorships?unit=1280&member_id={mentee}")["items"]
    over = {"ended_on": "2024-08-01"}
    again = membership.post(f"/mentorships/{mentorship['id']}/end", over)

    assert status == 201
    assert {row["role"]: row["ended_on"] for row in moved} == {"activity_leader": "2024-07-01"}
    assert {row["role"]: row["ended_on"] for row in gone} == {
        "activity_leader": "2024-07-01",
        "mentor": "2024-08-01",
    }
    assert again[0] == 200
    assert again[1] == {**mentorship, "ended_on": "2024-08-01"}
    assert listed == [again[1]]


def test_members_are_suggested_for_task_until_it_is_assigned(membership: Client) -> None:
    member = post_member_id(membership, unit="1264", interests=["kultur"], competences=["ekonomi"])
    consent = {"tasks": True, "offices": True, "consent_at": "2024-06-01T10:00:00Z"}
    agreed = membership.send("PATCH", f"/members/{member}/willingness", consent)
    body = {"unit": "1264", "title": "Språkkafé", "interests": ["kultur"]}
    status, task = membership.post("/tasks", body)
    shown = membership.get("/open-tasks?unit=1264")["items"]
    nominations = membership.get("/nominations?unit=1264")
    local = role_body(member, unit="1264", role="local", title="Värd", task_id=task["id"])
    assigned = membership.post("/roles", local)

    assert status == 201
    assert assigned[0] == 201
    assert agreed.json()["member_id"] == member
    assert shown == [{**task, "member_ids": [member], "truncated": False}]
    assert nominations["candidates"] == [
        {"competence": "ekonomi", "members": 1, "member_ids": [member]}
    ]
    assert membership.get("/open-tasks?unit=1264")["items"] == []


BAD_ROLES: list[tuple[Row, set[str]]] = [
    ({"role": "king"}, {"role"}),
    ({"unit": "nowhere"}, {"unit"}),
    ({"unit": "1281"}, {"member_id"}),
    ({"member_id": NOBODY}, {"member_id"}),
    ({"member_id": "7"}, {"member_id"}),
    ({"started_on": TOMORROW}, {"started_on"}),
    ({"started_on": "2024-05-05"}, {"started_on"}),
    ({"role": "elected_office"}, {"title", "sphere"}),
    ({"role": "elected_office", "title": "Ledamot", "sphere": "church"}, {"sphere"}),
    ({"role": "local"}, {"title"}),
    ({"role": "local", "title": "Ring 070-123 45 67"}, {"title"}),
    ({"role": "local", "title": "asa@example.se"}, {"title"}),
    ({"area": "x" * 81}, {"area"}),
    ({"question": "mejla a@b.se"}, {"question"}),
    ({"task_id": NOBODY}, {"task_id"}),
    ({"mandate_until": "2024-01-01"}, {"mandate_until"}),
    ({"salary": 1}, {"salary"}),
]


def test_invalid_role_returns_422_and_is_not_stored(
    membership: Client,
) -> None:
    member = post_member_id(membership)
    for changes, fields in BAD_ROLES:
        status, problem = membership.post("/roles", {**role_body(member), **changes})
        assert status == 422, changes
        assert set(problem["errors"]) == fields, changes
    assert membership.get(f"/roles?member_id={member}")["items"] == []


def test_invalid_end_date_names_the_field(membership: Client) -> None:
    _, held_role = membership.post("/roles", role_body(post_member_id(membership)))
    path = f"/roles/{held_role['id']}/end"

    for body in ({}, {"ended_on": "2024-05-31"}, {"ended_on": TOMORROW}, {"ended_on": 7}):
        status, problem = membership.post(path, body)
        assert status == 422
        assert set(problem["errors"]) == {"ended_on"}
    assert membership.post(f"/roles/{NOBODY}/end", {"ended_on": "2024-09-01"})[0] == 404
    assert membership.post(f"/mentorships/{NOBODY}/end", {"ended_on": "2024-09-01"})[0] == 404
