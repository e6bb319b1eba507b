"""Links with which members answer a consultation: one answer each, and nothing else."""

import json
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import jwt
import pytest

from infra import clock
from infra.clock import today
from tests.access.consultation_links.asked_member import ELSEWHERE, UNIT, Asked
from tests.conftest import System
from tests.process import eventually


@pytest.fixture
def asked(embedded: System) -> Asked:
    return Asked(embedded)


def test_a_member_answers_once_whatever_the_second_answer_says(asked: Asked) -> None:
    assert asked.read()["has_answered"] is False
    sent = {"option": 0, "id": str(uuid4())}
    # The response to the first request may be lost, so the phone sends it again.
    assert [asked.answer(**sent).status_code for _ in range(2)] == [201, 200]
    for other in ({"option": 0}, {"option": 1}, {**sent, "option": 1}):
        assert asked.answer(**other).status_code == 409
    asked.key = asked.new_link()
    assert asked.answer(1).status_code == 409
    assert asked.read()["has_answered"] is True


def test_opening_the_link_uses_nothing_and_sets_no_cookie(asked: Asked) -> None:
    for _ in range(3):
        response = asked.open()
        assert (response.status_code, "Set-Cookie" in response.headers) == (200, False)
    assert asked.answer().status_code == 201


def test_nobody_answers_for_another_member(asked: Asked) -> None:
    response = asked.answer(member_id=Asked(asked.system).member_id, unit=UNIT)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"member_id", "unit"}
    assert asked.read()["has_answered"] is False


def test_a_member_who_has_moved_answers_where_they_are_now(asked: Asked) -> None:
    moved = {"unit": ELSEWHERE, "on": str(today())}
    path = f"/members/{asked.member_id}/transfer"
    assert asked.system.call("POST", "membership", path, moved).ok
    asked.system.settle()
    assert asked.answer().json()["unit"] == ELSEWHERE


def test_a_link_reaches_no_further_than_whoever_created_it(asked: Asked) -> None:
    asked.key = asked.new_link(ELSEWHERE)
    assert asked.read()["status"] == 403
    assert asked.answer().status_code == 403
    asked.key = asked.new_link(UNIT)
    # By the unit, campaign knows that the answer may be made up in that branch.
    assert jwt.decode(asked.token(), options={"verify_signature": False})["unit"] == UNIT
    assert asked.answer().status_code == 201


@pytest.mark.parametrize("then", ["leave", "erase", "merge"])
def test_the_link_of_a_former_member_ends(asked: Asked, then: str) -> None:
    system, path = asked.system, f"/members/{asked.member_id}"
    if then == "merge":
        steps = {"merge": {"into": Asked(system).member_id}}
    else:
        steps = {"leave": {"left_on": str(today()), "reason": "own_request"}}
        steps |= {"erase": {}} if then == "erase" else {}
    for step, body in steps.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    eventually(lambda: asked.open().status_code == 403, "the link ends")


def test_a_correction_does_not_end_the_link_of_a_member_who_has_rejoined(asked: Asked) -> None:
    """It publishes again that the member left, years ago."""
    system, path = asked.system, f"/members/{asked.member_id}"
    again = {"unit": UNIT, "joined_on": str(today()), "source": "digital"}
    for step, body in {
        "leave": {"left_on": str(today()), "reason": "unpaid"},
        "rejoin": again,
    }.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    system.settle()
    asked.key = asked.new_link()
    assert asked.answer().status_code == 201

    response = system.call("POST", "membership", f"{path}/correct", {"source": "recruiter"})
    assert response.ok, response.text
    system.settle()
    assert asked.read()["has_answered"] is True


def test_an_incomplete_link_says_so(asked: Asked) -> None:
    asked.key = asked.key[:-1]
    assert asked.open().status_code == 404


@pytest.mark.long
def test_after_the_close_the_member_reads_the_results(embedded: System) -> None:
    closes_at = clock.now() + timedelta(seconds=3)
    asked = Asked(embedded, closes_at=clock.rfc3339(closes_at))
    eventually(lambda: asked.read()["counts"] is not None, "the results are published")
    question = asked.read()
    assert (question["status"], question["answers"], question["counts"]) == (
        "closed",
        0,
        [None] * 2,
    )
    assert asked.answer().status_code == 409


def test_links_are_for_callers_who_could_answer_themselves(asked: Asked) -> None:
    body = {"consultation_id": asked.consultation_id, "member_ids": [asked.member_id]}
    for scopes, status in (
        ("access:invite", 403),
        ("campaign:write", 403),
        ("access:invite campaign:write", 200),
    ):
        token = asked.system.token(scopes)
        response = asked.system.call("POST", "access", "/consultation-links", body, token)
        assert response.status_code == status


def test_no_log_or_event_says_who_answered(asked: Asked) -> None:
    assert asked.answer().status_code == 201
    asked.system.settle()
    events = asked.system.call("GET", "campaign", "/events?limit=5000").json()["items"]
    log = Path(asked.system.running["access"].log).read_text(encoding="utf-8")
    lines = [json.loads(line) for line in log.splitlines() if asked.consultation_id in line]
    assert "/consultations/<uuid:consultation_id>/answers" in {line.get("route") for line in lines}
    assert asked.member_id not in log + json.dumps(events)
    assert asked.key not in log
