"""HTTP tests for the member survey panel."""

import sqlite3
from contextlib import closing
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.domain.cell_suppression import MIN_PANEL_ANSWERS
from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row
from tests.support.answer_links import panel_tokens
from tests.support.process import eventually

TODAY = clock.today()
TRACE = "0af7651916cd43dd8448eb211c80319c"
GOOD = {
    "participated": True,
    "rewarding": 4,
    "voice_matters": 5,
    "influence_local": 3,
    "influence_regional": 2,
    "influence_national": 1,
}


def wave_body(**changes: Any) -> Row:
    """Return the request body for a wave that is open today."""
    days = {"opens_on": str(TODAY), "closes_on": str(TODAY + timedelta(days=7))}
    return {"name": "Våren", **days, **changes}


def post_members(membership: Client, count: int) -> None:
    """Create `count` members."""
    body = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa"}
    items = [{**body, "email": f"{uuid4().hex}@example.se"} for _ in range(count)]
    answer = membership.post("/members/batch", {"items": items})[1]
    assert answer["created"] == count


def post_wave(membership: Client, **changes: Any) -> str:
    """Create a wave and return its URL path."""
    status, made = membership.post("/panel/waves", wave_body(**changes))
    assert status == 201
    return f"/panel/waves/{made['id']}"


def post_invitations(membership: Client, path: str, size: int) -> list[str]:
    """Invite a random sample of members to the survey, and return their tokens."""
    assert membership.post(f"{path}/invitations", {"seed": 1, "size": size})[0] == 201
    return list(panel_tokens(membership, path.rpartition("/")[2]).values())


def post_answer(membership: Client, body: Any, **headers: str) -> requests.Response:
    """Post a panel answer without an Authorization header."""
    url = membership.url("membership") + "/panel/answers"
    return requests.post(url, json=body, headers=headers, timeout=90)


def test_survey_wave_can_be_created_answered_and_closed(membership: Client) -> None:
    post_members(membership, 12)
    body = wave_body(id=str(uuid4()), sample=1000)
    first, again = (membership.post("/panel/waves", body) for _ in range(2))
    other = membership.post("/panel/waves", {**body, "name": "Hösten"})
    path = f"/panel/waves/{body['id']}"
    drawing = {"seed": 7, "size": 12}
    drawn, redrawn = (membership.post(f"{path}/invitations", drawing) for _ in range(2))
    another = membership.post(f"{path}/invitations", {"seed": 7, "size": 11})
    statuses = [
        post_answer(membership, {**GOOD, "token": token}).status_code
        for token in list(panel_tokens(membership, body["id"]).values())[:11]
    ]
    closed, reclosed = (membership.post(f"{path}/close", {}) for _ in range(2))

    assert first[0] == 201
    assert again[0] == 200
    assert other[0] == 409
    assert drawn[0] == 201
    assert redrawn[0] == 200
    assert another[0] == 409
    assert redrawn[1] == drawn[1]
    assert drawn[1].keys() == {"id", "wave_id", "seed", "size", "invited"}
    assert statuses == [201] * 11
    assert closed == reclosed
    assert membership.send("GET", path).json() == {
        **body,
        "closed_on": str(TODAY),
        "invited": 12,
        "answered": 11,
    }
    listed = membership.send("GET", "/panel/waves?limit=500").json()["items"]
    assert closed[1] in listed


def test_survey_answer_cannot_be_traced_through_logs_or_events(
    membership: Client,
) -> None:
    post_members(membership, 10)
    path = post_wave(membership)
    invitation_tokens = post_invitations(membership, path, 10)
    before = membership.log.read_text(encoding="utf-8")
    head = membership.send("GET", "/events?limit=1").json()["head"]
    marks = {"X-Request-Id": "aaaaaaaaaaaa4711", "traceparent": f"00-{TRACE}-b7ad6b7169203331-01"}

    answers = [
        post_answer(membership, {**GOOD, "token": token}, **marks) for token in invitation_tokens
    ]
    refused = post_answer(membership, {**GOOD, "token": invitation_tokens[0]}, **marks)
    wrong = post_answer(
        membership, {**GOOD, "token": invitation_tokens[0], "voice_matters": 6}, **marks
    )
    closing = {"Authorization": f"Bearer {membership.token()}", "X-Request-Id": "cccccccccccc4711"}
    url = membership.url("membership") + path
    assert requests.post(f"{url}/close", json={}, headers=closing, timeout=90).ok

    statuses = [response.status_code for response in (*answers, refused, wrong)]
    assert statuses == [201] * 10 + [409, 422]
    assert not any("X-Request-Id" in response.headers for response in (*answers, refused, wrong))
    log = membership.log.read_text(encoding="utf-8").removeprefix(before)
    assert '"route":"/panel/waves/<uuid:wave_id>/close"' in log
    for mark in ("/panel/answers", "aaaaaaaaaaaa4711", TRACE, *invitation_tokens):
        assert mark not in log
    events = eventually(lambda: wave_events(membership, path, head), "the answers are in the feed")
    assert len(events) == 10
    for event in events:
        assert not {"correlationid", "causationid", "traceparent"} & set(event)
        assert event["time"] == f"{TODAY}T00:00:00.000000Z"
        assert event["id"][14] == "4"


def wave_events(membership: Client, path: str, after: int) -> list[Row]:
    """Return the survey wave's answers that follow the given feed position.

    Returns an empty list while any event is still waiting for a feed position.
    """
    feed = membership.send("GET", f"/events?after={after}&limit=5000").json()
    wave_id = path.rsplit("/", 1)[1]
    answers = (e for e in feed["items"] if e["type"] == "membership.panel_answered.v1")
    events = [e for e in answers if e["data"]["wave_id"] == wave_id]
    return [] if feed["pending"] else events


def test_used_expired_and_unknown_tokens_are_rejected(membership: Client) -> None:
    post_members(membership, 3)
    path = post_wave(membership)
    used, late = post_invitations(membership, path, 2)
    assert post_answer(membership, {**GOOD, "token": used}).status_code == 201

    repeated = post_answer(membership, {**GOOD, "token": used})
    membership.post(f"{path}/close", {})
    too_late = post_answer(membership, {**GOOD, "token": late})
    foreign = post_answer(membership, {**GOOD, "token": "x" * 43})

    assert repeated.status_code == 409
    assert too_late.status_code == 409
    assert foreign.status_code == 404
    assert repeated.json() == too_late.json()
    for refused in (repeated, too_late, foreign):
        assert refused.headers["Content-Type"] == "application/problem+json"
        assert used not in refused.text


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"token": ""}, "token"),
        ({"token": None}, "token"),
        ({"token": 7}, "token"),
        ({"token": "x" * 101}, "token"),
        ({"token": "\x00"}, "token"),
        ({"participated": "ja"}, "participated"),
        ({"participated": None}, "participated"),
        ({"participated": False}, "rewarding"),
        ({"rewarding": 0}, "rewarding"),
        ({"voice_matters": 0}, "voice_matters"),
        ({"voice_matters": 6}, "voice_matters"),
        ({"voice_matters": 4.5}, "voice_matters"),
        ({"influence_local": "5"}, "influence_local"),
        ({"influence_regional": True}, "influence_regional"),
        ({"influence_national": None}, "influence_national"),
        ({"member_id": str(uuid4())}, "member_id"),
        ({"comment": "fritext"}, "comment"),
    ],
)
def test_invalid_answer_is_rejected_without_consuming_token(
    membership: Client, changes: Row, field: str
) -> None:
    post_members(membership, 1)
    path = post_wave(membership)
    (token,) = post_invitations(membership, path, 1)

    answer = post_answer(membership, {**GOOD, "token": token, **changes})

    assert answer.status_code == 422
    assert set(answer.json()["errors"]) == {field}
    assert post_answer(membership, {**GOOD, "token": token}).status_code == 201


@pytest.mark.parametrize(
    ("path", "body", "fields"),
    [
        ("", {}, {"name", "opens_on", "closes_on"}),
        ("", wave_body(name=""), {"name"}),
        ("", wave_body(closes_on=str(TODAY - timedelta(days=1))), {"closes_on"}),
        ("", wave_body(opens_on=str(TODAY + timedelta(days=8))), {"closes_on"}),
        ("", wave_body(opens_on="2027-02-30"), {"opens_on"}),
        ("", wave_body(sample=0), {"sample"}),
        ("", wave_body(questions=[]), {"questions"}),
        ("/invitations", {}, {"seed", "size"}),
        ("/invitations", {"seed": -1, "size": 10}, {"seed"}),
        ("/invitations", {"seed": "x", "size": 10}, {"seed"}),
        ("/invitations", {"seed": 1, "size": 0}, {"size"}),
        ("/invitations", {"seed": 1, "size": 10_001}, {"size"}),
        ("/invitations", {"seed": 1, "size": 11}, {"size"}),
        ("/close", {"on": str(TODAY)}, {"on"}),
    ],
)
def test_invalid_wave_or_invitation_request_returns_422(
    membership: Client, path: str, body: Row, fields: set[str]
) -> None:
    where = post_wave(membership, sample=10) + path if path else "/panel/waves"

    status, problem = membership.post(where, body)

    assert status == 422
    assert set(problem["errors"]) == fields


@pytest.mark.slow
def test_expired_wave_is_closed_on_service_start(tmp_path: Any) -> None:
    # Backdate the wave in the database, because the service process uses the real clock.
    before = Client.start(tmp_path)
    try:
        post_members(before, MIN_PANEL_ANSWERS)
        path = post_wave(before)
        for token in post_invitations(before, path, MIN_PANEL_ANSWERS):
            assert post_answer(before, {**GOOD, "token": token}).status_code == 201
        assert before.stop() == 0
        with closing(sqlite3.connect(tmp_path / "membership.db")) as database:
            database.execute("UPDATE panel_wave SET opens_on = '2026-01-01'")
            database.execute("UPDATE panel_wave SET closes_on = '2026-01-02'")
            database.commit()
        after = Client.start(tmp_path, ports=before.ports)
        try:
            events = eventually(lambda: wave_events(after, path, 0), "the wave is closed")
        finally:
            after.close()
    finally:
        before.close()
    assert [event["data"]["unit"] for event in events] == ["skane"] * MIN_PANEL_ANSWERS
