"""Tests the HTTP routes for prospects, and the daily jobs."""

from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row
from tests.membership.joining.prospects.registration import CONSENT, post_prospect, prospect_body
from tests.support.process import eventually

TODAY = clock.today()
TOMORROW = (TODAY + timedelta(days=1)).isoformat()
LONG = "x" * 10_000
EXCLUDED = "1c9d1f6e-41a0-4a55-8f0b-6f2f6a3e7d11"
NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a12"


def union(**changes: Any) -> Row:
    """Return the `union` part of a prospect request."""
    return {"organisation": "IF Metall", "consent_at": CONSENT, **changes}


def events(running: Client, name: str) -> list[Row]:
    """Return the data of all events with this name."""
    items = running.get("/events?limit=5000")["items"]
    return [event["data"] for event in items if event["type"] == f"membership.{name}.v1"]


def test_prospect_can_become_member_after_being_contacted(membership: Client) -> None:
    prospect = post_prospect(membership, name="Nyfiken", email="ny@example.se", interests=["skola"])
    assert prospect == {
        "id": prospect["id"],
        "unit": "1280",
        "status": "registered",
        "source": "conversation",
        "consent_at": CONSENT,
        "registered_on": "2024-03-01",
        "interests": ["skola"],
        "conversation_id": None,
        "activity_id": None,
        "asks": 0,
        "asked_on": None,
        "last_asked_on": None,
        "answer": None,
        "declined_on": None,
        "joined_on": None,
        "wish": None,
    }
    path = f"/prospects/{prospect['id']}/asks"
    ask = {"id": str(uuid4()), "asked_on": "2024-04-01", "by": "1", "answer": "joined"}
    first_status, stored_ask = membership.post(path, ask)
    repeated_status, repeated_ask = membership.post(path, ask)
    assert first_status == 201
    assert stored_ask == {**ask, "prospect_id": prospect["id"]}
    assert repeated_status == 200
    assert repeated_ask == stored_ask
    assert membership.post(path, {**ask, "by": "2"})[0] == 409

    joining = {
        "unit": "1281",
        "joined_on": "2024-05-01",
        "source": "conversation",
        "name": "Nyfiken Nilsson",
        "prospect_id": prospect["id"],
    }
    assert membership.post("/members", joining)[0] == 201
    refused = membership.post("/members", joining)
    assert refused[0] == 422
    assert set(refused[1]["errors"]) == {"prospect_id"}
    assert membership.post(path, {**ask, "id": str(uuid4())})[0] == 409

    listed = membership.get("/prospects?unit=1280&status=joined")["items"]
    (found,) = [row for row in listed if row["id"] == prospect["id"]]
    assert found["joined_on"] == "2024-05-01"
    assert found["asks"] == 1


def test_prospect_list_is_paged_oldest_consent_first(membership: Client) -> None:
    ids = [
        post_prospect(membership, unit="2584", consent_at=f"2024-03-0{day}T10:00:00Z")["id"]
        for day in (3, 1, 2)
    ]
    path = "/prospects?unit=2584&limit=2"
    first = membership.get(path)
    rest = membership.get(f"{path}&cursor={first['next']}")

    found = [row["id"] for row in first["items"] + rest["items"]]
    assert found == [ids[1], ids[2], ids[0]]
    assert rest["next"] is None


def test_prospect_is_not_deduplicated_for_caller_without_read_scope(membership: Client) -> None:
    body = prospect_body(phone="070-174 06 31")
    known = post_prospect(membership, phone="070-174 06 31", name="Känd")
    same = membership.post("/prospects", body)
    assert same[0] == 200
    assert same[1]["id"] == known["id"]
    token = membership.token("membership:prospect")
    for _ in range(2):
        answer = membership.send("POST", "/prospects", {**body, "id": str(uuid4())}, token)
        assert answer.status_code == 201
        assert answer.json()["id"] != known["id"]
        assert answer.json()["asks"] == 0


@pytest.mark.parametrize("is_known", [False, True])
def test_website_token_cannot_detect_whether_prospect_already_exists(
    membership: Client, is_known: bool
) -> None:
    body = prospect_body(id=str(uuid4()), phone=f"070-174 06 3{2 + is_known}")
    if is_known:
        post_prospect(membership, phone=body["phone"], name="Känd")
    join = {"unit": "1280", "joined_on": str(clock.today()), "source": "digital", "name": "Bo"}
    token = membership.token("membership:prospect membership:register")

    statuses = [
        membership.post(path, request, token=token)[0]
        for path, request in (
            ("/prospects", body),
            ("/prospects", body),
            ("/prospects", {**body, "source": "digital"}),
            ("/members", {**join, "prospect_id": body["id"]}),
        )
    ]

    assert statuses == [201, 200, 409, 201]


def test_new_member_cannot_link_to_prospect_of_another_unit(membership: Client) -> None:
    prospect = post_prospect(membership, unit="0114", name="Nyfiken")
    joining = {"unit": "1280", "joined_on": "2024-05-01", "source": "digital", "name": "Bo"}
    taking = {**joining, "prospect_id": prospect["id"]}
    unknown = {**joining, "prospect_id": NOBODY}
    token = membership.token("membership:write", "1280")

    answers = [membership.post("/members", body, token=token) for body in (taking, unknown)]
    status, batch = membership.post("/members/batch", {"items": [taking, unknown]}, token=token)

    assert [answer[0] for answer in answers] == [422, 422]
    errors = [answer[1]["errors"] for answer in answers]
    assert errors == [{"prospect_id": ["There is no such prospect."]}] * 2
    assert status == 200
    assert [result["errors"] for result in batch["results"]] == errors
    waiting = membership.get("/prospects?unit=0114&status=registered&limit=500")["items"]
    assert prospect["id"] in [waiting_prospect["id"] for waiting_prospect in waiting]


BAD_PROSPECTS: list[tuple[str, Any]] = [
    ("consent_at", None),
    ("consent_at", f"{TOMORROW}T23:00:00Z"),
    ("consent_at", "2024-03-01"),
    ("unit", "nowhere"),
    ("unit", None),
    ("source", "guess"),
    ("interests", ["x" * 51]),
    ("interests", ["skola", "skola"]),
    ("conversation_id", "7"),
    ("activity_id", 7),
    ("name", ""),
    ("name", "x" * 201),
    ("name", "\x00"),
    ("email", LONG),
    ("email", "ny"),
    ("phone", "ring"),
    ("union", "IF Metall"),
    ("union", {"organisation": "IF Metall"}),
    ("union", union(consent_at=f"{TOMORROW}T23:00:00Z")),
    ("birth_year", 1990),
    ("birth_year", {"year": 1990}),
    ("birth_year", {"year": "1990", "consent_at": CONSENT}),
    ("birth_year", {"year": TODAY.year + 1, "consent_at": CONSENT}),
    ("birth_year", {"year": 1990, "consent_at": f"{TOMORROW}T23:00:00Z"}),
    ("personal_number", "19800102-1234"),
]


def test_invalid_prospect_returns_422_and_is_not_stored(membership: Client) -> None:
    before = membership.get("/prospects?limit=500")
    for field, value in BAD_PROSPECTS:
        status, problem = membership.post("/prospects", prospect_body(**{field: value}))
        assert status == 422, field
        assert {name.split(".")[0] for name in problem["errors"]} == {field}, (field, value)

    status, problem = membership.post("/prospects", {})
    assert status == 422
    assert set(problem["errors"]) == {"unit", "consent_at", "source"}
    assert membership.get("/prospects?limit=500") == before


@pytest.mark.parametrize(
    ("body", "fields"),
    [
        ({}, {"asked_on", "by"}),
        ({"asked_on": "2024-02-29", "by": "1"}, {"asked_on"}),
        ({"asked_on": TOMORROW, "by": "1"}, {"asked_on"}),
        ({"asked_on": "2024-04-01", "by": ""}, {"by"}),
        ({"asked_on": "2024-04-01", "by": "x" * 65}, {"by"}),
        ({"asked_on": "2024-04-01", "by": "1", "answer": "perhaps"}, {"answer"}),
        ({"asked_on": "2024-04-01", "by": "1", "note": "x"}, {"note"}),
    ],
)
def test_invalid_ask_returns_422(membership: Client, body: Row, fields: set[str]) -> None:
    prospect = post_prospect(membership, unit="0180")

    status, problem = membership.post(f"/prospects/{prospect['id']}/asks", body)

    assert status == 422
    assert set(problem["errors"]) == fields
    listed = membership.get("/prospects?unit=0180&limit=500")["items"]
    assert {**prospect, "wishes": []} in listed


def test_unknown_unit_in_query_is_rejected(membership: Client) -> None:
    assert membership.send("GET", "/prospects?unit=nowhere").status_code == 422


def test_unknown_id_returns_404(membership: Client) -> None:
    asking = {"asked_on": "2024-04-01", "by": "1"}

    assert membership.post(f"/prospects/{NOBODY}/asks", asking)[0] == 404


def test_personal_data_never_appears_in_responses_events_or_logs(membership: Client) -> None:
    told = {"name": "Sigrun Dold", "email": "dold@example.se", "phone": "0709998877"}
    prospect = post_prospect(membership, **told, union=union(organisation="Dolda facket"))
    ask = {"asked_on": "2024-04-01", "by": "1", "answer": "declined"}
    membership.post(f"/prospects/{prospect['id']}/asks", ask)

    refused = membership.post("/prospects", prospect_body(**{**told, "email": "dold"}))
    seen = str(refused) + str(prospect)
    for path in ("/prospects?status=declined&limit=500", "/path", "/events?limit=5000"):
        seen += str(membership.get(path))
    seen += membership.log.read_text(encoding="utf-8")

    for secret in ("Sigrun", "dold@", "Dolda", "0709998877"):
        assert secret not in seen


def after_a_start(home: Path, ports: Any) -> Row:
    """Start the service, wait for its segment and retention jobs, and stop it.

    Returns the prospect ids, `segment_counted` events, log and exit code.
    """
    running = Client.start(home, ports=ports)
    try:
        # The job counts once it has seen the same number of members twice.
        for _ in range(2):
            running.run_jobs("membership.count_segments_soon")
        eventually(lambda: events(running, "segment_counted"), "the segments are counted")
        eventually(lambda: len(running.get("/prospects")["items"]) == 1, "the old are deleted")
        return {
            "prospects": [row["id"] for row in running.get("/prospects")["items"]],
            "events": events(running, "segment_counted"),
            "log": running.log.read_text(encoding="utf-8"),
            "stopped": running.stop(),
        }
    finally:
        running.close()


@pytest.mark.slow
def test_daily_jobs_are_not_repeated_after_restart(tmp_path: Path) -> None:
    first = Client.start(tmp_path)
    try:
        # This prospect consented in March 2024, so a daily job deletes them as too old.
        post_prospect(first)
        recent_prospect = post_prospect(first, consent_at=f"{TODAY}T00:00:01Z")
        twenty_years_ago = f"{TODAY.year - 20}-01-01"
        members = [
            *two_members_in_each_of_six_branches("Ung", twenty_years_ago),
            *two_members_in_each_of_six_branches("Gammal", "1960-01-01"),
        ]
        assert first.post("/members/batch", {"items": members})[1]["created"] == 24
        assert first.stop() == 0
    finally:
        first.close()

    # The jobs run after the first of these starts. The second must add no event and no log line.
    states_after_start = [after_a_start(tmp_path, first.ports) for _ in range(2)]

    for state in states_after_start:
        assert state["prospects"] == [recent_prospect["id"]]
        assert state["stopped"] == 0
        # The only count to publish is of the twelve young members. It is for the whole party,
        # because the district is too small to get its own.
        (young_members_event,) = state["events"]
        assert young_members_event["count"] == 12
        assert young_members_event["on"] == TODAY.isoformat()
        assert [data["unit"] for data in state["events"]] == ["SE"]
        assert state["log"].count("segments_counted") == 1


def two_members_in_each_of_six_branches(surname: str, birth_date: str) -> list[Row]:
    return [
        batch_item(f"{first_name} {surname} {branch}", birth_date, branch)
        for branch in ("1280", "1281", "1282", "1283", "1284", "1285")
        for first_name in ("Alva", "Bo")
    ]


def batch_item(name: str, birth_date: str, unit: str) -> Row:
    """Return one item for a batch request."""
    return {
        "unit": unit,
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": name,
        "birth_date": birth_date,
    }


@pytest.mark.parametrize(
    "told", [{"email": "Utesluten@Example.se"}, {"phone": "0046 70-998 11 22"}]
)
def test_expelled_member_is_not_listed_as_prospect(membership: Client, told: Row) -> None:
    member = {**batch_item("Utesluten", "1960-01-01", "2580"), "email": "utesluten@example.se"}
    membership.post("/members", {**member, "id": EXCLUDED, "phone": "070-998 11 22"})
    leaving = {"left_on": "2024-09-01", "reason": "exclusion"}
    assert membership.post(f"/members/{EXCLUDED}/leave", leaving)[0] == 200
    prospect = post_prospect(membership, unit="2580", name="Utesluten", **told)

    for status in ("", "&status=registered"):
        listed = membership.get(f"/prospects?unit=2580&limit=500{status}")["items"]
        assert prospect["id"] not in [row["id"] for row in listed]
