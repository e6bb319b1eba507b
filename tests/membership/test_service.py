"""Tests the HTTP routes for members and units."""

import re
from collections.abc import Iterator
from datetime import timedelta
from typing import Any
from unittest.mock import ANY
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row
from tests.support import people

TODAY = clock.today()
TOMORROW = (TODAY + timedelta(days=1)).isoformat()
LONG = "x" * 201

NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"
ID_OR_TIME = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|T\d\d:\d\d:[\d.]+Z")


def join_body(**changes: Any) -> Row:
    """Return a member registration body for a different person on each call."""
    person = people.fake_person()
    body = {
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": person["name"],
        "email": person["email"],
    }
    return {**body, **changes}


def union(**changes: Any) -> Row:
    """Return the `union` part of a request body."""
    return {"organisation": "IF Metall", "consent_at": "2024-05-06T10:00:00Z", **changes}


@pytest.fixture
def nothing_happens(membership: Client) -> Iterator[None]:
    """Assert that the test stores no member and publishes no event."""
    head_before = membership.feed_head()
    members_before = count_listed_members(membership)
    yield
    assert membership.feed_head() == head_before
    assert count_listed_members(membership) == members_before


def count_listed_members(membership: Client) -> int:
    """Return the number of members."""
    seen = 0
    cursor = ""
    while True:
        page = membership.send("GET", f"/members?limit=500{cursor}").json()
        seen += len(page["items"])
        if page["next"] is None:
            return seen
        cursor = f"&cursor={page['next']}"


def post_new_person(membership: Client, **changes: Any) -> Row:
    """Create a member."""
    status, member = membership.post("/members", join_body(**changes))
    assert status == 201
    return member


def test_first_start_loads_whole_organisation(membership: Client) -> None:
    seen: list[Row] = []
    cursor = ""
    while True:
        page = membership.send("GET", f"/units?limit=100{cursor}").json()
        seen += page["items"]
        if page["next"] is None:
            break
        cursor = f"&cursor={page['next']}"

    codes = [row["code"] for row in seen]
    assert codes == sorted(codes)
    assert {"SE", "skane", "1280"} <= set(codes)
    assert len([row for row in seen if row["kind"] == "branch"]) == 290


def test_units_are_listed_by_kind_and_by_parent(membership: Client) -> None:
    districts = membership.send("GET", "/units?kind=district&limit=500").json()
    skane = membership.send("GET", "/units?parent=skane&limit=500").json()

    assert len(districts["items"]) == 26
    assert len(skane["items"]) == 33


def test_district_token_can_read_any_unit(membership: Client) -> None:
    token = membership.token("membership:read", "skane")

    answer = membership.send("GET", "/units/0114", token=token)

    assert answer.json() == {
        "code": "0114",
        "name": "Upplands Väsby",
        "kind": "branch",
        "parent": "stockholms-lan",
        "population": 50323,
        "open": True,
        "version": 1,
        "valid_from": "1900-01-01",
        "revision": ANY,
    }


def test_unit_can_be_registered_changed_and_closed(membership: Client) -> None:
    body = {"code": "0180-soder", "name": "Söder", "kind": "association", "parent": "0180"}
    first = membership.post("/units", body)
    again = membership.post("/units", body)
    conflict = membership.post("/units", {**body, "name": "Norr"})
    patch = {"on": TODAY.isoformat(), "name": "Söders S-förening", "open": False}
    closed, repeated = (membership.send("PATCH", "/units/0180-soder", patch) for _ in range(2))

    assert first[0] == 201
    assert again[0] == 200
    assert conflict[0] == 409
    assert first[1] == again[1]
    assert closed.json() == repeated.json()
    assert closed.json()["open"] is False
    assert closed.json()["version"] == 2


@pytest.mark.parametrize("code", ["1280-ssu", "norra-skane"])
def test_branch_cannot_register_unit_code_outside_its_own_prefix(
    membership: Client, code: str
) -> None:
    token = membership.token("membership:appoint", "1281")
    body = {"code": code, "name": "Ny", "kind": "association", "parent": "1281"}
    response = membership.send("POST", "/units", body, token)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"code"}


def test_member_can_join_newly_registered_unit_immediately(membership: Client) -> None:
    token = membership.token("membership:write membership:appoint membership:read", "skane")
    code = f"1281-{uuid4().hex[:8]}"
    body = {"code": code, "name": "Ny", "kind": "association", "parent": "1281"}

    created = membership.send("POST", "/units", body, token)
    member = membership.send("POST", "/members", join_body(unit=code), token)
    closing = {"on": TODAY.isoformat(), "open": False}
    closed = membership.send("PATCH", f"/units/{code}", closing, token)

    assert created.status_code == 201
    assert member.status_code == 201
    assert closed.status_code == 409
    assert "1 members" in closed.json()["detail"]


def test_member_can_join_transfer_and_leave(membership: Client) -> None:
    body = join_body(id=str(uuid4()), union=union(), interests=["skola"], affiliations=["ssu"])
    first, again = (membership.post("/members", body) for _ in range(2))
    conflict = membership.post("/members", {**body, "name": "Other"})
    path = f"/members/{body['id']}"
    moved = [
        membership.post(f"{path}/transfer", {"unit": "0114", "on": "2024-08-01"}) for _ in range(2)
    ]
    gone = [
        membership.post(f"{path}/leave", {"left_on": "2024-09-01", "reason": "unpaid"})
        for _ in range(2)
    ]
    other = membership.post(f"{path}/leave", {"left_on": "2024-09-02", "reason": "unpaid"})

    assert first[0] == 201
    assert again[0] == 200
    assert conflict[0] == 409
    assert other[0] == 409
    assert [status for status, _ in moved + gone] == [200] * 4
    assert membership.send("GET", path).json() == {
        "id": body["id"],
        "unit": "0114",
        "status": "left",
        "joined_on": "2024-05-06",
        "source": "digital",
        "prospect_id": None,
        "recruited_by": None,
        "left_on": "2024-09-01",
        "reason": "unpaid",
        "previous_left_on": None,
        "paid_until": None,
        "is_fee_exempt": False,
        "interests": ["skola"],
        "competences": [],
        "merged_into": None,
        "revision": gone[0][1]["revision"],
    }


def test_responses_events_and_logs_omit_personal_data(membership: Client) -> None:
    member = post_new_person(
        membership,
        name="Sigbritt Hemlig",
        email="sigbritt.hemlig@example.se",
        phone="+46 70 999 88 77",
        personal_number="19711231-9871",
        birth_date="1971-12-31",
        union=union(organisation="Hemliga Unionen"),
    )
    token = membership.token("membership:read membership:personal")

    shown = membership.send("GET", f"/members/{member['id']}", token=token).text
    refused = membership.send(
        "POST", "/members", join_body(name="Sigbritt Hemlig", email="hemlig")
    ).text
    events = membership.send("GET", "/events?limit=5000").text
    output = shown + refused + events + membership.log.read_text(encoding="utf-8")
    # Strip ids and timestamps, which could contain the secret digits by chance.
    seen = ID_OR_TIME.sub("", output)

    for secret in ("Sigbritt", "emlig", "999 88", "99988", "19711231", "1971-12-31"):
        assert secret not in seen


def test_members_are_listed_by_unit_and_status(membership: Client) -> None:
    ids = {post_new_person(membership, unit="2584")["id"] for _ in range(3)}
    gone = post_new_person(membership, unit="2584")["id"]
    membership.post(f"/members/{gone}/leave", {"left_on": "2024-09-01", "reason": "death"})

    members = membership.send("GET", "/members?unit=norrbotten&status=member").json()
    left = membership.send("GET", "/members?unit=2584&status=left").json()
    first = membership.send("GET", "/members?unit=2584&limit=3").json()
    rest = membership.send("GET", f"/members?unit=2584&cursor={first['next']}").json()

    assert {row["id"] for row in members["items"]} == ids
    assert [row["id"] for row in left["items"]] == [gone]
    assert {row["id"] for row in first["items"] + rest["items"]} == ids | {gone}


BAD_MEMBERS: list[tuple[str, Any]] = [
    ("id", "7"),
    ("id", 7),
    ("id", f"{NOBODY}\n"),
    ("unit", None),
    ("unit", "nowhere"),
    ("unit", "SE"),
    ("unit", "1280\n"),
    ("unit", ["1280"]),
    ("joined_on", "2027-02-30"),
    ("joined_on", TOMORROW),
    ("joined_on", "2024-05-06T00:00:00Z"),
    ("joined_on", 20240506),
    ("joined_on", "1899-12-31"),
    ("source", "guess"),
    ("source", None),
    ("name", ""),
    ("name", LONG),
    ("name", None),
    ("name", 7),
    ("name", "\x00"),
    ("name", "\ud800"),
    ("email", "asa"),
    ("email", "asa@example"),
    ("email", "a@b@c.se"),
    ("email", f"{'x' * 250}@a.se"),
    ("email", "@" + "a." * 2000),
    ("email", "x" * 10_000),
    ("email", f"{'x' * 10_000}@example.se"),
    ("email", "asa@example.invalid"),
    ("email", "asa..o@example.se"),
    ("phone", "ring"),
    ("phone", "1234"),
    ("phone", "1" * 16),
    ("phone", "+999 123 45 67"),
    ("phone", "070-12"),
    ("personal_number", "800102-1231"),
    ("personal_number", "19800102-1234"),
    ("personal_number", "19801302-1232"),
    ("personal_number", "20991231-1239"),
    ("personal_number", "1980010212345"),
    ("personal_number", "٢٠٠٠٠١٠١-1234"),
    ("birth_date", TOMORROW),
    ("birth_date", "1980-13-01"),
    ("prospect_id", "x"),
    ("recruited_by", "x" * 65),
    ("interests", "skola"),
    ("interests", ["x" * 51]),
    ("interests", ["skola", "skola"]),
    ("interests", [f"i{number}" for number in range(21)]),
    ("interests", [None]),
    ("interests", ["finns inte"]),
    ("competences", ["Ekonomi"]),
    ("competences", [{"x": 1}]),
    ("affiliations", ["kommunal"]),
    ("affiliations", ["ssu", "ssu"]),
    ("paid_until", "2024-05-05"),
    ("paid_until", "2025-02-30"),
    ("union", "Kommunal"),
    ("union", {"organisation": "Kommunal", "official": True}),
    ("union", union(official="yes")),
    ("union", union(consent_at="2024-05-06T10:00:00")),
    ("union", union(consent_at="0001-01-01T00:00:00+14:00")),
    ("union", union(consent_at="9999-12-31T23:59:59-14:00")),
    ("union", union(consent_at=f"{TOMORROW}T23:00:00Z")),
    ("union", union(more=1)),
    ("salary", 1),
]


@pytest.mark.usefixtures("nothing_happens")
def test_invalid_fields_are_reported_in_single_and_batch_registration(membership: Client) -> None:
    for field, value in BAD_MEMBERS:
        status, problem = membership.post("/members", join_body(**{field: value}))
        assert status == 422, field
        assert {name.split(".")[0] for name in problem["errors"]} == {field}, (field, value)

    items = [join_body(**{field: value}) for field, value in BAD_MEMBERS]
    answer = membership.post("/members/batch", {"items": items})[1]
    assert answer["rejected"] == len(BAD_MEMBERS)
    for (field, _), result in zip(BAD_MEMBERS, answer["results"], strict=True):
        assert {name.split(".")[0] for name in result["errors"]} == {field}


@pytest.mark.usefixtures("nothing_happens")
def test_empty_registration_reports_all_missing_fields(membership: Client) -> None:
    status, problem = membership.post("/members", {})

    assert status == 422
    assert set(problem["errors"]) == {"unit", "joined_on", "source", "name"}


@pytest.mark.parametrize(
    ("path", "body", "fields"),
    [
        ("leave", {}, {"left_on", "reason"}),
        ("leave", {"left_on": "2024-05-05", "reason": "unpaid"}, {"left_on"}),
        ("leave", {"left_on": TOMORROW, "reason": "unpaid"}, {"left_on"}),
        ("leave", {"left_on": "2024-09-01", "reason": "bored"}, {"reason"}),
        ("leave", {"left_on": "2024-09-01", "reason": "unpaid", "x": 1}, {"x"}),
        ("transfer", {}, {"unit", "on"}),
        ("transfer", {"unit": "nowhere", "on": "2024-09-01"}, {"unit"}),
        ("transfer", {"unit": "skane", "on": "2024-09-01"}, {"unit"}),
        ("transfer", {"unit": "0114", "on": "2024-05-05"}, {"on"}),
        ("transfer", {"unit": "0114", "on": TOMORROW}, {"on"}),
        ("transfer", {"unit": 1280, "on": "2024-09-01"}, {"unit"}),
    ],
)
def test_invalid_leave_or_transfer_request_returns_422(
    membership: Client, path: str, body: Row, fields: set[str]
) -> None:
    member = post_new_person(membership)

    status, problem = membership.post(f"/members/{member['id']}/{path}", body)

    assert status == 422
    assert set(problem["errors"]) == fields
    stored = membership.send("GET", f"/members/{member['id']}").json()
    assert stored == member


def test_unknown_id_returns_404(membership: Client) -> None:
    path = f"/members/{uuid4()}"

    assert membership.send("GET", path).status_code == 404
    leaving = {"left_on": "2024-09-01", "reason": "unpaid"}
    assert membership.post(f"{path}/leave", leaving)[0] == 404
    assert membership.post(f"{path}/transfer", {"unit": "0114", "on": "2024-09-01"})[0] == 404
    assert membership.send("GET", "/members/7").status_code == 404


BAD_UNITS: list[tuple[Row, set[str]]] = [
    ({}, {"code", "name", "kind", "parent"}),
    ({"code": "å"}, {"code"}),
    ({"code": "x" * 65}, {"code"}),
    ({"name": LONG}, {"name"}),
    ({"kind": "village"}, {"kind"}),
    ({"kind": "party", "parent": "SE"}, {"kind"}),
    ({"parent": None}, {"parent"}),
    ({"parent": "nowhere"}, {"parent"}),
    ({"parent": "skane"}, {"parent"}),
    ({"population": -1}, {"population"}),
    ({"population": 2**40}, {"population"}),
    ({"population": 1.5}, {"population"}),
    ({"on": TOMORROW}, {"on"}),
    ({"open": False}, {"open"}),
]


@pytest.mark.parametrize(("changes", "fields"), BAD_UNITS)
@pytest.mark.usefixtures("nothing_happens")
def test_registering_invalid_unit_returns_field_errors(
    membership: Client, changes: Row, fields: set[str]
) -> None:
    good = {"code": "1280-by", "name": "By", "kind": "association", "parent": "1280"}

    status, problem = membership.post("/units", {**good, **changes} if changes else {})

    assert status == 422
    assert set(problem["errors"]) == fields


@pytest.mark.parametrize(
    ("body", "fields"),
    [
        ({}, {"on"}),
        ({"on": "2025-01-01"}, {"body"}),
        ({"on": TOMORROW, "name": "N"}, {"on"}),
        ({"on": "2027-02-30", "name": "N"}, {"on"}),
        ({"on": "2025-01-01", "name": ""}, {"name"}),
        ({"on": "2025-01-01", "open": True}, {"open"}),
        ({"on": "2025-01-01", "parent": "1280"}, {"parent"}),
        ({"on": "2025-01-01", "parent": "SE"}, {"parent"}),
        ({"on": "2025-01-01", "kind": "district"}, {"kind"}),
    ],
)
@pytest.mark.usefixtures("nothing_happens")
def test_invalid_change_to_unit_returns_field_errors(
    membership: Client, body: Row, fields: set[str]
) -> None:
    answer = membership.send("PATCH", "/units/1280", body)

    assert answer.status_code == 422
    assert set(answer.json()["errors"]) == fields


@pytest.mark.slow
def test_accepted_member_survives_process_kill(tmp_path: Any) -> None:
    before = Client.start(tmp_path)
    try:
        member = post_new_person(before)
        before.kill()
        after = Client.start(tmp_path, ports=before.ports)
        try:
            stored = after.call("GET", "membership", f"/members/{member['id']}").json()
            assert stored == member
            assert after.feed_head() == 324
            assert after.stop() == 0
        finally:
            after.close()
    finally:
        before.close()
